package terrane.query.sql;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableLookup;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.system.CatalogExpansion;
import terrane.query.sql.template.TimeConditions;
import terrane.query.sql.template.TimeTemplate;
import terrane.query.sql.template.TimedSelect;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;

/// Keeps the plans of recent statements, because dashboards, rules and flows repeat theirs. A plan
/// is used again only if the client's catalog gives the answers that it was made from. So no change
/// of a table, a view or a privilege must be reported here. Thread-safe.
public final class PlanCache {
    /// A plan takes `now()` only as a lower bound of times. That stays right, but skips less and
    /// less.
    static final Duration AGE_MAX = Duration.ofMinutes(1);

    /// Of the plan of a [TimeTemplate], whose times are absolute.
    static final Duration TEMPLATE_AGE_MAX = Duration.ofHours(1);

    private static final long SIZE_BYTES_MAX = HeapLimit.of(32L << 20, 64);

    /// Without its text and its tree.
    private static final int ENTRY_BYTES = 500;

    /// One plan may take this part of the cache.
    private static final int PLANS_MIN = 16;

    private final SelectPlanner planner;
    private final InstantSource clock;
    private final long sizeBytesMax;
    private final ReentrantLock lock = new ReentrantLock();

    /// In the order of their last use.
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    private long sizeBytes;

    private record Key(String sql, String schema, ZoneId zone, boolean isTemplate) {}

    /// @param select empty for a template whose statements need plans of their own
    /// @param conditions that a template has lost
    private record Entry(
            Optional<AnalyzedSelect> select,
            TimeConditions.Found conditions,
            List<RecordedLookup.Answer> answers,
            Instant planned,
            long sizeBytes) {
        boolean holds(TableLookup tables, Instant now, Duration ageMax) {
            if (now.isBefore(planned) || now.isAfter(planned.plus(ageMax))) {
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
        var key = new Key(sql, schema, zone, false);
        var known = find(key);
        if (known != null && known.holds(tables, clock.instant(), AGE_MAX)) {
            return known.select().orElseThrow();
        }
        var recorded = new RecordedLookup(tables);
        var select = planner.analyze(sql, schema, zone, recorded, variables);
        var answers = recorded.answers();
        if (select.isRepeatable() && answers.isPresent()) {
            long bytes = 2L * sql.length() + select.sizeBytes();
            put(
                    key,
                    new Entry(
                            Optional.of(select),
                            TimeConditions.Found.NOTHING,
                            answers.get(),
                            clock.instant(),
                            bytes));
        }
        return select;
    }

    /// The plan that a statement shares with those for other times.
    ///
    /// @return empty if it has none, or a mistake
    public Optional<TimedSelect> analyzeTemplate(
            String sql, String schema, ZoneId zone, TableLookup tables, SessionVariables variables)
            throws InterruptedException {
        var template = TimeTemplate.of(sql, zone).orElse(null);
        if (template == null) {
            return Optional.empty();
        }
        var key = new Key(template.sql(), schema, zone, true);
        var entry = find(key);
        if (entry == null || !entry.holds(tables, clock.instant(), TEMPLATE_AGE_MAX)) {
            entry = planTemplate(key, tables, variables);
            put(key, entry);
        }
        var conditions = entry.conditions();
        return entry.select().map(select -> new TimedSelect(select, conditions, template));
    }

    private Entry planTemplate(Key key, TableLookup tables, SessionVariables variables)
            throws InterruptedException {
        var recorded = new RecordedLookup(tables);
        var found = new AtomicReference<>(TimeConditions.Found.NOTHING);
        Optional<AnalyzedSelect> select;
        try {
            select =
                    Optional.of(
                            planner.analyze(
                                    key.sql(),
                                    new CatalogExpansion.Scope(key.schema(), recorded, variables),
                                    key.zone(),
                                    (tree, mentions) ->
                                            found.set(TimeConditions.remove(tree, mentions))));
        } catch (OtherQueryException | TerraneException.Rejected e) {
            select = Optional.empty(); // a mistake is reported of the statement as it is written
        }
        var answers = recorded.answers();
        select = select.filter(each -> each.isRepeatable() && answers.isPresent());
        return new Entry(
                select,
                Objects.requireNonNull(found.get()),
                answers.orElse(List.of()),
                clock.instant(),
                ENTRY_BYTES
                        + 2L * key.sql().length()
                        + select.map(AnalyzedSelect::sizeBytes).orElse(0L));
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
