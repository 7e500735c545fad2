package terrane.frontend.read.fanout;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

class GroupPlacesTest {
    private record Group(int key, long bucket) {}

    @Test
    void equalGroupsOfSeveralRegionsHaveOnePlace() {
        for (int seed = 0; seed < 100; seed++) {
            var random = new Random(seed);
            var regions = regions(random);
            var places = new GroupPlaces();
            for (int region = 0; region < regions.size(); region++) {
                for (var group : regions.get(region)) {
                    places.note(group.key(), region);
                }
            }
            var expected = new HashMap<Group, Integer>();
            for (var group : regions.stream().flatMap(Set::stream).toList()) {
                expected.putIfAbsent(group, expected.size());
                assertThat(places.place(group.key(), group.bucket()))
                        .as("seed %d", seed)
                        .isEqualTo(expected.get(group));
            }
            assertThat(places.count()).isEqualTo(expected.size());
        }
    }

    private static List<Set<Group>> regions(Random random) {
        int keys = 1 + random.nextInt(300);
        var regions = new ArrayList<Set<Group>>();
        for (int region = random.nextInt(4); region >= 0; region--) {
            var groups = new LinkedHashSet<Group>();
            for (int i = random.nextInt(1_000); i > 0; i--) {
                groups.add(new Group(region * 20 + random.nextInt(keys), random.nextInt(-9, 9)));
            }
            regions.add(groups);
        }
        return regions;
    }
}
