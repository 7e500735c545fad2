package terrane.engine.manifest;

import terrane.core.Epoch;
import terrane.core.time.Clock;
import terrane.core.time.ParallelTasks;
import terrane.engine.storage.ObjectStore;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Deletes the data files of one region that neither its manifest lists nor a version that a
/// snapshot keeps: files that a compaction has replaced, and files left by failed flushes and
/// former leaders.
///
/// It deletes a file only if every sweep of a grace period found it unlisted. A new leader starts
/// that period again. It deletes nothing without a lease, without a reply from the store, if a held
/// version cannot be read, after a successor's claim, while the outcome of a manifest write is
/// unknown, and no file with an unknown name. For one thread.
public final class OrphanFileCleaner {
    /// 16,384 names of 60 bytes take up to 2 MB. The next sweeps find the files above this limit.
    private static final int UNREFERENCED_MAX = 16_384;

    private final ObjectStore store;
    private final RegionPaths paths;
    private final ManifestStore manifests;
    private final Clock clock;
    private final Duration gracePeriod;

    /// By file name: the time of the first sweep that found it unlisted, in nanoseconds.
    private final Map<String, Long> unreferencedSince = new TreeMap<>();

    /// @param gracePeriod longer than the longest scan, because a scan may open its files late
    public OrphanFileCleaner(
            ObjectStore store,
            RegionPaths paths,
            ManifestStore manifests,
            Clock clock,
            Duration gracePeriod) {
        this.store = store;
        this.paths = paths;
        this.manifests = manifests;
        this.clock = clock;
        this.gracePeriod = gracePeriod;
    }

    /// Lists the data files once, and deletes those whose grace period is over.
    ///
    /// @param epoch under which the caller leads
    /// @param hasLease whether it still does; checked before every delete, on any thread
    /// @param unpublished names of files that the caller has uploaded, or is about to upload, and
    ///   that no manifest lists yet. A file stays among them until the outcome of its manifest
    ///   write is known
    /// @return the names of the files deleted, as in [Manifest.DataFile#name]
    public List<String> sweep(
            Epoch epoch, BooleanSupplier hasLease, Supplier<Set<String>> unpublished)
            throws InterruptedException {
        if (!hasLease.getAsBoolean() || !manifests.isSettled()) {
            return List.of();
        }
        // The order matters: every needed file that is stored now is either unpublished when the
        // supplier is called, or the manifest that is read after that lists it.
        var stored = store.list(paths.dataFolder());
        var needed = new HashSet<>(unpublished.get());
        var latest = manifests.latest();
        if (latest.isEmpty() || latest.get().writer().epoch().isAbove(epoch)) {
            return List.of();
        }
        latest.get().files().forEach(file -> needed.add(file.name()));
        for (var hold : latest.get().holds()) {
            var held = manifests.readHeld(hold.version());
            held.files().forEach(file -> needed.add(file.name()));
        }
        remember(unreferenced(stored, needed, epoch));
        return delete(hasLease);
    }

    /// Whether the next sweep would delete a file. Sends no request.
    public boolean hasDueFiles() {
        return dueFiles().findAny().isPresent();
    }

    private Stream<String> dueFiles() {
        long now = clock.nanos();
        return unreferencedSince.entrySet().stream()
                .filter(file -> now - file.getValue() >= gracePeriod.toNanos())
                .map(Map.Entry::getKey);
    }

    private List<String> unreferenced(
            List<ObjectStore.ObjectInfo> stored, Set<String> needed, Epoch epoch) {
        return stored.stream()
                .map(object -> object.name().substring(paths.folder().length()))
                .filter(name -> !needed.contains(name) && isOfUpTo(epoch, name))
                .limit(UNREFERENCED_MAX)
                .toList();
    }

    /// A file of a later epoch belongs to a successor, which may be about to list it.
    private static boolean isOfUpTo(Epoch epoch, String name) {
        Optional<Epoch> writer = RegionPaths.epochOf(name);
        return writer.isPresent() && !writer.get().isAbove(epoch);
    }

    private void remember(List<String> unreferenced) {
        unreferencedSince.keySet().retainAll(Set.copyOf(unreferenced));
        long now = clock.nanos();
        unreferenced.forEach(name -> unreferencedSince.putIfAbsent(name, now));
    }

    private List<String> delete(BooleanSupplier hasLease) throws InterruptedException {
        var deleted = new ConcurrentSkipListSet<String>();
        try {
            ParallelTasks.forEach(
                    dueFiles().toList(),
                    ObjectStore.DELETES_MAX,
                    name -> {
                        if (hasLease.getAsBoolean()) {
                            store.delete(paths.object(name));
                            deleted.add(name);
                        }
                    });
        } finally {
            deleted.forEach(unreferencedSince::remove);
        }
        return List.copyOf(deleted);
    }
}
