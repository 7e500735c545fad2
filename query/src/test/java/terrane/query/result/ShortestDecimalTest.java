package terrane.query.result;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

class ShortestDecimalTest {
    private static final int NUMBERS = Boolean.getBoolean("terrane.soak") ? 20_000_000 : 200_000;

    private final JsonBuffer out = new JsonBuffer();

    @Test
    void numbersAreWrittenAsJavaWritesThem() {
        var random = new SplittableRandom(1);
        for (int i = 0; i < NUMBERS; i++) {
            check(Math.scalb(random.nextDouble(-2, 2), random.nextInt(-22, 52)));
            check(random.nextInt(36_000) / 360.0);
            check(random.nextInt(100_000_000) / Math.pow(10, random.nextInt(12)));
            // Few bits: the digits end in a 5, which may lie between two candidates.
            check(Math.scalb((double) random.nextLong(1L << 36), -random.nextInt(10, 44)));
        }
    }

    @Test
    void neighboursOfPowersAreWrittenAsJavaWritesThem() {
        for (int exponent = -30; exponent <= 53; exponent++) {
            for (double power : new double[] {Math.pow(2, exponent), Math.pow(10, exponent)}) {
                check(Math.nextDown(power));
                check(power);
                check(Math.nextUp(power));
            }
        }
    }

    private void check(double value) {
        out.cut(0);
        out.number(value);
        var text = new String(out.bytes(), 0, out.size(), StandardCharsets.US_ASCII);
        assertThat(text).isEqualTo(Double.toString(value));
        out.cut(0);
        if (value != Math.rint(value) && out.fraction(value)) {
            assertThat(new String(out.bytes(), 0, out.size(), StandardCharsets.US_ASCII))
                    .isEqualTo(new BigDecimal(text).stripTrailingZeros().toPlainString());
        }
    }
}
