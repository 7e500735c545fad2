package terrane.engine.last;

import terrane.engine.memtable.SeriesTable;

import java.io.IOException;
import java.util.Arrays;

/// The partition of each series of a memtable. Its parts share this.
final class SeriesPartitions {
    static final int UNWANTED = -1;

    /// By series; the first [#seriesCount] are in use.
    private int[] partitions = new int[0];

    private int seriesCount;

    int of(int series) {
        return partitions[series];
    }

    long sizeBytes() {
        return (long) Integer.BYTES * partitions.length;
    }

    /// Looks only at the series that are new.
    void add(SeriesTable.View series, LastRowQuery query, RowOffers sink) throws IOException {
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
}
