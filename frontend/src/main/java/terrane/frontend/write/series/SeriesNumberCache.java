package terrane.frontend.write.series;

import com.dynatrace.hash4j.hashing.Hasher128;
import com.dynatrace.hash4j.hashing.Hashing;

import terrane.core.Epoch;
import terrane.core.HeapLimit;
import terrane.core.RegionId;
import terrane.core.rows.NumberedBatch;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongPredicate;

/// Finds the region and the number of a series by its fingerprint. Thread-safe.
public final class SeriesNumberCache {
    /// Then a series goes with its tags again, so that the limits on series and the metadata hear
    /// of it.
    public static final Duration LIFETIME = Duration.ofMinutes(5);

    /// One and a half million series for each GiB of heap.
    private static final long SIZE_BYTES_MAX = HeapLimit.of(1L << 30, 32);

    private static final int NUMBER_BITS = Integer.numberOfTrailingZeros(NumberedBatch.NUMBERS_MAX);

    /// After so many, the cache begins anew.
    static final int GENERATIONS_MAX = (1 << (FingerprintTable.VALUE_BITS - NUMBER_BITS)) - 1;

    /// Where some numbers hold.
    ///
    /// @param revision of the logical tables, from before the series were looked up in them
    public record Scope(
            String database, long revision, RegionId region, Epoch epoch, long dictionary) {}

    /// Some rows of a request, ascending, and the number of each one's series.
    public record Hits(Scope scope, int[] rows, int[] numbers) {}

    /// The numbers of a scope that end together.
    private static final class Generation {
        private final int id;
        private final Scope scope;
        private volatile long endNanos;

        Generation(int id, Scope scope, long endNanos) {
            this.id = id;
            this.scope = scope;
            this.endNanos = endNanos;
        }
    }

    private final Clock clock;
    private final Hasher128 hasher;
    private final long sizeBytesMax;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    // Guarded by the lock. A value of the table is the id of a generation, from 1 on, above a
    // number.
    private final List<Generation> generations = new ArrayList<>();
    private final Map<Scope, Generation> latest = new HashMap<>();
    private FingerprintTable table;

    /// @param seed of the fingerprints; random
    public SeriesNumberCache(Clock clock, long seed) {
        this(clock, seed, SIZE_BYTES_MAX);
    }

    SeriesNumberCache(Clock clock, long seed, long sizeBytesMax) {
        this.clock = clock;
        this.hasher = Hashing.xxh3_128(seed);
        this.sizeBytesMax = sizeBytesMax;
        this.table = new FingerprintTable(sizeBytesMax);
    }

    public Fingerprints newFingerprints(String database, int rowsMax) {
        return new Fingerprints(hasher, hasher.hashCharsToLong(database), rowsMax);
    }

    /// The known rows. The caller decides whether their scopes still hold.
    public List<Hits> find(Fingerprints rows) {
        lock.readLock().lock();
        try {
            var found = new ArrayList<Hits>();
            byGeneration(table.get(rows))
                    .forEach((id, own) -> {
                        var generation = generations.get(id - 1);
                        if (!clock.passed(generation.endNanos)) {
                            found.add(own.toHits(generation.scope));
                        }
                    });
            return found;
        } finally {
            lock.readLock().unlock();
        }
    }

    private static Map<Integer, HitList> byGeneration(long[] values) {
        var lists = new LinkedHashMap<Integer, HitList>();
        for (int from = 0, to = 0; from < values.length; from = to) {
            int id = (int) (values[from] >>> NUMBER_BITS);
            do {
                to++;
            } while (to < values.length && values[to] >>> NUMBER_BITS == id);
            if (id != 0) {
                lists.computeIfAbsent(id, _ -> new HitList()).add(values, from, to);
            }
        }
        return lists;
    }

    private static final class HitList {
        private int[] rows = new int[64];
        private int[] numbers = new int[64];
        private int count;

        void add(long[] values, int from, int to) {
            if (count + to - from > rows.length) {
                rows = Arrays.copyOf(rows, 2 * count + to - from);
                numbers = Arrays.copyOf(numbers, rows.length);
            }
            for (int row = from; row < to; row++) {
                rows[count] = row;
                numbers[count++] = (int) values[row] & (NumberedBatch.NUMBERS_MAX - 1);
            }
        }

        Hits toHits(Scope scope) {
            return new Hits(scope, Arrays.copyOf(rows, count), Arrays.copyOf(numbers, count));
        }
    }

    /// @param given a negative row stands for one without a fingerprint
    public void learn(Fingerprints rows, Hits given) {
        lock.writeLock().lock();
        try {
            long id = generation(given.scope()).id;
            long now = clock.nanos();
            LongPredicate isObsolete =
                    value -> now - generations.get((int) (value >>> NUMBER_BITS) - 1).endNanos >= 0;
            for (int i = 0; i < given.rows().length; i++) {
                int row = given.rows()[i];
                if (row >= 0) {
                    table.put(
                            rows.high(row),
                            rows.low(row),
                            (id << NUMBER_BITS) | given.numbers()[i],
                            isObsolete);
                }
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    private Generation generation(Scope scope) {
        var known = latest.get(scope);
        if (known != null && !clock.passed(known.endNanos)) {
            return known;
        }
        if (generations.size() == GENERATIONS_MAX) {
            generations.clear();
            latest.clear();
            table = new FingerprintTable(sizeBytesMax);
        }
        var begun = new Generation(generations.size() + 1, scope, clock.nanosAfter(LIFETIME));
        generations.add(begun);
        latest.put(scope, begun);
        return begun;
    }

    public void forget(Scope scope) {
        lock.readLock().lock();
        try {
            var known = latest.get(scope);
            if (known != null) {
                known.endNanos = clock.nanos() - 1;
            }
        } finally {
            lock.readLock().unlock();
        }
    }
}
