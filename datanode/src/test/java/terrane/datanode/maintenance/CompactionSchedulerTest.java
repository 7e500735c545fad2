package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.TerraneException;

import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Shows when a merged file replaces others, and that it never disturbs a flush or a handover.
class CompactionSchedulerTest {
    private static final int FILES = 8;
    private static final ProcedureId PROCEDURE = new ProcedureId(new UUID(0, 7));

    @TempDir private Path folder;
    private FlushFixture node;

    @BeforeEach
    void flushFiles() throws Exception {
        node = new FlushFixture(folder);
        for (int i = 0; i < FILES; i++) {
            node.leader.write(1, i);
            node.flush();
        }
        assertThat(node.named()).hasSize(FILES);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void mergedFileReplacesOthersWhichStayForRunningScans() throws Exception {
        node.compactor.compactDue();
        assertThat(node.named()).hasSize(1);
        assertThat(node.files()).hasSize(FILES + 1).containsAll(node.named());
        assertThat(node.leader.replica.data().rowCount()).isEqualTo(FILES);
        assertThat(node.spill).isEmptyDirectory();
        assertThat(node.compacted).hasValue(FILES);
    }

    /// The key of a row is its time. Each flush writes the files of five windows.
    @Test
    void smallFilesOfSeveralDaysAreMerged() throws Exception {
        for (int window = 1; window <= 60; window++) {
            node.leader.write(1, Duration.ofHours(2).toMillis() * (61 - window));
            if (window % 5 == 0) {
                node.flush();
            }
        }
        assertThat(node.named()).hasSize(FILES + 60);
        node.compactor.compactDue();
        assertThat(node.named()).hasSizeLessThan(48);
        var files = node.leader.replica.data().files();
        assertThat(files)
                .anyMatch(file -> file.maxTime() - file.minTime() > Duration.ofDays(1).toMillis());
        assertThat(node.leader.replica.data().rowCount()).isEqualTo(FILES + 60);
    }

    /// Leaves four files in each of five past windows, and the newest window's one file.
    private void flushFiveWindowsToMerge() throws InterruptedException {
        node.leader.write(1, Duration.ofHours(12).toMillis());
        node.flush();
        node.compactor.compactDue();
        for (int i = 0; i < 4; i++) {
            for (int window = 1; window <= 5; window++) {
                node.leader.write(1, Duration.ofHours(2).toMillis() * window + i);
            }
            node.flush();
        }
    }

    @Test
    void mergesOfSeveralWindowsRunSideBySideAndShareAManifestVersion() throws Exception {
        flushFiveWindowsToMerge();
        var before = node.leader.replica.data().manifest();
        var begun = new CountDownLatch(5);
        node.duringMerge =
                () -> {
                    begun.countDown();
                    assertThat(begun.await(1, TimeUnit.MINUTES)).isTrue();
                    assertThat(node.compactor.unpublished()).hasSize(5);
                };
        node.compactor.compactDue();
        assertThat(node.leader.replica.data().manifest().version()).isEqualTo(before.version() + 1);
        assertThat(node.named()).hasSize(before.files().size() - 5 * 3);
        assertThat(node.leader.replica.data().rowCount()).isEqualTo(FILES + 21);
    }

    @Test
    void aFailedMergeDoesNotWasteTheOthersOfItsBatch() throws Exception {
        flushFiveWindowsToMerge();
        int before = node.named().size();
        var begun = new AtomicInteger();
        node.duringMerge =
                () -> {
                    if (begun.incrementAndGet() == 5) {
                        throw TerraneException.corrupt(ErrorCode.CORRUPT_FILE, "a page is damaged");
                    }
                };
        node.compactor.compactDue();
        assertThat(node.named()).hasSize(before - 4 * 3);
        assertThat(node.leader.replica.data().rowCount()).isEqualTo(FILES + 21);
        assertThat(node.compactor.unpublished()).isEmpty();
        assertThat(node.spill).isEmptyDirectory();
    }

    @Test
    void regionIsFlushedDuringMerge() throws Exception {
        node.duringMerge =
                () -> {
                    node.leader.write(1, FILES);
                    node.flush();
                };
        node.compactor.compactDue();
        assertThat(node.named()).hasSize(2);
        assertThat(node.leader.replica.data().rowCount()).isEqualTo(FILES + 1);
    }

    @Test
    void handoverDoesNotWaitForMerge() throws Exception {
        var lock = node.leader.replica.manifestLock();
        node.duringMerge =
                () -> {
                    assertThat(lock.freeze(PROCEDURE, Duration.ZERO)).isTrue();
                    node.leader.replica.stop("handed over");
                };
        var before = node.named();
        node.compactor.compactDue();
        assertThat(node.named()).isEqualTo(before);
        assertThat(node.compacted).hasValue(0);
    }

    @Test
    void mergedFileIsDroppedIfInputIsGone() throws Exception {
        node.duringMerge =
                () -> {
                    var data = node.leader.replica.data();
                    var now = data.manifest();
                    var files = now.files().subList(1, FILES);
                    var next =
                            now.withContent(
                                    now.schema(),
                                    now.flushed(),
                                    now.fenceEpoch(),
                                    files,
                                    now.keys());
                    data.adopt(next.next(now.writer()));
                };
        var before = node.named();
        node.compactor.compactDue();
        assertThat(node.named()).isEqualTo(before.subList(1, FILES));
        assertThat(node.compactor.unpublished()).isEmpty();
    }

    @Test
    void housekeepingKnowsWhichFileComes() throws Exception {
        node.duringMerge = () -> assertThat(node.compactor.unpublished()).hasSize(1);
        node.compactor.compactDue();
        assertThat(node.compacted).hasValue(FILES);
    }

    @Test
    void clientWaitsUntilOneFileIsLeft() throws Exception {
        node.compactor.compactDue();
        node.leader.write(1, FILES);
        node.flush();
        node.compactor.compactDue();
        assertThat(node.named()).hasSize(2);
        node.compactor.start();
        node.compactor.compactNow(node.leader.replica, FlushFixture.EPOCH, Duration.ofMinutes(1));
        assertThat(node.named()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "99, 8"})
    void mergesShrinkUntilTheirSeriesFit(int refusals, int filesLeft) throws Exception {
        var begun = new AtomicInteger();
        node.duringMerge =
                () -> {
                    if (begun.incrementAndGet() <= refusals) {
                        throw TerraneException.rejected(ErrorCode.TOO_LARGE, "too many series");
                    }
                };
        node.compactor.start();
        node.compactor.compactNow(node.leader.replica, FlushFixture.EPOCH, Duration.ofMinutes(1));
        assertThat(node.named()).hasSize(filesLeft);
        assertThat(node.leader.replica.data().rowCount()).isEqualTo(FILES);
    }
}
