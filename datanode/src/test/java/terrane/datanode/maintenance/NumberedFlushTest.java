package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.rows.NumberedBatch;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;

import java.nio.file.Path;
import java.time.Duration;

/// A flush never separates a record from the definitions of its series.
class NumberedFlushTest {
    @TempDir Path folder;

    private static NumberedBatch batchAt(FlushFixture fixture, WalOffset offset) {
        try (var reader = fixture.nodes.wal.reader(new WalPartition("t", 0), offset)) {
            var record =
                    WalRecordCodec.decode(reader.poll(Duration.ZERO).getFirst().record()).record();
            return NumberedBatch.decode(((WalRecord.Rows) record).batch());
        }
    }

    @Test
    void successorReplaysFromTheFlushedOffset() throws Exception {
        try (var fixture = new FlushFixture(folder)) {
            fixture.nodes.numbersSeries = true;
            var leader = fixture.leader;
            assertThat(batchAt(fixture, leader.write(1, 1).offset()).definedCount()).isOne();
            assertThat(batchAt(fixture, leader.write(1, 2).offset()).definedCount()).isZero();
            fixture.flush();
            assertThat(batchAt(fixture, leader.write(1, 3).offset()).definedCount()).isOne();
            assertThat(batchAt(fixture, leader.write(1, 4).offset()).definedCount()).isZero();
            assertThat(fixture.nodes.claims(2, 2).rows(2)).isEqualTo(2);
        }
    }

    @Test
    void flushDoesNotPassARecordWithAnUnknownOutcome() throws Exception {
        try (var fixture = new FlushFixture(folder)) {
            fixture.nodes.numbersSeries = true;
            fixture.leader.write(1, 1);
            fixture.nodes.wal.loseAcknowledgement(_ -> true);
            assertThatThrownBy(() -> fixture.leader.write(1, 2))
                    .isInstanceOf(TerraneException.Uncertain.class);
            assertThatThrownBy(fixture.leader.replica::beginFlush)
                    .isInstanceOf(TerraneException.NotLeader.class);
            fixture.nodes.wal.loseAcknowledgement(_ -> false);
            assertThat(fixture.nodes.claims(2, 2).rows(2)).isEqualTo(2);
        }
    }
}
