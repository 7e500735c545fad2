package terrane.frontend.catalog;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.access.Access;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.query.plan.TableLookup;
import terrane.query.sql.system.choice.TableDirectory;
import terrane.wire.message.UnreadableRecordReport;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Caches the tables and the leader of each region. A loop asks the metasrv for changes, and
/// datanodes that no longer lead a region name its new leader.
public final class CatalogCache implements TableLookup, AutoCloseable {
    private static final Logger LOG = System.getLogger(CatalogCache.class.getName());

    /// How long the metasrv waits for a change before it replies that there is none. With
    /// [#REPLY_TIMEOUT] this limits how long a lost reply goes unnoticed.
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(10);

    /// How much longer a reply may take before the loop asks another metasrv.
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final CatalogFetcher fetcher;
    private final Clock clock;
    private final CatalogView view = new CatalogView();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /// One refresh at a time: a thousand waiting requests need one reply from the metasrv.
    private final ReentrantLock refreshing = new ReentrantLock();

    private final AtomicLong begunRefreshes = new AtomicLong();

    /// The number of the last one that has succeeded. Guarded by [#refreshing].
    private long lastRefresh;

    private final Thread loop;
    private final ClusterLevel level;

    /// Every request reads this, so it needs no lock. Null before the first load.
    private volatile @Nullable Access access;

    public CatalogCache(MetasrvClient metasrv, Clock clock) {
        this.fetcher = new CatalogFetcher(metasrv::call);
        this.level = metasrv.level();
        this.clock = clock;
        this.loop = Threads.virtual("catalog-watch", this::watch);
    }

    public ClusterLevel level() {
        return level;
    }

    private void watch() {
        try {
            while (true) {
                try {
                    merge(
                            fetcher.fetch(
                                    version(),
                                    WATCH_INTERVAL,
                                    () -> WATCH_INTERVAL.plus(REPLY_TIMEOUT)));
                } catch (TerraneException e) {
                    LOG.log(Level.DEBUG, () -> "no reply from a metasrv: " + e.text());
                    clock.sleep(RETRY_DELAY);
                } catch (RuntimeException e) {
                    // The loop must go on, or this frontend would never learn of another change.
                    LOG.log(Level.ERROR, "the catalog could not be brought up to date", e);
                    clock.sleep(RETRY_DELAY);
                }
            }
        } catch (InterruptedException e) {
            // Only [#close] interrupts this thread, which ends here.
            LOG.log(Level.DEBUG, "catalog watch ends");
        }
    }

    /// Fetches everything that the metasrv committed before this call.
    ///
    /// @throws TerraneException if no metasrv answers in time
    public void refresh(Duration atMost) throws InterruptedException {
        long before = clock.nanosAfter(atMost);
        long earlier = begunRefreshes.get();
        refreshing.lockInterruptibly();
        try {
            // A fetch that has begun after this call serves all who waited for it.
            if (lastRefresh <= earlier) {
                long number = begunRefreshes.incrementAndGet();
                merge(fetcher.fetch(version(), Duration.ZERO, () -> clock.until(before)));
                lastRefresh = number;
            }
        } finally {
            refreshing.unlock();
        }
    }

    /// Waits until the cache satisfies a condition, and refreshes it until then.
    ///
    /// @throws TerraneException.Unavailable if it does not come true in time
    public void await(Predicate<TableLookup> condition, Duration atMost)
            throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        while (!condition.test(this)) {
            if (clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.TIMED_OUT,
                        "the change was made, but this frontend has not received it yet");
            }
            long seen = version();
            refresh(clock.until(deadline));
            if (!condition.test(this)) {
                awaitChange(() -> view.version() != seen, RETRY_DELAY);
            }
        }
    }

    private boolean awaitChange(Supplier<Boolean> done, Duration atMost)
            throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        lock.lockInterruptibly();
        try {
            while (!done.get()) {
                if (clock.passed(deadline)) {
                    return false;
                }
                clock.await(changed, clock.until(deadline));
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /// Waits until [#version] is another than `seen`.
    ///
    /// @return whether that came in time
    public boolean awaitVersionAfter(long seen, Duration atMost) throws InterruptedException {
        return awaitChange(() -> view.version() != seen, atMost);
    }

    /// Blocks until there is an object of one of these kinds, but only for some seconds.
    public void awaitObject(ObjectKey.Kind... kinds) throws InterruptedException {
        awaitChange(
                () -> Stream.of(kinds).anyMatch(kind -> !view.objects(kind).isEmpty()),
                WATCH_INTERVAL);
    }

    /// Waits until a region has a leader under an epoch above `seen`, or is gone.
    ///
    /// @return whether it came in time
    public boolean awaitLeaderAbove(RegionId region, Epoch seen, Duration atMost)
            throws InterruptedException {
        return awaitChange(
                () ->
                        view.leader(region)
                                .map(known ->
                                        known.leader().isPresent() && known.epoch().isAbove(seen))
                                .orElse(true),
                atMost);
    }

    /// Waits for the first load.
    ///
    /// @return whether it came in time
    public boolean awaitLoaded(Duration atMost) throws InterruptedException {
        return awaitChange(view::loaded, atMost);
    }

    /// @return whether the hint was news
    public boolean learn(LeaderHint hint) {
        return locked(known -> {
            boolean isNew = known.merge(hint);
            if (isNew) {
                changed.signalAll();
            }
            return isNew;
        });
    }

    private void merge(CatalogFetcher.Changes changes) {
        locked(known -> {
            if (known.merge(changes.others(), changes.pages())) {
                access = known.access();
                changed.signalAll();
            }
            return known;
        });
    }

    private <T> T locked(Function<CatalogView, T> question) {
        lock.lock();
        try {
            return question.apply(view);
        } finally {
            lock.unlock();
        }
    }

    public long version() {
        return locked(CatalogView::version);
    }

    /// Stays the same while each name of a logical table keeps its meaning.
    public long metricsRevision() {
        return locked(CatalogView::metricsRevision);
    }

    public boolean loaded() {
        return locked(CatalogView::loaded);
    }

    public int regionCount() {
        return locked(CatalogView::regionCount);
    }

    @Override
    public Optional<Table> table(TableName name) {
        return locked(known -> known.table(name));
    }

    public Optional<Table> table(TableId id) {
        return locked(known -> known.table(id));
    }

    @Override
    public List<Table> all() {
        return locked(CatalogView::tables);
    }

    @Override
    public Optional<CatalogObject> object(ObjectKey key) {
        return locked(known -> known.object(key));
    }

    @Override
    public List<CatalogObject> objects() {
        return objects(CatalogObject.class).toList();
    }

    @Override
    public <T extends CatalogObject> Stream<T> objects(Class<T> kind) {
        return locked(known -> known.objects(kind));
    }

    @Override
    public Stream<CatalogObject.LogicalTable> logicalIn(String schema, List<String> prefixes) {
        return locked(known -> known.logicalIn(schema, prefixes));
    }

    @Override
    public TableDirectory directory() {
        return locked(CatalogView::directory).get();
    }

    /// The objects of one database, with itself. Does not look at the logical tables of others.
    Stream<CatalogObject> objectsIn(String schema) {
        return locked(known -> known.objectsIn(schema));
    }

    /// Does not look at the others, of which there may be many thousands.
    ///
    /// @param kind not that of logical tables
    public List<CatalogObject> objects(ObjectKey.Kind kind) {
        return locked(known -> known.objects(kind));
    }

    /// Who may do what.
    ///
    /// @throws TerraneException.Unavailable if no metasrv has said that yet
    public Access access() {
        var known = access;
        if (known == null) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "this frontend does not know the users yet, because no metasrv has answered");
        }
        return known;
    }

    /// Waits until there is a user.
    ///
    /// @return whether one came in time
    public boolean awaitUsers(Duration atMost) throws InterruptedException {
        return awaitChange(() -> view.loaded() && !view.access().isOpen(), atMost);
    }

    /// The leader of a region as far as this frontend knows; empty if no known table has the
    /// region.
    public Optional<RegionLeader> leader(RegionId region) {
        return locked(known -> known.leader(region));
    }

    /// The table of a region that a split or a merge has replaced; empty if the region lives, or
    /// the table was dropped.
    public Optional<Table> replacedIn(RegionId region) {
        return locked(known ->
                known.leader(region).isEmpty()
                        ? known.table(region.table())
                        : Optional.<Table>empty());
    }

    /// The unreadable log record because of which the region has no leader, as the metasrv last
    /// reported it; empty while the region has a leader.
    public Optional<UnreadableRecordReport> unreadableRecord(RegionId region) {
        return locked(known ->
                known.unreadableRecord(region)
                        .filter(_ ->
                                known.leader(region)
                                        .filter(leader -> leader.leader().isEmpty())
                                        .isPresent()));
    }

    /// The error for clients if Kafka has lost the region's log, as the metasrv last reported it.
    public Optional<TerraneException.Unavailable> lostLog(RegionId region) {
        return locked(known -> known.unreadableRecord(region))
                .filter(UnreadableRecordReport::isLogLost)
                .map(report ->
                        TerraneException.unavailable(ErrorCode.WAL_LOST, "%s", report.reason()));
    }

    @Override
    public void close() {
        loop.interrupt();
    }
}
