package terrane.engine.backup;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.ParallelTasks;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.manifest.RegionVerifier;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.ObjectStore.CreateResult;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// A store with backups:
///
///     backups/<name>                                   the index of a backup
///     files/<cluster>/regions/<table>/<region>/data/…  a data file, which several backups may need
///     locks/…                                          see [BackupLock]
///
/// Several threads may use it at once.
public final class BackupStore {
    /// Of all tables together. Each takes room for one file on the local disk.
    private static final int TRANSFERS_AT_ONCE_MAX = 8;

    /// The outcome of a create is sometimes unknown; then the same one is tried again.
    private static final int CREATE_ATTEMPTS_MAX = 10;

    private static final String BACKUPS = "backups/";

    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private final ObjectStore store;
    private final Semaphore transfers = new Semaphore(TRANSFERS_AT_ONCE_MAX);

    /// The sizes of the files in the store, for [#copy]. A cluster's files are listed once.
    private final Map<String, Long> storedSizes = new ConcurrentHashMap<>();

    private final Set<ClusterId> listed = new HashSet<>(); // guarded by itself

    /// Learns how far a backup, a verification or a restore is.
    @FunctionalInterface
    public interface Progress {
        void update(long doneBytes, long sizeBytes);
    }

    /// @param files which the store did not have yet
    public record Copied(int files, long sizeBytes) {}

    public record Problem(String object, String reason) {}

    /// A data file and its region.
    record StoredFile(ClusterId cluster, RegionId region, DataFile file) {
        static List<StoredFile> of(Manifest manifest) {
            return manifest.files().stream()
                    .map(file -> new StoredFile(manifest.cluster(), manifest.region(), file))
                    .toList();
        }

        String name() {
            return folder(cluster) + new RegionPaths(region).object(file);
        }
    }

    public BackupStore(ObjectStore store) {
        this.store = store;
    }

    // ------------------------------------------------------------ indexes

    static String index(String name) {
        return BACKUPS + name;
    }

    /// The names of the backups, the oldest first. Reads no index.
    public List<String> names() throws InterruptedException {
        return store.list(BACKUPS).stream()
                .map(object -> object.name().substring(BACKUPS.length()))
                .toList();
    }

    /// @param name one of [#names]
    /// @throws TerraneException.Corrupt if the index is damaged
    public Optional<Backup> read(String name) throws InterruptedException {
        return store.read(index(name)).map(bytes -> decode(index(name), bytes));
    }

    /// The oldest first.
    ///
    /// @throws TerraneException.Corrupt if an index is damaged
    public List<Backup> list() throws InterruptedException {
        var backups = new ArrayList<Backup>();
        for (var name : names()) {
            read(name).ifPresent(backups::add);
        }
        return backups;
    }

    private static Backup decode(String object, byte[] bytes) {
        try {
            return BackupCodec.decode(bytes);
        } catch (TerraneException.Corrupt e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_FILE, e.text() + ": object=" + object, e);
        }
    }

    /// Writes the index of a backup, when all its files are there.
    ///
    /// @throws TerraneException.Rejected if there is a backup of this name
    public void add(Backup backup) throws InterruptedException {
        if (!tryAdd(backup)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT, "the backup exists: %s", backup.name());
        }
    }

    /// As [#add], but takes the name of the next free second if another backup has its own.
    ///
    /// @return the backup as it is stored
    public Backup addUnderFreeName(Backup backup) throws InterruptedException {
        var named = backup;
        for (long seconds = 1; !tryAdd(named); seconds++) {
            named =
                    new Backup(
                            backup.cluster(),
                            nameAt(backup.taken().plusSeconds(seconds)),
                            backup.taken(),
                            backup.tables(),
                            backup.definitions());
        }
        return named;
    }

    public static String nameAt(Instant taken) {
        return NAME.format(taken);
    }

    /// @return false if another backup has its name
    private boolean tryAdd(Backup backup) throws InterruptedException {
        byte[] index = BackupCodec.encode(backup);
        for (int i = 0; i < CREATE_ATTEMPTS_MAX; i++) {
            var result = store.create(BACKUPS + backup.name(), index);
            if (result == CreateResult.CREATED) {
                return true;
            }
            if (result == CreateResult.REFUSED) {
                return has(backup);
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.STORAGE_UNAVAILABLE,
                "the store does not say whether it has the backup; run it again: %s",
                backup.name());
    }

    /// An earlier attempt may have created the index, and its reply was lost.
    private boolean has(Backup backup) throws InterruptedException {
        return store.read(BACKUPS + backup.name())
                .filter(bytes -> BackupCodec.decode(bytes).equals(backup))
                .isPresent();
    }

    // ------------------------------------------------------------ files

    static String folder(ClusterId cluster) {
        return "files/" + cluster.value() + "/";
    }

    /// Copies the files that the store does not have. A snapshot must keep them in the cluster's
    /// store meanwhile, and a [BackupLock] those in this store, from the first call on.
    ///
    /// @param folder for one file per transfer; nothing is left there
    public Copied copy(
            ObjectStore cluster, List<Manifest> manifests, Path folder, Progress progress)
            throws InterruptedException {
        for (var manifest : manifests) {
            listOnce(manifest.cluster());
        }
        var missing =
                manifests.stream()
                        .flatMap(manifest -> StoredFile.of(manifest).stream())
                        .filter(file -> !isStored(storedSizes, file))
                        .toList();
        long sizeBytes = missing.stream().mapToLong(file -> file.file().sizeBytes()).sum();
        var done = new AtomicLong();
        ParallelTasks.forEach(
                missing,
                TRANSFERS_AT_ONCE_MAX,
                file -> {
                    var local = folder.resolve(file.region() + "-" + localName(file.file()));
                    transfers.acquire();
                    try {
                        download(
                                cluster,
                                new RegionPaths(file.region()).object(file.file()),
                                file.file(),
                                local);
                        store.upload(file.name(), local);
                        storedSizes.put(file.name(), file.file().sizeBytes());
                    } finally {
                        transfers.release();
                        delete(local);
                    }
                    progress.update(done.addAndGet(file.file().sizeBytes()), sizeBytes);
                });
        return new Copied(missing.size(), sizeBytes);
    }

    private void listOnce(ClusterId cluster) throws InterruptedException {
        synchronized (listed) {
            if (!listed.contains(cluster)) {
                storedSizes.putAll(sizes(folder(cluster)));
                listed.add(cluster);
            }
        }
    }

    private Map<String, Long> sizes(String prefix) throws InterruptedException {
        return store.list(prefix).stream()
                .collect(
                        Collectors.toMap(
                                ObjectStore.ObjectInfo::name, ObjectStore.ObjectInfo::sizeBytes));
    }

    private static boolean isStored(Map<String, Long> sizes, StoredFile file) {
        return Optional.of(file.file().sizeBytes())
                .equals(Optional.ofNullable(sizes.get(file.name())));
    }

    static String localName(DataFile file) {
        return file.name().replace('/', '-');
    }

    static void delete(Path local) {
        try {
            Files.deleteIfExists(local);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete a temporary file: " + local, e);
        }
    }

    private static void download(ObjectStore from, String object, DataFile file, Path local)
            throws InterruptedException {
        if (!from.download(object, local)) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_FILE, "a data file is missing: object=%s", object);
        }
        try {
            if (Files.size(local) != file.sizeBytes()) {
                throw TerraneException.corrupt(
                        ErrorCode.CORRUPT_FILE,
                        "a data file has another size than its manifest says: object=%s bytes=%d"
                                + " expected=%d",
                        object,
                        Files.size(local),
                        file.sizeBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read a temporary file: " + local, e);
        }
    }

    /// Downloads a file of a backup.
    void download(StoredFile file, Path local) throws InterruptedException {
        download(store, file.name(), file.file(), local);
    }

    /// Lets a restore fail before it has changed anything. Reads no file.
    ///
    /// @throws TerraneException.Corrupt if a file of the tables is missing
    public void checkPresent(List<Backup.TableBackup> tables) throws InterruptedException {
        for (var manifest : tables.stream().flatMap(table -> table.regions().stream()).toList()) {
            listOnce(manifest.cluster());
            for (var file : StoredFile.of(manifest)) {
                if (!isStored(storedSizes, file)) {
                    throw TerraneException.corrupt(
                            ErrorCode.CORRUPT_FILE,
                            "a data file of the backup is missing, or has another size; see"
                                    + " 'terrane backup verify', and choose another backup or"
                                    + " single tables: object=%s",
                            file.name());
                }
            }
        }
    }

    /// Reads every byte of a backup.
    public List<Problem> verify(Backup backup, Progress progress) throws InterruptedException {
        var stored = sizes("files/");
        var problems = new HashMap<String, String>();
        long sizeBytes = backup.sizeBytes();
        long[] done = {0};
        var manifests = backup.tables().stream().flatMap(table -> table.regions().stream());
        for (var manifest : manifests.toList()) {
            for (var file : StoredFile.of(manifest)) {
                var reason =
                        isStored(stored, file)
                                ? RegionVerifier.findDamage(
                                        store,
                                        file.name(),
                                        file.file(),
                                        manifest.schema(),
                                        count -> {
                                            done[0] += count;
                                            progress.update(done[0], sizeBytes);
                                        })
                                : "it is missing, or has another size";
                if (!reason.isEmpty()) {
                    problems.put(file.name(), reason);
                }
            }
        }
        return problems.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> new Problem(entry.getKey(), entry.getValue()))
                .toList();
    }
}
