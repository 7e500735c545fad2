package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.NativeHistogram;
import terrane.core.histogram.NativeHistogram.ResetHint;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class SeriesThinnerTest {
    private static final double STALE = Double.NEGATIVE_INFINITY;

    /// The samples are a millisecond apart, and an interval has ten.
    private static List<Integer> kept(String metric, double... values) {
        var thinner = new SeriesThinner(10);
        for (int i = 0; i < values.length; i++) {
            if (values[i] == STALE) {
                thinner.addWithoutValue(i + 1);
            } else {
                thinner.add(i + 1, values[i]);
            }
        }
        return thinner.end(metric).stream().boxed().toList();
    }

    private static List<Integer> kept(Stream<NativeHistogram> histograms) {
        var thinner = new SeriesThinner(10);
        var all = histograms.toList();
        for (int i = 0; i < all.size(); i++) {
            thinner.add(i + 1, all.get(i));
        }
        return thinner.end("h").stream().boxed().toList();
    }

    private static NativeHistogram histogram(double bound, double below, double above) {
        return NativeHistogram.custom(
                new double[] {bound}, below + above, 1, HistogramBuckets.of(0, below, above));
    }

    @Test
    void histogramsKeepBothSamplesOfAResetThatOnlyABucketShows() {
        assertThat(kept(IntStream.range(0, 15).mapToObj(i -> histogram(1, i < 5 ? 3 : 1, 9 * i))))
                .containsExactly(0, 1, 4, 5, 9, 10, 14);
    }

    @Test
    void histogramsKeepBothSamplesOfAChangeOfBounds() {
        assertThat(kept(IntStream.range(0, 10).mapToObj(i -> histogram(i < 5 ? 1 : 2, i, i))))
                .containsExactly(0, 1, 4, 5, 9);
    }

    @Test
    void gaugeHistogramsKeepTheExtremesOfTheirCount() {
        var counts = IntStream.of(50, 49, 48, 47, 60, 55, 54, 40, 45, 44);
        assertThat(kept(counts.mapToObj(n -> histogram(1, n, 0).withHint(ResetHint.GAUGE))))
                .containsExactly(0, 1, 4, 7, 9);
    }

    @Test
    void counterKeepsItsBeginningAndTheEndsOfEachInterval() {
        assertThat(kept("c", 0, 1, 2, 3, 4, 5, 6, 7, 7, 7, 8, 8, 9, 9, 9))
                .containsExactly(0, 1, 9, 10, 14);
    }

    @Test
    void counterKeepsBothSamplesOfEachReset() {
        assertThat(kept("c", 0, 1, 2, 5, 1, 2, 3, 7, 8, 9)).containsExactly(0, 1, 3, 4, 9);
    }

    @Test
    void gaugeKeepsItsExtremesButNotItsFalls() {
        double[] values = {50, 49, 48, 47, 60, 55, 54, 40, 45, 44};
        assertThat(kept("g", values)).containsExactly(0, 1, 4, 7, 9);
        assertThat(kept("g_total", values)).as("a counter by its name").hasSize(values.length);
        assertThat(kept("g", 3, 2, 1, 0, -1)).containsExactly(0, 1, 4);
    }

    @Test
    void rowsWithoutValueAreKeptWithTheirNeighbours() {
        assertThat(kept("c", 1, 1, 1, 1, STALE, STALE, STALE, 1, 1, 1))
                .containsExactly(0, 1, 3, 4, 5, 6, 7, 8, 9);
    }

    @Test
    void seriesThatResumesInTheNextIntervalKeepsItsSecondSample() {
        var thinner = new SeriesThinner(3_600_000);
        for (int minute : List.of(1, 2, 3, 4, 70, 71, 72, 73)) {
            thinner.add(minute * 60_000L, minute);
        }
        assertThat(thinner.end("c").stream()).containsExactly(0, 1, 3, 4, 5, 7);
    }

    @Test
    void stretchOfNanKeepsItsEnds() {
        double nan = Double.NaN;
        assertThat(kept("c", 5, 5, 5, 5, nan, nan, nan, 1, 1, 1))
                .containsExactly(0, 1, 3, 4, 6, 7, 9);
    }
}
