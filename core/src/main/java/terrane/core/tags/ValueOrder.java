package terrane.core.tags;

import java.util.stream.IntStream;

/// Sorts values by their bytes, without an object for each.
public final class ValueOrder {
    private ValueOrder() {}

    /// The codes in the order of their values. Sorted ones take one comparison each.
    public static int[] of(ValueList values) {
        int[] codes = IntStream.range(0, values.count()).toArray();
        sort(values, codes, 0, codes.length, new int[codes.length / 2]);
        return codes;
    }

    /// @param order as from [#of]
    /// @return by 1 more than a code, 1 more than its place in the order; 0 by 0, for null
    public static int[] ranks(int[] order) {
        int[] ranks = new int[order.length + 1];
        for (int i = 0; i < order.length; i++) {
            ranks[order[i] + 1] = i + 1;
        }
        return ranks;
    }

    private static void sort(ValueList values, int[] codes, int from, int to, int[] spare) {
        if (to - from < 2) {
            return;
        }
        int middle = (from + to) >>> 1;
        sort(values, codes, from, middle, spare);
        sort(values, codes, middle, to, spare);
        if (values.compare(codes[middle - 1], codes[middle]) <= 0) {
            return;
        }
        System.arraycopy(codes, from, spare, 0, middle - from);
        int left = 0;
        int right = middle;
        for (int at = from; at < right; at++) {
            boolean isLeft = right == to || values.compare(spare[left], codes[right]) <= 0;
            codes[at] = isLeft ? spare[left++] : codes[right++];
        }
    }
}
