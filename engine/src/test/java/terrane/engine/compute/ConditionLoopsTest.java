package terrane.engine.compute;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.engine.page.ValuePage;

import java.util.Arrays;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

class ConditionLoopsTest {
    private static final int ROWS = 1_200;

    private final Random random = new Random(1);

    @Test
    void bytesCompareWithAConstantAsIntegersDo() {
        int asBits = 0;
        for (int round = 0; round < 1_000; round++) {
            long least = new long[] {Long.MIN_VALUE, -100, 0, Long.MAX_VALUE - 255}[round % 4];
            long[] values = random.longs(ROWS, 0, 256).map(value -> least + value).toArray();
            if (random.nextBoolean()) {
                Arrays.sort(values);
            }
            int count = random.nextInt(1, RowBlock.ROWS_MAX + 1);
            int first = random.nextInt(ROWS - count + 1);
            long limit = least + random.nextInt(256);
            var page = ValuePage.of(5, 5 + ROWS, null, values);
            var column = new RowVector(false).of(page, 5 + first, count);
            var constant = new RowVector(false).constant(count, limit);

            var less = ConditionLoops.less(column, constant, new RowVector(false), count);
            var more = ConditionLoops.less(constant, column, new RowVector(false), count);
            var other = ConditionLoops.not(less, new RowVector(false), count);

            check(less, count, row -> values[first + row] < limit);
            check(more, count, row -> values[first + row] > limit);
            check(other, count, row -> values[first + row] >= limit);
            var either = BitLoops.combine(false, less, more, new RowVector(false), count);
            var both = BitLoops.combine(true, other, more, new RowVector(false), count);
            if (either != null && both != null) {
                check(either, count, row -> values[first + row] != limit);
                check(both, count, row -> values[first + row] > limit);
                asBits++;
            }
        }
        assertThat(asBits).isGreaterThan(500);
    }

    @Test
    void finiteDoublesCompareByValue() {
        double[] some = {
            -Double.MAX_VALUE, -1, -Double.MIN_VALUE, -0.0, 0.0, Double.MIN_VALUE, Double.MAX_VALUE
        };
        int count = some.length * some.length;
        double[] left = IntStream.range(0, count).mapToDouble(i -> some[i % some.length]).toArray();
        double[] right =
                IntStream.range(0, count).mapToDouble(i -> some[i / some.length]).toArray();

        var less = ConditionLoops.less(reals(left), reals(right), new RowVector(false), count);

        check(less, count, row -> left[row] < right[row]);
    }

    private static RowVector reals(double[] values) {
        return new RowVector(true)
                .of(ValuePage.of(0, values.length, null, values), 0, values.length);
    }

    private void check(RowVector condition, int count, IntPredicate isTrue) {
        int from = random.nextInt(count + 1);
        int to = random.nextInt(from, count + 1);
        assertThat(condition.countTrue(from, to))
                .isEqualTo(IntStream.range(from, to).filter(isTrue).count());
        assertThat(condition.firstTrue(from, to))
                .isEqualTo(IntStream.range(from, to).filter(isTrue).findFirst().orElse(to));
        assertThat(Arrays.copyOf(condition.longs(), count))
                .isEqualTo(
                        IntStream.range(0, count).mapToLong(i -> isTrue.test(i) ? 1 : 0).toArray());
    }
}
