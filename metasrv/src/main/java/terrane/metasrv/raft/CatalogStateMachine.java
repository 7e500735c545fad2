package terrane.metasrv.raft;

import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

import terrane.core.FormatLevel;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.EntryCodec;
import terrane.core.time.Clock;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// Applies the entries of the Raft log to a [Catalog], and saves and loads snapshots of it.
final class CatalogStateMachine extends BaseStateMachine {
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Clock clock;
    private final Runnable leadershipMayHaveChanged;
    private final CompletableFuture<Throwable> logFailure = new CompletableFuture<>();
    private Catalog catalog = new Catalog();
    private volatile @Nullable Path memberFolder;
    private FormatLevel savedLevel = FormatLevel.RELEASE_2; // guarded by lock
    private volatile boolean mayHaveSnapshot = true;

    /// @param leadershipMayHaveChanged returns at once
    CatalogStateMachine(Clock clock, Runnable leadershipMayHaveChanged) {
        this.clock = clock;
        this.leadershipMayHaveChanged = leadershipMayHaveChanged;
    }

    /// The results of the changes in an entry, for the thread that submitted the entry in this
    /// process. It is never sent to another member.
    static final class Result implements Message {
        private final List<ChangeResult> results;

        Result(List<ChangeResult> results) {
            this.results = List.copyOf(results);
        }

        List<ChangeResult> results() {
            return results;
        }

        @Override
        public ByteString getContent() {
            return ByteString.EMPTY;
        }
    }

    <T> T read(Function<Catalog, T> reader) {
        lock.lock();
        try {
            return reader.apply(catalog);
        } finally {
            lock.unlock();
        }
    }

    boolean awaitChange(long version, Duration timeout) throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        lock.lock();
        try {
            while (catalog.version() <= version && !clock.passed(deadline)) {
                clock.await(changed, clock.until(deadline));
            }
            return catalog.version() > version;
        } finally {
            lock.unlock();
        }
    }

    /// Blocks until a write to the log fails. Ratis closes the log then, and does not open it again
    /// in this process.
    Throwable awaitLogFailure() throws InterruptedException {
        try {
            return logFailure.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the future is never completed exceptionally", e);
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage)
            throws IOException {
        super.initialize(server, group, raftStorage);
        memberFolder = raftStorage.getStorageDir().getRoot().toPath().getParent();
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            storage.init(raftStorage);
                            load(storage.getLatestSnapshot());
                        },
                        IOException.class);
    }

    /// Ratis pauses the state machine before it installs a snapshot of the leader, and checks that
    /// it is paused. Without this method a follower that needs a snapshot would never catch up.
    @Override
    public void pause() {
        mayHaveSnapshot = true;
        getLifeCycle().transitionIfValid(LifeCycle.State.PAUSING);
        getLifeCycle().transitionIfValid(LifeCycle.State.PAUSED);
    }

    /// Ratis calls this after it has installed a snapshot of the leader.
    @Override
    public void reinitialize() throws IOException {
        getLifeCycle()
                .startAndTransition(() -> load(storage.loadLatestSnapshot()), IOException.class);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    /// Ratis asks before each message to a follower. While there is no snapshot, its storage would
    /// list the folder each time.
    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return mayHaveSnapshot ? super.getLatestSnapshot() : null;
    }

    private void load(@Nullable SingleFileSnapshotInfo snapshot) throws IOException {
        mayHaveSnapshot = snapshot != null;
        if (snapshot == null) {
            return;
        }
        var file = snapshot.getFile().getPath();
        var loaded = CatalogSnapshot.decode(Files.readAllBytes(file));
        lock.lock();
        try {
            catalog = loaded;
            saveLevel();
            setLastAppliedTermIndex(
                    SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file.toFile()));
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public long takeSnapshot() throws IOException {
        byte[] bytes;
        TermIndex at;
        lock.lock();
        try {
            bytes = CatalogSnapshot.encode(catalog);
            at = getLastAppliedTermIndex();
        } finally {
            lock.unlock();
        }
        var file = storage.getSnapshotFile(at.getTerm(), at.getIndex());
        var digest = write(file, bytes);
        storage.updateLatestSnapshot(
                new SingleFileSnapshotInfo(new FileInfo(file.toPath(), digest), at));
        mayHaveSnapshot = true;
        return at.getIndex();
    }

    /// Both the snapshot and its checksum are complete and on disk afterwards, or neither exists:
    /// at its start a member loads the latest snapshot that it finds.
    private static MD5Hash write(File file, byte[] bytes) throws IOException {
        var out = new AtomicFileOutputStream(file);
        try {
            out.write(bytes);
        } catch (IOException e) {
            out.abort(); // close() would keep the incomplete file as the snapshot
            throw e;
        }
        out.close();
        try {
            return MD5FileUtil.computeAndSaveMd5ForFile(file);
        } catch (IllegalStateException e) { // Ratis throws this when it cannot write the file
            Files.deleteIfExists(file.toPath());
            Files.deleteIfExists(Path.of(file + MD5FileUtil.MD5_SUFFIX));
            throw new IOException("cannot write the checksum of a snapshot: " + file, e);
        }
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        var entry = transaction.getLogEntry();
        return CompletableFuture.completedFuture(new Result(apply(entry)));
    }

    private List<ChangeResult> apply(LogEntryProto entry) {
        var bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
        var changes = EntryCodec.decode(bytes);
        lock.lock();
        try {
            long before = catalog.version();
            var results = changes.stream().map(catalog::apply).toList();
            saveLevel();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            if (catalog.version() != before) {
                changed.signalAll();
            }
            return results;
        } finally {
            lock.unlock();
        }
    }

    private void saveLevel() {
        var folder = memberFolder;
        if (folder != null && !savedLevel.equals(catalog.formatLevel())) {
            savedLevel = catalog.formatLevel();
            try {
                FolderLevel.raise(folder, savedLevel);
            } catch (IOException e) {
                logFailure.complete(e);
            }
        }
    }

    /// Ratis closes the member after any error of this class, and leaves the process running.
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean isWholeServer) {
        if (!isWholeServer) {
            logFailure.complete(new IllegalStateException("Raft has stopped; see the log above"));
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
        logFailure.complete(cause);
    }

    @Override
    public void notifyLeaderReady() {
        leadershipMayHaveChanged.run();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        leadershipMayHaveChanged.run();
    }
}
