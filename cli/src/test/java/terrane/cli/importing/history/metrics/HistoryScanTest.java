package terrane.cli.importing.history.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.cli.client.ClientSecurity;
import terrane.cli.importing.history.SourceServer;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.core.time.SystemClock;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class HistoryScanTest {
    private static final long STEP_MILLIS = 60_000;
    private static final TimeRange DAY = new TimeRange(0, 1_440 * STEP_MILLIS - 1);
    private static final List<String> METRICS = List.of("a.b", "a_b", "c(");

    /// Refuses replies above a limit, and sends a sample too many at each edge, as chunks do.
    private record LimitedReader(long samplesMax) implements SampleReader {
        @Override
        public void read(List<LabelMatcher> matchers, TimeRange millis, Receiver receiver)
                throws IOException, InterruptedException {
            var all =
                    METRICS.stream()
                            .map(name -> Labels.of(Map.of(Labels.NAME, name)))
                            .filter(LabelMatcher.compile(matchers))
                            .toList();
            long first = millis.from() / STEP_MILLIS - 1;
            long last = millis.to() / STEP_MILLIS + 1;
            if (all.size() * (last - first) > samplesMax) {
                throw new SourceServer.TooLarge("exceeded sample limit");
            }
            for (var labels : all) {
                receiver.series(labels);
                for (long step = first; step <= last; step++) {
                    receiver.sample(step * STEP_MILLIS, 1);
                }
            }
        }
    }

    private static List<String> scan(long samplesMax, SampleTally tally)
            throws InterruptedException {
        var location = new SourceServer.Location("the source", "", ClientSecurity.PLAIN, "");
        var samples = new ArrayList<String>();
        new HistoryScan(
                        new SourceServer(location, new SystemClock(), _ -> {}),
                        new LimitedReader(samplesMax),
                        _ -> METRICS,
                        List.of(List.of(LabelMatcher.equal(Labels.NAME, "a_b")), List.of()),
                        tally,
                        (labels, millis, _, _) -> samples.add(labels + " " + millis))
                .read(DAY, _ -> {});
        return samples;
    }

    @Test
    void everySampleComesOnceWhateverTheLimitAndThoughSelectorsOverlap() throws Exception {
        for (long limit : new long[] {7, 100, 1_000_000}) {
            try (var tally = new SampleTally()) {
                var samples = scan(limit, tally);
                assertThat(samples).hasSize(3 * 1_440).doesNotHaveDuplicates();
                assertThat(tally.of("a_b").samples).isEqualTo(1_440);
                assertThat(tally.series("a_b")).isOne();
            }
        }
    }

    @Test
    void aLimitThatNoSliceMeetsIsReported() {
        try (var tally = new SampleTally()) {
            assertThatThrownBy(() -> scan(1, tally)).hasMessageContaining("exceeded sample limit");
        }
    }

    @Test
    void theExportOfOldAndNewVictoriaMetricsKeepsSpecialValues() throws Exception {
        var values = new ArrayList<Double>();
        try (var tally = new SampleTally()) {
            var receiver =
                    new SliceReceiver(DAY, List.of(), tally, (_, _, it, _) -> values.add(it));
            var line =
                    "{\"metric\":{\"__name__\":\"m\"},\"values\":[NaN,null,+Inf,\"-Infinity\",2e3],"
                            + "\"timestamps\":[1,2,3,4,4]}";
            VictoriaExportClient.readLine(line, receiver);

            assertThat(values.subList(0, 2)).allMatch(SampleSink::isAbsent);
            assertThat(values).endsWith(Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY, 2e3);
            assertThat(receiver.counts().values()).extracting(it -> it.repeats).containsExactly(1L);
            assertThatThrownBy(() -> VictoriaExportClient.readLine(line.substring(0, 70), receiver))
                    .isInstanceOf(IOException.class);
        }
    }
}
