package terrane.query.sql;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.core.time.Clock;
import terrane.query.plan.TableLookup;
import terrane.query.sql.dialect.SessionVariables;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Keeps the plans of recent statements, because dashboards, rules and flows repeat theirs. A plan
/// is used again only if the client's catalog gives the answers that it was made from. So no change
/// of a table, a view or a privilege must be reported here. Thread-safe.
public final class PlanCache {
    /// A plan takes `now()` only as a lower bound of times. That stays right, but skips less and
    /// less.
    static final Duration AGE_MAX = Duration.ofMinutes(1);

    private static final long SIZE_BYTES_MAX = HeapLimit.of(32L << 20, 64);

    /// One plan may take this part of the cache.
    private static final int PLANS_MIN = 16;

    private final SelectPlanner planner;
    private final InstantSource clock;
    private final long sizeBytesMax;
    private final ReentrantLock lock = new ReentrantLock();

    /// In the order of their last use.
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    private long sizeBytes;

    private record Key(String sql, String schema, ZoneId zone) {}

    private record Entry(
            AnalyzedSelect select,
            List<RecordedLookup.Answer> answers,
            Instant planned,
            long sizeBytes) {
        boolean holds(TableLookup tables, Instant now) {
            if (now.isBefore(planned) || now.isAfter(planned.plus(AGE_MAX))) {
                return false;
            }
            for (var answer : answers) {
                if (!answer.holdsIn(tables)) {
                    return false;
                }
            }
            return true;
        }
    }

    public PlanCache(SelectPlanner planner, Clock clock) {
        this(planner, clock::now, SIZE_BYTES_MAX);
    }

    PlanCache(SelectPlanner planner, InstantSource clock, long sizeBytesMax) {
        this.planner = planner;
        this.clock = clock;
        this.sizeBytesMax = sizeBytesMax;
    }

    public SelectPlanner planner() {
        return planner;
    }

    /// As [SelectPlanner#analyze].
    public AnalyzedSelect analyze(
            String sql, String schema, ZoneId zone, TableLookup tables, SessionVariables variables)
            throws InterruptedException {
        var key = new Key(sql, schema, zone);
        var known = find(key);
        if (known != null && known.holds(tables, clock.instant())) {
            return known.select();
        }
        var recorded = new RecordedLookup(tables);
        var select = planner.analyze(sql, schema, zone, recorded, variables);
        var answers = recorded.answers();
        if (select.isRepeatable() && answers.isPresent()) {
            long bytes = 2L * sql.length() + select.sizeBytes();
            put(key, new Entry(select, answers.get(), clock.instant(), bytes));
        }
        return select;
    }

    private @Nullable Entry find(Key key) {
        lock.lock();
        try {
            return entries.get(key);
        } finally {
            lock.unlock();
        }
    }

    private void put(Key key, Entry entry) {
        if (entry.sizeBytes() > sizeBytesMax / PLANS_MIN) {
            return;
        }
        lock.lock();
        try {
            var before = entries.put(key, entry);
            sizeBytes += entry.sizeBytes() - (before == null ? 0 : before.sizeBytes());
            while (sizeBytes > sizeBytesMax) {
                sizeBytes -= entries.pollFirstEntry().getValue().sizeBytes();
            }
        } finally {
            lock.unlock();
        }
    }
}
