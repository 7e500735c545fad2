package terrane.engine.manifest;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;

import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;

/// Keeps the [IdleRange]s of all regions of a cluster on shared storage, usually in one object
/// `idle/<number>-<nonce>`. So any number of idle regions release the log with a few requests.
///
/// A writer creates an object with its own ranges and those of all objects that it has read, and
/// then deletes these. Writers need no agreement: if two write at once, there are two objects until
/// the next write. Of two ranges of one region and topic, the one that ends later counts.
///
/// Methods throw [TerraneException.Unavailable] if the store does not reply. Thread-safe.
public final class IdleRangeStore {
    public static final String FOLDER = "idle/";

    private static final System.Logger LOG = System.getLogger(IdleRangeStore.class.getName());

    /// A new object sorts behind those that it replaces, so a listing in pages cannot miss both.
    private static final Pattern NAME = Pattern.compile(FOLDER + "([0-9]{18})-[0-9a-f]{16}");

    /// An attempt to list and read fails only if a writer replaces an object between the two.
    private static final int READ_ATTEMPTS_MAX = 8;

    private final ObjectStore store;
    private final ClusterId cluster;
    private final Randomness randomness;
    private final ReentrantLock refreshing = new ReentrantLock();

    /// Objects that are damaged, or of a newer form. They are neither used nor deleted.
    private final Set<String> unreadable = new HashSet<>();

    private volatile Listing listing = new Listing(Map.of(), Map.of());
    private volatile long refreshesBegun;
    private long lastRefreshDone;

    private record Key(RegionId region, String walTopicId) {}

    /// @param objects by name
    /// @param merged the ranges that count
    private record Listing(Map<String, List<IdleRange>> objects, Map<Key, IdleRange> merged) {}

    public IdleRangeStore(ObjectStore store, ClusterId cluster, Randomness randomness) {
        this.store = store;
        this.cluster = cluster;
        this.randomness = randomness;
    }

    /// The range at whose end replay from this manifest may begin, as of the last [#refresh].
    public Optional<IdleRange> find(Manifest manifest) {
        var key = new Key(manifest.region(), manifest.walTopicId());
        return Optional.ofNullable(listing.merged().get(key))
                .filter(range -> range.continues(manifest));
    }

    /// As of the last [#refresh].
    public List<IdleRange> all() {
        return List.copyOf(listing.merged().values());
    }

    /// Learns of every range that was stored before this call. Threads that wait together share one
    /// listing.
    public void refresh() throws InterruptedException {
        long begunBefore = refreshesBegun;
        refreshing.lockInterruptibly();
        try {
            if (lastRefreshDone <= begunBefore) {
                long number = refreshesBegun + 1;
                refreshesBegun = number;
                read();
                lastRefreshDone = number;
            }
        } finally {
            refreshing.unlock();
        }
    }

    private void read() throws InterruptedException {
        for (int i = 0; i < READ_ATTEMPTS_MAX; i++) {
            var objects = tryReadObjects();
            if (objects.isPresent()) {
                if (!objects.get().keySet().equals(listing.objects().keySet())) {
                    var merged = new LinkedHashMap<Key, IdleRange>();
                    objects.get().values().forEach(ranges -> merge(ranges, merged));
                    listing = new Listing(objects.get(), merged);
                }
                return;
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.STORAGE_UNAVAILABLE,
                "objects are replaced while they are read, try again: folder=%s",
                FOLDER);
    }

    /// @return empty if an object was deleted after it was listed
    private Optional<Map<String, List<IdleRange>>> tryReadObjects() throws InterruptedException {
        var objects = new TreeMap<String, List<IdleRange>>();
        for (var object : store.list(FOLDER)) {
            var name = object.name();
            var known = listing.objects().get(name);
            if (known != null) {
                objects.put(name, known);
            } else if (NAME.matcher(name).matches() && !unreadable.contains(name)) {
                var bytes = store.read(name);
                if (bytes.isEmpty()) {
                    return Optional.empty();
                }
                decode(name, bytes.get()).ifPresent(ranges -> objects.put(name, ranges));
            }
        }
        return Optional.of(objects);
    }

    /// One damaged object must not keep all regions from opening. A region that needed it finds its
    /// log pruned, and says so.
    private Optional<List<IdleRange>> decode(String name, byte[] bytes) {
        String problem;
        try {
            var content = IdleRangeCodec.decode(bytes);
            if (content.cluster().equals(cluster)) {
                return Optional.of(content.ranges());
            }
            problem = "it belongs to the cluster " + content.cluster();
        } catch (TerraneException.Corrupt e) {
            problem = e.text();
        }
        LOG.log(
                Level.ERROR,
                "an object cannot be used, so idle regions may not open; restore it, or delete"
                        + " it when every datanode has written a later one: object={0} cause={1}",
                name,
                problem);
        unreadable.add(name);
        return Optional.empty();
    }

    private static void merge(Collection<IdleRange> ranges, Map<Key, IdleRange> into) {
        for (var range : ranges) {
            into.merge(
                    new Key(range.region(), range.walTopicId()),
                    range,
                    (one, other) -> one.to().isBelow(other.to()) ? other : one);
        }
    }

    /// Stores ranges durably, in place of the objects that the last [#refresh] has found.
    ///
    /// @param obsolete ranges that no manifest needs any more; they are left out
    public void write(Collection<IdleRange> added, Set<IdleRange> obsolete)
            throws InterruptedException {
        var before = listing;
        var merged = new LinkedHashMap<>(before.merged());
        merged.values().removeIf(obsolete::contains);
        merge(added, merged);
        long number =
                before.objects().keySet().stream()
                        .mapToLong(IdleRangeStore::number)
                        .max()
                        .orElse(0);
        var name =
                String.format(
                        Locale.ROOT, "%s%018d-%016x", FOLDER, number + 1, randomness.nextLong());
        var content = new IdleRangeCodec.Content(cluster, List.copyOf(merged.values()));
        if (store.create(name, IdleRangeCodec.encode(content))
                != ObjectStore.CreateResult.CREATED) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "the store did not say whether it created an object: object=%s",
                    name);
        }
        for (var replaced : before.objects().keySet()) {
            store.delete(replaced);
        }
    }

    private static long number(String name) {
        return Long.parseLong(name.substring(FOLDER.length(), name.indexOf('-')));
    }
}
