package terrane.engine.series;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.engine.merge.TimeRadixSort;
import terrane.engine.text.WordSearch;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/// Reads rows in order of time: sorts those of one slice after the other, and ends when it has as
/// many as are wanted.
public final class RowsByTime {
    /// Sorted at once. If a slice has more, it is divided.
    private static final int ROWS_MAX = 1 << 17;

    /// The same for the texts of their fields, and for their cells.
    private static final long BYTES_MAX = HeapLimit.of(256L << 20, 16);

    private static final long TIED_CELL_BYTES_MAX = HeapLimit.of(Long.MAX_VALUE, 6);

    /// So few rows are the newest ones of a dashboard, which asks for them again.
    private static final int FEW_ROWS = 1_024;

    /// The first slice of a query for few rows has so many times as many of memtables, and each
    /// further slice so many times more.
    private static final int GROWTH = 8;

    /// A slice without a wanted row counts as if it had this part of one.
    private static final double FOUND_MIN = 0.25;

    private final SeriesRequest request;
    private final FileCaches files;
    private final Deque<SeriesSlice> slices;
    private final boolean isDescending;

    /// The wanted columns, then the time index.
    private final List<Column> columns;

    private final int rowsMax;
    private long left;

    /// About how many rows of memtables the next slice may have.
    private long rowsInMemory;

    /// How many rows of files, of all series, come to one that the query finds; a guess from the
    /// last slice.
    private double rowsForOne = 1;

    /// How many rows of files the last slice was narrowed to; 0 if it was not. It may have none,
    /// where only memtables reach, and the next one must still be longer.
    private double plannedRows;

    /// @param slices in the order of the result
    /// @param limit how many rows are wanted at most
    public RowsByTime(
            SeriesRequest request,
            List<Column> columns,
            List<SeriesSlice> slices,
            boolean isDescending,
            long limit,
            FileCaches files) {
        this.request = request;
        this.columns = new ArrayList<>(columns);
        this.columns.add(request.schema().timeIndex());
        this.slices = new ArrayDeque<>(slices);
        this.isDescending = isDescending;
        this.rowsMax = (int) Math.min(ROWS_MAX, BYTES_MAX / Long.BYTES / this.columns.size());
        this.left = limit;
        this.rowsInMemory =
                limit <= FEW_ROWS
                        ? GROWTH * Math.max(limit, GROWTH)
                        : Math.min(2 * Math.min(limit, ROWS_MAX), memtableRowsMax());
        this.files = files;
    }

    /// The slices that are given already fit the limit for few columns.
    private long memtableRowsMax() {
        return rowsMax < ROWS_MAX ? rowsMax / 2 : ROWS_MAX;
    }

    public boolean isAtEnd() {
        return left == 0 || slices.isEmpty();
    }

    /// The next rows, column by column; none if the slice had none or was divided.
    ///
    /// @param rowsRead how many rows were read to find them
    public record Part(List<ColumnValues> columns, int rowCount, long rowsRead) {}

    public Part next() throws IOException {
        var slice = narrowFiles(nextSlice());
        var rows = new RowCollector(request, columns);
        var wanted = slice.times();
        long rowsRead = 0;
        boolean isFew = left <= FEW_ROWS;
        long heldMax = 2 * Math.min(left, rowsMax / 2);
        try (var scan = new SeriesScan(request, List.of(slice), files, isFew)) {
            // No time is wanted any more once enough rows have the slice's very first or last.
            for (var run = scan.next(); run.isPresent() && !wanted.isEmpty(); run = scan.next()) {
                rowsRead += run.get().to() - run.get().from();
                if (wanted.equals(slice.times())) {
                    rows.add(run.get());
                } else {
                    rows.add(run.get(), wanted);
                }
                if (rows.count() > heldMax) {
                    if (left > rowsMax / 2 && divide(slice, rows)) {
                        return new Part(List.of(), 0, rowsRead);
                    }
                    wanted = keepFirst(rows, wanted);
                    checkSize(rows.cellBytes(rows.count()), TIED_CELL_BYTES_MAX, "too many cells");
                    heldMax = Math.max(heldMax, rows.count() + rows.count() / 4L);
                }
                if (rows.textBytes() > BYTES_MAX && divideForTexts(slice, rows)) {
                    return new Part(List.of(), 0, rowsRead);
                }
            }
        }
        var _ = keepFirst(rows, wanted);
        left -= rows.count();
        rowsForOne =
                Math.max(
                        1,
                        Math.max(plannedRows, slice.guessFileRows())
                                / Math.max(FOUND_MIN, rows.count()));
        return new Part(rows.values().subList(0, columns.size() - 1), rows.count(), rowsRead);
    }

    /// Rows of memtables are sorted before the first is read, so a small limit begins with few.
    private SeriesSlice nextSlice() {
        var slice = slices.removeFirst();
        if (rowsInMemory >= ROWS_MAX) {
            return slice;
        }
        var cuts = slice.cuts((int) rowsInMemory);
        if (cuts.isEmpty()) {
            return slice;
        }
        rowsInMemory = Math.min(GROWTH * rowsInMemory, memtableRowsMax());
        long cut = isDescending ? cuts.getLast() : cuts.getFirst();
        putBackParts(slice, cut);
        return slices.removeFirst();
    }

    /// Files are sorted by series, so any of their rows could be among the first. A slice with
    /// about twice as many as are wanted spares reading the others. A search for words would ask
    /// its filters again for each.
    private SeriesSlice narrowFiles(SeriesSlice slice) {
        double wanted = rowsForOne * Math.min(2.0 * Math.max(left, GROWTH), 0.75 * rowsMax);
        plannedRows = 0;
        double share = wanted / slice.guessFileRows();
        var times = slice.times();
        long length = (long) (share * ((double) times.to() - times.from()));
        if (share > 0.5 || times.from() == times.to() || searchesWords()) {
            return slice;
        }
        plannedRows = wanted;
        long cut = isDescending ? times.to() - length : times.from() + length + 1;
        putBackParts(slice, Math.clamp(cut, times.from() + 1, times.to()));
        return slices.removeFirst();
    }

    private boolean searchesWords() {
        return request.rowConditions().stream()
                .anyMatch(each -> WordSearch.of(each, request.schema()).isPresent());
    }

    /// @param cut the first time of the newer part
    private void putBackParts(SeriesSlice slice, long cut) {
        var older = slice.part(new TimeRange(slice.times().from(), cut - 1));
        var newer = slice.part(new TimeRange(cut, slice.times().to()));
        slices.addFirst(isDescending ? older : newer);
        slices.addFirst(isDescending ? newer : older);
    }

    private static long[] times(RowCollector rows) {
        return ((ColumnValues.Longs) rows.lastColumn()).values();
    }

    /// @return false if all rows have one time
    private boolean divide(SeriesSlice slice, RowCollector rows) {
        long[] sorted = Arrays.copyOf(times(rows), rows.count());
        Arrays.sort(sorted);
        if (sorted[0] == sorted[sorted.length - 1]) {
            return false;
        }
        putBackParts(slice, Math.max(sorted[sorted.length / 2], sorted[0] + 1));
        return true;
    }

    private boolean divideForTexts(SeriesSlice slice, RowCollector rows) {
        if (divide(slice, rows)) {
            return true;
        }
        checkSize(rows.textBytes(), 2 * BYTES_MAX, "too much text");
        return false;
    }

    /// Rows that have one time cannot be divided, and may take more.
    private static void checkSize(long bytes, long bytesMax, String what) {
        if (bytes > bytesMax) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "rows with one time have %s to be sorted; leave out ORDER BY, or"
                            + " give the datanode more heap: limit_bytes=%d",
                    what,
                    bytesMax);
        }
    }

    /// Sorts the rows and keeps as many as are wanted. Those of one time stay in their order in
    /// both directions, so that pages with different offsets fit together.
    ///
    /// @return the times of rows that could still come before the last of them
    private TimeRange keepFirst(RowCollector rows, TimeRange wanted) {
        int count = rows.count();
        long[] times = times(rows);
        long[] ranks =
                isDescending ? Arrays.stream(times, 0, count).map(time -> ~time).toArray() : times;
        int kept = (int) Math.min(left, count);
        int[] first = Arrays.copyOf(TimeRadixSort.order(ranks, count), kept);
        long last = kept == 0 ? 0 : times[first[kept - 1]];
        rows.keep(first);
        if (kept < left) {
            return wanted;
        }
        return isDescending
                ? new TimeRange(last + 1, wanted.to())
                : new TimeRange(wanted.from(), last - 1);
    }
}
