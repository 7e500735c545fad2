package terrane.engine.storage;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/// Says which cluster a shared storage belongs to, and which format level that cluster has reached.
///
///     cluster/id              the cluster's id, as text
///     cluster/format-<level>  one object for each level above 2; its name is all that counts
///
/// The objects are created once and never deleted, so a process need not check them twice.
public record StorageMark(ClusterId cluster, FormatLevel level) {
    private static final String ID = "cluster/id";
    private static final String FORMAT = "cluster/format-";
    private static final Pattern LEVEL = Pattern.compile(FORMAT + "([0-9]{1,6})");

    /// @return empty if the storage has no mark: it is unused, or its cluster has not written one
    ///   yet
    public static Optional<StorageMark> read(ObjectStore store) throws InterruptedException {
        var cluster = readCluster(store);
        if (cluster.isEmpty()) {
            return Optional.empty();
        }
        int highest = FormatLevel.RELEASE_2.number();
        for (var object : store.list(FORMAT)) {
            var level = LEVEL.matcher(object.name());
            if (level.matches()) {
                highest = Math.max(highest, Integer.parseInt(level.group(1)));
            }
        }
        return Optional.of(new StorageMark(cluster.get(), new FormatLevel(highest)));
    }

    private static Optional<ClusterId> readCluster(ObjectStore store) throws InterruptedException {
        return store.read(ID).map(StorageMark::parse);
    }

    private static ClusterId parse(byte[] content) {
        var text = new String(content, StandardCharsets.UTF_8).strip();
        try {
            return new ClusterId(UUID.fromString(text));
        } catch (IllegalArgumentException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.FOREIGN_STORAGE,
                    "%s on the shared storage is not the id of a cluster; check storage.*"
                            .formatted(ID),
                    e);
        }
    }

    /// Call this before writing or deleting anything for a cluster.
    ///
    /// @throws TerraneException.Rejected if the storage is marked for another cluster, or with a
    ///   level that this program does not know
    public static void check(ObjectStore store, ClusterId cluster) throws InterruptedException {
        read(store).ifPresent(mark -> mark.check(cluster));
    }

    /// As [#check(ObjectStore, ClusterId)].
    public void check(ClusterId expected) {
        if (!cluster.equals(expected)) {
            throw foreign(cluster, expected);
        }
        level.checkKnown("the shared storage");
    }

    public static TerraneException.Rejected foreign(ClusterId owner, ClusterId expected) {
        return TerraneException.rejected(
                ErrorCode.FOREIGN_STORAGE,
                "the shared storage belongs to another cluster; correct storage.* or"
                        + " metasrv.members, and give each cluster a prefix of its own:"
                        + " owner=%s this_cluster=%s",
                owner,
                expected);
    }

    /// Marks the storage. Safe to repeat; of two clusters that try at once, one succeeds. The
    /// caller must know that a storage without a mark holds no other cluster's regions.
    ///
    /// @throws TerraneException.Rejected if it is marked for another cluster
    /// @throws TerraneException.Unavailable if the outcome is not known; call this again
    public void write(ObjectStore store) throws InterruptedException {
        create(store, ID, cluster + "\n");
        var owner = readCluster(store).orElseThrow(() -> notWritten(ID));
        if (!owner.equals(cluster)) {
            throw foreign(owner, cluster);
        }
        if (!FormatLevel.RELEASE_2.isAtLeast(level)) {
            create(store, FORMAT + level, level + "\n");
        }
    }

    private static void create(ObjectStore store, String name, String text)
            throws InterruptedException {
        // Reading first keeps the mark safe also on a store that overwrites.
        if (store.read(name).isEmpty()
                && store.create(name, text.getBytes(StandardCharsets.UTF_8))
                        == ObjectStore.CreateResult.UNKNOWN) {
            throw notWritten(name);
        }
    }

    private static TerraneException notWritten(String name) {
        return TerraneException.unavailable(
                ErrorCode.STORAGE_UNAVAILABLE,
                "cannot write to the shared storage; check storage.*: name=%s",
                name);
    }
}
