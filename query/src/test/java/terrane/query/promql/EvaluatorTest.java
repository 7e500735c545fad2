package terrane.query.promql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.query.promql.parse.PromParser;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Parses and evaluates PromQL. Fragments and their results pass through their codec, as they do
/// between a frontend and a datanode.
class EvaluatorTest {
    private static final double STALE = SampleSink.ABSENT;

    private final List<RawSeries> stored = new ArrayList<>();
    private MemoryLimiter limiter = new MemoryLimiter("queries", 64 << 20);
    private int regionCount = 2;
    private int pieceSamples = 2;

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

    private List<RawSeries> read(
            List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
            throws InterruptedException {
        var names = new TreeMap<String, String>();
        stored.stream()
                .map(series -> series.labels().value(Labels.NAME))
                .forEach(name -> names.put(name, name));
        byte[] request =
                FragmentCodec.encode(
                        new Fragment(new Fragment.Source.Physical(names), matchers, task));
        var all = new ArrayList<RawSeries>();
        for (int region = 0; region < regionCount; region++) {
            try (var held = new QueryMemory(limiter)) {
                var run = new FragmentRun(FragmentCodec.decode(request), held);
                scan(region, task.times(), run);
                FragmentCodec.send(run.result(), part -> FragmentCodec.receive(part, all, memory));
            }
        }
        return all;
    }

    /// Passes a piece of each series on, then the next piece of each, as a scan of several files.
    private void scan(int region, TimeRange times, SampleSink sink) {
        var numbers = new TreeMap<Integer, Integer>();
        for (int i = region; i < stored.size(); i += regionCount) {
            var labels = stored.get(i).labels();
            numbers.put(
                    i,
                    sink.open(
                            List.of(
                                    labels.value(Labels.NAME),
                                    labels.with(Labels.NAME, "").toJson())));
        }
        numbers.values().removeIf(number -> number == SampleSink.UNWANTED);
        int longest = stored.stream().mapToInt(series -> series.times().length).max().orElse(0);
        for (int piece = 0; piece < longest; piece += pieceSamples) {
            for (var number : numbers.entrySet()) {
                var series = stored.get(number.getKey());
                int from = Math.max(piece, countBefore(series, times.from()));
                int to = Math.min(piece + pieceSamples, countBefore(series, times.to() + 1));
                if (from < to) {
                    sink.add(number.getValue(), series.times(), series.values(), from, to);
                }
            }
        }
        sink.end();
    }

    private static int countBefore(RawSeries series, long time) {
        return (int) Arrays.stream(series.times()).filter(each -> each < time).count();
    }

    private List<StepSeries> evaluate(String query, Steps steps) throws InterruptedException {
        var expression =
                PromParser.parse(
                        query, new TimeRange(steps.start(), steps.end()), steps.interval());
        try (var memory = new QueryMemory(limiter)) {
            return new Evaluator(this::read, steps, Evaluator.LOOKBACK_MILLIS, memory)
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
                .collect(Collectors.toMap(StepSeries::labels, each -> show(each.values()[step])));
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
}
