package terrane.frontend.protocol.prometheus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.xerial.snappy.Snappy;

import terrane.core.MemoryLimiter;
import terrane.core.bytes.ByteWriter;
import terrane.core.scan.TimeRange;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.Labels;
import terrane.query.promql.MetricStore;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

class RemoteReadResponseTest {
    private static final TimeRange ALL = new TimeRange(-3, 9_997);

    private int reads;

    /// Series `i` has a sample in each millisecond from `100 * i` on.
    private static List<RawSeries> stored(TimeRange times) {
        var all = new ArrayList<RawSeries>();
        for (int i = 10; i < 30; i++) {
            long[] own =
                    LongStream.rangeClosed(Math.max(100L * i, times.from()), times.to()).toArray();
            if (own.length > 0) {
                all.add(
                        new RawSeries(
                                Labels.EMPTY.with("i", "s" + i), own, new double[own.length]));
            }
        }
        return all;
    }

    private byte[] respond(int memoryBytes, TimeRange... queries) throws Exception {
        MetricStore store =
                (_, task, memory) -> {
                    reads++;
                    var found = stored(task.times()).reversed();
                    found.forEach(series -> memory.add(32L * series.times().length));
                    return found;
                };
        var response =
                new RemoteReadResponse(
                        store, new QueryMemory(new MemoryLimiter("queries", memoryBytes)));
        for (var times : queries) {
            response.add(List.of(), times);
        }
        var out = new ByteArrayOutputStream();
        response.send(out);
        return Snappy.uncompress(out.toByteArray());
    }

    @Test
    void samplesThatFitOnlyCompressedAreReadInSpans() throws Exception {
        TimeRange[] queries = {ALL, new TimeRange(0, 5), new TimeRange(1_500, 1_500)};
        var expected = new ByteWriter();
        for (var times : queries) {
            var result = new ByteWriter();
            stored(times)
                    .forEach(series ->
                            result.u8(ProtoMessage.sizedTag(1)).bytes(RemoteWrite.encode(series)));
            expected.u8(ProtoMessage.sizedTag(1)).bytes(result.toBytes());
        }
        assertThat(respond(64 << 20, queries)).isEqualTo(expected.toBytes());
        assertThat(reads).isEqualTo(3);
        assertThat(respond(3 << 19, queries)).isEqualTo(expected.toBytes());
        assertThat(reads).isGreaterThan(10);
        assertThat(respond(1)).isEmpty();
    }

    @Test
    void aResultThatNeverFitsIsRefused() {
        assertThatThrownBy(() -> respond(1 << 10, ALL)).hasMessageContaining("too many samples");
        assertThat(reads).isLessThan(40);
    }
}
