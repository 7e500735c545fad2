package terrane.engine.last;

import terrane.engine.memtable.SeriesTable;

/// Takes the rows of one source that may be the last of their partitions.
interface RowOffers {
    /// So many series take about 10 MB while their partitions are found.
    int CHUNK_SERIES = 1 << 18;

    /// The partition of each of some series.
    int[] partitions(SeriesTable.View series, int[] numbers);

    /// False if a partition has a later row than the source can have.
    boolean wants(int partition);

    void offer(int partition, long time, int row, boolean isDelete);
}
