package terrane.engine.manifest;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.ParallelTasks;
import terrane.core.time.SharedCall;
import terrane.engine.storage.ObjectStore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// Creates [ManifestBundle]s for a datanode, and *unpacks* them: it creates each version in its
/// region's folder, and then deletes the bundle. Any number of datanodes may unpack one bundle.
/// `docs/protocols/manifest.md` has the rules.
///
/// Methods throw [TerraneException.Unavailable] if the store does not reply. Thread-safe.
public final class ManifestBundleStore {
    /// Requests at a time. A flush and the other claims still get connections.
    private static final int CREATES_MAX = 8;

    private final ObjectStore store;

    /// The bundles that this datanode unpacks, because it has created them or has needed one of
    /// their regions. Each has the versions that may not be in their folders yet. Guarded by
    /// itself.
    private final Map<ManifestBundle, SortedMap<RegionId, Manifest>> known = new LinkedHashMap<>();

    /// The whole content of stored bundles that were read. Guarded by `reading`.
    private final Map<ManifestBundle, SortedMap<RegionId, Manifest>> contents = new HashMap<>();

    /// The regions of a failover ask at the same time.
    private final SharedCall<Set<ManifestBundle>> listing = new SharedCall<>(this::list);

    private final ReentrantLock reading = new ReentrantLock();

    /// Keeps [#unpackSome] from creating a version of a region that is being deleted.
    private final ReentrantLock draining = new ReentrantLock(true);

    private final Semaphore news = new Semaphore(0);

    public ManifestBundleStore(ObjectStore store) {
        this.store = store;
    }

    /// Tries once to store first versions, with a single request. As with
    /// [ManifestStore#tryCreateFirst], the caller must prove that this is a claim.
    ///
    /// @return false if the outcome is unknown
    public boolean tryCreate(List<Manifest> firsts, long nonce) throws InterruptedException {
        var content = ManifestBundle.byRegion(firsts);
        var bundle = new ManifestBundle(content.firstKey(), content.lastKey(), nonce);
        var result = store.create(bundle.name(), ManifestBundleCodec.encode(firsts));
        if (result == ObjectStore.CreateResult.CREATED) {
            add(bundle, content);
        }
        return result == ObjectStore.CreateResult.CREATED;
    }

    /// Puts the first version of a region into its folder, if any bundle has it.
    ///
    /// @throws TerraneException.Corrupt if a bundle that may have it is damaged
    void unpack(RegionId region) throws InterruptedException {
        var _ = find(region);
        unpackKnown(region);
    }

    /// As [#unpack], without looking for the bundles of other datanodes.
    void unpackKnown(RegionId region) throws InterruptedException {
        for (var bundle : knownBundles()) {
            var first = packed(bundle, versions -> Optional.ofNullable(versions.get(region)));
            if (first.isPresent()) {
                createInFolder(bundle, first.get());
            }
        }
    }

    /// Unpacks every bundle that has the region, so that none brings it back once it is deleted.
    public void unpackAround(RegionId region) throws InterruptedException {
        if (!find(region).isEmpty()) {
            drainAll(region);
        }
    }

    public boolean hasBundle() {
        return !knownBundles().isEmpty();
    }

    /// Blocks until this datanode knows a bundle.
    public void awaitBundle() throws InterruptedException {
        while (!hasBundle()) {
            news.acquire();
        }
    }

    /// Unpacks some versions of the oldest bundle, unless another datanode has finished it.
    public void unpackSome(int versionsMax) throws InterruptedException {
        var _ = listing.get();
        var bundles = knownBundles();
        if (!bundles.isEmpty()) {
            drain(bundles.getFirst(), versionsMax);
        }
    }

    /// Looks again under the lock: another drop may have deleted the bundle and its own region
    /// since.
    private void drainAll(RegionId region) throws InterruptedException {
        draining.lockInterruptibly();
        try {
            for (var bundle : find(region)) {
                drain(bundle, Integer.MAX_VALUE);
            }
        } finally {
            draining.unlock();
        }
    }

    private void drain(ManifestBundle bundle, int versionsMax) throws InterruptedException {
        draining.lockInterruptibly();
        try {
            var next =
                    packed(
                            bundle,
                            versions -> versions.values().stream().limit(versionsMax).toList());
            ParallelTasks.forEach(next, CREATES_MAX, first -> createInFolder(bundle, first));
            if (isUnpacked(bundle)) {
                store.delete(bundle.name());
                forget(List.of(bundle));
            }
        } finally {
            draining.unlock();
        }
    }

    /// If the folder has another version 1, the bundle's came too late, and no leader has used it.
    private void createInFolder(ManifestBundle bundle, Manifest first) throws InterruptedException {
        var name = new RegionPaths(first.region()).manifest(1);
        boolean exists =
                switch (store.create(name, ManifestCodec.encode(first))) {
                    case CREATED -> true;
                    case REFUSED -> store.read(name).isPresent();
                    case UNKNOWN -> false;
                };
        if (!exists) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "the store did not say whether it created an object: object=%s",
                    name);
        }
        var _ = packed(bundle, versions -> versions.keySet().remove(first.region()));
    }

    /// Finds the bundles that have a region, and takes on their unpacking.
    private List<ManifestBundle> find(RegionId region) throws InterruptedException {
        var stored = listing.get();
        var found = new ArrayList<ManifestBundle>();
        reading.lockInterruptibly();
        try {
            contents.keySet().retainAll(stored);
            for (var bundle : stored.stream().filter(each -> each.canHave(region)).toList()) {
                var content = contents.get(bundle);
                if (content == null) {
                    content = bundle.read(store);
                    contents.put(bundle, content);
                }
                if (content.containsKey(region)) {
                    add(bundle, content);
                    found.add(bundle);
                }
            }
            return found;
        } finally {
            reading.unlock();
        }
    }

    /// A bundle that is created during the listing may be missing from it, and stays known.
    private Set<ManifestBundle> list() throws InterruptedException {
        var before = knownBundles();
        var stored = ManifestBundle.list(store).keySet();
        forget(before.stream().filter(bundle -> !stored.contains(bundle)).toList());
        return stored;
    }

    private boolean isUnpacked(ManifestBundle bundle) {
        synchronized (known) {
            var versions = known.get(bundle);
            return versions != null && versions.isEmpty();
        }
    }

    private <T> T packed(ManifestBundle bundle, Function<SortedMap<RegionId, Manifest>, T> use) {
        synchronized (known) {
            return use.apply(known.getOrDefault(bundle, new TreeMap<>()));
        }
    }

    private List<ManifestBundle> knownBundles() {
        synchronized (known) {
            return List.copyOf(known.keySet());
        }
    }

    private void add(ManifestBundle bundle, SortedMap<RegionId, Manifest> versions) {
        synchronized (known) {
            known.computeIfAbsent(bundle, _ -> new TreeMap<>(versions));
        }
        news.release();
    }

    private void forget(List<ManifestBundle> deleted) {
        synchronized (known) {
            deleted.forEach(known::remove);
        }
    }
}
