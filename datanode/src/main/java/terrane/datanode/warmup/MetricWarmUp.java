package terrane.datanode.warmup;

import terrane.core.FormatLevel;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.RegionEngine.RegionSources;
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
import terrane.wire.message.RegionRequest;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Asks the queries of dashboards in PromQL of an imaginary physical table.
final class MetricWarmUp implements MetricStore {
    private static final List<String> OF_HOST =
            List.of(
                    "m1{host=\"$host\",job=\"a\"}",
                    "rate(m2{host=\"$host\",job=\"a\"}[1m])",
                    "m3{host=\"$host\"} - m4{host=\"$host\",core!=\"0\"} * 8",
                    "sum by (core) (irate(m5{host=\"$host\",core=~\"[0-9]+\"}[1m]))");

    private static final List<String> OF_ALL_HOSTS =
            List.of(
                    "avg by (host) (rate(m6{core=\"0\"}[5m]))",
                    "sum by (core) (rate(m7[5m])) * 8",
                    "topk(3, 1 - m1 / m2)",
                    "count(m3 == 0)");

    /// The thorough compiler takes a method with a loop after 5,000 calls.
    private static final int ROUNDS = 1_500;

    private static final int ROUNDS_FOR_ALL_HOSTS = 16;

    /// Together enough series that the files get an index.
    private static final int METRICS = 32;

    private static final int HOSTS = 64;
    private static final int CORES = 2;

    /// Two files, and then rows in memory.
    private static final int[] END_TICKS = {40, 80, 90};

    private static final long TICK_MILLIS = 15_000;

    private static final TableSchema SCHEMA = schema();

    private final RegionEngine engine;
    private final RegionSources region;

    private MetricWarmUp(RegionEngine engine, RegionSources region) {
        this.engine = engine;
        this.region = region;
    }

    /// @param scratch a folder for its files
    static void run(RegionEngine engine, Path scratch, JvmWarmUp.Pause pause)
            throws InterruptedException {
        try (var first = region(0, END_TICKS[0]);
                var second = region(END_TICKS[0], END_TICKS[1]);
                var last = region(END_TICKS[1], END_TICKS[2])) {
            var files = new ArrayList<>(first.flushed(engine, scratch.resolve("first")).files());
            files.addAll(second.flushed(engine, scratch.resolve("second")).files());
            var sources = new RegionSources(SCHEMA, files, last.unflushed().memtables());
            new MetricWarmUp(engine, sources).ask(pause);
        }
    }

    private void ask(JvmWarmUp.Pause pause) throws InterruptedException {
        var limiter = QueryMemory.newLimiter();
        var times = new TimeRange(0, END_TICKS[2] * TICK_MILLIS);
        var steps = Steps.of(times.from(), times.to(), TICK_MILLIS);
        for (int round = 0; round < ROUNDS; round++) {
            pause.await();
            for (var query : round % ROUNDS_FOR_ALL_HOSTS == 1 ? OF_ALL_HOSTS : OF_HOST) {
                var text = query.replace("$host", "host_" + round % HOSTS);
                try (var memory = new QueryMemory(limiter)) {
                    var _ =
                            new Evaluator(this, steps, Evaluator.LOOKBACK_MILLIS, memory)
                                    .evaluate(PromParser.parse(text, times, TICK_MILLIS));
                }
            }
        }
    }

    @Override
    public boolean computes(List<LabelMatcher> matchers, FormatLevel level) {
        return true;
    }

    @Override
    public List<RawSeries> read(List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
            throws InterruptedException {
        var request = (RegionRequest.Evaluate) ImaginaryRegion.transfer(request(matchers, task));
        var fragment = FragmentCodec.decode(request.fragment());
        var runs = new ArrayList<FragmentRun>();
        engine.samples(
                request.rows(),
                region,
                () -> {
                    runs.add(new FragmentRun(fragment, memory));
                    return runs.getLast();
                });
        var series = new ArrayList<RawSeries>();
        for (var run : runs) {
            FragmentCodec.send(run.result(), part -> FragmentCodec.receive(part, series, memory));
        }
        return series;
    }

    private static RegionRequest.Evaluate request(List<LabelMatcher> matchers, Fragment.Task task) {
        var metric =
                matchers.stream()
                        .filter(each -> each.name().equals(Labels.NAME))
                        .findFirst()
                        .orElseThrow()
                        .value();
        var rows =
                new ScanRequest(
                        List.of(
                                MetricTables.DATA_ID_COLUMN,
                                MetricTables.LABELS_COLUMN,
                                MetricTables.VALUE_COLUMN),
                        task.times(),
                        List.of(
                                new Predicate.In(
                                        MetricTables.DATA_ID_COLUMN,
                                        List.of(new Literal.Text(metric)))),
                        ScanRequest.NO_LIMIT);
        var source = new Fragment.Source.Physical(new TreeMap<>(Map.of(metric, metric)));
        return new RegionRequest.Evaluate(
                ImaginaryRegion.ID,
                ImaginaryRegion.EPOCH,
                ImaginaryRegion.NODE.incarnation(),
                rows,
                FragmentCodec.encode(new Fragment(source, matchers, task)));
    }

    private static TableSchema schema() {
        var time = ColumnType.TIMESTAMP_MILLISECOND;
        return MetricTables.physicalSchema(
                        new Column(1, "time", time, Column.Semantic.TIMESTAMP, false),
                        new Column(2, "value", ColumnType.FLOAT64, Column.Semantic.FIELD, true),
                        MergeMode.LAST_ROW)
                .withOptions(new TreeMap<>(Map.of(MetricTables.PHYSICAL, "")));
    }

    private static ImaginaryRegion region(int firstTick, int endTick) {
        var region = new ImaginaryRegion(SCHEMA);
        for (int tick = firstTick; tick < endTick; tick++) {
            region.write(RowBatchCodec.encode(batch(tick), SCHEMA));
        }
        return region;
    }

    /// A sample of each series. Some are constant, some count, and some have fractions.
    private static RowBatch batch(int tick) {
        byte[][] metrics = new byte[METRICS][];
        Arrays.setAll(metrics, i -> ("m" + i).getBytes(StandardCharsets.UTF_8));
        byte[][] labels = new byte[HOSTS * CORES][];
        Arrays.setAll(labels, MetricWarmUp::labels);
        int count = METRICS * labels.length;
        long[] times = new long[count];
        double[] values = new double[count];
        int[] metricCodes = new int[count];
        int[] labelCodes = new int[count];
        for (int row = 0; row < count; row++) {
            metricCodes[row] = row % METRICS;
            labelCodes[row] = row / METRICS;
            times[row] = tick * TICK_MILLIS + row / METRICS / CORES;
            values[row] = row % 3 * tick * (row % 2 == 0 ? 1.25 : 1_000) + row % 5;
        }
        return new RowBatch(
                SCHEMA.version(),
                count,
                List.of(
                        new ColumnValues.Longs(
                                MetricTables.TIME_COLUMN,
                                ColumnType.TIMESTAMP_MILLISECOND,
                                Optional.empty(),
                                times),
                        new ColumnValues.Doubles(
                                MetricTables.VALUE_COLUMN,
                                ColumnType.FLOAT64,
                                Optional.empty(),
                                values),
                        texts(MetricTables.DATA_ID_COLUMN, metrics, metricCodes),
                        texts(MetricTables.LABELS_COLUMN, labels, labelCodes)));
    }

    private static byte[] labels(int number) {
        var labels =
                Map.of(
                        "job",
                        "a",
                        "host",
                        "host_" + number / CORES,
                        "core",
                        Integer.toString(number % CORES));
        return Labels.of(labels).toJson().getBytes(StandardCharsets.UTF_8);
    }

    private static ColumnValues texts(int columnId, byte[][] values, int[] codes) {
        return new ColumnValues.Bytes(columnId, ColumnType.STRING, Optional.empty(), values, codes);
    }
}
