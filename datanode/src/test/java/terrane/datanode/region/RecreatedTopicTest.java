package terrane.datanode.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.datanode.replica.RegionRole;

import java.nio.file.Path;

class RecreatedTopicTest {
    @TempDir private Path folder;

    @Test
    void aRecordThatLandsBelowWhatIsAppliedIsNotAcknowledged() throws Exception {
        try (var nodes = new TwoNodes(folder)) {
            var leader = nodes.side(1).leads(1);
            // As if it had read this far in the topic before.
            leader.replica.data().reached(new WalOffset(1_000));

            assertThatThrownBy(() -> leader.write(1, 100))
                    .isInstanceOf(TerraneException.Uncertain.class)
                    .hasMessageContaining("terrane recover wal");
            assertThat(leader.replica.role()).isInstanceOf(RegionRole.Stopped.class);
        }
    }
}
