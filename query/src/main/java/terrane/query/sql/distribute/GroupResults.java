package terrane.query.sql.distribute;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Makes a SELECT with groups read a table that has their keys and aggregates. Its methods throw
/// [OtherQueryException] if the SELECT needs more than these.
public final class GroupResults {
    private final ObjectNode select;
    private final SelectNames names;
    private final FunctionKinds functions;
    private final List<JsonNode> keys;
    private final UnaryOperator<JsonNode> aggregates;

    /// @param groups the expressions by which the SELECT groups its rows
    /// @param aggregates gives what takes the place of a call
    public GroupResults(
            ObjectNode select,
            SelectNames names,
            FunctionKinds functions,
            List<JsonNode> groups,
            UnaryOperator<JsonNode> aggregates) {
        this.select = select;
        this.names = names;
        this.functions = functions;
        this.keys = groups.stream().map(names::canonical).toList();
        this.aggregates = aggregates;
    }

    /// The column of that table with a key.
    public static String keyName(int index) {
        return "__group_" + index;
    }

    /// The column of that table with an aggregate.
    public static String partName(int index) {
        return "__part_" + index;
    }

    static boolean isOwn(String column) {
        return column.matches("__(group|part)_\\d+");
    }

    /// Copies of some expressions, each with the name of its place.
    public static List<Expr> named(List<JsonNode> values, IntFunction<String> name) {
        return IntStream.range(0, values.size())
                .mapToObj(i ->
                        Expr.of(
                                ((ObjectNode) values.get(i).deepCopy())
                                        .put("alias", name.apply(i))))
                .toList();
    }

    /// The place of a value in a list, to which it is added if it is new.
    public static int place(JsonNode value, List<JsonNode> known) {
        if (!known.contains(value)) {
            known.add(value);
        }
        return known.indexOf(value);
    }

    public List<JsonNode> keyColumns() {
        return IntStream.range(0, keys.size())
                .<JsonNode>mapToObj(i -> SqlNodes.column(keyName(i)))
                .toList();
    }

    /// A copy of the SELECT over that table. It groups by the keys once more.
    ///
    /// @param resultColumns the names of the columns of the SELECT's result
    public QueryNode over(String table, List<String> resultColumns) {
        var node = select.deepCopy();
        node.remove(List.of("where_clause", "sample"));
        node.set("from_table", RelationNode.temporary(table).node());
        var items = select.path("select_list").valueStream().map(this::replace).toList();
        unless(items.size() == resultColumns.size(), "it selects columns by a pattern");
        QueryNode.of(node).replaceItems(named(items, resultColumns::get));
        for (String clause : List.of("having", "qualify")) {
            if (select.has(clause)) {
                unless(
                        names.isCertain(select.path(clause)),
                        "its %s clause has a name that means two things".formatted(clause));
                node.set(clause, replace(select.path(clause)));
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
        group(node, keyColumns());
        return QueryNode.of(node);
    }

    /// A position and `ORDER BY ALL` mean the same as before.
    private JsonNode sorted(JsonNode expression) {
        if (SelectNames.isA(expression, "CONSTANT") || SelectNames.isAll(expression)) {
            return expression;
        }
        var aliased = names.aliased(expression);
        if (aliased.isPresent()) {
            var items = select.path("select_list").valueStream().toList();
            return SqlNodes.integer(1L + items.indexOf(aliased.get()));
        }
        unless(names.isCertain(expression), "it sorts by a name that means two things");
        return replace(expression);
    }

    /// Gives a SELECT another GROUP BY.
    public static void group(ObjectNode node, List<JsonNode> expressions) {
        node.remove(List.of("group_expressions", "group_sets"));
        node.put("aggregate_handling", "STANDARD_HANDLING");
        if (!expressions.isEmpty()) {
            node.putArray("group_expressions").addAll(expressions);
            IntStream.range(0, expressions.size())
                    .forEach(node.putArray("group_sets").addArray()::add);
        }
    }

    private JsonNode replace(JsonNode node) {
        return replace(node, Set.of());
    }

    /// @param parameters of the lambdas around it
    private JsonNode replace(JsonNode node, Set<String> parameters) {
        if (SelectNames.isA(node, "CONSTANT")) {
            return node.deepCopy();
        }
        int key = keys.indexOf(names.canonical(node));
        if (key >= 0) {
            return SqlNodes.column(keyName(key));
        }
        if (SelectNames.isAggregate(node, functions)) {
            return aggregates.apply(names.canonical(node));
        }
        if (SelectNames.isA(node, "COLUMN_REF")) {
            return replaceName(Expr.of(node), parameters);
        }
        unless(!SelectNames.isA(node, "STAR"), "it selects columns by a pattern");
        unless(
                !SelectNames.isA(node, "SUBQUERY")
                        && !SelectNames.isA(node, "POSITIONAL_REFERENCE"),
                "it has a subquery or a position behind its groups");
        var inner =
                SelectNames.isA(node, "LAMBDA") ? within(Expr.of(node), parameters) : parameters;
        var copy = node.deepCopy();
        switch (copy) {
            case ObjectNode object ->
                    node.properties()
                            .forEach(field ->
                                    object.set(field.getKey(), replace(field.getValue(), inner)));
            case ArrayNode array -> {
                for (int i = 0; i < array.size(); i++) {
                    array.set(i, replace(node.path(i), inner));
                }
            }
            default -> {}
        }
        return copy;
    }

    private JsonNode replaceName(Expr name, Set<String> parameters) {
        if (parameters.contains(name.path().getFirst())) {
            return name.node().deepCopy();
        }
        var item = names.aliased(name.node()).filter(_ -> names.column(name.node()).isEmpty());
        unless(
                item.filter(each -> !uses(each, name)).isPresent(),
                "it uses a column that it does not group by");
        return Expr.of(replace(item.orElseThrow())).unnamed();
    }

    private static boolean uses(JsonNode item, Expr name) {
        return item.findParents("column_names").stream()
                .anyMatch(each -> Expr.of(each).path().equals(name.path()));
    }

    private Set<String> within(Expr lambda, Set<String> outer) {
        var all = new HashSet<>(outer);
        for (String name : lambda.isLambda() ? lambda.lambdaParameters() : List.<String>of()) {
            unless(
                    names.column(SqlNodes.column(name)).isEmpty(),
                    "a lambda hides the column " + name);
            all.add(name);
        }
        return all;
    }
}
