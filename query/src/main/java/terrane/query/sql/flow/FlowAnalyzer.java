package terrane.query.sql.flow;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.query.execute.ArrowLoad;
import terrane.query.execute.SelectSession;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the keys and the time window in the tree of a flow's query.
public final class FlowAnalyzer {
    private static final Set<String> CLOCKS =
            Set.of(
                    "now",
                    "today",
                    "current_timestamp",
                    "current_date",
                    "get_current_timestamp",
                    "localtimestamp");

    private final SelectSession session;
    private final ObjectNode select;
    private final List<Table> sources;
    private final Table source;
    private final FunctionKinds functions;

    /// Whether FROM names the source, and nothing else.
    private final boolean isPlain;

    private final SelectNames names;

    public FlowAnalyzer(
            SelectSession session,
            CatalogObject.Query query,
            List<Table> sources,
            FunctionKinds functions)
            throws InterruptedException {
        if (sources.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_QUERY, "a flow reads a table; name one in FROM");
        }
        this.session = session;
        this.sources = sources;
        this.source = sources.getFirst();
        this.functions = functions;
        select = SqlAst.query(session, QuerySyntax.toDuck(query.sql()));
        SqlNodes.removePositions(select);
        var from = select.path("from_table");
        var path = SqlNodes.tablePath(from);
        isPlain =
                !path.isEmpty()
                        && select.path("cte_map").path("map").isEmpty()
                        && !from.has("column_name_alias")
                        && TableReference.tableName(path, query.schema()).equals(source.name());
        if (isPlain) {
            ((ObjectNode) from).put("alias", from.path("alias").asString(path.getLast()));
            var items =
                    select.path("select_list")
                            .valueStream()
                            .flatMap(item -> expand(item, source))
                            .toList();
            select.putArray("select_list").addAll(items);
        }
        names = new SelectNames(select, source);
    }

    /// Replaces a `*` that has only its class and type.
    private static Stream<JsonNode> expand(JsonNode item, Table table) {
        return SelectNames.isA(item, "STAR") && item.size() == 2
                ? table.schema().columns().stream().map(column -> SqlNodes.column(column.name()))
                : Stream.of(item);
    }

    /// @param found as DuckDB describes them
    public FlowQuery analyze(List<Column> found) throws InterruptedException {
        var list = select.path("select_list");
        boolean hasItems = list.size() == found.size();
        var items =
                hasItems
                        ? list.valueStream().toList()
                        : found.stream()
                                .<JsonNode>map(column -> SqlNodes.column(column.name()))
                                .toList();
        var keys = keys(items).map(names::canonical).toList();
        IntPredicate isKey = i -> keys.contains(names.canonical(items.get(i)));
        var time =
                IntStream.range(0, items.size())
                        .filter(i ->
                                found.get(i).type().isTimestamp()
                                        && (isKey.test(i) || width(items.get(i)).isPresent()))
                        .findFirst()
                        .orElse(-1);
        var width = time < 0 ? Optional.<JsonNode>empty() : width(items.get(time));
        var columns = new ArrayList<Column>();
        for (int i = 0; i < items.size(); i++) {
            var item = items.get(i);
            boolean isNamed = item.has("alias") || SelectNames.isA(item, "COLUMN_REF");
            var name = heading(item).filter(_ -> !isNamed).orElse(found.get(i).name());
            var type =
                    i == time && width.isPresent()
                            ? source.schema().timeIndex().type()
                            : found.get(i).type();
            var semantic =
                    i == time
                            ? Column.Semantic.TIMESTAMP
                            : isKey.test(i) ? Column.Semantic.TAG : Column.Semantic.FIELD;
            columns.add(new Column(i + 1, name, type, semantic, i != time));
        }
        return new FlowQuery(
                columns,
                sources,
                hasItems && width.isPresent() && isDivisible()
                        ? Optional.of(window(time, width.get()))
                        : Optional.empty());
    }

    private Stream<JsonNode> keys(List<JsonNode> items) {
        if (select.path("modifiers").valueStream().anyMatch(FlowAnalyzer::isDistinct)) {
            return items.stream().filter(item -> !SelectNames.hasAggregate(item, functions));
        }
        try {
            var groups = names.groups(select, functions);
            if (!groups.isEmpty() && !isAligned()) {
                return groups.stream();
            }
        } catch (OtherQueryException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_QUERY, "the query cannot be a flow: " + e.reason(), e);
        }
        return sources.stream()
                .flatMap(table -> table.schema().tags().stream())
                .map(tag -> SqlNodes.column(tag.name()));
    }

    private boolean isAligned() {
        return SelectNames.function(select.path("group_expressions").path(0))
                .equals(QuerySyntax.ALIGN);
    }

    private static boolean isDistinct(JsonNode modifier) {
        return modifier.path("type").asString("").equals("DISTINCT_MODIFIER")
                && !modifier.has("distinct_on_targets");
    }

    /// GreptimeDB's name for calls on columns, such as `sum(cpu.usage)`.
    private Optional<String> heading(JsonNode node) {
        if (!SelectNames.isA(node, "FUNCTION")
                || node.has("is_operator")
                || node.has("distinct")
                || node.has("filter")) {
            return names.column(node).map(column -> source.name().table() + "." + column);
        }
        var function = SelectNames.function(node);
        if (function.equals("count_star")) {
            return Optional.of("count(*)");
        }
        return node.path("arguments").size() == 1
                ? heading(argument(node, 0)).map(inner -> function + "(" + inner + ")")
                : Optional.empty();
    }

    private static JsonNode argument(JsonNode call, int number) {
        return call.path("arguments").path(number).path("expression");
    }

    /// The length of the windows into which an expression cuts the time index.
    private Optional<JsonNode> width(JsonNode item) {
        if (isTime(item)) {
            return Optional.of(SqlNodes.text("1 second"));
        }
        if (!isTime(argument(item, 1))
                || item.findValues("column_names").size() != 1
                || has(item, FlowAnalyzer::isClock)) {
            return Optional.empty();
        }
        return switch (SelectNames.function(item)) {
            case "date_bin", "time_bucket" -> Optional.of(argument(item, 0));
            case "date_trunc" ->
                    SqlNodes.text(argument(item, 0)).map(unit -> SqlNodes.text("1 " + unit));
            default -> Optional.empty();
        };
    }

    private boolean isTime(JsonNode node) {
        var type = TableReference.lower(node.path("type_expr").path("type_name").asString(""));
        return names.column(type.startsWith("timestamp") ? node.path("child") : node)
                .filter(source.schema().timeIndex().name()::equalsIgnoreCase)
                .isPresent();
    }

    /// Whether the rows of one window depend neither on other windows nor on the clock.
    private boolean isDivisible() {
        return isPlain
                && !isAligned()
                && select.path("group_sets").size() <= 1
                && select.path("modifiers")
                        .valueStream()
                        .allMatch(each -> isDistinct(each) || each.has("orders"))
                && !has(
                        select,
                        node ->
                                SelectNames.isA(node, "WINDOW")
                                        || SelectNames.isA(node, "SUBQUERY")
                                        || node.has("sample"))
                && !has(select.path("where_clause"), FlowAnalyzer::isClock)
                && !has(select.path("having"), FlowAnalyzer::isClock);
    }

    private static boolean isClock(JsonNode node) {
        return CLOCKS.contains(SelectNames.function(node))
                || CLOCKS.contains(
                        TableReference.lower(node.path("column_names").path(0).asString("")));
    }

    private static boolean has(JsonNode node, Predicate<JsonNode> test) {
        return test.test(node) || node.valueStream().anyMatch(child -> has(child, test));
    }

    private FlowQuery.Window window(int column, JsonNode width) throws InterruptedException {
        var time = ArrowLoad.quoted(source.schema().timeIndex().name());
        // With the table's name, because the window may be named like the time index.
        var stored =
                ArrowLoad.quoted(select.path("from_table").path("alias").asString("")) + "." + time;
        var template =
                SqlAst.query(
                        session,
                        "SELECT 1 FROM (SELECT make_timestamp($1) AS %s) WHERE %s >= $1 AND %s < $2"
                                .formatted(time, stored, stored));
        var begin =
                SqlNodes.cast(
                        names.canonical(select.path("select_list").path(column)), "TIMESTAMP");
        var end = SqlNodes.operator(begin, "+", SqlNodes.cast(width, "INTERVAL"));
        var bounds =
                SqlNodes.select(
                        List.of(SqlNodes.call("epoch_us", begin), SqlNodes.call("epoch_us", end)),
                        template.path("from_table"));
        var conditions =
                Stream.of(template, select)
                        .map(each -> each.path("where_clause"))
                        .filter(JsonNode::isObject)
                        .toList();
        select.set("where_clause", SqlNodes.and(conditions));
        return new FlowQuery.Window(
                column,
                SqlAst.print(session, SqlNodes.statement(bounds)),
                SqlAst.print(session, SqlNodes.statement(select)));
    }
}
