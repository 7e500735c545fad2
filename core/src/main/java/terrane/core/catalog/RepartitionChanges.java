package terrane.core.catalog;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Procedure.Repartitioning;
import terrane.core.partition.PartitionChecker;
import terrane.core.repartition.Ancestry;
import terrane.core.repartition.RepartitionMetrics;
import terrane.core.repartition.RepartitionPlan;
import terrane.core.repartition.RepartitionState;
import terrane.core.table.Table;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Applies changes of repartitions. A table's rule and regions change only together with the state
/// of its procedure.
final class RepartitionChanges {
    /// More numbers than a table has used since a backup or a copy of the catalog.
    private static final int SKIPPED_NUMBERS = 1 << 14;

    private RepartitionChanges() {}

    static Stream<Repartitioning> running(Catalog catalog) {
        return catalog.procedures.values().stream()
                .filter(procedure -> procedure instanceof Repartitioning && !procedure.finished())
                .map(Repartitioning.class::cast);
    }

    /// Present while the table's columns and snapshots must stay as they are, and the table itself.
    static Optional<ChangeResult> obstacle(Catalog catalog, TableId table) {
        return catalog.repartition(table)
                .filter(each -> each.state().isExclusive())
                .map(each ->
                        new ChangeResult.Stale(
                                "the table is being repartitioned: procedure=" + each.id()));
    }

    static ChangeResult submit(Catalog catalog, RepartitionPlan plan) {
        var ancestry = plan.ancestry();
        if (catalog.procedures.containsKey(ancestry.repartition())) {
            return new ChangeResult.Repeated(ancestry.repartition());
        }
        var table = catalog.table(ancestry.table()).map(TableRecord::table).orElse(null);
        if (table == null) {
            return new ChangeResult.Refused(
                    ErrorCode.TABLE_NOT_FOUND, "no such table: id=" + ancestry.table());
        }
        var other = catalog.repartition(table.id());
        if (other.isPresent()) {
            return new ChangeResult.Refused(
                    ErrorCode.ALREADY_MIGRATING,
                    "the table is being repartitioned already; wait for that, or cancel it:"
                            + " procedure="
                            + other.get().id());
        }
        if (ancestry.rule().version() != table.partitions().version() + 1
                || ancestry.children().getFirst().number() != catalog.unusedRegionNumber(table)) {
            return new ChangeResult.Stale(
                    "the table's regions have changed: table=" + table.name());
        }
        add(catalog, plan, RepartitionState.GATHERING);
        return catalog.changed();
    }

    static void add(Catalog catalog, RepartitionPlan plan, RepartitionState state) {
        ProcedureChanges.add(
                catalog,
                new Repartitioning(
                        plan.ancestry().repartition(),
                        1,
                        plan,
                        state,
                        "",
                        Stage.first(state.label(), plan.submitted(), false),
                        RepartitionMetrics.NOTHING));
    }

    static ChangeResult save(Catalog catalog, Change.SaveRepartition change) {
        if (!(catalog.procedures.get(change.procedure()) instanceof Repartitioning known)) {
            return new ChangeResult.Refused(
                    ErrorCode.PROCEDURE_NOT_FOUND, "no such procedure: " + change.procedure());
        }
        if (!known.state().leadsTo(change.state())) {
            return new ChangeResult.Stale("the procedure is in state " + known.state().label());
        }
        var obstacle =
                switch (change.state()) {
                    case OPENING -> openingObstacle(catalog, known, change);
                    case SWITCHING -> switchingObstacle(catalog, known.ancestry());
                    case GATHERING, SETTLING, SPREADING, COMPLETED, ROLLED_BACK ->
                            Optional.<ChangeResult>empty();
                };
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        enter(catalog, known, change);
        return catalog.changed();
    }

    private static void enter(
            Catalog catalog, Repartitioning known, Change.SaveRepartition change) {
        var state = change.state();
        catalog.procedures.put(
                known.id(),
                new Repartitioning(
                        known.id(),
                        known.version() + 1,
                        known.plan(),
                        state,
                        change.ending(),
                        Stage.then(known.stages(), state.label(), change.at(), state.isFinished()),
                        known.measured().and(change.measured())));
        var ancestry = known.ancestry();
        switch (state) {
            case OPENING -> open(catalog, known.plan(), change);
            case SWITCHING -> publish(catalog, ancestry);
            case SPREADING -> {
                retire(catalog, ancestry.parentIds(), change.at());
                inheritPins(catalog, ancestry);
            }
            case ROLLED_BACK -> retire(catalog, ancestry.children(), change.at());
            case GATHERING, SETTLING, COMPLETED -> {}
        }
    }

    private static Optional<ChangeResult> openingObstacle(
            Catalog catalog, Repartitioning known, Change.SaveRepartition change) {
        var openings = change.openings();
        var ancestry = known.ancestry();
        var table = catalog.table(ancestry.table()).orElseThrow().table();
        if (TableChanges.altering(catalog, table.id()).isPresent()
                || SnapshotChanges.isTaking(catalog, table.id())) {
            return Optional.of(
                    new ChangeResult.Stale(
                            "the table is being altered, or a snapshot of it is being taken"));
        }
        if (Set.copyOf(openings).size() != ancestry.children().size()
                || openings.stream().anyMatch(catalog.procedures::containsKey)) {
            return Optional.of(
                    new ChangeResult.Refused(
                            ErrorCode.INTERNAL, "not one new procedure for each child"));
        }
        if (!change.wals().isEmpty() && change.wals().size() != openings.size()) {
            return Optional.of(
                    new ChangeResult.Refused(
                            ErrorCode.INTERNAL, "not one WAL partition for each child"));
        }
        if (!catalog.walPartitions.containsAll(change.wals())) {
            return Optional.of(new ChangeResult.Stale("the topics of the WAL have changed"));
        }
        if (known.plan().wal().filter(wal -> !catalog.walPartitions.contains(wal)).isPresent()) {
            return Optional.of(
                    new ChangeResult.Refused(
                            ErrorCode.WAL_UNFIT, "the WAL partition is not in use any more"));
        }
        try {
            PartitionChecker.validate(
                    ancestry.rule(), table.schema()); // a column may have been renamed
        } catch (TerraneException.Rejected e) {
            return Optional.of(new ChangeResult.Refused(e.code(), e.text()));
        }
        return apartObstacle(catalog, ancestry.parentIds());
    }

    /// No parent may have a failover under way: its claim would not say that the region has ended.
    private static Optional<ChangeResult> switchingObstacle(Catalog catalog, Ancestry ancestry) {
        return apartObstacle(catalog, ancestry.regions());
    }

    private static Optional<ChangeResult> apartObstacle(Catalog catalog, List<RegionId> regions) {
        return commonLeader(catalog, regions).isPresent()
                ? Optional.empty()
                : Optional.of(
                        new ChangeResult.Stale(
                                "no single datanode leads all of the regions: " + regions));
    }

    static Optional<Node> commonLeader(Catalog catalog, List<RegionId> regions) {
        var leaders =
                regions.stream()
                        .map(id ->
                                catalog.region(id)
                                        .filter(region -> region.procedure().isEmpty())
                                        .map(region -> region.leadership().leaseHolder()))
                        .distinct()
                        .toList();
        return leaders.size() == 1 ? leaders.getFirst().filter(catalog::fit) : Optional.empty();
    }

    private static void open(Catalog catalog, RepartitionPlan plan, Change.SaveRepartition change) {
        var ancestry = plan.ancestry();
        var leader = commonLeader(catalog, ancestry.parentIds()).orElseThrow();
        for (int i = 0; i < ancestry.children().size(); i++) {
            var wal =
                    change.wals().isEmpty()
                            ? plan.wal().orElseGet(() -> leastUsed(catalog, ancestry))
                            : change.wals().get(i);
            TableChanges.place(
                    catalog,
                    ancestry.children().get(i),
                    wal,
                    new Change.Placement(change.openings().get(i), leader),
                    change.at());
        }
        sortRegions(catalog);
        catalog.unusedRegions.put(
                ancestry.table(),
                ancestry.table().region(ancestry.children().getLast().number() + 1));
    }

    static void sortRegions(Catalog catalog) {
        var sorted = new TreeMap<>(catalog.regions);
        catalog.regions.clear();
        catalog.regions.putAll(sorted);
    }

    /// The partition with the fewest regions of this table, and then of all. Raft logs of format
    /// levels below 20 rely on exactly this choice.
    private static WalPartition leastUsed(Catalog catalog, Ancestry ancestry) {
        var weights = new HashMap<WalPartition, Long>();
        long ownWeight = catalog.regions.size();
        catalog.regions.values().stream()
                .filter(region -> !ancestry.parentIds().contains(region.id()))
                .forEach(region ->
                        weights.merge(
                                region.wal(),
                                region.id().table().equals(ancestry.table()) ? ownWeight : 1,
                                Long::sum));
        return Collections.min(
                catalog.walPartitions, Comparator.comparing(wal -> weights.getOrDefault(wal, 0L)));
    }

    private static void publish(Catalog catalog, Ancestry ancestry) {
        var table = catalog.table(ancestry.table()).orElseThrow().table();
        catalog.touch(new Table(table.id(), table.name(), table.schema(), ancestry.rule()), true);
    }

    /// The children may be led wherever a pin allowed one of their parents.
    private static void inheritPins(Catalog catalog, Ancestry ancestry) {
        var peers = new TreeSet<PeerId>();
        for (var parent : ancestry.parentIds()) {
            Optional.ofNullable(catalog.balancePolicy.regionPins().get(parent))
                    .ifPresent(peers::addAll);
            catalog.balancePolicy = catalog.balancePolicy.withPin(parent, new TreeSet<>());
        }
        ancestry.children()
                .forEach(child ->
                        catalog.balancePolicy = catalog.balancePolicy.withPin(child, peers));
    }

    static void retire(Catalog catalog, List<RegionId> regions, Instant at) {
        catalog.version++;
        for (var id : regions) {
            var region = catalog.regions.remove(id);
            if (region != null) {
                MigrationChanges.cancel(catalog, region, "the region was retired", at);
                DrainChanges.forget(catalog, id);
                catalog.retired.put(id, region);
                catalog.leadershipsVersion = catalog.version;
                catalog.ended(region.leadership());
            }
        }
    }

    /// Rolls the table's repartition back, if it has one that can be.
    static void abandon(Catalog catalog, TableId table, String reason, Instant at) {
        catalog.repartition(table)
                .filter(known -> known.state().canRollBack())
                .ifPresent(known ->
                        enter(
                                catalog,
                                known,
                                Change.SaveRepartition.of(
                                        known.id(),
                                        RepartitionState.ROLLED_BACK,
                                        reason,
                                        RepartitionMetrics.NOTHING,
                                        at)));
    }

    /// For a catalog that does not know what has happened since it was saved.
    static void forgetFuture(Catalog catalog, String reason, Instant at) {
        if (!catalog.formatLevel.isAtLeast(FormatLevel.REPARTITION)) {
            return;
        }
        running(catalog)
                .toList()
                .forEach(each -> abandon(catalog, each.ancestry().table(), reason, at));
        for (var record : catalog.tables.values()) {
            var table = record.table();
            catalog.unusedRegions.put(
                    table.id(),
                    table.id().region(catalog.unusedRegionNumber(table) + SKIPPED_NUMBERS));
        }
    }

    /// Takes the retired regions of a table out of the catalog.
    static List<RegionRecord> takeRetired(Catalog catalog, TableId table) {
        var own = catalog.retired.subMap(table.region(0), true, table.region(-1), true);
        var taken = List.copyOf(own.values());
        own.clear();
        return taken;
    }

    /// Records a gap of a child for the repartition too.
    static void writeGap(Catalog catalog, Change.RecordWriteGap change) {
        new WriteGapHistory(catalog.procedures.values())
                .repartitionOf(change.region(), change.epoch())
                .ifPresent(known ->
                        catalog.procedures.put(
                                known.id(),
                                new Repartitioning(
                                        known.id(),
                                        known.version(),
                                        known.plan(),
                                        known.state(),
                                        known.ending(),
                                        known.stages(),
                                        known.measured()
                                                .and(
                                                        RepartitionMetrics.ofWriteGap(
                                                                change.gap())))));
    }
}
