package terrane.cli.backup;

import terrane.cli.backup.BackupCommand.BackupOptions;
import terrane.cli.client.BackupClient.Identity;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageConfig;
import terrane.engine.storage.StorageMark;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/// Keeps `terrane backup` from touching the shared storage of a cluster other than the one that it
/// talks to.
final class BackupStorageCheck {
    /// The folders of shared storage, in which a cluster lists, reads and deletes.
    private static final Set<String> CLUSTER_FOLDERS =
            Set.of(
                    "first-manifests",
                    "regions",
                    "cluster",
                    "restores",
                    "probe",
                    "recovery",
                    "conversion",
                    "idle",
                    "copy");

    private BackupStorageCheck() {}

    /// Checks that the settings name the storage of the frontend's cluster.
    ///
    /// @param identity empty for a frontend of release 0.1.0
    static void checkCluster(ObjectStore storage, Optional<Identity> identity)
            throws InterruptedException {
        var mark = StorageMark.read(storage);
        var cluster = identity.flatMap(Identity::cluster);
        if (cluster.isEmpty()) {
            // A cluster with such a process has level 2.
            if (mark.filter(found -> !FormatLevel.RELEASE_2.isAtLeast(found.level())).isPresent()) {
                throw foreign(
                        "the shared storage belongs to a cluster of a later release than the"
                                + " frontend's; correct storage.* or --frontend: owner=%s",
                        mark.get().cluster());
            }
            return;
        }
        if (mark.isPresent()) {
            checkOwner(mark.get().cluster(), cluster.get());
            mark.get().check(cluster.get());
        } else if (!FormatLevel.RELEASE_2.isAtLeast(identity.get().level())) {
            throw foreign(
                    "this is not the shared storage of the frontend's cluster, because it lacks its"
                            + " mark; correct storage.* or --frontend: this_cluster=%s",
                    cluster.get());
        } else {
            checkRegions(storage, cluster.get());
        }
    }

    /// As [#checkCluster], before something is written.
    static void checkClusterForWriting(ObjectStore storage, Optional<Identity> identity)
            throws InterruptedException {
        checkCluster(storage, identity);
        var mark = StorageMark.read(storage);
        if (mark.isPresent() && identity.flatMap(Identity::cluster).isEmpty()) {
            throw foreign(
                    "the frontend or the metasrv leader is of an earlier release, and cannot tell"
                            + " whether the shared storage is its own; finish the upgrade, or name"
                            + " another frontend: owner=%s",
                    mark.get().cluster());
        }
    }

    /// Storage of format level 2 may have no mark, but each manifest names its cluster.
    private static void checkRegions(ObjectStore storage, ClusterId cluster)
            throws InterruptedException {
        for (var object : storage.list("regions/")) {
            var manifest =
                    object.name().contains("/manifest/")
                            ? storage.read(object.name())
                            : Optional.<byte[]>empty();
            if (manifest.isPresent()) {
                checkOwner(ManifestCodec.decode(manifest.get()).cluster(), cluster);
                return;
            }
        }
    }

    static void checkOwner(ClusterId owner, ClusterId cluster) {
        if (!owner.equals(cluster)) {
            throw foreign(
                    "the shared storage belongs to another cluster than the frontend; correct"
                            + " storage.* or --frontend: owner=%s this_cluster=%s",
                    owner, cluster);
        }
    }

    /// Checks the place of the backups before anything is written or deleted there.
    ///
    /// @param cluster whose backups these are; empty if that is not known
    /// @return whether it is the shared storage of that cluster. That does the cluster no harm
    static boolean checkDestination(BackupOptions options, Optional<ClusterId> cluster)
            throws InterruptedException {
        var target = options.absoluteTarget();
        var inside = enclosingStorage(options, target);
        if (inside.isPresent()) {
            throw foreign(
                    "the place for backups is inside a folder of a cluster's shared storage; choose"
                            + " another bucket or prefix: backups=%s owner=%s",
                    target, inside.get());
        }
        var owner = owner(options.backupConfig(target));
        if (owner.isPresent() && !owner.equals(cluster)) {
            throw foreign(
                    "the place for backups is the shared storage of a cluster; choose another"
                            + " bucket or prefix: backups=%s owner=%s",
                    target, owner.get());
        }
        return owner.isPresent();
    }

    private static Optional<ClusterId> enclosingStorage(BackupOptions options, String target)
            throws InterruptedException {
        int scheme = target.indexOf("://");
        int slash = target.indexOf('/', scheme < 0 ? 1 : scheme + "://".length());
        for (; slash >= 0; slash = target.indexOf('/', slash + 1)) {
            var folder = target.substring(slash + 1).split("/", -1)[0];
            var owner =
                    CLUSTER_FOLDERS.contains(folder)
                            ? owner(options.backupConfig(target.substring(0, slash)))
                            : Optional.<ClusterId>empty();
            if (owner.isPresent()) {
                return owner;
            }
        }
        return Optional.empty();
    }

    private static Optional<ClusterId> owner(StorageConfig config) throws InterruptedException {
        // Opening a folder creates it.
        if (config instanceof StorageConfig.Folder(Path root)
                && !Files.isRegularFile(root.resolve("cluster").resolve("id"))) {
            return Optional.empty();
        }
        try (var store = ObjectStore.open(config)) {
            // Credentials for backups may allow to list and to write, but not to read.
            return store.list("cluster/").isEmpty()
                    ? Optional.empty()
                    : StorageMark.read(store).map(StorageMark::cluster);
        }
    }

    private static TerraneException foreign(String format, Object... values) {
        return TerraneException.rejected(ErrorCode.FOREIGN_STORAGE, format, values);
    }
}
