package terrane.engine.last;

import terrane.engine.memtable.BatchColumns;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;

import java.io.IOException;
import java.util.Arrays;

/// How far a [LastRowTable] has read a memtable, whose rows are numbered through all its records.
final class MemtableProgress {
    private static final int UNWANTED = -1;

    /// By series; the first [#seriesCount] are in use.
    private int[] partitions = new int[0];

    private int seriesCount;

    /// The first row of each record, and the row behind the last. Readers share this.
    private int[] starts = new int[64];

    /// So many records were offered, and of so many all rows.
    private int offered;

    private int complete;

    /// The greatest time of an offered row, and the greatest bound that leaves out the same rows.
    private long latest = Long.MIN_VALUE;

    private long sameUntil = Long.MAX_VALUE;

    /// Whether it has offered a row that a query must not see.
    boolean isAhead(MemtableSnapshot memtable, long to) {
        return offered > memtable.batchCount() || latest > to;
    }

    /// All rows are to be offered again.
    void rewind() {
        offered = 0;
        complete = 0;
        latest = Long.MIN_VALUE;
        sameUntil = Long.MAX_VALUE;
    }

    int[] starts() {
        return starts;
    }

    long sizeBytes() {
        return (long) Integer.BYTES * (partitions.length + starts.length);
    }

    /// Offers the rows that are new, or that an earlier query has left out.
    void read(MemtableSnapshot memtable, LastRowQuery query, RowOffers sink) throws IOException {
        addSeries(memtable.series(), query, sink);
        long to = query.slice().times().to();
        if (to > sameUntil) {
            sameUntil = Long.MAX_VALUE;
            for (int place = complete; place < offered; place++) {
                offer(memtable.columnsAt(place), place, to, sink);
            }
        }
        for (; offered < memtable.batchCount(); offered++) {
            var record = memtable.columnsAt(offered);
            if (offered + 1 == starts.length) {
                starts = Arrays.copyOf(starts, 2 * starts.length);
            }
            starts[offered + 1] = Math.addExact(starts[offered], record.rowCount());
            offer(record, offered, to, sink);
        }
    }

    private void addSeries(SeriesTable.View series, LastRowQuery query, RowOffers sink)
            throws IOException {
        if (series.count() > partitions.length) {
            partitions = Arrays.copyOf(partitions, LastPlaces.grown(series.count()));
        }
        while (seriesCount < series.count()) {
            int end = Math.min(series.count(), seriesCount + RowOffers.CHUNK_SERIES);
            int[] numbers = query.wanted(series, seriesCount, end);
            int[] found = sink.partitions(series, numbers);
            Arrays.fill(partitions, seriesCount, end, UNWANTED);
            for (int i = 0; i < numbers.length; i++) {
                partitions[numbers[i]] = found[i];
            }
            seriesCount = end;
        }
    }

    private void offer(BatchColumns record, int place, long to, RowOffers sink) {
        int[] series = record.series();
        long[] times = record.times();
        for (int row = 0; row < series.length; row++) {
            int partition = partitions[series[row]];
            if (times[row] > to) {
                sameUntil = Math.min(sameUntil, times[row] - 1);
            } else if (partition != UNWANTED) {
                latest = Math.max(latest, times[row]);
                sink.offer(partition, times[row], starts[place] + row, record.isDelete());
            }
        }
        complete = sameUntil == Long.MAX_VALUE ? place + 1 : complete;
    }
}
