package terrane.core.cardinality;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/// Hashes the labels of series. Frontends and datanodes exchange these hashes, so the functions
/// must never change.
public final class SeriesHash {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private SeriesHash() {}

    public static long of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    public static long of(byte[] text) {
        long hash = mix(text.length);
        int at = 0;
        for (; at + Long.BYTES <= text.length; at += Long.BYTES) {
            hash = (hash ^ (long) LONG.get(text, at)) * MULTIPLIER;
            hash ^= hash >>> 32;
        }
        long rest = 0;
        for (; at < text.length; at++) {
            rest = (rest << 8) | (text[at] & 0xFF);
        }
        return mix(hash ^ rest);
    }

    /// Of two things by their hashes, such as a metric and its labels.
    public static long of(long first, long second) {
        return mix(first * MULTIPLIER + second);
    }

    /// Of the value of a tag in the partition of a window. The empty text has the hash 0.
    public static long ofTag(byte @Nullable [] value) {
        return value == null ? 1 : of(value);
    }

    static long mix(long key) {
        long mixed = (key ^ (key >>> 32)) * MULTIPLIER;
        mixed = (mixed ^ (mixed >>> 29)) * MULTIPLIER;
        return mixed ^ (mixed >>> 32);
    }
}
