package terrane.metasrv.raft;

import static org.awaitility.Awaitility.await;

import terrane.core.Address;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.Change;
import terrane.core.time.SystemClock;
import terrane.metasrv.raft.CatalogStore.Member;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// The members of one Raft group in this process, on free loopback ports.
final class RaftCluster implements AutoCloseable {
    private static final int LEADERS_MAX = 5;

    private final Path directory;
    private final RaftPace pace;
    private final RaftSettings.Snapshots snapshots;
    private final List<Member> members = new ArrayList<>();
    private final TreeMap<String, RaftCatalogStore> running = new TreeMap<>();

    RaftCluster(int size, Path directory) {
        this(size, directory, RaftSettings.Snapshots.DEFAULT);
    }

    RaftCluster(int size, Path directory, RaftSettings.Snapshots snapshots) {
        this(size, directory, snapshots, RaftPace.SEPARATE_PROCESSES);
    }

    RaftCluster(int size, Path directory, RaftSettings.Snapshots snapshots, RaftPace pace) {
        this.pace = pace;
        this.directory = directory;
        this.snapshots = snapshots;
        for (int i = 0; i < size; i++) {
            members.add(member(i));
        }
        form();
        members.forEach(this::start);
    }

    private void form() {
        var folders = new TreeMap<String, UUID>();
        members.forEach(member -> folders.put(member.id(), Randomness.system().nextUuid()));
        members.forEach(
                member -> MemberFolder.open(folder(member), Randomness.system()).form(folders));
    }

    /// A member that is not part of the group yet.
    static Member member(int number) {
        var unused = new Address("127.0.0.1", number + 1);
        return new Member("m" + number, unused, unused, RaftAddresses.next());
    }

    void start(Member member) {
        open(member, false);
    }

    /// Starts a member that waits until the leader adds it.
    void join(Member member) {
        open(member, true);
    }

    private void open(Member member, boolean isJoining) {
        var folder = MemberFolder.open(folder(member), Randomness.system());
        if (isJoining) {
            folder.join();
        }
        running.put(
                member.id(),
                RaftCatalogStore.open(
                        new RaftCatalogStore.Config(
                                members, member.id(), member.raft(), folder(member)),
                        Optional.empty(),
                        isJoining || folder.isJoining(),
                        snapshots,
                        pace,
                        new SystemClock(),
                        () -> {}));
    }

    Path folder(Member member) {
        return directory.resolve(member.id());
    }

    RaftCatalogStore store(Member member) {
        return java.util.Objects.requireNonNull(running.get(member.id()));
    }

    void stop(Member member) {
        java.util.Objects.requireNonNull(running.remove(member.id())).close();
    }

    /// Waits until one of the running members leads.
    RaftCatalogStore leader() {
        return await().atMost(Duration.ofSeconds(30))
                .until(
                        () ->
                                running.values().stream()
                                        .filter(store -> store.leadingTerm().isPresent())
                                        .findFirst(),
                        java.util.Optional::isPresent)
                .orElseThrow();
    }

    /// Commits a change that may be repeated. A disk that is busy for a moment costs a leader its
    /// leadership. Then the outcome is unknown, and the next leader is asked.
    void commit(Change change) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                leader().commit(change);
                return;
            } catch (TerraneException.Uncertain e) {
                if (attempt == LEADERS_MAX) {
                    throw e;
                }
            }
        }
    }

    Member leadingMember() {
        return memberOf(leader());
    }

    Member memberOf(CatalogStore store) {
        return members.stream()
                .filter(member -> running.get(member.id()) == store)
                .findFirst()
                .orElseThrow();
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    List<RaftCatalogStore> all() {
        return List.copyOf(running.values());
    }

    @Override
    public void close() {
        running.values().forEach(RaftCatalogStore::close);
    }
}
