package terrane.engine.memtable;

import terrane.core.Invariant;
import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType.Physical;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/// The rows of some records, by series and time, as a data file has them: a query of few series
/// finds its rows without a look at the others. Immutable, for many threads.
public final class MemtableBlock {
    private static final byte[] NOTHING = new byte[0];

    private static final long PAGE_BYTES = 1 << 20;

    private final int textPageRows;

    /// Where the rows of each series end; the series by their numbers in the memtable.
    private final int[] ends;

    /// For each row, in the order of the log, its place in this block.
    private final int[] places;

    /// @param records that [need no merge][MemtableSnapshot#needsNoMerge]
    public MemtableBlock(MemtableSnapshot records) {
        Invariant.check(records.needsNoMerge(), "a block of rows that must be merged");
        int[] next = new int[records.series().count() + 1];
        places = new int[Math.toIntExact(records.rowCount())];
        int at = 0;
        for (var batch : records.batches()) {
            int[] series = new BatchColumns(batch, batch.packed(), records.series()).series();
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
        ends = next;
        long bytes = records.batches().stream().mapToLong(batch -> batch.bytes().length).sum();
        textPageRows =
                Integer.highestOneBit(
                        Math.clamp(PAGE_BYTES * places.length / Math.max(1, bytes), 1, 1 << 20));
        if (!records.isUnique()) {
            sortByTime(times(records));
        }
    }

    /// Rows with equal times stay in the order of the log.
    ///
    /// @param times by the places so far
    private void sortByTime(long[] times) {
        int[] order = IntStream.range(0, places.length).toArray();
        var sort = new TimeSort(order, times);
        for (int series = 0; series < ends.length; series++) {
            sort.sort(firstRow(series), endRow(series));
        }
        int[] moved = new int[order.length];
        for (int place = 0; place < order.length; place++) {
            moved[order[place]] = place;
        }
        Arrays.setAll(places, row -> moved[places[row]]);
    }

    public int rowCount() {
        return places.length;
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
        long[] times = new long[places.length];
        int at = 0;
        for (var batch : records.batches()) {
            long[] inLog = new long[batch.rowCount()];
            batch.packed().readTimes(inLog, 0);
            for (long time : inLog) {
                times[places[at++]] = time;
            }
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
        return TextPlaces.of(records, column, places);
    }

    /// The values of a field, one for each row; empty if all are null.
    ///
    /// @param records those of the block
    public Optional<ColumnValues> column(MemtableSnapshot records, StoredColumn column) {
        var physical = column.type().physical();
        long[] validity = new long[(places.length + 63) >> 6];
        Arrays.fill(validity, -1L);
        long[] longs = new long[physical == Physical.LONG ? places.length : 0];
        double[] doubles = new double[physical == Physical.DOUBLE ? places.length : 0];
        byte[][] texts = new byte[physical == Physical.BYTES ? places.length : 0][];
        Arrays.fill(texts, NOTHING);
        int present = 0;
        int at = 0;
        for (var batch : records.batches()) {
            int rows = batch.rowCount();
            var values = new BatchColumns(batch, batch.packed(), records.series()).column(column);
            present += rows - markNulls(validity, values, at, rows);
            if (values.isPresent()) {
                switch (values.get()) {
                    case ColumnValues.Longs from -> scatter(from.values(), at, rows, longs);
                    case ColumnValues.Doubles from -> scatter(from.values(), at, rows, doubles);
                    case ColumnValues.Bytes from -> scatter(from, at, rows, texts);
                }
            }
            at += rows;
        }
        if (present == 0) {
            return Optional.empty();
        }
        validity[validity.length - 1] &= -1L >>> (-places.length & 63);
        var valid = present == places.length ? Optional.<long[]>empty() : Optional.of(validity);
        return Optional.of(
                switch (physical) {
                    case LONG -> new ColumnValues.Longs(column.id(), column.type(), valid, longs);
                    case DOUBLE ->
                            new ColumnValues.Doubles(column.id(), column.type(), valid, doubles);
                    case BYTES -> {
                        int[] codes = new int[places.length];
                        Arrays.setAll(codes, i -> i);
                        yield new ColumnValues.Bytes(
                                column.id(), column.type(), valid, texts, codes);
                    }
                });
    }

    private void scatter(long[] from, int at, int rows, long[] to) {
        for (int row = 0; row < rows; row++) {
            to[places[at + row]] = from[row];
        }
    }

    private void scatter(double[] from, int at, int rows, double[] to) {
        for (int row = 0; row < rows; row++) {
            to[places[at + row]] = from[row];
        }
    }

    private void scatter(ColumnValues.Bytes from, int at, int rows, byte[][] to) {
        for (int row = 0; row < rows; row++) {
            if (!from.isNull(row)) {
                to[places[at + row]] = from.dictionary()[from.codes()[row]];
            }
        }
    }

    /// @return how many rows have no value
    private int markNulls(long[] validity, Optional<ColumnValues> values, int at, int rows) {
        if (values.isPresent() && values.get().validity().isEmpty()) {
            return 0;
        }
        int nulls = 0;
        for (int row = 0; row < rows; row++) {
            if (values.isEmpty() || values.get().isNull(row)) {
                int place = places[at + row];
                validity[place >> 6] &= ~(1L << place);
                nulls++;
            }
        }
        return nulls;
    }

    public long sizeBytes() {
        return 4L * (ends.length + places.length);
    }
}
