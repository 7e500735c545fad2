package terrane.frontend.read;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.read.plan.DirectPlanner;
import terrane.frontend.read.plan.DuckPlanner;
import terrane.frontend.read.plan.Exclusions;
import terrane.frontend.read.plan.PushdownPlanner;
import terrane.frontend.read.plan.QueryPlan;
import terrane.frontend.read.plan.QueryPlan.Method;
import terrane.frontend.read.plan.RegionReaders;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TableLookup;
import terrane.query.sql.AnalyzedSelect;
import terrane.query.sql.PlanCache;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.limit.Keyset;
import terrane.query.sql.limit.TimeLimit;
import terrane.query.sql.parse.Statement.Select;
import terrane.query.sql.simple.SimpleSelectParser;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Decides which part of a SELECT runs where. The first way that is possible is the fastest:
///
/// | method | when |
/// | --- | --- |
/// | `AGGREGATES` | aggregates by time and tags, as [SimpleSelectParser] knows them |
/// | `ROWS` | rows of one table as they are, as [SimpleSelectParser] knows them |
/// | `PUSHDOWN` | [SelectPlanner#cut] finds pieces that are smaller than their tables |
/// | `INTERVALS` | it has a [TimeLimit], but no piece has only the rows that it needs |
/// | `KEYSET` | it has a [Keyset] |
/// | `STAGES` | a subquery would run by one of the last two, bounds the time, or has percentiles |
/// | `DATANODE` | one datanode leads all regions that the statement reads |
/// | `DISTRIBUTED` | one table; [SelectPlanner#distribute] can divide the statement |
/// | `FRONTEND` | everything else |
///
/// DuckDB's parser, which takes longer than a small query, reads the statement only for the last
/// seven.
public final class QueryPlanner {
    /// A first try with more rows takes longer than the first interval.
    private static final int TRIED_ROWS_MAX = 1 << 12;

    private static final String NEEDLESS_ROWS = "a piece would have more rows than it needs";

    private final PlanCache plans;
    private final SelectPlanner planner;
    private final CatalogCache cache;
    private final Clock clock;
    private final boolean hasDirectScan;
    private final boolean hasIntervals;
    private final RegionReaders readers;
    private final DirectPlanner direct;
    private final PushdownPlanner pushdowns;
    private final DuckPlanner inDuckDb;

    /// @param hasDirectScan whether the first three methods are possible, unless a session says
    ///   something else
    public QueryPlanner(
            SelectPlanner planner, CatalogCache cache, Clock clock, boolean hasDirectScan) {
        this(
                new PlanCache(planner, clock),
                cache,
                clock,
                hasDirectScan,
                true,
                new RegionReaders(cache, _ -> Optional.empty()));
    }

    private QueryPlanner(
            PlanCache plans,
            CatalogCache cache,
            Clock clock,
            boolean hasDirectScan,
            boolean hasIntervals,
            RegionReaders readers) {
        this.hasIntervals = hasIntervals;
        this.readers = readers;
        this.clock = clock;
        this.hasDirectScan = hasDirectScan;
        this.plans = plans;
        this.planner = plans.planner();
        this.cache = cache;
        this.direct = new DirectPlanner(cache, readers, clock, hasIntervals);
        this.pushdowns = new PushdownPlanner(planner, cache, readers);
        this.inDuckDb = new DuckPlanner(planner, pushdowns, readers);
    }

    /// @param excluded methods that are not possible, with the reason. This adds those that it
    ///   finds impossible; the caller adds one that has failed, and plans again
    /// @param ability what pieces may compute
    /// @throws TerraneException.Rejected as [SelectPlanner#plan]
    QueryPlan plan(
            Select select, Session session, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        return withLeaders(() -> fastest(select, session, excluded, ability), excluded);
    }

    /// As [#plan], for one statement of [QueryPlan.Intervals] or [QueryPlan.ByKeyset].
    QueryPlan planInterval(
            AnalyzedSelect interval,
            Session session,
            Map<Method, String> excluded,
            ScanAbility ability)
            throws InterruptedException {
        excludeDatanodesIfOff(session, excluded);
        var select = interval.withTables(readers::withCurrentRegions);
        return withLeaders(
                () -> {
                    var pushdown =
                            pushdowns
                                    .plan(select, excluded, ability)
                                    .filter(plan -> !plan.select().hasUnfilteredRows());
                    return pushdown.isPresent()
                            ? pushdown.get().with(pushdown.get().select().withoutFirstTry())
                            : inDuckDb.plan(select, excluded, ability);
                },
                excluded);
    }

    /// As [#plan], for one statement of [QueryPlan.Stages].
    QueryPlan planStage(
            AnalyzedSelect stage,
            Session session,
            Map<Method, String> excluded,
            ScanAbility ability)
            throws InterruptedException {
        excludeDatanodesIfOff(session, excluded);
        var select = stage.withTables(readers::withCurrentRegions);
        return withLeaders(() -> fastest(select, hasIntervals, excluded, ability), excluded);
    }

    /// As [#plan], for a stage that gains only if the scans compute it at once, or in buckets.
    ///
    /// @throws TerraneException.Rejected with code UNSUPPORTED otherwise
    QueryPlan planPieces(AnalyzedSelect stage, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        var plan =
                ability == ScanAbility.LOOKUPS || ability.hasBucketGroups()
                        ? pushdowns.plan(
                                stage.withTables(readers::withCurrentRegions), excluded, ability)
                        : Optional.<QueryPlan.Pushdown>empty();
        return plan.orElseThrow(() ->
                TerraneException.rejected(
                        ErrorCode.UNSUPPORTED, "the scans cannot compute its percentiles"));
    }

    private interface Planning {
        QueryPlan plan() throws InterruptedException;
    }

    private static QueryPlan withLeaders(Planning planning, Map<Method, String> excluded)
            throws InterruptedException {
        var plan = planning.plan();
        // A slower method has found the leaders that a faster one lacked a moment before.
        boolean hasNewLeaders =
                plan.method() != Method.FRONTEND
                        && excluded.values().removeIf(Exclusions.NO_LEADER::equals);
        return hasNewLeaders ? planning.plan() : plan;
    }

    private QueryPlan fastest(
            Select select, Session session, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        boolean isDirect = session.directScan().orElse(hasDirectScan);
        if (!isDirect) {
            Exclusions.excludeDirectScan(Exclusions.DIRECT_SCAN_OFF, excluded);
            excluded.putIfAbsent(Method.PUSHDOWN, Exclusions.DIRECT_SCAN_OFF);
        }
        var listing = new Select(QuerySyntax.withLists(select.sql()), select.schema());
        var simple = direct.plan(listing, session, excluded);
        if (simple.isPresent()) {
            return simple.get();
        }
        excludeDatanodesIfOff(session, excluded);
        var shared = ofTemplate(listing, session, excluded, ability);
        if (shared.isPresent()) {
            return shared.get();
        }
        var analyzed = analyze(select, session);
        return fastest(
                isDirect ? planner.limits().normalized(analyzed) : analyzed,
                isDirect && hasIntervals,
                excluded,
                ability);
    }

    /// The pieces that a statement shares with those for other times and values. Other methods have
    /// these in their SQL.
    private Optional<QueryPlan> ofTemplate(
            Select select, Session session, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        if (excluded.containsKey(Method.PUSHDOWN)) {
            return Optional.empty();
        }
        var tables = ReadableTables.of(cache, session.client());
        var shared =
                plans.analyzeTemplate(
                        select.sql(),
                        select.schema(),
                        session.timeZone(),
                        tables,
                        session.variables());
        if (shared.isEmpty()) {
            return Optional.empty();
        }
        var normal = planner.limits().normalized(shared.get().select());
        var ownExcluded = new HashMap<>(excluded);
        var cut = pushdowns.pieces(normal, ownExcluded, ability).flatMap(shared.get()::bind);
        if (cut.isEmpty()) {
            return Optional.empty();
        }
        var pushdown = pushdowns.plan(normal, cut.get(), ownExcluded, ability);
        return inScans(normal, pushdown, hasIntervals, ownExcluded)
                .filter(QueryPlan.Pushdown.class::isInstance);
    }

    /// @param mayHaveParts whether it may run as several statements
    private QueryPlan fastest(
            AnalyzedSelect select,
            boolean mayHaveParts,
            Map<Method, String> excluded,
            ScanAbility ability)
            throws InterruptedException {
        excluded.remove(Method.PUSHDOWN, NEEDLESS_ROWS); // the parts have failed
        var plan =
                inScans(select, pushdowns.plan(select, excluded, ability), mayHaveParts, excluded);
        if (plan.isEmpty()) {
            plan = boundFirst(select, excluded);
        }
        if (plan.isEmpty() && mayHaveParts) {
            plan = percentilesFirst(select, excluded);
        }
        return plan.isPresent() ? plan.get() : inDuckDb.plan(select, excluded, ability);
    }

    /// As pieces, or in parts for its LIMIT.
    private Optional<QueryPlan> inScans(
            AnalyzedSelect select,
            Optional<QueryPlan.Pushdown> pushdown,
            boolean mayHaveParts,
            Map<Method, String> excluded)
            throws InterruptedException {
        if (pushdown.filter(plan -> plan.select().hasOnlyFirstRows(Keyset.OFFSET_MIN))
                .isPresent()) {
            return Optional.of(pushdown.get());
        }
        var inParts =
                mayHaveParts && !Exclusions.lacksLeader(excluded)
                        ? inParts(select, excluded)
                        : Optional.<QueryPlan>empty();
        if (inParts.isEmpty()) {
            return pushdown.map(QueryPlan.class::cast);
        }
        var first = pushdown.flatMap(plan -> triedBefore(inParts.get(), plan));
        if (first.isPresent()) {
            return first;
        }
        excluded.putIfAbsent(Method.PUSHDOWN, NEEDLESS_ROWS);
        return inParts;
    }

    /// Pieces that are mostly faster than a plan of several statements, and otherwise fail soon.
    private static Optional<QueryPlan> triedBefore(QueryPlan inParts, QueryPlan.Pushdown plan) {
        var cut = plan.select();
        if (inParts instanceof QueryPlan.ByKeyset(_, var keyset)) {
            // Tools guard each query by a large LIMIT, which filtered rows seldom reach.
            boolean isGuard =
                    keyset.goal().offset() == 0
                            && cut.pieces().stream()
                                    .anyMatch(piece -> !piece.request().filters().isEmpty());
            return isGuard ? Optional.of(plan) : Optional.empty();
        }
        if (inParts.method() != Method.INTERVALS) {
            return Optional.empty();
        }
        return cut.hasOnlyFirstRows(DirectPlanner.SORTED_OFFSET_MAX)
                ? Optional.of(plan)
                : cut.guess()
                        .filter(guess -> guess.shape().count() <= TRIED_ROWS_MAX)
                        .map(_ -> plan.with(cut.withoutSecondTry()));
    }

    private Optional<QueryPlan> inParts(AnalyzedSelect select, Map<Method, String> excluded)
            throws InterruptedException {
        var limits = planner.limits();
        var byTime = limits.timeLimit(select);
        if (byTime.isPresent()) {
            return Optional.of(new QueryPlan.Intervals(select, byTime.get()));
        }
        if (excluded.containsKey(Method.KEYSET)) {
            return Optional.empty();
        }
        var keyset = limits.keyset(select);
        return keyset.isPresent() || excluded.containsKey(Method.STAGES)
                ? keyset.map(found -> new QueryPlan.ByKeyset(select, found))
                : limits.stage(select).map(first -> new QueryPlan.Stages(select, first, false));
    }

    /// Also for a statement that writes, because the bound is known before it has any row.
    private Optional<QueryPlan> boundFirst(AnalyzedSelect select, Map<Method, String> excluded)
            throws InterruptedException {
        return Exclusions.lacksLeader(excluded)
                        || excluded.containsKey(Method.STAGES)
                        || !Exclusions.mayRewrite(excluded)
                ? Optional.empty()
                : planner.ranges()
                        .stage(select)
                        .map(found -> new QueryPlan.Stages(found.select(), found.first(), false));
    }

    private Optional<QueryPlan> percentilesFirst(
            AnalyzedSelect select, Map<Method, String> excluded) throws InterruptedException {
        return Exclusions.lacksLeader(excluded) || excluded.containsKey(Method.STAGES)
                ? Optional.empty()
                : planner.percentiles()
                        .stage(select)
                        .map(found -> new QueryPlan.Stages(found.select(), found.first(), true));
    }

    private static void excludeDatanodesIfOff(Session session, Map<Method, String> excluded) {
        if (!session.hasDatanodeQuery()) {
            var _ = Exclusions.notOnDatanodes("datanode_query is off", excluded);
        }
    }

    /// Plans for reads that go to followers.
    QueryPlanner with(RegionReaders.Followers asked) {
        return new QueryPlanner(
                plans, cache, clock, hasDirectScan, hasIntervals, new RegionReaders(cache, asked));
    }

    /// Plans for statements that write what they read: a later interval would find the rows that an
    /// earlier one has written.
    QueryPlanner withoutIntervals() {
        return new QueryPlanner(plans, cache, clock, hasDirectScan, false, readers);
    }

    RegionReaders readers() {
        return readers;
    }

    SelectPlanner selectPlanner() {
        return planner;
    }

    /// Plans a statement for DuckDB, wherever that runs.
    ///
    /// @param shown makes the tables for planning of those that the client may read
    SelectPlan select(Select select, Session session, UnaryOperator<TableLookup> shown)
            throws InterruptedException {
        return planner.plan(analyze(select, session, shown));
    }

    private AnalyzedSelect analyze(Select select, Session session) throws InterruptedException {
        return analyze(select, session, tables -> tables);
    }

    private AnalyzedSelect analyze(Select select, Session session, UnaryOperator<TableLookup> shown)
            throws InterruptedException {
        var tables = new TqlTables(ReadableTables.of(cache, session.client()), select.schema());
        return plans.analyze(
                tables.rewrite(select.sql()),
                select.schema(),
                session.timeZone(),
                shown.apply(tables),
                session.variables());
    }
}
