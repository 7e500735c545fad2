package terrane.frontend.write;

import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.write.RegionBatchSender.RegionTraffic;
import terrane.wire.message.FrontendRequest.ReportWriteGap;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/// Reports to the metasrv how long clients waited when a leader changed. A report may get lost, for
/// example when this frontend dies. No write ever waits for a report.
public final class WriteGapReporter implements AutoCloseable {
    private static final Logger LOG = System.getLogger(WriteGapReporter.class.getName());

    /// One for each region that moves at the same time. When the queue is full, reports are dropped
    /// and logged.
    private static final int QUEUE_MAX = 16_384;

    /// Outlasts an election of the metasrvs, which may be what made the gap long.
    private static final Duration REPORT_TIMEOUT = Duration.ofMinutes(1);

    /// Changes of the catalog within this time share one pass over all regions.
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(100);

    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(1);

    private final ArrayBlockingQueue<WriteGapMeter.Gap> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private final MetasrvClient metasrv;
    private final WriteMeters meters;
    private final Thread loop;
    private final List<Thread> watchers = new CopyOnWriteArrayList<>();

    public WriteGapReporter(MetasrvClient metasrv, WriteMeters meters) {
        this.metasrv = metasrv;
        this.meters = meters;
        this.loop = Threads.virtual("gap-reporter", this::run);
    }

    void report(WriteGapMeter.Gap gap) {
        meters.gap(gap.longest());
        enqueue(gap);
    }

    /// Reports what is known of a gap as soon as the catalog names a new leader. A slow client's
    /// next write may come long after the migration has ended.
    void watch(CatalogCache cache, Clock clock, Collection<RegionTraffic> regions) {
        long version = cache.version();
        watchers.add(Threads.virtual("gap-watch", () -> watch(cache, clock, regions, version)));
    }

    private void watch(
            CatalogCache cache, Clock clock, Collection<RegionTraffic> regions, long since) {
        long seen = since;
        try {
            while (true) {
                if (cache.awaitVersionAfter(seen, CHANGE_TIMEOUT)) {
                    clock.sleep(WATCH_INTERVAL);
                    seen = cache.version();
                    regions.forEach(region -> reportInterim(region.gaps, cache, clock));
                }
            }
        } catch (InterruptedException e) {
            LOG.log(Level.DEBUG, "write gap watch ends");
        }
    }

    private void reportInterim(WriteGapMeter meter, CatalogCache cache, Clock clock) {
        cache.leader(meter.region())
                .filter(known -> known.leader().isPresent())
                .flatMap(known -> meter.interim(known.epoch(), clock.nanos()))
                .ifPresent(this::enqueue);
    }

    private void enqueue(WriteGapMeter.Gap gap) {
        if (!queue.offer(gap)) {
            LOG.log(Level.WARNING, () -> "write gap dropped, queue is full: " + gap);
        }
    }

    private void run() {
        try {
            while (true) {
                tell(queue.take());
            }
        } catch (InterruptedException e) {
            // Only [#close] interrupts this thread, which ends here.
            LOG.log(Level.DEBUG, "write gap reporter ends");
        }
    }

    private void tell(WriteGapMeter.Gap gap) throws InterruptedException {
        try {
            metasrv.call(
                    new ReportWriteGap(gap.region(), gap.epoch(), gap.longest(), gap.writes()),
                    REPORT_TIMEOUT);
        } catch (TerraneException e) {
            LOG.log(Level.WARNING, () -> "write gap not reported: " + gap + " " + e.text());
        }
    }

    @Override
    public void close() {
        loop.interrupt();
        watchers.forEach(Thread::interrupt);
    }
}
