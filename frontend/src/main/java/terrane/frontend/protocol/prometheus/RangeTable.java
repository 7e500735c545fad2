package terrane.frontend.protocol.prometheus;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Finds a number by some bytes of one request's body and a further number, the *scope*. Its keys
/// are places in the body, so nothing is copied.
final class RangeTable {
    /// What [#find] returns for an unknown key.
    static final int NONE = -1;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    // The fields of an entry. A free place has the length 0.
    private static final int LENGTH = 0;
    private static final int HASH = 1;
    private static final int FROM = 2;
    private static final int SCOPE = 3;
    private static final int VALUE = 4;
    private static final int FIELDS = 5;

    private final byte[] body;

    /// At most half full.
    private int placeCount = 1 << 10;

    private int[] entries = new int[FIELDS * placeCount];
    private int count;

    RangeTable(byte[] body) {
        this.body = body;
    }

    /// The value of a key, or [#NONE].
    int find(int from, int to, int scope) {
        int hash = hash(from, to, scope);
        for (int place = hash; entries[entry(place) + LENGTH] != 0; place++) {
            int at = entry(place);
            if (entries[at + HASH] == hash && entries[at + SCOPE] == scope && isAt(at, from, to)) {
                return entries[at + VALUE];
            }
        }
        return NONE;
    }

    private boolean isAt(int entry, int from, int to) {
        int known = entries[entry + FROM];
        return Arrays.equals(body, known, known + entries[entry + LENGTH], body, from, to);
    }

    private int entry(int place) {
        return FIELDS * (place & (placeCount - 1));
    }

    /// Adds a key that is not there. One without bytes is never found.
    void put(int from, int to, int scope, int value) {
        if (2 * ++count > placeCount) {
            grow();
        }
        int hash = hash(from, to, scope);
        int at = freeEntry(hash);
        entries[at + LENGTH] = to - from;
        entries[at + HASH] = hash;
        entries[at + FROM] = from;
        entries[at + SCOPE] = scope;
        entries[at + VALUE] = value;
    }

    private int freeEntry(int hash) {
        int place = hash;
        while (entries[entry(place) + LENGTH] != 0) {
            place++;
        }
        return entry(place);
    }

    private void grow() {
        int[] before = entries;
        placeCount *= 2;
        entries = new int[FIELDS * placeCount];
        for (int at = 0; at < before.length; at += FIELDS) {
            if (before[at + LENGTH] != 0) {
                System.arraycopy(before, at, entries, freeEntry(before[at + HASH]), FIELDS);
            }
        }
    }

    private int hash(int from, int to, int scope) {
        long hash = scope;
        if (to - from < Long.BYTES) {
            for (int at = from; at < to; at++) {
                hash = Long.rotateLeft(hash, 8) ^ (body[at] & 0xFF);
            }
        } else {
            for (int at = from; at < to - Long.BYTES; at += Long.BYTES) {
                hash = Long.rotateLeft((hash ^ (long) LONG.get(body, at)) * MULTIPLIER, 29);
            }
            hash = hash * MULTIPLIER + (long) LONG.get(body, to - Long.BYTES);
        }
        hash = (hash ^ (hash >>> 32)) * MULTIPLIER;
        return (int) (((hash ^ (hash >>> 32)) * MULTIPLIER) >>> 32);
    }
}
