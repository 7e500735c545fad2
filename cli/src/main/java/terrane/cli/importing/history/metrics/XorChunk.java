package terrane.cli.importing.history.metrics;

import terrane.frontend.write.proto.ProtoMessage;

import java.io.IOException;

/// Decodes Prometheus' chunks of float samples: a count, then times as differences of differences
/// and values as the bits that differ from the last value.
final class XorChunk {
    /// The widths of a time, by the number of 1 bits before it.
    private static final int[] TIME_BITS = {0, 14, 17, 20, 64};

    private XorChunk() {}

    static void decode(ProtoMessage data, SampleReader.Receiver receiver)
            throws IOException, InterruptedException {
        var in = new ChunkBits(data);
        var value = in.new FloatReader();
        long count = in.bits(16);
        long time = 0;
        long step = 0;
        for (int i = 0; i < count; i++) {
            if (i == 0) {
                long zigzag = in.varint();
                time = (zigzag >>> 1) ^ -(zigzag & 1);
            } else {
                step = i == 1 ? in.varint() : step + in.signed(TIME_BITS);
                time += step;
            }
            receiver.sample(time, value.next());
        }
    }
}
