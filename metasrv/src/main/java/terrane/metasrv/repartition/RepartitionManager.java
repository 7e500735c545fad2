package terrane.metasrv.repartition;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.Procedure.Repartitioning;
import terrane.core.catalog.RegionRecord;
import terrane.core.catalog.TableRecord;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.WriteGapWait;
import terrane.core.partition.PartitionExpr.HashRange;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.Shares;
import terrane.core.repartition.CutChooser;
import terrane.core.repartition.RepartitionMetrics;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.repartition.RepartitionPlan;
import terrane.core.repartition.RepartitionState;
import terrane.core.repartition.RuleEdit;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Starts and cancels splits and merges. A refused request changes nothing. Only the metasrv leader
/// has one.
public final class RepartitionManager {
    /// For a leader that is moving or failing over.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    private final CatalogStore store;
    private final LeaderCalls leaders;
    private final Clock clock;
    private final Randomness randomness;

    public RepartitionManager(
            CatalogStore store, Mailbox mailbox, Clock clock, Randomness randomness) {
        this.store = store;
        this.leaders = new LeaderCalls(store, mailbox);
        this.clock = clock;
        this.randomness = randomness;
    }

    public ProcedureId newId() {
        return ProcedureId.random(randomness);
    }

    /// Starts a repartition and returns without waiting for its end. Does nothing if the procedure
    /// exists.
    ///
    /// @throws TerraneException.Rejected if the request is refused
    public void submit(ProcedureId id, RepartitionOrder order, MigrationPlan.Limits limits)
            throws InterruptedException {
        submit(id, order, limits, Optional.empty());
    }

    /// @param reason why the balancer asks for it. It gets no split that would divide the rows
    ///   unevenly
    public void submit(
            ProcedureId id,
            RepartitionOrder order,
            MigrationPlan.Limits limits,
            Optional<String> reason)
            throws InterruptedException {
        var level = store.read(Catalog::formatLevel);
        if (!level.isAtLeast(FormatLevel.REPARTITION)) {
            throw TerraneException.rejected(
                    ErrorCode.FORMAT_TOO_OLD,
                    "splitting and merging regions needs format level %s, and the cluster has %s;"
                            + " start every process with this release, then run 'terrane upgrade'",
                    FormatLevel.REPARTITION,
                    level);
        }
        long deadline = clock.nanosAfter(TIMEOUT);
        while (store.read(catalog -> catalog.procedure(id)).isEmpty()) {
            try {
                trySubmit(id, order, limits, reason);
            } catch (TerraneException.Unavailable | TerraneException.NotLeader e) {
                if (LeaderCalls.endsLeadership(e) || clock.passed(deadline)) {
                    throw e;
                }
                clock.sleep(CHECK_INTERVAL.multipliedBy(10));
            }
        }
    }

    private void trySubmit(
            ProcedureId id,
            RepartitionOrder order,
            MigrationPlan.Limits limits,
            Optional<String> reason)
            throws InterruptedException {
        var table =
                store.read(catalog -> catalog.table(order.table()))
                        .map(TableRecord::table)
                        .filter(known -> !known.name().isDropped())
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.REGION_NOT_FOUND,
                                        "no table has such a region; information_schema.partitions"
                                                + " has the ids"));
        var other = store.read(catalog -> catalog.repartition(table.id()));
        if (other.isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.ALREADY_MIGRATING,
                    "table '%s' is being repartitioned already; wait for that, or cancel it:"
                            + " procedure_id=%s",
                    table.name().table(),
                    other.get().id());
        }
        var edit =
                switch (order) {
                    case RepartitionOrder.Split(var region) ->
                            split(table, region, reason.isPresent());
                    case RepartitionOrder.Merge(var first, var second) ->
                            RuleEdit.merge(table, List.of(first, second));
                    case RepartitionOrder.ChangeWal change ->
                            RuleEdit.renew(table, change.region());
                    case RepartitionOrder.Replace(var _, var from, var into) ->
                            RuleEdit.ofConditions(table, from, into);
                    case RepartitionOrder.ByHash(var _, var hash, int regionCount) ->
                            RuleEdit.byHash(table, hash, regionCount);
                };
        var wal =
                order instanceof RepartitionOrder.ChangeWal change
                        ? Optional.of(store.read(catalog -> chooseWal(catalog, change)))
                        : Optional.<WalPartition>empty();
        var ancestry =
                edit.toAncestry(
                        id,
                        table,
                        store.read(catalog -> catalog.unusedRegionNumber(table)),
                        reason.isPresent());
        switch (store.commit(
                new Change.SubmitRepartition(
                        new RepartitionPlan(ancestry, wal, limits, reason, clock.now())))) {
            case ChangeResult.Refused(var code, var text) ->
                    throw new TerraneException.Rejected(code, text, null);
            case ChangeResult.Stale(var text) ->
                    throw TerraneException.unavailable(ErrorCode.NOT_READY, "%s", text);
            case ChangeResult.Done _, ChangeResult.Created _, ChangeResult.Repeated _ -> {}
        }
    }

    private RuleEdit split(Table table, RegionId region, boolean mustBeEven)
            throws InterruptedException {
        var cut = chooseCut(table, region);
        if (mustBeEven && cut.smallerShare() < CutChooser.EVEN_SHARE) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "a few series have most of its rows, so one side would get only %d %% of them",
                    Math.round(100 * cut.smallerShare()));
        }
        return RuleEdit.split(table, region, cut.hash(), cut.point());
    }

    private CutChooser.Cut chooseCut(Table table, RegionId region) throws InterruptedException {
        int place = RuleEdit.place(table, region);
        var range = RuleEdit.asHashed(table).map(rule -> (HashRange) rule.share(place));
        if (range.filter(Shares::isOfBatches).isPresent()) {
            return CutChooser.Cut.ofBatches(range.orElseThrow());
        }
        if (!table.schema().tags().isEmpty()) {
            return leaders.send(region, epoch -> new Instruction.ProposeCut(region, epoch, range))
                    .cut();
        }
        if (!isDivisible(table)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "table '%s' has no primary key, so it is one series, which can be divided only"
                            + " with append_mode = 'true' and from format level %s on",
                    table.name().table(),
                    FormatLevel.BATCHES);
        }
        return CutChooser.Cut.ofBatches(HashRange.of(PartitionHash.OF_BATCHES));
    }

    /// Whether a table can have several series, or partitions by batch.
    public boolean isDivisible(Table table) {
        return !table.schema().tags().isEmpty()
                || (CutChooser.allowsBatches(table.schema())
                        && store.read(Catalog::formatLevel).isAtLeast(FormatLevel.BATCHES));
    }

    private static WalPartition chooseWal(Catalog catalog, RepartitionOrder.ChangeWal change) {
        var own = catalog.region(change.region()).map(RegionRecord::wal);
        var others =
                catalog.walPartitions().stream()
                        .filter(wal -> !own.equals(Optional.of(wal)))
                        .toList();
        return others.stream()
                .filter(wal -> change.topic().map(wal.topic()::equals).orElse(true))
                .min(
                        Comparator.comparingLong(wal ->
                                catalog.regions().stream()
                                        .filter(region -> region.wal().equals(wal))
                                        .count()))
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.INVALID_ARGUMENT,
                                "the region can change only to one of the other topics of the WAL:"
                                        + " %s",
                                others.stream().map(WalPartition::topic).toList()));
    }

    private Optional<Repartitioning> find(ProcedureId id) {
        return store.read(catalog -> catalog.procedure(id))
                .filter(Repartitioning.class::isInstance)
                .map(Repartitioning.class::cast);
    }

    /// Cancels a repartition whose switch has not begun.
    ///
    /// @return false if the procedure is no repartition
    /// @throws TerraneException.Rejected if it is too late
    public boolean cancel(ProcedureId id) throws InterruptedException {
        if (find(id).isEmpty()) {
            return false;
        }
        var change =
                Change.SaveRepartition.of(
                        id,
                        RepartitionState.ROLLED_BACK,
                        Repartitioning.CANCELLED,
                        RepartitionMetrics.NOTHING,
                        clock.now());
        if (!(store.commit(change) instanceof ChangeResult.Done)) {
            throw TerraneException.rejected(
                    ErrorCode.PAST_CANCELLING,
                    "too late to cancel: procedure_id=%s stage=%s",
                    id,
                    find(id).map(known -> known.state().label()).orElse(""));
        }
        return true;
    }

    /// Blocks until the procedure has ended and frontends have told its write gap, or the time is
    /// over.
    public void awaitEnd(ProcedureId id, Duration timeout) throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        while (find(id).filter(known -> !known.finished()).isPresent() && !clock.passed(deadline)) {
            clock.sleep(CHECK_INTERVAL);
        }
        var wait = new WriteGapWait(clock.nanos());
        while (find(id).filter(
                        known ->
                                known.state() == RepartitionState.COMPLETED
                                        && !wait.isOver(known.measured().writeGap(), clock.nanos()))
                .isPresent()) {
            clock.sleep(CHECK_INTERVAL);
        }
    }
}
