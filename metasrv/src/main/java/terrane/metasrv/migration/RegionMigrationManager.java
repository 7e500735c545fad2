package terrane.metasrv.migration;

import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.NodeRecord;
import terrane.core.catalog.Procedure;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.catalog.RegionRecord;
import terrane.core.migration.Migration;
import terrane.core.migration.MigrationOutcome.Selection;
import terrane.core.migration.MigrationPlan;
import terrane.core.migration.MigrationState;
import terrane.core.migration.WriteGapWait;
import terrane.core.time.Clock;
import terrane.metasrv.failover.Quarantine;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.placement.FollowerAllocator;
import terrane.metasrv.placement.Selector;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.metasrv.raft.CatalogStore;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Starts and cancels migrations for operators, and skips unreadable records. It checks a request
/// in the documented order; a refused request changes nothing. Only the metasrv leader has one.
public final class RegionMigrationManager {
    private static final int ATTEMPTS_MAX = 5;
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(5);

    /// Longer than the delay between two claims of a region that no datanode can open.
    private static final Duration SKIP_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    /// How long a new metasrv leader waits for the first heartbeat of the target. Datanodes find a
    /// new leader within a third of a lease; a live target must not be refused before that.
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(2);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final ProcedureManager procedures;
    private final Clock clock;
    private final Randomness randomness;

    public RegionMigrationManager(
            CatalogStore store,
            Mailbox mailbox,
            ProcedureManager procedures,
            Clock clock,
            Randomness randomness) {
        this.store = store;
        this.mailbox = mailbox;
        this.procedures = procedures;
        this.clock = clock;
        this.randomness = randomness;
    }

    /// The followers; a follower is a good target for its region.
    public FollowerAllocator followers() {
        return procedures.followers();
    }

    /// A request to move a region from one datanode to another.
    ///
    /// @param requestId if a request with the same id was accepted before, no second migration
    ///   starts
    public record Move(
            RegionId region,
            PeerId source,
            PeerId target,
            MigrationPlan.Limits limits,
            Optional<String> requestId) {}

    /// Starts a migration and returns without waiting for its end.
    ///
    /// @return its procedure; empty if the target already leads the region
    /// @throws TerraneException.Rejected if the request is refused
    public Optional<ProcedureId> submit(Move move) throws InterruptedException {
        return submit(move, MigrationPlan.Cause.REQUESTED);
    }

    /// The same for a move that the metasrv has decided.
    public Optional<ProcedureId> submit(Move move, MigrationPlan.Cause cause)
            throws InterruptedException {
        var repeated = move.requestId().flatMap(id -> store.read(c -> c.requested(id)));
        if (repeated.isPresent()) {
            return repeated;
        }
        awaitHeartbeat(move.target());
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            var region = store.read(catalog -> validated(catalog, move));
            if (region.isEmpty()) {
                return Optional.empty();
            }
            var id = ProcedureId.random(randomness);
            switch (store.commit(change(id, move, cause, region.get()))) {
                case ChangeResult.Done _, ChangeResult.Created _ -> {
                    return Optional.of(id);
                }
                case ChangeResult.Repeated(var first) -> {
                    return Optional.of(first);
                }
                case ChangeResult.Refused(var code, var text) ->
                        throw new TerraneException.Rejected(code, text, null);
                case ChangeResult.Stale _ -> {} // the region has changed: validate again
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.OVERLOADED,
                "the region keeps changing, try again: region=%s",
                move.region());
    }

    /// Moves a region for another procedure, and blocks until that has ended, well or not.
    ///
    /// @throws TerraneException.Rejected if the move is refused
    public void moveAndWait(Move move) throws InterruptedException {
        var id = submit(move, MigrationPlan.Cause.BALANCED);
        if (id.isPresent()) {
            var _ =
                    await(
                            move.limits().replayTimeout(),
                            () ->
                                    store.read(catalog ->
                                            catalog.procedure(id.get())
                                                    .map(Procedure::finished)
                                                    .orElse(true)));
        }
    }

    /// Returns the unreadable record of each region that waits at one.
    public List<Quarantine.UnreadableRecord> unreadableRecords() {
        return procedures.quarantine().all();
    }

    /// Has the region skip the unreadable record that it waits at, which loses its rows. Blocks
    /// until the region has skipped it.
    ///
    /// @throws TerraneException.Rejected if the region does not wait at this record, or must not
    ///   skip it
    /// @throws TerraneException.Unavailable if the region has not skipped it yet; call again
    public void skip(RegionId region, WalOffset offset) throws InterruptedException {
        var quarantine = procedures.quarantine();
        quarantine.requestSkip(region, offset);
        long deadline = clock.nanosAfter(SKIP_TIMEOUT);
        while (quarantine.of(region).filter(at -> at.offset().equals(offset)).isPresent()) {
            if (clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY,
                        "the next claim will skip it: region_id=%s offset=%s; see"
                                + " /admin/quarantine",
                        region,
                        offset);
            }
            clock.sleep(CHECK_INTERVAL);
        }
    }

    private void awaitHeartbeat(PeerId peer) throws InterruptedException {
        long deadline = clock.nanosAfter(HEARTBEAT_TIMEOUT);
        while (isSilent(peer) && !clock.passed(deadline)) {
            clock.sleep(CHECK_INTERVAL);
        }
    }

    private boolean isSilent(PeerId peer) {
        return store.read(catalog -> catalog.node(peer))
                .filter(node -> !node.left() && !mailbox.isAlive(node.node()))
                .isPresent();
    }

    private Change.SubmitMigration change(
            ProcedureId id, Move move, MigrationPlan.Cause cause, RegionRecord region) {
        var target =
                store.read(catalog -> catalog.node(move.target()).map(NodeRecord::node))
                        .orElseThrow(() -> noPeer(move.target()));
        var plan =
                new MigrationPlan(
                        move.region(),
                        cause,
                        Optional.of(move.source()),
                        move.target(),
                        move.limits(),
                        clock.now());
        var leader = region.leadership() instanceof Leadership.Led led ? led.leader() : target;
        // A source that was restarted is no longer the leader, so the target reclaims the region at
        // once. A source that only misses heartbeats stays the leader until it is lost.
        boolean hasLeader = store.read(catalog -> catalog.registered(leader));
        var selection = new Selection(leader, target, target, region.lastEpoch().next());
        return new Change.SubmitMigration(
                id, plan, Migration.begin(plan, hasLeader, selection), move.requestId());
    }

    /// @return empty if the target already leads the region
    private Optional<RegionRecord> validated(Catalog catalog, Move move) {
        if (move.source().equals(move.target())) {
            throw rejected(
                    ErrorCode.SAME_PEER,
                    "from_peer_id and to_peer_id are the same: %s",
                    move.source());
        }
        var region = Selector.region(catalog, move.region());
        var source = catalog.node(move.source()).orElseThrow(() -> noPeer(move.source()));
        var target = catalog.node(move.target()).orElseThrow(() -> noPeer(move.target()));
        if (region.leadership() instanceof Leadership.Led led
                && led.leader().peer().equals(move.target())) {
            return Optional.empty();
        }
        checkLeads(region, move.source());
        checkFit(target);
        checkNotDraining(catalog, move.target());
        region.procedure().ifPresent(id -> throwMigrating(region, id));
        checkShared(source);
        checkShared(target);
        return Optional.of(region);
    }

    private static TerraneException.Rejected noPeer(PeerId peer) {
        return rejected(ErrorCode.PEER_NOT_FOUND, "no such datanode: peer_id=%s", peer);
    }

    private static void checkLeads(RegionRecord region, PeerId source) {
        var leader =
                switch (region.leadership()) {
                    case Leadership.Led led -> Optional.of(led.leader());
                    case Leadership.HandingOver h -> Optional.of(h.source());
                    case Leadership.Reclaiming _ -> Optional.<Node>empty();
                };
        if (leader.isEmpty() && region.procedure().isPresent()) {
            throwMigrating(region, region.procedure().get());
        }
        if (!leader.map(Node::peer).equals(Optional.of(source))) {
            throw rejected(
                    ErrorCode.NOT_THE_LEADER,
                    "datanode %s does not lead region %s: leader_peer_id=%s",
                    source,
                    region.id(),
                    leader.map(node -> node.peer().toString()).orElse("none"));
        }
    }

    private void checkFit(NodeRecord target) {
        if (target.left() || !mailbox.isAlive(target.node())) {
            throw rejected(
                    ErrorCode.PEER_UNFIT,
                    "the target is not alive: to_peer_id=%s, start it or choose another",
                    target.node().peer());
        }
    }

    private static void checkNotDraining(Catalog catalog, PeerId target) {
        if (catalog.isDraining(target)) {
            throw rejected(
                    ErrorCode.PEER_UNFIT,
                    "the target is drained: to_peer_id=%s, choose another or end its drain with"
                            + " 'terrane node undrain %s'",
                    target,
                    target);
        }
    }

    private static void throwMigrating(RegionRecord region, ProcedureId id) {
        throw rejected(
                ErrorCode.ALREADY_MIGRATING,
                "region %s is migrating already: procedure_id=%s",
                region.id(),
                id);
    }

    private static void checkShared(NodeRecord node) {
        if (!node.storageProven()) {
            throw rejected(
                    ErrorCode.NOT_MOVABLE,
                    "the storage is not shared: datanode %s has not read what the metasrv wrote;"
                            + " try again if it has only just started, else compare its"
                            + " storage.* settings with the metasrv's",
                    node.node().peer());
        }
    }

    /// Cancels a migration whose handover has not begun, and blocks until it has ended.
    ///
    /// @throws TerraneException.Rejected if its handover has begun, if it has ended, or if the
    ///   procedure is not a migration
    public void cancel(ProcedureId id) throws InterruptedException {
        var state = migrating(id).state();
        if (!isCancellable(state)) {
            throw pastCancelling(id, state);
        }
        // Durable, so that the next metasrv leader cancels it too. The handover may still begin
        // before the procedure notices; the checks below find that.
        store.commit(new Change.Cancel(id));
        boolean hasLeftState = await(CANCEL_TIMEOUT, () -> !isCancellable(migrating(id).state()));
        var after = migrating(id).state();
        if (!hasLeftState) {
            throw TerraneException.unavailable(
                    ErrorCode.TIMED_OUT,
                    "the migration has not ended yet, cancel again or wait: procedure_id=%s",
                    id);
        }
        if (!(after instanceof MigrationState.RolledBack)) {
            throw pastCancelling(id, after);
        }
    }

    private Migrating migrating(ProcedureId id) {
        var procedure =
                store.read(catalog -> catalog.procedure(id))
                        .orElseThrow(() ->
                                rejected(
                                        ErrorCode.PROCEDURE_NOT_FOUND,
                                        "no such procedure: %s",
                                        id));
        return switch (procedure) {
            case Migrating migrating -> migrating;
            case Procedure.Altering _, Procedure.Dropping _, Procedure.Repartitioning _ ->
                    throw rejected(
                            ErrorCode.PAST_CANCELLING, "not a migration: procedure_id=%s", id);
        };
    }

    private static boolean isCancellable(MigrationState state) {
        return switch (state) {
            case MigrationState.Opening _, MigrationState.CatchingUp _ -> true;
            case MigrationState.HandingOver _, MigrationState.Reclaiming _ -> false;
            case MigrationState.Finished _ -> false;
        };
    }

    private static TerraneException.Rejected pastCancelling(ProcedureId id, MigrationState state) {
        return rejected(
                ErrorCode.PAST_CANCELLING,
                "too late to cancel: procedure_id=%s stage=%s",
                id,
                Procedure.label(state));
    }

    /// Blocks until the procedure has ended or the timeout has passed.
    ///
    /// @return whether it has ended
    public boolean awaitEnd(ProcedureId id, Duration timeout) throws InterruptedException {
        BooleanSupplier hasEnded =
                () ->
                        store.read(catalog ->
                                catalog.procedure(id).map(Procedure::finished).orElse(true));
        if (!await(timeout, hasEnded)) {
            return false;
        }
        awaitWriteGap(id);
        return true;
    }

    /// Frontends report the gap after the region has its new leader.
    private void awaitWriteGap(ProcedureId id) throws InterruptedException {
        var wait = new WriteGapWait(clock.nanos());
        while (store.read(catalog -> catalog.procedure(id)).orElse(null)
                        instanceof Procedure.Migrating migration
                && migration.given().isPresent()
                && !wait.isOver(migration.measured().writeGap(), clock.nanos())) {
            clock.sleep(CHECK_INTERVAL);
        }
    }

    private boolean await(Duration timeout, BooleanSupplier condition) throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        while (!condition.getAsBoolean()) {
            if (clock.passed(deadline)) {
                return false;
            }
            clock.sleep(CHECK_INTERVAL);
        }
        return true;
    }

    private static TerraneException.Rejected rejected(
            ErrorCode code, String format, Object... args) {
        return TerraneException.rejected(code, format, args);
    }
}
