package terrane.query.sql.range;

import org.jspecify.annotations.NullMarked;

import terrane.duckdb.DuckSession;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Writes the query that has one row for each slot and series, with the columns [#SLOT], [#key] and
/// [#value]. It joins each row of the source with the slots to which it belongs.
@NullMarked
final class SlotQuery {
    static final String SLOT = "__slot";

    /// One row of the source is joined with so many slots at most.
    private static final long SHIFTS_MAX = 10_000;

    private static final String PART = "__part_";
    private static final String SHIFT = "__shift";

    /// An aggregate function with its RANGE and FILL.
    record Aggregate(JsonNode call, Duration range, SlotFill fill) {}

    private final SlotGrid grid;
    private final ZoneId zone;
    private final List<JsonNode> keys;
    private final List<Aggregate> aggregates;

    /// The user's expressions. The text names them by their numbers, and they join it as trees.
    private final List<JsonNode> parts = new ArrayList<>();

    SlotQuery(SlotGrid grid, ZoneId zone, List<JsonNode> keys, List<Aggregate> aggregates) {
        this.grid = grid;
        this.zone = zone;
        this.keys = keys;
        this.aggregates = aggregates;
    }

    static String key(int index) {
        return "__key_" + index;
    }

    static String value(int index) {
        return "__value_" + index;
    }

    /// @param select has the FROM and the WHERE
    /// @param time the column with the time index
    JsonNode build(DuckSession session, JsonNode select, JsonNode time)
            throws InterruptedException {
        String rows = rows(part(time), select.path("where_clause"));
        boolean isFilled = aggregates.stream().anyMatch(each -> each.fill().addsSlots());
        String sql =
                isFilled
                        ? filled(rows)
                        : "WITH __rows AS (%s) SELECT %s FROM __rows"
                                .formatted(rows, columns(SlotQuery::value));
        var query = SqlAst.query(session, sql);
        insertParts(query, select.path("from_table"));
        return query;
    }

    private String part(JsonNode node) {
        parts.add(node);
        return PART + (parts.size() - 1);
    }

    private void insertParts(JsonNode node, JsonNode from) {
        if (node instanceof ObjectNode object) {
            String name = node.path("column_names").path(0).asString("");
            String function = SelectNames.function(node);
            if (name.startsWith(PART)) {
                SqlNodes.replace(object, numbered(name));
                return;
            }
            if (function.startsWith(PART)) { // an aggregate with a further condition
                var condition = RangeDurations.argument(node, 0);
                insertParts(condition, from);
                SqlNodes.replace(object, numbered(function));
                var own = object.path("filter");
                object.set(
                        "filter",
                        own.isObject() ? SqlNodes.and(List.of(condition, own)) : condition);
                return;
            }
            if (node.path("table_name").asString("").equals("__from")) {
                SqlNodes.replace(object, from);
                return;
            }
        }
        node.forEach(child -> insertParts(child, from));
    }

    private JsonNode numbered(String name) {
        return parts.get(Integer.parseInt(name.substring(PART.length())));
    }

    /// The slots that have rows.
    private String rows(String time, JsonNode where) {
        long longest =
                aggregates.stream().mapToLong(each -> grid.count(each.range())).max().orElse(0);
        long shifts = Math.ceilDiv(longest, grid.step());
        if (shifts > SHIFTS_MAX) {
            throw RangeRewriter.refused(
                    "RANGE is more than %d times as long as ALIGN".formatted(SHIFTS_MAX));
        }
        String shift = shifts == 1 ? "0" : SHIFT;

        var items = new ArrayList<>(List.of(grid.slot(time, shift) + " AS " + SLOT));
        for (int i = 0; i < keys.size(); i++) {
            items.add(part(keys.get(i)) + " AS " + key(i));
        }
        for (int i = 0; i < aggregates.size(); i++) {
            long range = grid.count(aggregates.get(i).range());
            String filter =
                    range < longest ? "(%s)".formatted(grid.isWithin(time, shift, range)) : "";
            items.add(part(aggregates.get(i).call()) + filter + " AS " + value(i));
        }
        return "SELECT %s FROM __from%s WHERE %s%s GROUP BY %s"
                .formatted(
                        String.join(", ", items),
                        shifts == 1
                                ? ""
                                : ", range(0, %d) AS %s(%s)"
                                        .formatted(shifts, RangeRewriter.SHIFTS, SHIFT),
                        where.isMissingNode() ? "" : part(where) + " AND ",
                        longest % grid.step() == 0
                                ? time + " IS NOT NULL"
                                : grid.isWithin(time, shift, longest),
                        list(keys.size() + 1, i -> Integer.toString(i + 1)));
    }

    private static String list(int size, IntFunction<String> item) {
        return IntStream.range(0, size).mapToObj(item).collect(Collectors.joining(", "));
    }

    private String columns(IntFunction<String> values) {
        return "%s AS %s, %s%s"
                .formatted(
                        grid.time(SLOT),
                        SLOT,
                        keyList(),
                        list(aggregates.size(), i -> values.apply(i) + " AS " + value(i)));
    }

    /// The keys, each with a comma behind it.
    private String keyList() {
        return keys.isEmpty() ? "" : list(keys.size(), SlotQuery::key) + ", ";
    }

    /// Adds behind each slot those that are missing up to the next one of its series.
    private String filled(String rows) {
        String series = keys.isEmpty() ? "" : "PARTITION BY " + list(keys.size(), SlotQuery::key);
        String values =
                list(
                        aggregates.size(),
                        i -> "CASE WHEN __each = __slot THEN %1$s END AS %1$s".formatted(value(i)));
        return """
        WITH __rows AS (%s),
        __gaps AS (SELECT *, lead(__slot, 1, __slot + 1) OVER __series AS __next,
          first_value(__slot) OVER __series AS __first
          FROM __rows WINDOW __series AS (%s ORDER BY __slot)),
        __grid AS (SELECT *, unnest(range(__slot, __next, %d)) AS __each FROM __gaps),
        __filled AS (SELECT __each AS __slot, __each - __first AS __elapsed, %s%s FROM __grid)
        SELECT %s FROM __filled\
        """
                .formatted(
                        rows,
                        series,
                        grid.step(),
                        keyList(),
                        values,
                        columns(i -> fill(i, series)));
    }

    private String fill(int index, String series) {
        var aggregate = aggregates.get(index);
        String value =
                switch (SelectNames.function(aggregate.call())) {
                    case "count", "count_star", "approx_count_distinct" ->
                            "coalesce(%s, 0)".formatted(value(index));
                    default -> value(index);
                };
        return aggregate.fill().sql(value, series, "__elapsed", zone);
    }
}
