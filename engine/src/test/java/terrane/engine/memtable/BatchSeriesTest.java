package terrane.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import java.util.stream.IntStream;

class BatchSeriesTest {
    @Test
    void runsAndSingleNumbersFindWhatALoopFinds() {
        var random = new Random(1);
        for (int round = 0; round < 300; round++) {
            int[] numbers = new int[1 + random.nextInt(400)];
            int runLength = 1 + random.nextInt(round % 2 == 0 ? 2 : 150);
            for (int i = 0; i < numbers.length; i++) {
                numbers[i] =
                        i == 0 || random.nextInt(runLength) == 0
                                ? random.nextInt(1_000)
                                : numbers[i - 1] + 1;
            }
            var wanted = new BitSet();
            random.ints(random.nextInt(1 + round), 0, 1_500).forEach(wanted::set);
            int[] places =
                    IntStream.range(0, numbers.length)
                            .filter(i -> wanted.get(numbers[i]))
                            .toArray();
            var series = new BatchSeries(numbers.clone());
            var all = new BitSet();
            series.addTo(all);
            assertThat(series.toArray()).isEqualTo(numbers);
            assertThat(IntStream.range(0, series.count()).map(series::number).toArray())
                    .isEqualTo(numbers);
            assertThat(all.stream().toArray())
                    .isEqualTo(Arrays.stream(numbers).sorted().distinct().toArray());
            assertThat(series.places(SeriesSet.of(wanted))).isEqualTo(places);
            assertThat(series.hasAny(SeriesSet.of(wanted))).isEqualTo(places.length > 0);
        }
    }
}
