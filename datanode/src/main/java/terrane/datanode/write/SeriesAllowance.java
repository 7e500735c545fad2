package terrane.datanode.write;

import terrane.core.HeapLimit;

import java.util.Map;
import java.util.WeakHashMap;

/// Memory for the series of unflushed metrics, beside `datanode.memtable.size`. A flush does not
/// free it for long, because the next scrape brings the same series. If they counted as rows, a
/// region with many would be flushed before it had one sample of each. Thread-safe.
public final class SeriesAllowance {
    /// A million series take 60 MiB, and as much again during a flush.
    private static final SeriesAllowance OF_THIS_PROCESS =
            new SeriesAllowance(HeapLimit.of(4L << 30, 8));

    private final long bytesMax;
    private final Map<WriteBufferManager, Long> coveredBytes = new WeakHashMap<>();

    SeriesAllowance(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// The datanodes of one process share one heap, and so one allowance.
    public static SeriesAllowance ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    long bytesMax() {
        return bytesMax;
    }

    /// Replaces what a datanode has taken before.
    ///
    /// @return how many of the bytes the allowance covers
    synchronized long cover(WriteBufferManager datanode, long seriesBytes) {
        coveredBytes.remove(datanode);
        long left = bytesMax - coveredBytes.values().stream().mapToLong(Long::longValue).sum();
        long covered = Math.min(seriesBytes, left);
        if (covered > 0) {
            coveredBytes.put(datanode, covered);
        }
        return covered;
    }
}
