package terrane.metasrv.placement;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.Drain;
import terrane.core.catalog.Maintenance;
import terrane.core.time.Clock;
import terrane.core.time.Durations;
import terrane.metasrv.raft.CatalogStore;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Begins and ends maintenance modes, and counts down how long they and the returns of regions may
/// last. Lives for one leadership.
///
/// The catalog has the time that is left, not the time of the end, because the clocks of two
/// metasrvs may differ. The leader saves it every minute. So a change of the leader can only make a
/// mode longer, by a minute at most.
public final class MaintenanceManager {
    private static final System.Logger LOG = System.getLogger(MaintenanceManager.class.getName());
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int TEXT_LENGTH_MAX = 200;

    private final CatalogStore store;
    private final Clock clock;
    private final Randomness randomness;

    /// Since when this leader counts each of them down.
    private final ConcurrentHashMap<Timed, Since> counted = new ConcurrentHashMap<>();

    /// @param id of a maintenance mode, or of a datanode
    private record Timed(String id, Instant began) {
        static Timed of(Maintenance mode) {
            return new Timed("mode " + mode.id(), mode.began());
        }

        static Timed of(Drain drain) {
            return new Timed("peer " + drain.peer(), drain.began());
        }
    }

    /// @param saved the time in the catalog, which was left at `nanos`
    private record Since(Duration saved, long nanos) {}

    public MaintenanceManager(CatalogStore store, Clock clock, Randomness randomness) {
        this.store = store;
        this.clock = clock;
        this.randomness = randomness;
    }

    /// What an operator asks for.
    ///
    /// @param id chosen by the client, so that a repeated request changes nothing; empty for a new
    ///   one
    /// @param failover whether regions of lost datanodes still get another leader
    public record Order(
            Optional<String> id, String owner, String reason, Duration time, boolean failover) {}

    /// Begins a maintenance mode, or replaces the one with the same id.
    ///
    /// @return its id
    /// @throws TerraneException.Rejected if it has no owner, or would last too long
    public String begin(Order order) throws InterruptedException {
        check(order);
        var id = order.id().orElseGet(() -> "%08x".formatted((int) randomness.nextLong()));
        var mode =
                new Maintenance(
                        id,
                        order.owner(),
                        order.reason(),
                        order.failover(),
                        clock.now(),
                        order.time());
        if (store.commit(new Change.BeginMaintenance(mode)) instanceof ChangeResult.Refused no) {
            throw new TerraneException.Rejected(no.code(), no.text(), null);
        }
        LOG.log(
                Level.INFO,
                "maintenance began: id={0} owner={1} time={2} failover={3} {4}",
                id,
                order.owner(),
                Durations.format(order.time()),
                order.failover(),
                order.reason());
        return id;
    }

    private static void check(Order order) {
        if (order.owner().isBlank()) {
            throw invalid("owner is missing: say who works on the cluster (example: owner=ann)");
        }
        if (order.time().compareTo(Maintenance.TIME_MAX) > 0) {
            throw invalid(
                    "maintenance lasts at most %s, not %s: begin it again before it ends",
                    Durations.format(Maintenance.TIME_MAX), Durations.format(order.time()));
        }
        int length =
                Math.max(
                        order.id().map(String::length).orElse(0),
                        Math.max(order.owner().length(), order.reason().length()));
        if (length > TEXT_LENGTH_MAX) {
            throw invalid("id, owner and reason have at most %d characters each", TEXT_LENGTH_MAX);
        }
    }

    private static TerraneException.Rejected invalid(String format, Object... args) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, args);
    }

    /// Ends a maintenance mode; does nothing if there is none with this id.
    ///
    /// @return whether there was one
    public boolean end(String id) throws InterruptedException {
        boolean isOn = modes().stream().anyMatch(mode -> mode.id().equals(id));
        if (isOn) {
            store.commit(new Change.EndMaintenance(id));
            LOG.log(Level.INFO, "maintenance ended: id={0}", id);
        }
        return isOn;
    }

    /// Returns the modes that are on, each with the time that is left now.
    public List<Maintenance> modes() {
        return store.read(catalog -> List.copyOf(catalog.maintenance())).stream()
                .map(mode ->
                        new Maintenance(
                                mode.id(),
                                mode.owner(),
                                mode.reason(),
                                mode.failover(),
                                mode.began(),
                                left(Timed.of(mode), mode.left())))
                .filter(mode -> mode.left().isPositive())
                .toList();
    }

    /// Whether an operator has stopped failovers.
    public static boolean isFailoverStopped(Catalog catalog) {
        return catalog.maintenance().stream().anyMatch(mode -> !mode.failover());
    }

    private Duration left(Timed timed, Duration saved) {
        long now = clock.nanos();
        var since =
                counted.compute(
                        timed,
                        (_, known) ->
                                known != null && known.saved().equals(saved)
                                        ? known
                                        : new Since(saved, now));
        var left = saved.minusNanos(now - since.nanos());
        return left.isNegative() ? Duration.ZERO : left;
    }

    /// Counts down until the thread is interrupted.
    ///
    /// @throws TerraneException if a commit fails; call this method again to continue
    public void run() throws InterruptedException {
        long saveAt = clock.nanosAfter(SAVE_INTERVAL);
        while (true) {
            boolean isDue = clock.passed(saveAt);
            saveTimeLeft(isDue);
            if (isDue) {
                saveAt = clock.nanosAfter(SAVE_INTERVAL);
            }
            clock.sleepUntilTick(CHECK_INTERVAL);
        }
    }

    /// @param all whether to save the time of those that have some left, too
    void saveTimeLeft(boolean all) throws InterruptedException {
        var maintenance =
                store.read(catalog -> List.copyOf(catalog.maintenance())).stream()
                        .map(mode ->
                                new Change.MaintenanceLeft(
                                        mode.id(), mode.left(), left(Timed.of(mode), mode.left())))
                        .filter(each -> all || each.left().isZero())
                        .toList();
        var returns =
                store.read(catalog -> List.copyOf(catalog.drains())).stream()
                        .filter(drain -> drain.returnLeft().isPositive())
                        .map(drain ->
                                new Change.ReturnLeft(
                                        drain.peer(),
                                        drain.returnLeft(),
                                        left(Timed.of(drain), drain.returnLeft())))
                        .filter(each -> all || each.left().isZero())
                        .toList();
        if (!maintenance.isEmpty() || !returns.isEmpty()) {
            store.commit(new Change.CountDown(maintenance, returns));
        }
        forgetEnded();
    }

    private void forgetEnded() {
        var present =
                store.read(catalog -> {
                    var timed = new java.util.HashSet<Timed>();
                    catalog.maintenance().forEach(mode -> timed.add(Timed.of(mode)));
                    catalog.drains().forEach(drain -> timed.add(Timed.of(drain)));
                    return timed;
                });
        counted.keySet().retainAll(present);
    }
}
