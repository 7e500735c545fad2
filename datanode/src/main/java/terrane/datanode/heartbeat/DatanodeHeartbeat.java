package terrane.datanode.heartbeat;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.lease.LeaseTerms;
import terrane.core.time.Clock;
import terrane.core.time.PlatformThreads;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.DatanodeRequest.FlushedRegion;
import terrane.wire.message.DatanodeRequest.UnreadableRecord;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/// Sends a heartbeat every sixth of the lease, and at once after [LeaseTable#nudge]. Has a platform
/// thread of its own, so that leases are renewed whatever else this process is doing.
public final class DatanodeHeartbeat implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DatanodeHeartbeat.class.getName());

    /// Between attempts to register while no metasrv leads. It doubles with each attempt, so that
    /// the requests of a thousand datanodes do not delay the election.
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /// A twelfth of a lease.
    private static final Duration RETRY_DELAY_MAX = Duration.ofMillis(250);

    /// Reports about files in one heartbeat, or a tenth of the regions if that is more.
    private static final int REPORTS_MAX = 16;

    /// The same in the first lease with a metasrv leader.
    private static final int FIRST_REPORTS_MAX = 4;

    /// The datanode closes the connection after waiting so often for one reply: for two leases.
    private static final int REPLY_WAITS_MAX = 6;

    private final MetasrvSession session;
    private final LeaseTable leases;
    private final NodeReport report;
    private final Clock clock;
    private final LeaseTerms terms;
    private final BlockingQueue<Boolean> nudges = new ArrayBlockingQueue<>(1);

    /// What the metasrv knows about each region that this datanode leads.
    private final Map<RegionId, FlushedRegion> reported = new HashMap<>();

    private long number;

    /// Which registration `reported` belongs to.
    private long registration;

    /// Until then the metasrv leader may be new, and busy with all datanodes.
    private long settledNanos;

    private @Nullable ErrorCode lastLogged;
    private Duration retryDelay = RETRY_DELAY;
    private volatile boolean isClosed;

    /// Opens when this incarnation can never lead a region again.
    private final CountDownLatch isReplaced = new CountDownLatch(1);

    private volatile TerraneException.@Nullable Rejected replaced;

    /// What a heartbeat reports besides leases.
    public interface NodeReport {
        /// The regions that this datanode leads.
        List<FlushedRegion> regions();

        /// The records at which replicas on this datanode have stopped.
        List<UnreadableRecord> unreadable();

        DatanodeRequest.Load load();
    }

    public DatanodeHeartbeat(
            MetasrvSession session,
            LeaseTable leases,
            NodeReport report,
            Clock clock,
            LeaseTerms terms) {
        this.session = session;
        this.leases = leases;
        this.report = report;
        this.clock = clock;
        this.terms = terms;
        this.settledNanos = clock.nanos();
    }

    public void start(PlatformThreads threads) {
        registration = session.registrations();
        leases.onNudge(() -> nudges.offer(true));
        threads.start("heartbeats", this::run);
    }

    private void run() {
        try {
            while (!isClosed && replaced == null) {
                beatOrReconnect();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void beatOrReconnect() throws InterruptedException {
        try {
            if (!session.isOpen()) {
                session.connect();
            }
            // After a late reply the leases have little time left, so the next heartbeat goes
            // early.
            long latest = clock.nanosAfter(replyTimeout());
            sendHeartbeat();
            lastLogged = null;
            retryDelay = RETRY_DELAY;
            var left = clock.until(latest);
            var interval = clock.untilTick(terms.heartbeatInterval());
            clock.poll(nudges, left.compareTo(interval) < 0 ? left : interval);
        } catch (TerraneException.Rejected e) {
            session.disconnect();
            if (e.code() == ErrorCode.PEER_UNFIT) {
                end(e);
            } else {
                logFailure(e);
                pause();
            }
        } catch (TerraneException e) {
            logFailure(e);
            session.disconnect();
            pause();
        } catch (RuntimeException e) {
            // If this thread ended, the datanode would never hold a lease again.
            LOG.log(Level.ERROR, "a heartbeat failed unexpectedly and is tried again", e);
            session.disconnect();
            pause();
        }
    }

    private void pause() throws InterruptedException {
        clock.sleep(retryDelay);
        var next = retryDelay.multipliedBy(2);
        retryDelay = next.compareTo(RETRY_DELAY_MAX) < 0 ? next : RETRY_DELAY_MAX;
    }

    /// Logs a failure that repeats ten times a second only once.
    private void logFailure(TerraneException e) {
        var level = e.code() == lastLogged ? Level.DEBUG : Level.WARNING;
        lastLogged = e.code();
        LOG.log(level, "a heartbeat failed and is tried again: {0}", e.getMessage());
    }

    /// Another process has registered with this datanode's peer id, so this one never gets a lease
    /// again.
    private void end(TerraneException.Rejected e) {
        LOG.log(Level.ERROR, "another process has replaced this datanode: {0}", e.text());
        replaced = e;
        isReplaced.countDown();
    }

    /// Blocks until the metasrv has refused this incarnation for ever.
    ///
    /// @return the refusal
    public TerraneException.Rejected awaitReplaced() throws InterruptedException {
        isReplaced.await();
        return Objects.requireNonNull(replaced);
    }

    /// Whether the metasrv has refused this incarnation for ever.
    public boolean isReplaced() {
        return replaced != null;
    }

    private void sendHeartbeat() throws InterruptedException {
        boolean isFirst = session.registrations() != registration;
        if (isFirst) {
            registration = session.registrations();
            leases.newSession();
            reported.clear();
            settledNanos = clock.nanosAfter(terms.duration());
        }
        var draft = leases.draft();
        var leading = report.regions();
        if (reported.size() > leading.size()) {
            reported.keySet()
                    .retainAll(
                            leading.stream()
                                    .map(FlushedRegion::region)
                                    .collect(Collectors.toSet()));
        }
        // A new metasrv leader gets the first heartbeats of all datanodes at once, and their leases
        // are about to expire. Reports can wait.
        var flushed =
                leading.stream()
                        .filter(this::isUnreported)
                        .limit(
                                !clock.passed(settledNanos)
                                        ? FIRST_REPORTS_MAX
                                        : Math.max(REPORTS_MAX, leading.size() / 10))
                        .toList();
        var heartbeat =
                new DatanodeRequest.Heartbeat(
                        session.node(),
                        ++number,
                        draft.baseVersion(),
                        draft.setVersion(),
                        draft.added(),
                        draft.removed(),
                        draft.finals(),
                        flushed,
                        report.unreadable(),
                        report.load());
        long sentNanos = clock.nanos(); // a lease counts from here
        try (var reply = session.callAsync(heartbeat, replyTimeout())) {
            int waits = 1;
            for (; waits < REPLY_WAITS_MAX && !reply.await(replyTimeout()); waits++) {
                if (session.tryOtherMetasrvs()) {
                    nudges.offer(true); // the first heartbeat to another leader goes at once
                    return;
                }
            }
            var granted = reply.get(replyTimeout());
            leases.applyReply(draft, granted, sentNanos, terms.duration());
            flushed.forEach(f -> reported.put(f.region(), f));
            if (waits == 1 && !isFirst) {
                session.closeAsked(); // the leader is well again
            }
            if (!granted.matched()) {
                nudges.offer(true);
            }
        }
    }

    /// If the metasrv does not reply for a third of a lease, this datanode looks for another
    /// leader, and still accepts the reply. A slow metasrv would become slower if every datanode
    /// registered again.
    private Duration replyTimeout() {
        return terms.heartbeatInterval().multipliedBy(2);
    }

    private boolean isUnreported(FlushedRegion now) {
        return !now.equals(reported.get(now.region()));
    }

    @Override
    public void close() {
        isClosed = true;
        nudges.offer(true);
    }
}
