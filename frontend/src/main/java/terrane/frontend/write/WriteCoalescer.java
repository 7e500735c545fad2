package terrane.frontend.write;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RegionBatch;
import terrane.core.rows.RowBatchMerger;
import terrane.core.time.Clock;
import terrane.core.time.Threads;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Lets concurrent small writes to one region share a request and a record of the log. An append
/// costs about as much for one row as for a hundred, and far more than all else that a row needs.
///
/// A write goes at once if the region is idle. Otherwise it joins a group, which waits for the
/// append before it. Then the group waits for the writers of that append to send their next rows,
/// but not longer than that append took. Without this, clients that wait for each reply would fall
/// into two groups that take turns, and need twice the appends. Thread-safe.
///
/// @param <T> what became of an append
final class WriteCoalescer<T> {
    /// Larger writes gain little, and merging decodes them.
    private static final int WRITE_ROWS_MAX = 16;

    private static final int WRITE_BYTES_MAX = 4 << 10;

    /// So many of the largest writes fill a record.
    static final int WRITES_MAX = RegionBatch.BYTES_MAX / WRITE_BYTES_MAX;

    /// A group waits no longer in all. The append before it may be stuck until its deadline.
    static final Duration GROUP_TIMEOUT = Duration.ofMillis(20);

    /// A group waits no longer for writers to come back.
    static final Duration RETURN_TIMEOUT = Duration.ofMillis(5);

    /// A group has the earliest deadline of its writes, so theirs must be about the same. A write
    /// with less time left than this does not wait at all.
    private static final long DEADLINE_SPREAD_NANOS = Duration.ofMillis(100).toNanos();

    /// Writes a batch under the idempotency key of one write.
    interface Appender<T> {
        T append(RegionBatch batch, long deadlineNanos) throws InterruptedException;
    }

    /// @param isShared whether the batch had rows of other writes
    record Appended<T>(T outcome, boolean isShared) {}

    /// @param result empty if the write could not be merged, and was not sent
    private record Member<T>(
            RegionBatch batch,
            long deadlineNanos,
            Appender<T> appender,
            CompletableFuture<Optional<Appended<T>>> result) {}

    /// Writes of one shape.
    private record Mergeable<T>(List<Member<T>> members, List<RowBatchMerger.Part> parts) {}

    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    // Guarded by the lock.
    private @Nullable List<Member<T>> gathering;
    private int appendsInFlight;

    /// How many writers have had their reply and not written again, and until when they are
    /// expected.
    private int expectedWriters;

    private long expectedUntilNanos;

    WriteCoalescer(Clock clock) {
        this.clock = clock;
    }

    static boolean isSmall(RegionBatch batch) {
        return batch.rowCount() <= WRITE_ROWS_MAX
                && batch.bytes().length <= WRITE_BYTES_MAX
                && !PackedBatch.isDelete(batch.bytes());
    }

    /// Blocks until the batch was appended, alone or with others. An interrupt ends only the
    /// caller's wait: its rows may still be written.
    ///
    /// @param batch for which [#isSmall] holds
    /// @param appender is called at most once, perhaps on another thread and with more rows
    Appended<T> write(RegionBatch batch, long deadlineNanos, Appender<T> appender)
            throws InterruptedException {
        var member = new Member<>(batch, deadlineNanos, appender, new CompletableFuture<>());
        if (!join(member)) {
            return append(List.of(member), batch);
        }
        try {
            var result = member.result().get();
            return result.isPresent()
                    ? result.get()
                    : new Appended<>(appender.append(batch, deadlineNanos), false);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof InterruptedException) {
                throw new InterruptedException("the process shuts down");
            }
            throw new IllegalStateException("sending a group of writes failed", e.getCause());
        }
    }

    /// @return false if the write goes alone and now; it counts as in flight then
    private boolean join(Member<T> member) {
        lock.lock();
        try {
            expectedWriters = Math.max(0, expectedWriters - 1);
            var group = gathering;
            if (!canWait(member) || (group == null && isDue())) {
                appendsInFlight++;
                return false;
            }
            if (group == null) {
                var opened = new ArrayList<Member<T>>();
                long endNanos = clock.nanosAfter(GROUP_TIMEOUT);
                var _ = Threads.virtual("group-commit", () -> commit(opened, endNanos));
                group = opened;
            }
            group.add(member);
            gathering = group.size() < WRITES_MAX ? group : null;
            if (gathering == null || isDue()) {
                changed.signalAll();
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    private boolean canWait(Member<T> member) {
        var group = gathering;
        return group == null
                ? member.deadlineNanos() - clock.nanos() > DEADLINE_SPREAD_NANOS
                : Math.abs(member.deadlineNanos() - group.getFirst().deadlineNanos())
                        <= DEADLINE_SPREAD_NANOS / 2;
    }

    private boolean isDue() {
        return appendsInFlight == 0 && (expectedWriters == 0 || clock.passed(expectedUntilNanos));
    }

    // ------------------------------------------------------------ the threads of a group

    private void commit(List<Member<T>> group, long endNanos) {
        try {
            awaitTurn(group, endNanos);
            Collection<Mergeable<T>> shapes;
            try {
                shapes = byShape(group);
                addInFlight(shapes.size());
                shapes.stream()
                        .skip(1)
                        .forEach(writes -> Threads.virtual("group-commit", () -> send(writes)));
            } finally {
                addInFlight(-1);
            }
            shapes.stream().findFirst().ifPresent(this::send);
        } catch (InterruptedException | RuntimeException | Error e) {
            fail(group, e);
        }
    }

    /// Closes the group, which counts as one append in flight then.
    @SuppressWarnings("ReferenceEquality") // a group is its list
    private void awaitTurn(List<Member<T>> group, long endNanos) throws InterruptedException {
        lock.lock();
        try {
            while (gathering == group && !isDue() && !clock.passed(endNanos)) {
                boolean isSooner = appendsInFlight == 0 && expectedUntilNanos - endNanos < 0;
                var _ = clock.await(changed, clock.until(isSooner ? expectedUntilNanos : endNanos));
            }
            appendsInFlight++;
        } finally {
            gathering = gathering == group ? null : gathering;
            lock.unlock();
        }
    }

    private void addInFlight(int appends) {
        lock.lock();
        try {
            appendsInFlight += appends;
            if (appendsInFlight == 0) {
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    private Collection<Mergeable<T>> byShape(List<Member<T>> group) {
        var shapes = new LinkedHashMap<RowBatchMerger.Shape, Mergeable<T>>();
        for (var member : group) {
            try {
                var part = RowBatchMerger.Part.of(member.batch().bytes());
                var writes =
                        shapes.computeIfAbsent(
                                part.shape(),
                                _ -> new Mergeable<>(new ArrayList<>(), new ArrayList<>()));
                writes.members().add(member);
                writes.parts().add(part);
            } catch (TerraneException.Corrupt e) {
                member.result().complete(Optional.empty()); // the leader says what is wrong
            }
        }
        return shapes.values();
    }

    private void send(Mergeable<T> writes) {
        try {
            Optional<RegionBatch> merged = Optional.empty();
            try {
                merged = merge(writes);
            } finally {
                if (merged.isEmpty()) {
                    addInFlight(-1);
                }
            }
            Optional<Appended<T>> result =
                    merged.isPresent()
                            ? Optional.of(append(writes.members(), merged.get()))
                            : Optional.empty();
            writes.members().forEach(member -> member.result().complete(result));
        } catch (InterruptedException | RuntimeException | Error e) {
            fail(writes.members(), e);
        }
    }

    /// @return empty if the rows are too many for a record: values that differ pack less well
    private Optional<RegionBatch> merge(Mergeable<T> writes) {
        var first = writes.members().getFirst().batch();
        byte[] bytes = RowBatchMerger.merge(writes.parts());
        int rowCount = 0;
        for (var member : writes.members()) {
            rowCount += member.batch().rowCount();
        }
        return bytes.length > RegionBatch.BYTES_MAX
                ? Optional.empty()
                : Optional.of(
                        new RegionBatch(
                                first.region(),
                                first.table(),
                                first.number(),
                                rowCount,
                                first.schemaVersion(),
                                bytes));
    }

    private void fail(List<Member<T>> members, Throwable cause) {
        members.forEach(member -> member.result().completeExceptionally(cause));
    }

    /// Carries out an append that counts as in flight.
    private Appended<T> append(List<Member<T>> members, RegionBatch batch)
            throws InterruptedException {
        long beganNanos = clock.nanos();
        try {
            long deadlineNanos = members.getFirst().deadlineNanos();
            for (var member : members) {
                deadlineNanos += Math.min(0, member.deadlineNanos() - deadlineNanos);
            }
            return new Appended<>(
                    members.getFirst().appender().append(batch, deadlineNanos), members.size() > 1);
        } finally {
            finish(members.size(), beganNanos);
        }
    }

    private void finish(int writers, long beganNanos) {
        lock.lock();
        try {
            long now = clock.nanos();
            expectedWriters = writers + (now - expectedUntilNanos >= 0 ? 0 : expectedWriters);
            expectedUntilNanos = now + Math.min(now - beganNanos, RETURN_TIMEOUT.toNanos());
            addInFlight(-1);
        } finally {
            lock.unlock();
        }
    }
}
