package terrane.metasrv.wal;

import terrane.core.ErrorCode;
import terrane.core.RepeatFilter;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// Gives a new cluster its topics, and checks those of an existing one. Topics that the catalog
/// names are never created again or replaced, whatever the settings say.
public final class WalSetup {
    private static final System.Logger LOG = System.getLogger(WalSetup.class.getName());
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final CatalogStore store;
    private final WalTopics topics;
    private final Clock clock;
    private final ReentrantLock extending = new ReentrantLock();
    private final RepeatFilter repeats = new RepeatFilter();

    public WalSetup(CatalogStore store, WalTopics topics, Clock clock) {
        this.store = store;
        this.topics = topics;
        this.clock = clock;
    }

    /// For the leader. Blocks until the topics can be used, and logs why they cannot.
    public void run() throws InterruptedException {
        while (true) {
            try {
                setUp();
                return;
            } catch (TerraneException.Unavailable | TerraneException.Rejected e) {
                if (repeats.admit(e.text(), clock.nanos())) {
                    LOG.log(
                            Level.WARNING,
                            "the log cannot be used, trying again: {0} {1}",
                            e.code().text(),
                            e.text());
                }
            }
            clock.sleep(RETRY_DELAY);
        }
    }

    private void setUp() throws InterruptedException {
        if (store.read(Catalog::walPartitions).isEmpty()) {
            var partitions = topics.prepare(store.read(Catalog::cluster).orElseThrow());
            store.commit(new Change.ConfigureWal(partitions));
        } else {
            check();
        }
        LOG.log(
                Level.INFO,
                "the Kafka topics of the log are ready: topics={0}",
                store.read(Catalog::walPartitions).stream().map(WalPartition::topic).toList());
    }

    /// For the leader. Adds topics until the cluster has so many; new regions use them.
    ///
    /// @return all partitions
    /// @throws TerraneException.Rejected if it has more already
    public List<WalPartition> extend(int count) throws InterruptedException {
        extending.lockInterruptibly();
        try {
            var known = store.read(Catalog::walPartitions);
            if (known.isEmpty()) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY, "the cluster has no topics yet; try again");
            }
            if (count < known.size()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "the cluster has %d topics, and none can be removed",
                        known.size());
            }
            if (count > known.size()) {
                var added =
                        topics.extend(
                                store.read(Catalog::cluster).orElseThrow(), known.size(), count);
                // Read again, because a lost topic may have been replaced meanwhile.
                store.commit(
                        new Change.ConfigureWal(
                                Stream.concat(
                                                store.read(Catalog::walPartitions).stream(),
                                                added.stream())
                                        .distinct()
                                        .toList()));
            }
            return store.read(Catalog::walPartitions);
        } finally {
            extending.unlock();
        }
    }

    /// For any metasrv. Sends a few small requests to Kafka.
    ///
    /// @throws TerraneException with the reason, if the log cannot be used now
    public void check() throws InterruptedException {
        var cluster =
                store.read(Catalog::cluster)
                        .orElseThrow(() ->
                                TerraneException.unavailable(
                                        ErrorCode.NOT_READY, "no metasrv has led the cluster yet"));
        topics.recheck(cluster, store.read(WalSetup::flushed));
    }

    private static SortedMap<WalPartition, WalOffset> flushed(Catalog catalog) {
        var flushed = new TreeMap<WalPartition, WalOffset>();
        catalog.walPartitions().forEach(wal -> flushed.put(wal, WalOffset.ZERO));
        for (var region : catalog.regions()) {
            flushed.merge(region.wal(), region.flushed(), (a, b) -> a.isBelow(b) ? b : a);
        }
        flushed.replaceAll(WalPartition::toKafka);
        return flushed;
    }
}
