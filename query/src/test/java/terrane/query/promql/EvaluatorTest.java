package terrane.query.promql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.FormatLevel;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.query.promql.histogram.BoundedBucket;
import terrane.query.promql.parse.PromParser;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Parses PromQL, and evaluates it over [TestRegions].
class EvaluatorTest {
    private static final double STALE = SampleSink.ABSENT;

    private final List<RawSeries> stored = new ArrayList<>();
    private MemoryLimiter limiter = new MemoryLimiter("queries", 64 << 20);
    private int regionCount = 2;
    private int pieceSamples = 2;

    private boolean hasOperations = true;
    private final List<Fragment.Task> tasks = new ArrayList<>();

    private final MetricStore store =
            new MetricStore() {
                @Override
                public List<RawSeries> read(
                        List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
                        throws InterruptedException {
                    tasks.add(task);
                    return new TestRegions(stored, regionCount, pieceSamples, limiter)
                            .read(matchers, task, memory);
                }

                @Override
                public boolean computes(List<LabelMatcher> matchers, FormatLevel level) {
                    return hasOperations && stored.stream().noneMatch(RawSeries::hasHistograms);
                }

                @Override
                public boolean computesHistograms(List<LabelMatcher> matchers) {
                    return hasOperations
                            && stored.stream()
                                    .allMatch(series -> series.labels().value("le").isEmpty());
                }
            };

    /// The values are a minute apart, from time 0 on.
    private void store(String selector, double... values) {
        var labels =
                PromParser.selector(selector).stream()
                        .collect(Collectors.toMap(LabelMatcher::name, LabelMatcher::value));
        long[] times = LongStream.range(0, values.length).map(i -> i * 60_000).toArray();
        stored.add(new RawSeries(Labels.of(labels), times, values));
    }

    @BeforeEach
    void storeSeries() {
        store("requests{job='api', pod='a'}", 0, 60, 120, 180, 240, 300);
        store("requests{job='api', pod='b'}", 0, 120, 240, 120, 240, 360);
        store("requests{job='web', pod='c'}", 7, 7, 7, 7, 7, 7);
        store("gone", 1, 2, STALE);
        store("owner{job='api', team='x'}", 1, 1, 1, 1, 1, 1);
        store("time_bucket{le='1'}", 0, 10);
        store("time_bucket{le='2.0'}", 0, 30);
        store("time_bucket{le='+Inf'}", 0, 40);
    }

    private List<StepSeries> evaluate(String query, Steps steps) throws InterruptedException {
        var expression =
                PromParser.parse(
                        query, new TimeRange(steps.start(), steps.end()), steps.interval());
        try (var memory = new QueryMemory(limiter)) {
            return new Evaluator(store, steps, Evaluator.LOOKBACK_MILLIS, memory)
                    .evaluate(expression);
        }
    }

    private static String show(double value) {
        return Double.isFinite(value)
                ? PromValues.plain(new BigDecimal(value, new MathContext(9)).doubleValue())
                : PromValues.plain(value);
    }

    private String at(long seconds, String query) throws InterruptedException {
        return evaluate(query, Steps.instant(seconds * 1_000)).stream()
                .map(series -> series.labels().toMap().values() + " " + show(series.values()[0]))
                .collect(Collectors.joining("; "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            emptyValue = "",
            textBlock =
                    """
                    0   | -2^2 + 2^3^2 % 5                                  | [] -2
                    90  | requests{pod='a'}                                 | [requests, api, a] 60
                    599 | requests{pod='a'}                                 | [requests, api, a] 300
                    600 | requests{pod='a'}                                 | ``
                    0   | requests{pod='a'} offset -1m @ 120                | [requests, api, a] 180
                    0   | count({__name__=~'req.*', team='', pod!~'[ab]'})  | [] 1
                    0   | requests{job=~'ap'}                               | ``
                    119 | gone                                              | [gone] 2
                    120 | gone                                              | ``
                    180 | last_over_time(gone[5m])                          | [gone] 2
                    180 | count_over_time(gone[3m])                         | [] 1
                    180 | absent(gone{job='x'})                             | [x] 1
                    300 | rate(requests{job='api'}[5m])                     | [api, a] 1; [api, b] 2
                    300 | rate(requests[1m])                                | ``
                    60  | increase(requests{pod='a'}[10m])                  | [api, a] 60
                    300 | resets(requests{pod='b'}[5m])                     | [api, b] 1
                    180 | irate(requests{pod='b'}[5m])                      | [api, b] 2
                    300 | predict_linear(requests{pod='a'}[5m], 100)        | [api, a] 400
                    310 | sum_over_time(requests{pod='a'}[4m:2m])           | [api, a] 360
                    310 | timestamp(requests{pod='a'})                      | [api, a] 300
                    300 | sum by (job) (rate(requests[5m]))                 | [api] 3; [web] 0
                    300 | avg without (pod) (requests)                      | [api] 330; [web] 7
                    300 | stddev(requests{job='api'})                       | [] 30
                    300 | quantile(0.75, requests)                          | [] 330
                    300 | topk(1, requests)                                 | [requests, api, b] 360
                    0   | count_values('v', requests)                       | [0] 2; [7] 1
                    300 | requests > 300                                    | [requests, api, b] 360
                    300 | requests{pod='a'} > bool 300                      | [api, a] 0
                    300 | requests{pod='a'} * on (job) group_left (team) owner | [api, a, x] 300
                    300 | requests unless on (job) owner                    | [requests, web, c] 7
                    60  | histogram_quantile(0.5, time_bucket)              | [] 1.5
                    60  | histogram_quantile(0.99, time_bucket)             | [] 2
                    0   | label_replace(owner, 'team', '$1!', 'job', 'a(.*)') | [owner, api, pi!] 1
                    """)
    void instantQueryHasPrometheusResult(long seconds, String query, String expected)
            throws Exception {
        assertThat(at(seconds, query)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    rate(requests)                  | expected (range vector)
                    sum(requests                    | expected
                    nothing(requests)               | unknown function
                    {job=~'.*'}                     | at least one non-empty matcher
                    requests{job=~'('}              | invalid regular expression
                    a{b=~'((a{999}){999}){999}'}    | too large
                    1 > 2                           | BOOL
                    requests[5m]                    | must be scalar or instant vector
                    requests * on (job) owner       | group_left
                    owner * on (job) requests       | duplicate series
                    label_replace(requests, 'pod', '', '', '') | same labelset
                    max_over_time(requests[1y:1ms]) | too many steps
                    """)
    void wrongQueryIsRefusedWithItsReason(String query, String reason) {
        assertThatThrownBy(() -> at(300, query))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining(reason);
        assertThat(limiter.usedBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "random",
                "rate(random[7m])",
                "changes(random[3m] offset 2m)",
                "quantile_over_time(0.3, random[10m])",
                "sum by (kind) (increase(random[5m]))",
                "avg(random)",
                "stdvar by (kind) (max_over_time(random[2m]))",
                "min(random @ 900)",
                "max_over_time(sum(rate(random[4m]))[10m:90s])"
            })
    void rangeQueryOverRegionsAndPiecesEqualsInstantQueriesOverWholeSeries(String query)
            throws Exception {
        var random = new Random(query.length());
        for (int i = 0; i < 9; i++) {
            store(
                    "random{id='%d', kind='%d'}".formatted(i, i % 2),
                    random.ints(20 + 4 * i, 0, 50).mapToDouble(n -> n < 5 ? STALE : n).toArray());
        }
        assertRangeEqualsInstants(query);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "random > 20",
                "20 >= bool random",
                "100 - random * 2",
                "2 ^ (random % 5) / 0",
                "(random @ 900) + time()",
                "sum by (kind) (rate(random[5m]) * 8 > 1)",
                "count by (__name__) (random == 7)",
                "avg(time() - timestamp(random) < scalar(max(random)))",
                "label_replace(random * 2, 'was', '$1', '__name__', '(.*)')",
                "max_over_time((random > 30)[10m:90s])",
                "topk(2, 1 / random)"
            })
    void regionsApplyOperatorsAsTheFrontendDoes(String query) throws Exception {
        var random = new Random(query.length());
        for (int i = 0; i < 9; i++) {
            store(
                    "random{id='%d', kind='%d'}".formatted(i, i % 2),
                    random.ints(20 + 4 * i, 0, 50).mapToDouble(n -> n < 5 ? STALE : n).toArray());
        }
        var steps = Steps.of(-60_000, 4_000_000, 45_000);
        var ofRegions = evaluate(query, steps);
        assertThat(tasks).anyMatch(task -> !task.operations().isEmpty());
        hasOperations = false;
        var ofFrontend = evaluate(query, steps);
        assertThat(ofFrontend).isNotEmpty();
        for (int step = 0; step < steps.count(); step++) {
            assertThat(valuesAt(ofRegions, step)).isEqualTo(valuesAt(ofFrontend, step));
        }
    }

    @Test
    void bytesOfATaskWithOperationsNeverChange() throws Exception {
        at(0, "sum(2 * gone)");
        var source = new Fragment.Source.Physical(new TreeMap<>());
        byte[] bytes = FragmentCodec.encode(new Fragment(source, List.of(), tasks.getFirst()));
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo(
                        "01010000070653414d504c4500000100e0a71205504c41494e0001084d554c5449504c59"
                                + "00010100000000000000400353554d0000");
        assertThat(FragmentCodec.decode(bytes).task().describe())
                .isEqualTo("sum by () of (2 * sample)");
    }

    @Test
    void bytesOfTheTasksOfLevel10NeverChange() throws Exception {
        var rollup = "0653414d504c4500000100e0a71205504c41494e00";
        assertTask("abs(gone)", "abs(sample)", "0101000008" + rollup + "01010361627300");
        assertTask(
                "sum(clamp_min(gone * 2, 0))",
                "sum by () of clamp_min((sample * 2), scalar)",
                "0101000009"
                        + rollup
                        + "0200084d554c5449504c590000010000000000000040"
                        + "0109636c616d705f6d696e010100000000000000000353554d0000");
        assertTask(
                "topk by (a) (3, gone)",
                "topk(3) by (a) of sample",
                "010100000a" + rollup + "0000010161030100");
    }

    @Test
    void bytesOfTheTasksOfLevel15NeverChange() throws Exception {
        stored.clear();
        assertTask(
                "histogram_quantile(0.5, gone)",
                "histogram_quantile(scalar, sample)",
                "01010000080653414d504c4500000100e0a71205504c41494e00"
                        + "010112686973746f6772616d5f7175616e74696c650101000000000000e03f");
    }

    private void assertTask(String query, String described, String hex)
            throws InterruptedException {
        at(0, query);
        var source = new Fragment.Source.Physical(new TreeMap<>());
        byte[] bytes = FragmentCodec.encode(new Fragment(source, List.of(), tasks.getLast()));
        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(hex);
        assertThat(FragmentCodec.decode(bytes).task().describe()).isEqualTo(described);
    }

    private void assertRangeEqualsInstants(String query) throws InterruptedException {
        var steps = Steps.of(-60_000, 4_000_000, 45_000);
        regionCount = 3;
        pieceSamples = 3;
        var range = evaluate(query, steps);
        assertThat(range).isNotEmpty();
        regionCount = 1;
        pieceSamples = 1_000;
        for (int step : IntStream.range(0, steps.count()).toArray()) {
            assertThat(valuesAt(range, step))
                    .as("step %d", step)
                    .isEqualTo(valuesAt(evaluate(query, Steps.instant(steps.time(step))), 0));
        }
    }

    private static Map<Labels, String> valuesAt(List<StepSeries> all, int step) {
        return all.stream()
                .filter(series -> series.has(step))
                .collect(Collectors.toMap(StepSeries::labels, each -> show(each, step)));
    }

    private static String show(StepSeries series, int step) {
        var histogram = series.histogram(step);
        return histogram == null
                ? show(series.values()[step])
                : BoundedBucket.of(histogram).stream()
                        .map(bucket -> show(bucket.upper()) + ":" + show(bucket.count()))
                        .collect(Collectors.joining(" ", show(histogram.sum()) + " ", ""));
    }

    /// Stores a histogram for each count that is no stale marker.
    private RawSeries storeHistograms(String selector, int schema, double... counts) {
        store(selector, counts.clone());
        var series = stored.getLast();
        for (int i = 0; i < counts.length; i++) {
            if (!SampleSink.isAbsent(counts[i])) {
                var buckets = HistogramBuckets.of(1, counts[i] / 4, 0, counts[i] / 4 * 3);
                var histogram =
                        NativeHistogram.exponential(
                                schema, 0, 0, counts[i], counts[i], buckets, HistogramBuckets.NONE);
                series.histograms().set(i, histogram);
                series.values()[i] = STALE;
            }
        }
        return series;
    }

    /// With resets and stale markers.
    private static double[] counter(Random random, int length) {
        double[] counts = new double[length];
        double count = 0;
        for (int i = 0; i < length; i++) {
            count = random.nextInt(15) == 0 ? random.nextInt(3) : count + random.nextInt(9);
            counts[i] = random.nextInt(20) == 0 ? STALE : count;
        }
        return counts;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "X",
                "X smoothed",
                "rate(X[7m])",
                "increase(X[5h])",
                "increase(X[20m] anchored)",
                "delta(X[20m] smoothed)",
                "irate(X[3m] offset 2m)",
                "idelta(X[1h] @ 9000)",
                "first_over_time(X[1h]) + last_over_time(X[2h])",
                "avg_over_time(X[30m])",
                "sum by (kind) (rate(X[1h]))",
                "avg(X * 2) - sum(-X) / 3",
                "sum(X) * count(X) * sum(resets(X[2h]) + changes(X[9m]) + count_over_time(X[3h]))",
                "increase(sum(X)[1h:150s])"
            })
    void theCountsOfHistogramsGiveWhatFloatsGive(String query) throws Exception {
        var random = new Random(query.length());
        for (int i = 0; i < 5; i++) {
            double[] counts = counter(random, 150 + 150 * i);
            var labels = "{id='%d', kind='%d'}".formatted(i, i % 2);
            store("floats" + labels, counts);
            storeHistograms("histograms" + labels, query.contains("sum(X)[") ? 0 : i % 3, counts);
        }
        for (int piece : List.of(7, 1_000)) {
            pieceSamples = piece;
            var steps = Steps.of(-60_000, 50_000_000, 1_000L * random.nextInt(100, 4_000));
            var expected = evaluate("1 * (" + query.replace("X", "floats") + ")", steps);
            var found =
                    evaluate("histogram_count(" + query.replace("X", "histograms") + ")", steps);
            assertThat(found).isNotEmpty().hasSameSizeAs(expected);
            for (int i = 0; i < found.size(); i++) {
                assertThat(found.get(i).values())
                        .usingComparatorWithPrecision(1e-7)
                        .containsExactly(expected.get(i).values());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mixed",
                "timestamp(mixed)",
                "sum by (kind) (rate(mixed[4m]))",
                "avg(irate(mixed[9m]))",
                "count(mixed) + max(mixed)",
                "changes(mixed[9m]) + resets(mixed[20m])",
                "min_over_time(mixed[30m])",
                "last_over_time(first_over_time(mixed[8m])[10m:90s])"
            })
    void seriesOfFloatsAndHistogramsGiveTheSameInAnyPieces(String query) throws Exception {
        var random = new Random(query.length());
        for (int i = 0; i < 4; i++) {
            double[] counts = counter(random, 60);
            var series =
                    storeHistograms("mixed{id='%d', kind='%d'}".formatted(i, i % 2), i, counts);
            for (int at = 10 + i; at < 30 + 5 * i; at++) {
                series.histograms().set(at, null);
                series.values()[at] = counts[at];
            }
        }
        assertRangeEqualsInstants(query);
    }

    @Test
    void theIncreaseOfAWeekHoldsFewHistogramsButItsSumIsLimited() throws Exception {
        storeHistograms("week", 3, IntStream.range(0, 10_080).asDoubleStream().toArray());
        limiter = new MemoryLimiter("queries", 1 << 20);
        pieceSamples = 1_000;
        assertThat(at(10_079 * 60, "histogram_count(increase(week[1w]))")).isEqualTo("[] 10079");
        assertThatThrownBy(() -> at(10_079 * 60, "sum_over_time(week[1w])"))
                .hasMessageContaining("too many samples");
        assertThatThrownBy(() -> evaluate("week", Steps.of(0, 600_000_000, 60_000)))
                .hasMessageContaining("too many samples");
        assertThat(limiter.usedBytes()).isZero();
    }

    @Test
    void aMeanOfHistogramsLosesNothingByRoundingOrOverflow() throws Exception {
        storeHistograms("large{id='1'}", 0, 1e100, 1.6e308);
        storeHistograms("large{id='2'}", 0, 4, 1.6e308);
        storeHistograms("large{id='3'}", 0, -1e100, 1.3e308);
        assertThat(at(0, "histogram_sum(sum(large))")).isEqualTo("[] 4");
        assertThat(at(60, "histogram_sum(avg(large)) / 1e308")).isEqualTo("[] 1.5");
    }

    @Test
    void theBytesOfResultsStayAsTheyAre() throws Exception {
        var labels = Labels.of(Map.of("a", "b"));
        var floats = new RawSeries(labels, new long[0], new double[] {1});
        var histograms = new RawSeries(labels, new long[0], new double[] {STALE, STALE});
        var histogram = Objects.requireNonNull(storeHistograms("h", 0, 4).histogram(0));
        histograms.histograms().set(0, histogram);
        histograms.histograms().set(1, histogram);
        var parts = new ArrayList<String>();
        for (var series : List.of(floats, histograms.withAnnotations(List.of("w")))) {
            FragmentCodec.send(List.of(series), part -> parts.add(HexFormat.of().formatHex(part)));
        }
        assertThat(parts)
                .containsExactly(
                        "0001097b2261223a2262227d0001000000000000f03f",
                        "0002097b2261223a2262227d0002020000000000f07f020000000000f07f"
                                + "010000000104004040000000020201020201040100010102000101"
                                + "77");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "quantile by (kind) (0.3, many)",
                "sum by (kind) (many / rate(many[5m]))",
                "count_values('v', many % 2)",
                "sum(many - many @ end())",
                "sum(-many) + time()",
                "max(max_over_time(many[10m:5s]))",
                "avg_over_time(quantile(0.5, many)[1h:5s])",
                "sum(avg_over_time(many[1h:5s] @ 3000))",
                "histograms * scalar(quantile(1, many))"
            })
    void operandsThatDoNotFitAreEvaluatedInSpansOfSteps(String query) throws Exception {
        var random = new Random(1);
        for (int i = 0; i < 150; i++) {
            store(
                    "many{id='%d', kind='%d'}".formatted(i, i % 2),
                    random.ints(20 + i / 3, 0, 50).mapToDouble(n -> n < 5 ? STALE : n).toArray());
        }
        if (query.contains("histograms")) {
            storeHistograms(
                    "histograms", 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18);
        }
        var steps = Steps.of(0, 3_500_000, 7_000);
        var atOnce = evaluate(query, steps);
        int reads = tasks.size();
        tasks.clear();
        limiter = new MemoryLimiter("queries", 600_000);
        var inSpans = evaluate(query, steps);
        assertThat(tasks).hasSizeGreaterThan(reads);
        assertThat(inSpans).isNotEmpty();
        for (int step = 0; step < steps.count(); step++) {
            assertThat(valuesAt(inSpans, step)).isEqualTo(valuesAt(atOnce, step));
        }
        assertThat(limiter.usedBytes()).isZero();
    }

    @Test
    void seriesThatMeetOnlyInALaterSpanOfASubqueryStayApart() throws InterruptedException {
        for (int i = 0; i < 100; i++) {
            store("first{id='%d'}".formatted(i), 1, STALE, STALE, STALE, 1, 1);
            store("second{id='%d'}".formatted(i), STALE, 4, 4, 4, 4, 4);
        }
        var query = "sum(max_over_time(({__name__=~'first|second'} * 1)[1s:200ms]))";
        var steps = Steps.of(0, 300_000, 60_000);
        double[] expected = {100, 500, 400, 400, 500, 500};
        assertThat(evaluate(query, steps).getFirst().values()).isEqualTo(expected);
        int reads = tasks.size();

        limiter = new MemoryLimiter("queries", 2_000_000);
        assertThat(evaluate(query, steps).getFirst().values()).isEqualTo(expected);
        assertThat(tasks).hasSizeGreaterThan(4 * reads);
        assertThat(limiter.usedBytes()).isZero();
    }

    @Test
    void nestedSubqueriesThatCannotFitGiveUpSoon() {
        for (int i = 0; i < 3_000; i++) {
            store("many{id='%d'}".formatted(i), 1);
        }
        limiter = new MemoryLimiter("queries", 300_000);
        var query = "max_over_time(max_over_time(max_over_time(many[5m:1s])[5m:1s])[5m:1s])";
        assertThatThrownBy(() -> evaluate(query, Steps.of(0, 300_000, 1_000)))
                .hasMessageContaining("too many samples");
        assertThat(tasks).hasSizeBetween(2, 20);
    }

    @Test
    void queryThatNeedsTooMuchMemoryIsRefusedAndGivesItBack() {
        limiter = new MemoryLimiter("queries", 100_000);
        assertThatThrownBy(() -> evaluate("requests", Steps.of(0, 10_000, 1)))
                .hasMessageContaining("too many samples");
        assertThat(limiter.usedBytes()).isZero();
    }

    @Test
    void labelsWithAnyCharactersAreStoredAndReadAgain() {
        var labels = Labels.of(Map.of("a\"b", "\\u0022\n😀", "empty", "", "z", "\",\""));
        assertThat(Labels.ofJson(labels.toJson())).isEqualTo(labels);
        assertThat(labels.size()).isEqualTo(2);
    }

    @Test
    void numbersHaveAnExponentOnlyIfTheyAreVerySmallOrLarge() {
        assertThat(Arrays.stream(new double[] {1e20, 1e21, 1e-6, 1.5e-7, -0.0, Double.NaN}))
                .map(PromValues::format)
                .containsExactly(
                        "100000000000000000000", "1e+21", "0.000001", "1.5e-07", "-0", "NaN");
    }

    @Test
    void seriesThatDifferInADroppedNameShareTheWindowOfASubquery() throws InterruptedException {
        store("before{job='j'}", 1, 1, 1, STALE);
        store("after{job='j'}", STALE, STALE, 4, 4, 4, 4);

        assertThat(at(300, "avg_over_time((before * 1 or after * 1)[6m:1m])")).isEqualTo("[j] 2.5");
        assertThat(at(300, "sum(avg_over_time((before / before or after * 1)[6m:1m]))"))
                .isEqualTo("[] 2.5");
        assertThat(at(300, "last_over_time((before * 2 or after)[6m:1m])"))
                .isEqualTo("[j] 2; [after, j] 4");
        assertThat(at(300, "sum(avg_over_time(({job='j'} * 1)[6m:1m]))")).isEqualTo("[] 5");
        assertThat(
                        at(
                                300,
                                "label_join(avg_over_time((before * 1 or after * 1)[6m:1m]), 'm',"
                                        + " '', '__name__')"))
                .isEqualTo("[j, before] 1; [j, after] 4");
        assertThat(at(300, "max_over_time((gone * 2 > 3 or gone)[6m:1m])")).isEqualTo("[] 4");
    }
}
