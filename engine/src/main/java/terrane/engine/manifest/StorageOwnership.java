package terrane.engine.manifest;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageCheck;
import terrane.engine.storage.StorageMark;

import java.util.Optional;
import java.util.TreeMap;

/// Finds out whose a shared storage is: by its [StorageMark], or by its manifests if a release
/// without marks has used it. Writes nothing.
public final class StorageOwnership {
    private static final String REGIONS = "regions/";
    private static final String MANIFEST = "/manifest/";

    private StorageOwnership() {}

    /// Call this before founding a cluster.
    ///
    /// @throws TerraneException.Rejected if a cluster has used the storage
    public static void checkUnused(ObjectStore store) throws InterruptedException {
        var mark = StorageMark.read(store);
        if (mark.isPresent()) {
            mark.get().level().checkKnown("the shared storage");
            throw catalogLost("cluster=" + mark.get().cluster());
        }
        for (var prefix : new String[] {"probe/", REGIONS}) {
            for (var object : store.list(prefix)) {
                if (!object.name().equals(StorageCheck.OBJECT)) {
                    throw catalogLost("object=" + object.name());
                }
            }
        }
    }

    private static TerraneException catalogLost(String evidence) {
        return TerraneException.rejected(
                ErrorCode.CATALOG_LOST,
                "the metasrvs have empty folders, but the shared storage belongs to a cluster, so"
                    + " no new one is founded on it. If a disk is not mounted, mount it. If the"
                    + " folders are lost, run 'terrane recover catalog', or 'terrane metasrv"
                    + " restore' with a backup. For a new cluster choose an empty prefix or folder"
                    + " in storage.*: %s",
                evidence);
    }

    /// Call this before a cluster marks or uses a storage.
    ///
    /// @param level of the cluster's catalog
    /// @param hasRegions whether that catalog has any
    /// @return the mark that the storage has
    /// @throws TerraneException.Rejected if the storage is not that of this cluster
    public static Optional<StorageMark> check(
            ObjectStore store, ClusterId cluster, FormatLevel level, boolean hasRegions)
            throws InterruptedException {
        var mark = StorageMark.read(store);
        if (mark.isPresent()) {
            mark.get().check(cluster);
        } else if (!hasManifestOf(store, cluster)
                && hasRegions
                && !FormatLevel.RELEASE_2.isAtLeast(level)) {
            throw TerraneException.rejected(
                    ErrorCode.FOREIGN_STORAGE,
                    "this cluster has tables, but the shared storage has neither its mark nor its"
                            + " files; correct storage.*, or mount the shared folder: cluster=%s",
                    cluster);
        }
        return mark;
    }

    /// One manifest of this cluster is enough: before there were marks, a second cluster could be
    /// founded on the same storage, and the first must still open.
    ///
    /// @return false if there are no manifests at all
    /// @throws TerraneException.Rejected if there are only those of others
    private static boolean hasManifestOf(ObjectStore store, ClusterId cluster)
            throws InterruptedException {
        var latest = new TreeMap<String, String>();
        for (var object : store.list(REGIONS)) {
            int at = object.name().indexOf(MANIFEST);
            if (at >= 0) {
                latest.put(object.name().substring(0, at), object.name());
            }
        }
        Optional<ClusterId> other = Optional.empty();
        for (var name : latest.values()) {
            var owner = store.read(name).flatMap(StorageOwnership::clusterOf);
            if (owner.equals(Optional.of(cluster))) {
                return true;
            }
            other = owner.isPresent() ? owner : other;
        }
        if (other.isPresent()) {
            throw StorageMark.foreign(other.get(), cluster);
        }
        if (!latest.isEmpty()) {
            throw TerraneException.unavailable(
                    ErrorCode.FOREIGN_STORAGE,
                    "the shared storage has no mark, and none of its manifests can be read, so its"
                            + " owner is not known; check storage.*: object=%s",
                    latest.firstEntry().getValue());
        }
        return false;
    }

    private static Optional<ClusterId> clusterOf(byte[] manifest) {
        try {
            return Optional.of(ManifestCodec.decode(manifest).cluster());
        } catch (TerraneException.Corrupt e) {
            return Optional.empty();
        }
    }
}
