package terrane.query.promql.cardinality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;

import terrane.core.MemoryLimiter;
import terrane.core.cardinality.SeriesHash;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.query.promql.Fragment;
import terrane.query.promql.FragmentCodec;
import terrane.query.promql.Labels;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

class SeriesCounterTest {
    private static final long SINCE = 100;

    private int scanCount;

    private record Row(String metric, Labels labels, long time) {}

    /// Each metric is a region, whose reply goes through the codec.
    private Cardinality count(List<Row> rows, long bytesMax) throws InterruptedException {
        return count(rows, bytesMax, new Cardinality());
    }

    private Cardinality count(List<Row> rows, long bytesMax, Cardinality all)
            throws InterruptedException {
        var task = new Fragment.Count(new TimeRange(0, 200), SINCE);
        for (var metric : rows.stream().map(Row::metric).distinct().toList()) {
            var source = new Fragment.Source.Physical(new TreeMap<>(Map.of("0:" + metric, metric)));
            var fragment =
                    FragmentCodec.decode(
                            FragmentCodec.encode(new Fragment(source, List.of(), task)));
            assertThat(fragment.task()).isEqualTo(task);
            try (var memory = new QueryMemory(QueryMemory.newLimiter());
                    var ofRegion = new QueryMemory(new MemoryLimiter("region", bytesMax))) {
                var result =
                        SeriesCounter.count(fragment, task, ofRegion, sink -> scan(rows, sink));
                var reply = new ArrayList<RawSeries>();
                FragmentCodec.send(result, part -> FragmentCodec.receive(part, reply, memory));
                reply.forEach(all::add);
            }
        }
        return all;
    }

    private void scan(List<Row> rows, SampleSink sink) {
        scanCount++;
        for (var row : rows) {
            int number = sink.open(List.of("0:" + row.metric(), row.labels().toJson()));
            if (number != SampleSink.UNWANTED) {
                sink.add(number, new long[] {row.time()}, new double[1], 0, 1);
            }
        }
    }

    private static <T> Set<T> distinct(List<Row> rows, boolean isCurrent, Function<Row, T> key) {
        return rows.stream()
                .filter(row -> row.time() >= SINCE == isCurrent)
                .map(key)
                .collect(Collectors.toSet());
    }

    private static long without(Set<?> some, Set<?> others) {
        return some.stream().filter(each -> !others.contains(each)).count();
    }

    @Test
    void countsAreThoseOfSetsOfTheRows() throws InterruptedException {
        var random = new Random(1);
        var rows = new ArrayList<Row>();
        for (int i = 0; i < 2_000; i++) {
            var labels =
                    Map.of(
                            "pod",
                            "p\"" + random.nextInt(300),
                            "code",
                            "é".repeat(random.nextInt(3)));
            rows.add(new Row("m" + random.nextInt(3), Labels.of(labels), random.nextInt(200)));
        }
        var found = count(rows, 1 << 30);
        assertThat(found.metrics()).hasSize(3);
        for (var metric : found.metrics()) {
            var own = rows.stream().filter(row -> row.metric().equals(metric.name())).toList();
            var now = distinct(own, true, Row::labels);
            var before = distinct(own, false, Row::labels);
            assertThat(metric)
                    .isEqualTo(
                            new Cardinality.Metric(
                                    metric.name(),
                                    now.size(),
                                    without(now, before),
                                    without(before, now)));
            var pods = distinct(own, true, row -> row.labels().value("pod"));
            long newPods = without(pods, distinct(own, false, row -> row.labels().value("pod")));
            assertThat(found.labels())
                    .contains(
                            new Cardinality.LabelOfMetric(
                                    metric.name(), "pod", now.size(), pods.size(), newPods));
        }
        long pods = distinct(rows, true, row -> row.labels().value("pod")).size();
        assertThat(found.valueCounts()).isEqualTo(Map.of("__name__", 3L, "code", 2L, "pod", pods));
        var series = distinct(rows, true, row -> row.labels().with(Labels.NAME, row.metric()));
        long once = series.stream().filter(each -> each.value("code").equals("é")).count();
        long twice = series.stream().filter(each -> each.value("code").equals("éé")).count();
        assertThat(found.pairs()).containsEntry("code=é", once);
        assertThat(found.labelBytes()).containsEntry("code", 6 * once + 8 * twice);
        assertThat(found.times()).contains(new TimeRange(SINCE, 199));
    }

    @Test
    void anExplosionIsCountedAlthoughItsLabelsDoNotFit() throws InterruptedException {
        var rows = new ArrayList<Row>();
        for (int i = 0; i < 200_000; i++) {
            int id = i % 160_000;
            rows.add(
                    new Row(
                            "m",
                            Labels.of(Map.of("id", "i" + id, "pod", "é" + id / 500)),
                            i < 60_000 ? 0 : SINCE));
        }
        var exact = count(rows, 1 << 30);

        var found = count(rows, 25 << 20);

        assertThat(scanCount).isEqualTo(1 + 3);
        assertThat(found.estimatedLabels()).containsExactly("id");
        assertThat(found.metrics())
                .containsExactly(new Cardinality.Metric("m", 140_000, 100_000, 20_000));
        assertThat(found.valueCounts()).isEqualTo(exact.valueCounts());
        assertThat(found.labelBytes()).isEqualTo(exact.labelBytes());
        assertThat(found.pairs()).containsEntry("pod=é300", 500L);
        assertThat(found.labels())
                .contains(new Cardinality.LabelOfMetric("m", "pod", 140_000, 280, 200));
        var ids =
                found.labels().stream()
                        .filter(each -> each.label().equals("id"))
                        .findAny()
                        .orElseThrow();
        assertThat(ids.values()).isCloseTo(140_000, withinPercentage(5));
        assertThat(ids.newValues()).isCloseTo(100_000, withinPercentage(5));
    }

    @Test
    void manyValuesAreEstimatedOverRegions() {
        var first = ValueSketch.of(LongStream.range(0, 200_000).map(i -> SeriesHash.of("id" + i)));
        var second =
                ValueSketch.of(
                        LongStream.range(100_000, 300_000).map(i -> SeriesHash.of("id" + i)));
        assertThat(first.plus(second).count()).isCloseTo(300_000, withinPercentage(1.5));
    }

    /// The first region is too large for its memory, and the last has only the earlier period.
    @Test
    void regionsOfOneMetricCountTheirCommonValuesOnce() throws InterruptedException {
        var found = new Cardinality();
        int[] bounds = {0, 160_000, 190_000, 190_100};
        for (int region = 0; region < 3; region++) {
            var rows = new ArrayList<Row>();
            for (int id = bounds[region]; id < bounds[region + 1]; id++) {
                var labels = Map.of("id", "i" + id, "pod", "p" + (id % 100 + 70 * region));
                rows.add(new Row("m", Labels.of(labels), region == 2 ? 0 : SINCE));
            }
            count(rows, 25 << 20, found);
        }
        assertThat(scanCount).isEqualTo(3 + 1 + 1);
        assertThat(found.labels())
                .contains(new Cardinality.LabelOfMetric("m", "pod", 190_000, 170, 140))
                .anySatisfy(
                        ids -> assertThat(ids.values()).isCloseTo(190_000, withinPercentage(5)));
        assertThat(found.estimatedLabels()).containsExactly("id");
    }

    @Test
    void countsOfOlderRegionsGiveAMarkedLowerBound() {
        var found = new Cardinality();
        found.add(CountKind.LABEL_OF_METRIC.of("m", "pod", "", 9, 4, 1));
        assertThat(found.estimatedLabels()).isEmpty();
        found.add(CountKind.LABEL_OF_METRIC.of("m", "pod", "", 8, 5, 2));
        assertThat(found.labels())
                .containsExactly(new Cardinality.LabelOfMetric("m", "pod", 17, 5, 2));
        assertThat(found.estimatedLabels()).containsExactly("pod");
    }
}
