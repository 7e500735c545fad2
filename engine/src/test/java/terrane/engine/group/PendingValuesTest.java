package terrane.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

class PendingValuesTest {
    @Test
    void eachGroupGetsItsValuesOnceAndInOrder() {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            int groups = 1 + random.nextInt(500);
            var pending = new PendingValues(1 + random.nextInt(1 << random.nextInt(1, 18)));
            var expected = new TreeMap<Integer, List<Double>>();
            var found = new TreeMap<Integer, List<Double>>();
            PendingValues.Taker taker =
                    (group, values, from, to) ->
                            Arrays.stream(values, from, to).forEach(of(found, group)::add);
            for (int i = random.nextInt(60_000); i > 0; i--) {
                int group = random.nextInt(groups);
                of(expected, group).add((double) i);
                pending.add(group, i);
                if (pending.isFull()) {
                    pending.passTo(groups, taker);
                }
            }
            pending.passTo(groups, taker);
            assertThat(found).as("seed %d", seed).isEqualTo(expected);
        }
    }

    private static List<Double> of(Map<Integer, List<Double>> all, int group) {
        return all.computeIfAbsent(group, _ -> new ArrayList<>());
    }
}
