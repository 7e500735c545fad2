package terrane.core.tags;

import java.util.Arrays;

/// Values of a tag, numbered from 0. They never change.
public interface ValueList {
    ValueList EMPTY = of(new byte[0][]);

    /// Of an array, and of its place in a list.
    int ARRAY_BYTES = 24;

    static ValueList of(byte[][] values) {
        return new Plain(values, values.length);
    }

    int count();

    /// May unpack the value, so a caller that keeps many must count their memory. Not to be
    /// changed.
    byte[] get(int code);

    /// About what this takes in memory, without a list that it was picked from. May look at every
    /// value.
    long sizeBytes();

    default int length(int code) {
        return get(code).length;
    }

    /// As [Arrays#compareUnsigned(byte[], byte[])].
    default int compare(int one, int other) {
        return Arrays.compareUnsigned(get(one), get(other));
    }

    /// The same for a value and a part of an array.
    default int compareTo(int code, byte[] bytes, int from, int to) {
        byte[] value = get(code);
        return Arrays.compareUnsigned(value, 0, value.length, bytes, from, to);
    }

    /// Some of the values, in the order of their codes there. It unpacks none.
    default ValueList pick(int[] codes) {
        return new Picked(this, codes);
    }

    /// Unpacks all values. The array may be shared, and longer.
    default byte[][] toArray() {
        byte[][] all = new byte[count()][];
        Arrays.setAll(all, this::get);
        return all;
    }

    /// @param values the first `count` are in use
    record Plain(byte[][] values, int count) implements ValueList {
        @Override
        public byte[] get(int code) {
            return values[code];
        }

        @Override
        public long sizeBytes() {
            long bytes = 0;
            for (int code = 0; code < count; code++) {
                bytes += ARRAY_BYTES + values[code].length;
            }
            return bytes;
        }

        @Override
        public ValueList pick(int[] codes) {
            byte[][] some = new byte[codes.length][];
            Arrays.setAll(some, i -> values[codes[i]]);
            return of(some);
        }

        @Override
        public byte[][] toArray() {
            return values;
        }
    }

    record Picked(ValueList all, int[] codes) implements ValueList {
        @Override
        public int count() {
            return codes.length;
        }

        @Override
        public byte[] get(int code) {
            return all.get(codes[code]);
        }

        @Override
        public long sizeBytes() {
            return (long) Integer.BYTES * codes.length;
        }

        @Override
        public int length(int code) {
            return all.length(codes[code]);
        }

        @Override
        public int compare(int one, int other) {
            return all.compare(codes[one], codes[other]);
        }

        @Override
        public int compareTo(int code, byte[] bytes, int from, int to) {
            return all.compareTo(codes[code], bytes, from, to);
        }
    }
}
