package terrane.metasrv.raft;

import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.MD5FileUtil;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;

/// A backup of the catalog as text: a line that names the form, then the catalog and its checksum
/// in base64.
public final class CatalogBackup {
    static final String FORM = "terrane metasrv backup, form 1\n";
    private static final int LINE_CHARS = 76;
    private static final byte[] NEWLINE = {'\n'};

    /// The position at which the Raft log of a restored group begins. Any position will do if it is
    /// the same for all members.
    private static final long TERM = 1;

    private static final long INDEX = 1;

    private CatalogBackup() {}

    /// Call this while the catalog does not change, as in [CatalogStore#read].
    public static String of(Catalog catalog) {
        var encoder = Base64.getMimeEncoder(LINE_CHARS, NEWLINE);
        return FORM + encoder.encodeToString(CatalogSnapshot.encode(catalog)) + "\n";
    }

    /// @throws TerraneException.Rejected if the text is not a backup
    /// @throws TerraneException.Corrupt if the backup is damaged or incomplete
    public static void check(String backup) {
        read(backup);
    }

    /// Throws as [#check] does.
    public static Catalog read(String backup) {
        if (!backup.startsWith(FORM)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the text is not a backup of a metasrv, or one in a form that this version"
                            + " cannot read");
        }
        try {
            var text = backup.substring(FORM.length()).replace("\n", "");
            return CatalogSnapshot.decode(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_RECORD, "the backup is damaged; use another one: %s", e);
        }
    }

    /// Creates the folder of a metasrv from a backup. Restore all members of the group from the
    /// same backup while none of them runs.
    ///
    /// @param directory as in [RaftCatalogStore.Config]; must be empty or not exist
    /// @throws TerraneException.Rejected if the folder is not empty, or the text is not a backup
    /// @throws TerraneException.Corrupt if the backup is damaged or incomplete
    public static void restore(String backup, Path directory) {
        var catalog = read(backup);
        // A fixed time, so that the catalog is the same on every member. It becomes the end of
        // procedures, which is only shown.
        catalog.restored(Instant.EPOCH);
        copy(catalog, directory);
    }

    /// Creates the folder of a metasrv with exactly this catalog. Only safe if no datanode has ever
    /// led a region under a later one; otherwise use [#restore].
    ///
    /// @param directory as for [#restore]
    public static void copy(Catalog catalog, Path directory) {
        try {
            refuseUnlessEmpty(directory);
            write(CatalogSnapshot.encode(catalog), directory, TERM, INDEX);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot restore into " + directory, e);
        }
    }

    /// Writes what Ratis leaves on disk when it has taken a snapshot and deleted the log before it.
    static void write(byte[] snapshot, Path directory, long term, long index) throws IOException {
        Files.createDirectories(directory);
        var unused = new Address("127.0.0.1", 0); // no port is opened
        var settings = RaftSettings.of(unused, directory, RaftSettings.Snapshots.DEFAULT);
        var group = RaftCatalogStore.GROUP.getUuid().toString();
        try (RaftStorage storage =
                StorageImplUtils.initRaftStorage(
                        group, RaftStorage.StartupOption.FORMAT, settings)) {
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, null));
            var name = SimpleStateMachineStorage.getSnapshotFileName(term, index);
            var folder = storage.getStorageDir().getStateMachineDir().toPath();
            var file = Files.createDirectories(folder).resolve(name).toFile();
            try (var out = new AtomicFileOutputStream(file)) {
                out.write(snapshot);
            }
            MD5FileUtil.computeAndSaveMd5ForFile(file);
        }
    }

    private static void refuseUnlessEmpty(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (var files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "the folder is not empty; restore into an empty one, because what this"
                                + " folder holds is newer than any backup: %s",
                        directory);
            }
        }
    }

    public static String load(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
