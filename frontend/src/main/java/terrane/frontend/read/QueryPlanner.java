package terrane.frontend.read;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.LeaderHint;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.table.Table;
import terrane.core.table.TableRoute;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.RegionPruner;
import terrane.frontend.read.QueryPlan.Method;
import terrane.frontend.read.pushdown.PieceLimits;
import terrane.frontend.read.pushdown.PieceLimits.Limit;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.query.plan.AggregateQuery;
import terrane.query.plan.CutSelect;
import terrane.query.plan.KeysetSearch;
import terrane.query.plan.ParsedQuery;
import terrane.query.plan.PieceRefusal;
import terrane.query.plan.RowQuery;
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
import terrane.query.sql.simple.QueryScope;
import terrane.query.sql.simple.SimpleSelectParser;
import terrane.wire.message.RegionRequest.LedRegion;
import terrane.wire.message.RegionRequest.Relation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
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
    /// From here on it is faster to count the rows that an OFFSET skips than to sort them.
    private static final int SORTED_OFFSET_MAX = KeysetSearch.SORTED_ROWS_MAX;

    /// A first try with more rows takes longer than the first interval.
    private static final int TRIED_ROWS_MAX = 1 << 12;

    private static final String NO_LEADER = "a region has no leader at the moment";

    private static final String DIRECT_SCAN_OFF = "direct_scan is off";

    private static final String NEEDLESS_ROWS = "a piece would have more rows than it needs";
    private static final String NOT_ONLY_TABLES = "it reads something else than stored tables";

    private final PlanCache plans;
    private final SelectPlanner planner;
    private final CatalogCache cache;
    private final Clock clock;
    private final boolean hasDirectScan;
    private final boolean hasIntervals;
    private final Followers followers;

    /// Finds the datanode that is asked instead of a region's leader.
    interface Followers {
        Optional<TableRoute.Leader> of(RegionId region) throws InterruptedException;
    }

    /// Who may answer for a region. One statement in DuckDB reads only regions that agree in both,
    /// because it goes to the leader as it is if the follower fails.
    private record Readers(Node leader, Optional<TableRoute.Leader> follower) {}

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
                _ -> Optional.empty());
    }

    private QueryPlanner(
            PlanCache plans,
            CatalogCache cache,
            Clock clock,
            boolean hasDirectScan,
            boolean hasIntervals,
            Followers followers) {
        this.hasIntervals = hasIntervals;
        this.followers = followers;
        this.clock = clock;
        this.hasDirectScan = hasDirectScan;
        this.plans = plans;
        this.planner = plans.planner();
        this.cache = cache;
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
        var select = interval.withTables(this::withCurrentRegions);
        return withLeaders(
                () -> {
                    var pushdown =
                            pushdown(select, excluded, ability)
                                    .filter(plan -> !plan.select().hasUnfilteredRows());
                    return pushdown.isPresent()
                            ? pushdown.get().with(pushdown.get().select().withoutFirstTry())
                            : inDuckDb(select, excluded, ability);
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
        var select = stage.withTables(this::withCurrentRegions);
        return withLeaders(() -> fastest(select, hasIntervals, excluded, ability), excluded);
    }

    /// As [#plan], for a stage that gains only if the scans compute it at once, or in buckets.
    ///
    /// @throws TerraneException.Rejected with code UNSUPPORTED otherwise
    QueryPlan planPieces(AnalyzedSelect stage, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        var plan =
                ability == ScanAbility.LOOKUPS || ability.hasBucketGroups()
                        ? pushdown(stage.withTables(this::withCurrentRegions), excluded, ability)
                        : Optional.<QueryPlan.Pushdown>empty();
        return plan.orElseThrow(() ->
                TerraneException.rejected(
                        ErrorCode.UNSUPPORTED, "the scans cannot compute its percentiles"));
    }

    /// The leaders of some regions whose rows stand for those of all; empty if one has none.
    Optional<List<LeaderHint>> someLeaders(Table table, List<Predicate> predicates) {
        return leaders(withCurrentRegions(table), predicates)
                .map(all -> all.stream().limit(RowExecutor.OPEN_MAX).toList());
    }

    /// Regions may split and merge between two intervals.
    private Table withCurrentRegions(Table table) {
        var now = cache.table(table.id()).orElse(table).partitions();
        return new Table(table.id(), table.name(), table.schema(), now, table.storage());
    }

    private interface Planning {
        QueryPlan plan() throws InterruptedException;
    }

    private static QueryPlan withLeaders(Planning planning, Map<Method, String> excluded)
            throws InterruptedException {
        var plan = planning.plan();
        // A slower method has found the leaders that a faster one lacked a moment before.
        boolean hasNewLeaders =
                plan.method() != Method.FRONTEND && excluded.values().removeIf(NO_LEADER::equals);
        return hasNewLeaders ? planning.plan() : plan;
    }

    private QueryPlan fastest(
            Select select, Session session, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        boolean isDirect = session.directScan().orElse(hasDirectScan);
        if (!isDirect) {
            excludeDirectScan(DIRECT_SCAN_OFF, excluded);
            excluded.putIfAbsent(Method.PUSHDOWN, DIRECT_SCAN_OFF);
        }
        var listing = new Select(QuerySyntax.withLists(select.sql()), select.schema());
        var direct = direct(listing, session, excluded);
        if (direct.isPresent()) {
            return direct.get();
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
        var cut = pieces(normal, ownExcluded, ability).flatMap(shared.get()::bind);
        if (cut.isEmpty()) {
            return Optional.empty();
        }
        var pushdown = pushdown(normal, cut.get(), ownExcluded, ability);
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
        var plan = inScans(select, pushdown(select, excluded, ability), mayHaveParts, excluded);
        if (plan.isEmpty()) {
            plan = boundFirst(select, excluded);
        }
        if (plan.isEmpty() && mayHaveParts) {
            plan = percentilesFirst(select, excluded);
        }
        return plan.isPresent() ? plan.get() : inDuckDb(select, excluded, ability);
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
                mayHaveParts && !lacksLeader(excluded)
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
        return cut.hasOnlyFirstRows(SORTED_OFFSET_MAX)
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
        return lacksLeader(excluded) || excluded.containsKey(Method.STAGES) || !mayRewrite(excluded)
                ? Optional.empty()
                : planner.ranges()
                        .stage(select)
                        .map(found -> new QueryPlan.Stages(found.select(), found.first(), false));
    }

    private static boolean mayRewrite(Map<Method, String> excluded) {
        return !DIRECT_SCAN_OFF.equals(excluded.get(Method.PUSHDOWN));
    }

    private Optional<QueryPlan> percentilesFirst(
            AnalyzedSelect select, Map<Method, String> excluded) throws InterruptedException {
        return lacksLeader(excluded) || excluded.containsKey(Method.STAGES)
                ? Optional.empty()
                : planner.percentiles()
                        .stage(select)
                        .map(found -> new QueryPlan.Stages(found.select(), found.first(), true));
    }

    private static void excludeDatanodesIfOff(Session session, Map<Method, String> excluded) {
        if (!session.hasDatanodeQuery()) {
            var _ = notOnDatanodes("datanode_query is off", excluded);
        }
    }

    private QueryPlan inDuckDb(
            AnalyzedSelect written, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        if (!written.readsOnlyTables()) {
            var _ = notOnDatanodes(NOT_ONLY_TABLES, excluded);
        }
        planner.check(written);
        boolean mayRewrite = mayRewrite(excluded);
        var analyzed =
                mayRewrite
                        ? planner.limits().withExtremes(planner.ranges().narrowed(written))
                        : written;
        var plan = mayRewrite ? tuned(analyzed) : planner.plan(analyzed);
        var remote = onDatanodes(plan, excluded);
        // Several datanodes can share the work of DISTINCT ON, but not that of every window.
        var numbered =
                mayRewrite && remote.filter(QueryPlan.Distributed.class::isInstance).isEmpty()
                        ? planner.limits().withoutDistinctOn(analyzed)
                        : analyzed;
        if (!numbered.equals(analyzed)) {
            plan = tuned(numbered);
            remote = remote.isPresent() ? onDatanodes(plan, excluded) : remote;
        }
        if (remote.isPresent()) {
            return remote.get();
        }
        // The datanodes cannot run it after all, so the pieces now have no limit.
        if (excluded.remove(Method.PUSHDOWN, PieceRefusal.MANY_ROWS.text())) {
            var unlimited = pushdown(written, excluded, ability);
            return unlimited.isPresent() ? unlimited.get() : new QueryPlan.OnFrontend(plan);
        }
        return new QueryPlan.OnFrontend(plan);
    }

    /// The joins of one table stay as they are, so that several datanodes can still share them.
    private SelectPlan tuned(AnalyzedSelect select) throws InterruptedException {
        var limits = planner.limits();
        var narrow = planner.withoutUnusedColumns(select);
        return planner.plan(
                narrow.hasOneMention()
                        ? narrow
                        : limits.withBands(limits.withNearestJoins(narrow)));
    }

    /// Plans for reads that go to followers.
    QueryPlanner with(Followers asked) {
        return new QueryPlanner(plans, cache, clock, hasDirectScan, hasIntervals, asked);
    }

    /// Plans for statements that write what they read: a later interval would find the rows that an
    /// earlier one has written.
    QueryPlanner withoutIntervals() {
        return new QueryPlanner(plans, cache, clock, hasDirectScan, false, followers);
    }

    Optional<TableRoute.Leader> follower(RegionId region) throws InterruptedException {
        return followers.of(region);
    }

    private Collection<List<LeaderHint>> byReaders(List<LeaderHint> regions)
            throws InterruptedException {
        var groups = new LinkedHashMap<Readers, List<LeaderHint>>();
        for (var each : regions) {
            groups.computeIfAbsent(
                            new Readers(each.leader(), follower(each.region())),
                            _ -> new ArrayList<>())
                    .add(each);
        }
        return groups.values();
    }

    SelectPlanner selectPlanner() {
        return planner;
    }

    private static void excludeDirectScan(String reason, Map<Method, String> excluded) {
        excluded.putIfAbsent(Method.AGGREGATES, reason);
        excluded.putIfAbsent(Method.ROWS, reason);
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

    /// Whether the next method may succeed where one has failed. If not, the query fails or starts
    /// again.
    static boolean canContinue(Method failed, TerraneException e) {
        return switch (failed) {
            // Pieces ask fewer regions at a time.
            case AGGREGATES, ROWS -> isBeyondScan(e) || e.code() == ErrorCode.OVERLOADED;
            // The next method words a mistake as the statement is written.
            case PUSHDOWN, KEYSET, STAGES ->
                    isBeyondScan(e)
                            || switch (e.code()) {
                                case INVALID_QUERY, INVALID_SQL, COLUMN_NOT_FOUND, QUERY_FAILED ->
                                        true;
                                default -> false;
                            };
            case DATANODE, DISTRIBUTED ->
                    e instanceof TerraneException.Rejected
                            && switch (e.code()) {
                                // The datanode has no room for all files at once, or the statement
                                // failed on some row. DuckDB does not say why a streamed result
                                // fails, but the frontend's run will.
                                case TOO_LARGE, INVALID_SQL -> true;
                                default -> false;
                            };
            case INTERVALS, FRONTEND -> false;
        };
    }

    /// Whether the pieces of a plan that has failed may succeed if they leave its windows and ranks
    /// to DuckDB. Not if they had too many rows already.
    static boolean needsCutWithoutWindows(QueryPlan failed, TerraneException e) {
        return failed instanceof QueryPlan.Pushdown(var cut, _, _)
                && (cut.hasWindows() || cut.hasRanks())
                && canContinue(Method.PUSHDOWN, e)
                && PieceRefusal.of(e) != PieceRefusal.MANY_ROWS;
    }

    private static boolean isBeyondScan(TerraneException e) {
        return switch (e.code()) {
            case UNSUPPORTED, TOO_LARGE, OUT_OF_MEMORY, INTERNAL -> true;
            default -> false;
        };
    }

    /// Whether a method was left out only because a region has no leader.
    static boolean lacksLeader(Map<Method, String> excluded) {
        return NO_LEADER.equals(excluded.get(Method.PUSHDOWN))
                || NO_LEADER.equals(excluded.get(Method.DATANODE));
    }

    private Optional<QueryPlan> direct(
            Select select, Session session, Map<Method, String> excluded) {
        if (excluded.containsKey(Method.AGGREGATES) && excluded.containsKey(Method.ROWS)) {
            return Optional.empty();
        }
        var tables = ReadableTables.of(cache, session.client());
        var scope =
                new QueryScope(
                        select.schema(),
                        session.timeZone(),
                        clock.now(),
                        tables::stored,
                        cache.dialect());
        var parsed = SimpleSelectParser.parse(select.sql(), scope);
        if (parsed.query().isEmpty()) {
            excludeDirectScan(parsed.reason(), excluded);
            return Optional.empty();
        }
        return switch (parsed.query().get()) {
            case AggregateQuery query -> aggregates(query, excluded);
            case RowQuery query -> rows(query, excluded);
        };
    }

    private Optional<QueryPlan> aggregates(AggregateQuery query, Map<Method, String> excluded) {
        var leaders = leaders(query.table(), query.predicates());
        if (leaders.isPresent() && !excluded.containsKey(Method.AGGREGATES)) {
            return Optional.of(new QueryPlan.Aggregates(query, leaders.get()));
        }
        excluded.putIfAbsent(Method.AGGREGATES, NO_LEADER);
        excluded.putIfAbsent(Method.ROWS, "it has aggregates");
        return Optional.empty();
    }

    private Optional<QueryPlan> rows(RowQuery query, Map<Method, String> excluded) {
        excluded.putIfAbsent(Method.AGGREGATES, "it has no aggregates");
        if (excluded.containsKey(Method.ROWS)) {
            return Optional.empty();
        }
        var leaders = leaders(query.table(), query.predicates());
        int count = leaders.map(List::size).orElse(0);
        boolean isMerged = count > 1 && !(query.request().selection() instanceof Selection.All);
        // A statement could read rows that it has written, and the successors of a region by batch
        // do not know its rows.
        boolean mayAskLate = hasIntervals && !isMerged && !query.table().partitions().isByBatch();
        if (count == 0) {
            excluded.put(Method.ROWS, NO_LEADER);
        } else if (hasIntervals
                && query.offset() > SORTED_OFFSET_MAX
                && query.request().selection() instanceof Selection.ByTime) {
            excluded.put(Method.ROWS, "it would sort all rows that its OFFSET skips");
        } else if (count > RowExecutor.OPEN_MAX
                && !mayAskLate
                && !RowExecutor.fetchesFirstRows(query, count)) {
            excluded.put(Method.ROWS, "it reads more than 16 regions");
        } else if (isMerged && !RowMerge.canMerge(query)) {
            excluded.put(Method.ROWS, "a tag by which it is sorted is not of type STRING");
        } else {
            return Optional.of(
                    new QueryPlan.Rows(query, isMerged, mayAskLate, leaders.orElseThrow()));
        }
        return Optional.empty();
    }

    private Optional<QueryPlan.Pushdown> pushdown(
            AnalyzedSelect select, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        var cut = pieces(select, excluded, ability);
        return cut.isEmpty() ? Optional.empty() : pushdown(select, cut.get(), excluded, ability);
    }

    /// A cut that the cluster's format level allows.
    private Optional<CutSelect> pieces(
            AnalyzedSelect select, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        if (!select.readsOnlyTables()) {
            excluded.putIfAbsent(Method.PUSHDOWN, NOT_ONLY_TABLES);
        } else if (!excluded.containsKey(Method.PUSHDOWN)
                && !cache.level().hasIfAvailable(FormatLevel.SERIES)) {
            excluded.put(
                    Method.PUSHDOWN,
                    "it needs format level %s; run 'terrane upgrade'"
                            .formatted(FormatLevel.SERIES));
        }
        var cut =
                excluded.containsKey(Method.PUSHDOWN)
                        ? Optional.<CutSelect>empty()
                        : found(cut(select, ability), Method.PUSHDOWN, excluded);
        if (cut.filter(CutSelect::hasTopOfSpans).isPresent()
                && !cache.level().hasIfAvailable(FormatLevel.TOP_OF_SPANS)) {
            cut = cut.map(CutSelect::withoutTopOfSpans);
        }
        return cut;
    }

    /// Finds the regions and the limits of a cut.
    private Optional<QueryPlan.Pushdown> pushdown(
            AnalyzedSelect select, CutSelect cut, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        var leaders = new HashMap<String, List<LeaderHint>>();
        for (var piece : cut.pieces()) {
            var known = leaders(piece.table(), piece.request().rows().predicates());
            if (known.isEmpty()) {
                excluded.put(Method.PUSHDOWN, NO_LEADER);
                return Optional.empty();
            }
            leaders.put(piece.relation(), known.get());
        }
        var regions = leaders.values().stream().flatMap(List::stream).toList();
        int readerCount = byReaders(regions).size();
        var limits =
                excluded.containsKey(Method.DATANODE)
                        ? PieceLimits.NONE
                        : PieceLimits.of(cut, readerCount <= 1, select.hasOneMention());
        boolean takesPeriods =
                cut.takesPeriods() && cache.level().hasIfAvailable(FormatLevel.PERIODS);
        boolean mayRefuse = ability.isFirstCut() && ability != ScanAbility.CLASSES;
        limits =
                limits.with(Limit.LAST_ROWS, mayRefuse && !cut.hasNearestRows())
                        .with(Limit.BUCKETS, mayRefuse && mayHaveBuckets(cut))
                        .with(
                                Limit.CLASSES,
                                cut.mayHaveClasses()
                                        && cache.level().hasIfAvailable(FormatLevel.PERIODS))
                        .with(
                                Limit.ROW_SHARE,
                                readerCount <= PieceLimits.ROW_SHARE_READERS_MAX
                                        && cache.level().hasIfAvailable(FormatLevel.BUCKETS))
                        .withPeriods(takesPeriods);
        return Optional.of(new QueryPlan.Pushdown(cut, leaders, limits));
    }

    private boolean mayHaveBuckets(CutSelect cut) throws InterruptedException {
        return cut.mayHaveBuckets()
                && cache.level()
                        .hasIfAvailable(
                                cut.hasRanks() ? FormatLevel.SKETCHES : FormatLevel.BUCKETS);
    }

    private ParsedQuery<CutSelect> cut(AnalyzedSelect select, ScanAbility ability)
            throws InterruptedException {
        boolean lacksClasses =
                ability == ScanAbility.CLASSES
                        && !cache.level().hasIfAvailable(FormatLevel.PERIODS);
        var cut = planner.cut(select, lacksClasses ? ScanAbility.LOOKUPS : ability);
        if (cut.query().filter(CutSelect::needsSortingLevel).isPresent()
                && !cache.level().hasIfAvailable(FormatLevel.SORTED_WINDOWS)) {
            cut = planner.cut(select, ScanAbility.TOTALS);
        }
        if ((cut.query().filter(CutSelect::needsTextLevel).isPresent()
                        && !cache.level().hasIfAvailable(FormatLevel.TEXTS))
                || (cut.query().filter(CutSelect::hasBuckets).isPresent()
                        && !cache.level().hasIfAvailable(FormatLevel.BUCKETS))
                || (cut.query().filter(CutSelect::needsSketchLevel).isPresent()
                        && !cache.level().hasIfAvailable(FormatLevel.SKETCHES))
                || (cut.query().filter(CutSelect::readsCalendar).isPresent()
                        && !cache.level().hasIfAvailable(FormatLevel.PERIODS))) {
            cut = planner.cut(select, ScanAbility.WINDOWS);
        }
        boolean isTooNew =
                (cut.query().filter(CutSelect::hasWindows).isPresent()
                                && !cache.level().hasIfAvailable(FormatLevel.WINDOWS))
                        || (cut.query().filter(CutSelect::readsLabels).isPresent()
                                && !cache.level().hasIfAvailable(FormatLevel.LABELS))
                        || (cut.query().filter(CutSelect::hasRanks).isPresent()
                                && !cache.level().hasIfAvailable(FormatLevel.RANKS));
        return isTooNew ? planner.cut(select, ScanAbility.BASIC) : cut;
    }

    private static <Q> Optional<Q> found(
            ParsedQuery<Q> parsed, Method method, Map<Method, String> excluded) {
        if (parsed.query().isEmpty()) {
            excluded.put(method, parsed.reason());
        }
        return parsed.query();
    }

    /// The leaders of the regions that may hold such rows; empty if one has none.
    private Optional<List<LeaderHint>> leaders(Table table, List<Predicate> predicates) {
        int[] numbers = new RegionPruner(table).mayHold(predicates);
        var leaders = new ArrayList<LeaderHint>(numbers.length);
        for (int number : numbers) {
            var region = cache.leader(table.regionAt(number));
            var leader = region.flatMap(known -> known.leader());
            if (leader.isEmpty()) {
                return Optional.empty();
            }
            leaders.add(
                    new LeaderHint(
                            region.get().region(),
                            region.get().epoch(),
                            leader.get().node(),
                            leader.get().address()));
        }
        return Optional.of(leaders);
    }

    private Optional<QueryPlan> onDatanodes(SelectPlan select, Map<Method, String> excluded)
            throws InterruptedException {
        if (excluded.containsKey(Method.DATANODE) && excluded.containsKey(Method.DISTRIBUTED)) {
            return Optional.empty();
        }

        var leaders = new ArrayList<List<LeaderHint>>();
        for (var scan : select.scans()) {
            var known = leaders(scan.table(), scan.spec().predicates());
            if (known.isEmpty()) {
                return notOnDatanodes(NO_LEADER, excluded);
            }
            leaders.add(known.get());
        }
        var all = leaders.stream().flatMap(List::stream).toList();
        if (byReaders(all).size() > 1) {
            boolean hasOneLeader = all.stream().map(LeaderHint::leader).distinct().count() == 1;
            excluded.putIfAbsent(
                    Method.DATANODE,
                    "several datanodes %s the regions that it reads"
                            .formatted(hasOneLeader ? "follow" : "lead"));
            return distributed(select, leaders, excluded);
        }
        return excluded.containsKey(Method.DATANODE)
                ? Optional.empty()
                : Optional.of(onDatanode(select, leaders));
    }

    private static Optional<QueryPlan> notOnDatanodes(String reason, Map<Method, String> excluded) {
        excluded.putIfAbsent(Method.DATANODE, reason);
        excluded.putIfAbsent(Method.DISTRIBUTED, reason);
        return Optional.empty();
    }

    /// @param leaders of the regions that each scan reads, all on one datanode
    private static QueryPlan.OnDatanode onDatanode(
            SelectPlan select, List<List<LeaderHint>> leaders) {
        var relations = new ArrayList<Relation>();
        for (int i = 0; i < leaders.size(); i++) {
            var scan = select.scans().get(i);
            var regions =
                    leaders.get(i).stream()
                            .map(leader -> new LedRegion(leader.region(), leader.epoch()))
                            .toList();
            relations.add(new Relation(scan.relation(), regions, scan.spec()));
        }
        return new QueryPlan.OnDatanode(select, leaders.getFirst().getFirst(), relations);
    }

    private Optional<QueryPlan> distributed(
            SelectPlan select, List<List<LeaderHint>> leaders, Map<Method, String> excluded)
            throws InterruptedException {
        if (excluded.containsKey(Method.DISTRIBUTED)) {
            return Optional.empty();
        }
        if (leaders.size() > 1) {
            excluded.put(Method.DISTRIBUTED, "it reads several tables, or one several times");
            return Optional.empty();
        }
        var parsed = planner.distribute(select);
        var groups = byReaders(leaders.getFirst());
        return found(parsed, Method.DISTRIBUTED, excluded)
                .map(query -> {
                    var part = new SelectPlan(query.datanodeSql(), select.scans(), List.of(), true);
                    var parts =
                            groups.stream()
                                    .map(regions -> onDatanode(part, List.of(regions)))
                                    .toList();
                    return new QueryPlan.Distributed(select, query, parts);
                });
    }
}
