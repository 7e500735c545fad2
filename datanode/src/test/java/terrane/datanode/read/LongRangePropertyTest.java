package terrane.datanode.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.FormatLevel;
import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.Memtable;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.scan.AggregateScanner;
import terrane.engine.series.FileCaches;
import terrane.query.promql.Evaluator;
import terrane.query.promql.Fragment;
import terrane.query.promql.FragmentRun;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.MetricStore;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;
import terrane.query.promql.Steps;
import terrane.query.promql.parse.PromParser;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/// A scan leaves out the samples between the windows of a query. The result is that of all samples.
class LongRangePropertyTest {
    private static final int ROUNDS = Integer.getInteger("terrane.promql.rounds", 12);
    private static final int HOSTS = 4;
    private static final long SPAN_MILLIS = 6 * 3_600_000;
    private static final List<ColumnType> TIMES =
            List.of(
                    ColumnType.TIMESTAMP_MILLISECOND,
                    ColumnType.TIMESTAMP_NANOSECOND,
                    ColumnType.TIMESTAMP_SECOND);
    private static final List<ColumnType> FIELDS =
            List.of(ColumnType.FLOAT64, ColumnType.INT64, ColumnType.FLOAT64, ColumnType.FLOAT32);
    private static final List<String> QUERIES =
            List.of(
                    "m%2$s",
                    "m{host='h1'}%2$s",
                    "timestamp(m%2$s)",
                    "sum(m%2$s)",
                    "m%2$s smoothed",
                    "last_over_time(m[%s]%s)",
                    "present_over_time(m[%s]%s)",
                    "count_over_time(m[%s]%s)",
                    "ts_of_first_over_time(m[%s]%s)",
                    "max_over_time(m[%s]%s)",
                    "rate(m[%s]%s)",
                    "irate(m{host='h2'}[%s]%s)",
                    "increase(m[%s]%s anchored)",
                    "delta(m[%s]%s smoothed)",
                    "sum_over_time(m[1h:%s]%s)");

    @TempDir Path folder;

    private final Random random = new Random(Long.getLong("terrane.promql.seed", 7));

    private final class Region {
        final TableSchema schema;
        final long perSecond;
        final List<SourceFile> files = new ArrayList<>();
        final Map<String, TreeMap<Long, Double>> written = new TreeMap<>();
        Memtable memtable;
        long offset;
        long rowsRead;
        long rowsInRange;

        Region(ColumnType time, ColumnType field) {
            schema =
                    new TableSchema(
                            1,
                            List.of(
                                    new Column(
                                            1,
                                            "host",
                                            ColumnType.STRING,
                                            Column.Semantic.TAG,
                                            true),
                                    new Column(2, "ts", time, Column.Semantic.TIMESTAMP, false),
                                    new Column(3, "v", field, Column.Semantic.FIELD, true)),
                            MergeMode.LAST_ROW);
            perSecond = time.unitsPerSecond();
            memtable = new Memtable(schema);
        }

        /// The hosts differ in their intervals, their nulls, and whether their values repeat.
        void write(int host, long fromMillis, long toMillis, boolean repeats) {
            int seconds = List.of(1, 4, 16).get(host % 3);
            int count = (int) ((toMillis - fromMillis) / (1_000L * seconds));
            long interval = perSecond * seconds;
            long[] times = new long[count];
            long[] wholes = new long[count];
            long[] validity = new long[(count + 63) / 64];
            var own = written.computeIfAbsent("h" + host, _ -> new TreeMap<>());
            for (int i = 0; i < count; i++) {
                long jitter = host % 2 == 0 ? 0 : random.nextLong(interval);
                times[i] = fromMillis / 1_000 * perSecond + i * interval + jitter;
                wholes[i] = random.nextInt(repeats ? 9 : 1 << 20);
                boolean isNull = host >= 2 && random.nextInt(host == 2 ? 500 : 3) == 0;
                validity[i / 64] |= isNull ? 0 : 1L << i;
                own.put(times[i], isNull ? SampleSink.ABSENT : wholes[i]);
            }
            var type = schema.column(3).orElseThrow().type();
            byte[][] tag = {("h" + host).getBytes(StandardCharsets.UTF_8)};
            double[] doubles = Arrays.stream(wholes).asDoubleStream().toArray();
            var columns =
                    List.<ColumnValues>of(
                            new ColumnValues.Bytes(
                                    1, ColumnType.STRING, Optional.empty(), tag, new int[count]),
                            new ColumnValues.Longs(
                                    2, schema.timeIndex().type(), Optional.empty(), times),
                            type.equals(ColumnType.INT64)
                                    ? new ColumnValues.Longs(3, type, Optional.of(validity), wholes)
                                    : new ColumnValues.Doubles(
                                            3, type, Optional.of(validity), doubles));
            byte[] bytes = RowBatchCodec.encode(new RowBatch(1, count, columns), schema);
            memtable.append(new WalOffset(++offset), PackedBatch.read(bytes));
        }

        void flush() throws InterruptedException {
            try (var writer = new ParquetFlushWriter()) {
                var target = folder.resolve("flush-" + random.nextLong());
                for (var file : writer.write(memtable.snapshot(), schema, List.of(), target)) {
                    files.add(new SourceFile(file.path(), file.named(file.path().toString())));
                }
            }
            memtable = new Memtable(schema);
        }

        long units(long millis) {
            return perSecond == 1 ? Math.ceilDiv(millis, 1_000) : millis * (perSecond / 1_000);
        }

        long millis(long time) {
            return perSecond == 1 ? time * 1_000 : Math.floorDiv(time, perSecond / 1_000);
        }

        void passAll(TimeRange times, SampleSink sink) {
            written.forEach((host, all) -> {
                int number = sink.open(List.of(host));
                var some = all.subMap(times.from(), true, times.to(), true);
                if (number != SampleSink.UNWANTED) {
                    long[] millis = some.keySet().stream().mapToLong(this::millis).toArray();
                    double[] values = some.values().stream().mapToDouble(each -> each).toArray();
                    sink.add(number, millis, values, 0, millis.length);
                    rowsInRange += millis.length;
                }
            });
            sink.end();
        }
    }

    /// @param scanner null for the plain model
    private record Store(Region region, @Nullable AggregateScanner scanner) implements MetricStore {
        @Override
        public List<RawSeries> read(
                List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
                throws InterruptedException {
            var source =
                    new Fragment.Source.Ordinary(
                            List.of("host"), Labels.EMPTY.with(Labels.NAME, "m"));
            var run = new FragmentRun(new Fragment(source, matchers, task), memory);
            var times =
                    new TimeRange(
                            region.units(task.times().from()),
                            region.units(task.times().to() + 1) - 1);
            if (scanner == null) {
                region.passAll(times, run);
                return run.result();
            }
            var sources =
                    new RegionEngine.RegionSources(
                            region.schema, region.files, List.of(region.memtable.snapshot()));
            var rows = new ScanRequest(List.of(1, 3), times, List.of(), ScanRequest.NO_LIMIT);
            scanner.samples(rows, sources, () -> run);
            region.rowsRead += sources.rowsRead().sum();
            return run.result();
        }

        @Override
        public boolean computes(List<LabelMatcher> matchers, FormatLevel level) {
            return true;
        }
    }

    @Test
    void aScanGivesTheResultOfAllSamples() throws InterruptedException {
        for (int round = 0; round < ROUNDS; round++) {
            var region = new Region(TIMES.get(round % 3), FIELDS.get(round % 4));
            long start = random.nextBoolean() ? -SPAN_MILLIS / 2 : 1_700_000_000_000L;
            fill(region, start);
            try (var scanner = new AggregateScanner(new FileCaches())) {
                for (var template : QUERIES) {
                    for (int i = 0; i < 4; i++) {
                        var range = any("20s", "1m", "5m", "30m");
                        var at = any("", "", " offset 7s", " offset -3m", " @ end()");
                        var query = template.formatted(range, at);
                        var steps = steps(start);
                        assertThat(evaluate(query, steps, new Store(region, scanner)))
                                .as("round %d: %s at %s", round, query, steps)
                                .isEqualTo(evaluate(query, steps, new Store(region, null)));
                    }
                }
            }
        }
    }

    @Test
    void widelySpacedStepsReadFewSamples() throws InterruptedException {
        var steps = Steps.of(0, SPAN_MILLIS, 600_000);
        for (var query : List.of("m{host='h0'}", "rate(m[20s])")) {
            var region = new Region(ColumnType.TIMESTAMP_MILLISECOND, ColumnType.FLOAT64);
            region.write(0, 0, SPAN_MILLIS, true);
            region.flush();
            try (var scanner = new AggregateScanner(new FileCaches())) {
                assertThat(evaluate(query, steps, new Store(region, scanner)))
                        .isEqualTo(evaluate(query, steps, new Store(region, null)));
            }
            assertThat(region.rowsRead).as(query).isBetween(30L, region.rowsInRange / 20);
        }
    }

    /// Has a gap, rows that were written twice, and rows in memory.
    private void fill(Region region, long start) throws InterruptedException {
        boolean repeats = random.nextBoolean();
        for (int part = 0; part < 6; part++) {
            long from = start + part * SPAN_MILLIS / 6;
            for (int host = 0; host < HOSTS; host++) {
                if (random.nextInt(8) > 0) {
                    long early = random.nextInt(12) == 0 ? 64_000 : 0;
                    region.write(host, from - early, from + SPAN_MILLIS / 6, repeats);
                }
            }
            if (part == 2 || (part < 5 && random.nextBoolean())) {
                region.flush();
            }
        }
    }

    private Steps steps(long start) {
        long from = start + random.nextLong(SPAN_MILLIS / 2_000) * 1_000 + any(0, 0, 1, 999);
        long interval = any(15_000, 61_001, 300_000, 600_000, 3_600_000);
        return random.nextInt(5) == 0
                ? Steps.instant(from)
                : Steps.of(from, from + random.nextLong(SPAN_MILLIS), interval);
    }

    @SafeVarargs
    private <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static List<String> evaluate(String query, Steps steps, Store store)
            throws InterruptedException {
        var times = new TimeRange(steps.start(), steps.end());
        try (var memory = new QueryMemory(QueryMemory.newLimiter())) {
            return new Evaluator(store, steps, Evaluator.LOOKBACK_MILLIS, memory)
                    .evaluate(PromParser.parse(query, times, steps.interval())).stream()
                            .map(series -> series.labels() + Arrays.toString(series.values()))
                            .sorted()
                            .toList();
        }
    }
}
