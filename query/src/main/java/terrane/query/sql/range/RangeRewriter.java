package terrane.query.sql.range;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Table;
import terrane.duckdb.DuckSession;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Rewrites a SELECT with RANGE and ALIGN, which [QuerySyntax] has written as a cast and a
/// function:
///
/// ```
/// SELECT ts, host, avg(cpu) RANGE '10s' FILL PREV FROM t ALIGN '5s' BY (host)
/// ```
///
/// There is a row for every fifth second and host that has rows within the ten seconds from there
/// on. FILL adds the rows that are missing between the first and the last one of a host. The
/// rewritten SELECT reads these rows from a [SlotQuery].
public final class RangeRewriter {
    /// The relation that numbers the slots of a row.
    public static final String SHIFTS = "__shifts";

    private final ObjectNode select;
    private final FunctionKinds functions;
    private final ZoneId zone;
    private final JsonNode time;
    private final SlotGrid grid;
    private final boolean isAlignedToNow;
    private final String fill;
    private final List<JsonNode> keys;
    private final SameExpression same;
    private final Map<RangeMark, Duration> ranges = new HashMap<>();
    private final List<SlotQuery.Aggregate> aggregates = new ArrayList<>();

    /// @param table whose time index and tags count
    public RangeRewriter(
            ObjectNode select, Table table, FunctionKinds functions, ZoneId zone, Instant now) {
        this(select, RangeSource.of(table), functions, zone, now);
    }

    /// @param zone in which days begin
    public RangeRewriter(
            ObjectNode select,
            RangeSource source,
            FunctionKinds functions,
            ZoneId zone,
            Instant now) {
        SqlNodes.removePositions(select);
        this.select = select;
        this.functions = functions;
        this.zone = zone;
        this.time = column(source.timeColumn());
        this.same = new SameExpression(select.path("from_table"));
        var align = select.path("group_expressions").path(0);
        var step = RangeDurations.of(RangeDurations.argument(align, 0));
        var cutNow =
                now.minusNanos(
                        now.get(ChronoField.NANO_OF_SECOND)
                                % SlotGrid.tick(source.timeType()).toNanos());
        var to = RangeDurations.argument(align, 1);
        var origin = SlotOrigin.of(to, zone, cutNow);
        this.isAlignedToNow = !origin.equals(SlotOrigin.of(to, zone, cutNow.plusSeconds(1)));
        this.grid = new SlotGrid(step, origin, zone, source.timeType());
        this.fill = SqlNodes.text(RangeDurations.argument(align, 2)).orElse("");
        var by = RangeDurations.argument(align, 3);
        this.keys =
                by.isMissingNode()
                        ? source.tags().stream().map(RangeRewriter::column).toList()
                        : by.path("arguments")
                                .valueStream()
                                .map(argument -> argument.path("expression"))
                                .filter(key -> !SelectNames.isA(key, "CONSTANT"))
                                .toList();
    }

    /// Whether the slots depend on the time that it was given.
    public boolean isAlignedToNow() {
        return isAlignedToNow;
    }

    private static JsonNode column(List<String> names) {
        return SqlNodes.column(names.toArray(String[]::new));
    }

    static TerraneException refused(String reason) {
        return TerraneException.rejected(ErrorCode.INVALID_QUERY, "%s", reason);
    }

    /// @throws TerraneException.Rejected if it is no correct RANGE query
    public void rewrite(DuckSession session) throws InterruptedException {
        for (String clause : List.of("select_list", "having", "qualify", "modifiers")) {
            readRanges(session, select.path(clause));
        }
        select.path("select_list").forEach(item -> replaceItem((ObjectNode) item));
        for (var modifier : select.path("modifiers")) {
            modifier.path("orders").forEach(order -> replaceKey(order.path("expression")));
            modifier.path("distinct_on_targets").forEach(this::replaceKey);
        }
        replaceKey(select.path("having"));
        replaceKey(select.path("qualify"));
        if (aggregates.isEmpty()) {
            throw refused("ALIGN needs an aggregate with RANGE, such as max(x) RANGE '10s'");
        }
        var slots = new SlotQuery(grid, zone, keys, aggregates).build(session, select, time);
        select.remove(List.of("where_clause", "group_expressions", "group_sets"));
        if (select.remove("having") instanceof ObjectNode having) {
            select.set("where_clause", having);
        }
        select.set("from_table", SqlNodes.subquery(slots, "__ranges"));
    }

    private void readRanges(DuckSession session, JsonNode node) throws InterruptedException {
        var mark = RangeMark.of(node).filter(found -> !ranges.containsKey(found));
        if (mark.isPresent()) {
            var query = SqlAst.query(session, "SELECT " + mark.get().duration());
            ranges.put(mark.get(), RangeDurations.of(query.path("select_list").path(0)));
        }
        for (var child : node) {
            readRanges(session, child);
        }
    }

    /// Writes RANGE as an operator, so that the text of an expression can be the name of a column.
    public static void makeReadable(JsonNode node) {
        node.forEach(RangeRewriter::makeReadable);
        var mark = RangeMark.of(node);
        if (mark.isPresent()) {
            var duration = SqlNodes.text(mark.get().duration().replace("'", ""));
            var range = SqlNodes.operator(node.path("child"), "RANGE", duration);
            String fill = mark.get().fill();
            SqlNodes.replace(
                    (ObjectNode) node,
                    fill.isEmpty() ? range : SqlNodes.operator(range, "FILL", SqlNodes.text(fill)));
        }
    }

    private void replaceItem(ObjectNode item) {
        if (SelectNames.isA(item, "STAR")) {
            throw refused("a query with ALIGN names its columns, instead of selecting *");
        }
        var names = item.path("column_names");
        String name = names.path(names.size() - 1).asString("");
        var output = output(item, Optional.empty());
        if (!name.isEmpty() && !item.has("alias")) {
            item.put("alias", name);
        }
        SqlNodes.replace(item, output);
    }

    /// Rewrites an expression behind ALIGN. A name alone means a column of the result first.
    private void replaceKey(JsonNode key) {
        var names = key.path("column_names");
        boolean isAlias =
                names.size() == 1
                        && select.path("select_list")
                                .valueStream()
                                .map(item -> item.path("alias").asString(""))
                                .anyMatch(names.path(0).asString("")::equalsIgnoreCase);
        if (key instanceof ObjectNode object && !isAlias) {
            SqlNodes.replace(object, output(key, Optional.empty()));
        }
    }

    /// An expression over the result of the aggregates.
    ///
    /// @param range that holds for the aggregates in the expression
    private JsonNode output(JsonNode node, Optional<RangeMark> range) {
        var mark = RangeMark.of(node);
        if (mark.isPresent()) {
            var child = node.path("child");
            if (range.isPresent() || !SelectNames.hasAggregate(child, functions)) {
                throw refused("RANGE stands behind an aggregate function, and not within another");
            }
            return output(child, mark);
        }
        if (SelectNames.isAggregate(node, functions)) {
            return aggregate(
                    node,
                    range.orElseThrow(() ->
                            refused("in a query with ALIGN each aggregate needs a RANGE '…'")));
        }
        for (int i = 0; i < keys.size(); i++) {
            if (same.test(keys.get(i), node)) {
                return SqlNodes.column(SlotQuery.key(i));
            }
        }
        if (same.test(time, node)) {
            return SqlNodes.column(SlotQuery.SLOT);
        }
        if (range.isPresent() && SelectNames.isA(node, "WINDOW")) {
            throw refused("RANGE and window functions cannot be combined");
        }
        var copy = node.deepCopy();
        if (copy instanceof ObjectNode object) {
            node.properties().stream()
                    .filter(field -> !field.getKey().equals("subquery")) // it has its own rows
                    .forEach(field -> object.set(field.getKey(), output(field.getValue(), range)));
        } else if (copy instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, output(node.path(i), range));
            }
        }
        return copy;
    }

    private JsonNode aggregate(JsonNode node, RangeMark mark) {
        if (RangeMark.isWithin(node)) {
            throw refused("an aggregate with RANGE cannot stand within another aggregate");
        }
        var call = node.deepCopy();
        ((ObjectNode) call).remove("alias");
        var aggregate =
                new SlotQuery.Aggregate(
                        call,
                        Objects.requireNonNull(ranges.get(mark)),
                        new SlotFill(mark.fill().isEmpty() ? fill : mark.fill()));
        if (!aggregates.contains(aggregate)) {
            aggregates.add(aggregate);
        }
        return SqlNodes.column(SlotQuery.value(aggregates.indexOf(aggregate)));
    }
}
