package terrane.engine.parquet;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// A growing byte array. Encoders of many values write into the array itself: they call [#reserve]
/// once and set [#size] at the end.
final class PageBuffer {
    /// [#getLong] and [#putLong] touch eight bytes wherever a value begins, so every array that
    /// they are used on has as many behind its last value.
    static final int SPARE_BYTES = 8;

    /// What an array for pages gets beyond the size of the one at hand, for a later one that is
    /// larger.
    static final int ROOM_BYTES_MAX = 256 << 10;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    byte[] bytes = new byte[1 << 12];
    int size;

    static long getLong(byte[] bytes, int at) {
        return (long) LONG.get(bytes, at);
    }

    static void putLong(byte[] bytes, int at, long value) {
        LONG.set(bytes, at, value);
    }

    static int getInt(byte[] bytes, int at) {
        return (int) INT.get(bytes, at);
    }

    static void putInt(byte[] bytes, int at, int value) {
        INT.set(bytes, at, value);
    }

    /// Makes room for `more` bytes and the spare ones.
    void reserve(int more) {
        int needed = Math.addExact(size, more + SPARE_BYTES);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(needed, (int) Math.min(2L * needed, 1 << 30)));
        }
    }

    void clear() {
        size = 0;
    }

    void u8(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
    }

    void i32(int value) {
        reserve(4);
        putInt(bytes, size, value);
        size += 4;
    }

    void i64(long value) {
        reserve(8);
        putLong(bytes, size, value);
        size += 8;
    }

    /// An unsigned LEB128 number.
    void varint(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    void zigzag(long value) {
        varint((value << 1) ^ (value >> 63));
    }

    void raw(byte[] source, int length) {
        reserve(length);
        System.arraycopy(source, 0, bytes, size, length);
        size += length;
    }

    /// Empties it, with room for a page whose size is known.
    void clearFor(int pageBytes) {
        clear();
        if (pageBytes > bytes.length - SPARE_BYTES) {
            bytes =
                    new byte
                            [Math.addExact(
                                    pageBytes, SPARE_BYTES + Math.min(pageBytes, ROOM_BYTES_MAX))];
        }
    }
}
