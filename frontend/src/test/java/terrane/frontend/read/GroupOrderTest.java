package terrane.frontend.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

class GroupOrderTest {
    /// Small numbers are packed into one integer, large ones are compared.
    @Test
    void groupsAreSortedByOneKeyAfterTheOther() {
        var random = new SplittableRandom(7);
        for (int run = 0; run < 2_000; run++) {
            int count = random.nextInt(20);
            var keys = new ArrayList<long[]>();
            for (int i = random.nextInt(4); i > 0; i--) {
                int shift = random.nextInt(64);
                keys.add(random.longs(count).map(value -> value >> shift).toArray());
            }
            assertThat(new GroupOrder(count, keys).sorted()).isEqualTo(expected(count, keys));
        }
    }

    @Test
    void theFirstGroupsAreThoseOfTheWholeOrder() {
        var random = new SplittableRandom(8);
        for (int run = 0; run < 200; run++) {
            int count = random.nextInt(500);
            var keys =
                    List.of(
                            random.longs(count, -5, 5).toArray(),
                            random.longs(count, 0, 9).toArray());
            int limit = random.nextInt(20);
            assertThat(new GroupOrder(count, keys).first(limit))
                    .isEqualTo(Arrays.copyOf(expected(count, keys), Math.min(count, limit)));
        }
    }

    private static int[] expected(int count, List<long[]> keys) {
        Comparator<Integer> order = (_, _) -> 0;
        for (long[] key : keys) {
            order = order.thenComparingLong(group -> key[group]);
        }
        var groups = IntStream.range(0, count).boxed().sorted(order).toList();
        return Arrays.stream(groups.toArray(Integer[]::new)).mapToInt(group -> group).toArray();
    }
}
