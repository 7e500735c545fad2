package terrane.engine.index;

import terrane.core.bytes.ByteWriter;

import java.util.Arrays;
import java.util.BitSet;

/// Writes numbers as their differences, and repeated differences as runs. An object reads such
/// numbers, and the varints between them, from bytes whose checksum is right.
final class DeltaRuns {
    /// Shorter runs take no more bytes as single differences, which are read faster.
    private static final int RUN_MIN = 3;

    private final byte[] bytes;
    private int position;

    DeltaRuns(byte[] bytes, int position) {
        this.bytes = bytes;
        this.position = position;
    }

    static void write(int[] values, int from, int to, ByteWriter out) {
        long before = 0;
        int at = from;
        while (at < to) {
            long delta = values[at] - before;
            int end = at + 1;
            while (end < to && values[end] - values[end - 1] == delta) {
                end++;
            }
            long token = ((delta << 1) ^ (delta >> 63)) << 1;
            if (end - at >= RUN_MIN) {
                out.varint(token | 1).varint(end - at - RUN_MIN);
                at = end;
            } else {
                out.varint(token);
                at++;
            }
            before = values[at - 1];
        }
    }

    int position() {
        return position;
    }

    void skip(int length) {
        position += length;
    }

    int varint() {
        return (int) varlong();
    }

    private long varlong() {
        long value = bytes[position++];
        if (value >= 0) {
            return value;
        }
        value &= 0x7F;
        for (int shift = 7; ; shift += 7) {
            byte next = bytes[position++];
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    private static int delta(long token) {
        return (int) ((token >>> 2) ^ -((token >>> 1) & 1));
    }

    void read(int[] into, int count) {
        int value = 0;
        int at = 0;
        while (at < count) {
            long token = varlong();
            int delta = delta(token);
            if ((token & 1) == 0) {
                value += delta;
                into[at++] = value;
            } else {
                for (int end = at + RUN_MIN + varint(); at < end; at++) {
                    value += delta;
                    into[at] = value;
                }
            }
        }
    }

    /// Reads only the numbers from one place on.
    void read(int from, int[] into, int count) {
        int value = 0;
        for (int at = -from; at < count; ) {
            long token = varlong();
            int delta = delta(token);
            int end = Math.min(count, at + ((token & 1) == 0 ? 1 : RUN_MIN + varint()));
            int skipped = Math.max(0, Math.min(end, 0) - at);
            value += skipped * delta;
            for (at += skipped; at < end; at++) {
                value += delta;
                into[at] = value;
            }
        }
    }

    /// Some neighbouring places.
    record Places(int from, int end) {
        Places and(Places other) {
            int last = Math.min(end, other.end);
            return new Places(Math.min(last, Math.max(from, other.from)), last);
        }
    }

    /// From the first to the last number that a set has; empty if it has none.
    Places find(BitSet set, int count) {
        int from = count;
        int end = 0;
        int value = 0;
        for (int at = 0; at < count; ) {
            long token = varlong();
            int delta = delta(token);
            int length = (token & 1) == 0 ? 1 : RUN_MIN + varint();
            int step = delta == 0 ? length : 1;
            for (int behind = at + length; at < behind; at += step) {
                value += delta;
                if (set.get(value)) {
                    from = Math.min(from, at);
                    end = at + step;
                }
            }
        }
        return new Places(Math.min(from, end), end);
    }

    /// As [#find], for a set of few numbers. It passes a run that has none of them in one step, and
    /// takes the whole of one that they outnumber.
    ///
    /// @param few ascending
    Places find(int[] few, int count) {
        int from = count;
        int end = 0;
        int value = 0;
        int next = 0; // where the search among them has ended
        for (int at = 0; at < count; ) {
            long token = varlong();
            int delta = delta(token);
            int length = (token & 1) == 0 ? 1 : RUN_MIN + varint();
            int least = value + Math.min(delta, delta * length);
            int greatest = value + Math.max(delta, delta * length);
            if ((next > 0 && few[next - 1] >= least) || (next < few.length && few[next] < least)) {
                int found = Arrays.binarySearch(few, least);
                next = found >= 0 ? found : -found - 1;
            }
            int tested = delta == 0 ? 0 : length;
            boolean isWhole = next + tested < few.length && few[next + tested] <= greatest;
            if (isWhole) {
                from = Math.min(from, at);
                end = at + length;
            }
            for (; !isWhole && next < few.length && few[next] <= greatest; next++) {
                if ((few[next] - value) % delta == 0) {
                    int place = at + (few[next] - value) / delta - 1;
                    from = Math.min(from, place);
                    end = Math.max(end, place + 1);
                }
            }
            value += delta * length;
            at += length;
        }
        return new Places(Math.min(from, end), end);
    }

    /// Reads ascending numbers into a set.
    void addTo(BitSet set, int count) {
        int value = 0;
        int left = count;
        while (left > 0) {
            long token = varlong();
            int delta = delta(token);
            int length = (token & 1) == 0 ? 1 : RUN_MIN + varint();
            left -= length;
            if (delta == 1) {
                set.set(value + 1, value + 1 + length);
                value += length;
                continue;
            }
            for (int i = 0; i < length; i++) {
                value += delta;
                set.set(value);
            }
        }
    }
}
