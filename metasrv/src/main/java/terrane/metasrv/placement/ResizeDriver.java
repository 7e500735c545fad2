package terrane.metasrv.placement;

import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.balance.BalancePlan;
import terrane.core.balance.BalancePolicy;
import terrane.core.balance.ClusterView;
import terrane.core.balance.Resize;
import terrane.core.balance.Resizer;
import terrane.core.balance.TableView;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.Procedure.Repartitioning;
import terrane.core.catalog.TableRecord;
import terrane.core.catalog.WriteGapHistory;
import terrane.core.migration.MigrationPlan;
import terrane.core.partition.PartitionOptions;
import terrane.core.repartition.RuleEdit;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.heartbeat.RegionLoads;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.repartition.RepartitionManager;
import terrane.wire.message.Instruction;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Gathers what [Resizer] needs to know, and begins what it plans. All of it lives for one
/// leadership: a new leader merges nothing before it has watched the regions for as long as they
/// must be quiet.
public final class ResizeDriver {
    private static final System.Logger LOG = System.getLogger(ResizeDriver.class.getName());

    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(20);
    private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REST = Duration.ofMinutes(30);
    private static final Duration MAX_PAUSE = Duration.ofMillis(100);

    /// Nobody has asked for it, so it must not be felt. The time is for rewriting inherited files
    /// before a merge.
    private static final MigrationPlan.Limits LIMITS =
            new MigrationPlan.Limits(Duration.ofMinutes(30), Optional.of(MAX_PAUSE), false);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final RegionLoads loads;
    private final RepartitionManager repartitions;
    private final Clock clock;

    // Guarded by this object.
    private Map<RegionId, Long> series = Map.of();
    private Map<RegionId, Long> quietSinceNanos = Map.of();
    private final Map<RegionId, Attempt> attempts = new HashMap<>();

    /// @param refusal empty if the procedure has begun
    private record Attempt(ProcedureId id, Optional<String> refusal, long nanos) {}

    /// @param processors of each region's leader
    private record Candidate(
            Table table, PartitionOptions options, Map<RegionId, Integer> processors) {}

    public ResizeDriver(
            CatalogStore store,
            Mailbox mailbox,
            RegionLoads loads,
            RepartitionManager repartitions,
            Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.loads = loads;
        this.repartitions = repartitions;
        this.clock = clock;
    }

    /// Watches the sizes and loads of regions until the thread is interrupted.
    public void run() throws InterruptedException {
        while (true) {
            clock.sleep(WATCH_INTERVAL);
            if (canResize()) {
                watch();
            }
        }
    }

    private boolean canResize() {
        return store.read(Catalog::formatLevel).isAtLeast(FormatLevel.REPARTITION);
    }

    void watch() throws InterruptedException {
        var counted = new HashMap<RegionId, Long>();
        var ask = new Instruction.CountSeries(Resizer.SERIES_MAX / Resizer.QUIET_DIVISOR);
        for (var node : store.read(NodeHealth::fitNodes)) {
            try {
                if (loads.node(node).isPresent() && mailbox.isAlive(node)) {
                    mailbox.send(node, ask, COUNT_TIMEOUT)
                            .regions()
                            .forEach(count -> counted.put(count.region(), count.series()));
                }
            } catch (TerraneException e) {
                LOG.log(Level.DEBUG, "no count of series: node={0} cause={1}", node, e.text());
            }
        }
        update(counted, candidates(table -> !table.partitions().loose().isEmpty()));
    }

    private synchronized void update(Map<RegionId, Long> counted, List<Candidate> mergeable) {
        series = counted;
        var quiet = new HashMap<RegionId, Long>();
        for (var candidate : mergeable) {
            for (var region : candidate.table().regions()) {
                if (loads.region(region).isPresent()
                        && Resizer.isQuiet(
                                candidate.options(),
                                part(candidate, region),
                                size(candidate.table(), region))) {
                    quiet.put(region, quietSinceNanos.getOrDefault(region, clock.nanos()));
                }
            }
        }
        quietSinceNanos = quiet;
        attempts.values()
                .removeIf(attempt -> clock.nanos() - attempt.nanos() > rest(attempt).toNanos());
    }

    /// Counts from the beginning of the attempt.
    private Duration rest(Attempt attempt) {
        if (attempt.refusal().isPresent()) {
            return REST;
        }
        // A busy cluster has slow handovers just when it needs splits. They count for a short time.
        boolean wasGapTooLong =
                store.read(catalog -> catalog.procedure(attempt.id())).orElse(null)
                                instanceof Repartitioning repartition
                        && repartition
                                .measured()
                                .predictedGap()
                                .filter(gap -> gap.compareTo(MAX_PAUSE) > 0)
                                .isPresent();
        return wasGapTooLong ? WriteGapHistory.RECENT_TIMEOUT : REST.plus(LIMITS.replayTimeout());
    }

    private List<Candidate> candidates(Predicate<Table> isWanted) {
        var tables =
                store.read(catalog -> catalog.tables().stream().map(TableRecord::table).toList());
        return tables.stream()
                .filter(table -> !table.name().isDropped() && isWanted.test(table))
                .map(this::candidate)
                .toList();
    }

    private Candidate candidate(Table table) {
        var ofDatabase =
                store.read(catalog -> catalog.database(table.name().schema()))
                        .map(database -> PartitionOptions.DEFAULT.with(database.options()))
                        .orElse(PartitionOptions.DEFAULT);
        var processors = new HashMap<RegionId, Integer>();
        for (var region : store.read(catalog -> List.copyOf(catalog.regions(table.id())))) {
            loads.node(region.leadership().leaseHolder())
                    .ifPresent(node -> processors.put(region.id(), node.cpu().processors()));
        }
        return new Candidate(table, ofDatabase.with(table.options()), processors);
    }

    private double recent(RegionId region) {
        return loads.region(region).map(load -> load.average().recent()).orElse(0.0);
    }

    /// How much of its leader's processors the region has kept busy lately.
    private double part(Candidate candidate, RegionId region) {
        return recent(region) / Math.max(1, candidate.processors().getOrDefault(region, 1));
    }

    /// No split by batch makes a region smaller, so only its load counts.
    private synchronized TableView.Size size(Table table, RegionId region) {
        if (table.partitions().isByBatch()) {
            return TableView.Size.UNKNOWN;
        }
        long inMemory = series.getOrDefault(region, 0L);
        return loads.region(region)
                .map(load ->
                        new TableView.Size(
                                inMemory, load.latest().rowCount(), load.latest().fileCount()))
                .orElse(TableView.Size.UNKNOWN);
    }

    /// Adds the splits and merges to a plan of moves.
    BalancePlan complete(BalancePlan plan, ClusterView view, BalancePolicy policy) {
        if (!canResize()) {
            return plan;
        }
        var tables =
                candidates(table ->
                        !table.partitions().loose().isEmpty()
                                || table.regions().stream()
                                        .anyMatch(region ->
                                                Resizer.isNotable(
                                                        recent(region), size(table, region))));
        boolean isBusy =
                !plan.moves().isEmpty()
                        || view.runningMoves() > 0
                        || store.read(catalog ->
                                catalog.procedures().stream()
                                        .anyMatch(each ->
                                                each instanceof Repartitioning
                                                        && !each.finished()));
        return plan.with(
                Resizer.plan(view, policy, tables.stream().map(this::view).toList(), isBusy));
    }

    private synchronized TableView view(Candidate candidate) {
        var table = candidate.table();
        var parts =
                table.regions().stream()
                        .map(region ->
                                new TableView.Part(
                                        region,
                                        size(table, region),
                                        table.partitions().loose().contains(region.number()),
                                        Duration.ofNanos(
                                                clock.nanos()
                                                        - quietSinceNanos.getOrDefault(
                                                                region, clock.nanos())),
                                        Optional.ofNullable(attempts.get(region))
                                                .flatMap(this::failure)))
                        .toList();
        return new TableView(
                candidate.options(),
                RuleEdit.isHashed(table),
                repartitions.isDivisible(table),
                parts);
    }

    private Optional<String> failure(Attempt attempt) {
        return attempt.refusal()
                .or(() ->
                        store.read(catalog -> catalog.procedure(attempt.id()))
                                .filter(Procedure::finished)
                                .map(_ ->
                                        "see 'terrane procedure show %s'".formatted(attempt.id())));
    }

    /// @return empty if it is refused; the regions rest then
    Optional<ProcedureId> begin(Resize resize) throws InterruptedException {
        var id = repartitions.newId();
        try {
            repartitions.submit(id, resize.order(), LIMITS, Optional.of(resize.why()));
            LOG.log(Level.INFO, "balancing: regions={0} {1}", resize.regions(), resize.text());
            remember(resize, new Attempt(id, Optional.empty(), clock.nanos()));
            return Optional.of(id);
        } catch (TerraneException.Rejected e) {
            LOG.log(Level.INFO, "regions stay as they are: {0} {1}", resize.regions(), e.text());
            remember(resize, new Attempt(id, Optional.of(e.text()), clock.nanos()));
        } catch (TerraneException.Unavailable e) {
            LOG.log(Level.INFO, "regions stay as they are: {0} {1}", resize.regions(), e.text());
        }
        return Optional.empty();
    }

    private synchronized void remember(Resize resize, Attempt attempt) {
        resize.regions().forEach(region -> attempts.put(region, attempt));
    }
}
