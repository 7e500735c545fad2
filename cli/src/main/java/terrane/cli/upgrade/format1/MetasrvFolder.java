package terrane.cli.upgrade.format1;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.ChangeCodec;
import terrane.metasrv.raft.CatalogBackup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;

/// The folder of a metasrv before, during and after its conversion.
///
///     formation            during the conversion a text that no release can read, so none starts
///     <group>/             Ratis' files
///     format-1/            the two as they were before the conversion
///     format-1.work/       files in the making
///
/// Methods throw [UncheckedIOException] if the disk fails.
public record MetasrvFolder(Path path) {
    private static final String GROUP = "74657272-616e-4065-8d65-746173727630";
    private static final String FORMATION = "formation";
    private static final byte[] FROZEN =
            "This folder is being converted. Run 'terrane upgrade' again.\n"
                    .getBytes(StandardCharsets.UTF_8);

    Path old() {
        return path.resolve("format-1");
    }

    /// For files in the making.
    Path work() {
        return path.resolve("format-1.work");
    }

    /// Whether a conversion has begun here and has not ended.
    public boolean isFrozen() {
        var file = path.resolve(FORMATION);
        try {
            return Files.exists(file) && Arrays.equals(Files.readAllBytes(file), FROZEN);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /// Whether Ratis' files are of format 1. False if they are damaged, which Ratis reports, and
    /// for a log without a snapshot and without a table, which is the same in format 2.
    public boolean isFormat1() {
        try {
            var group = path.resolve(GROUP);
            var snapshot = OldRaftLog.readSnapshot(group).snapshot();
            if (snapshot.isPresent()) {
                OldSnapshot.read(snapshot.get());
                return true;
            }
            var creation =
                    OldRaftLog.read(group).changes().filter(OldChanges::isCreateTable).findFirst();
            creation.ifPresent(new OldChanges(new OldCatalog())::apply);
            return creation.isPresent() && !isCurrent(creation.get());
        } catch (TerraneException.Corrupt | IOException | IllegalStateException e) {
            return false;
        }
    }

    private static boolean isCurrent(byte[] change) {
        try {
            ChangeCodec.decode(change);
            return true;
        } catch (TerraneException.Corrupt e) {
            return false;
        }
    }

    /// Whether there is a log without a snapshot and without a table, which format 1 can read.
    boolean hasNoTableYet() {
        var group = path.resolve(GROUP);
        try {
            return Files.exists(group)
                    && OldRaftLog.readSnapshot(group).snapshot().isEmpty()
                    && OldRaftLog.read(group).replay().nextTable.equals(TableId.FIRST);
        } catch (TerraneException.Corrupt | IOException | IllegalStateException e) {
            return false;
        }
    }

    private Path oldGroup() {
        var moved = old().resolve(GROUP);
        return isFrozen() && Files.exists(moved) ? moved : path.resolve(GROUP);
    }

    OldRaftLog readLog() {
        try {
            return OldRaftLog.read(oldGroup());
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /// Takes Ratis' lock, which keeps a metasrv and a second conversion away until it is closed.
    ///
    /// @throws TerraneException.Rejected if another process has it
    FileChannel lock() {
        try {
            var channel =
                    FileChannel.open(
                            oldGroup().resolve("in_use.lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (tryLock(channel)) {
                return channel;
            }
            channel.close();
        } catch (IOException e) {
            throw failed(e);
        }
        throw TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "a metasrv or another 'terrane upgrade' uses the folder; stop every process of the"
                        + " cluster, and try again: folder=%s",
                path);
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    /// Moves the files of format 1 aside. From here on the log never changes. Safe to repeat.
    void freeze() {
        var formation = path.resolve(FORMATION);
        try {
            if (!isFrozen()) {
                Files.createDirectories(old());
                if (Files.exists(formation)) {
                    replace(old().resolve(FORMATION), Files.readAllBytes(formation));
                }
                replace(formation, FROZEN);
            }
            if (!Files.exists(old().resolve(GROUP))) {
                Files.move(
                        path.resolve(GROUP), old().resolve(GROUP), StandardCopyOption.ATOMIC_MOVE);
                sync(old());
                sync(path);
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /// Ends the conversion of a frozen folder. The result is what a restored backup leaves: a
    /// snapshot, and no file `formation`.
    void install(Catalog catalog) {
        try {
            delete(work());
            delete(path.resolve(GROUP));
            CatalogBackup.copy(catalog, work());
            try (var made = Files.walk(work())) {
                for (var each : made.toList()) {
                    sync(each);
                }
            }
            Files.move(work().resolve(GROUP), path.resolve(GROUP), StandardCopyOption.ATOMIC_MOVE);
            delete(work());
            sync(path);
            Files.delete(path.resolve(FORMATION));
            sync(path);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    void deleteWork() {
        try {
            delete(work());
        } catch (IOException e) {
            throw failed(e);
        }
    }

    void deleteOldState() {
        try {
            delete(old());
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private static void replace(Path file, byte[] content) throws IOException {
        var temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.write(temporary, content);
        sync(temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        sync(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }

    private static void sync(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (var paths = Files.walk(folder)) {
            for (var each : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }

    private UncheckedIOException failed(IOException cause) {
        return new UncheckedIOException("cannot read or write the folder " + path, cause);
    }
}
