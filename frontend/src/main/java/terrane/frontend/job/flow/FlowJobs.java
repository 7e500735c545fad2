package terrane.frontend.job.flow;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.CatalogObject.FlowProgress;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.catalog.ObjectKey;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.job.LeaseScheduler;
import terrane.frontend.job.LeaseWatch;
import terrane.frontend.job.LeasedJobs;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/// Runs the flows that are due. Every frontend does so; a lease in the catalog lets one of them run
/// a flow at a time (decision 0043).
public final class FlowJobs implements LeasedJobs {
    private static final System.Logger LOG = System.getLogger(FlowJobs.class.getName());

    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(10);

    /// Longer than a statement and its last write take after a renewal.
    private static final Duration LEASE_TIMEOUT = FlowRun.TIMEOUT.multipliedBy(2);

    /// Leaves most of DuckDB's threads to clients.
    private static final int RUNS_MAX = 2;

    private final FlowRun.Dependencies uses;
    private final CatalogCache cache;
    private final DdlClient ddl;
    private final Clock clock;
    private final Randomness randomness;
    private final Semaphore permits = new Semaphore(RUNS_MAX, true);

    /// From when this frontend knows each flow as it is, or has last tried it.
    private final LeaseWatch watch = new LeaseWatch();

    /// Where runs of this frontend began that did not end well. After a long pause such a run may
    /// have overwritten newer results, so the next one begins there again.
    private final Map<ObjectKey, List<SourceOffset>> unfinished = new ConcurrentHashMap<>();

    public FlowJobs(FlowRun.Dependencies uses, Randomness randomness) {
        this.uses = uses;
        this.cache = uses.cache();
        this.ddl = uses.ddl();
        this.clock = uses.clock();
        this.randomness = randomness;
    }

    @Override
    public List<Job> due() {
        var flows = cache.objects(ObjectKey.Kind.FLOW).stream().map(Flow.class::cast).toList();
        var keys = flows.stream().map(Flow::key).collect(Collectors.toSet());
        watch.retain(keys);
        unfinished.keySet().retainAll(keys);
        return flows.stream()
                .filter(this::isDue)
                .map(flow -> new Job(flow.key(), () -> runInBackground(flow)))
                .toList();
    }

    @Override
    public void awaitAny() throws InterruptedException {
        cache.awaitObject(ObjectKey.Kind.FLOW);
    }

    /// Each run gives its own lease back when it is interrupted.
    @Override
    public void giveBack() {}

    private boolean isDue(Flow flow) {
        var interval = flow.options().interval();
        if (flow.progress().lease().isPresent()) {
            return isFree(flow);
        }
        // The date counts too, or frontends that restart daily would never run a daily flow.
        var age = Duration.between(flow.progress().lastRun().orElse(flow.updated()), clock.now());
        return isUnchangedFor(flow, interval)
                || (age.compareTo(interval) >= 0 && isUnchangedFor(flow, LEASE_TIMEOUT));
    }

    private boolean isFree(Flow flow) {
        return flow.progress().lease().isEmpty() || isUnchangedFor(flow, LEASE_TIMEOUT);
    }

    private boolean isUnchangedFor(Flow flow, Duration time) {
        return watch.isUnchangedFor(flow, time, clock.nanos());
    }

    private void runInBackground(Flow flow) {
        try {
            permits.acquire();
            try {
                var _ = tryRun(flow);
            } finally {
                permits.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TerraneException e) {
            if (!e.text().equals(flow.progress().error())) {
                LOG.log(
                        Level.WARNING,
                        "a flow has failed, and runs again later: flow={0} cause={1}",
                        flow.name(),
                        e.text());
            }
        } catch (RuntimeException | StackOverflowError e) {
            LOG.log(
                    Level.ERROR,
                    "a flow has failed by a mistake in Terrane: flow=" + flow.name(),
                    e);
        } finally {
            watch.restart(flow.key());
        }
    }

    /// Blocks until the sink has the results of all rows that were acknowledged before.
    ///
    /// @return the number of rows written
    public long flush(ObjectKey key) throws InterruptedException {
        long deadline = clock.nanosAfter(LEASE_TIMEOUT.plus(RENEWAL_INTERVAL));
        while (!clock.passed(deadline)) {
            var flow = (Flow) cache.object(key).orElseThrow(key::notFound);
            var rows = isFree(flow) ? tryRun(flow) : OptionalLong.empty();
            if (rows.isPresent()) {
                return rows.getAsLong();
            }
            clock.sleep(LeaseScheduler.CHECK_INTERVAL);
        }
        throw TerraneException.unavailable(
                ErrorCode.TIMED_OUT, "%s is still running; see information_schema.flows", key);
    }

    /// @return the number of rows written; empty if another run was faster
    private OptionalLong tryRun(Flow flow) throws InterruptedException {
        var lease = new Lease(flow);
        var began = clock.now();
        var before = flow.progress();
        var since =
                before.offsets().isEmpty()
                        ? before.offsets()
                        : unfinished.getOrDefault(flow.key(), before.offsets());
        try {
            var run = new FlowRun(uses, flow);
            if (!run.findChanges(since)
                    && before.lease().isEmpty()
                    && before.error().equals(run.warning())) {
                return OptionalLong.of(0);
            }
            if (!lease.take()) {
                return OptionalLong.empty();
            }
            unfinished.put(flow.key(), since);
            long rows = run.compute(lease);
            if (!lease.save(
                    new FlowProgress(
                            Optional.empty(),
                            run.offsets(),
                            Optional.of(began),
                            rows,
                            run.warning()))) {
                throw lost();
            }
            unfinished.remove(flow.key());
            return OptionalLong.of(rows);
        } catch (InterruptedException | RuntimeException e) {
            lease.giveBack(
                    e instanceof TerraneException known
                            ? known.text()
                            : "the run was stopped; see the frontend's log");
            throw e;
        }
    }

    private static TerraneException lost() {
        return TerraneException.unavailable(
                ErrorCode.CANCELLED, "the flow was changed or taken over while it ran");
    }

    /// Changes a flow in the catalog for as long as no other frontend does.
    private final class Lease implements FlowRun.LeaseCheck {
        private Flow flow;
        private long renewalNanos;

        Lease(Flow flow) {
            this.flow = flow;
        }

        boolean take() throws InterruptedException {
            renewalNanos = clock.nanosAfter(RENEWAL_INTERVAL);
            return save(flow.progress().leased(Optional.of(randomness.nextUuid())));
        }

        @Override
        public void renew() throws InterruptedException {
            if (!cache.object(flow.key()).equals(Optional.of(flow))
                    || (clock.passed(renewalNanos) && !take())) {
                throw lost();
            }
        }

        boolean save(FlowProgress progress) throws InterruptedException {
            var next = flow.with(progress);
            boolean isSaved =
                    next.equals(flow)
                            || ddl.replace(
                                    new CatalogObject.Replacement(
                                            flow.key(), Optional.of(flow), Optional.of(next)));
            flow = isSaved ? next : flow;
            return isSaved;
        }

        void giveBack(String error) throws InterruptedException {
            if (!save(flow.progress().failed(error))
                    && cache.object(flow.key()).orElse(null) instanceof Flow replaced
                    && replaced.progress().lease().equals(flow.progress().lease())) {
                flow = replaced;
                save(replaced.progress().leased(Optional.empty()));
            }
        }
    }
}
