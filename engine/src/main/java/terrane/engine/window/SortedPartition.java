package terrane.engine.window;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.Windows;
import terrane.engine.merge.TimeRadixSort;

import java.util.List;

/// The rows of a partition in the order of a [Windows.Sorting], divided into the parts that no
/// frame leaves.
final class SortedPartition {
    private final int count;

    /// For each place the row that stands there; null if the rows stay in their order.
    private final int @Nullable [] order;

    /// For each row its place.
    private final int @Nullable [] places;

    private final FrameBounds parts;
    private final List<long[]> sortKeys;

    /// What frames count if not rows.
    private long @Nullable [] measures;

    /// Both lists are of [SortValues].
    ///
    /// @param partKeys have one value in a part
    /// @param sortKeys empty for the order of time
    SortedPartition(List<long[]> partKeys, List<long[]> sortKeys, int count) {
        this.count = count;
        this.sortKeys = sortKeys;
        int[] sorted = null;
        for (var keys : List.of(sortKeys, partKeys)) {
            for (long[] key : keys.reversed()) {
                sorted = sortBy(key, sorted);
            }
        }
        this.order = sorted;
        this.places = sorted == null ? null : inverse(sorted);
        this.parts = FrameBounds.ofChanges(changes(partKeys, sorted, count));
    }

    /// Rows with one value keep their order, so the keys come from the last to the first.
    private static int @Nullable [] sortBy(long[] key, int @Nullable [] before) {
        long[] values = inOrder(key, before);
        int sortedCount = 1;
        while (sortedCount < values.length && values[sortedCount - 1] <= values[sortedCount]) {
            sortedCount++;
        }
        if (sortedCount >= values.length) {
            return before;
        }
        int[] after = TimeRadixSort.order(values, values.length);
        for (int place = 0; before != null && place < after.length; place++) {
            after[place] = before[after[place]];
        }
        return after;
    }

    private static long[] inOrder(long[] values, int @Nullable [] order) {
        if (order == null) {
            return values;
        }
        long[] moved = new long[order.length];
        for (int place = 0; place < moved.length; place++) {
            moved[place] = values[order[place]];
        }
        return moved;
    }

    private static int[] inverse(int[] order) {
        int[] places = new int[order.length];
        for (int place = 0; place < order.length; place++) {
            places[order[place]] = place;
        }
        return places;
    }

    /// For each place whether a key has another value than in the place before.
    private static boolean[] changes(List<long[]> keys, int @Nullable [] order, int count) {
        boolean[] changes = new boolean[count];
        for (long[] key : keys) {
            long[] values = inOrder(key, order);
            for (int place = 1; place < count; place++) {
                changes[place] |= values[place] != values[place - 1];
            }
        }
        return changes;
    }

    /// The operands, the times and the result are in order of time.
    ColumnValues compute(Windows.Function function, List<ColumnValues> operands, long[] times) {
        var frame = function.frame();
        var frames = FrameBounds.of(frame, frame.isByTime() ? measures(times) : times, parts);
        var aggregates = new FrameAggregates(frames);
        int[] rows = order;
        if (rows == null || places == null) {
            return aggregates.compute(function, operands);
        }
        var sorted = operands.stream().map(values -> Columns.gather(values, rows)).toList();
        return Columns.gather(aggregates.compute(function, sorted), places);
    }

    private long[] measures(long[] times) {
        if (measures == null) {
            measures = sortKeys.isEmpty() ? inOrder(times, order) : peerNumbers();
        }
        return measures;
    }

    private long[] peerNumbers() {
        boolean[] changes = changes(sortKeys, order, count);
        long[] numbers = new long[count];
        for (int place = 1; place < count; place++) {
            numbers[place] = numbers[place - 1] + (changes[place] ? 1 : 0);
        }
        return numbers;
    }
}
