package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.merge.MergeInput;
import terrane.engine.merge.PlacedColumn;
import terrane.engine.merge.SeriesMerge;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The rows that several sources have of one series, merged as the table wants it:
/// `docs/formats/data-files.md`. A column is merged when it is first asked for.
final class MergedRun implements SeriesRun {
    private static final int PARTS_MAX = 8;

    private final List<SourceRows> sources;
    private final List<Column> columns;
    private final @Nullable ColumnValues[] merged;
    private final MergeInput[] inputs;
    private final SeriesMerge merge;
    private int partCount;

    /// @param sources the rows of the series, from the oldest to the newest source
    MergedRun(List<SourceRows> sources, List<Column> columns, MergeMode mode) throws IOException {
        this.sources = sources;
        this.columns = columns;
        this.merged = new ColumnValues[columns.size()];
        this.inputs = new MergeInput[sources.size()];
        for (int i = 0; i < inputs.length; i++) {
            inputs[i] = new MergeInput(sources.get(i).times(), sources.get(i).states());
        }
        this.merge = new SeriesMerge(inputs, mode);
    }

    /// Of a run with rows.
    long lastTime() {
        return merge.times()[to() - 1];
    }

    @Override
    public SeriesTable.View series() {
        return sources.getFirst().source().series();
    }

    @Override
    public int number() {
        return sources.getFirst().number();
    }

    @Override
    public int from() {
        return 0;
    }

    @Override
    public int to() {
        return merge.rowCount();
    }

    @Override
    public ColumnValues values(int column) throws IOException {
        var known = merged[column];
        if (known == null) {
            known = merge(column, 0, to());
            merged[column] = known;
        }
        return known;
    }

    /// Some of its rows, for which less must be copied.
    ///
    /// @return empty if so many parts were taken that the whole costs less
    Optional<SeriesRun> part(int from, int to) {
        return ++partCount > PARTS_MAX
                ? Optional.empty()
                : Optional.of(new Part(this, series(), number(), from, to - from));
    }

    private record Part(MergedRun whole, SeriesTable.View series, int number, int first, int to)
            implements SeriesRun {
        @Override
        public int from() {
            return 0;
        }

        @Override
        public ColumnValues values(int column) throws IOException {
            return whole.merge(column, first, first + to);
        }
    }

    private ColumnValues merge(int column, int from, int to) throws IOException {
        var field = columns.get(column);
        if (column == SeriesRequest.TIME) {
            long[] times = from == 0 ? merge.times() : Arrays.copyOfRange(merge.times(), from, to);
            return new Longs(field.id(), field.type(), Optional.empty(), times);
        }
        var placed = new PlacedColumn(field.id(), field.type(), to - from, merge.areShared());
        for (int i = 0; i < inputs.length; i++) {
            copy(i, column, from, to, placed);
        }
        return placed.values();
    }

    /// Copies what one source has for some places.
    private void copy(int input, int column, int from, int to, PlacedColumn into)
            throws IOException {
        var rows = sources.get(input);
        var spans = inputs[input];
        var source = rows.source();
        ColumnValues block = null;
        int blockEnd = 0;
        int shift = 0;
        for (int span = spans.firstBeyond(from);
                span < spans.spanCount() && spans.place(span) < to;
                span++) {
            int rowOfPlace = rows.from() + spans.row(span) - spans.place(span);
            int end = rowOfPlace + Math.min(to, spans.place(span) + spans.length(span));
            for (int row = rowOfPlace + Math.max(from, spans.place(span));
                    row < end;
                    row = blockEnd) {
                if (block == null || row >= blockEnd) {
                    blockEnd = source.blockEnd(row);
                    shift = source.place(row) - row;
                    block = source.values(column, row);
                }
                int count = Math.min(end, blockEnd) - row;
                into.copy(block, row + shift, row - rowOfPlace - from, count);
            }
        }
    }
}
