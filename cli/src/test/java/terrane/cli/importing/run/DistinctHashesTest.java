package terrane.cli.importing.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashSet;
import java.util.List;
import java.util.Random;

class DistinctHashesTest {
    @ParameterizedTest
    @ValueSource(ints = {7, 3_000, 50_000})
    void countsAreExactAcrossRunsOnDisk(int bufferedMax) {
        var random = new Random(1);
        var expected = List.of(new HashSet<Long>(), new HashSet<Long>());
        try (var hashes = new DistinctHashes<Integer>(bufferedMax)) {
            for (int i = 0; i < 20_000; i++) {
                int key = random.nextInt(2);
                long number = random.nextInt(8_000);
                expected.get(key).add(number);
                hashes.add(key, DistinctHashes.hash(0, number));
            }

            assertThat(hashes.count(0)).isEqualTo(expected.get(0).size());
            assertThat(hashes.count(1)).isEqualTo(expected.get(1).size());
            assertThat(hashes.count(2)).isZero();
        }
    }
}
