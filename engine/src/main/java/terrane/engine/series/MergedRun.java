package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.parquet.FileColumn;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The rows that several sources have of one series, merged as the table wants it:
/// `docs/formats/data-files.md`. A column is merged when it is first asked for.
final class MergedRun implements SeriesRun {
    private final List<SourceRows> sources;
    private final List<Column> columns;
    private final MergeMode mode;
    private final @Nullable ColumnValues[] merged;
    private long[] times = new long[64];

    /// For each row the place behind its last version.
    private int[] ends = new int[64];

    private int rowCount;

    /// Of each version the source and the row there; the versions of a row from the oldest to the
    /// newest.
    private int[] sourceOf = new int[64];

    private int[] rowOf = new int[64];
    private int versionCount;

    /// @param sources the rows of the series, from the oldest to the newest source
    MergedRun(List<SourceRows> sources, List<Column> columns, MergeMode mode) throws IOException {
        this.sources = sources;
        this.columns = columns;
        this.mode = mode;
        this.merged = new ColumnValues[columns.size()];
        merge();
    }

    private void merge() throws IOException {
        int[] next = sources.stream().mapToInt(SourceRows::from).toArray();
        long[] nextTimes = new long[next.length];
        int left = 0;
        for (int i = 0; i < next.length; i++) {
            nextTimes[i] = sources.get(i).firstTime();
            left += sources.get(i).to() - next[i];
        }
        while (left > 0) {
            long time = Long.MAX_VALUE;
            for (long each : nextTimes) {
                time = Math.min(time, each);
            }
            int first = versionCount;
            for (int i = 0; i < next.length; i++) {
                var rows = sources.get(i);
                while (next[i] < rows.to() && nextTimes[i] == time) {
                    first = addVersion(i, next[i]++, first, time);
                    left--;
                    nextTimes[i] =
                            next[i] < rows.to() ? rows.source().time(next[i]) : Long.MAX_VALUE;
                }
            }
            if (versionCount > first) {
                addRow(time);
            }
        }
    }

    /// Adds a version of the next row, unless it is a delete.
    ///
    /// @param first the oldest version of this row
    /// @return the first version of the next row, which is another one in append mode only
    private int addVersion(int source, int row, int first, long time) throws IOException {
        int state = sources.get(source).source().state(row);
        if (state != FileColumn.ORDINARY || mode == MergeMode.LAST_ROW) {
            versionCount = first; // older versions are hidden
        }
        if (state == FileColumn.DELETED) {
            return first;
        }
        if (versionCount == rowOf.length) {
            rowOf = Arrays.copyOf(rowOf, 2 * versionCount);
            sourceOf = Arrays.copyOf(sourceOf, 2 * versionCount);
        }
        sourceOf[versionCount] = source;
        rowOf[versionCount++] = row;
        if (mode == MergeMode.APPEND) {
            addRow(time);
            return versionCount;
        }
        return first;
    }

    private void addRow(long time) {
        if (rowCount == times.length) {
            times = Arrays.copyOf(times, 2 * rowCount);
            ends = Arrays.copyOf(ends, 2 * rowCount);
        }
        times[rowCount] = time;
        ends[rowCount++] = versionCount;
    }

    /// Of a run with rows.
    long lastTime() {
        return times[rowCount - 1];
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
        return rowCount;
    }

    @Override
    public ColumnValues values(int column) throws IOException {
        var known = merged[column];
        if (known == null) {
            var type = columns.get(column);
            known =
                    column == SeriesRequest.TIME
                            ? new Longs(type.id(), type.type(), Optional.empty(), times)
                            : merge(column);
            merged[column] = known;
        }
        return known;
    }

    /// Takes the newest value of each row that is not null.
    private ColumnValues merge(int column) throws IOException {
        var collected = new ValueCollector(columns.get(column));
        int[] place = new int[1];
        int first = 0;
        for (int row = 0; row < rowCount; row++) {
            int version = ends[row];
            boolean isFound = false;
            while (!isFound && --version >= first) {
                var source = sources.get(sourceOf[version]).source();
                var values = source.values(column, rowOf[version]);
                place[0] = source.place(rowOf[version]);
                isFound = !values.isNull(place[0]);
                if (isFound) {
                    collected.add(values, place, 1);
                }
            }
            if (!isFound) {
                collected.addNulls(1);
            }
            first = ends[row];
        }
        return collected.values();
    }
}
