package terrane.core.histogram;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.core.histogram.HistogramBuckets.NONE;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;
import terrane.core.bytes.Golden;
import terrane.core.histogram.NativeHistogram.ResetHint;

import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;

/// Histograms are checked, added, compared and stored as Prometheus defines them.
class NativeHistogramTest {
    private static final NativeHistogram COUNTED =
            NativeHistogram.exponential(
                    3,
                    0x1p-128,
                    2,
                    1_330,
                    12.345678901,
                    HistogramBuckets.of(-20, 1, 300, 1_000, 0, 0, 20),
                    HistogramBuckets.of(4, 7));
    private static final NativeHistogram FRACTIONAL =
            NativeHistogram.exponential(
                            -2, 0.001, 0.5, 4, -7.25, buckets(1, 1 / 3.0), buckets(-1, 2.5))
                    .withHint(ResetHint.GAUGE);
    private static final NativeHistogram CUSTOM =
            custom(new double[] {-1, 0.005, 2.5}, 1, 0, 4, 2).withHint(ResetHint.RESET);

    private static HistogramBuckets buckets(int first, double... counts) {
        return HistogramBuckets.of(first, counts);
    }

    private static NativeHistogram of(int schema, double threshold, double zero, double... counts) {
        var buckets = buckets(0, counts);
        return NativeHistogram.exponential(
                schema, threshold, zero, zero + buckets.total(), 0, buckets, NONE);
    }

    private static NativeHistogram custom(double[] bounds, double... counts) {
        return NativeHistogram.custom(bounds, Arrays.stream(counts).sum(), 0, buckets(0, counts));
    }

    @Test
    void goldenHistogramsStayReadable() {
        Map.of("counted", COUNTED, "fractional", FRACTIONAL, "custom", CUSTOM)
                .forEach((kind, histogram) -> {
                    var name = "native-histogram-" + kind + "-1";
                    Golden.check(name, HistogramCodec.encode(histogram));
                    assertThat(HistogramCodec.decode(Golden.read(name))).isEqualTo(histogram);
                });
    }

    @Test
    void everyHistogramComesBack() {
        var random = new SplittableRandom(1);
        for (int round = 0; round < 2_000; round++) {
            int kinds = 1 + random.nextInt(5);
            var buckets = new HistogramBuckets.Builder(0);
            for (int index = -500; index < 500; index += 1 + random.nextInt(3) * 40) {
                buckets.add(index, number(random, kinds));
            }
            var histogram =
                    NativeHistogram.exponential(
                            random.nextInt(-4, 9),
                            number(random, 5),
                            number(random, kinds),
                            number(random, kinds),
                            number(random, 5),
                            buckets.build(),
                            buckets(-3, number(random, kinds)));
            assertThat(HistogramCodec.decode(HistogramCodec.encode(histogram)))
                    .isEqualTo(histogram);
        }
    }

    private static double number(SplittableRandom random, int kinds) {
        return switch (random.nextInt(kinds)) {
            case 0 -> random.nextInt(100);
            case 1 -> (double) (random.nextLong() >>> random.nextInt(9, 20));
            case 2 -> random.nextInt() / 1e3;
            case 3 -> Double.longBitsToDouble(random.nextLong());
            default -> random.nextInt(-1, 2) / 0.0;
        };
    }

    @Test
    void bytesThatAreCutAreCorrupt() {
        byte[] bytes = HistogramCodec.encode(COUNTED);
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> HistogramCodec.decode(cut))
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
    }

    @Test
    void whatIsNoHistogramIsRefused() {
        var miscounted = NativeHistogram.exponential(0, 0, 0, 5, 1, buckets(0, 4), NONE);
        Map.of(
                        "unknown schema", of(-5, 0, 0, 1),
                        "zero threshold", of(0, Double.NaN, 0, 1),
                        "negative count", of(0, 0, 0, 3, -1),
                        "count=5, in_buckets=4", miscounted,
                        "ascending bounds", custom(new double[] {2, 2}, 1),
                        "below +Inf", custom(new double[] {Double.POSITIVE_INFINITY}, 1),
                        "without a bound", custom(new double[] {1}, 1, 1, 1))
                .forEach((text, histogram) ->
                        assertThatThrownBy(() -> histogram.checked(true))
                                .hasMessageContaining(text));
        assertThat(miscounted.checked(false)).isEqualTo(miscounted);
        assertThat(CUSTOM.checked(true)).isEqualTo(CUSTOM);
    }

    @Test
    void aFinerSchemaIsStoredAsTheFinestKnown() {
        assertThat(of(10, 0, 0, 1, 1, 1, 1, 1, 1).checked(true)).isEqualTo(of(8, 0, 0, 1, 4, 1));
    }

    @Test
    void boundsArePowersOfTheBase() {
        assertThat(of(0, 0, 0).upperBound(-2)).isEqualTo(0.25);
        assertThat(of(-2, 0, 0).upperBound(2)).isEqualTo(256);
        assertThat(of(1, 0, 0).upperBound(-1)).isEqualTo(Math.sqrt(0.5));
        assertThat(of(0, 0, 0).upperBound(1_024)).isEqualTo(Double.MAX_VALUE);
        assertThat(of(0, 0, 0).upperBound(1_025)).isInfinite();
    }

    @Test
    void aSumHasTheWiderBuckets() {
        assertThat(of(1, 0, 0, 1, 2, 3).plus(of(0, 0, 1, 1, 1))).isEqualTo(of(0, 0, 1, 2, 6));
        var straddling = of(0, 0, 0, 1, 2, 4);
        var wide = of(0, 1.5, 8, 0, 16, 32);
        assertThat(straddling.plus(wide)).isEqualTo(of(0, 2, 27, 0, 0, 36));
        assertThat(wide.plus(straddling)).isEqualTo(of(0, 2, 27, 0, 0, 36));
        assertThat(custom(new double[] {1, 2}, 1, 2, 4).plus(custom(new double[] {2, 3}, 8, 1, 1)))
                .isEqualTo(custom(new double[] {2}, 11, 6));
        assertThat(COUNTED.minus(COUNTED).positive()).isEqualTo(NONE);
    }

    @Test
    void aCounterIsResetIfAnyBucketHasLost() {
        var earlier = of(1, 0, 1, 1, 2, 3);
        assertThat(earlier.isResetSince(earlier)).isFalse();
        assertThat(of(0, 0, 1, 1, 5).isResetSince(earlier)).isFalse();
        assertThat(of(1, 1, 2, 0, 2, 3).isResetSince(earlier)).isFalse();
        assertThat(of(1, 0, 1, 9, 0, 9).isResetSince(earlier)).isTrue();
        assertThat(of(1, 0, 0, 9, 9, 9).isResetSince(earlier)).isTrue();
        assertThat(of(2, 0, 9, 9, 9, 9, 9, 9).isResetSince(earlier)).isTrue();
        assertThat(of(1, 0.9, 9, 9, 9, 9).isResetSince(earlier)).isTrue();
        assertThat(earlier.withHint(ResetHint.RESET).isResetSince(earlier)).isTrue();
        var bounded = custom(new double[] {1, 2}, 1, 2, 4);
        assertThat(custom(new double[] {2}, 3, 4).isResetSince(bounded)).isFalse();
        assertThat(custom(new double[] {2}, 2, 9).isResetSince(bounded)).isTrue();
        assertThat(bounded.isResetSince(of(0, 0, 0))).isTrue();
    }
}
