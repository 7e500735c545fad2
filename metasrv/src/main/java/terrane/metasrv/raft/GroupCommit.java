package terrane.metasrv.raft;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.EntryCodec;
import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Commits changes that come at the same time in one entry of the Raft log. One entry is on its way
/// at a time; changes that come meanwhile share the next one.
///
/// A change never joins an entry that was sent before the change came, so that a quorum round
/// begins after it was requested. A change is sent in the leadership in which it came, or not at
/// all, so that no change from before a leadership is applied after it has begun.
///
/// When the leader of 64 regions fails, 64 procedures begin at once. With an entry for each, every
/// entry took 2 ms on all three members, and woke everything that watches the catalog.
final class GroupCommit implements AutoCloseable {
    /// Enough for all procedures of a large cluster, at a few hundred bytes each. Further callers
    /// block.
    static final int PENDING_MAX = 4_096;

    /// The largest size of an entry with more than one change: as much as the largest change.
    static final int ENTRY_BYTES_MAX = 512 << 10;

    /// The longest that a change waits for others.
    private static final Duration LINGER_MAX = Duration.ofMillis(15);

    /// Changes wait for others for this long after an entry was shared.
    private static final Duration SHARING_TIMEOUT = Duration.ofMillis(300);

    /// So many changes do not wait for more.
    private static final int CHANGES_ENOUGH = 16;

    private static final System.Logger LOG = System.getLogger(GroupCommit.class.getName());

    private final Log log;
    private final Clock clock;
    private final Duration timeout;
    private final ArrayBlockingQueue<PendingChange> pending = new ArrayBlockingQueue<>(PENDING_MAX);
    private final Thread thread;
    private volatile boolean closed;

    // When the last entry with several changes ended, and how long it took, up to LINGER_MAX.
    private long sharedNanos;
    private Duration linger = Duration.ZERO;

    /// Appends entries to the Raft log.
    @FunctionalInterface
    interface Log {
        /// Blocks until the entry is applied.
        ///
        /// @param term the leadership in which its changes came
        /// @return the result of each change
        /// @throws TerraneException.NotLeader if this metasrv does not lead in that term; nothing
        ///   was changed
        /// @throws TerraneException.Uncertain if the entry may be applied, now or later
        List<ChangeResult> append(long term, byte[] entry) throws InterruptedException;
    }

    private record PendingChange(long term, byte[] change, CompletableFuture<ChangeResult> result) {
        /// @param entryBytes the size of the entry that `first` began, without this change
        boolean canShareEntry(PendingChange first, long entryBytes) {
            return term == first.term
                    && entryBytes + change.length + EntryCodec.OVERHEAD_BYTES <= ENTRY_BYTES_MAX;
        }
    }

    /// @param timeout after which the outcome of a change counts as unknown
    GroupCommit(Log log, Clock clock, Duration timeout) {
        this.log = log;
        this.clock = clock;
        this.timeout = timeout;
        this.thread = Threads.virtual("catalog-commits", this::run);
    }

    /// Blocks until the change is applied.
    ///
    /// @param term the current leadership
    /// @param change as encoded by [terrane.core.catalog.ChangeCodec]
    /// @throws TerraneException as [Log#append]
    ChangeResult commit(long term, byte[] change) throws InterruptedException {
        return await(add(term, change));
    }

    /// As [#commit], for changes that are applied in their order and share entries.
    void commitAll(long term, List<byte[]> changes) throws InterruptedException {
        var all = new ArrayList<PendingChange>(changes.size());
        for (byte[] change : changes) {
            all.add(add(term, change));
        }
        for (var added : all) {
            var _ = await(added);
        }
    }

    private PendingChange add(long term, byte[] change) throws InterruptedException {
        var added = new PendingChange(term, change, new CompletableFuture<>());
        pending.put(added);
        if (closed) {
            failPending();
        }
        return added;
    }

    private ChangeResult await(PendingChange added) throws InterruptedException {
        try {
            return clock.get(added.result, timeout);
        } catch (TimeoutException e) {
            throw outcomeUnknown(e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TerraneException.NotLeader notLeader) {
                throw notLeader;
            }
            throw outcomeUnknown(e);
        }
    }

    /// How many changes wait for the next entry.
    int pendingCount() {
        return pending.size();
    }

    static TerraneException.Uncertain outcomeUnknown(Exception cause) {
        return new TerraneException.Uncertain(
                ErrorCode.OUTCOME_UNKNOWN,
                "the metasrv does not know whether the change was committed: look whether it took"
                        + " effect before you repeat it",
                cause);
    }

    private void run() {
        try {
            while (true) {
                var first = pending.take();
                awaitOthers(first);
                var batch = takeBatch(first);
                long began = clock.nanos();
                append(batch);
                if (batch.size() > 1) {
                    sharedNanos = clock.nanos();
                    linger = Duration.ofNanos(Math.min(sharedNanos - began, LINGER_MAX.toNanos()));
                }
            }
        } catch (InterruptedException e) {
            LOG.log(System.Logger.Level.DEBUG, "stops: no more changes are committed");
        } finally {
            closed = true;
            failPending();
        }
    }

    /// Procedures that began together drift apart, until each of their steps has an entry of its
    /// own. So while changes share entries, the first change of an entry waits for others, as long
    /// as the last shared entry took. While they do not, nobody waits.
    private void awaitOthers(PendingChange first) throws InterruptedException {
        boolean isShared = !clock.passed(sharedNanos + SHARING_TIMEOUT.toNanos());
        if (!isShared || !linger.isPositive() || pending.size() >= CHANGES_ENOUGH) {
            return;
        }
        try {
            clock.sleep(linger);
        } catch (InterruptedException e) {
            fail(List.of(first), e);
            throw e;
        }
    }

    /// Takes the changes that can share an entry with `first`. Looking before taking is safe,
    /// because only this thread takes from the queue while it runs.
    private List<PendingChange> takeBatch(PendingChange first) {
        var batch = new ArrayList<PendingChange>();
        var next = first;
        long bytes = 0;
        while (true) {
            batch.add(next);
            bytes += next.change.length + EntryCodec.OVERHEAD_BYTES;
            next = pending.peek();
            if (next == null || !next.canShareEntry(first, bytes)) {
                return batch;
            }
            pending.remove();
        }
    }

    private void append(List<PendingChange> batch) throws InterruptedException {
        Exception failure = new IllegalStateException("the entry was interrupted");
        try {
            var entry = EntryCodec.encode(batch.stream().map(PendingChange::change).toList());
            var results = log.append(batch.getFirst().term, entry);
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).result.complete(results.get(i));
            }
        } catch (InterruptedException e) {
            failure = e;
            throw e;
        } catch (RuntimeException e) {
            failure = e; // the callers handle it; this thread continues
        } finally {
            fail(batch, failure); // has no effect on results that are complete
        }
    }

    private static void fail(List<PendingChange> batch, Exception cause) {
        batch.forEach(each -> each.result.completeExceptionally(cause));
    }

    /// Called when the thread that appends entries has ended.
    private void failPending() {
        var remaining = new ArrayList<PendingChange>();
        pending.drainTo(remaining);
        fail(remaining, new InterruptedException("shutting down"));
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
