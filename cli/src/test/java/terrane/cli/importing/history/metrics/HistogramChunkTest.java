package terrane.cli.importing.history.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.NativeHistogram;
import terrane.core.histogram.NativeHistogram.ResetHint;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.Labels;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Decodes what only Prometheus 3 writes. `NativeHistogramE2E` has the chunks of a real server.
class HistogramChunkTest {
    private static final String CHUNK =
            String.join(
                            "",
                            "00000000 00000011 11000000 00000000", // 3 gauges; no zero bucket
                            "1110 111001011", // the schema -53
                            "10001 10010 0 0", // one span, of two positive buckets
                            "10001 110011010", // one bound: 0.025
                            "10011 10011 0" + "0".repeat(64) + "10001 10001",
                            "10010 10001 0 0 10001 10111",
                            "0 0 0 11 00000 000000 0" + Long.toBinaryString(SampleSink.ABSENT_BITS))
                    .replace(" ", "");

    private static Map<Long, Object> decode(String bits) throws IOException, InterruptedException {
        byte[] bytes = new byte[Math.ceilDiv(bits.length(), 8)];
        for (int i = 0; i < bits.length(); i++) {
            bytes[i / 8] |= (byte) ((bits.charAt(i) - '0') << (7 - i % 8));
        }
        var samples = new TreeMap<Long, Object>();
        SliceReceiver.Output output =
                (_, millis, value, histogram) ->
                        samples.put(
                                millis, histogram == null ? SampleSink.isAbsent(value) : histogram);
        try (var tally = new SampleTally()) {
            var receiver = new SliceReceiver(TimeRange.ALL, List.of(), tally, output);
            receiver.series(Labels.EMPTY.with(Labels.NAME, "h"));
            HistogramChunk.decode(new ProtoMessage(bytes), false, receiver);
        }
        return samples;
    }

    private static NativeHistogram gauge(double first, double second) {
        var buckets = HistogramBuckets.of(0, first, second);
        return NativeHistogram.custom(new double[] {0.025}, first + second, 0, buckets)
                .withHint(ResetHint.GAUGE);
    }

    @Test
    void chunkHasCustomBoundsAndEndsWithAStaleMarker() throws Exception {
        assertThat(decode(CHUNK)).isEqualTo(Map.of(3L, gauge(1, 2), 5L, gauge(2, 2), 7L, true));
        assertThatThrownBy(() -> decode(CHUNK.substring(0, 100))).hasMessageContaining("cut short");
    }
}
