package terrane.sim.cluster;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.RegionRecord;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks that no row stays out of files for longer than `datanode.region.flush.age`, however often
/// its region changes hands, and that no region keeps the log from being pruned.
final class FlushAgeCheck {
    private static final Duration TICK = Duration.ofMillis(100);

    /// Each leader looks at its regions once a second, and a flush takes a moment.
    private static final Duration SLACK = Duration.ofSeconds(4);

    private final SimCluster cluster;
    private final Duration age;

    /// For each region: by which value of `settled` its log had reached which record with rows.
    private final Map<RegionId, TreeMap<WalOffset, Duration>> written = new LinkedHashMap<>();

    /// The time in which every host ran and every region had a leader.
    private Duration settled = Duration.ZERO;

    FlushAgeCheck(SimCluster cluster, Duration age) {
        this.cluster = cluster;
        this.age = age;
    }

    /// Checks the age of rows until the run ends. Storage and the log must stay available.
    void start() {
        if (cluster.findUnsettled().isEmpty()) {
            settled = settled.plus(TICK);
        }
        var overdue = regions().stream().map(this::findOverdue).flatMap(Optional::stream).toList();
        if (overdue.isEmpty()) {
            cluster.world().after(TICK, this::start);
        } else {
            cluster.world().fail(overdue.getFirst());
        }
    }

    private List<RegionRecord> regions() {
        return cluster.catalog(catalog -> List.copyOf(catalog.regions())).orElse(List.of());
    }

    private Optional<String> findOverdue(RegionRecord record) {
        var region = record.id();
        var since = written.computeIfAbsent(region, _ -> new TreeMap<>());
        cluster.invariantChecker()
                .lastAcknowledged(region)
                .ifPresent(last -> since.putIfAbsent(last, settled));
        since.headMap(cluster.manifests().flushed(region)).clear();
        return Optional.ofNullable(since.firstEntry())
                .filter(oldest -> settled.minus(oldest.getValue()).compareTo(age.plus(SLACK)) > 0)
                .map(oldest ->
                        "a row is too old and in no file: region=%s offset=%s"
                                .formatted(region, oldest.getKey()));
    }

    /// Call this when clients and faults have stopped.
    ///
    /// @return what is wrong, unless the whole log may be pruned within three times the age
    Optional<String> awaitLogReleased() {
        cluster.world().run(() -> findNeeded().isEmpty(), age.multipliedBy(3).plus(SLACK));
        return findNeeded();
    }

    private Optional<String> findNeeded() {
        return cluster.catalog(Catalog::pruneFloors).orElse(Map.of()).entrySet().stream()
                .filter(floor ->
                        floor.getValue().isBelow(cluster.broker().partition(floor.getKey()).end()))
                .map(floor ->
                        "a region keeps the log from being pruned: partition=%s offset=%s"
                                .formatted(floor.getKey(), floor.getValue()))
                .findFirst();
    }
}
