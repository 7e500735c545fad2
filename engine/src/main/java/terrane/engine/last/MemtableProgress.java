package terrane.engine.last;

import terrane.engine.memtable.BatchColumns;
import terrane.engine.memtable.MemtableSnapshot;

import java.io.IOException;
import java.util.Arrays;

/// How far a [LastRowTable] has read a memtable, whose rows are numbered through all its records.
final class MemtableProgress {
    private final SeriesPartitions partitions;

    /// The first row of each record, and the row behind the last. Readers share this.
    private int[] starts = new int[64];

    /// So many records were offered, and of so many all rows.
    private int offered;

    private int complete;

    /// The greatest time of an offered row, and the greatest bound that leaves out the same rows.
    private long latest = Long.MIN_VALUE;

    private long sameUntil = Long.MAX_VALUE;

    MemtableProgress(SeriesPartitions partitions) {
        this.partitions = partitions;
    }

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

    SeriesPartitions partitions() {
        return partitions;
    }

    /// Without the [#partitions].
    long sizeBytes() {
        return (long) Integer.BYTES * starts.length;
    }

    /// Offers the rows that are new, or that an earlier query has left out.
    void read(MemtableSnapshot memtable, LastRowQuery query, RowOffers sink) throws IOException {
        partitions.add(memtable.series(), query, sink);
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

    private void offer(BatchColumns record, int place, long to, RowOffers sink) {
        int[] series = record.series();
        long[] times = record.times();
        for (int row = 0; row < series.length; row++) {
            int partition = partitions.of(series[row]);
            if (times[row] > to) {
                sameUntil = Math.min(sameUntil, times[row] - 1);
            } else if (partition != SeriesPartitions.UNWANTED) {
                latest = Math.max(latest, times[row]);
                sink.offer(partition, times[row], starts[place] + row, record.isDelete());
            }
        }
        complete = sameUntil == Long.MAX_VALUE ? place + 1 : complete;
    }
}
