package terrane.metasrv.wal;

import terrane.core.RepeatFilter;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Deletes the part of the log that no region needs any more, every 30 seconds while this metasrv
/// leads.
///
/// A procedure may pin a partition right after this class has read how far it may delete, or a
/// later leader may do so. That is safe: a pin holds the region's committed flushed offset, and the
/// procedure reads the manifest, whose offset is not lower, only after it has set the pin. So no
/// offset that was ever read here is above the one from which the procedure replays.
public final class WalPruner {
    private static final System.Logger LOG = System.getLogger(WalPruner.class.getName());
    private static final Duration PRUNE_INTERVAL = Duration.ofSeconds(30);

    private final CatalogStore store;
    private final WalTopics topics;
    private final Clock clock;
    private final TreeMap<WalPartition, WalOffset> pruned = new TreeMap<>();
    private final RepeatFilter repeats = new RepeatFilter();

    public WalPruner(CatalogStore store, WalTopics topics, Clock clock) {
        this.store = store;
        this.topics = topics;
        this.clock = clock;
    }

    /// Prunes the log until interrupted.
    ///
    /// @throws terrane.core.TerraneException if the log does not reply; call this method again to
    ///   continue
    public void run() throws InterruptedException {
        while (true) {
            clock.sleep(PRUNE_INTERVAL);
            prune();
        }
    }

    void prune() throws InterruptedException {
        var floors = store.read(WalPruner::floors);
        floors.entrySet().removeIf(floor -> floor.getValue().equals(pruned.get(floor.getKey())));
        for (var partition : List.copyOf(floors.keySet())) {
            if (!isOwn(partition)) {
                floors.remove(partition);
            }
        }
        if (!floors.isEmpty()) {
            topics.prune(floors);
            pruned.putAll(floors);
        }
    }

    /// Does not throw, so that one lost topic does not keep the others from being pruned.
    private boolean isOwn(WalPartition partition) throws InterruptedException {
        try {
            return topics.isOwn(store.read(Catalog::cluster).orElseThrow(), partition);
        } catch (TerraneException.Unavailable e) {
            if (repeats.admit(e.text(), clock.nanos())) {
                LOG.log(Level.WARNING, "cannot prune: {0} {1}", e.code().text(), e.text());
            }
            return false;
        }
    }

    private static SortedMap<WalPartition, WalOffset> floors(Catalog catalog) {
        var floors = new TreeMap<>(catalog.pruneFloors());
        floors.replaceAll(WalPartition::toKafka);
        floors.values().removeIf(WalOffset.ZERO::equals);
        return floors;
    }
}
