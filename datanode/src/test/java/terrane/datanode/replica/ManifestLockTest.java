package terrane.datanode.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.ProcedureId;
import terrane.core.time.SystemClock;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/// Shows what a freeze waits for, and what has to wait while the manifest is frozen.
class ManifestLockTest {
    private static final ProcedureId MOVE = new ProcedureId(new UUID(0, 1));
    private static final ProcedureId OTHER = new ProcedureId(new UUID(0, 2));
    private static final Duration NOT = Duration.ZERO;
    private static final Duration SOON = Duration.ofSeconds(10);

    private final ManifestLock edits = new ManifestLock(new SystemClock(), () -> true);

    @Test
    void onlyOneHoldsTheLock() {
        assertThat(edits.tryAcquire()).isTrue();
        assertThat(edits.tryAcquire()).isFalse();
        edits.release();
        assertThat(edits.tryAcquire()).isTrue();
    }

    @Test
    void aFreezeDoesNotWaitForAFileThatIsBeingWritten() throws InterruptedException {
        edits.tryAcquire();
        assertThat(edits.freeze(MOVE, NOT)).isTrue();
        assertThat(edits.beginCreating(NOT)).isFalse();
    }

    @Test
    void aFreezeWaitsForTheVersionThatIsBeingCreated() throws Exception {
        edits.tryAcquire();
        assertThat(edits.beginCreating(NOT)).isTrue();
        assertThat(edits.freeze(MOVE, NOT)).isFalse();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var frozen = threads.submit(() -> edits.freeze(MOVE, SOON));
            edits.release();
            assertThat(frozen.get()).isTrue();
        }
    }

    @Test
    void aHolderStopsWaitingForAThawWhenTheRegionIsHandedOver() throws Exception {
        var checks = new AtomicInteger();
        var handedOver = new ManifestLock(new SystemClock(), () -> checks.incrementAndGet() < 2);
        handedOver.tryAcquire();
        handedOver.freeze(MOVE, NOT);
        assertThat(handedOver.beginCreating(SOON)).isFalse();
        assertThat(checks).hasValue(2);
    }

    @Test
    void onlyTheProcedureThatFrozeTheManifestThawsIt() throws Exception {
        edits.tryAcquire();
        edits.freeze(MOVE, NOT);
        edits.thaw(OTHER);
        assertThat(edits.beginCreating(NOT)).isFalse();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var created = threads.submit(() -> edits.beginCreating(SOON));
            edits.thaw(MOVE);
            assertThat(created.get()).isTrue();
        }
    }
}
