package terrane.metasrv.failover;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;
import static terrane.metasrv.procedure.MetasrvFixture.THIRD;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.WalPartition;
import terrane.core.catalog.Change;
import terrane.core.catalog.Leadership;
import terrane.core.lease.PhiAccrualFailureDetector;
import terrane.metasrv.failover.RegionSupervisor.ClaimantAllocator;
import terrane.metasrv.procedure.MetasrvFixture;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Tests how the regions of a lost datanode are spread over the others.
class RegionSupervisorTest {
    private MetasrvFixture fixture;
    private NodeHealth nodeHealth;

    @BeforeEach
    void killTheLeader() throws InterruptedException {
        fixture = MetasrvFixture.create();
        fixture.nodes.kill(FIRST);
        nodeHealth =
                new NodeHealth(
                        fixture.store,
                        fixture.nodes,
                        fixture.ledger,
                        new FailureDetector(
                                PhiAccrualFailureDetector.Parameters.DEFAULT,
                                fixture.ledger.terms(),
                                fixture.clock),
                        fixture.clock);
    }

    private static List<Node> allocate(ClaimantAllocator claimants, String topic, int regions) {
        var nodes = new ArrayList<Node>();
        for (int i = 0; i < regions; i++) {
            nodes.add(claimants.allocate(new WalPartition(topic, 0), FIRST).orElseThrow());
        }
        return nodes;
    }

    @Test
    void regionsOfOnePartitionGoToOneNodeIfThatIsEven() {
        var claimants = new ClaimantAllocator(nodeHealth, 8);
        assertThat(allocate(claimants, "a", 2)).containsOnly(SECOND);
        assertThat(allocate(claimants, "b", 2)).containsOnly(THIRD);
        assertThat(allocate(claimants, "c", 2)).containsOnly(SECOND);
        assertThat(allocate(claimants, "d", 2)).containsOnly(THIRD);
    }

    @Test
    void partitionIsSplitIfOneNodeWouldGetTooManyRegions() {
        var claimants = new ClaimantAllocator(nodeHealth, 6);
        assertThat(allocate(claimants, "a", 6))
                .containsExactly(SECOND, SECOND, SECOND, THIRD, THIRD, THIRD);
    }

    @Test
    void noNodeIsChosenIfNoneIsAlive() {
        fixture.nodes.kill(SECOND);
        fixture.nodes.kill(THIRD);
        assertThat(new ClaimantAllocator(nodeHealth, 1).allocate(new WalPartition("a", 0), FIRST))
                .isEmpty();
    }

    @Test
    void regionWaitsForItsDatanodeWhenTheWholeClusterStarts() throws InterruptedException {
        fixture.nodes.kill(SECOND);
        fixture.nodes.kill(THIRD);
        fixture.store.commit(new Change.NodeLeft(FIRST));
        try (var procedures = fixture.procedures()) {
            var supervisor = (RegionSupervisor) procedures.datanodeListener();
            restart(SECOND, supervisor);
            supervisor.checkOnce();
            var first = restart(FIRST, supervisor);
            supervisor.checkOnce();
            var region =
                    fixture.store
                            .read(catalog -> catalog.region(MetasrvFixture.REGION))
                            .orElseThrow();
            assertThat(((Leadership.Reclaiming) region.leadership()).claimant()).isEqualTo(first);
        }
    }

    private Node restart(Node before, RegionSupervisor supervisor) {
        var node = new Node(before.peer(), new Incarnation(9, before.peer().value()));
        fixture.register(node, Optional.of(before));
        supervisor.registered(node);
        fixture.store.commit(new Change.StorageProven(node));
        return node;
    }
}
