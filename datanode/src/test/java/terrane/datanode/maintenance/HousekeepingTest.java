package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Epoch;
import terrane.datanode.DatanodeConfig.Cleanup;
import terrane.datanode.region.TwoNodes;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionRole;

import java.nio.file.Path;
import java.util.Set;

/// Shows which replicas housekeeping closes, and which it keeps.
class HousekeepingTest {
    @TempDir private Path folder;
    private TwoNodes nodes;
    private final RegionMap regionMap = new RegionMap();

    @BeforeEach
    void openNodes() throws InterruptedException {
        nodes = new TwoNodes(folder);
    }

    @AfterEach
    void closeNodes() {
        nodes.close();
    }

    private Housekeeping of(TwoNodes.Side side) {
        regionMap.put(side.replica);
        return new Housekeeping(
                regionMap,
                side.leases,
                nodes.store,
                side.node,
                nodes.clock,
                Cleanup.DEFAULT,
                Set::of,
                _ -> {});
    }

    @Test
    void aFormerLeaderThatWasSuspendedIsClosedInTheSecondRound() throws Exception {
        var leader = nodes.side(1).leads(1);
        var housekeeping = of(leader);
        leader.leases.finish(TwoNodes.REGION, new Epoch(1));
        housekeeping.closeUnused();
        assertThat(regionMap.find(TwoNodes.REGION)).contains(leader.replica);
        housekeeping.closeUnused();
        assertThat(regionMap.find(TwoNodes.REGION)).isEmpty();
        assertThat(leader.replica.role()).isInstanceOf(RegionRole.Stopped.class);
    }

    @Test
    void aLeaderWithALeaseStays() throws Exception {
        var leader = nodes.side(1).leads(1);
        var housekeeping = of(leader);
        housekeeping.closeUnused();
        housekeeping.closeUnused();
        assertThat(regionMap.find(TwoNodes.REGION)).contains(leader.replica);
    }

    @Test
    void aFollowerStaysWhileItsProcedureUsesIt() {
        var follower = nodes.side(1).follows();
        var housekeeping = of(follower);
        for (int round = 0; round < 3; round++) {
            regionMap.getFor(TwoNodes.PROCEDURE, TwoNodes.REGION);
            housekeeping.closeUnused();
        }
        assertThat(regionMap.find(TwoNodes.REGION)).contains(follower.replica);
        housekeeping.closeUnused();
        housekeeping.closeUnused();
        assertThat(regionMap.find(TwoNodes.REGION)).isEmpty();
    }
}
