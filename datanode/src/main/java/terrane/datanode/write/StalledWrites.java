package terrane.datanode.write;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.datanode.replica.RegionStateMachine;
import terrane.datanode.write.ReplicaWriter.Admission;
import terrane.datanode.write.ReplicaWriter.DecodedWrite;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// The writes that wait until this replica becomes the leader, in their order. When it does, it
/// appends all of them together. If their threads woke one by one, each would start an append of
/// its own.
///
/// The replica's lock guards this class, except for [#await].
public final class StalledWrites {
    /// 64 MiB for all regions of a datanode: at 100 MB/s of writes, more than half a second's
    /// worth. A handover stalls writes for milliseconds.
    private static final long NODE_BYTES_MAX = HeapLimit.of(64L << 20, 8);

    private final RegionId region;
    private final RegionStateMachine state;
    private final MemoryLimiter limiter;
    private final Clock clock;
    private final Function<DecodedWrite, Admission> admission;
    private final Queue<Stalled> waiting = new ArrayDeque<>();

    /// @param admission admits a write, or throws a [TerraneException]
    StalledWrites(
            RegionId region,
            RegionStateMachine state,
            MemoryLimiter limiter,
            Clock clock,
            Function<DecodedWrite, Admission> admission) {
        this.region = region;
        this.state = state;
        this.limiter = limiter;
        this.clock = clock;
        this.admission = admission;
    }

    /// The limit that all regions of a datanode share.
    public static MemoryLimiter nodeLimiter() {
        return new MemoryLimiter("writes that wait for a handover", NODE_BYTES_MAX);
    }

    /// One waiting write.
    static final class Stalled {
        private final DecodedWrite write;
        private final CompletableFuture<Admission> decision = new CompletableFuture<>();

        private Stalled(DecodedWrite write) {
            this.write = write;
        }

        private void decide(Function<DecodedWrite, Admission> admission) {
            try {
                decision.complete(admission.apply(write));
            } catch (RuntimeException e) {
                decision.completeExceptionally(
                        e); // concerns the thread of the request, not this one
            }
        }
    }

    /// @throws TerraneException.Unavailable if too many bytes wait on this datanode
    Stalled add(DecodedWrite write) {
        limiter.acquire(write.sizeBytes());
        var stalled = new Stalled(write);
        waiting.add(stalled);
        return stalled;
    }

    /// Admits or refuses all waiting writes.
    void decideAll() {
        for (var stalled = waiting.poll(); stalled != null; stalled = waiting.poll()) {
            limiter.release(stalled.write.sizeBytes());
            stalled.decide(admission);
        }
    }

    /// Blocks until the write is admitted or refused.
    ///
    /// @throws TerraneException.Unavailable if this replica does not become the leader in time
    Admission await(Stalled stalled) throws InterruptedException {
        try {
            return clock.get(stalled.decision, RegionStateMachine.FENCE_TIMEOUT);
        } catch (TimeoutException e) {
            giveUp(stalled);
            return await(stalled);
        } catch (InterruptedException e) {
            giveUp(stalled);
            throw e;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException decided) {
                throw decided;
            }
            throw new IllegalStateException("admitting a write failed", e.getCause());
        }
    }

    /// Refuses the write, unless it was decided in the meantime.
    private void giveUp(Stalled stalled) {
        try (var _ = state.lock()) {
            if (waiting.remove(stalled)) {
                limiter.release(stalled.write.sizeBytes());
                stalled.decision.completeExceptionally(
                        TerraneException.unavailable(
                                ErrorCode.NOT_READY,
                                "the handover to this datanode takes too long: region=%s",
                                region));
            }
        }
    }
}
