package terrane.query.sql.tree;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/// Makes nodes of the syntax trees that [SqlAst] reads and prints.
public final class SqlNodes {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private SqlNodes() {}

    public static ObjectNode expression(String kind, String type) {
        return NODES.objectNode().put("class", kind).put("type", type);
    }

    /// @param names of the column, perhaps behind that of its table
    public static ObjectNode column(String... names) {
        var node = expression("COLUMN_REF", "COLUMN_REF");
        var parts = node.putArray("column_names");
        for (String name : names) {
            parts.add(name);
        }
        return node;
    }

    public static ObjectNode text(String text) {
        return constant("STRING", text);
    }

    public static ObjectNode integer(long value) {
        return constant("INTEGER", Long.toString(value));
    }

    private static ObjectNode constant(String kind, String text) {
        var node = expression("CONSTANT", "VALUE_CONSTANT");
        node.putObject("literal").put("kind", kind).put("text", text);
        return node;
    }

    /// @return the text of a constant of type text
    public static Optional<String> text(JsonNode node) {
        return node.path("literal").path("kind").asString("").equals("STRING")
                ? Optional.of(node.path("literal").path("text").asString(""))
                : Optional.empty();
    }

    public static ObjectNode call(String function, JsonNode... arguments) {
        var node = expression("FUNCTION", "FUNCTION");
        node.putObject("order_bys").put("type", "ORDER_MODIFIER");
        var list = node.putArray("arguments");
        for (var argument : arguments) {
            list.addObject().set("expression", argument);
        }
        rename(node, function);
        return node;
    }

    public static ObjectNode operator(JsonNode left, String operator, JsonNode right) {
        return call(operator, left, right).put("is_operator", true);
    }

    /// Makes a call one of another function.
    public static void rename(ObjectNode call, String function) {
        call.put("function_name", function);
        call.putObject("qualified_name").putArray("path").add(function);
    }

    /// @param type as DuckDB calls it, without parameters
    public static ObjectNode cast(JsonNode child, String type) {
        var node = expression("CAST", "OPERATOR_CAST");
        node.set("child", child);
        node.set("type_expr", type(type));
        return node;
    }

    public static ObjectNode type(String name) {
        var type = expression("TYPE", "TYPE").put("type_name", name);
        type.putObject("qualified_name").putArray("path").add(name);
        return type;
    }

    public static ObjectNode isLess(JsonNode left, JsonNode right) {
        var node = expression("COMPARISON", "COMPARE_LESSTHAN");
        node.set("left", left);
        node.set("right", right);
        return node;
    }

    public static JsonNode and(List<? extends JsonNode> conditions) {
        return conjunction("CONJUNCTION_AND", conditions);
    }

    public static JsonNode or(List<? extends JsonNode> conditions) {
        return conjunction("CONJUNCTION_OR", conditions);
    }

    private static JsonNode conjunction(String type, List<? extends JsonNode> conditions) {
        if (conditions.size() == 1) {
            return conditions.getFirst();
        }
        var node = expression("CONJUNCTION", type);
        node.putArray("children").addAll(conditions);
        return node;
    }

    public static ObjectNode isNotNull(JsonNode value) {
        var node = expression("OPERATOR", "OPERATOR_IS_NOT_NULL");
        node.putArray("children").add(value);
        return node;
    }

    public static ObjectNode not(JsonNode condition) {
        var node = expression("OPERATOR", "OPERATOR_NOT");
        node.putArray("children").add(condition);
        return node;
    }

    /// `SELECT items FROM relation`.
    public static ObjectNode select(List<? extends JsonNode> items, JsonNode relation) {
        var node = NODES.objectNode().put("type", "SELECT_NODE");
        node.putObject("cte_map");
        node.putArray("select_list").addAll(items);
        node.set("from_table", relation);
        return node.put("aggregate_handling", "STANDARD_HANDLING");
    }

    /// The parts of a table's name.
    public static List<String> tablePath(JsonNode table) {
        return table.path("qualified_name")
                .path("path")
                .valueStream()
                .map(part -> part.asString(""))
                .toList();
    }

    /// The relation of a SELECT that has no FROM.
    public static ObjectNode noRelation() {
        return NODES.objectNode().put("type", "EMPTY");
    }

    public static ObjectNode subquery(JsonNode select, String alias) {
        var node = NODES.objectNode().put("type", "SUBQUERY").put("alias", alias);
        node.putObject("subquery").set("node", select);
        return node;
    }

    public static ObjectNode tableFunction(ObjectNode call) {
        var node = NODES.objectNode().put("type", "TABLE_FUNCTION");
        node.set("function", call);
        return node;
    }

    /// A whole statement.
    public static ObjectNode statement(JsonNode select) {
        var tree = NODES.objectNode().put("error", false);
        tree.putArray("statements").addObject().set("node", select);
        return tree;
    }

    /// Puts another node in the place of one. It keeps the alias.
    public static void replace(ObjectNode node, JsonNode replacement) {
        var alias = node.get("alias");
        var fields = (ObjectNode) replacement.deepCopy();
        node.removeAll();
        node.setAll(fields);
        if (alias != null) {
            node.set("alias", alias);
        }
    }

    /// Makes equal expressions equal, wherever they stand in the text.
    public static void removePositions(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.remove(List.of("query_location", "query_location_length"));
        }
        node.valueStream().forEach(SqlNodes::removePositions);
    }

    /// Gives a SELECT `ORDER BY random() LIMIT count` in the place of its modifiers.
    public static void takeAtRandom(ObjectNode select, long count) {
        var modifiers = select.putArray("modifiers");
        modifiers
                .addObject()
                .put("type", "ORDER_MODIFIER")
                .putArray("orders")
                .addObject()
                .put("type", "ORDER_DEFAULT")
                .put("null_order", "ORDER_DEFAULT")
                .set("expression", call("random"));
        modifiers.addObject().put("type", "LIMIT_MODIFIER").set("limit", integer(count));
    }
}
