package terrane.engine.window;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.Windows;

import java.util.Arrays;
import java.util.Optional;

/// The value of a function over the rows of a partition that are no longer held, for frames without
/// a beginning. It counts as one more row before all others.
///
/// @param value has one row
record EarlierRows(Windows.Function function, ColumnValues value) {
    /// @param before for the rows before these; null if there were none
    /// @param count of the first values, at least 1
    static EarlierRows of(
            @Nullable EarlierRows before,
            Windows.Function function,
            ColumnValues values,
            int count) {
        int[] to = new int[count];
        Arrays.fill(to, count);
        var frames = new FrameBounds(new int[count], to);
        var first = Columns.gather(values, Columns.range(0, count));
        var all =
                before == null
                        ? new FrameAggregates(frames).compute(function, first)
                        : before.compute(frames, first);
        return new EarlierRows(function, Columns.firstRow(all));
    }

    /// The function for the rows that follow.
    ///
    /// @param frames within these rows
    ColumnValues compute(FrameBounds frames, ColumnValues values) {
        int count = frames.to().length;
        if (function.kind() == Windows.Kind.COUNT) {
            long[] counts =
                    ((ColumnValues.Longs) new FrameAggregates(frames).compute(function, values))
                            .values();
            long earlier = ((ColumnValues.Longs) value).values()[0];
            Arrays.setAll(counts, row -> counts[row] + earlier);
            return new ColumnValues.Longs(0, function.type(), Optional.empty(), counts);
        }
        int[] to = new int[count + 1];
        Arrays.setAll(to, row -> row == 0 ? 1 : frames.to()[row - 1] + 1);
        var longer = new FrameAggregates(new FrameBounds(new int[count + 1], to));
        return Columns.gather(
                longer.compute(function, Columns.prepend(value, values, count)),
                Columns.range(1, count + 1));
    }
}
