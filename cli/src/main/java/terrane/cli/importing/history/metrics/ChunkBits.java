package terrane.cli.importing.history.metrics;

import terrane.frontend.write.proto.ProtoMessage;

import java.io.IOException;

/// Reads the numbers of Prometheus' chunks, which begin at any bit.
final class ChunkBits {
    private final byte[] bytes;
    private final long endBit;
    private long bit;

    ChunkBits(ProtoMessage data) {
        bytes = data.bytes();
        bit = 8L * data.from();
        endBit = bit + 8L * data.length();
    }

    /// One float of each sample. The first has 64 bits, the others those that differ from the last.
    final class FloatReader {
        private boolean hasBegun;
        private long value;
        private int significantBits;
        private int trailingBits;

        double next() throws IOException {
            value = hasBegun ? value ^ change() : bits(64);
            hasBegun = true;
            return Double.longBitsToDouble(value);
        }

        private long change() throws IOException {
            if (bits(1) == 0) {
                return 0;
            }
            if (bits(1) == 1) {
                int leading = (int) bits(5);
                int width = (int) bits(6);
                significantBits = width == 0 ? 64 : width;
                trailingBits = 64 - leading - significantBits;
            }
            return bits(significantBits) << trailingBits;
        }
    }

    /// @param widths by the number of 1 bits before the number
    long unsigned(int[] widths) throws IOException {
        return bits(width(widths));
    }

    /// @param widths by the number of 1 bits before the number
    long signed(int[] widths) throws IOException {
        int width = width(widths);
        long number = bits(width);
        // Not two's complement: the range has one more positive number than negative ones.
        boolean isNegative = width > 0 && width < 64 && number > 1L << (width - 1);
        return isNegative ? number - (1L << width) : number;
    }

    private int width(int[] widths) throws IOException {
        int ones = 0;
        while (ones < widths.length - 1 && bits(1) == 1) {
            ones++;
        }
        return widths[ones];
    }

    long remainingBits() {
        return endBit - bit;
    }

    long varint() throws IOException {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            long next = bits(8);
            value |= (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    long bits(int count) throws IOException {
        if (bit + count > endBit) {
            throw new IOException("a chunk of samples is cut short");
        }
        long value = 0;
        for (int left = count; left > 0; ) {
            int available = 8 - (int) (bit & 7);
            int taken = Math.min(left, available);
            int part = (bytes[(int) (bit >>> 3)] >> (available - taken)) & ((1 << taken) - 1);
            value = (value << taken) | part;
            bit += taken;
            left -= taken;
        }
        return value;
    }
}
