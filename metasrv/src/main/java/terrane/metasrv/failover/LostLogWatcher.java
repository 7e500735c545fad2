package terrane.metasrv.failover;

import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.RegionRecord;
import terrane.core.recovery.RecoveryRecords;
import terrane.core.recovery.WalReplacement;
import terrane.core.time.Clock;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.wal.WalTopics;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Notices topics that Kafka has lost, tells clients of them, and carries out the replacements that
/// `terrane recover wal` has stored. It reads shared storage when the leadership begins, and after
/// that only while something is wrong.
public final class LostLogWatcher {
    private static final System.Logger LOG = System.getLogger(LostLogWatcher.class.getName());

    /// One small request for each topic.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /// While a topic is lost, an operator is waiting.
    private static final Duration LOST_INTERVAL = Duration.ofSeconds(1);

    /// 90 KB: far below the largest entry of the Raft log.
    private static final int REGIONS_PER_CHANGE_MAX = 10_000;

    private final CatalogStore store;
    private final WalTopics topics;
    private final RecoveryRecords records;
    private final Quarantine quarantine;
    private final Clock clock;

    /// The id that each topic had when this leader first saw it.
    private final Map<WalPartition, String> firstIds = new HashMap<>();

    private Set<WalPartition> missing = Set.of();
    private Set<ProcedureId> running = Set.of();
    private boolean isReadDue = true;
    private boolean hasToldLevel;

    public LostLogWatcher(
            CatalogStore store,
            WalTopics topics,
            RecoveryRecords records,
            ProcedureManager procedures,
            Clock clock) {
        this.store = store;
        this.topics = topics;
        this.records = records;
        this.quarantine = procedures.quarantine();
        this.clock = clock;
    }

    /// Runs until this thread is interrupted.
    ///
    /// @throws TerraneException.NotLeader if this metasrv no longer leads
    public void run() throws InterruptedException {
        while (true) {
            try {
                check();
            } catch (TerraneException.Unavailable | TerraneException.Uncertain e) {
                // Others report a Kafka or a storage that does not reply.
                LOG.log(Level.DEBUG, "cannot look for lost topics now: {0}", e.text());
            }
            clock.sleep(missing.isEmpty() && !isReadDue ? CHECK_INTERVAL : LOST_INTERVAL);
        }
    }

    private void check() throws InterruptedException {
        var nowMissing = new TreeSet<WalPartition>();
        var partitions = store.read(LostLogWatcher::partitions);
        var ids = topics.topicIds(partitions.stream().map(WalPartition::topic).distinct().toList());
        for (var partition : partitions) {
            var id = Optional.ofNullable(ids.get(partition.topic()));
            if (id.isEmpty()) {
                nowMissing.add(partition);
            }
            isReadDue |=
                    id.isEmpty()
                            || !id.get().equals(firstIds.computeIfAbsent(partition, _ -> id.get()));
        }
        // A region whose topic was created again, or cut off, shows only by finding no leader.
        var nowRunning = store.read(LostLogWatcher::running);
        isReadDue |= nowRunning.stream().anyMatch(running::contains);
        running = nowRunning;
        var unconfirmed = quarantine.unconfirmed();
        isReadDue |= !unconfirmed.isEmpty();
        try {
            if (isReadDue) {
                for (var replacement : records.replacements()) {
                    carryOut(replacement, nowMissing);
                }
                isReadDue = false;
                unconfirmed.forEach(quarantine::confirm);
            }
        } finally {
            nowMissing.retainAll(store.read(LostLogWatcher::partitions));
            report(nowMissing);
        }
    }

    private static SortedSet<WalPartition> partitions(Catalog catalog) {
        var partitions = new TreeSet<>(catalog.walPartitions());
        partitions.addAll(catalog.pruneFloors().keySet());
        return partitions;
    }

    private static Set<ProcedureId> running(Catalog catalog) {
        return catalog.procedures().stream()
                .filter(procedure -> procedure instanceof Procedure.Migrating)
                .filter(procedure -> !procedure.finished())
                .map(Procedure::id)
                .collect(Collectors.toSet());
    }

    private void carryOut(WalReplacement replacement, Set<WalPartition> nowMissing)
            throws InterruptedException {
        var successor = replacement.successor();
        var regions = store.read(catalog -> regions(catalog, replacement, nowMissing));
        boolean isForNewTables =
                store.read(Catalog::walPartitions).stream().anyMatch(successor::succeeds);
        if ((regions.isEmpty() && !isForNewTables) || !isForThisKafka(replacement)) {
            return;
        }
        if (!store.read(Catalog::formatLevel).isAtLeast(FormatLevel.RECOVERY)) {
            LOG.log(
                    hasToldLevel ? Level.DEBUG : Level.ERROR,
                    "a lost topic can be replaced only at format level 3; run terrane upgrade:"
                            + " topic={0}",
                    successor.topic());
            hasToldLevel = true;
            return;
        }
        int from = 0;
        do {
            int to = Math.min(regions.size(), from + REGIONS_PER_CHANGE_MAX);
            store.commit(new Change.ReplaceWal(successor, regions.subList(from, to), clock.now()));
            from = to;
        } while (from < regions.size());
        LOG.log(
                Level.WARNING,
                "a lost topic is replaced, and its regions open from their files: topic={0}"
                        + " regions={1}",
                successor.topic(),
                regions.size());
    }

    private boolean isForThisKafka(WalReplacement replacement) throws InterruptedException {
        return topics.topicId(replacement.successor().topic())
                .equals(Optional.of(replacement.topicId()));
    }

    /// A region without a manifest is not among the losses. It moves if its topic was missing then,
    /// and is missing now.
    private static List<RegionId> regions(
            Catalog catalog, WalReplacement replacement, Set<WalPartition> nowMissing) {
        var listed = Set.copyOf(replacement.regions());
        var earlier =
                partitions(catalog).stream().filter(replacement.successor()::succeeds).toList();
        return catalog.regions().stream()
                .filter(region -> earlier.contains(region.wal()))
                .filter(region ->
                        listed.contains(region.id())
                                || (nowMissing.contains(region.wal())
                                        && replacement.missing().contains(region.wal())))
                .map(RegionRecord::id)
                .toList();
    }

    private void report(Set<WalPartition> nowMissing) throws InterruptedException {
        if (missing.isEmpty() && nowMissing.isEmpty()) {
            return;
        }
        for (var region : store.read(catalog -> List.copyOf(catalog.regions()))) {
            if (nowMissing.contains(region.wal())) {
                var holder = region.leadership().leaseHolder();
                quarantine.add(Quarantine.lostLog(region.id(), region.wal(), holder));
            } else if (missing.contains(region.wal())) {
                quarantine.removeLostLog(region.id());
            }
        }
        if (nowMissing.equals(missing)) {
            return;
        }
        missing = nowMissing;
        if (!missing.isEmpty()) {
            LOG.log(
                    Level.ERROR,
                    "Kafka has lost topics of the log. Check kafka.bootstrap.servers. If they are"
                            + " gone for good, save what datanodes have in memory with ADMIN"
                            + " flush_table, and then run terrane recover wal: partitions={0}",
                    missing);
        }
        // Frontends learn of the quarantine with the next version of the catalog.
        store.commit(new Change.RaiseLongestLease(Duration.ZERO));
    }
}
