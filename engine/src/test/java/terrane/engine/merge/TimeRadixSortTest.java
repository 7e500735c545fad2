package terrane.engine.merge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.IntStream;

class TimeRadixSortTest {
    @Test
    void orderIsThatOfAStableSort() {
        var random = new Random(1);
        for (int round = 0; round < 300; round++) {
            long[] clusters =
                    random.longs(1 + random.nextInt(9))
                            .map(each -> each >> random.nextInt(64))
                            .toArray();
            int width = 1 << random.nextInt(20);
            long[] times = new long[1 + random.nextInt(1 << random.nextInt(13))];
            Arrays.setAll(
                    times, _ -> clusters[random.nextInt(clusters.length)] + random.nextInt(width));
            times[0] = round % 2 == 0 ? Long.MIN_VALUE : times[0];
            int count = times.length - random.nextInt(2);

            assertThat(TimeRadixSort.order(times, count))
                    .isEqualTo(
                            IntStream.range(0, count)
                                    .boxed()
                                    .sorted(Comparator.comparingLong(row -> times[row]))
                                    .mapToInt(row -> row)
                                    .toArray());
        }
    }
}
