package terrane.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;

class NumberPlacesTest {
    @Test
    void eachNumberHasItsPlaceHoweverFarApartTheyLie() {
        var random = new Random(1);
        for (int count : new int[] {1, 255, 256, 5_000}) {
            for (int spread : new int[] {1, 3, 200}) {
                int[] numbers =
                        random.ints(0, count * spread).distinct().limit(count).sorted().toArray();
                assertThat(Arrays.stream(numbers).map(new NumberPlaces(numbers)::placeOf).toArray())
                        .isEqualTo(IntStream.range(0, count).toArray());
            }
        }
    }
}
