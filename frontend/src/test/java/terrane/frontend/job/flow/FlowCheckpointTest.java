package terrane.frontend.job.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.catalog.CatalogObject.SourceOffset;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

class FlowCheckpointTest {
    private static final RegionId REGION = TableId.FIRST.region(0);
    private static final WalOffset OFFSET = new WalOffset(7);

    @Test
    void checkpointHoldsOnlyForItsDefinitions() {
        var stored = new FlowCheckpoint(Map.of(REGION, OFFSET), OptionalLong.of(5), true);

        var read = FlowCheckpoint.decode(stored.encode());

        assertThat(read).isEqualTo(stored);
        assertThat(read.holdsFor(5)).isTrue();
        assertThat(read.holdsFor(6)).isFalse();
    }

    @Test
    void offsetsOfAnEarlierReleaseSpareTheFlowItsOldWindows() {
        var earlier = FlowCheckpoint.decode(List.of(new SourceOffset(REGION, OFFSET)));

        assertThat(earlier.holdsFor(5)).isTrue();
        assertThat(FlowCheckpoint.decode(List.of()).holdsFor(5)).isFalse();
    }
}
