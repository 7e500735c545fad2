package terrane.datanode.replica;

import java.util.concurrent.atomic.LongAdder;

/// Counts what clients write to one replica and read from it. Thread-safe.
public final class RegionTraffic {
    private final LongAdder writtenRows = new LongAdder();
    private final LongAdder writtenBytes = new LongAdder();
    private final LongAdder scannedRows = new LongAdder();

    public void countWritten(long rows, long bytes) {
        writtenRows.add(rows);
        writtenBytes.add(bytes);
    }

    /// @param rows that were read, not those of the result
    public void countScanned(long rows) {
        scannedRows.add(rows);
    }

    /// The rows since the last call, as [#takeScannedRows].
    public long takeWrittenRows() {
        return writtenRows.sumThenReset();
    }

    public long takeScannedRows() {
        return scannedRows.sumThenReset();
    }

    /// Since the datanode opened the region.
    public long writtenBytes() {
        return writtenBytes.sum();
    }
}
