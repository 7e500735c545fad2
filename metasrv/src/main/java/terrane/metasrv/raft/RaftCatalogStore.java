package terrane.metasrv.raft;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeCodec;
import terrane.core.catalog.ChangeResult;
import terrane.core.formation.FolderState;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.wire.tls.ClusterTls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// The catalog, replicated by Apache Ratis.
///
/// The leader submits changes to the Ratis server in its own process. Other members refuse changes
/// and name the leader.
public final class RaftCatalogStore implements CatalogStore {
    /// The same in every cluster: the addresses of the members tell clusters apart.
    static final RaftGroupId GROUP =
            RaftGroupId.valueOf(UUID.fromString("74657272-616e-4065-8d65-746173727630"));

    /// Longer than an election and a slow disk together.
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

    /// A member that joins loads a snapshot of some megabytes, perhaps through a slow network.
    private static final Duration REPLACE_TIMEOUT = Duration.ofMinutes(2);

    /// Several intervals of Raft's heartbeats.
    private static final int REACHABLE_TIMEOUT_MILLIS = 2_000;

    /// Several times as much as a start writes.
    private static final long FREE_BYTES_MIN = 1 << 20;

    private final RaftServer server;
    private final CatalogStateMachine stateMachine;
    private final Path folder;
    private final Clock clock;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final GroupCommit groupCommit;
    private final Address bind;
    private final RaftPace pace;
    private volatile LocalMembers localMembers = new LocalMembers();
    private volatile Optional<Thread> localWatch = Optional.empty();

    private RaftCatalogStore(
            RaftServer server,
            CatalogStateMachine stateMachine,
            Config config,
            RaftPace pace,
            Clock clock) {
        this.pace = pace;
        this.server = server;
        this.stateMachine = stateMachine;
        this.folder = config.directory();
        this.bind = config.bind();
        this.clock = clock;
        this.groupCommit = new GroupCommit(this::append, clock, COMMIT_TIMEOUT);
    }

    /// @param members the first members of the group; if the directory is not empty, the members
    ///   are read from its log
    /// @param self the id of this member
    /// @param bind listens for the other members, who may use another address for it
    /// @param directory of the Raft log and its snapshots
    public record Config(List<Member> members, String self, Address bind, Path directory) {
        public Config {
            members = List.copyOf(members);
        }
    }

    /// Loads the directory and joins the Raft group. The directory must be part of a cluster, see
    /// [FormationDriver].
    ///
    /// @param tls for the connections to the other members; empty for none
    /// @param leadershipMayHaveChanged called whenever [#leadingTerm] may have changed; returns at
    ///   once
    public static RaftCatalogStore start(
            Config config,
            Optional<ClusterTls> tls,
            RaftPace pace,
            Clock clock,
            Runnable leadershipMayHaveChanged) {
        return open(
                config,
                tls,
                isJoining(config),
                RaftSettings.Snapshots.DEFAULT,
                pace,
                clock,
                leadershipMayHaveChanged);
    }

    private static boolean isJoining(Config config) {
        var folder = MemberFolder.open(config.directory(), Randomness.system());
        Invariant.check(
                folder.state() instanceof FolderState.Formed,
                "the folder is not part of a cluster: %s",
                config.directory());
        return folder.isJoining();
    }

    /// As [#start], for a member that replaces a lost one. If the directory is empty, this member
    /// does not vote until the leader has added it.
    public static RaftCatalogStore join(
            Config config,
            Optional<ClusterTls> tls,
            Clock clock,
            Runnable leadershipMayHaveChanged) {
        MemberFolder.open(config.directory(), Randomness.system()).join();
        return open(
                config,
                tls,
                true,
                RaftSettings.Snapshots.DEFAULT,
                RaftPace.SEPARATE_PROCESSES,
                clock,
                leadershipMayHaveChanged);
    }

    static RaftCatalogStore open(
            Config config,
            Optional<ClusterTls> tls,
            boolean isJoining,
            RaftSettings.Snapshots snapshots,
            RaftPace pace,
            Clock clock,
            Runnable leadershipMayHaveChanged) {
        var stateMachine = new CatalogStateMachine(clock, leadershipMayHaveChanged);
        var first = config.members().stream().map(RaftPeers::peer).toList();
        var group = RaftGroup.valueOf(GROUP, isJoining ? List.of() : first);
        try {
            requireFreeSpace(config.directory());
            VoteFileRepair.repair(MemberFolder.raftFolder(config.directory()));
            var server =
                    RaftServer.newBuilder()
                            .setServerId(RaftPeerId.valueOf(config.self()))
                            .setGroup(group)
                            .setProperties(
                                    RaftSettings.of(
                                            config.bind(), config.directory(), snapshots, pace))
                            .setParameters(RaftSettings.parameters(tls))
                            .setStateMachine(stateMachine)
                            .setOption(RaftStorage.StartupOption.RECOVER)
                            .build();
            start(server, config.directory());
            if (pace == RaftPace.ONE_PROCESS) {
                PauseMonitor.stop(server);
            }
            return new RaftCatalogStore(server, stateMachine, config, pace, clock);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start Raft: bind=" + config.bind(), e);
        }
    }

    /// Ratis may leave incomplete files behind if the disk becomes full while it starts.
    private static void requireFreeSpace(Path folder) throws IOException {
        long free = Files.getFileStore(folder).getUsableSpace();
        if (free < FREE_BYTES_MIN) {
            throw TerraneException.rejected(
                    ErrorCode.FOLDER_FAILED,
                    "the disk has no room for the log of this metasrv: free some space and start it"
                            + " again: metasrv.folder=%s freeBytes=%d neededBytes=%d",
                    folder,
                    free,
                    FREE_BYTES_MIN);
        }
    }

    private static void start(RaftServer server, Path folder) throws IOException {
        try {
            server.start();
        } catch (CompletionException e) { // Ratis could not load its files
            throw new TerraneException.Rejected(
                    ErrorCode.FOLDER_FAILED,
                    "this metasrv cannot read its folder: repair the disk, or replace this metasrv"
                            + " by one with an empty folder and another id:"
                            + " metasrv.folder=%s cause=%s".formatted(folder, e.getCause()),
                    e);
        }
    }

    /// Makes this member known to the others of its process, until it is closed.
    public RaftCatalogStore among(LocalMembers members) {
        localMembers = members;
        members.add(bind, group(), this);
        if (pace == RaftPace.ONE_PROCESS) {
            localWatch =
                    Optional.of(Threads.virtual("local-members", () -> members.watch(this, clock)));
        }
        return this;
    }

    /// A lone member writes an entry, too: that is how it notices a failed disk.
    @Override
    public void quorumRound() throws InterruptedException {
        long term = leadingTerm().orElseThrow(this::notLeader);
        var voters = voters();
        if (voters.size() < 2 || !localMembers.areInTerm(voters, term)) {
            CatalogStore.super.quorumRound();
        }
    }

    /// During a change of members, the old and the new ones.
    private List<Address> voters() {
        try {
            var all = server.getDivision(GROUP).getRaftConf().getAllPeers();
            return all.stream().map(peer -> Address.parse("peer", peer.getAddress())).toList();
        } catch (IOException e) {
            throw new UncheckedIOException("the Raft server has no group", e);
        }
    }

    @Override
    public ChangeResult commit(Change change) throws InterruptedException {
        long term = leadingTerm().orElseThrow(this::notLeader);
        return groupCommit.commit(term, encode(change));
    }

    @Override
    public void commitAll(List<Change> changes) throws InterruptedException {
        long term = leadingTerm().orElseThrow(this::notLeader);
        groupCommit.commitAll(term, changes.stream().map(RaftCatalogStore::encode).toList());
    }

    private static byte[] encode(Change change) {
        byte[] bytes = ChangeCodec.encode(change);
        if (bytes.length > RaftSettings.CHANGE_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the change is too large for the Raft log: bytes=%d max=%d",
                    bytes.length,
                    RaftSettings.CHANGE_BYTES_MAX);
        }
        return bytes;
    }

    private List<ChangeResult> append(long term, byte[] entry) throws InterruptedException {
        if (!leadingTerm().equals(OptionalLong.of(term))) {
            throw notLeader();
        }
        return results(submit(entry));
    }

    private RaftClientReply submit(byte[] bytes) throws InterruptedException {
        var request =
                RaftClientRequest.newBuilder()
                        .setClientId(client)
                        .setServerId(server.getId())
                        .setGroupId(GROUP)
                        .setCallId(calls.incrementAndGet())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes)))
                        .setType(RaftClientRequest.writeRequestType())
                        .build();
        try {
            return clock.get(server.submitClientRequestAsync(request), COMMIT_TIMEOUT);
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw GroupCommit.outcomeUnknown(e);
        }
    }

    /// Only two errors prove that Ratis did not append the entry. "Not the leader" is not one of
    /// them: Ratis also returns it if it lost the leadership after it had appended the entry.
    private List<ChangeResult> results(RaftClientReply reply) {
        if (reply.isSuccess()) {
            Invariant.check(
                    reply.getMessage() instanceof CatalogStateMachine.Result,
                    "unexpected reply of the state machine: %s",
                    reply);
            return ((CatalogStateMachine.Result) reply.getMessage()).results();
        }
        if (reply.getLeaderNotReadyException() != null
                || reply.getLeaderSteppingDownException() != null) {
            throw notLeader();
        }
        throw GroupCommit.outcomeUnknown(reply.getException());
    }

    private TerraneException.NotLeader notLeader() {
        var rpc = leader().map(Member::rpc);
        return new TerraneException.NotLeader(
                ErrorCode.NO_METASRV_LEADER,
                rpc.map(address -> "this metasrv does not lead: leader=" + address)
                        .orElse("no metasrv leads at the moment"),
                null,
                rpc.orElse(null));
    }

    @Override
    public <T> T read(Function<Catalog, T> reader) {
        return stateMachine.read(reader);
    }

    @Override
    public boolean awaitChange(long version, Duration timeout) throws InterruptedException {
        return stateMachine.awaitChange(version, timeout);
    }

    @Override
    public TerraneException awaitFailure() throws InterruptedException {
        var cause = stateMachine.awaitLogFailure();
        return TerraneException.unavailable(
                ErrorCode.FOLDER_FAILED,
                "this metasrv cannot write its log and stops: free some space or repair the disk,"
                        + " and start it again; the others continue if they are a majority:"
                        + " metasrv.folder=%s cause=%s",
                folder,
                cause);
    }

    private DivisionInfo division() {
        return group().getInfo();
    }

    private RaftServer.Division group() {
        try {
            return server.getDivision(GROUP);
        } catch (IOException e) {
            throw new UncheckedIOException("the Raft server has no group", e);
        }
    }

    @Override
    public OptionalLong leadingTerm() {
        var division = division();
        long term = division.getCurrentTerm();
        // "Ready" means that this member has applied an entry of its own term. The second look at
        // the
        // term is for a leadership that was lost and won again in between.
        boolean leads = division.isLeader() && division.isLeaderReady();
        return leads && division.getCurrentTerm() == term
                ? OptionalLong.of(term)
                : OptionalLong.empty();
    }

    @Override
    public Optional<Member> leader() {
        var division = division();
        // After the election timeout the leader may have failed, and nobody should be sent to it.
        return division.isLeader()
                ? leader(division)
                : leaderHeardWithin(
                        Duration.ofMillis(pace.stretch(RaftSettings.ELECTION_MILLIS_MAX)));
    }

    @Override
    public Optional<Member> leaderHeardWithin(Duration time) {
        var division = division();
        var role = division.getRoleInfoProto();
        boolean isHeard =
                role.hasFollowerInfo()
                        && role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs()
                                <= time.toMillis();
        return leader(division).filter(leader -> isHeard || isLeaderHere(leader));
    }

    private boolean isLeaderHere(Member member) {
        return pace == RaftPace.ONE_PROCESS && localMembers.isLeader(member.raft());
    }

    private Optional<Member> leader(DivisionInfo division) {
        var id = division.getLeaderId();
        return members().stream()
                .filter(member -> id != null && member.id().equals(id.toString()))
                .findFirst();
    }

    @Override
    public void electIfLeaderHasEnded() throws InterruptedException {
        var division = division();
        var leader = leader(division);
        if (division.isFollower() && leader.isPresent()) {
            var _ = electIfEnded(leader.get());
        }
    }

    /// @return whether this member has started an election
    boolean electIfEnded(Member leader) throws InterruptedException {
        long term = division().getCurrentTerm();
        return new EarlyElection(server, clock).startIfEnded(leader, term, members());
    }

    @Override
    public boolean isUpToDate() {
        try {
            var division = server.getDivision(GROUP);
            long committed = division.getRaftLog().getLastCommittedIndex();
            return leader().isPresent() && division.getInfo().getLastAppliedIndex() >= committed;
        } catch (IOException e) {
            throw new UncheckedIOException("the Raft server has no group", e);
        }
    }

    @Override
    public boolean isReachable(Member member) {
        if (pace == RaftPace.ONE_PROCESS && localMembers.isRunning(member.raft())) {
            return true;
        }
        return division().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getId().getId().toStringUtf8().equals(member.id()))
                .anyMatch(follower ->
                        follower.getLastRpcElapsedTimeMs()
                                < pace.stretchSilence(REACHABLE_TIMEOUT_MILLIS));
    }

    @Override
    public List<Member> members() {
        return RaftPeers.members(peers());
    }

    private Collection<RaftPeer> peers() {
        try {
            return server.getDivision(GROUP).getRaftConf().getCurrentPeers();
        } catch (IOException e) {
            throw new UncheckedIOException("the Raft server has no group", e);
        }
    }

    @Override
    public void replace(String lostId, Member successor) throws InterruptedException {
        if (leadingTerm().isEmpty()) {
            throw notLeader();
        }
        var next =
                MemberReplacement.nextMembers(
                        members(), server.getId().toString(), lostId, successor, this);
        var request =
                new SetConfigurationRequest(
                        client,
                        server.getId(),
                        GROUP,
                        calls.incrementAndGet(),
                        next.stream().map(RaftPeers::peer).toList());
        try {
            var reply = clock.get(server.setConfigurationAsync(request), REPLACE_TIMEOUT);
            if (!reply.isSuccess()) {
                throw MemberReplacement.failure(reply.getException());
            }
        } catch (IOException | ExecutionException | TimeoutException e) {
            throw GroupCommit.outcomeUnknown(e);
        }
        MemberReplacement.awaitVoter(group(), successor, clock);
    }

    @Override
    public void close() {
        localWatch.ifPresent(Thread::interrupt);
        localMembers.remove(bind);
        groupCommit.close();
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot stop Raft", e);
        }
    }
}
