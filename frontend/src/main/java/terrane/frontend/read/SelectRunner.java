package terrane.frontend.read;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.LeaderHint;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.TerraneException.NotLeader;
import terrane.core.TerraneException.Rejected;
import terrane.core.TerraneException.Unavailable;
import terrane.core.TerraneException.Uncertain;
import terrane.core.WalOffset;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.memory.MemoryTurns;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.core.time.InterruptedOutage;
import terrane.core.time.TimeSlice;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.ClusterLevel;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.read.fanout.RegionStreams;
import terrane.frontend.read.follower.FollowerRouter;
import terrane.frontend.read.plan.Exclusions;
import terrane.frontend.read.plan.Fallbacks;
import terrane.frontend.read.plan.QueryPlan;
import terrane.frontend.read.plan.QueryPlan.Method;
import terrane.frontend.read.pushdown.CollectedTexts;
import terrane.frontend.read.pushdown.IntervalQueries;
import terrane.frontend.read.pushdown.KeysetQueries;
import terrane.frontend.read.pushdown.RegionPieces;
import terrane.frontend.read.pushdown.SecondCut;
import terrane.frontend.session.ReadPreference;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.query.execute.SelectExecutor;
import terrane.query.execute.SelectedKeys;
import terrane.query.plan.CutSelect;
import terrane.query.plan.KeysetSearch;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.StatementTime;
import terrane.query.promql.QueryMemory;
import terrane.query.result.AppendingSink;
import terrane.query.result.QueryResult;
import terrane.query.result.RowSink;
import terrane.query.sql.AnalyzedSelect;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.parse.Statement.Delete;
import terrane.query.sql.parse.Statement.Select;
import terrane.query.sql.parse.TqlQuery;
import terrane.query.sql.system.InformationSchemaSource;
import terrane.wire.message.RegionRequest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Runs queries. If a region's leader is lost in the middle, the query starts again: it has changed
/// nothing, and the client has received nothing yet.
final class SelectRunner {
    private static final Duration PAUSE = Duration.ofMillis(20);

    /// Other queries may have had the memory, but a query that needs it all fails each time.
    private static final int MEMORY_ATTEMPTS_MAX = 3;

    /// How long a query about an unknown table waits for a metasrv's reply.
    private static final Duration REFRESH_MAX = Duration.ofSeconds(3);

    /// No attempt begins with less time left than this, or than a quarter of all the time: it would
    /// be stopped as a slow query, and the client would not learn what is unavailable.
    private static final Duration ATTEMPT_TIME_MIN = Duration.ofSeconds(1);

    /// The sources of a query's rows.
    record Sources(
            CatalogCache cache,
            RpcClient rpcClient,
            InformationSchemaSource virtual,
            ClusterLevel level) {}

    private final QueryPlanner planner;
    private final SelectExecutor executor;
    private final Sources sources;
    private final Clock clock;
    private final RowExecutor rows;
    private final RemoteQueryExecutor remote;
    private final MemoryTurns promqlMemory;

    /// Present while this runs the parts of one statement.
    private final Optional<StatementTime> time;

    SelectRunner(QueryPlanner planner, SelectExecutor executor, Sources sources, Clock clock) {
        this(
                planner,
                executor,
                sources,
                clock,
                new MemoryTurns(QueryMemory.newLimiter(), clock),
                Optional.empty());
    }

    private SelectRunner(
            QueryPlanner planner,
            SelectExecutor executor,
            Sources sources,
            Clock clock,
            MemoryTurns promqlMemory,
            Optional<StatementTime> time) {
        this.time = time;
        this.promqlMemory = promqlMemory;
        this.planner = planner;
        this.executor = executor;
        this.sources = sources;
        this.clock = clock;
        this.rows = new RowExecutor(sources.rpcClient(), executor, this::regions, clock);
        this.remote = new RemoteQueryExecutor(sources.rpcClient(), executor);
    }

    /// Runs queries as this does, but sends their requests through another client.
    SelectRunner with(RpcClient rpcClient) {
        return with(planner, rpcClient);
    }

    /// Runs queries as this does, but on the replicas that a session prefers.
    SelectRunner with(FollowerRouter router, ReadPreference preference) {
        return preference.mode() == ReadPreference.Mode.LEADER
                ? this
                : with(
                        planner.with(region -> router.follower(region, preference)),
                        router.client(preference));
    }

    /// See [QueryPlanner#withoutIntervals].
    SelectRunner withoutIntervals() {
        return with(planner.withoutIntervals(), sources.rpcClient());
    }

    private SelectRunner with(QueryPlanner otherPlanner, RpcClient rpcClient) {
        var others = new Sources(sources.cache(), rpcClient, sources.virtual(), sources.level());
        return new SelectRunner(otherPlanner, executor, others, clock, promqlMemory, time);
    }

    /// Reads the clock after planning, which has taken an earlier time for the bounds of scans.
    private SelectRunner withTime() {
        var now = time.or(() -> Optional.of(new StatementTime(clock.now())));
        return new SelectRunner(planner, executor, sources, clock, promqlMemory, now);
    }

    /// For EXPLAIN: the follower that is asked instead of a region's leader.
    Optional<String> describeFollower(RegionId region) throws InterruptedException {
        return planner.readers()
                .follower(region)
                .map(follower ->
                        "follower on datanode %s at %s"
                                .formatted(follower.node().peer(), follower.address()));
    }

    ExplainExecutor explainExecutor() {
        return new ExplainExecutor(this, planner, executor, sources, clock);
    }

    /// One attempt of a query.
    interface Attempt<T> {
        T run(Duration atMost) throws InterruptedException;
    }

    /// Passes a result on that Terrane has computed itself.
    void pass(QueryResult result, RowSink sink) {
        executor.pass(result, sink);
        sink.end();
    }

    /// @param sink gets the result
    void run(Select select, Session session, RowSink sink) throws InterruptedException {
        var _ = run(select, session, sink, new EnumMap<>(Method.class));
    }

    /// @param excluded gets the methods that were not possible at last, with the reason
    /// @return the plan that led to the result
    QueryPlan run(Select select, Session session, RowSink sink, Map<Method, String> excluded)
            throws InterruptedException {
        Planning planning = ability -> planner.plan(select, session, excluded, ability);
        var answered =
                repeat(
                        session,
                        atMost -> attempt(planning, session, atMost, sink, excluded),
                        sink::hasSent);
        sink.end();
        return answered;
    }

    /// Chooses the fastest method that is not excluded.
    private interface Planning {
        QueryPlan plan(ScanAbility ability) throws InterruptedException;
    }

    /// Tries the methods, the fastest first. If a region is elsewhere or has no leader, the method
    /// stays: a slower one would meet the same, and could then take a hundred times as long.
    private QueryPlan attempt(
            Planning planning,
            Session session,
            Duration atMost,
            RowSink sink,
            Map<Method, String> excluded)
            throws InterruptedException {
        excluded.clear(); // what failed may work with the next leader
        boolean hasRerouted = false;
        var windowsFailure = Optional.<String>empty();
        var ability = ScanAbility.LOOKUPS;
        var tried = EnumSet.noneOf(ScanAbility.class);
        while (true) {
            var plan = planning.plan(ability);
            if (plan instanceof QueryPlan.OnFrontend(var query)
                    && Exclusions.lacksLeader(excluded)) {
                awaitLeaders(query, atMost);
            }
            var onFailure = AnalyzingRpcClient.watchAttempt(sources.rpcClient());
            try {
                withTime().execute(plan, session, atMost, sink);
                windowsFailure.ifPresent(reason ->
                        excluded.merge(
                                Method.PUSHDOWN,
                                reason,
                                (other, own) -> own + "; without them, " + other));
                return plan;
            } catch (TerraneException e) {
                onFailure.accept(e);
                boolean isNews =
                        e instanceof NotLeader moved
                                && moved.hint().filter(sources.cache()::learn).isPresent();
                boolean isElsewhere =
                        e instanceof NotLeader || e.code() == ErrorCode.REGION_NOT_FOUND;
                if (sink.hasSent()) {
                    throw e;
                }
                tried.add(ability);
                var cuts = new SecondCut(cutter(planning, excluded), tried);
                var first = pieces(plan);
                var second =
                        first.isPresent()
                                ? cuts.after(ability, first.get(), e)
                                : Optional.<ScanAbility>empty();
                if (second.isPresent()) {
                    ability = second.get();
                } else if (Fallbacks.needsCutWithoutWindows(plan, e)) {
                    ability = ability.isSecondCut() ? ScanAbility.WINDOWS : ScanAbility.BASIC;
                    windowsFailure = Optional.of(windowsFailure(plan, e));
                } else if (Fallbacks.canContinue(plan.method(), e)) {
                    excluded.put(plan.method(), e.text());
                } else if (isElsewhere && (isNews || !hasRerouted)) {
                    hasRerouted = true; // another query may have learned the route
                } else {
                    throw repeatable(e);
                }
            }
        }
    }

    /// @param excluded stays as it is: a cut that is not possible says nothing of the others
    private static SecondCut.Cutter cutter(Planning planning, Map<Method, String> excluded) {
        var known = Map.copyOf(excluded);
        return other -> {
            var plan = planning.plan(other);
            excluded.clear();
            excluded.putAll(known);
            return pieces(plan);
        };
    }

    private static Optional<CutSelect> pieces(QueryPlan plan) {
        return plan instanceof QueryPlan.Pushdown(var cut, _, _)
                ? Optional.of(cut)
                : Optional.empty();
    }

    private static String windowsFailure(QueryPlan failed, TerraneException e) {
        boolean hasWindows =
                failed instanceof QueryPlan.Pushdown(var cut, _, _) && cut.hasWindows();
        return "with %s in the scan, %s"
                .formatted(hasWindows ? "windows" : "percentiles", e.text());
    }

    /// The catalog will name the regions that have replaced one.
    static TerraneException repeatable(TerraneException e) {
        return e instanceof Rejected && e.code() == ErrorCode.REGION_NOT_FOUND
                ? new Unavailable(e.code(), e.text(), Duration.ZERO, e)
                : e;
    }

    /// Returns at once if each scan has a limit: it fetches few rows, and may not need all regions.
    ///
    /// @throws Unavailable otherwise, when the query should be planned again
    private void awaitLeaders(SelectPlan query, Duration atMost) throws InterruptedException {
        if (query.scans().stream().allMatch(scan -> scan.spec().limit() < ScanRequest.NO_LIMIT)) {
            return;
        }
        try {
            regions(atMost).awaitLeaders(query.scans());
        } catch (Rejected e) {
            throw repeatable(e);
        }
        throw hadNoLeader();
    }

    static Unavailable hadNoLeader() {
        return new Unavailable(
                ErrorCode.NOT_READY,
                "a region has had no leader; repeat the query",
                Duration.ZERO,
                null);
    }

    private void execute(QueryPlan plan, Session session, Duration atMost, RowSink sink)
            throws InterruptedException {
        var client = new RegionStreams.Client(sources.rpcClient(), clock, atMost);
        switch (plan.at(time.orElseThrow())) {
            case QueryPlan.Aggregates query ->
                    AggregateExecutor.run(query, client).pass(executor.allocator(), sink);
            case QueryPlan.Rows query -> rows.run(query, atMost, sink);
            case QueryPlan.Pushdown query ->
                    executor.cuts()
                            .execute(
                                    query.select(),
                                    RegionPieces.source(query.leaders(), query.limits(), client),
                                    atMost,
                                    sink);
            case QueryPlan.Intervals(var select, var limit) -> {
                long deadline = clock.nanosAfter(atMost);
                var runner = new IntervalRunner(this, planner, rows, sources, session, deadline);
                IntervalQueries.run(select, limit, runner, sink);
            }
            case QueryPlan.ByKeyset(var select, var keyset) -> {
                long deadline = clock.nanosAfter(atMost);
                KeysetQueries.Runner runner =
                        (part, result) ->
                                runPart(planner::planInterval, part, session, deadline, result);
                var limits = planner.selectPlanner().limits();
                KeysetSearch.run(
                        new KeysetQueries(select, keyset, limits, runner, new AppendingSink(sink)),
                        keyset.goal());
            }
            case QueryPlan.Stages stages ->
                    runStages(stages, session, clock.nanosAfter(atMost), sink);
            case QueryPlan.OnDatanode query -> remote.run(query, atMost, sink);
            case QueryPlan.Distributed query -> remote.run(query, atMost, sink);
            case QueryPlan.OnFrontend(var query) -> onFrontend(query, session, atMost, sink);
        }
    }

    private void runStages(QueryPlan.Stages plan, Session session, long deadline, RowSink sink)
            throws InterruptedException {
        var found = new CollectedTexts();
        PartPlanning first =
                plan.isOfPercentiles()
                        ? (part, _, excluded, ability) ->
                                planner.planPieces(part, excluded, ability)
                        : planner::planStage;
        runPart(first, plan.first().texts(), session, deadline, found);
        var texts = found.rows();
        var stage = plan.first().stage();
        var rest =
                planner.selectPlanner()
                        .limits()
                        .changed(plan.select(), (root, binder) -> stage.fill(root, texts, binder));
        runPart(planner::planStage, rest, session, deadline, sink);
    }

    /// As [QueryPlanner#plan].
    interface PartPlanning {
        QueryPlan plan(
                AnalyzedSelect part,
                Session session,
                Map<Method, String> excluded,
                ScanAbility ability)
                throws InterruptedException;
    }

    /// Runs one of the statements of a plan that has several.
    void runPart(
            PartPlanning parts, AnalyzedSelect select, Session session, long deadline, RowSink sink)
            throws InterruptedException {
        var excluded = new EnumMap<Method, String>(Method.class);
        Planning planning = ability -> parts.plan(select, session, excluded, ability);
        var _ =
                repeat(
                        deadline,
                        atMost -> attempt(planning, session, atMost, sink, excluded),
                        sink::hasSent);
    }

    /// Finds the rows of a table that meet a condition.
    SelectedKeys keys(Table table, Delete delete, Session session) throws InterruptedException {
        var select = new Select(SelectedKeys.query(table, delete.condition()), delete.schema());
        if (!TqlQuery.replaceAll(select.sql(), _ -> "").equals(select.sql())) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "the condition of a DELETE cannot have TQL");
        }
        var keys = executor.newKeys(table, deadline(session));
        try {
            run(select, session, keys);
            return keys;
        } catch (InterruptedException | RuntimeException e) {
            keys.close();
            throw e;
        }
    }

    /// Passes rows of a table on while they arrive. If a region moves meanwhile, it begins again,
    /// so the reader may get a row twice.
    void scan(Table table, ScanRequest spec, Session session, QueryService.PartReader reader)
            throws InterruptedException {
        var _ =
                repeat(
                        session,
                        atMost -> {
                            var now = sources.cache().table(table.id()).orElse(table);
                            try (var parts = regions(atMost).scan(now, spec)) {
                                for (var part = parts.next();
                                        part.isPresent();
                                        part = parts.next()) {
                                    executor.read(
                                            part.get().arrow(),
                                            _ -> {},
                                            (rows, _) -> reader.add(rows));
                                    reader.endPart();
                                }
                            }
                            return true;
                        },
                        () -> false);
    }

    /// Asks a region's leader at which times rows have changed from an offset on. For a region that
    /// was replaced, all times of the table count.
    RegionRequest.ChangedTimes changes(RegionId region, WalOffset since, Session session)
            throws InterruptedException {
        try {
            return askForChanges(region, since, session);
        } catch (Rejected e) {
            var now =
                    sources.cache()
                            .replacedIn(region)
                            .filter(_ -> e.code() == ErrorCode.REGION_NOT_FOUND)
                            .orElseThrow(() -> e);
            var times = new ArrayList<TimeRange>();
            for (var other : now.regions()) {
                times.addAll(changes(other, WalOffset.ZERO, session).times());
            }
            return new RegionRequest.ChangedTimes(TimeRange.union(times), since);
        }
    }

    private RegionRequest.ChangedTimes askForChanges(
            RegionId region, WalOffset since, Session session) throws InterruptedException {
        return askLeader(
                region,
                session,
                (leader, atMost) ->
                        sources.rpcClient()
                                .call(
                                        leader.address(),
                                        new RegionRequest.ListChanges(
                                                region, leader.epoch(), since),
                                        Collections.min(List.of(atMost, REFRESH_MAX))));
    }

    /// As [#changes], for a region that has replaced those of some offsets.
    ///
    /// @return empty if any row may have changed
    Optional<RegionRequest.ChangedTimes> inheritedChanges(
            RegionId region, List<SourceOffset> since, Session session)
            throws InterruptedException {
        if (!sources.level().has(FormatLevel.FLOW_CHANGES)) {
            return Optional.empty();
        }
        return askLeader(
                        region,
                        session,
                        (leader, atMost) ->
                                sources.rpcClient()
                                        .call(
                                                leader.address(),
                                                new RegionRequest.ListInheritedChanges(
                                                        region, leader.epoch(), since),
                                                atMost))
                .changes();
    }

    /// A request that changes nothing.
    interface LeaderRequest<T> {
        T send(LeaderHint leader, Duration atMost) throws InterruptedException;
    }

    /// Repeats a request until a leader of the region has replied, or the session's time is over.
    <T> T askLeader(RegionId region, Session session, LeaderRequest<T> request)
            throws InterruptedException {
        return askLeader(region, deadline(session), request);
    }

    /// When the time of a query is over that begins now.
    long deadline(Session session) {
        return clock.nanosAfter(session.timeout());
    }

    /// For one of several requests that share the time of a query.
    <T> T askLeader(RegionId region, long deadline, LeaderRequest<T> request)
            throws InterruptedException {
        return repeat(
                deadline,
                atMost -> {
                    while (true) {
                        var leader = leader(region);
                        try {
                            return request.send(leader, atMost);
                        } catch (NotLeader e) {
                            e.hint().ifPresent(sources.cache()::learn);
                            if (leader(region).equals(leader)) {
                                throw e;
                            }
                        }
                    }
                },
                () -> false);
    }

    private LeaderHint leader(RegionId region) {
        var known =
                sources.cache()
                        .leader(region)
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.REGION_NOT_FOUND,
                                        "the region was split or merged, or its table was dropped:"
                                                + " region=%s",
                                        region));
        var lost = sources.cache().lostLog(region);
        if (known.leader().isEmpty() && lost.isPresent()) {
            throw lost.get();
        }
        var leader =
                known.leader()
                        .orElseThrow(() ->
                                TerraneException.unavailable(
                                        ErrorCode.NOT_READY,
                                        "a region has no leader: region=%s",
                                        region));
        return new LeaderHint(region, known.epoch(), leader.node(), leader.address());
    }

    private InformationSchemaSource informationSchema(Session session) {
        var series = new CardinalityTables(this, sources, session, clock);
        return new VisibleInformationSchema(sources.virtual(), series, session.client());
    }

    RegionMetricStore metrics(Session session) {
        return new RegionMetricStore(this, sources, session);
    }

    /// See [QueryMemory#inTurn].
    <T> T inTurn(QueryMemory memory, Session session, QueryMemory.Work<T> work)
            throws InterruptedException {
        return memory.inTurn(promqlMemory, session.timeout(), work);
    }

    QueryMemory newPromqlMemory() {
        return new QueryMemory(promqlMemory.limiter(), new TimeSlice(clock)::pauseIfOver);
    }

    private void onFrontend(SelectPlan query, Session session, Duration atMost, RowSink sink)
            throws InterruptedException {
        try (var memory = newPromqlMemory()) {
            var source =
                    new TqlExecutor(this, session, memory)
                            .source(query, regions(atMost), executor.allocator());
            executor.execute(
                    query,
                    ReadableTables.of(sources.cache(), session.client()),
                    source,
                    informationSchema(session),
                    atMost,
                    sink);
        }
    }

    /// A scan that waited for a leader all the time would be stopped as a slow query.
    DistributedTableSource regions(Duration atMost) {
        return new DistributedTableSource(
                sources.cache(), sources.rpcClient(), clock, atMost, atMost.dividedBy(3));
    }

    /// @param isFinal whether a failed attempt cannot be repeated
    private <T> T repeat(Session session, Attempt<T> attempt, BooleanSupplier isFinal)
            throws InterruptedException {
        return repeat(deadline(session), attempt, isFinal);
    }

    <T> T repeat(long deadline, Attempt<T> attempt, BooleanSupplier isFinal)
            throws InterruptedException {
        var room = Collections.min(List.of(ATTEMPT_TIME_MIN, clock.until(deadline).dividedBy(4)));
        long lastBegin = deadline - room.toNanos();
        boolean refreshed = false;
        int withoutMemory = 0;
        while (true) {
            try {
                return attempt.run(clock.until(deadline));
            } catch (NotLeader | Uncertain e) {
                pause(e, PAUSE, lastBegin, isFinal);
            } catch (Unavailable e) {
                if (e.code() == ErrorCode.WAL_LOST) {
                    throw e; // only an operator can help
                }
                if (e.code() == ErrorCode.OUT_OF_MEMORY && ++withoutMemory == MEMORY_ATTEMPTS_MAX) {
                    throw e;
                }
                pause(e, e.retryAfter(), lastBegin, isFinal);
            } catch (Rejected e) {
                // Another frontend may have created the table or the column a moment ago.
                boolean unknown =
                        e.code() == ErrorCode.TABLE_NOT_FOUND
                                || e.code() == ErrorCode.COLUMN_NOT_FOUND;
                if (refreshed || !unknown) {
                    throw e;
                }
                refreshed = true;
                refresh(e);
            }
        }
    }

    private void refresh(Rejected e) throws InterruptedException {
        try {
            sources.cache().refresh(REFRESH_MAX);
        } catch (TerraneException unanswered) {
            // No metasrv replied: use the tables that this frontend knows.
            e.addSuppressed(unanswered);
            throw e;
        }
    }

    private void pause(TerraneException e, Duration atLeast, long deadline, BooleanSupplier isFinal)
            throws InterruptedException {
        var wait = atLeast.compareTo(PAUSE) > 0 ? atLeast : PAUSE;
        if (isFinal.getAsBoolean() || clock.until(deadline).compareTo(wait) <= 0) {
            throw e;
        }
        InterruptedOutage.sleep(clock, wait, e);
    }
}
