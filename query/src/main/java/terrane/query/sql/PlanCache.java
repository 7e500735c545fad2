package terrane.query.sql;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableLookup;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.system.CatalogExpansion;
import terrane.query.sql.template.SharedSelect;
import terrane.query.sql.template.TimeConditions;
import terrane.query.sql.template.TimeTemplate;
import terrane.query.sql.template.ValueConditions;
import terrane.query.sql.template.ValueFiller;
import terrane.query.sql.template.ValueTemplate;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/// Keeps the plans of recent statements, because dashboards, rules and flows repeat theirs. A plan
/// is used again only if the client's catalog gives the answers that it was made from. So no change
/// of a table, a view or a privilege must be reported here. Thread-safe.
public final class PlanCache {
    /// A plan takes `now()` only as a lower bound of times. That stays right, but skips less and
    /// less.
    static final Duration AGE_MAX = Duration.ofMinutes(1);

    /// Of the plan of a [TimeTemplate], whose times are absolute, and of a template without a plan.
    static final Duration TEMPLATE_AGE_MAX = Duration.ofHours(1);

    private static final long SIZE_BYTES_MAX = HeapLimit.of(32L << 20, 64);

    /// Without its text and its tree.
    private static final int ENTRY_BYTES = 500;

    private static final long MARKER_BYTES = 80;

    /// One plan may take this part of the cache.
    private static final int PLANS_MIN = 16;

    private final SelectPlanner planner;
    private final InstantSource clock;
    private final long sizeBytesMax;
    private final ReentrantLock lock = new ReentrantLock();

    /// In the order of their last use.
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    private long sizeBytes;

    /// A statement may have what looks like markers.
    private record Key(String sql, String schema, ZoneId zone, Markers markers) {}

    /// @param values those of a [ValueTemplate]
    /// @param hasTimes whether there are those of a [TimeTemplate]
    private record Markers(Set<String> values, boolean hasTimes) {
        static final Markers NONE = new Markers(Set.of(), false);
    }

    /// What planning has made of a [Key].
    private sealed interface Plan {
        record Own(AnalyzedSelect select) implements Plan {}

        /// @param conditions that the template has lost
        record Shared(AnalyzedSelect select, TimeConditions.Found conditions, ValueFiller filler)
                implements Plan {}

        /// The statements of a template can at most share one with fewer markers.
        record Fewer(Markers markers) implements Plan {}
    }

    private record Entry(
            Plan plan, List<RecordedLookup.Answer> answers, Instant planned, long sizeBytes) {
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
        var key = new Key(sql, schema, zone, Markers.NONE);
        var known = find(key);
        if (known != null
                && known.holds(tables, clock.instant(), AGE_MAX)
                && known.plan() instanceof Plan.Own(var select)) {
            return select;
        }
        var recorded = new RecordedLookup(tables);
        var select = planner.analyze(sql, schema, zone, recorded, variables);
        var answers = recorded.answers();
        if (select.isRepeatable() && answers.isPresent()) {
            long bytes = 2L * sql.length() + select.sizeBytes();
            put(key, new Entry(new Plan.Own(select), answers.get(), clock.instant(), bytes));
        }
        return select;
    }

    /// The plan that a statement shares with those for other times and values.
    ///
    /// @return empty if it has none, or a mistake
    public Optional<SharedSelect> analyzeTemplate(
            String sql, String schema, ZoneId zone, TableLookup tables, SessionVariables variables)
            throws InterruptedException {
        var values = ValueTemplate.of(sql);
        var times = TimeTemplate.of(values.sql(), zone);
        while (times.isPresent() || !values.values().isEmpty()) {
            var markers = new Markers(Set.copyOf(values.values().keySet()), times.isPresent());
            var key =
                    new Key(
                            times.map(TimeTemplate::sql).orElse(values.sql()),
                            schema,
                            zone,
                            markers);
            var entry = find(key);
            if (entry == null || !entry.holds(tables, clock.instant(), ageMax(key, entry))) {
                entry = planTemplate(key, values, tables, variables);
                put(key, entry);
            }
            if (entry.plan() instanceof Plan.Shared(var select, var conditions, var filler)) {
                return Optional.of(new SharedSelect(select, conditions, filler, times, values));
            }
            var fewer = ((Plan.Fewer) entry.plan()).markers();
            values = ValueTemplate.of(sql, fewer.values()::contains);
            times = fewer.hasTimes() ? TimeTemplate.of(values.sql(), zone) : Optional.empty();
        }
        return Optional.empty();
    }

    private static Duration ageMax(Key template, Entry entry) {
        return template.markers().hasTimes() || entry.plan() instanceof Plan.Fewer
                ? TEMPLATE_AGE_MAX
                : AGE_MAX;
    }

    private Entry planTemplate(
            Key key, ValueTemplate values, TableLookup tables, SessionVariables variables)
            throws InterruptedException {
        var recorded = new RecordedLookup(tables);
        var scope = new CatalogExpansion.Scope(key.schema(), recorded, variables);
        var check = new MarkerCheck(key.markers(), values);
        long bytes = ENTRY_BYTES + 2L * key.sql().length() + MARKER_BYTES * values.values().size();
        Plan plan;
        try {
            var select = planner.analyze(key.sql(), scope, key.zone(), check::apply);
            if (select.isRepeatable() && recorded.answers().isPresent()) {
                plan = new Plan.Shared(select, check.conditions, new ValueFiller());
                bytes += select.sizeBytes();
            } else {
                plan = new Plan.Fewer(Markers.NONE);
            }
        } catch (OtherQueryException | TerraneException.Rejected e) {
            // A mistake is reported of the statement as it is written.
            plan = new Plan.Fewer(check.next);
        }
        return new Entry(plan, recorded.answers().orElse(List.of()), clock.instant(), bytes);
    }

    /// Ends the analysis of a template if it cannot have all its markers.
    private static final class MarkerCheck {
        private final Markers markers;
        private final ValueTemplate values;
        private TimeConditions.Found conditions = TimeConditions.Found.NOTHING;

        /// Fewer ones, to try if the analysis fails now.
        private Markers next;

        MarkerCheck(Markers markers, ValueTemplate values) {
            this.markers = markers;
            this.values = values;
            this.next = new Markers(Set.of(), markers.hasTimes() && !markers.values().isEmpty());
        }

        void apply(JsonNode tree, List<TableReference> mentions) {
            next = new Markers(ValueConditions.markers(values, tree, mentions), markers.hasTimes());
            OtherQueryException.unless(next.equals(markers), "a plan may depend on a value");
            if (markers.hasTimes()) {
                next = new Markers(markers.values(), false);
                conditions = TimeConditions.remove(tree, mentions);
            }
            next = Markers.NONE;
        }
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
