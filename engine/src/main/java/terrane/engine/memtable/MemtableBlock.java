package terrane.engine.memtable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.MergeMode;
import terrane.engine.mask.RankedBits;
import terrane.engine.mask.SparseColumn;
import terrane.engine.merge.PlacedColumn;
import terrane.engine.merge.RowPlaces;
import terrane.engine.parquet.FileColumn;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.stream.IntStream;

/// The rows of some records, sorted and merged as a data file has them: a query of few series finds
/// its rows without a look at the others. Immutable, for many threads.
public final class MemtableBlock {

    private static final long PAGE_BYTES = 1 << 20;

    private final int textPageRows;

    /// Where the rows of each series end; the series by their numbers in the memtable.
    private final int[] ends;

    /// For each row, in the order of the log, its place in this block, or [RowPlaces#HIDDEN].
    private final int[] places;

    private final boolean areShared;
    private final FieldRecords fields;

    /// By place; empty without deletes.
    private final byte[] states;

    /// By place, the series of a [#flat] block's rows; otherwise empty.
    private final int[] seriesOfRows;

    private MemtableBlock(MemtableBlock sorted, int[] seriesOfRows) {
        this.seriesOfRows = seriesOfRows;
        textPageRows = sorted.textPageRows;
        ends = new int[] {sorted.rowCount()};
        places = sorted.places;
        areShared = sorted.areShared;
        fields = sorted.fields;
        states = sorted.states;
    }

    public MemtableBlock(MemtableSnapshot records, MergeMode mode) {
        seriesOfRows = new int[0];
        int[] next = new int[records.series().count() + 1];
        places = new int[Math.toIntExact(records.rowCount())];
        fields = new FieldRecords(records.batchCount());
        int at = 0;
        for (var batch : records.batches()) {
            var record = records.columns(batch);
            fields.add(record.packed());
            int[] series = record.series();
            System.arraycopy(series, 0, places, at, series.length);
            at += series.length;
        }
        for (int series : places) {
            next[series + 1]++;
        }
        for (int series = 1; series < next.length; series++) {
            next[series] += next[series - 1];
        }
        for (int row = 0; row < places.length; row++) {
            places[row] = next[places[row]]++;
        }
        var merged = records.isUnique() ? null : merge(records, mode, next, places);
        ends = merged == null ? next : merged.seriesEnds();
        areShared = merged != null && merged.areShared();
        states = merged == null ? new byte[0] : merged.states();
        long bytes = records.batches().stream().mapToLong(batch -> batch.bytes().length).sum();
        textPageRows =
                Integer.highestOneBit(
                        Math.clamp(PAGE_BYTES * places.length / Math.max(1, bytes), 1, 1 << 20));
    }

    /// @param numbers of the rows, in the order of the log; they become their places
    private static RowPlaces merge(
            MemtableSnapshot records, MergeMode mode, int[] ends, int[] numbers) {
        var deletes = new BitSet();
        int at = 0;
        for (var batch : records.batches()) {
            if (batch.isDelete()) {
                Arrays.stream(numbers, at, at + batch.rowCount()).forEach(deletes::set);
            }
            at += batch.rowCount();
        }
        var merged =
                new RowPlaces(
                        ends,
                        times(records, numbers, numbers.length),
                        new RowPlaces.Deletes(deletes, _ -> true),
                        mode);
        merged.translate(numbers);
        return merged;
    }

    /// The same rows in the same order, as one series. It takes no memory for the memtable's other
    /// series.
    public MemtableBlock flat() {
        int[] numbers = new int[rowCount()];
        int series = 0;
        for (int row = 0; row < numbers.length; row++) {
            while (ends[series] <= row) {
                series++;
            }
            numbers[row] = series;
        }
        return new MemtableBlock(this, numbers);
    }

    /// Of a [#flat] block. Not to be changed.
    public int[] seriesOfRows() {
        return seriesOfRows;
    }

    public int rowCount() {
        return ends[ends.length - 1];
    }

    /// Whether all rows of a series are ordinary.
    public boolean isPlain(int series) {
        return states.length == 0
                || IntStream.range(firstRow(series), endRow(series))
                        .allMatch(row -> states[row] == FileColumn.ORDINARY);
    }

    /// What a file has in its column `__state`.
    public int state(int row) {
        return states.length == 0 ? FileColumn.ORDINARY : states[row];
    }

    /// @param series may be newer than the block
    public int firstRow(int series) {
        return series == 0 ? 0 : endRow(series - 1);
    }

    /// The row behind the series.
    public int endRow(int series) {
        return ends[Math.min(series, ends.length - 1)];
    }

    /// The times of all rows.
    ///
    /// @param records those of the block
    public long[] times(MemtableSnapshot records) {
        return times(records, places, rowCount());
    }

    private static long[] times(MemtableSnapshot records, int[] places, int rowCount) {
        long[] times = new long[rowCount];
        int at = 0;
        for (var batch : records.batches()) {
            long[] inLog = new long[batch.rowCount()];
            batch.packed().readTimes(inLog, 0);
            PlacedColumn.scatter(inLog, Arrays.copyOfRange(places, at, at + inLog.length), times);
            at += inLog.length;
        }
        return times;
    }

    /// So many rows have about a megabyte. A scan copies no more of their texts at a time.
    public int textPageRows() {
        return textPageRows;
    }

    /// @param records those of the block
    /// @return empty if the field is read as a [#column]
    public Optional<TextPlaces> longTexts(MemtableSnapshot records, StoredColumn column) {
        return TextPlaces.of(records, column, places, fields);
    }

    /// As [#column], for a field of which few rows have a value, before they are merged.
    ///
    /// @return empty for another field
    public Optional<SparseColumn> sparseColumn(MemtableSnapshot records, StoredColumn column) {
        if (!fields.isSparse(column)) {
            return Optional.empty();
        }
        var parts = fields.read(column, records::columnsAt, places);
        var rows = new RankedBits(PlacedValues.validity(parts, rowCount()), rowCount());
        var placed = new PlacedColumn(column.id(), column.type(), rows.count(), false);
        for (var part : parts) {
            part.move(rows::rank);
            placed.scatter(part.values(), part.places()); // a later one replaces an earlier one
        }
        return Optional.of(new SparseColumn(rows, placed.values()));
    }

    /// The values of a field, one for each row; empty if all are null.
    ///
    /// @param records those of the block
    public Optional<ColumnValues> column(MemtableSnapshot records, StoredColumn column) {
        var placed = new PlacedColumn(column.id(), column.type(), rowCount(), areShared);
        int at = 0;
        for (var batch : records.batches()) {
            placed.scatter(
                    records.columns(batch).column(column).orElse(null),
                    Arrays.copyOfRange(places, at, at + batch.rowCount()));
            at += batch.rowCount();
        }
        return placed.isAllNull() ? Optional.empty() : Optional.of(placed.values());
    }

    public long sizeBytes() {
        return 4L * (ends.length + places.length + seriesOfRows.length)
                + states.length
                + fields.sizeBytes();
    }
}
