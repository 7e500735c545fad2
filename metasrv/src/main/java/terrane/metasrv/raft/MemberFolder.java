package terrane.metasrv.raft;

import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.formation.FolderState;
import terrane.core.formation.FolderStateCodec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;

/// The folder of a metasrv. Beside Raft's files it has a file that says whether the folder is blank
/// or part of a cluster.
///
/// Raft's files are created before this file says that the folder is part of a cluster. So a folder
/// that is part of a cluster and has no Raft files has lost them. Raft is not started on a blank
/// folder.
public final class MemberFolder {
    static final String STATE_FILE = "formation";

    private final Path directory;
    private volatile FolderState state;

    private MemberFolder(Path directory, FolderState state) {
        this.directory = directory;
        this.state = state;
    }

    /// Reads the state of the folder. Creates the folder, and marks it as blank, if it is empty or
    /// does not exist.
    ///
    /// @throws TerraneException.Rejected if the folder has lost Raft's files
    /// @throws TerraneException.Corrupt if its state cannot be read
    public static MemberFolder open(Path directory, Randomness randomness) {
        try {
            var file = directory.resolve(STATE_FILE);
            if (!Files.exists(file)) {
                if (Files.exists(raftFolder(directory))) {
                    return new MemberFolder(directory, FolderState.Formed.UNKNOWN);
                }
                createDurably(directory.toAbsolutePath());
                var folder = new MemberFolder(directory, FolderState.Formed.UNKNOWN);
                folder.save(new FolderState.Blank(randomness.nextUuid()));
                return folder;
            }
            var state = FolderStateCodec.decode(Files.readAllBytes(file));
            refuseWithoutRaftFiles(directory, state);
            return new MemberFolder(directory, state);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read or write the folder " + directory, e);
        }
    }

    /// Whether the folder has ever been part of a cluster. Changes nothing.
    public static boolean hasRaftFiles(Path directory) {
        return Files.exists(raftFolder(directory));
    }

    static Path raftFolder(Path directory) {
        return directory.resolve(RaftCatalogStore.GROUP.getUuid().toString());
    }

    private static void refuseWithoutRaftFiles(Path directory, FolderState state) {
        if (state instanceof FolderState.Formed(var folders)
                && !folders.isEmpty()
                && !Files.exists(raftFolder(directory))) {
            throw TerraneException.rejected(
                    ErrorCode.FOLDER_LOST,
                    "this metasrv was part of a cluster, but its folder has no Raft log any more:"
                            + " folder=%s. %s",
                    directory,
                    FormationDriver.LOST_FOLDER_ADVICE);
        }
    }

    public FolderState state() {
        return state;
    }

    /// Whether this metasrv joins an existing cluster: it may not vote or become the leader until a
    /// leader has added it.
    boolean isJoining() {
        return Files.exists(directory.resolve(STATE_FILE))
                && state.equals(FolderState.Formed.UNKNOWN);
    }

    /// Makes this metasrv join an existing cluster. Has no effect if the folder is not blank.
    public void join() {
        if (state instanceof FolderState.Blank) {
            save(FolderState.Formed.UNKNOWN);
        }
    }

    /// Makes this folder part of a new cluster.
    ///
    /// @param folders the ids of all folders of the cluster, by the ids of their metasrvs
    void form(SortedMap<String, UUID> folders) {
        try {
            createRaftFiles();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read or write the folder " + directory, e);
        }
        save(new FolderState.Formed(folders));
    }

    /// Deletes what a crash during an earlier call has left.
    private void createRaftFiles() throws IOException {
        delete(raftFolder(directory));
        var unused = new Address("127.0.0.1", 0); // no port is opened
        var settings = RaftSettings.of(unused, directory, RaftSettings.Snapshots.DEFAULT);
        var name = RaftCatalogStore.GROUP.getUuid().toString();
        StorageImplUtils.initRaftStorage(name, RaftStorage.StartupOption.FORMAT, settings).close();
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (var paths = Files.walk(folder)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /// The new state is on disk before [#state] returns it, because other metasrvs rely on it.
    private void save(FolderState next) {
        var file = directory.resolve(STATE_FILE);
        try {
            replace(file, FolderStateCodec.encode(next));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        state = next;
    }

    /// Writes a file that survives a power cut, as it was or as it will be.
    static void replace(Path file, byte[] content) throws IOException {
        var temporary = file.resolveSibling(file.getFileName() + ".new");
        try (var out =
                FileChannel.open(
                        temporary,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            var bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        sync(Objects.requireNonNull(file.getParent()));
    }

    private static void createDurably(Path directory) throws IOException {
        if (Files.exists(directory)) {
            return;
        }
        var parent = directory.getParent();
        if (parent != null) {
            createDurably(parent);
        }
        Files.createDirectories(directory);
        if (parent != null) {
            sync(parent);
        }
    }

    private static void sync(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
