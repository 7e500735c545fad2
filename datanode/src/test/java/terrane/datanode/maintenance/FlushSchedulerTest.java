package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Shows that flushes succeed after storage or the local disk has failed.
class FlushSchedulerTest {
    @TempDir private Path folder;
    private FlushFixture node;

    @BeforeEach
    void start() throws Exception {
        node = new FlushFixture(folder);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void aFileIsUploadedAgainUnderAnotherNameAndNotWrittenAgain() throws Exception {
        node.flushWithLostReply(1);
        node.flush();
        assertThat(node.written).hasValue(1);
        assertThat(node.spill).isEmptyDirectory();
        assertThat(node.files()).hasSize(2).containsAll(node.named());
        node.leader.write(1, 2);
        node.flush();
        assertThat(node.written).hasValue(2);
    }

    @Test
    void rowsAreWrittenAgainIfTheirFileIsGone() throws Exception {
        node.flushWithLostReply(1);
        node.deleteWrittenFile();
        node.flush();
        assertThat(node.written).hasValue(2);
        assertThat(node.named()).hasSize(1);
    }

    @Test
    void aFileThatWasNotUploadedIsDeletedWithTheLeadership() throws Exception {
        node.flushWithLostReply(1);
        node.flusher.discardForeign();
        assertThat(node.spill).isNotEmptyDirectory();
        node.leader.replica.close();
        node.flusher.discardForeign();
        assertThat(node.spill).isEmptyDirectory();
    }

    @Test
    void eachRoundCountsTheFlushedRowsThatReadsKeep() throws Exception {
        var retained = node.writeBuffers.retained();
        node.leader.write(1, 1);
        try (var read = retained.begin(_ -> {})) {
            read.add(node.leader.replica.data().view().memtables());
            node.flush();
            node.flusher.flushDue();
            assertThat(retained.bytes()).isPositive();
        }
        node.flusher.flushDue();
        assertThat(retained.bytes()).isZero();
    }

    @Test
    void aDatanodeWhoseFoldersWereDeletedStillFlushes() throws Exception {
        node.deleteFolders();
        node.leader.write(1, 1);
        node.flush();
        assertThat(node.files()).isEqualTo(node.named()).hasSize(1);
        node.deleteFolders();
        node.leader.write(1, 2);
        node.flush();
        assertThat(node.named()).hasSize(2);
    }
}
