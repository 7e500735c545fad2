package terrane.frontend.read;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.core.FormatLevel;
import terrane.core.scan.Predicate;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.RegionPruner;
import terrane.frontend.read.AnalyzingRpcClient.AnalyzedRequest;
import terrane.frontend.read.plan.QueryPlan;
import terrane.frontend.read.plan.QueryPlan.Method;
import terrane.frontend.session.Session;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.CutSelect;
import terrane.query.plan.PieceText;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TableScan;
import terrane.query.result.QueryResult;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.result.RowSink;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.parse.Statement.Explain;
import terrane.query.sql.parse.Statement.Select;
import terrane.wire.message.RegionRequest;
import terrane.wire.message.RegionRequest.ReadRequest;
import terrane.wire.message.RegionRequest.RegionStatistics;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Executes EXPLAIN: shows the plan of a query, or runs it and shows what that took.
public final class ExplainExecutor {
    private static final List<ResultColumn> PLAN =
            List.of(new ResultColumn("plan_type", "String"), new ResultColumn("plan", "String"));

    private static final List<ResultColumn> ANALYSIS =
            List.of(
                    new ResultColumn("node", "String"),
                    new ResultColumn("region_id", "UInt64"),
                    new ResultColumn("method", "String"),
                    new ResultColumn("files_read", "Int64"),
                    new ResultColumn("files_skipped", "Int64"),
                    new ResultColumn("rows_read", "Int64"),
                    new ResultColumn("rows_skipped", "Int64"),
                    new ResultColumn("rows_sent", "Int64"),
                    new ResultColumn("bytes_sent", "Int64"),
                    new ResultColumn("planning_ms", "Float64"),
                    new ResultColumn("opening_ms", "Float64"),
                    new ResultColumn("reading_ms", "Float64"),
                    new ResultColumn("sending_ms", "Float64"),
                    new ResultColumn("elapsed_ms", "Float64"),
                    new ResultColumn("notes", "String"),
                    new ResultColumn("storage_requests", "Int64"),
                    new ResultColumn("storage_bytes", "Int64"));

    private final SelectRunner selects;
    private final QueryPlanner planner;
    private final SelectExecutor executor;
    private final SelectRunner.Sources sources;
    private final Clock clock;

    ExplainExecutor(
            SelectRunner selects,
            QueryPlanner planner,
            SelectExecutor executor,
            SelectRunner.Sources sources,
            Clock clock) {
        this.selects = selects;
        this.planner = planner;
        this.executor = executor;
        this.sources = sources;
        this.clock = clock;
    }

    public QueryResult run(Explain statement, Session session) throws InterruptedException {
        return statement.isAnalyzed()
                ? analyze(statement.select(), session)
                : explain(statement.select(), session);
    }

    private QueryResult explain(Select select, Session session) throws InterruptedException {
        var excluded = new EnumMap<Method, String>(Method.class);
        var plan = planner.plan(select, session, excluded, ScanAbility.LOOKUPS);
        var rows = new ArrayList<List<@Nullable Object>>();
        rows.add(List.of("method", plan.method() + ": " + describe(plan.method())));
        excluded.forEach((method, reason) ->
                rows.add(List.of("faster method", method + " is not possible: " + reason)));
        switch (plan) {
            case QueryPlan.Aggregates(var query, _) ->
                    addScan(query.table(), query.times(), query.predicates(), rows);
            case QueryPlan.Rows(var query, _, _, _) ->
                    addScan(query.table(), query.times(), query.predicates(), rows);
            case QueryPlan.Pushdown(var query, _, _) -> addPieces(query, rows);
            case QueryPlan.Intervals(_, var limit) ->
                    addScan(
                            limit.scan().table(),
                            limit.goal().times(),
                            limit.scan().spec().predicates(),
                            rows);
            case QueryPlan.ByKeyset(var query, _) -> addScans(query.scans(), rows);
            case QueryPlan.Stages(var query, _, _) -> addScans(query.scans(), rows);
            case QueryPlan.OnDatanode(var query, _, _) -> addDuckDb(query, session, rows);
            case QueryPlan.Distributed distributed -> {
                var query = distributed.query();
                rows.add(List.of("on each datanode", query.datanodeSql()));
                query.frontendSql().ifPresent(sql -> rows.add(List.of("on the frontend", sql)));
                addDuckDb(distributed.parts().getFirst().select(), session, rows);
            }
            case QueryPlan.OnFrontend(var query) -> addDuckDb(query, session, rows);
        }
        return new QueryResult(PLAN, rows);
    }

    private static String describe(Method method) {
        return switch (method) {
            case AGGREGATES ->
                    "the leader of each region computes groups without DuckDB, and the frontend"
                            + " adds them up";
            case ROWS ->
                    "the leader of each region finds rows without DuckDB, and the frontend passes"
                            + " them on";
            case PUSHDOWN ->
                    "the leader of each region computes pieces without DuckDB, and the frontend"
                            + " runs the rest";
            case INTERVALS ->
                    "the statement runs for one interval of time after the other, until its LIMIT"
                            + " has all rows";
            case KEYSET ->
                    "counts find the sort keys at its OFFSET and LIMIT, and only the rows"
                            + " between them are sorted";
            case STAGES ->
                    "a subquery with a LIMIT, the bounds of time or the percentiles run first, and"
                            + " then the rest with their rows";
            case DATANODE -> "the datanode that leads all regions runs the statement in DuckDB";
            case DISTRIBUTED ->
                    "each datanode runs a statement over its regions in DuckDB, and the frontend"
                            + " combines the results";
            case FRONTEND -> "the frontend fetches rows and runs the statement in DuckDB";
        };
    }

    private void addPieces(CutSelect select, List<List<@Nullable Object>> rows)
            throws InterruptedException {
        for (var piece : select.pieces()) {
            for (int i = 0; i < piece.givens().size(); i++) {
                rows.add(
                        List.of(
                                "constant",
                                "$%d: %s".formatted(i + 1, piece.givens().get(i).query().sql())));
            }
            rows.add(List.of("piece", new PieceText(piece).toString()));
            rows.add(List.of("end of the piece", piece.reason()));
            var spec = piece.request().rows();
            addScan(piece.table(), spec.times(), spec.predicates(), rows);
        }
        select.guess()
                .map(guess ->
                        "the first %d rows of %s"
                                .formatted(guess.shape().count(), guess.relation()))
                .ifPresent(text -> rows.add(List.of("first try", text)));
        for (var shared : select.shared()) {
            rows.add(List.of("shared result", shared.relation() + ": " + shared.query().sql()));
        }
        rows.add(List.of("on the frontend", select.sql()));
    }

    private void addScans(List<TableScan> scans, List<List<@Nullable Object>> rows)
            throws InterruptedException {
        for (var scan : scans) {
            addScan(scan.table(), scan.spec().times(), scan.spec().predicates(), rows);
        }
    }

    private void addDuckDb(SelectPlan select, Session session, List<List<@Nullable Object>> rows)
            throws InterruptedException {
        addScans(select.scans(), rows);
        rows.add(List.of("duckdb plan", executor.explain(select, session.timeout())));
    }

    private void addScan(
            Table table,
            TimeRange times,
            List<Predicate> predicates,
            List<List<@Nullable Object>> rows)
            throws InterruptedException {
        if (!times.equals(TimeRange.ALL)) {
            var type = table.schema().timeIndex().type();
            var from = times.from() == Long.MIN_VALUE ? "" : " from " + time(times.from(), type);
            var to = times.to() == Long.MAX_VALUE ? "" : " to " + time(times.to(), type);
            rows.add(List.of("times", table.name().table() + from + to));
        }
        addRegions(table, predicates, rows);
    }

    /// A bound may be beyond all instants.
    private static Instant time(long value, ColumnType type) {
        long most = type.unitsPerSecond() == 1 ? Instant.MAX.getEpochSecond() / 2 : Long.MAX_VALUE;
        return type.instant(Math.clamp(value, -most, most));
    }

    /// Adds which regions of a table are read, and which are not.
    private void addRegions(
            Table table, List<Predicate> predicates, List<List<@Nullable Object>> rows)
            throws InterruptedException {
        int[] read = new RegionPruner(table).mayHold(predicates);
        for (var region : table.regions()) {
            var name = "%s of %s".formatted(region, table.name().table());
            if (Arrays.binarySearch(read, table.partitions().place(region.number()).orElseThrow())
                    < 0) {
                rows.add(List.of("pruned region", name));
                continue;
            }
            var leader =
                    sources.cache()
                            .leader(region)
                            .flatMap(known -> known.leader())
                            .map(known ->
                                    "datanode %s at %s"
                                            .formatted(known.node().peer(), known.address()))
                            .orElse("no leader at the moment");
            var reader =
                    selects.describeFollower(region)
                            .map(follower -> follower + ", or else the leader: " + leader)
                            .orElse(leader);
            rows.add(List.of("region", name + ": " + reader));
        }
    }

    private QueryResult analyze(Select select, Session session) throws InterruptedException {
        long began = clock.nanos();
        var _ = planner.plan(select, session, new EnumMap<>(Method.class), ScanAbility.LOOKUPS);
        var planning = Duration.ofNanos(clock.nanos() - began);
        var excluded = new EnumMap<Method, String>(Method.class);
        var result = new CountedRows();
        var rows = new ArrayList<List<@Nullable Object>>();
        boolean countsFetches = sources.level().has(FormatLevel.SERIES);
        try (var client = new AnalyzingRpcClient(sources.rpcClient(), countsFetches, clock)) {
            began = clock.nanos();
            var plan = selects.with(client).run(select, session, result, excluded);
            var elapsed = Duration.ofNanos(clock.nanos() - began);
            rows.add(frontend(plan.method(), result, planning, elapsed, excluded));
            for (var request : client.results()) {
                addRequest(request, plan.method(), rows);
            }
        }
        return new QueryResult(ANALYSIS, rows);
    }

    private static List<@Nullable Object> frontend(
            Method method,
            CountedRows result,
            Duration planning,
            Duration elapsed,
            Map<Method, String> excluded) {
        var notes =
                Stream.concat(
                                excluded.entrySet().stream()
                                        .map(each ->
                                                each.getKey()
                                                        + " is not possible: "
                                                        + each.getValue()),
                                result.notes.stream().distinct())
                        .collect(Collectors.joining("; "));
        return Arrays.asList(
                "frontend",
                null,
                method.name(),
                null,
                null,
                null,
                null,
                result.count,
                null,
                millis(planning),
                null,
                null,
                null,
                millis(elapsed),
                notes.isEmpty() ? null : notes,
                null,
                null);
    }

    /// Adds a row for each region. What was measured for all of them together stands in the first.
    ///
    /// @param answered the method that led to the result
    private static void addRequest(
            AnalyzedRequest request, Method answered, List<List<@Nullable Object>> rows) {
        var statistics = request.statistics();
        var shared = Optional.of(request);
        for (RegionStatistics region : statistics.regions()) {
            rows.add(
                    Arrays.asList(
                            request.address().toString(),
                            region.region().value(),
                            method(request.request(), answered).name(),
                            (long) region.filesRead(),
                            (long) region.filesSkipped(),
                            region.rowsRead(),
                            region.rowsSkipped(),
                            shared.map(AnalyzedRequest::rows).orElse(null),
                            shared.map(AnalyzedRequest::bytes).orElse(null),
                            null,
                            shared.map(_ -> millis(statistics.opening())).orElse(null),
                            shared.map(_ -> millis(statistics.reading())).orElse(null),
                            shared.map(_ -> millis(statistics.sending())).orElse(null),
                            shared.map(each -> millis(each.elapsed())).orElse(null),
                            request.note().orElse(null),
                            shared.flatMap(AnalyzedRequest::fetches)
                                    .map(each -> each.requests())
                                    .orElse(null),
                            shared.flatMap(AnalyzedRequest::fetches)
                                    .map(each -> each.bytes())
                                    .orElse(null)));
            shared = Optional.empty();
        }
    }

    private static Method method(ReadRequest request, Method answered) {
        return switch (request) {
            case RegionRequest.Aggregate _ -> Method.AGGREGATES;
            case RegionRequest.Compute _ -> Method.PUSHDOWN;
            case RegionRequest.SelectRows _, RegionRequest.Evaluate _ -> Method.ROWS;
            case RegionRequest.Query _ ->
                    answered == Method.DISTRIBUTED ? answered : Method.DATANODE;
            case RegionRequest.Scan _ -> Method.FRONTEND;
        };
    }

    private static double millis(Duration duration) {
        return duration.toNanos() / 1_000_000.0;
    }

    /// Counts rows and forgets them.
    private static final class CountedRows implements RowSink {
        private final List<String> notes = new ArrayList<>();
        private long count;

        @Override
        public void note(String text) {
            notes.add(text);
        }

        @Override
        public void begin(Schema columns) {
            count = 0;
        }

        @Override
        public void add(VectorSchemaRoot rows) {
            count += rows.getRowCount();
        }

        @Override
        public void add(VectorSchemaRoot rows, DictionaryProvider dictionaries) {
            count += rows.getRowCount();
        }

        @Override
        public void flush() {}

        @Override
        public void end() {}

        @Override
        public boolean hasSent() {
            return false;
        }
    }
}
