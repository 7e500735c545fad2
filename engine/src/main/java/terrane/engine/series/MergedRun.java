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
    private final long[] times;

    /// For each row the place behind its last version.
    private final int[] ends;

    private int rowCount;

    /// Of each version the source and the row there; the versions of a row from the oldest to the
    /// newest.
    private final int[] sourceOf;

    private final int[] rowOf;
    private int versionCount;

    /// @param sources the rows of the series, from the oldest to the newest source
    MergedRun(List<SourceRows> sources, List<Column> columns, MergeMode mode) throws IOException {
        this.sources = sources;
        this.columns = columns;
        this.mode = mode;
        this.merged = new ColumnValues[columns.size()];
        var cursors = new Cursor[sources.size()];
        int total = 0;
        for (int i = 0; i < cursors.length; i++) {
            cursors[i] = new Cursor(i, sources.get(i));
            total += cursors[i].times.length;
        }
        this.times = new long[total];
        this.ends = new int[total];
        this.sourceOf = new int[total];
        this.rowOf = new int[total];
        merge(cursors);
    }

    /// The rows of a source that are not merged yet.
    private static final class Cursor {
        final int source;
        final SourceRows rows;
        final long[] times;
        final boolean isPlain;
        int next;

        Cursor(int source, SourceRows rows) throws IOException {
            this.source = source;
            this.rows = rows;
            this.times = rows.times();
            this.isPlain = rows.isPlain();
        }

        boolean hasNext() {
            return next < times.length;
        }

        long time() {
            return times[next];
        }
    }

    /// Mostly only one or two of many sources have rows around a time, so it merges in stretches in
    /// which no further source begins.
    private void merge(Cursor[] cursors) throws IOException {
        var active = new Cursor[cursors.length];
        for (long from = Long.MIN_VALUE, to = from; to < Long.MAX_VALUE; from = to + 1) {
            to = Long.MAX_VALUE;
            int count = 0;
            for (var cursor : cursors) {
                if (cursor.hasNext() && cursor.times[0] <= from) {
                    active[count++] = cursor;
                } else if (cursor.hasNext()) {
                    to = Math.min(to, cursor.times[0] - 1);
                }
            }
            mergeStretch(active, count, to);
        }
    }

    /// @param to the last time that is merged
    private void mergeStretch(Cursor[] cursors, int count, long to) throws IOException {
        while (true) {
            long time = Long.MAX_VALUE;
            boolean hasRows = false;
            for (int i = 0; i < count; i++) {
                if (cursors[i].hasNext()) {
                    time = Math.min(time, cursors[i].time());
                    hasRows = true;
                }
            }
            if (!hasRows || time > to) {
                return;
            }
            int first = versionCount;
            for (int i = 0; i < count; i++) {
                while (cursors[i].hasNext() && cursors[i].time() == time) {
                    first = addVersion(cursors[i], first, time);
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
    private int addVersion(Cursor cursor, int first, long time) throws IOException {
        int row = cursor.rows.from() + cursor.next++;
        int state = cursor.isPlain ? FileColumn.ORDINARY : cursor.rows.source().state(row);
        if (state != FileColumn.ORDINARY || mode == MergeMode.LAST_ROW) {
            versionCount = first; // older versions are hidden
        }
        if (state == FileColumn.DELETED) {
            return first;
        }
        sourceOf[versionCount] = cursor.source;
        rowOf[versionCount++] = row;
        if (mode == MergeMode.APPEND) {
            addRow(time);
            return versionCount;
        }
        return first;
    }

    private void addRow(long time) {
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

    /// Takes the newest value of each row that is not null. It first collects the values of all
    /// versions, source by source, because a source yields many at once much faster.
    private ColumnValues merge(int column) throws IOException {
        var collected = new ValueCollector(columns.get(column));
        int[] placeOf = new int[versionCount];
        int[] rows = new int[versionCount];
        int[] starts = placeBySource(placeOf, rows);
        for (int i = 0; i < sources.size(); i++) {
            collect(
                    sources.get(i).source(),
                    column,
                    Arrays.copyOfRange(rows, starts[i], starts[i + 1]),
                    collected);
        }
        var all = collected.values();
        int[] chosen = new int[rowCount];
        int first = 0;
        for (int row = 0; row < rowCount; row++) {
            int version = ends[row] - 1;
            while (version > first && all.isNull(placeOf[version])) {
                version--;
            }
            chosen[row] = placeOf[version];
            first = ends[row];
        }
        return collected.ordered(chosen).values();
    }

    /// Orders the versions by their sources.
    ///
    /// @param placeOf gets the place of each version
    /// @param rows gets the row in the source for each place
    /// @return the first place of each source, and the end
    private int[] placeBySource(int[] placeOf, int[] rows) {
        int[] starts = new int[sources.size() + 1];
        for (int version = 0; version < versionCount; version++) {
            starts[sourceOf[version] + 1]++;
        }
        for (int i = 1; i < starts.length; i++) {
            starts[i] += starts[i - 1];
        }
        int[] next = starts.clone();
        for (int version = 0; version < versionCount; version++) {
            placeOf[version] = next[sourceOf[version]]++;
            rows[placeOf[version]] = rowOf[version];
        }
        return starts;
    }

    /// @param rows ascending; they are overwritten
    private static void collect(SeriesSource source, int column, int[] rows, ValueCollector into)
            throws IOException {
        for (int at = 0; at < rows.length; ) {
            int first = rows[at];
            int end = source.blockEnd(first);
            int shift = source.place(first) - first;
            int count = 0;
            for (; at < rows.length && rows[at] < end; at++) {
                rows[count++] = rows[at] + shift;
            }
            into.add(source.values(column, first), rows, count);
        }
    }
}
