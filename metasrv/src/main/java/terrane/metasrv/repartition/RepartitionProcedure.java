package terrane.metasrv.repartition;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.RepeatFilter;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.Procedure.Repartitioning;
import terrane.core.repartition.RepartitionMetrics;
import terrane.core.repartition.RepartitionState;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.Instruction;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Carries out the step of each state of a repartition, and saves the next state. Every step can be
/// repeated, so a new metasrv leader simply continues. Parents and children fail over as any region
/// does.
public final class RepartitionProcedure {
    private static final System.Logger LOG = System.getLogger(RepartitionProcedure.class.getName());

    /// Changes of the table's columns wait meanwhile.
    private static final Duration OPENING_TIMEOUT = Duration.ofSeconds(20);

    /// Afterwards the children get the parents' rows from shared storage.
    private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(3);

    /// Lets the writes that have waited for the switch go first. The flush of the parents would
    /// take the processors and the disk from them.
    private static final Duration SETTLING_DELAY = Duration.ofMillis(50);

    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final LeaderCalls leaders;
    private final ParentGatherer gatherer;
    private final ChildSpreader spreader;
    private final Clock clock;
    private final Randomness randomness;

    public RepartitionProcedure(
            CatalogStore store,
            Mailbox mailbox,
            RegionMigrationManager migrations,
            Clock clock,
            Randomness randomness) {
        this.store = store;
        this.mailbox = mailbox;
        this.leaders = new LeaderCalls(store, mailbox);
        this.gatherer = new ParentGatherer(store, leaders, migrations, clock);
        this.spreader = new ChildSpreader(store, mailbox, migrations);
        this.clock = clock;
        this.randomness = randomness;
    }

    /// Blocks until the procedure has ended.
    public void run(ProcedureId id) throws InterruptedException {
        for (var known = load(id); known.isPresent(); known = load(id)) {
            var repartition = known.get();
            switch (repartition.state()) {
                case GATHERING -> gather(repartition);
                case OPENING -> awaitChildren(repartition);
                case SWITCHING -> switchOver(repartition);
                case SETTLING -> settle(repartition);
                case SPREADING -> {
                    close(repartition, repartition.ancestry().parentIds());
                    spreader.spread(repartition.plan());
                    save(repartition, RepartitionState.COMPLETED, RepartitionMetrics.NOTHING);
                }
                case ROLLED_BACK, COMPLETED -> {
                    close(repartition, repartition.ancestry().children());
                    LOG.log(
                            Level.INFO,
                            "finished procedure={0} state={1} parents={2} children={3} {4}",
                            id,
                            repartition.state().label(),
                            repartition.ancestry().parentIds(),
                            repartition.ancestry().children(),
                            repartition.ending());
                    return;
                }
            }
        }
    }

    private Optional<Repartitioning> load(ProcedureId id) {
        return store.read(catalog -> catalog.procedure(id)).map(Repartitioning.class::cast);
    }

    /// False once a user has cancelled it, or the table was dropped.
    private boolean isCurrent(Repartitioning repartition) {
        return load(repartition.id()).filter(now -> now.state() == repartition.state()).isPresent();
    }

    private void save(
            Repartitioning repartition, RepartitionState next, RepartitionMetrics measured)
            throws InterruptedException {
        store.commit(Change.SaveRepartition.of(repartition.id(), next, "", measured, clock.now()));
    }

    private void rollBack(Repartitioning repartition, String reason, RepartitionMetrics measured)
            throws InterruptedException {
        store.commit(
                Change.SaveRepartition.of(
                        repartition.id(),
                        RepartitionState.ROLLED_BACK,
                        reason,
                        measured,
                        clock.now()));
    }

    private void gather(Repartitioning repartition) throws InterruptedException {
        long deadline = clock.nanosAfter(repartition.plan().limits().replayTimeout());
        while (isCurrent(repartition)) {
            try {
                tryOpening(repartition);
            } catch (TerraneException e) {
                if (LeaderCalls.endsLeadership(e)) {
                    throw e;
                }
                if (e instanceof TerraneException.Rejected) {
                    rollBack(repartition, e.text(), RepartitionMetrics.NOTHING);
                } else if (clock.passed(deadline)) {
                    rollBack(
                            repartition,
                            "the time is over: " + e.text(),
                            RepartitionMetrics.NOTHING);
                }
                clock.sleep(RETRY_DELAY);
            }
        }
    }

    private void tryOpening(Repartitioning repartition) throws InterruptedException {
        var plan = repartition.plan();
        var gap = gatherer.predictGap(plan.ancestry());
        var measured = RepartitionMetrics.ofPrediction(gap);
        var maxPause = plan.limits().maxPause();
        if (maxPause.filter(most -> gap.compareTo(most) > 0).isPresent()) {
            rollBack(
                    repartition,
                    "the predicted write gap of %d ms exceeds max_pause".formatted(gap.toMillis()),
                    measured);
            return;
        }
        if (plan.limits().dryRun()) {
            rollBack(repartition, Repartitioning.DRY_RUN, measured);
            return;
        }
        gatherer.gather(plan);
        var openings =
                plan.ancestry().children().stream()
                        .map(_ -> ProcedureId.random(randomness))
                        .toList();
        switch (store.commit(
                new Change.SaveRepartition(
                        repartition.id(),
                        RepartitionState.OPENING,
                        openings,
                        spreader.chooseWals(plan),
                        "",
                        measured,
                        clock.now()))) {
            case ChangeResult.Refused(var code, var text) ->
                    throw new TerraneException.Rejected(code, text, null);
            case ChangeResult.Stale(var text) ->
                    throw TerraneException.unavailable(ErrorCode.NOT_READY, "%s", text);
            case ChangeResult.Done _, ChangeResult.Created _, ChangeResult.Repeated _ -> {}
        }
    }

    /// The children open by procedures of their own, as the regions of a new table do.
    private void awaitChildren(Repartitioning repartition) throws InterruptedException {
        var regions = repartition.ancestry().regions();
        long deadline = clock.nanosAfter(OPENING_TIMEOUT);
        while (isCurrent(repartition)) {
            long version = store.read(Catalog::version);
            if (store.read(catalog -> catalog.commonLeader(regions))
                    .filter(mailbox::isAlive)
                    .isPresent()) {
                save(repartition, RepartitionState.SWITCHING, RepartitionMetrics.NOTHING);
            } else if (store.read(catalog -> areApart(catalog, regions))) {
                rollBack(
                        repartition,
                        "a datanode has failed while the new regions were opened; try again",
                        RepartitionMetrics.NOTHING);
            } else if (clock.passed(deadline)) {
                rollBack(
                        repartition,
                        "the new regions did not open in time; see the datanode's log",
                        RepartitionMetrics.NOTHING);
            } else {
                store.awaitChange(version, RETRY_DELAY);
            }
        }
    }

    private static boolean areApart(Catalog catalog, List<RegionId> regions) {
        return regions.stream()
                        .flatMap(id -> catalog.region(id).stream())
                        .map(region -> region.leadership().leaseHolder())
                        .distinct()
                        .count()
                > 1;
    }

    /// Only shortens the pause: if it fails, Settling ends the parents.
    private void switchOver(Repartitioning repartition) throws InterruptedException {
        var ancestry = repartition.ancestry();
        try {
            var leases =
                    ancestry.regions().stream()
                            .map(region ->
                                    new DatanodeRequest.RegionEpoch(
                                            region, leaders.leader(region).epoch()))
                            .toList();
            mailbox.send(
                    leaders.leader(ancestry.parentIds().getFirst()).leader(),
                    new Instruction.Switch(ancestry, leases),
                    SWITCH_TIMEOUT);
            clock.sleep(SETTLING_DELAY);
        } catch (TerraneException e) {
            LOG.log(
                    Level.WARNING,
                    "the children wait for the files of their parents: procedure={0} cause={1}",
                    repartition.id(),
                    e.text());
        }
        save(repartition, RepartitionState.SETTLING, RepartitionMetrics.NOTHING);
    }

    private void settle(Repartitioning repartition) throws InterruptedException {
        var sealed = new ArrayList<Instruction.Sealed>();
        for (var parent : repartition.ancestry().parentIds()) {
            sealed.add(insist(parent, epoch -> new Instruction.Seal(parent, epoch)));
        }
        var digests = sealed.stream().map(Instruction.Sealed::digest).toList();
        boolean agreed = true;
        for (var child : repartition.ancestry().children()) {
            var inherited = insist(child, epoch -> new Instruction.Inherit(child, epoch));
            if (!inherited.matchesMemory() || !inherited.digests().equals(digests)) {
                agreed = false;
                LOG.log(
                        Level.ERROR,
                        "parents and child disagree: procedure={0} child={1} sealed={2}"
                                + " inherited={3}",
                        repartition.id(),
                        child,
                        sealed,
                        inherited);
            }
        }
        save(
                repartition,
                RepartitionState.SPREADING,
                RepartitionMetrics.ofInheritance(
                        agreed, sealed.stream().mapToLong(Instruction.Sealed::fileCount).sum()));
    }

    /// There is no way back, so it repeats the instruction until some leader has carried it out.
    private <R extends Reply> R insist(RegionId region, Function<Epoch, Instruction<R>> instruction)
            throws InterruptedException {
        var repeats = new RepeatFilter();
        while (true) {
            try {
                return leaders.send(region, instruction);
            } catch (TerraneException e) {
                if (repeats.admit(e.text(), clock.nanos())) {
                    LOG.log(
                            Level.INFO,
                            "a repartition waits for a region: region={0} cause={1}",
                            region,
                            e.text());
                }
                clock.sleep(RETRY_DELAY);
            }
        }
    }

    /// Frees the memory of retired regions. A datanode that is not reached does that when their
    /// leases end.
    private void close(Repartitioning repartition, List<RegionId> regions)
            throws InterruptedException {
        var retired =
                store.read(catalog ->
                        catalog.retired().stream()
                                .filter(region -> regions.contains(region.id()))
                                .toList());
        for (var region : retired) {
            try {
                mailbox.send(
                        region.leadership().leaseHolder(),
                        new Instruction.Close(
                                repartition.id(), region.id(), region.lastEpoch().next()),
                        CLOSE_TIMEOUT);
            } catch (TerraneException e) {
                LOG.log(
                        Level.DEBUG,
                        "a retired region was not closed: region={0} cause={1}",
                        region.id(),
                        e.text());
            }
        }
    }
}
