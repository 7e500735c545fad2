package terrane.engine.backup;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;

import java.util.Set;
import java.util.stream.Collectors;

/// Remembers on a cluster's shared storage what was restored from one backup, so that a repeated
/// restore can tell its own tables from those of clients.
///
///     restores/<cluster>-<backup>/done/table-<id in the backup>-<id now>
///     restores/<cluster>-<backup>/done/users
///     restores/<cluster>-<backup>/<id in the backup>/<attempt>/…   files on their way
public final class RestoreJournal {
    private static final String USERS = "users";

    /// The journal at one moment.
    public record Entries(Set<String> names) {
        /// Whether the cluster's table came from the backup's. A cluster never reuses an id.
        public boolean hasTable(TableId inBackup, TableId now) {
            return names.contains(table(inBackup, now));
        }

        public boolean hasUsers() {
            return names.contains(USERS);
        }
    }

    private final ObjectStore cluster;
    private final String folder;

    public RestoreJournal(ObjectStore cluster, Backup backup) {
        this.cluster = cluster;
        this.folder = "restores/%s-%s/".formatted(backup.cluster(), backup.name());
    }

    private static String table(TableId inBackup, TableId now) {
        return "table-%s-%s".formatted(inBackup, now);
    }

    public Entries read() throws InterruptedException {
        var done = folder + "done/";
        return new Entries(
                cluster.list(done).stream()
                        .map(object -> object.name().substring(done.length()))
                        .collect(Collectors.toSet()));
    }

    public void addTable(TableId inBackup, TableId now) throws InterruptedException {
        add(table(inBackup, now));
    }

    public void addUsers() throws InterruptedException {
        add(USERS);
    }

    private void add(String name) throws InterruptedException {
        var object = folder + "done/" + name;
        if (cluster.create(object, new byte[] {'\n'}) == ObjectStore.CreateResult.UNKNOWN) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "cannot write to the shared storage; repeat the restore: object=%s",
                    object);
        }
    }

    /// Has a folder for each attempt to restore the table. Ends with a slash.
    public String uploads(TableId inBackup) {
        return folder + inBackup + "/";
    }

    /// Call this when the table's regions have their own files.
    public void deleteUploads(TableId inBackup) throws InterruptedException {
        for (var object : cluster.list(uploads(inBackup))) {
            cluster.delete(object.name());
        }
    }
}
