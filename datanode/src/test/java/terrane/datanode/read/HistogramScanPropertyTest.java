package terrane.datanode.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.MemoryLimiter;
import terrane.core.WalOffset;
import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.HistogramCodec;
import terrane.core.histogram.NativeHistogram;
import terrane.core.histogram.NativeHistogram.ResetHint;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.ThinnedTimes;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.Memtable;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.scan.AggregateScanner;
import terrane.engine.series.FileCaches;
import terrane.query.promql.Evaluator;
import terrane.query.promql.Fragment;
import terrane.query.promql.FragmentCodec;
import terrane.query.promql.FragmentRun;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.MetricStore;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;
import terrane.query.promql.Steps;
import terrane.query.promql.parse.PromParser;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// A scan leaves out the native histograms that no step needs, and computes functions of the
/// others. The result is what a frontend computes from all of them.
class HistogramScanPropertyTest {
    private static final int ROUNDS = Integer.getInteger("terrane.promql.rounds", 5);
    private static final long HOUR = 3_600_000;
    private static final long INTERVAL = 20_000;
    private static final TableSchema SCHEMA = schema();

    @TempDir Path folder;
    private final Random random = new Random(Long.getLong("terrane.promql.seed", 15));
    private final List<SourceFile> files = new ArrayList<>();
    private final Map<String, TreeMap<Long, Sample>> written = new TreeMap<>();
    private Memtable memtable = new Memtable(SCHEMA);
    private long offset;
    private int computedByRegion;

    private record Sample(double value, @Nullable NativeHistogram histogram) {}

    private static TableSchema schema() {
        var columns =
                new ArrayList<>(
                        MetricTables.physicalSchema(
                                        new Column(
                                                1,
                                                "ts",
                                                ColumnType.TIMESTAMP_MILLISECOND,
                                                Column.Semantic.TIMESTAMP,
                                                false),
                                        new Column(
                                                2,
                                                "v",
                                                ColumnType.FLOAT64,
                                                Column.Semantic.FIELD,
                                                true),
                                        MergeMode.LAST_ROW)
                                .columns());
        columns.add(MetricTables.HISTOGRAM_FIELD);
        return new TableSchema(1, columns, MergeMode.LAST_ROW);
    }

    private final class Store implements MetricStore {
        /// Null for the plain model.
        private final @Nullable AggregateScanner scanner;

        Store(@Nullable AggregateScanner scanner) {
            this.scanner = scanner;
        }

        @Override
        public List<RawSeries> read(
                List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
                throws InterruptedException {
            var source = new Fragment.Source.Physical(new TreeMap<>(Map.of("id", "m")));
            var fragment =
                    FragmentCodec.decode(
                            FragmentCodec.encode(new Fragment(source, matchers, task)));
            var runs = new ArrayList<FragmentRun>();
            Supplier<SampleSink> sinks =
                    () -> {
                        runs.add(new FragmentRun(fragment, memory, ThinnedTimes.NONE, true));
                        return runs.getLast();
                    };
            if (scanner == null) {
                passAll(task.times(), sinks.get());
            } else {
                computedByRegion += task.histogramOperation().isPresent() ? 1 : 0;
                var columns =
                        List.of(
                                MetricTables.DATA_ID_COLUMN,
                                MetricTables.LABELS_COLUMN,
                                MetricTables.VALUE_COLUMN,
                                MetricTables.HISTOGRAM_COLUMN);
                scanner.samples(
                        new ScanRequest(columns, task.times(), List.of(), ScanRequest.NO_LIMIT),
                        new RegionEngine.RegionSources(SCHEMA, files, List.of(memtable.snapshot())),
                        sinks);
            }
            return runs.stream().flatMap(run -> run.result().stream()).toList();
        }

        @Override
        public boolean computesHistograms(List<LabelMatcher> matchers) {
            return scanner != null;
        }
    }

    private void passAll(TimeRange times, SampleSink sink) {
        written.forEach((labels, all) -> {
            int series = sink.open(List.of("id", labels));
            for (var each : all.subMap(times.from(), true, times.to(), true).entrySet()) {
                var histogram = each.getValue().histogram();
                if (histogram == null) {
                    sink.add(
                            series,
                            new long[] {each.getKey()},
                            new double[] {each.getValue().value()},
                            0,
                            1);
                } else {
                    sink.add(series, each.getKey(), histogram);
                }
            }
        });
        sink.end();
    }

    @Test
    void aScanGivesTheResultOfAllSamples() throws InterruptedException {
        for (int round = 0; round < ROUNDS; round++) {
            files.clear();
            written.clear();
            memtable = new Memtable(SCHEMA);
            for (int hour = 0; hour < 4; hour++) {
                if (hour > 0 && random.nextInt(3) > 0) {
                    flush();
                }
                for (int pod = 0; pod < 4; pod++) {
                    write(pod, hour * HOUR - any(0, 0, 0, 60_000), (hour + 1) * HOUR, pod);
                }
            }
            try (var scanner = new AggregateScanner(new FileCaches())) {
                for (int i = 0; i < 80; i++) {
                    var query = query();
                    long from = random.nextInt(200) * 60_000L + any(0, 0, 1, 19_999);
                    var steps =
                            Steps.of(
                                    from, from + any(0, 1, 2) * HOUR, any(15_000, 61_001, 600_000));
                    assertThat(evaluate(query, steps, scanner, 1 << 28))
                            .as("round %d: %s at %s", round, query, steps)
                            .isEqualTo(evaluate(query, steps, null, 1 << 28));
                }
            }
        }
        assertThat(computedByRegion).isGreaterThan(ROUNDS * 40);
    }

    private String query() {
        var rollup =
                any(
                                "m%2$s",
                                "m%2$s smoothed",
                                "rate(m[%s]%s)",
                                "rate(m[%s]%s)",
                                "irate(m[%s]%s)",
                                "delta(m[%s]%s)",
                                "increase(m[%s]%s anchored)",
                                "rate(m[%s]%s smoothed)",
                                "last_over_time(m[%s]%s)",
                                "first_over_time(m[%s]%s)",
                                "avg_over_time(m[%s]%s)",
                                "resets(m[%s]%s)",
                                "changes(m[%s]%s)")
                        .formatted(any("20s", "1m", "5m"), any("", "", " offset -7s", " @ end()"));
        var function =
                any(
                        "%s",
                        "histogram_count(%s)",
                        "histogram_sum(%s)",
                        "histogram_avg(%s)",
                        "histogram_stddev(%s)",
                        "histogram_quantile(time() / 10000, %s)",
                        "histogram_fraction(-1, 3, %s)");
        return any("%s", "%s", "max(%s)", "count by (pod) (%s > 2)", "topk(2, %s)", "abs(2 * %s)")
                .formatted(function.formatted(rollup));
    }

    /// The windows of all series together take over 10 MB, and reach from files into the memtable.
    @Test
    void seriesWhoseWindowsDoNotFitAreReadInTurns() throws InterruptedException {
        for (long from : List.of(HOUR, 2 * HOUR, 3 * HOUR)) {
            if (from > HOUR) {
                flush();
            }
            for (int pod = 0; pod < 100; pod++) {
                write(pod, from, from + HOUR, 0);
            }
        }
        write(0, HOUR, 2 * HOUR, 3); // only the first turn has a warning
        var steps = Steps.instant(4 * HOUR);
        try (var scanner = new AggregateScanner(new FileCaches())) {
            for (var outer : List.of("max(histogram_quantile(0.5, %s))", "sum(%s)")) {
                var query = outer.formatted("sum_over_time(m[3h])");
                assertThat(evaluate(query, steps, scanner, 4 << 20))
                        .hasSize(2)
                        .isEqualTo(evaluate(query, steps, null, 1 << 28));
            }
        }
    }

    /// @param unrest how often the series has resets, other layouts, floats and stale markers
    private Sample next(double[] counts, int unrest) {
        int event = unrest == 0 ? -1 : random.nextInt(600 / (unrest * unrest));
        counts[random.nextInt(counts.length)] += 1 + random.nextInt(3);
        if (event == 0 || event == 1) {
            return new Sample(event == 0 ? 1.5 : SampleSink.ABSENT, null);
        }
        if (event == 2) {
            counts[random.nextInt(counts.length)] = 0;
            counts[0] += 50; // the count does not show this reset
        }
        var buckets = HistogramBuckets.of(0, counts);
        double count = buckets.total();
        var histogram =
                event == 3
                        ? NativeHistogram.custom(
                                new double[] {1, 2, 3, 4, 5, 6, 7}, count, count, buckets)
                        : NativeHistogram.exponential(
                                event == 4 ? 0 : 1,
                                event == 5 ? 0.25 : 0,
                                1,
                                count + (event == 6 ? 5 : 3),
                                event == 6 ? Double.NaN : 2 * count,
                                buckets,
                                HistogramBuckets.of(-1, 2));
        return new Sample(
                SampleSink.ABSENT, event == 7 ? histogram.withHint(ResetHint.GAUGE) : histogram);
    }

    private void write(int pod, long from, long to, int unrest) {
        var labels = Labels.EMPTY.with("pod", "p" + pod).toJson();
        long[] times =
                LongStream.iterate(from, time -> time < to, time -> time + INTERVAL).toArray();
        double[] values = new double[times.length];
        byte[][] stored = new byte[times.length][0];
        long[] floats = new long[Math.ceilDiv(times.length, 64)];
        long[] histograms = floats.clone();
        double[] counts = new double[8];
        for (int i = 0; i < times.length; i++) {
            var sample = next(counts, unrest);
            written.computeIfAbsent(labels, _ -> new TreeMap<>()).put(times[i], sample);
            if (sample.histogram() != null) {
                stored[i] = HistogramCodec.encode(sample.histogram());
                histograms[i / 64] |= 1L << i;
            } else if (!SampleSink.isAbsent(sample.value())) {
                values[i] = sample.value();
                floats[i / 64] |= 1L << i;
            }
        }
        var columns =
                List.of(
                        new ColumnValues.Longs(
                                1, ColumnType.TIMESTAMP_MILLISECOND, Optional.empty(), times),
                        new ColumnValues.Doubles(
                                2, ColumnType.FLOAT64, Optional.of(floats), values),
                        tag(MetricTables.DATA_ID_COLUMN, "id", times.length),
                        tag(MetricTables.LABELS_COLUMN, labels, times.length),
                        new ColumnValues.Bytes(
                                MetricTables.HISTOGRAM_COLUMN,
                                ColumnType.BINARY,
                                Optional.of(histograms),
                                stored,
                                IntStream.range(0, times.length).toArray()));
        byte[] bytes = RowBatchCodec.encode(new RowBatch(1, times.length, columns), SCHEMA);
        memtable.append(new WalOffset(++offset), PackedBatch.read(bytes));
    }

    private static ColumnValues tag(int id, String value, int rows) {
        return ColumnValues.constant(id, ColumnType.STRING, new Literal.Text(value), rows);
    }

    private void flush() throws InterruptedException {
        try (var writer = new ParquetFlushWriter()) {
            for (var file :
                    writer.write(
                            memtable.snapshot(),
                            SCHEMA,
                            List.of(),
                            folder.resolve("flush-" + offset))) {
                files.add(new SourceFile(file.path(), file.named(file.path().toString())));
            }
        }
        memtable = new Memtable(SCHEMA);
    }

    @SafeVarargs
    private <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /// The series, warnings and infos.
    private List<String> evaluate(
            String query, Steps steps, @Nullable AggregateScanner scanner, int memoryBytes)
            throws InterruptedException {
        try (var memory = new QueryMemory(new MemoryLimiter("queries", memoryBytes))) {
            var evaluator =
                    new Evaluator(new Store(scanner), steps, Evaluator.LOOKBACK_MILLIS, memory);
            var shown = new ArrayList<String>();
            for (var series :
                    evaluator.evaluate(
                            PromParser.parse(
                                    query,
                                    new TimeRange(steps.start(), steps.end()),
                                    steps.interval()))) {
                var text = new StringBuilder(series.labels().toString());
                for (int step = 0; step < steps.count(); step++) {
                    var histogram = series.histogram(step);
                    text.append(' ')
                            .append(
                                    histogram != null
                                            ? HexFormat.of()
                                                    .formatHex(HistogramCodec.encode(histogram))
                                            : series.has(step)
                                                    ? Double.toString(series.values()[step])
                                                    : "_");
                }
                shown.add(text.toString());
            }
            shown.addAll(evaluator.annotations().all());
            return shown.stream().sorted().toList();
        }
    }
}
