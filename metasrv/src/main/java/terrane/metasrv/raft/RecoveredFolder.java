package terrane.metasrv.raft;

import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;

import terrane.core.recovery.CatalogCopy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;

/// Gives the folder of a metasrv a recovered catalog, in one step: an interruption leaves it
/// without a catalog or with the whole.
public final class RecoveredFolder {
    private static final String WORK_FOLDER = "recovering";

    /// The Raft log of an era begins above those of earlier ones. So a member that has kept an old
    /// folder cannot append to it.
    private static final int ERA_BITS = 36;

    private final Path directory;

    /// @param directory as in [RaftCatalogStore.Config]; need not exist
    public RecoveredFolder(Path directory) {
        this.directory = directory;
    }

    public Path directory() {
        return directory;
    }

    /// Whether the folder has Raft's files, of whatever cluster.
    public boolean hasCatalog() {
        return Files.exists(MemberFolder.raftFolder(directory));
    }

    /// Whether [#write] has given it this catalog.
    public boolean has(CatalogCopy recovered) {
        var name = SimpleStateMachineStorage.getSnapshotFileName(term(recovered), index(recovered));
        return Files.exists(MemberFolder.raftFolder(directory).resolve("sm").resolve(name));
    }

    private static long term(CatalogCopy recovered) {
        return recovered.era().number() << (ERA_BITS / 2);
    }

    private static long index(CatalogCopy recovered) {
        return recovered.era().number() << ERA_BITS;
    }

    /// Call this only unless [#hasCatalog].
    public void write(CatalogCopy recovered) {
        var work = directory.resolve(WORK_FOLDER);
        try {
            delete(work);
            CatalogBackup.write(
                    CatalogSnapshot.encode(recovered.catalog()),
                    work,
                    term(recovered),
                    index(recovered));
            for (var path : tree(work)) {
                sync(path);
            }
            Files.deleteIfExists(directory.resolve(MemberFolder.STATE_FILE));
            Files.move(
                    MemberFolder.raftFolder(work),
                    MemberFolder.raftFolder(directory),
                    StandardCopyOption.ATOMIC_MOVE);
            delete(work);
            sync(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write into " + directory, e);
        }
    }

    /// Each folder after what it contains.
    private static List<Path> tree(Path folder) throws IOException {
        try (var paths = Files.walk(folder)) {
            return paths.sorted(Comparator.reverseOrder()).toList();
        }
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            for (var path : tree(folder)) {
                Files.delete(path);
            }
        }
    }

    private static void sync(Path path) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
