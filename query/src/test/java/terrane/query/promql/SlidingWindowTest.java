package terrane.query.promql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import terrane.core.MemoryLimiter;
import terrane.core.scan.SampleSink;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.window.SlidingFunction;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;

/// Compares the windows of a range query with each of them alone, which shares no work.
class SlidingWindowTest {
    private static final long SECOND = 1_000;
    private static final double[] RARE = {
        SampleSink.ABSENT, 0, -0.0, Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY
    };

    /// The others must give the same number.
    private static final Set<RollupFunction> ROUNDED =
            EnumSet.of(
                    RollupFunction.RATE,
                    RollupFunction.INCREASE,
                    RollupFunction.SUM_OVER_TIME,
                    RollupFunction.AVG_OVER_TIME,
                    RollupFunction.STDDEV_OVER_TIME,
                    RollupFunction.STDVAR_OVER_TIME,
                    RollupFunction.DERIV,
                    RollupFunction.PREDICT_LINEAR);

    private final Random random = new Random(1);
    private final MemoryLimiter limiter = new MemoryLimiter("queries", 1 << 20);

    @ParameterizedTest
    @EnumSource(
            names = {
                "RATE|INCREASE|RESETS|CHANGES|DERIV|PREDICT_LINEAR",
                "(SUM|AVG|MIN|MAX|STDDEV|STDVAR|TS_OF_MIN|TS_OF_MAX|QUANTILE|MAD)_OVER_TIME"
            },
            mode = EnumSource.Mode.MATCH_ANY)
    void overlappingWindowsGiveWhatEachGivesAlone(RollupFunction function) {
        for (int round = 0; round < 120; round++) {
            long interval = SECOND * new int[] {0, 1, 3, 7, 40}[random.nextInt(5)];
            var steps =
                    new Steps(SECOND * random.nextInt(-300, 600), interval, random.nextInt(1, 120));
            long range = SECOND * random.nextInt(20, 600);
            double[] parameters =
                    random.ints(steps.count(), -1, 18).mapToDouble(i -> i / 16.0).toArray();
            var series = randomSeries();
            double[] found = compute(rollup(function, steps, range, parameters), series);
            for (int step = 0; step < steps.count(); step++) {
                var alone =
                        rollup(function, Steps.instant(steps.time(step)), range, parameters[step]);
                double expected = compute(alone, series)[0];
                boolean isRounded = ROUNDED.contains(function) && Double.isFinite(expected);
                assertThat(SampleSink.isAbsent(found[step]))
                        .isEqualTo(SampleSink.isAbsent(expected));
                assertThat(found[step])
                        .as("round %d, step %d", round, step)
                        .isCloseTo(
                                expected, within(isRounded ? 1e-11 * (1 + Math.abs(expected)) : 0));
            }
        }
    }

    /// A counter or a gauge with gaps, equal times and equal values.
    private RawSeries randomSeries() {
        long[] times = new long[random.nextInt(400)];
        double[] values = new double[times.length];
        int rarity = new int[] {2, 40, 1_000}[random.nextInt(3)];
        int spread = new int[] {0, 3, 1_000}[random.nextInt(3)];
        long time = -400 * SECOND;
        double value = 0;
        for (int i = 0; i < times.length; i++) {
            time += SECOND * random.nextInt(random.nextInt(100) == 0 ? 900 : 7);
            value = random.nextInt(40) == 0 ? 0.5 : value + 0.1 * random.nextInt(3);
            times[i] = time;
            values[i] = spread == 0 ? value : 0.1 * random.nextInt(-spread, spread);
            if (random.nextInt(rarity) == 0) {
                values[i] = RARE[random.nextInt(RARE.length)];
            }
        }
        return new RawSeries(Labels.EMPTY, times, values);
    }

    private static Rollup rollup(
            RollupFunction function, Steps steps, long range, double... parameters) {
        return new Rollup(function, steps, range, 0, PromExpr.Edges.PLAIN, List.of(parameters));
    }

    /// Passes the series in pieces, by turns with one of other values.
    private double[] compute(Rollup rollup, RawSeries series) {
        try (var memory = new QueryMemory(limiter)) {
            int steps = rollup.ends().count();
            var window = new SampleWindow(rollup, memory, new PromAnnotations(), SECOND);
            var result = memory.series(Labels.EMPTY, false, steps);
            var other = window.begin("", memory.series(Labels.EMPTY, false, steps), false);
            long held = memory.heldBytes();
            var progress = window.begin("", result, false);
            long[] times = series.times();
            double[] zeros = new double[times.length];
            for (int from = 0; from < times.length; ) {
                int to = Math.min(times.length, from + random.nextInt(300));
                window.add(progress, times, series.values(), from, to, false);
                window.add(other, times, zeros, from, to, false);
                from = to;
            }
            window.end(progress);
            window.end(other);
            window.release();
            assertThat(memory.heldBytes()).isEqualTo(held);
            return result.values();
        }
    }

    /// @param first are followed by the last of them, a second apart
    /// @return of windows of 20 samples
    private double[] ofSeconds(RollupFunction function, double... first) {
        double[] values = Arrays.copyOf(first, 100);
        Arrays.fill(values, first.length, values.length, first[first.length - 1]);
        long[] times = LongStream.range(0, values.length).map(i -> i * SECOND).toArray();
        var steps = new Steps(19 * SECOND, SECOND, values.length - 19);
        return compute(
                rollup(function, steps, 20 * SECOND), new RawSeries(Labels.EMPTY, times, values));
    }

    @Test
    void aValueThatHasLeftCostsOthersNoDigits() {
        assertThat(ofSeconds(RollupFunction.SUM_OVER_TIME, 1e100, 4, -1e100, 1))
                .startsWith(21, -1e100, -1e100, 20);
        assertThat(ofSeconds(RollupFunction.AVG_OVER_TIME, 0x1p1023)).containsOnly(0x1p1023);
        assertThat(ofSeconds(RollupFunction.STDVAR_OVER_TIME, 1e30, 1e15 + 20, 1e15))
                .containsSequence(19, 0, 0);
        assertThat(ofSeconds(RollupFunction.DERIV, Double.NaN, Double.NaN, 0.1))
                .startsWith(Double.NaN, Double.NaN, 0, 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"AVG_OVER_TIME", "STDDEV_OVER_TIME", "DERIV", "MAD_OVER_TIME"})
    void finiteValuesNeedNoWholeWindow(RollupFunction function) {
        long[] times = LongStream.range(0, 1_000).map(i -> i * SECOND).toArray();
        var rollup = rollup(function, new Steps(99 * SECOND, SECOND, 900), 100 * SECOND);
        try (var memory = new QueryMemory(limiter)) {
            var sliding = SlidingFunction.of(rollup, memory, (_, _, _, _) -> Double.NaN);
            sliding.orElseThrow().begin(times, random.doubles(times.length).toArray(), 100);
            for (int step = 0; step < 900; step++) {
                assertThat(sliding.orElseThrow().value(step, step + 100, step)).isFinite();
            }
        }
    }
}
