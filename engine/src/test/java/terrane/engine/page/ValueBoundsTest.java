package terrane.engine.page;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.AggregateRequest.Function;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;

class ValueBoundsTest {
    private static final int FIRST_ROW = 100;

    @Test
    void boundsHoldAllValuesAndChangeNoExtreme() {
        var random = new Random(1);
        for (long width : new long[] {200, 60_000, 1L << 31, Long.MAX_VALUE}) {
            long[] values = random.longs(1_500, -width / 2, width / 2).toArray();
            var page = ValuePage.of(FIRST_ROW, FIRST_ROW + values.length, null, values);
            for (int round = 0; round < 500; round++) {
                int from = round % 5 == 0 ? 256 * random.nextInt(5) : random.nextInt(values.length);
                check(page, values, from, random.nextInt(from + 1, values.length + 1));
            }
        }
    }

    private static void check(IntegerPage page, long[] values, int from, int to) {
        var some = Arrays.stream(values, from, to).summaryStatistics();
        assertThat(page.lowerBound(FIRST_ROW + from, FIRST_ROW + to))
                .isLessThanOrEqualTo(some.getMin());
        assertThat(page.upperBound(FIRST_ROW + from, FIRST_ROW + to))
                .isGreaterThanOrEqualTo(some.getMax());
        assertThat(page.result(Function.MIN, FIRST_ROW + from, FIRST_ROW + to))
                .isEqualTo(some.getMin());
        assertThat(page.result(Function.MAX, FIRST_ROW + from, FIRST_ROW + to))
                .isEqualTo(some.getMax());
    }

    @Test
    void sortKeysAreInTheOrderOfSql() {
        assertThat(
                        Stream.of(
                                        Double.NEGATIVE_INFINITY,
                                        -1.5,
                                        0.0,
                                        1e-300,
                                        Double.POSITIVE_INFINITY,
                                        Double.NaN)
                                .map(ValuePage::sortKey))
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(ValuePage.sortKey(-0.0)).isEqualTo(ValuePage.sortKey(0.0));
    }
}
