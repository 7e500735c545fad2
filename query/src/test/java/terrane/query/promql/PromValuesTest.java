package terrane.query.promql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.query.result.JsonBuffer;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;

class PromValuesTest {
    private static DoubleStream values() {
        var random = new SplittableRandom(1);
        return DoubleStream.generate(() ->
                        switch (random.nextInt(3)) {
                            case 0 ->
                                    random.nextInt(-999, 999)
                                            * Math.pow(10, random.nextInt(-12, 22));
                            case 1 -> Math.scalb(1.0, random.nextInt(-30, 70));
                            default ->
                                    random.nextGaussian() * Math.pow(10, random.nextInt(-12, 22));
                        })
                .limit(20_000);
    }

    @Test
    void plainTextHasTheShortestDigits() {
        values().filter(value -> value != 0)
                .forEach(value ->
                        assertThat(PromValues.plain(value))
                                .isEqualTo(
                                        BigDecimal.valueOf(value)
                                                .stripTrailingZeros()
                                                .toPlainString()));
    }

    @Test
    void writtenBytesAreTheFormattedText() {
        var edges =
                DoubleStream.of(
                        0, -0.0, 1e-3, 1e7, 0x1p53, -0x1p63, Double.NaN, Double.NEGATIVE_INFINITY);
        var out = new JsonBuffer();
        DoubleStream.concat(edges, values())
                .forEach(value -> {
                    out.cut(0);
                    PromValues.write(value, out);
                    assertThat(new String(out.bytes(), 0, out.size(), StandardCharsets.UTF_8))
                            .isEqualTo(PromValues.format(value));
                });
    }
}
