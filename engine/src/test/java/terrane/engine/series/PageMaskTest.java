package terrane.engine.series;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.engine.page.ValuePage;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import java.util.function.IntPredicate;

/// The masks of pages against a test of each value.
class PageMaskTest {
    private static final int FIRST = 1_000;

    private static final double[] SPECIAL = {
        Double.NaN, -0.0, 0.0, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY, Double.MIN_VALUE
    };

    private final Random random = new Random(7);

    @Test
    void integersOfEachWidthAreFoundInAnyRange() {
        for (int round = 0; round < 2_000; round++) {
            int bits = new int[] {1, 7, 8, 9, 16, 17, 32, 33, 64}[round % 9];
            long[] values = new long[1 + random.nextInt(900)];
            long base = new long[] {0, -100, Long.MIN_VALUE, random.nextLong()}[round % 4];
            Arrays.setAll(values, _ -> base + (random.nextLong() >>> -bits));
            if (round % 5 == 0) {
                Arrays.sort(values); // so that bounds decide
            }
            check(ValuePage.of(FIRST, FIRST + values.length, null, values), values);
        }
    }

    @Test
    void doublesAreFoundInTheOrderOfDuckDb() {
        for (int round = 0; round < 300; round++) {
            double[] values = new double[1 + random.nextInt(900)];
            Arrays.setAll(
                    values,
                    _ ->
                            random.nextInt(50) == 0
                                    ? SPECIAL[random.nextInt(SPECIAL.length)]
                                    : random.nextInt(9) - 4.5);
            long[] keys = Arrays.stream(values).mapToLong(ValuePage::sortKey).toArray();
            check(ValuePage.of(FIRST, FIRST + values.length, null, values), keys);
        }
    }

    @Test
    void decimalsAreFoundBetweenAnyDoubles() {
        for (int round = 0; round < 2_000; round++) {
            double scale = Math.pow(10, round % 10);
            long base = new long[] {0, -3, -100_000, 1L << 49}[random.nextInt(4)];
            int width = new int[] {7, 250, 60_000, 1 << 30}[random.nextInt(4)];
            double[] values = new double[1 + random.nextInt(900)];
            Arrays.setAll(values, _ -> (base + random.nextInt(width)) / scale);
            long[] keys = Arrays.stream(values).mapToLong(ValuePage::sortKey).toArray();
            check(ValuePage.of(FIRST, FIRST + values.length, null, values), keys);
        }
    }

    @Test
    void decimalsOf32BitsAreFoundBetweenAnyDoubles() {
        for (int round = 0; round < 2_000; round++) {
            double scale = Math.pow(10, round % 10);
            int base = new int[] {0, -100_000, (1 << 22) - 300, 1 << 24}[random.nextInt(4)];
            int width = new int[] {7, 250, 60_000}[random.nextInt(3)];
            double[] values = new double[1 + random.nextInt(900)];
            Arrays.setAll(values, _ -> (float) ((base + random.nextInt(width)) / scale));
            long[] keys = Arrays.stream(values).mapToLong(ValuePage::sortKey).toArray();
            check(ValuePage.of(FIRST, FIRST + values.length, null, values), keys);
        }
    }

    @Test
    void nullsAreFoundFromAnyRow() {
        for (int round = 0; round < 300; round++) {
            int rows = 1 + random.nextInt(300);
            long[] validity = random.longs(Math.ceilDiv(rows, 64)).toArray();
            var present = BitSet.valueOf(validity);
            var page = ValuePage.of(FIRST, FIRST + rows, validity, new long[rows]);
            int from = random.nextInt(rows);
            int to = from + 1 + random.nextInt(rows - from);
            long[] mask = new long[ValuePage.maskWords(to - from)];

            page.findValues(FIRST + from, FIRST + to, mask);

            assertMask(mask, from, to, present::get);
            assertThat(page.firstNull(FIRST + from, FIRST + to))
                    .isEqualTo(FIRST + Math.min(to, present.nextClearBit(from)));
        }
    }

    private void check(ValuePage page, long[] keys) {
        int from = random.nextInt(keys.length);
        int to = from + 1 + random.nextInt(keys.length - from);
        long least = random.nextInt(4) == 0 ? Long.MIN_VALUE : near(keys);
        long most =
                random.nextInt(4) == 0 ? Long.MAX_VALUE : random.nextBoolean() ? least : near(keys);
        long[] mask = random.longs(ValuePage.maskWords(to - from)).toArray();

        page.findBetween(FIRST + from, FIRST + to, least, most, mask);

        assertMask(mask, from, to, row -> keys[row] >= least && keys[row] <= most);
    }

    private long near(long[] keys) {
        return keys[random.nextInt(keys.length)] + random.nextInt(3) - 1;
    }

    private static void assertMask(long[] mask, int from, int to, IntPredicate isSet) {
        var expected = new BitSet();
        for (int row = from; row < to; row++) {
            expected.set(row - from, isSet.test(row));
        }
        assertThat(BitSet.valueOf(mask).get(0, to - from)).isEqualTo(expected);
    }
}
