package terrane.core.rank;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Random;

class RankSelectionTest {
    @Test
    void placeHasTheKeyOfItsRankAndDividesTheOthers() {
        var random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            long[] keys = new long[1 + random.nextInt(300)];
            int shape = round % 4;
            Arrays.setAll(
                    keys,
                    at ->
                            switch (shape) {
                                case 0 -> random.nextLong();
                                case 1 -> Long.MAX_VALUE + random.nextLong(-1, 3);
                                case 2 -> Math.min(at, keys.length - at);
                                default -> -at;
                            });
            long[] sorted = Arrays.stream(keys).sorted().toArray();
            int place = random.nextInt(keys.length);

            RankSelection.select(keys, 0, keys.length, place);

            Arrays.sort(keys, 0, place);
            Arrays.sort(keys, place + 1, keys.length);
            assertThat(keys).isEqualTo(sorted);
        }
    }
}
