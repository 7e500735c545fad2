package terrane.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.bytes.ByteWriter;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;

class DeltaRunsTest {
    private final Random random = new Random(3);

    @Test
    void aSearchThatPassesRunsFindsWhatALookAtEachNumberFinds() {
        for (int round = 0; round < 5_000; round++) {
            int[] values = runs();
            var out = new ByteWriter();
            DeltaRuns.write(values, 0, values.length, out);
            int[] few = random.ints(random.nextInt(12), 900, 1_100).distinct().sorted().toArray();

            var found = new DeltaRuns(out.toBytes(), 0).find(few, values.length);

            int[] places =
                    IntStream.range(0, values.length)
                            .filter(at -> Arrays.binarySearch(few, values[at]) >= 0)
                            .toArray();
            var exact =
                    places.length == 0
                            ? new DeltaRuns.Places(0, 0)
                            : new DeltaRuns.Places(places[0], places[places.length - 1] + 1);
            // No run is outnumbered by three.
            assertThat(few.length <= 3 ? found : found.and(exact))
                    .as("%s in %s", Arrays.toString(few), Arrays.toString(values))
                    .isEqualTo(exact);
        }
    }

    /// They rise, fall and stay.
    private int[] runs() {
        int[] values = new int[1 + random.nextInt(60)];
        int delta = 0;
        for (int i = 0; i < values.length; i++) {
            delta = random.nextInt(5) == 0 ? random.nextInt(-6, 7) : delta;
            values[i] = (i == 0 ? 1_000 : values[i - 1]) + delta;
        }
        return values;
    }
}
