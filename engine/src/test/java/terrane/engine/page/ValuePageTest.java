package terrane.engine.page;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.AggregateRequest;

import java.util.Arrays;
import java.util.Random;

class ValuePageTest {
    @Test
    void sumsOfNarrowIntegersAreExact() {
        var random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            long least = random.nextInt();
            int step = random.nextBoolean() ? 1 : 255;
            long[] values =
                    random.longs(100, 0, 255 / step + 1)
                            .map(value -> least + step * value)
                            .toArray();
            int from = random.nextInt(100);
            int to = random.nextInt(from + 1, 101);
            var page = ValuePage.of(7, 107, null, values);
            assertThat(page.result(AggregateRequest.Function.SUM, 7 + from, 7 + to))
                    .isEqualTo(Arrays.stream(values, from, to).sum());
        }
    }
}
