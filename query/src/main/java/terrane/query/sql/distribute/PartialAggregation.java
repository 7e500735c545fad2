package terrane.query.sql.distribute;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Divides a SELECT whose groups have rows on several datanodes: the datanodes compute a part of
/// each aggregate, and the frontend combines the parts.
///
/// Some aggregates of parts are aggregates again, such as the maximum of maxima. Of others DuckDB
/// exports its state, such as the sum and the count of an average, and combines the states exactly
/// as its own threads do.
final class PartialAggregation {
    private static final Set<String> REPEATED =
            Set.of("sum", "min", "max", "bool_and", "bool_or", "bit_and", "bit_or", "bit_xor");

    private static final Set<String> COUNTED = Set.of("count", "count_star");

    /// Their states are small. DuckDB exports no usable state of `count(DISTINCT x)`, and that of
    /// `median` holds every value.
    private static final Set<String> STATES =
            Set.of(
                    "avg",
                    "mean",
                    "stddev",
                    "stddev_samp",
                    "stddev_pop",
                    "variance",
                    "var_samp",
                    "var_pop",
                    "count_if",
                    "countif",
                    "arg_max",
                    "arg_min",
                    "argmax",
                    "argmin",
                    "max_by",
                    "min_by",
                    "arg_max_null",
                    "arg_min_null",
                    "approx_count_distinct");

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final ObjectNode select;
    private final SelectNames names;
    private final FunctionKinds functions;
    private final List<JsonNode> groups;
    private final List<JsonNode> groupKeys;
    private final List<JsonNode> parts = new ArrayList<>();
    private final ObjectNode combined;

    /// @param groups the expressions by which the SELECT groups its rows
    PartialAggregation(
            ObjectNode select, SelectNames names, FunctionKinds functions, List<JsonNode> groups) {
        this.select = select;
        this.names = names;
        this.functions = functions;
        this.groups = groups;
        this.groupKeys = groups.stream().map(names::canonical).toList();
        this.combined = combine();
    }

    /// Selects the groups and the parts of the aggregates.
    ObjectNode onDatanodes() {
        var node = select.deepCopy();
        node.remove(List.of("modifiers", "having", "qualify"));
        var items = node.putArray("select_list");
        for (int i = 0; i < groups.size(); i++) {
            items.add(((ObjectNode) groups.get(i).deepCopy()).put("alias", groupName(i)));
        }
        for (int i = 0; i < parts.size(); i++) {
            items.add(((ObjectNode) parts.get(i).deepCopy()).put("alias", partName(i)));
        }
        var positions = new ArrayList<JsonNode>();
        for (int i = 1; i <= groups.size(); i++) {
            positions.add(SqlNodes.integer(i));
        }
        group(node, positions);
        return node;
    }

    /// @param resultColumns the names of the columns of the SELECT's result
    ObjectNode onFrontend(List<String> resultColumns) {
        var items = combined.path("select_list");
        unless(items.size() == resultColumns.size(), "it selects columns by a pattern");
        for (int i = 0; i < items.size(); i++) {
            ((ObjectNode) items.path(i)).put("alias", resultColumns.get(i));
        }
        return combined;
    }

    private ObjectNode combine() {
        var node = select.deepCopy();
        node.remove("where_clause");
        var from = node.putObject("from_table").put("type", "BASE_TABLE");
        from.put("table_name", DistributedSelect.RESULTS);
        from.putObject("qualified_name")
                .putArray("path")
                .add("temp")
                .add("main")
                .add(DistributedSelect.RESULTS);
        var items = node.putArray("select_list");
        select.path("select_list").forEach(item -> items.add(combine(item)));
        for (String clause : List.of("having", "qualify")) {
            if (select.has(clause)) {
                unless(
                        names.isCertain(select.path(clause)),
                        "its %s clause has a name that means two things".formatted(clause));
                node.set(clause, combine(select.path(clause)));
            }
        }
        for (var modifier : node.path("modifiers")) {
            modifier.path("orders")
                    .forEach(order ->
                            ((ObjectNode) order)
                                    .set("expression", sorted(order.path("expression"))));
            if (modifier.path("distinct_on_targets") instanceof ArrayNode targets) {
                for (int i = 0; i < targets.size(); i++) {
                    targets.set(i, sorted(targets.path(i)));
                }
            }
        }
        group(node, groups.stream().map(group -> combine(group)).toList());
        return node;
    }

    /// A position and `ORDER BY ALL` mean the same as before.
    private JsonNode sorted(JsonNode expression) {
        if (SelectNames.isA(expression, "CONSTANT") || SelectNames.isAll(expression)) {
            return expression;
        }
        var aliased = names.aliased(expression);
        unless(
                aliased.isPresent() || names.isCertain(expression),
                "it sorts by a name that means two things");
        return combine(aliased.orElse(expression));
    }

    private static void group(ObjectNode node, List<JsonNode> expressions) {
        node.remove(List.of("group_expressions", "group_sets"));
        node.put("aggregate_handling", "STANDARD_HANDLING");
        if (!expressions.isEmpty()) {
            var set = NODES.arrayNode();
            for (int i = 0; i < expressions.size(); i++) {
                set.add(i);
            }
            node.putArray("group_expressions").addAll(expressions);
            node.putArray("group_sets").add(set);
        }
    }

    /// Computes an expression from the results of the datanodes.
    private JsonNode combine(JsonNode node) {
        int group = groupKeys.indexOf(names.canonical(node));
        if (group >= 0) {
            return SqlNodes.column(groupName(group));
        }
        if (SelectNames.isAggregate(node, functions)) {
            return combineAggregate(node);
        }
        if (SelectNames.isA(node, "COLUMN_REF")) {
            boolean isAlias = names.column(node).isEmpty();
            unless(isAlias, "it uses a column that it does not group by");
            return combine(names.aliased(node).orElseThrow());
        }
        unless(!SelectNames.isA(node, "STAR"), "it selects columns by a pattern");
        var copy = node.deepCopy();
        switch (copy) {
            case ObjectNode object ->
                    node.properties()
                            .forEach(
                                    field -> object.set(field.getKey(), combine(field.getValue())));
            case ArrayNode array -> {
                for (int i = 0; i < array.size(); i++) {
                    array.set(i, combine(node.path(i)));
                }
            }
            default -> {}
        }
        return copy;
    }

    private JsonNode combineAggregate(JsonNode node) {
        String name = SelectNames.function(node);
        int arguments = node.path("arguments").size();
        boolean isRepeated = REPEATED.contains(name) && arguments == 1;
        boolean isCounted = COUNTED.contains(name);
        boolean isState = STATES.contains(name);
        boolean isSimple = !node.has("distinct") && !node.path("order_bys").has("orders");
        unless(
                isSimple && (isRepeated || isCounted || isState),
                name + " needs the rows of all datanodes");
        var part = (ObjectNode) names.canonical(node);
        if (isState) {
            part.put("export_state", true);
        }
        int known = parts.indexOf(part);
        if (known < 0) {
            known = parts.size();
            parts.add(part);
        }
        var column = SqlNodes.column(partName(known));
        if (isState) {
            return SqlNodes.call("finalize", SqlNodes.call("combine_aggr", column));
        }
        return isCounted
                ? SqlNodes.cast(SqlNodes.call("sum", column), "BIGINT")
                : SqlNodes.call(name, column);
    }

    private static String groupName(int index) {
        return "__group_" + index;
    }

    private static String partName(int index) {
        return "__part_" + index;
    }
}
