package terrane.datanode.write;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.rows.PackedBatch;
import terrane.core.time.Clock;
import terrane.core.wal.ReplayRule;
import terrane.core.wal.WalRecord;
import terrane.wire.message.RegionRequest.Written;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// A record that was sent to Kafka and is not decided yet. The request that sent it waits in
/// [#await] until [ReplicaWriter] acknowledges or refuses it.
public final class PendingAppend {
    private final WalRecord record;
    private final Optional<PackedBatch> batch;
    private final long sentNanos;
    private final CompletableFuture<Written> decision = new CompletableFuture<>();

    // Only the region's worker uses these two.

    private boolean isAcknowledged;
    private Optional<ReadBack> readBack = Optional.empty();

    /// Where this datanode has read the record in the log, and what the replay rule says about it.
    record ReadBack(WalOffset offset, ReplayRule.Verdict verdict) {}

    /// @param batch the decoded rows, if the record has any
    /// @param sentNanos when the record is given to the producer
    PendingAppend(WalRecord record, Optional<PackedBatch> batch, long sentNanos) {
        this.record = record;
        this.batch = batch;
        this.sentNanos = sentNanos;
    }

    WalRecord record() {
        return record;
    }

    Optional<PackedBatch> batch() {
        return batch;
    }

    long sentNanos() {
        return sentNanos;
    }

    /// Kafka has acknowledged the record.
    void markAcknowledged() {
        isAcknowledged = true;
    }

    boolean isAcknowledged() {
        return isAcknowledged;
    }

    void markRead(ReadBack where) {
        readBack = Optional.of(where);
    }

    Optional<ReadBack> readBack() {
        return readBack;
    }

    void acknowledge(Written written) {
        decision.complete(written);
    }

    void refuse(TerraneException cause) {
        decision.completeExceptionally(cause);
    }

    /// Waits for the decision. Must not be called on the region's worker, which decides.
    ///
    /// @throws TerraneException.Uncertain if there is no decision in time, or the outcome is
    ///   unknown
    public Written await(Clock clock, Duration timeout) throws InterruptedException {
        try {
            return clock.get(decision, timeout);
        } catch (TimeoutException e) {
            throw TerraneException.uncertain(
                    ErrorCode.TIMED_OUT,
                    "the log did not acknowledge the record in time: region=%s waited=%s",
                    record.header().region(),
                    timeout);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TerraneException decided) {
                throw decided;
            }
            throw new TerraneException.Uncertain(
                    ErrorCode.OUTCOME_UNKNOWN, "the append failed", e.getCause());
        }
    }
}
