package terrane.engine.window;

import terrane.core.rows.ColumnValues;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Turns a key into integers that compare as its values do in DuckDB.
final class SortValues {
    private SortValues() {}

    /// @return an array with one for each row. If a row is null, one more comes before it
    static List<long[]> of(
            ColumnValues values, int count, boolean isDescending, boolean hasNullsFirst) {
        long[] numbers =
                switch (values) {
                    case ColumnValues.Longs longs -> Arrays.copyOf(longs.values(), count);
                    case ColumnValues.Doubles doubles -> ofReals(doubles.values(), count);
                    case ColumnValues.Bytes texts -> ofTexts(texts, count);
                };
        for (int row = 0; isDescending && row < count; row++) {
            numbers[row] = ~numbers[row];
        }
        if (values.validity().isEmpty()) {
            return List.of(numbers);
        }
        long[] nulls = new long[count];
        for (int row = 0; row < count; row++) {
            if (values.isNull(row)) {
                nulls[row] = hasNullsFirst ? -1 : 1;
                numbers[row] = 0;
            }
        }
        return List.of(nulls, numbers);
    }

    /// The two zeros are equal. So are all NaNs, and they are the greatest.
    private static long[] ofReals(double[] values, int count) {
        long[] numbers = new long[count];
        for (int row = 0; row < count; row++) {
            long bits = Double.doubleToLongBits(values[row] + 0.0);
            numbers[row] = bits ^ ((bits >> 63) & Long.MAX_VALUE);
        }
        return numbers;
    }

    /// The dictionary may have the texts of many partitions, and some of them twice.
    private static long[] ofTexts(ColumnValues.Bytes texts, int count) {
        int[] codes = usedCodes(texts, count);
        byte[][] all = texts.dictionary();
        Comparator<Integer> byText = (a, b) -> Arrays.compareUnsigned(all[codes[a]], all[codes[b]]);
        var sorted = IntStream.range(0, codes.length).boxed().sorted(byText).toList();
        int[] ranks = new int[codes.length];
        for (int i = 1; i < ranks.length; i++) {
            int step = byText.compare(sorted.get(i - 1), sorted.get(i)) == 0 ? 0 : 1;
            ranks[sorted.get(i)] = ranks[sorted.get(i - 1)] + step;
        }
        long[] numbers = new long[count];
        for (int row = 0; row < count; row++) {
            numbers[row] =
                    texts.isNull(row) ? 0 : ranks[Arrays.binarySearch(codes, texts.codes()[row])];
        }
        return numbers;
    }

    /// Ascending, and each once.
    private static int[] usedCodes(ColumnValues.Bytes texts, int count) {
        int[] codes = new int[count];
        int present = 0;
        for (int row = 0; row < count; row++) {
            codes[present] = texts.codes()[row];
            present += texts.isNull(row) ? 0 : 1;
        }
        Arrays.sort(codes, 0, present);
        int distinct = 0;
        for (int i = 0; i < present; i++) {
            if (i == 0 || codes[i] != codes[distinct - 1]) {
                codes[distinct++] = codes[i];
            }
        }
        return Arrays.copyOf(codes, distinct);
    }
}
