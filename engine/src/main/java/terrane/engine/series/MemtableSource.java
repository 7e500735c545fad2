package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.scan.Cells;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.engine.memtable.BatchColumns;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.RecordRows;
import terrane.engine.memtable.SeriesSet;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.merge.TimeSort;
import terrane.engine.parquet.FileColumn;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/// Some rows of a memtable, sorted when it is made. Rows with equal tags and times stay in the
/// order of the log. A column is decoded for all of them at once, or in blocks if the columns are
/// many.
final class MemtableSource implements SeriesSource {
    private static final int WIDE_BLOCK_ROWS = 1 << 14;

    private final SeriesTable.View series;
    private final List<Column> columns;
    private final int blockRows;
    private final List<List<RecordRows>> blocks;

    /// By column, the block that was asked for last, and its number.
    private final @Nullable ColumnValues[] decoded;

    private final int[] decodedBlocks;

    /// The row behind each series.
    private final int[] ends;

    private long[] times = new long[256];

    /// Rows that delete others.
    private final BitSet deletes = new BitSet();

    /// The series with a time that stands twice, or with a delete.
    private final BitSet mixed = new BitSet();

    private int rowCount;

    /// The rows that a source has.
    ///
    /// @param conditions all must hold; null if a row that fails them may hide another version
    record Wanted(TimeRange range, SeriesSet series, @Nullable RowConditions conditions) {
        private int[] rows(BatchColumns record) {
            int[] rows = record.rows(series);
            return conditions == null ? rows : conditions.narrow(record, rows);
        }
    }

    MemtableSource(MemtableSnapshot memtable, List<Column> columns, Wanted wanted) {
        this(memtable.series(), memtable.batches(wanted.range(), wanted.series()), columns, wanted);
    }

    /// @param records some of the memtable whose series these are
    MemtableSource(
            SeriesTable.View series,
            List<BatchColumns> records,
            List<Column> columns,
            Wanted wanted) {
        this(series, records, columns, wanted, IntUnaryOperator.identity());
    }

    /// @param series some of the memtable's, among them all that are wanted
    /// @param numberOf a series among `series`, for its number in the memtable
    MemtableSource(
            SeriesTable.View series,
            List<BatchColumns> records,
            List<Column> columns,
            Wanted wanted,
            IntUnaryOperator numberOf) {
        this.series = series;
        this.columns = columns;
        this.decoded = new ColumnValues[columns.size()];
        this.decodedBlocks = new int[columns.size()];
        this.ends = new int[series.count()];
        var parts = new ArrayList<RecordRows>();
        int[] seriesOfRow = new int[times.length];
        for (var record : records) {
            int[] rows = wanted.rows(record);
            if (rows.length == 0) {
                continue;
            }
            long[] recordTimes = record.times(rows);
            int[] numbers = record.series(rows);
            if (rowCount + rows.length > times.length) {
                times = Arrays.copyOf(times, 2 * (rowCount + rows.length));
                seriesOfRow = Arrays.copyOf(seriesOfRow, times.length);
            }
            int count = 0;
            for (int i = 0; i < rows.length; i++) {
                if (wanted.range().contains(recordTimes[i])) {
                    times[rowCount + count] = recordTimes[i];
                    int number = numberOf.applyAsInt(numbers[i]);
                    seriesOfRow[rowCount + count] = number;
                    ends[number]++;
                    rows[count++] = rows[i];
                }
            }
            if (count > 0) {
                parts.add(new RecordRows(record, Arrays.copyOf(rows, count), new int[count]));
            }
            if (record.isDelete()) {
                deletes.set(rowCount, rowCount + count);
            }
            rowCount += count;
        }
        int[] places = sort(seriesOfRow);
        int first = 0;
        for (var part : parts) {
            System.arraycopy(places, first, part.places(), 0, part.rows().length);
            first += part.rows().length;
        }
        this.blockRows =
                Cells.areMany(columns.size())
                        ? Cells.rows(WIDE_BLOCK_ROWS, columns.size())
                        : Math.max(1, rowCount);
        this.blocks = RecordRows.blocks(parts, rowCount, blockRows);
    }

    /// Sorts the times, and finds the place of each row.
    private int[] sort(int[] seriesOfRow) {
        int[] next = new int[ends.length];
        for (int i = 1; i < ends.length; i++) {
            next[i] = ends[i - 1];
            ends[i] += ends[i - 1];
        }
        int[] order = new int[rowCount];
        for (int row = 0; row < rowCount; row++) {
            order[next[seriesOfRow[row]]++] = row;
        }
        var sort = new TimeSort(order, times);
        for (int number = 0; number < ends.length; number++) {
            sort.sort(firstRow(number), ends[number]);
        }
        int[] placeOfRow = new int[rowCount];
        long[] sorted = new long[rowCount];
        var deleted = new BitSet();
        for (int place = 0; place < rowCount; place++) {
            placeOfRow[order[place]] = place;
            sorted[place] = times[order[place]];
            deleted.set(place, deletes.get(order[place]));
        }
        deletes.clear();
        deletes.or(deleted);
        times = sorted;
        for (int number = 0; number < ends.length; number++) {
            for (int row = firstRow(number); row < ends[number]; row++) {
                boolean isTwice = row > firstRow(number) && times[row] == times[row - 1];
                if (isTwice || deletes.get(row)) {
                    mixed.set(number);
                }
            }
        }
        return placeOfRow;
    }

    @Override
    public SeriesTable.View series() {
        return series;
    }

    @Override
    public int firstRow(int number) {
        return number == 0 ? 0 : ends[number - 1];
    }

    @Override
    public int endRow(int number) {
        return ends[number];
    }

    @Override
    public boolean isPlain(int number) {
        return !mixed.get(number);
    }

    @Override
    public long time(int row) {
        return times[row];
    }

    @Override
    public int state(int row) {
        return deletes.get(row) ? FileColumn.DELETED : FileColumn.ORDINARY;
    }

    @Override
    public int blockEnd(int row) {
        return Math.min(rowCount, row - place(row) + blockRows);
    }

    @Override
    public int place(int row) {
        return row % blockRows;
    }

    @Override
    public ColumnValues values(int column, int row) {
        var known = decoded[column];
        int block = row / blockRows;
        if (known == null || decodedBlocks[column] != block) {
            known = decode(column, block * blockRows, blockEnd(row));
            decoded[column] = known;
            decodedBlocks[column] = block;
        }
        return known;
    }

    private ColumnValues decode(int place, int from, int to) {
        var column = columns.get(place);
        if (place == SeriesRequest.TIME) {
            return new Longs(
                    column.id(),
                    column.type(),
                    Optional.empty(),
                    from == 0 ? times : Arrays.copyOfRange(times, from, to));
        }
        return RecordRows.column(
                blocks.get(from / blockRows),
                StoredColumn.of(column),
                to - from,
                Cells.areMany(columns.size()));
    }

    @Override
    public void close() {
        // A memtable has nothing to close.
    }
}
