package terrane.frontend.read.follower;

import terrane.core.Address;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.table.TableRoute;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.frontend.catalog.MetasrvClient;
import terrane.wire.message.FrontendRequest;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/// Knows which datanode follows which region. It asks the metasrv only while sessions read from
/// followers. An outdated entry is harmless: the datanode refuses, and the leader answers.
final class FollowerDirectory {
    private static final System.Logger LOG = System.getLogger(FollowerDirectory.class.getName());

    /// The metasrv hears from followers as often.
    private static final Duration REFRESH_INTERVAL = Duration.ofMillis(500);

    /// A read waits for a new list if the last one was asked for longer ago.
    private static final Duration OUTDATED_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration METASRV_TIMEOUT = Duration.ofMillis(500);

    /// For so long a datanode that did not reply gets no reads as a follower.
    private static final Duration AVOID_DELAY = Duration.ofSeconds(5);

    private final MetasrvClient metasrv;
    private final Clock clock;
    private final ReentrantLock refreshing = new ReentrantLock();
    private final AtomicBoolean isInBackground = new AtomicBoolean();
    private final Map<Address, Long> avoidedUntilNanos = new ConcurrentHashMap<>();
    private volatile Map<RegionId, TableRoute.Leader> followers = Map.of();
    private volatile long askedNanos;

    FollowerDirectory(MetasrvClient metasrv, Clock clock) {
        this.metasrv = metasrv;
        this.clock = clock;
        this.askedNanos = clock.nanos() - OUTDATED_TIMEOUT.toNanos();
    }

    Optional<TableRoute.Leader> find(RegionId region) throws InterruptedException {
        if (isOlderThan(OUTDATED_TIMEOUT)) {
            refresh();
        } else if (isOlderThan(REFRESH_INTERVAL) && isInBackground.compareAndSet(false, true)) {
            Threads.virtual("follower-directory", this::refreshInBackground);
        }
        return Optional.ofNullable(followers.get(region))
                .filter(follower -> !isAvoided(follower.address()));
    }

    void avoid(Address datanode) {
        avoidedUntilNanos.put(datanode, clock.nanosAfter(AVOID_DELAY));
    }

    private boolean isAvoided(Address datanode) {
        var until = avoidedUntilNanos.get(datanode);
        return until != null && !clock.passed(until);
    }

    private boolean isOlderThan(Duration age) {
        return clock.passed(askedNanos + age.toNanos());
    }

    private void refreshInBackground() {
        try {
            refresh();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            isInBackground.set(false);
        }
    }

    private void refresh() throws InterruptedException {
        refreshing.lockInterruptibly();
        try {
            if (isOlderThan(REFRESH_INTERVAL)) {
                followers = fetch();
                avoidedUntilNanos.values().removeIf(clock::passed);
                askedNanos = clock.nanos();
            }
        } catch (TerraneException e) {
            askedNanos = clock.nanos();
            LOG.log(Level.DEBUG, () -> "no metasrv names the followers: " + e.text());
        } finally {
            refreshing.unlock();
        }
    }

    private Map<RegionId, TableRoute.Leader> fetch() throws InterruptedException {
        var listed = metasrv.call(new FrontendRequest.ListFollowers(), METASRV_TIMEOUT);
        var datanodes = new HashMap<PeerId, TableRoute.Leader>();
        for (var report : metasrv.call(new FrontendRequest.ListNodes(), METASRV_TIMEOUT).nodes()) {
            report.node()
                    .filter(_ -> report.alive())
                    .ifPresent(node ->
                            datanodes.put(
                                    node.peer(), new TableRoute.Leader(node, report.address())));
        }
        var found = new HashMap<RegionId, TableRoute.Leader>();
        for (var follower : listed.followers()) {
            Optional.ofNullable(datanodes.get(follower.peer()))
                    .ifPresent(datanode -> found.put(follower.region(), datanode));
        }
        return found;
    }
}
