package terrane.query.promql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.FormatLevel;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.query.promql.parse.PromParser;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Random queries give the same whether joins narrow their sides and regions compute all that they
/// can, or the frontend computes everything from all series; and for all steps at once or for each
/// alone.
class ShortcutPropertyTest {
    private static final int ROUNDS =
            Integer.getInteger(
                    "terrane.promql.rounds", Boolean.getBoolean("terrane.soak") ? 15_000 : 1_500);
    private static final List<String> LABELS = List.of("job", "instance", "le");
    private static final List<String> VALUES = List.of("1", "2", "+Inf", "a.(b|\u00e9");
    private static final Steps STEPS = Steps.of(0, 420_000, 60_000);

    private final Random random = new Random(Long.getLong("terrane.promql.seed", 31));
    private final MemoryLimiter limiter = new MemoryLimiter("queries", 64 << 20);
    private final List<RawSeries> stored = new ArrayList<>();

    private final class Store implements MetricStore {
        private final boolean hasShortcuts;
        private int seriesSent;

        Store(boolean hasShortcuts) {
            this.hasShortcuts = hasShortcuts;
        }

        @Override
        public List<RawSeries> read(
                List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
                throws InterruptedException {
            var all =
                    new TestRegions(stored, 2, hasShortcuts ? 2 : 100, limiter)
                            .read(matchers, task, memory);
            seriesSent += all.size();
            return all;
        }

        @Override
        public boolean computes(List<LabelMatcher> matchers, FormatLevel level) {
            return hasShortcuts;
        }

        /// So nothing is narrowed.
        @Override
        public boolean isDryRun() {
            return !hasShortcuts;
        }
    }

    @Test
    void shortcutsChangeNoResult() throws InterruptedException {
        int withSeries = 0;
        int withFewerSent = 0;
        for (int round = 0; round < ROUNDS; round++) {
            if (round % 50 == 0) {
                storeSeries();
            }
            var query = random.nextInt(4) == 0 ? vector(3) : binary(3);
            var plain = new Store(false);
            List<String> expected;
            try {
                expected = evaluate(query, plain);
            } catch (TerraneException.Rejected e) {
                continue; // with shortcuts, the series that cause this may not be read
            }
            var quick = new Store(true);
            assertThat(evaluate(query, quick)).as("round %d: %s", round, query).isEqualTo(expected);
            withSeries += expected.isEmpty() ? 0 : 1;
            withFewerSent += !expected.isEmpty() && quick.seriesSent < plain.seriesSent ? 1 : 0;
        }
        assertThat(withSeries).isGreaterThan(ROUNDS / 10);
        assertThat(withFewerSent).isGreaterThan(ROUNDS / 50);
    }

    @Test
    void eachStepOfARangeEqualsItsInstantQuery() throws InterruptedException {
        int compared = 0;
        for (int round = 0; round < ROUNDS / 3; round++) {
            if (round % 50 == 0) {
                storeSeries();
            }
            var either = "((%1$s) * 2 > 3 or (%1$s))".formatted(vector(random.nextInt(3)));
            var query =
                    any(
                                    "%s",
                                    "%1$s >= %1$s",
                                    "max by (__name__, job) (%s)",
                                    "info(%s)",
                                    "last_over_time(%s[2m:1m])",
                                    "label_replace(%s, 'x', '1', 'job', '2')")
                            .formatted(either);
            List<String> range;
            try {
                range = samples(query, STEPS);
            } catch (TerraneException.Rejected e) {
                continue;
            }
            var instants = new ArrayList<String>();
            for (long time : STEPS.times()) {
                instants.addAll(samples(query, Steps.instant(time)));
            }
            assertThat(range.stream().sorted().toList())
                    .as("round %d: %s", round, query)
                    .isEqualTo(instants.stream().sorted().toList());
            compared += range.isEmpty() ? 0 : 1;
        }
        assertThat(compared).isGreaterThan(ROUNDS / 10);
    }

    private List<String> samples(String query, Steps steps) throws InterruptedException {
        var samples = new ArrayList<String>();
        for (var series : evaluate(query, new Store(true), steps)) {
            var values = shown(series);
            IntStream.range(0, steps.count())
                    .filter(series::has)
                    .forEach(step ->
                            samples.add(
                                    series.labels() + " " + steps.time(step) + " " + values[step]));
        }
        return samples;
    }

    @Test
    void aJoinWithOneHostReadsNoOtherHost() throws InterruptedException {
        for (int host = 0; host < 100; host++) {
            for (var metric : List.of("cpu", "target_info")) {
                var labels =
                        Map.of(
                                Labels.NAME,
                                metric,
                                "job",
                                "j",
                                "instance",
                                "h" + host,
                                metric,
                                "x" + host);
                stored.add(new RawSeries(Labels.of(labels), new long[] {0}, new double[] {host}));
            }
        }
        for (var query :
                List.of(
                        "cpu * on (instance) group_left target_info{target_info='x7'}",
                        "sum by (instance) (cpu{instance='h7'}) / max by (instance) (abs(cpu))",
                        "cpu and on (instance) (target_info == 7)",
                        "cpu{cpu='x7'} unless cpu > 50",
                        "info(cpu{cpu='x7'})")) {
            var store = new Store(true);
            assertThat(evaluate(query, store)).as(query).hasSize(1);
            assertThat(store.seriesSent).as(query).isLessThanOrEqualTo(4);
        }
    }

    private List<String> evaluate(String query, Store store) throws InterruptedException {
        return evaluate(query, store, STEPS).stream()
                .map(series -> series.labels() + Arrays.toString(shown(series)))
                .toList();
    }

    private List<StepSeries> evaluate(String query, Store store, Steps steps)
            throws InterruptedException {
        var expression =
                PromParser.parse(
                        query, new TimeRange(steps.start(), steps.end()), steps.interval());
        try (var memory = new QueryMemory(limiter)) {
            return new Evaluator(store, steps, 90_000, memory, query.length() % 2 == 0)
                    .evaluate(expression);
        }
    }

    private static Object[] shown(StepSeries series) {
        return Arrays.stream(series.values())
                .mapToObj(value ->
                        SampleSink.isAbsent(value) ? "_" : Float.toString((float) value + 0f))
                .toArray();
    }

    private void storeSeries() {
        stored.clear();
        for (int i = 0; i < 24; i++) {
            var labels = Labels.EMPTY.with(Labels.NAME, any("a", "b", "target_info"));
            for (var label : LABELS) {
                labels = labels.with(label, random.nextInt(6) == 0 ? "" : any(VALUES));
            }
            long[] times =
                    LongStream.range(0, 14)
                            .filter(_ -> random.nextInt(4) > 0)
                            .map(at -> at * 30_000)
                            .toArray();
            double[] values = new double[times.length];
            Arrays.setAll(values, _ -> value());
            if (stored.stream().map(RawSeries::labels).noneMatch(labels::equals)) {
                stored.add(new RawSeries(labels, times, values));
            }
        }
    }

    private double value() {
        return switch (random.nextInt(30)) {
            case 0 -> Double.NaN;
            case 1 -> SampleSink.ABSENT;
            default -> random.nextInt(6) - 1;
        };
    }

    private String any(String... choices) {
        return any(List.of(choices));
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String labels() {
        return String.join(",", LABELS.stream().filter(_ -> random.nextBoolean()).toList());
    }

    private String selector() {
        var matcher = any(LABELS) + any("=", "=", "!=") + "'" + any(VALUES) + "'";
        return any("a", "b", "target_info") + "{" + (random.nextBoolean() ? matcher : "") + "}";
    }

    private String vector(int depth) {
        if (depth == 0) {
            return any(
                            "%s",
                            "%s",
                            "%s offset 1m",
                            "last_over_time(%s[2m])",
                            "sum_over_time(%s[2m])",
                            "timestamp(%s)")
                    .formatted(selector());
        }
        var inner = vector(random.nextInt(depth));
        var grouping = any("by", "by", "without") + " (" + labels() + ") ";
        var label = any(LABELS);
        return switch (random.nextInt(10)) {
            case 0, 1 -> any("sum ", "max ", "count ") + grouping + "(" + inner + ")";
            case 2 ->
                    any("topk ", "bottomk ", "limitk ")
                            + grouping
                            + any("(1, ", "(3, ", "(time() / 100, ")
                            + inner
                            + ")";
            case 3 ->
                    any(
                                    "abs(%s)",
                                    "-(%s)",
                                    "clamp(%s, 0, time() / 100)",
                                    "round(%s, 2)",
                                    "(%s) > 1",
                                    "2 * (%s)")
                            .formatted(inner);
            case 4 ->
                    any(
                                    "absent(%s)",
                                    "vector(scalar(%s))",
                                    "histogram_quantile(0.5, %s)",
                                    "max_over_time((%s)[2m:1m])",
                                    "info(%s)")
                            .formatted(inner);
            case 5 ->
                    any(
                                    "label_replace(%s, '%s', '1', 'job', '2')",
                                    "label_join(%s, '%s', '', 'instance')")
                            .formatted(inner, label);
            case 6 -> "count_values " + grouping + "('" + label + "', " + inner + ")";
            default -> binary(depth);
        };
    }

    private String binary(int depth) {
        var operator = any("and", "unless", "or", "*", "-", ">=", "< bool");
        var joined = labels();
        boolean isOn = random.nextBoolean();
        var matching = (isOn ? " on (" : " ignoring (") + joined + ") ";
        var left = vector(random.nextInt(depth));
        var right = vector(random.nextInt(depth));
        if (!Character.isLetter(operator.charAt(0))) {
            var included = any(LABELS);
            var extra = isOn && joined.contains(included) ? "" : any("", included);
            matching += any("", "group_left (%s) ", "group_right (%s) ").formatted(extra);
            matching += any("", "", "", "", "fill_left (1) ", "fill_right (1) ", "fill (1) ");
            // Mostly a side must have one series in a group.
            var one = "topk " + (isOn ? "by" : "without") + " (" + joined + ") (1, %s)";
            left = any("%s", one).formatted(left);
            right = any("%s", one).formatted(right);
        }
        return "(" + left + ") " + operator + matching + "(" + right + ")";
    }
}
