package terrane.cli.importing.history.metrics;

import terrane.frontend.write.ProtoMessage;

import java.io.IOException;

/// Decodes Prometheus' chunks of float samples: a count, then times as differences of differences
/// and values as the bits that differ from the last value.
final class XorChunk {
    /// The widths of a time, by the number of 1 bits before it.
    private static final int[] TIME_BITS = {0, 14, 17, 20, 64};

    private final byte[] bytes;
    private final long endBit;
    private long bit;
    private int significantBits;
    private int trailingBits;

    private XorChunk(ProtoMessage data) {
        bytes = data.bytes();
        bit = 8L * data.from();
        endBit = bit + 8L * data.length();
    }

    /// The number of samples. Chunks of histograms begin with it too.
    static int count(ProtoMessage data) throws IOException {
        return (int) new XorChunk(data).bits(16);
    }

    static void decode(ProtoMessage data, SampleReader.Receiver receiver)
            throws IOException, InterruptedException {
        var in = new XorChunk(data);
        long count = in.bits(16);
        long time = 0;
        long step = 0;
        long value = 0;
        for (int i = 0; i < count; i++) {
            if (i == 0) {
                long zigzag = in.varint();
                time = (zigzag >>> 1) ^ -(zigzag & 1);
                value = in.bits(64);
            } else {
                step = i == 1 ? in.varint() : step + in.changeOfStep();
                time += step;
                value ^= in.changeOfValue();
            }
            receiver.sample(time, Double.longBitsToDouble(value));
        }
    }

    private long changeOfStep() throws IOException {
        int ones = 0;
        while (ones < 4 && bits(1) == 1) {
            ones++;
        }
        int width = TIME_BITS[ones];
        long change = bits(width);
        // Not two's complement: the range has one more positive number than negative ones.
        boolean isNegative = width > 0 && width < 64 && change > 1L << (width - 1);
        return isNegative ? change - (1L << width) : change;
    }

    private long changeOfValue() throws IOException {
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

    private long varint() throws IOException {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            long next = bits(8);
            value |= (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    private long bits(int count) throws IOException {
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
