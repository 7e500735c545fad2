package terrane.query.promql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import terrane.core.MemoryLimiter;
import terrane.core.scan.SampleSink;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.window.Statistics;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Compares functions over panes with the same over the samples, which a series that may have
/// histograms keeps.
class LongWindowTest {
    private static final long MINUTE = 60_000;
    private static final double[] RARE = {
        SampleSink.ABSENT, SampleSink.ABSENT, 0, Double.NaN, Double.POSITIVE_INFINITY
    };

    private final Random random = new Random(1);
    private final MemoryLimiter limiter = new MemoryLimiter("queries", 1 << 20);

    @ParameterizedTest
    @EnumSource(
            names = {
                "RATE",
                "INCREASE",
                "DELTA",
                "RESETS",
                "CHANGES",
                "DERIV",
                "PREDICT_LINEAR",
                "(COUNT|SUM|AVG|MIN|MAX|STDDEV|STDVAR|FIRST|TS_OF_FIRST|TS_OF_LAST)_OVER_TIME"
            },
            mode = EnumSource.Mode.MATCH_ANY)
    void panesGiveWhatSamplesGive(RollupFunction function) {
        for (int round = 0; round < 150; round++) {
            long interval = MINUTE * new int[] {0, 1, 7, 60, 500}[random.nextInt(5)];
            var steps =
                    new Steps(MINUTE * random.nextInt(-300, 900), interval, random.nextInt(1, 90));
            var rollup = rollup(function, steps, MINUTE * random.nextInt(360, 480));
            var series = randomSeries();
            double[] expected = compute(rollup, series, false);
            double[] found = compute(rollup, series, true);
            for (int step = 0; step < steps.count(); step++) {
                assertThat(SampleSink.isAbsent(found[step]))
                        .isEqualTo(SampleSink.isAbsent(expected[step]));
                double error =
                        Double.isFinite(expected[step]) ? 1e-9 * (1 + Math.abs(expected[step])) : 0;
                assertThat(found[step])
                        .as("round %d, step %d", round, step)
                        .isCloseTo(expected[step], within(error));
            }
        }
    }

    /// Has samples on the edges of windows, gaps, equal times and resets.
    private RawSeries randomSeries() {
        long[] times = new long[random.nextInt(400)];
        double[] values = new double[times.length];
        long time = -400 * MINUTE;
        double value = 0;
        for (int i = 0; i < times.length; i++) {
            time += MINUTE * random.nextInt(random.nextInt(60) == 0 ? 900 : 9);
            value = random.nextInt(40) == 0 ? 0.5 : value + 0.1 * random.nextInt(3);
            times[i] = time;
            values[i] = random.nextInt(100) == 0 ? RARE[random.nextInt(RARE.length)] : value;
        }
        return new RawSeries(Labels.EMPTY, times, values);
    }

    private static Rollup rollup(RollupFunction function, Steps steps, long range) {
        double[] seconds = IntStream.range(0, steps.count()).asDoubleStream().toArray();
        return new Rollup(function, steps, range, 0, PromExpr.Edges.PLAIN, List.of(seconds));
    }

    private double[] compute(Rollup rollup, RawSeries series, boolean hasPanes) {
        try (var memory = new QueryMemory(limiter)) {
            var window = new SampleWindow(rollup, memory, new PromAnnotations(), MINUTE);
            var result = memory.series(Labels.EMPTY, false, rollup.ends().count());
            long held = memory.heldBytes();
            var progress = window.begin("", result, !hasPanes);
            assertThat(progress.takesHistograms()).isNotEqualTo(hasPanes);
            for (int from = 0; from < series.times().length; ) {
                int to = Math.min(series.times().length, from + random.nextInt(50));
                window.add(progress, series.times(), series.values(), from, to, false);
                from = to;
            }
            window.end(progress);
            window.release();
            assertThat(memory.heldBytes()).isEqualTo(held);
            return result.values();
        }
    }

    /// The values are an hour apart, and the windows have the last three.
    private double[] ofHours(RollupFunction function, double... values) {
        long hour = 60 * MINUTE;
        long[] times = LongStream.range(0, values.length).map(i -> i * hour).toArray();
        var steps = new Steps(2 * hour, hour, values.length - 2);
        return compute(
                rollup(function, steps, 3 * hour),
                new RawSeries(Labels.EMPTY, times, values),
                true);
    }

    @Test
    void largeValuesCostOthersNoDigits() {
        assertThat(ofHours(RollupFunction.SUM_OVER_TIME, 1e100, 4, -1e100, 1, 2, 3))
                .containsExactly(4, -1e100, -1e100, 6);
        assertThat(ofHours(RollupFunction.AVG_OVER_TIME, 0x1p1023, 0x1p1023, 0x1p1023))
                .containsExactly(0x1p1023);
        assertThat(
                        ofHours(
                                RollupFunction.STDVAR_OVER_TIME,
                                1e15,
                                1e15 + 3,
                                1e15 + 6,
                                1e15 + 6,
                                1e15 + 6))
                .containsExactly(6, 2, 0);
    }

    @Test
    void aWindowMayHaveMoreSamplesThanFitIntoMemory() {
        long[] times = LongStream.rangeClosed(1, 500_000).map(i -> i * MINUTE).toArray();
        var rollup =
                rollup(
                        RollupFunction.COUNT_OVER_TIME,
                        Steps.instant(500_000 * MINUTE),
                        400_000 * MINUTE);
        assertThat(
                        compute(
                                rollup,
                                new RawSeries(Labels.EMPTY, times, new double[times.length]),
                                true))
                .containsExactly(400_000);
    }

    @Test
    void aQuantileLiesBetweenItsNeighboursInTheSortedValues() {
        for (int round = 0; round < 3_000; round++) {
            double[] values =
                    random.ints(random.nextInt(1, 200), 0, 1 + round % 300)
                            .asDoubleStream()
                            .toArray();
            double[] sorted =
                    Arrays.stream(values)
                            .sorted()
                            .map(value -> value == 0 ? Double.NaN : value)
                            .toArray();
            Arrays.setAll(values, i -> values[i] == 0 ? Double.NaN : values[i]);
            double quantile = random.nextInt(17) / 16.0;
            double rank = quantile * (values.length - 1);
            double expected =
                    sorted[(int) rank] * (1 - rank % 1)
                            + sorted[(int) Math.ceil(rank)] * (rank % 1);
            assertThat(Statistics.quantile(quantile, values)).isCloseTo(expected, within(0.0));
        }
    }
}
