package terrane.datanode.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.lease.LeaseTerms;
import terrane.core.time.PlatformThreads;
import terrane.core.time.SystemClock;
import terrane.wire.TcpTransport;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.rpc.RequestHandler;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/// Shows that leases survive a metasrv that is slow or does not reply, and that the datanode sends
/// no more requests to a slow one. Uses two metasrvs and real connections.
class DatanodeHeartbeatTest {
    private static final RegionId REGION = new RegionId(7);
    private static final Epoch EPOCH = new Epoch(1);
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);

    private final SystemClock clock = new SystemClock();
    private final TcpTransport transport = new TcpTransport(clock);
    private final FakeMetasrv first = new FakeMetasrv(transport, clock, LEASE);
    private final FakeMetasrv second = new FakeMetasrv(transport, clock, LEASE);
    private final LeaseTable leases = new LeaseTable(clock);
    private final MetasrvSession session = session(List.of(first.address(), second.address()));
    private final DatanodeHeartbeat datanodeHeartbeat =
            new DatanodeHeartbeat(session, leases, new Idle(), clock, new LeaseTerms(LEASE));

    private MetasrvSession session(List<Address> metasrvs) {
        var somewhere = new Address("127.0.0.1", 1);
        var node = new Node(new PeerId(1), new Incarnation(1, 1));
        return new MetasrvSession(
                transport,
                metasrvs,
                new MetasrvSession.Identity(node, somewhere, somewhere, "test"),
                RequestHandler.none(),
                _ -> Optional.empty(),
                clock);
    }

    private record Idle() implements DatanodeHeartbeat.NodeReport {
        @Override
        public List<DatanodeRequest.UnreadableRecord> unreadable() {
            return List.of();
        }

        @Override
        public List<DatanodeRequest.FlushedRegion> regions() {
            return List.of();
        }

        @Override
        public DatanodeRequest.Load load() {
            return new DatanodeRequest.Load(0, 0, Optional.empty());
        }
    }

    private boolean held() throws InterruptedException {
        return leases.awaitHeld(REGION, EPOCH, WAIT_TIMEOUT);
    }

    @AfterEach
    void close() {
        datanodeHeartbeat.close();
        first.close();
        second.close();
        transport.close();
    }

    @Test
    void aLateReplyRenewsTheLeaseWithoutANewRegistration() throws InterruptedException {
        first.leads();
        var asked = second.asked();
        first.delaysRepliesUntil(asked); // the node looks for another leader after a third
        leases.request(REGION, EPOCH);
        datanodeHeartbeat.start(PlatformThreads.system());
        assertThat(held()).isTrue();
        assertThat(asked.getCount()).as("the datanode tried the other metasrv").isZero();
        assertThat(first.registrations()).isEqualTo(1);
    }

    @Test
    void aVeryLateReplyCausesNeitherRegistrationsNorConnections() throws InterruptedException {
        first.leads();
        first.delaysRepliesUntil(second.askedTimes(3)); // after a whole lease
        leases.request(REGION, EPOCH);

        datanodeHeartbeat.start(PlatformThreads.system());

        assertThat(held()).isTrue();
        assertThat(first.registrations()).isEqualTo(1);
        assertThat(second.connections()).isEqualTo(1);
    }

    @Test
    void theDatanodeFindsAnotherLeaderWhileTheOldOneDoesNotReply() throws InterruptedException {
        first.leads();
        leases.request(REGION, EPOCH);
        datanodeHeartbeat.start(PlatformThreads.system());
        assertThat(held()).isTrue();
        second.leads();
        first.delaysRepliesUntil(new CountDownLatch(1)); // for ever
        second.awaitCaller(WAIT_TIMEOUT);
        assertThat(leases.isHeld(REGION, EPOCH))
                .as("the lease has not expired in the meantime")
                .isTrue();
        second.awaitHeartbeat(WAIT_TIMEOUT);
        assertThat(leases.isHeld(REGION, EPOCH)).isTrue();
        assertThat(first.registrations()).isEqualTo(1);
    }

    @Test
    void aReplacedDatanodeSendsNoMoreHeartbeats() throws InterruptedException {
        first.leads();
        first.refusesAllDatanodes();
        datanodeHeartbeat.start(PlatformThreads.system());

        assertThat(datanodeHeartbeat.awaitReplaced()).hasMessageContaining("was replaced");
        assertThat(first.refusals()).as("it does not try again").isEqualTo(1);
        assertThat(leases.isHeld(REGION, EPOCH)).isFalse();
    }

    @Test
    void theLeadersRefusalIsReportedAlthoughOtherMetasrvsWereTriedLater() {
        first.leads();
        first.refusesBecauseThePeerIdIsInUse();

        assertThatThrownBy(session::connect)
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessage("is in use");
    }
}
