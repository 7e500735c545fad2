package terrane.datanode.warmup;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.datanode.replica.RegionReplica;
import terrane.wire.message.MessageCodec;
import terrane.wire.message.RegionRequest;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;

/// Runs the source's `RecentQueries` on the target of a migration, and discards their results. Then
/// the first client finds the files downloaded, their pages decoded and unflushed rows sorted.
public final class CacheWarmer {
    private static final System.Logger LOG = System.getLogger(CacheWarmer.class.getName());

    /// More regions at once would take the processors that clients need.
    private static final int REGIONS_MAX = 2;

    private final Runner runner;
    private final Clock clock;
    private final Semaphore permits = new Semaphore(REGIONS_MAX);

    public interface Runner {
        /// Runs a query on a follower and discards the result. An interrupt ends it.
        void run(RegionReplica follower, RegionRequest.DirectQuery query)
                throws InterruptedException;
    }

    public CacheWarmer(Runner runner, Clock clock) {
        this.runner = runner;
        this.clock = clock;
    }

    /// Blocks until all queries have run or the time is over. A query that fails is left out.
    public void warm(RegionReplica follower, List<byte[]> queries, Duration timeout)
            throws InterruptedException {
        var task = new FutureTask<@Nullable Void>(() -> runAll(follower, queries));
        var thread = Threads.virtual("warm-" + follower.region(), task);
        try {
            clock.get(task, timeout);
        } catch (ExecutionException | TimeoutException e) {
            LOG.log(
                    Level.INFO,
                    "caches are only partly warm: region={0} cause={1}",
                    follower.region(),
                    e.toString());
        } finally {
            thread.interrupt();
        }
    }

    private @Nullable Void runAll(RegionReplica follower, List<byte[]> queries)
            throws InterruptedException {
        permits.acquire();
        try {
            long before = follower.data().memoryBytes();
            for (byte[] query : queries) {
                run(follower, query);
            }
            // Otherwise the first client would sort the rows that have come during this slow round.
            if (follower.data().memoryBytes() != before) {
                for (byte[] query : queries) {
                    run(follower, query);
                }
            }
            return null;
        } finally {
            permits.release();
        }
    }

    private void run(RegionReplica follower, byte[] query) throws InterruptedException {
        try {
            runner.run(
                    follower,
                    MessageCodec.decode(new ByteReader(query), RegionRequest.DirectQuery.class));
        } catch (TerraneException e) { // for example, this datanode has too many queries
            LOG.log(Level.DEBUG, "a query did not warm the caches: {0}", e.text());
        }
    }
}
