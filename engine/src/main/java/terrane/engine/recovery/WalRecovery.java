package terrane.engine.recovery;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.recovery.CatalogCopy;
import terrane.core.recovery.NumberedCopy;
import terrane.core.recovery.WalReplacement;
import terrane.core.recovery.WalReplacement.Loss;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.storage.StorageMark;
import terrane.engine.storage.Transfers;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Replaces the topics that Kafka has lost: [#plan], then [#carryOut]. The metasrv leader does the
/// rest, at once or when it next runs.
public final class WalRecovery {
    /// Each region takes a few small reads.
    private static final int REGIONS_AT_ONCE_MAX = 16;

    private final RecoverySite site;
    private final RecoveryStore records;

    /// One topic to replace, with its earlier generations.
    ///
    /// @param lost the generations that regions or the cluster still use
    /// @param missing the generations that do not exist; the others were created again, or cut off
    public record Step(
            WalPartition successor,
            List<WalPartition> lost,
            List<WalPartition> missing,
            List<Loss> losses) {}

    /// @param catalog the latest copy, for the names of tables
    /// @param level that the cluster has reached
    /// @param steps empty if nothing is lost, or all that is lost was replaced
    /// @param earlier the replacements that were made before, and whose topics exist
    /// @param intactRegions how many regions are left alone
    /// @param findings for operators: what could not be read
    public record Plan(
            ClusterId cluster,
            Optional<Catalog> catalog,
            FormatLevel level,
            List<Step> steps,
            List<WalReplacement> earlier,
            int intactRegions,
            List<String> findings) {}

    public WalRecovery(RecoverySite site) {
        this.site = site;
        this.records = new RecoveryStore(site.store());
    }

    /// Changes nothing.
    ///
    /// @throws TerraneException.Rejected if the storage belongs to no cluster
    public Plan plan() throws InterruptedException {
        var storage = new StorageSurvey(site);
        var ids = storage.regionIds();
        var cluster = storage.cluster().isPresent() ? storage.cluster().get() : storage.owner(ids);
        var catalog =
                storage.copies().stream()
                        .findFirst()
                        .map(NumberedCopy::copy)
                        .filter(CatalogCopy::hasCatalog)
                        .map(CatalogCopy::catalog);
        var logs = new LogSurvey(site, cluster);
        var regions = withoutRetired(storage.regions(ids, cluster).values());
        var lineages = new TreeMap<WalPartition, Lineage>();
        for (var partition : partitions(cluster, catalog)) {
            lineage(lineages, partition).used.add(partition);
        }
        var earlier = addReplacements(lineages, logs);
        int intact = addRegions(lineages, regions, logs);
        var steps = new ArrayList<Step>();
        for (var lineage : lineages.values()) {
            step(lineage, logs).ifPresent(steps::add);
        }
        var level = storage.mark().map(StorageMark::level).orElse(FormatLevel.RELEASE_2);
        return new Plan(cluster, catalog, level, steps, earlier, intact, storage.findings());
    }

    /// A sealed region needs a log only while it may have to open for a child that is pending.
    private static List<StoredRegion> withoutRetired(Collection<StoredRegion> regions) {
        var awaited =
                regions.stream()
                        .map(region -> region.manifest().lineage())
                        .filter(lineage -> lineage.isPending())
                        .flatMap(lineage -> lineage.ancestry().orElseThrow().parentIds().stream())
                        .collect(Collectors.toSet());
        return regions.stream()
                .filter(region ->
                        !region.manifest().isSealed()
                                || awaited.contains(region.manifest().region()))
                .toList();
    }

    private List<WalPartition> partitions(ClusterId cluster, Optional<Catalog> catalog) {
        return catalog.map(Catalog::walPartitions)
                .orElseGet(() ->
                        site.topics().configured(cluster).stream()
                                .map(topic -> new WalPartition(topic, 0))
                                .toList());
    }

    /// All generations of one partition.
    private static final class Lineage {
        /// Each that anything on storage names.
        final SortedSet<WalPartition> known = new TreeSet<>();

        /// Those that new tables get, as far as a copy or the settings tell.
        final SortedSet<WalPartition> used = new TreeSet<>();

        /// Those whose successors exist.
        final List<WalReplacement> replacements = new ArrayList<>();

        final List<StoredRegion> lost = new ArrayList<>();

        boolean isReplaced(WalPartition partition) {
            return replacements.stream().anyMatch(each -> each.successor().succeeds(partition));
        }

        boolean isReplaced(Manifest manifest) {
            return replacements.stream()
                    .anyMatch(each ->
                            each.successor().succeeds(manifest.wal())
                                    && each.regions().contains(manifest.region()));
        }
    }

    private static Lineage lineage(Map<WalPartition, Lineage> all, WalPartition partition) {
        var lineage = all.computeIfAbsent(partition.ancestor(), _ -> new Lineage());
        lineage.known.add(partition);
        return lineage;
    }

    private List<WalReplacement> addReplacements(
            Map<WalPartition, Lineage> lineages, LogSurvey logs) throws InterruptedException {
        var valid = new ArrayList<WalReplacement>();
        for (var replacement : records.replacements()) {
            var lineage = lineage(lineages, replacement.successor());
            if (logs.topicId(replacement.successor()).equals(Optional.of(replacement.topicId()))) {
                lineage.replacements.add(replacement);
                valid.add(replacement);
            }
        }
        return valid;
    }

    /// @return how many have their log
    private static int addRegions(
            Map<WalPartition, Lineage> lineages, Collection<StoredRegion> regions, LogSurvey logs)
            throws InterruptedException {
        int intact = 0;
        for (var region : regions) {
            var lineage = lineage(lineages, region.manifest().wal());
            if (logs.isIntact(region.manifest())) {
                intact++;
            } else if (!lineage.isReplaced(region.manifest())) {
                lineage.lost.add(region);
            }
        }
        return intact;
    }

    private Optional<Step> step(Lineage lineage, LogSurvey logs) throws InterruptedException {
        var missing = new ArrayList<WalPartition>();
        for (var partition : lineage.known) {
            if (logs.topicId(partition).isEmpty()) {
                missing.add(partition);
            }
        }
        var lost = new TreeSet<WalPartition>();
        lineage.lost.forEach(region -> lost.add(region.manifest().wal()));
        lineage.used.stream()
                .filter(partition -> missing.contains(partition) && !lineage.isReplaced(partition))
                .forEach(lost::add);
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        var highest = WalOffset.ZERO;
        for (var partition : lineage.known) {
            highest = WalOffset.max(highest, partition.firstOffset());
        }
        for (var region : lineage.lost) {
            highest = WalOffset.max(highest, region.manifest().flushed());
        }
        var successor = lost.first().successorAbove(highest);
        return Optional.of(new Step(successor, List.copyOf(lost), missing, losses(lineage.lost)));
    }

    private List<Loss> losses(List<StoredRegion> regions) throws InterruptedException {
        var losses = new Loss[regions.size()];
        var reads = new ArrayList<Transfers.Transfer>();
        for (var region : regions) {
            int index = reads.size();
            var history = new FlushHistory(site.store(), region);
            reads.add(() ->
                    losses[index] = new Loss(region.manifest().region(), history.completeUntil()));
        }
        for (int from = 0; from < reads.size(); from += REGIONS_AT_ONCE_MAX) {
            Transfers.runAll(
                    reads.subList(from, Math.min(reads.size(), from + REGIONS_AT_ONCE_MAX)));
        }
        return Arrays.asList(losses);
    }

    /// Creates the successors, and stores the replacements. After an interruption, plan again.
    ///
    /// @throws TerraneException.Rejected if a missing topic has come back
    public void carryOut(Plan plan) throws InterruptedException {
        for (var step : plan.steps()) {
            checkStillMissing(step);
        }
        site.progress().accept("creating topics: " + plan.steps().size());
        site.topics()
                .create(
                        plan.cluster(),
                        plan.steps().stream().map(step -> step.successor().topic()).toList());
        for (var step : plan.steps()) {
            var id =
                    site.topics()
                            .id(step.successor().topic())
                            .orElseThrow(() -> notCreated(step.successor()));
            records.create(
                    new WalReplacement(
                            step.successor(),
                            id,
                            step.missing(),
                            step.losses(),
                            site.clock().now()));
        }
    }

    /// The operator may have taken long to confirm the plan.
    private void checkStillMissing(Step step) throws InterruptedException {
        for (var partition : step.missing()) {
            if (site.topics().id(partition.topic()).isPresent()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "a topic that was missing exists now, so nothing was changed; repeat the"
                                + " command: topic=%s",
                        partition.topic());
            }
        }
    }

    private static TerraneException notCreated(WalPartition partition) {
        return TerraneException.unavailable(
                ErrorCode.WAL_UNAVAILABLE,
                "Kafka does not know a topic that it has just created; repeat the command:"
                        + " topic=%s",
                partition.topic());
    }
}
