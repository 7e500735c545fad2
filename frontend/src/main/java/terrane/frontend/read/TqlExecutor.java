package terrane.frontend.read;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.jspecify.annotations.Nullable;

import terrane.core.FormatLevel;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.core.time.IsoTimeParser;
import terrane.frontend.session.Session;
import terrane.query.execute.Chunk;
import terrane.query.execute.ChunkStream;
import terrane.query.execute.TableSource;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TqlRelation;
import terrane.query.promql.Evaluator;
import terrane.query.promql.Fragment;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.MetricStore;
import terrane.query.promql.PromExpr;
import terrane.query.promql.PromValues;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;
import terrane.query.promql.StepSeries;
import terrane.query.promql.Steps;
import terrane.query.promql.parse.PromParser;
import terrane.query.result.CollectedRows;
import terrane.query.result.QueryResult;
import terrane.query.result.ResultVectors;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.query.sql.parse.TqlQuery;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Evaluates the PromQL in a statement of SQL.
public record TqlExecutor(SelectRunner selects, Session session, QueryMemory memory) {
    private static final int CHUNK_ROWS = 32_768;

    private static final Pattern CLOCK = Pattern.compile("(?i)\\b(now|current_timestamp)\\b");

    /// An interval without months, as a result has it.
    private static final Pattern INTERVAL = Pattern.compile("P(-?[0-9]+)D (PT.+)");

    /// @param text the value at every step, if the expression is a string
    private record Result(Steps steps, List<StepSeries> series, Optional<String> text) {}

    /// Evaluates the TQL of a plan, before the plan takes one of DuckDB's sessions.
    ///
    /// @param stored has the tables
    TableSource source(SelectPlan plan, TableSource stored, BufferAllocator allocator)
            throws InterruptedException {
        var bounds = new HashMap<TqlRelation, QueryResult>();
        for (var scan : plan.tql()) {
            bounds.put(scan.source(), bounds(scan.source().query()));
        }
        var results = selects.inTurn(memory, session, () -> evaluate(plan, bounds));
        return new TableSource() {
            @Override
            public ChunkStream scan(Table table, ScanRequest spec) throws InterruptedException {
                return stored.scan(table, spec);
            }

            @Override
            public ChunkStream rows(TqlRelation tql) {
                return new ResultChunks(
                        Objects.requireNonNull(results.get(tql)), tql.columns(), allocator);
            }
        };
    }

    private Map<TqlRelation, Result> evaluate(SelectPlan plan, Map<TqlRelation, QueryResult> bounds)
            throws InterruptedException {
        var results = new HashMap<TqlRelation, Result>();
        for (var scan : plan.tql()) {
            var tql = scan.source();
            var own = Objects.requireNonNull(bounds.get(tql));
            results.put(tql, evaluate(tql.query(), own, selects.metrics(session)));
        }
        return results;
    }

    private QueryResult bounds(TqlQuery query) throws InterruptedException {
        var rows = new CollectedRows();
        selects.run(
                (Statement.Select)
                        StatementParser.parse("SELECT " + query.bounds(), session.schema())
                                .getFirst(),
                session,
                rows);
        return rows.result();
    }

    private Result evaluate(TqlQuery query, QueryResult bounds, MetricStore store)
            throws InterruptedException {
        int count = bounds.columns().size();
        if (count < 3 || count > 4 || bounds.rows().size() != 1) {
            throw PromValues.invalid(
                    "TQL takes start, end, step and maybe a lookback, as in TQL EVAL (now() -"
                            + " INTERVAL '1h', now(), '1m') up");
        }
        var times = new TimeRange(millis(bounds, 0), millis(bounds, 1));
        long step = millis(bounds, 2);
        if (CLOCK.matcher(query.bounds()).find()) {
            times = onSeconds(times, step);
        }
        var steps = Steps.of(times.from(), times.to(), step);
        var evaluator =
                new Evaluator(
                        store,
                        steps,
                        count == 4 ? millis(bounds, 3) : Evaluator.LOOKBACK_MILLIS,
                        memory,
                        /* prefersLastLabels= */ true);
        var expression = PromParser.parse(query.promql(), times, steps.interval());
        return expression instanceof PromExpr.Text(var text)
                ? new Result(steps, evaluator.evaluate(new PromExpr.Constant(0)), Optional.of(text))
                : new Result(steps, evaluator.evaluate(expression), Optional.empty());
    }

    /// Moves steps that the clock has put between two seconds to the next one. The one before would
    /// miss the latest samples.
    private static TimeRange onSeconds(TimeRange times, long stepMillis) {
        long shift = Math.floorMod(-times.from(), 1_000);
        return stepMillis % 1_000 == 0 && (times.to() - times.from()) % 1_000 == 0
                ? new TimeRange(times.from() + shift, times.to() + shift)
                : times;
    }

    /// A number counts seconds. As a start or an end, an interval counts from 1970.
    private long millis(QueryResult bounds, int column) {
        var cell = bounds.rows().getFirst().get(column);
        var type = ColumnType.ofLabel(bounds.columns().get(column).type());
        if (type.filter(ColumnType::isTimestamp).isPresent() && cell instanceof Long time) {
            return type.get().instant(time).toEpochMilli();
        }
        var text =
                type.equals(Optional.of(ColumnType.DATE)) && cell instanceof Number days
                        ? LocalDate.ofEpochDay(days.longValue()).toString()
                        : String.valueOf(cell);
        var interval = INTERVAL.matcher(text);
        if (interval.matches()) {
            return Duration.parse(interval.group(2))
                    .plusDays(Long.parseLong(interval.group(1)))
                    .toMillis();
        }
        return column >= 2
                ? PromValues.duration(text)
                : IsoTimeParser.parseInstant(text, session.timeZone())
                        .map(Instant::toEpochMilli)
                        .orElseGet(() -> PromValues.time(text));
    }

    /// Shows what each region computes. If analyzed, the regions do so one after the other.
    public QueryResult explain(Statement.ExplainTql statement, Clock clock)
            throws InterruptedException {
        var lines = new ArrayList<List<@Nullable Object>>();
        long began = clock.nanos();
        var store = new ExplainingStore(selects, selects.metrics(session), statement, clock, lines);
        var result = evaluate(statement.query(), bounds(statement.query()), store);
        lines.add(
                List.of(
                        "frontend",
                        statement.query().promql()
                                + figures(
                                        statement, result.series().size(), clock.nanos() - began)));
        return QueryResult.ofStrings(List.of("plan_type", "plan"), lines);
    }

    /// Adds a line for each request to a region.
    private record ExplainingStore(
            SelectRunner selects,
            RegionMetricStore store,
            Statement.ExplainTql statement,
            Clock clock,
            List<List<@Nullable Object>> lines)
            implements MetricStore {
        @Override
        public List<RawSeries> read(
                List<LabelMatcher> matchers, Fragment.Task task, QueryMemory held)
                throws InterruptedException {
            var all = new ArrayList<RawSeries>();
            for (var rounds = store.plan(matchers, task); rounds.hasNext(); ) {
                for (var read : rounds.next()) {
                    long sent = clock.nanos();
                    var series =
                            statement.isAnalyzed() ? store.read(read, held) : List.<RawSeries>of();
                    all.addAll(series);
                    var figures = figures(statement, series.size(), clock.nanos() - sent);
                    lines.add(
                            List.of(describe(read), task.describe() + " of " + matchers + figures));
                }
            }
            return all;
        }

        @Override
        public boolean computes(List<LabelMatcher> matchers, FormatLevel level)
                throws InterruptedException {
            return store.computes(matchers, level);
        }

        @Override
        public boolean computesHistograms(List<LabelMatcher> matchers) throws InterruptedException {
            return store.computesHistograms(matchers);
        }

        @Override
        public boolean isDryRun() {
            return !statement.isAnalyzed();
        }

        private String describe(RegionMetricStore.RegionRead read) throws InterruptedException {
            return "region %s of %s".formatted(read.region(), read.table().table())
                    + selects.describeFollower(read.region()).map(text -> ", " + text).orElse("");
        }
    }

    private static String figures(Statement.ExplainTql statement, int series, long nanos) {
        return statement.isAnalyzed()
                ? String.format(Locale.ROOT, ": series=%d elapsed=%.1fms", series, nanos / 1e6)
                : "";
    }

    /// One row for each sample.
    private static final class ResultChunks implements ChunkStream {
        private final Steps steps;
        private final Optional<String> text;
        private final Iterator<StepSeries> series;
        private final List<Column> columns;
        private final BufferAllocator allocator;

        ResultChunks(Result result, List<Column> columns, BufferAllocator allocator) {
            this.steps = result.steps();
            this.text = result.text();
            this.series = result.series().iterator();
            this.columns = columns;
            this.allocator = allocator;
        }

        @Override
        public Optional<Chunk> next() {
            var rows = new ArrayList<List<@Nullable Object>>();
            while (series.hasNext() && rows.size() < CHUNK_ROWS) {
                var next = series.next();
                IntStream.range(0, steps.count())
                        .filter(next::has)
                        .forEach(step -> rows.add(row(next, step)));
            }
            if (rows.isEmpty()) {
                return Optional.empty();
            }
            var names =
                    columns.stream()
                            .map(column ->
                                    new QueryResult.ResultColumn(
                                            column.name(), column.type().label()))
                            .toList();
            var bytes = new ByteArrayOutputStream();
            try (var root = ResultVectors.of(new QueryResult(names, rows), allocator);
                    var writer = new ArrowStreamWriter(root, null, bytes)) {
                writer.writeBatch();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return Optional.of(new Chunk(rows.size(), bytes.toByteArray()));
        }

        private List<@Nullable Object> row(StepSeries of, int step) {
            var cells = new ArrayList<@Nullable Object>(columns.size());
            for (var column : columns) {
                switch (column.id()) {
                    case TqlColumns.TIME_COLUMN -> cells.add(steps.time(step));
                    case TqlColumns.VALUE_COLUMN ->
                            cells.add(text.isPresent() ? text.get() : value(of, step));
                    default -> {
                        var label = of.labels().value(column.name());
                        cells.add(label.isEmpty() ? null : label);
                    }
                }
            }
            return cells;
        }

        /// A native histogram is no number.
        private static @Nullable Double value(StepSeries series, int step) {
            return series.hasFloat(step) ? series.values()[step] : null;
        }

        @Override
        public void close() { // The series are in the heap.
        }
    }
}
