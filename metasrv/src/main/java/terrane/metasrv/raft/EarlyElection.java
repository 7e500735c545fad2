package terrane.metasrv.raft;

import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

import terrane.core.Address;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore.Member;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Starts an election at once if nothing listens on the leader's Raft port: its process has ended.
/// Raft would wait for its election timeout, as it still does for a leader that is only silent.
///
/// No safety argument depends on this class: Raft allows an election at any time.
final class EarlyElection {
    private static final System.Logger LOG = System.getLogger(EarlyElection.class.getName());

    private static final int CONNECT_TIMEOUT_MILLIS = 200;

    /// A process that ends closes its ports one after the other.
    private static final int ATTEMPTS = 4;

    private static final Duration ATTEMPT_INTERVAL = Duration.ofMillis(50);

    /// Followers take turns in the order of their ids, so that they do not split the votes. This is
    /// enough for a request for a vote to arrive.
    private static final Duration TURN = Duration.ofMillis(300);

    private final RaftServer server;
    private final Clock clock;

    EarlyElection(RaftServer server, Clock clock) {
        this.server = server;
        this.clock = clock;
    }

    /// @param term in which this member follows that leader
    /// @return whether this member has started an election
    boolean startIfEnded(Member leader, long term, List<Member> members)
            throws InterruptedException {
        var self = server.getId().toString();
        long before =
                members.stream()
                        .filter(member -> !member.equals(leader) && member.id().compareTo(self) < 0)
                        .count();
        clock.sleep(TURN.multipliedBy(before));
        for (int i = 0; i < ATTEMPTS; i++) {
            if (refusesConnections(leader.raft())) {
                return start(leader, term);
            }
            clock.sleep(ATTEMPT_INTERVAL);
        }
        return false;
    }

    private static boolean refusesConnections(Address address) {
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MILLIS);
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }

    private boolean start(Member leader, long term) {
        boolean hasBegun = start(server, RaftPeerId.valueOf(leader.id()), term);
        if (hasBegun) {
            LOG.log(Level.INFO, "the leader has ended; an election begins: id={0}", leader.id());
        }
        return hasBegun;
    }

    /// Has a follower begin an election. Ratis refuses if the follower has no entry of its term;
    /// then the election waits for the timeout.
    static void startNow(RaftServer.Division follower) {
        var info = follower.getInfo();
        var leader = Objects.requireNonNullElse(info.getLeaderId(), follower.getId());
        var _ = start(follower.getRaftServer(), leader, info.getCurrentTerm());
    }

    /// Sends a member the request by which a leader names its successor. Ratis ignores it if a
    /// later term has begun.
    private static boolean start(RaftServer server, RaftPeerId leader, long term) {
        var request =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(server.getId().toByteString())
                        .setRaftGroupId(
                                RaftGroupIdProto.newBuilder()
                                        .setId(RaftCatalogStore.GROUP.toByteString()));
        try {
            var reply =
                    server.startLeaderElection(
                            StartLeaderElectionRequestProto.newBuilder()
                                    .setServerRequest(request)
                                    .setLeaderLastEntry(TermIndexProto.newBuilder().setTerm(term))
                                    .build());
            return reply.getServerReply().getSuccess();
        } catch (IOException e) {
            LOG.log(Level.INFO, "cannot start an election; Raft will after its timeout", e);
            return false;
        }
    }
}
