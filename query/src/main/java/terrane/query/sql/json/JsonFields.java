package terrane.query.sql.json;

import terrane.query.plan.TableLookup;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Replaces `attrs.items[0].name`, and `json_get` of a column of JSON2, by calls that read the
/// field. DuckDB cannot bind such a name, so this comes before the analysis of types.
///
/// A field has the type of its hint, else the one that its place asks for, else it is text. A value
/// that does not fit is null.
public final class JsonFields {
    private static final Set<String> ARITHMETIC =
            Set.of(
                    "+",
                    "-",
                    "*",
                    "/",
                    "%",
                    "abs",
                    "avg",
                    "ceil",
                    "exp",
                    "floor",
                    "ln",
                    "log",
                    "median",
                    "pow",
                    "power",
                    "round",
                    "sqrt",
                    "stddev",
                    "stddev_pop",
                    "stddev_samp",
                    "sum",
                    "var_pop",
                    "var_samp",
                    "approx_percentile_cont",
                    "quantile_cont");

    private static final Pattern NUMBER_TYPE =
            Pattern.compile(
                    "U?(TINY|SMALL|BIG|HUGE)?INT(EGER|[0-9]*)|FLOAT[0-9]*|DOUBLE|DECIMAL|REAL");

    /// An integer with more digits may not be a double.
    private static final int EXACT_DIGITS = 15;

    private final JsonColumns columns;
    private boolean isChanged;

    /// @param keys empty if the path has more than keys
    private record Field(List<String> column, String path, List<String> keys, String written) {
        Field then(String key) {
            var longer =
                    keys.isEmpty() && !path.equals("$")
                            ? keys
                            : Stream.concat(keys.stream(), Stream.of(key)).toList();
            String quoted = key.replace("\\", "\\\\").replace("\"", "\\\"");
            return new Field(column, path + ".\"" + quoted + "\"", longer, written + "." + key);
        }

        Field at(String index) {
            return new Field(
                    column, path + "[" + index + "]", List.of(), written + "[" + index + "]");
        }

        JsonNode read(String function) {
            return SqlNodes.call(
                    function, SqlNodes.column(column.toArray(String[]::new)), SqlNodes.text(path));
        }
    }

    private JsonFields(JsonColumns columns) {
        this.columns = columns;
    }

    /// Changes the tree.
    ///
    /// @return whether it had such a field
    public static boolean rewrite(JsonNode tree, TableLookup tables, String schema) {
        var fields = new JsonFields(new JsonColumns(tree, tables, schema));
        if (!fields.columns.isEmpty()) {
            fields.visit(tree, "");
        }
        return fields.isChanged;
    }

    /// @param wanted the type that the place of the node asks for, or nothing
    private void visit(JsonNode node, String wanted) {
        if (!(node instanceof ObjectNode object)) {
            node.forEach(child -> visit(child, wanted));
            return;
        }
        var field = field(object);
        if (field.isPresent()) {
            isChanged = true;
            SqlNodes.replace(object, typed(field.get(), hint(field.get()).orElse(wanted)));
            return;
        }
        for (var item : object.path("select_list")) {
            field(item)
                    .filter(_ -> !item.has("alias"))
                    .ifPresent(named -> ((ObjectNode) item).put("alias", named.written()));
        }
        if (!cast(object)) {
            String inner =
                    object.has("class") ? typeOfOperands(object) : object.size() == 1 ? wanted : "";
            object.properties()
                    .forEach(each -> visit(each.getValue(), typeAt(each.getKey(), inner)));
        }
    }

    /// The type that a part of a node must have.
    private static String typeAt(String key, String ofOperands) {
        return switch (key) {
            case "where_clause", "having", "when_expr", "condition", "filter", "filter_expr" ->
                    "BOOLEAN";
            case "order_bys", "orders", "partitions" -> "";
            default -> ofOperands;
        };
    }

    /// @return whether the node was the cast of a field
    private boolean cast(ObjectNode node) {
        boolean isArrow = SelectNames.function(node).equals("arrow_cast");
        var value = isArrow ? argument(node, 0) : node.path("child");
        var field =
                isArrow || SelectNames.isA(node, "CAST") ? field(value) : Optional.<Field>empty();
        if (field.isEmpty()) {
            return false;
        }
        String type =
                SqlNodes.text(argument(node, 1))
                        .orElse(node.path("type_expr").path("type_name").asString(""))
                        .toUpperCase(Locale.ROOT);
        isChanged = true;
        var source = hint(field.get()).map(hint -> typed(field.get(), hint));
        SqlNodes.replace(
                (ObjectNode) value, source.orElseGet(() -> castable(field.get(), type, isArrow)));
        if (!isArrow) {
            node.put("try_cast", true);
        }
        return true;
    }

    /// @param isStrict whether the cast fails for text that is no number
    private static JsonNode castable(Field field, String type, boolean isStrict) {
        if (!NUMBER_TYPE.matcher(type).matches()) {
            return typed(field, type.startsWith("BOOL") ? "BOOLEAN" : "");
        }
        var numeral =
                type.contains("INT")
                        ? SqlNodes.call("__without_fraction", numeral(field))
                        : numeral(field);
        String widest = type.contains("INT") ? "HUGEINT" : "DOUBLE";
        return isStrict ? SqlNodes.cast(numeral, widest).put("try_cast", true) : numeral;
    }

    private static JsonNode numeral(Field field) {
        return SqlNodes.call("__json_numeral", field.read("json_field"));
    }

    private static JsonNode typed(Field field, String type) {
        return switch (type) {
            case "", "VARCHAR" -> field.read("json_field");
            case "BOOLEAN" -> field.read("__json_truth");
            default -> SqlNodes.cast(numeral(field), type).put("try_cast", true);
        };
    }

    private Optional<String> hint(Field field) {
        var kinds =
                columns.shapes(field.column()).stream()
                        .map(shape -> shape.flatMap(each -> each.kindOf(field.keys())))
                        .distinct()
                        .toList();
        return kinds.size() == 1 ? kinds.getFirst().map(Enum::name) : Optional.empty();
    }

    private static String typeOfOperands(JsonNode node) {
        String type = node.path("type").asString("");
        if (type.startsWith("CONJUNCTION") || type.equals("OPERATOR_NOT")) {
            return "BOOLEAN";
        }
        if (ARITHMETIC.contains(node.path("function_name").asString("").toLowerCase(Locale.ROOT))) {
            return "DOUBLE";
        }
        if (!type.startsWith("COMPARE") && !type.equals("OPERATOR_COALESCE")) {
            return "";
        }
        return Stream.concat(node.valueStream(), node.path("children").valueStream())
                .map(operand -> typeOfConstant(operand.path("literal")))
                .max(String::compareTo)
                .orElse("");
    }

    private static String typeOfConstant(JsonNode literal) {
        return switch (literal.path("kind").asString("")) {
            case "BOOLEAN" -> "BOOLEAN";
            case "NUMERIC" -> "DOUBLE";
            case "INTEGER" ->
                    literal.path("text").asString("").length() > EXACT_DIGITS
                            ? "HUGEINT"
                            : "DOUBLE";
            default -> "";
        };
    }

    private static JsonNode argument(JsonNode call, int position) {
        return call.path("arguments").path(position).path("expression");
    }

    /// Empty unless the node is a path into a column.
    private Optional<Field> field(JsonNode node) {
        if (SelectNames.function(node).equals("json_get")) {
            return start(argument(node, 0))
                    .filter(whole -> whole.path().equals("$") && isJson2(whole))
                    .flatMap(whole ->
                            SqlNodes.text(argument(node, 1)).flatMap(path -> walk(whole, path)));
        }
        var step = node.path("children").path(1);
        return switch (node.path("type").asString("")) {
            case "COLUMN_REF" -> start(node).filter(found -> !found.path().equals("$"));
            case "STRUCT_EXTRACT", "ARRAY_EXTRACT" ->
                    field(node.path("children").path(0)).flatMap(parent -> step(parent, step));
            default -> Optional.empty();
        };
    }

    private boolean isJson2(Field field) {
        return columns.shapes(field.column()).stream().allMatch(Optional::isPresent);
    }

    private static Optional<Field> step(Field parent, JsonNode step) {
        var literal = step.path("literal");
        return literal.path("kind").asString("").equals("INTEGER")
                ? Optional.of(parent.at(literal.path("text").asString("")))
                : SqlNodes.text(step).map(parent::then);
    }

    private static Optional<Field> walk(Field whole, String path) {
        if (!path.matches("\\w+(\\.\\w+)*+")) {
            return Optional.of(
                    new Field(whole.column(), path, List.of(), whole.written() + "." + path));
        }
        var field = whole;
        for (String key : path.split("\\.", -1)) {
            field = field.then(key);
        }
        return Optional.of(field);
    }

    /// The column of a name, with the keys behind it.
    private Optional<Field> start(JsonNode reference) {
        var names = new ArrayList<String>();
        reference.path("column_names").forEach(name -> names.add(name.asString()));
        int at = names.isEmpty() ? -1 : columns.position(names);
        if (at < 0) {
            return Optional.empty();
        }
        var field = new Field(List.copyOf(names.subList(0, at + 1)), "$", List.of(), names.get(at));
        for (String key : names.subList(at + 1, names.size())) {
            field = field.then(key);
        }
        return Optional.of(field);
    }
}
