package terrane.datanode.read;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.memtable.Footprint;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.wire.rpc.ReplySink;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/// Limits the memory of rows that are flushed, and that only running reads still keep. A read sees
/// the memtables of the moment at which it began, for as long as its client takes. Thread-safe.
public final class RetainedMemtables {
    private final long bytesMax;
    private final long seriesBytesFree;

    /// The oldest first.
    private final SequencedSet<Read> reads = new LinkedHashSet<>();

    private volatile long bytes;

    /// @param seriesBytesFree so many bytes of the series of metrics do not count
    public RetainedMemtables(long bytesMax, long seriesBytesFree) {
        this.bytesMax = bytesMax;
        this.seriesBytesFree = seriesBytesFree;
    }

    /// One request, until it is closed.
    public final class Read implements AutoCloseable {
        private final ReplySink replies;
        private final List<Footprint> memtables = new ArrayList<>();

        private Read(ReplySink replies) {
            this.replies = replies;
        }

        public void add(List<MemtableSnapshot> snapshots) {
            synchronized (RetainedMemtables.this) {
                snapshots.forEach(snapshot -> memtables.add(snapshot.footprint()));
            }
        }

        private boolean keepsFlushedRows() {
            return memtables.stream().anyMatch(memtable -> memtable.lifetime().isOver());
        }

        @Override
        public void close() {
            synchronized (RetainedMemtables.this) {
                reads.remove(this);
            }
        }
    }

    /// The memtables that some reads keep, each counted once.
    private final class Tally {
        private final Map<Footprint.Lifetime, Footprint> largest = new HashMap<>();

        private Tally with(Read read) {
            var sum = new Tally();
            sum.largest.putAll(largest);
            for (var memtable : read.memtables) {
                if (memtable.lifetime().isOver()) {
                    sum.largest.merge(
                            memtable.lifetime(), memtable, (a, b) -> a.bytes() < b.bytes() ? b : a);
                }
            }
            return sum;
        }

        private long bytes() {
            long all = largest.values().stream().mapToLong(Footprint::bytes).sum();
            long series = largest.values().stream().mapToLong(Footprint::metricSeriesBytes).sum();
            return all - Math.min(series, seriesBytesFree);
        }
    }

    /// @param replies are aborted if the read keeps too much
    public synchronized Read begin(ReplySink replies) {
        var read = new Read(replies);
        reads.add(read);
        return read;
    }

    /// What counted against the limit at the last [#enforceLimit].
    public long bytes() {
        return bytes;
    }

    /// Aborts the oldest reads, until what the others keep is within the limit. A read that is the
    /// only one to keep anything goes on, so that every query can succeed by itself.
    public void enforceLimit() {
        var aborted = new ArrayList<Read>();
        synchronized (this) {
            var kept = new Tally();
            for (var read : reads.reversed().stream().filter(Read::keepsFlushedRows).toList()) {
                var more = kept.with(read);
                if (kept.bytes() > 0 && more.bytes() > Math.max(bytesMax, kept.bytes())) {
                    aborted.add(read);
                } else {
                    kept = more;
                }
            }
            bytes = kept.bytes();
        }
        aborted.forEach(read -> read.replies.abort(tooOld()));
    }

    private TerraneException.Unavailable tooOld() {
        return TerraneException.unavailable(
                ErrorCode.OUT_OF_MEMORY,
                "the query was ended, because it and other long queries keep too many rows in"
                        + " memory that have been flushed since they began; run fewer long queries"
                        + " at a time, read their results faster, or raise datanode.memtable.size:"
                        + " bytes_max=%d",
                bytesMax);
    }
}
