package terrane.frontend.write;

import org.jspecify.annotations.Nullable;

import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchJoiner;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.frontend.write.IdempotencyKeyFactory.RequestKeys;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Group commit: small inserts that arrive while another is on its way to the same region go there
/// together, as one record of the log. A record costs much more than a row. An insert that is alone
/// waits for nothing. Safe for many threads.
public final class InsertCombiner {
    /// With these limits a group fits into one record, and so is written whole or not at all.
    private static final int INSERT_BYTES_MAX = 4 << 10;

    private static final int GROUP_INSERTS_MAX = 64;

    /// If the write before takes longer, its region has no leader or is busy. Then waiting would
    /// only add its time limit to that of the next write.
    private static final Duration WAIT_MAX = Duration.ofMillis(20);

    private final Inserter inserter;
    private final Clock clock;

    /// The newest group of each kind, until it is written.
    private final Map<Kind, Group> newest = new HashMap<>(); // guarded by this

    /// What the inserts of a group have in common.
    private record Kind(RegionId region, int schemaVersion, List<Integer> columnIds) {}

    private static final class Group {
        private final List<RowBatch> batches = new ArrayList<>();
        private final CompletableFuture<WriteResult> written = new CompletableFuture<>();
        private @Nullable Thread sender;
        private int cancelled;
        private boolean isClosed;
    }

    public InsertCombiner(Inserter inserter, Clock clock) {
        this.inserter = inserter;
        this.clock = clock;
    }

    /// Blocks and throws as [Inserter#write] does. After an interrupt the rows may still be
    /// written, as long as another statement waits for the same group.
    public void write(TableRows rows, RequestKeys keys) throws InterruptedException {
        var kind = keys.ofClient() ? Optional.<Kind>empty() : kind(rows);
        if (kind.isEmpty() || !await(join(kind.get(), rows, keys))) {
            inserter.write(List.of(rows), keys);
        }
    }

    /// Empty if the rows are written alone.
    private Optional<Kind> kind(TableRows rows) {
        var table = rows.table();
        if (rows.batches().size() != 1
                || rows.isDelete()
                || table.isLogical()
                || table.isPhysical()) {
            return Optional.empty();
        }
        var batch = rows.batches().getFirst();
        if (sizeBytes(batch) > INSERT_BYTES_MAX) {
            return Optional.empty();
        }
        var ids = batch.columns().stream().map(ColumnValues::columnId).toList();
        return inserter.onlyRegion(table, batch)
                .map(region -> new Kind(region, batch.schemaVersion(), ids));
    }

    private static long sizeBytes(RowBatch batch) {
        long bytes = (long) Long.BYTES * batch.rowCount() * batch.columns().size();
        for (var column : batch.columns()) {
            if (column instanceof ColumnValues.Bytes texts && bytes <= INSERT_BYTES_MAX) {
                for (int row = 0; row < batch.rowCount(); row++) {
                    bytes += texts.isNull(row) ? 0 : texts.dictionary()[texts.codes()[row]].length;
                }
            }
        }
        return bytes;
    }

    /// A group has a thread of its own, so that a cancelled statement does not end the others.
    ///
    /// @param keys become those of a new group. They are unused if it is refused
    private synchronized Group join(Kind kind, TableRows rows, RequestKeys keys) {
        var last = newest.get(kind);
        if (last != null && !last.isClosed && last.batches.size() < GROUP_INSERTS_MAX) {
            last.batches.addAll(rows.batches());
            return last;
        }
        var group = new Group();
        group.batches.addAll(rows.batches());
        newest.put(kind, group);
        group.sender =
                Threads.virtual("insert-group", () -> send(kind, group, last, rows.table(), keys));
        return group;
    }

    private void send(
            Kind kind, Group group, @Nullable Group before, Table table, RequestKeys keys) {
        try {
            if (before != null) {
                awaitBriefly(before);
            }
            var rows = new TableRows(table, List.of(RowBatchJoiner.join(close(group))));
            group.written.complete(inserter.write(List.of(rows), keys));
        } catch (InterruptedException | RuntimeException | Error e) {
            group.written.completeExceptionally(e);
        } finally {
            forget(kind, group);
        }
    }

    private void awaitBriefly(Group before) throws InterruptedException {
        try {
            clock.get(before.written, WAIT_MAX);
        } catch (ExecutionException | TimeoutException e) {
            // Its own statements learn of that.
        }
    }

    private synchronized List<RowBatch> close(Group group) {
        group.isClosed = true;
        return group.batches;
    }

    private synchronized void cancel(Group group) {
        group.isClosed = true;
        if (++group.cancelled == group.batches.size() && group.sender != null) {
            group.sender.interrupt();
        }
    }

    private synchronized void forget(Kind kind, Group group) {
        newest.remove(kind, group);
    }

    /// @return false if nothing was written, perhaps because of the rows of another statement
    private boolean await(Group group) throws InterruptedException {
        try {
            group.written.get();
            return true;
        } catch (InterruptedException e) {
            cancel(group);
            throw e;
        } catch (ExecutionException e) {
            return switch (e.getCause()) {
                case TerraneException.Rejected _ when close(group).size() > 1 -> false;
                case TerraneException failure -> throw failure;
                case null, default -> throw new IllegalStateException("an insert failed", e);
            };
        }
    }
}
