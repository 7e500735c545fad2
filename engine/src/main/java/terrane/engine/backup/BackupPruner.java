package terrane.engine.backup;

import terrane.core.ClusterId;
import terrane.core.time.ParallelTasks;
import terrane.engine.backup.BackupStore.StoredFile;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.ObjectStore.ObjectInfo;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Deletes the old backups of one cluster, and the files that no other backup needs. Indexes go
/// first, so that every backup that is listed is complete, also after an interruption.
public final class BackupPruner {
    /// A store takes hardly longer for these than for one.
    private static final int DELETES_AT_ONCE_MAX = 16;

    /// Between two checks of the lock: seconds of work, where the lock lasts for minutes.
    private static final int BATCH_FILES_MAX = 1_000;

    private static final Pattern DATA_FILE =
            Pattern.compile("files/[^/]+/regions/[0-9]+/[0-9]+/data/[^/]+\\.parquet");

    /// @param age backups that began longer ago are deleted
    /// @param keep so many of the newest stay whatever their age, and as many of those that hold
    ///   the whole cluster
    public record Rule(ClusterId cluster, Duration age, int keep) {}

    /// @param backups to delete
    /// @param kept the cluster's other backups
    /// @param files to delete
    public record Plan(List<Backup> backups, List<Backup> kept, List<ObjectInfo> files) {
        public long sizeBytes() {
            return files.stream().mapToLong(ObjectInfo::sizeBytes).sum();
        }

        public Plan withoutFiles() {
            return new Plan(backups, kept, List.of());
        }
    }

    private final ObjectStore store;

    public BackupPruner(ObjectStore store) {
        this.store = store;
    }

    /// Changes nothing.
    ///
    /// @param all the backups of the store, the oldest first. To carry the plan out, list them
    ///   after the lock has seen no backup running
    public Plan plan(List<Backup> all, Rule rule, Instant now, Optional<BackupLock> lock)
            throws InterruptedException {
        var own = all.stream().filter(each -> each.cluster().equals(rule.cluster())).toList();
        var names = new HashSet<String>();
        own.reversed().stream().limit(rule.keep()).forEach(each -> names.add(each.name()));
        own.reversed().stream()
                .filter(Backup::mayBeWhole)
                .limit(rule.keep())
                .forEach(each -> names.add(each.name()));
        own.stream()
                .filter(each -> !each.taken().isBefore(now.minus(rule.age())))
                .forEach(each -> names.add(each.name()));
        var old = own.stream().filter(each -> !names.contains(each.name())).toList();
        var needed = files(all.stream().filter(each -> !old.contains(each)).toList());
        var released = files(old);
        // A younger file that no backup names comes from an interrupted one, which is repeated.
        var oldest = (lock.isPresent() ? lock.get().renewed() : now).minus(rule.age());
        var files =
                store.list(BackupStore.folder(rule.cluster())).stream()
                        .filter(file -> DATA_FILE.matcher(file.name()).matches())
                        .filter(file -> !needed.contains(file.name()))
                        .filter(file ->
                                released.contains(file.name()) || file.modified().isBefore(oldest))
                        .toList();
        return new Plan(
                old, own.stream().filter(each -> names.contains(each.name())).toList(), files);
    }

    private static Set<String> files(List<Backup> backups) {
        return backups.stream()
                .flatMap(backup -> backup.tables().stream())
                .flatMap(table -> table.regions().stream())
                .flatMap(manifest -> StoredFile.of(manifest).stream())
                .map(StoredFile::name)
                .collect(Collectors.toSet());
    }

    /// @param progress counts files
    public void delete(Plan plan, BackupLock lock, BackupStore.Progress progress)
            throws InterruptedException {
        for (var backup : plan.backups()) {
            store.delete(BackupStore.index(backup.name()));
        }
        var files = plan.files();
        for (int at = 0; at < files.size(); at += BATCH_FILES_MAX) {
            progress.update(at, files.size());
            lock.check();
            ParallelTasks.forEach(
                    files.subList(at, Math.min(files.size(), at + BATCH_FILES_MAX)),
                    DELETES_AT_ONCE_MAX,
                    file -> store.delete(file.name()));
        }
    }
}
