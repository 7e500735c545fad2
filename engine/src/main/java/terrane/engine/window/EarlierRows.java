package terrane.engine.window;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.Windows;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// What a function keeps of the first rows of a partition, for frames without a beginning.
///
/// @param heldCount so many of these rows are still held, because other functions need them. The
///   operands may be wrong there
record EarlierRows(Windows.Function function, Optional<Summary> summary, int heldCount) {
    /// Stands for one or more rows.
    interface Summary {
        /// The function over these rows and the following ones.
        ///
        /// @param ends for each result, how many of the following rows count; ascending
        ColumnValues compute(List<ColumnValues> operands, int rowCount, int[] ends);
    }

    static EarlierRows none(Windows.Function function) {
        return new EarlierRows(function, Optional.empty(), 0);
    }

    /// @param operands in all rows that are held
    /// @param count of the first of these, which it will stand for
    /// @param forgotten so many of them will no longer be held
    EarlierRows upTo(List<ColumnValues> operands, int count, int forgotten) {
        if (count <= heldCount) {
            return new EarlierRows(function, summary, heldCount - forgotten);
        }
        Summary longer;
        if (function.kind() == Windows.Kind.SPREAD || function.second().isPresent()) {
            var before = summary.map(RunningSpread.class::cast).orElse(RunningSpread.EMPTY);
            longer = before.with(following(operands, count), count - heldCount);
        } else {
            var all = compute(FrameBounds.whole(count), operands);
            longer = new Value(function, Columns.firstRow(all));
        }
        return new EarlierRows(function, Optional.of(longer), count - forgotten);
    }

    /// @param frames within the rows that are held
    ColumnValues compute(FrameBounds frames, List<ColumnValues> operands) {
        if (summary.isEmpty()) {
            return new FrameAggregates(frames).compute(function, operands);
        }
        int[] ends = new int[frames.to().length];
        Arrays.setAll(ends, row -> Math.max(0, frames.to()[row] - heldCount));
        int rowCount = frames.rowCount();
        return summary.get().compute(following(operands, rowCount), rowCount - heldCount, ends);
    }

    private List<ColumnValues> following(List<ColumnValues> operands, int end) {
        return heldCount == 0
                ? operands
                : operands.stream()
                        .map(values -> Columns.gather(values, Columns.range(heldCount, end)))
                        .toList();
    }

    /// The function's own value. It counts as one more row before all others.
    private record Value(Windows.Function function, ColumnValues value) implements Summary {
        @Override
        public ColumnValues compute(List<ColumnValues> operands, int rowCount, int[] ends) {
            int[] starts = new int[ends.length];
            if (function.kind() == Windows.Kind.COUNT) {
                var frames = new FrameAggregates(new FrameBounds(starts, ends, rowCount));
                long[] counts = ((ColumnValues.Longs) frames.compute(function, operands)).values();
                long earlier = ((ColumnValues.Longs) value).values()[0];
                Arrays.setAll(counts, row -> counts[row] + earlier);
                return new ColumnValues.Longs(0, function.type(), Optional.empty(), counts);
            }
            int[] later = Arrays.stream(ends).map(end -> end + 1).toArray();
            return new FrameAggregates(new FrameBounds(starts, later, rowCount + 1))
                    .compute(
                            function,
                            List.of(Columns.prepend(value, operands.getFirst(), rowCount)));
        }
    }
}
