package terrane.frontend.read.plan;

import terrane.core.scan.RowRequest.Selection;
import terrane.core.table.ColumnType;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.read.plan.QueryPlan.Method;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.query.plan.AggregateQuery;
import terrane.query.plan.KeysetSearch;
import terrane.query.plan.RowQuery;
import terrane.query.sql.parse.Statement.Select;
import terrane.query.sql.simple.QueryScope;
import terrane.query.sql.simple.SimpleSelectParser;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Plans `AGGREGATES` and `ROWS`, for the statements that [SimpleSelectParser] knows.
public final class DirectPlanner {
    /// From here on it is faster to count the rows that an OFFSET skips than to sort them.
    public static final int SORTED_OFFSET_MAX = KeysetSearch.SORTED_ROWS_MAX;

    private final CatalogCache cache;
    private final RegionReaders readers;
    private final Clock clock;
    private final boolean hasIntervals;

    /// @param hasIntervals false for a statement that writes what it reads
    public DirectPlanner(
            CatalogCache cache, RegionReaders readers, Clock clock, boolean hasIntervals) {
        this.cache = cache;
        this.readers = readers;
        this.clock = clock;
        this.hasIntervals = hasIntervals;
    }

    public Optional<QueryPlan> plan(Select select, Session session, Map<Method, String> excluded) {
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
            Exclusions.excludeDirectScan(parsed.reason(), excluded);
            return Optional.empty();
        }
        return switch (parsed.query().get()) {
            case AggregateQuery query -> aggregates(query, excluded);
            case RowQuery query -> rows(query, excluded);
        };
    }

    private Optional<QueryPlan> aggregates(AggregateQuery query, Map<Method, String> excluded) {
        var leaders = readers.leaders(query.table(), query.predicates());
        if (leaders.isPresent() && !excluded.containsKey(Method.AGGREGATES)) {
            return Optional.of(new QueryPlan.Aggregates(query, leaders.get()));
        }
        excluded.putIfAbsent(Method.AGGREGATES, Exclusions.NO_LEADER);
        excluded.putIfAbsent(Method.ROWS, "it has aggregates");
        return Optional.empty();
    }

    private Optional<QueryPlan> rows(RowQuery query, Map<Method, String> excluded) {
        excluded.putIfAbsent(Method.AGGREGATES, "it has no aggregates");
        if (excluded.containsKey(Method.ROWS)) {
            return Optional.empty();
        }
        var leaders = readers.leaders(query.table(), query.predicates());
        int count = leaders.map(List::size).orElse(0);
        boolean isMerged = count > 1 && !(query.request().selection() instanceof Selection.All);
        // A statement could read rows that it has written, and the successors of a region by batch
        // do not know its rows.
        boolean mayAskLate = hasIntervals && !isMerged && !query.table().partitions().isByBatch();
        if (count == 0) {
            excluded.put(Method.ROWS, Exclusions.NO_LEADER);
        } else if (hasIntervals
                && query.offset() > SORTED_OFFSET_MAX
                && query.request().selection() instanceof Selection.ByTime) {
            excluded.put(Method.ROWS, "it would sort all rows that its OFFSET skips");
        } else if (count > QueryPlan.Rows.OPEN_MAX
                && !mayAskLate
                && !QueryPlan.Rows.fetchesFirstRows(query, count)) {
            excluded.put(Method.ROWS, "it reads more than 16 regions");
        } else if (isMerged && !canMerge(query)) {
            excluded.put(Method.ROWS, "a tag by which it is sorted is not of type STRING");
        } else {
            return Optional.of(
                    new QueryPlan.Rows(query, isMerged, mayAskLate, leaders.orElseThrow()));
        }
        return Optional.empty();
    }

    /// Whether the frontend can compare the tags by which the rows are ordered.
    private static boolean canMerge(RowQuery query) {
        return !(query.request().selection() instanceof Selection.Last(var tagIds))
                || tagIds.stream()
                        .map(id -> query.table().schema().column(id).orElseThrow())
                        .allMatch(tag -> tag.type().equals(ColumnType.STRING));
    }
}
