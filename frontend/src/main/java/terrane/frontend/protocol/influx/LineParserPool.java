package terrane.frontend.protocol.influx;

import terrane.core.HeapLimit;
import terrane.core.rows.RegionBatch;
import terrane.query.plan.TableLookup;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/// Some [FastLineParser]s. Parsing needs nothing but a processor, so more parsers than these would
/// only need more memory. Safe for many threads.
public final class LineParserPool {
    /// Each remembers series of its own. Together they take a fifth of the heap at most.
    public static final int PARSERS = HeapLimit.threads(512L << 20);

    private record PooledParser(FastLineParser parser, ReentrantLock lock) {}

    /// A prime, because Linux gives clients even ports only.
    private static final int CLIENTS = 251;

    private final List<PooledParser> parsers;

    /// The parser that each client used last. Several clients may share a place.
    private final AtomicIntegerArray lastParsers = new AtomicIntegerArray(CLIENTS);

    /// @param seed random, for the hashes
    public LineParserPool(TableLookup tables, long seed, int parsers) {
        this.parsers =
                IntStream.range(0, parsers)
                        .mapToObj(i -> new FastLineParser(tables, seed + i))
                        .map(parser -> new PooledParser(parser, new ReentrantLock()))
                        .toList();
    }

    /// As [FastLineParser#parse].
    ///
    /// @param client any number; requests with the same one get the same parser if it is free,
    ///   which then knows the order of the client's series
    public Optional<List<List<RegionBatch>>> parse(
            int client, String schema, byte[] in, int length, Precision precision, long nowNanos)
            throws InterruptedException {
        var pooled = lock(Math.floorMod(client, CLIENTS));
        try {
            return pooled.parser.parse(schema, in, length, precision, nowNanos);
        } finally {
            pooled.lock.unlock();
        }
    }

    private PooledParser lock(int client) throws InterruptedException {
        int preferred = lastParsers.get(client);
        for (int i = 0; i < parsers.size(); i++) {
            int number = (preferred + i) % parsers.size();
            if (parsers.get(number).lock.tryLock()) {
                lastParsers.set(client, number);
                return parsers.get(number);
            }
        }
        parsers.get(preferred).lock.lockInterruptibly();
        return parsers.get(preferred);
    }
}
