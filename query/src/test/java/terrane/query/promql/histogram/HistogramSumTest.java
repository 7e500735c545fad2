package terrane.query.promql.histogram;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.HistogramCodec;
import terrane.core.histogram.NativeHistogram;

import java.util.Random;
import java.util.stream.IntStream;

/// The shortcuts for sums, changes and decoding give what the plain operations give.
class HistogramSumTest {
    private final Random random = new Random(15);

    private HistogramBuckets buckets(int first, int size) {
        return HistogramBuckets.of(first, random.ints(size, 0, 5).asDoubleStream().toArray());
    }

    private NativeHistogram histogram(int kind) {
        if (kind == 0) {
            double[] bounds =
                    IntStream.range(0, 6)
                            .filter(_ -> random.nextInt(9) > 0)
                            .asDoubleStream()
                            .toArray();
            return NativeHistogram.custom(bounds, 9, 4, buckets(0, bounds.length + 1));
        }
        return NativeHistogram.exponential(
                kind == 1 ? 1 : random.nextInt(-1, 3),
                kind == 3 ? random.nextInt(3) * 0.6 : 0,
                random.nextInt(2),
                random.nextInt(50),
                random.nextInt(-9, 9),
                buckets(random.nextInt(-2, 1), random.nextInt(2, 6)),
                buckets(-1, random.nextInt(3)));
    }

    @Test
    void aSumInPlaceEqualsOneAdditionAfterTheOther() {
        for (int round = 0; round < 4_000; round++) {
            var expected = histogram(round % 4);
            var sum = new HistogramSum(expected);
            for (int i = random.nextInt(6); i > 0; i--) {
                var next = histogram(round % 4);
                expected = expected.plus(next);
                sum.add(next, new PromAnnotations());
            }
            assertThat(sum.result(false)).as("round %d", round).isEqualTo(expected);
        }
    }

    @Test
    void aSmallCountSurvivesLargeOnesAndAnotherSchema() {
        var sum = new HistogramSum(single(1, 1e100));
        sum.add(single(1, 1), new PromAnnotations());
        sum.add(single(0, -1e100), new PromAnnotations());
        assertThat(sum.result(false)).isEqualTo(single(0, 1));
    }

    private static NativeHistogram single(int schema, double count) {
        return NativeHistogram.exponential(
                schema,
                0,
                count,
                count,
                count,
                HistogramBuckets.of(0, count),
                HistogramBuckets.NONE);
    }

    @Test
    void samplesThatShareTheirIndexesStayAsTheyAre() {
        for (int round = 0; round < 4_000; round++) {
            var earlier = histogram(round % 4);
            byte[] earlierBytes = HistogramCodec.encode(earlier);
            var later = histogram(round % 4);
            var decoded = HistogramCodec.decodeAfter(HistogramCodec.encode(later), earlier);
            assertThat(decoded.changeSince(earlier, 0.3))
                    .isEqualTo(
                            later.minus(earlier)
                                    .times(0.3)
                                    .withHint(NativeHistogram.ResetHint.GAUGE));
            assertThat(decoded).isEqualTo(later);
            assertThat(HistogramCodec.encode(earlier)).isEqualTo(earlierBytes);
        }
    }
}
