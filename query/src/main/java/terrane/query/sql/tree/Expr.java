package terrane.query.sql.tree;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// An expression in the tree of a query. It is a view: a change of it changes the tree.
///
/// The methods that make new expressions leave their arguments as they are, so a rule may put an
/// expression into its own replacement.
public record Expr(ObjectNode node) {
    /// Fields without influence on the type of an expression.
    private static final Set<String> UNTYPED_FIELDS =
            Set.of(
                    "alias",
                    "filter",
                    "filter_expr",
                    "partitions",
                    "start_expr",
                    "end_expr",
                    "query_location",
                    "query_location_length",
                    TreeNotes.TYPE,
                    TreeNotes.SCOPE);

    /// DuckDB's classes of expressions.
    public enum Kind {
        BETWEEN,
        CASE,
        CAST,
        COLLATE,
        COLUMN_REF,
        COMPARISON,
        CONJUNCTION,
        CONSTANT,
        DEFAULT,
        FUNCTION,
        LAMBDA,
        OPERATOR,
        PARAMETER,
        POSITIONAL_REFERENCE,
        STAR,
        SUBQUERY,
        WINDOW
    }

    public static Expr of(JsonNode node) {
        return new Expr((ObjectNode) node);
    }

    /// The outermost expressions in a part of a tree, without those of queries in it.
    static List<Expr> within(JsonNode part) {
        var found = new ArrayList<Expr>();
        collect(part, found);
        return found;
    }

    private static void collect(JsonNode part, List<Expr> found) {
        if (isExpression(part)) {
            found.add(of(part));
        } else if (!part.has("cte_map") && !part.has("class")) {
            part.forEach(child -> collect(child, found));
        }
    }

    private static boolean isExpression(JsonNode node) {
        return node.has("class") && !node.path("class").asString("").equals("TYPE");
    }

    public static Expr call(String function, Expr... arguments) {
        var nodes = Stream.of(arguments).map(Expr::unnamed).toArray(JsonNode[]::new);
        return of(SqlNodes.call(function, nodes));
    }

    public static Expr operator(Expr left, String operator, Expr right) {
        return of(SqlNodes.operator(left.unnamed(), operator, right.unnamed()));
    }

    public static Expr column(List<String> path) {
        return of(SqlNodes.column(path.toArray(String[]::new)));
    }

    public static Expr ofText(String text) {
        return of(SqlNodes.text(text));
    }

    public static Expr ofInteger(long value) {
        return of(SqlNodes.integer(value));
    }

    /// @param digits with a fraction or an exponent
    public static Expr ofNumber(String digits) {
        var node = SqlNodes.text(digits);
        node.withObject("literal").put("kind", "NUMERIC");
        return of(node);
    }

    /// @param type as DuckDB calls it, without parameters
    public Expr cast(String type) {
        return of(SqlNodes.cast(unnamed(), type));
    }

    public Expr tryCast(String type) {
        return of(SqlNodes.cast(unnamed(), type).put("try_cast", true));
    }

    /// A copy without the alias. It shares the operands.
    public ObjectNode unnamed() {
        var copy = node.objectNode().setAll(node);
        copy.remove("alias");
        return copy;
    }

    /// Whether both stand in the same place of the tree.
    public boolean isAt(Expr other) {
        return TreeNotes.isSame(node, other.node);
    }

    /// Puts another expression in the place of this one, under the same alias.
    public void become(Expr other) {
        var fields = other.unnamed();
        node.retain("alias").setAll(fields);
    }

    /// @throws TerraneException.Rejected if DuckDB has a kind that Terrane does not know
    public Kind kind() {
        String name = node.path("class").asString("");
        try {
            return Kind.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "this kind of expression is not supported: %s", name);
        }
    }

    public boolean is(Kind kind) {
        return node.path("class").asString("").equals(kind.name());
    }

    /// @param form such as `COMPARE_IN` or `OPERATOR_COALESCE`
    public boolean isForm(String form) {
        return node.path("type").asString("").equals(form);
    }

    /// Whether it is the constant `NULL`.
    public boolean isNull() {
        return is(Kind.CONSTANT)
                && node.path("literal").path("kind").asString("").startsWith("NULL");
    }

    /// Whether it compares its operands: `=`, `<`, IS DISTINCT FROM, BETWEEN, IN with a list.
    public boolean isComparison() {
        return node.path("type").asString("").startsWith("COMPARE_");
    }

    /// The expressions of which it consists, without those in a subquery.
    public List<Expr> operands() {
        var found = new ArrayList<Expr>();
        node.forEach(child -> collect(child, found));
        return found;
    }

    /// Whether it is of a kind or has an operand that is, however deep.
    public boolean has(Kind kind) {
        return is(kind) || operands().stream().anyMatch(operand -> operand.has(kind));
    }

    /// A copy with other operands, and with only what its type depends on.
    public Expr shape(UnaryOperator<Expr> standIn) {
        var copy = node.objectNode();
        for (var field : node.properties()) {
            // `fill` interpolates over its order, and is refused without one.
            boolean isFrame =
                    is(Kind.WINDOW)
                            && field.getKey().equals("orders")
                            && !function().equals("fill");
            if (!UNTYPED_FIELDS.contains(field.getKey()) && !isFrame) {
                copy.set(field.getKey(), shape(field.getValue(), standIn));
            }
        }
        if (is(Kind.WINDOW)) {
            copy.put("start", "UNBOUNDED_PRECEDING").put("end", "CURRENT_ROW_RANGE");
        }
        return of(copy);
    }

    private static JsonNode shape(JsonNode part, UnaryOperator<Expr> standIn) {
        if (isExpression(part)) {
            var other = standIn.apply(of(part)).node();
            return part.has("alias") ? other.set("alias", part.path("alias")) : other;
        }
        if (part.has("class")) { // a type, whose parameters are no operands
            var type = part.deepCopy();
            SqlNodes.removePositions(type);
            return type;
        }
        if (part instanceof ArrayNode array) {
            var copy = array.arrayNode();
            array.forEach(child -> copy.add(shape(child, standIn)));
            return copy;
        }
        if (part instanceof ObjectNode object) {
            var copy = object.objectNode();
            object.properties().stream()
                    .filter(field -> !field.getKey().startsWith("query_location"))
                    .forEach(field -> copy.set(field.getKey(), shape(field.getValue(), standIn)));
            return copy;
        }
        return part;
    }

    public Optional<String> alias() {
        return Optional.of(node.path("alias").asString("")).filter(alias -> !alias.isEmpty());
    }

    public void nameAs(String alias) {
        node.put("alias", alias);
    }

    /// The parts of the name of a column.
    public List<String> path() {
        return node.path("column_names").valueStream().map(part -> part.asString("")).toList();
    }

    /// The name of a function or operator in lower case; empty for other expressions.
    public String function() {
        return node.path("function_name").asString("").toLowerCase(Locale.ROOT);
    }

    /// What stands before the name of a function: a schema, or the `x` of `x.abs()`.
    public List<String> receiver() {
        var path = SqlNodes.tablePath(node);
        return path.isEmpty() ? path : path.subList(0, path.size() - 1);
    }

    public List<Expr> arguments() {
        return node.path("arguments")
                .valueStream()
                .map(argument -> of(argument.path("expression")))
                .toList();
    }

    /// The `a` of `f(a := 1)`; empty for an argument without a name.
    public List<String> argumentNames() {
        return node.path("arguments")
                .valueStream()
                .map(argument -> argument.path("name").asString(""))
                .toList();
    }

    public boolean hasNamedArgument() {
        return node.path("arguments")
                .valueStream()
                .anyMatch(each -> !each.path("name").asString("").isEmpty());
    }

    public Expr argument(int index) {
        return of(node.path("arguments").path(index).path("expression"));
    }

    /// A call of another function with the same DISTINCT, ORDER BY, FILTER and OVER.
    public Expr withCall(String function, List<Expr> arguments) {
        var copy = unnamed();
        copy.remove(List.of("is_operator", "schema", "catalog", TreeNotes.TYPE));
        SqlNodes.rename(copy, function);
        var list = copy.putArray("arguments");
        arguments.forEach(argument -> list.addObject().set("expression", argument.unnamed()));
        return of(copy);
    }

    /// The same call with other arguments.
    public Expr withArguments(List<Expr> arguments) {
        var copy = withCall(function(), arguments);
        return node.has("is_operator") ? of(copy.node().put("is_operator", true)) : copy;
    }

    /// Whether both call the same function with equal arguments.
    public boolean isSameCall(Expr other) {
        return function().equals(other.function()) && arguments().equals(other.arguments());
    }

    public Expr distinct() {
        return of(unnamed().put("distinct", true));
    }

    public Expr withoutDistinct() {
        return isDistinct() ? of(unnamed().put("distinct", false)) : this;
    }

    public boolean isDistinct() {
        return node.path("distinct").asBoolean(false);
    }

    /// Whether an aggregate has an ORDER BY.
    public boolean isOrdered() {
        return node.path("order_bys").has("orders");
    }

    /// An aggregate with one more key in its ORDER BY.
    public Expr thenOrderedBy(Expr key) {
        var copy = unnamed();
        var order = (ObjectNode) node.path("order_bys").deepCopy();
        order.withArray("orders")
                .addObject()
                .put("type", "ORDER_DEFAULT")
                .put("null_order", "ORDER_DEFAULT")
                .set("expression", key.unnamed());
        return of(copy.set("order_bys", order));
    }

    /// The keys of a window's ORDER BY.
    public List<Expr> windowOrders() {
        return within(node.path("orders"));
    }

    /// The distances of a window's frame, if that is one by RANGE.
    public List<Expr> rangeOffsets() {
        return Stream.of("start", "end")
                .filter(bound -> node.path(bound).asString("").matches("EXPR_.*_RANGE"))
                .map(bound -> of(node.path(bound + "_expr")))
                .toList();
    }

    /// The value of a constant that is text.
    public Optional<String> text() {
        return SqlNodes.text(node);
    }

    /// The digits of a constant that is an integer.
    public Optional<String> digits() {
        var literal = node.path("literal");
        return literal.path("kind").asString("").equals("INTEGER")
                ? Optional.of(literal.path("text").asString(""))
                : Optional.empty();
    }

    /// The digits of a constant that has a fraction or an exponent.
    public Optional<String> decimal() {
        var literal = node.path("literal");
        return literal.path("kind").asString("").equals("NUMERIC")
                ? Optional.of(literal.path("text").asString(""))
                : Optional.empty();
    }

    /// What a cast converts, or what stands before `IN (SELECT …)`.
    public Expr child() {
        return of(node.path("child"));
    }

    /// The name of the type of a cast, as it was written; `list` for a list.
    public String typeName() {
        return node.path("type_expr").path("type_name").asString("");
    }

    /// What it converts if it is a cast to a text of any length; otherwise itself.
    public Expr withoutCastToText() {
        boolean isCast =
                is(Kind.CAST)
                        && typeName().matches("(?i)text|varchar|string")
                        && !node.path("type_expr").has("children");
        return isCast ? child() : this;
    }

    public boolean isTryCast() {
        return node.path("try_cast").asBoolean(false);
    }

    /// The same cast of another value.
    public Expr withChild(Expr child) {
        var copy = unnamed().set("child", child.unnamed());
        copy.remove(TreeNotes.TYPE);
        return of(copy);
    }

    /// The same cast to another type, without parameters.
    public Expr withType(String type) {
        return of(withChild(child()).node().set("type_expr", SqlNodes.type(type)));
    }

    /// The same cast as TRY_CAST.
    public Expr lenient() {
        return of(unnamed().put("try_cast", true));
    }

    /// The `2` of `$2`.
    public int parameterNumber() {
        return Integer.parseInt(node.path("identifier").asString(""));
    }

    /// The values of which a CASE picks one.
    public List<Expr> branches() {
        var results = node.path("case_checks").valueStream().map(each -> each.path("then_expr"));
        return Stream.concat(results, Stream.of(node.path("else_expr"))).map(Expr::of).toList();
    }

    /// Whether it is `lambda x: …`. DuckDB parses JSON's `->` as a lambda too.
    public boolean isLambda() {
        return node.path("syntax_type").asString("").equals("LAMBDA_KEYWORD");
    }

    public List<String> lambdaParameters() {
        var left = of(node.path("lhs"));
        var names = left.is(Kind.COLUMN_REF) ? List.of(left) : left.arguments();
        return names.stream().map(name -> String.join(".", name.path())).toList();
    }

    public Expr lambdaBody() {
        return of(node.path("expr"));
    }

    public Expr withLambdaBody(Expr body) {
        var copy = shape(operand -> of(operand.node().deepCopy())).node();
        SqlNodes.removePositions(copy);
        return of(copy.set("expr", body.unnamed()));
    }

    public QueryNode subquery() {
        return QueryNode.of(node.path("subquery").path("node"));
    }

    /// Whether a subquery is used for its one value, and not by EXISTS or IN.
    public boolean isScalarSubquery() {
        return node.path("subquery_type").asString("").equals("SCALAR");
    }

    /// Whether it compares [#child] with the rows of a subquery: IN, ANY or ALL.
    public boolean isQuantified() {
        return node.path("subquery_type").asString("").equals("ANY");
    }

    /// The number of `#2`, from 1.
    public int position() {
        return node.path("index").asInt(0);
    }

    /// The `t` of `t.*`; empty for `*`.
    public String starRelation() {
        return node.path("relation_name").asString("");
    }

    /// Whether a star stands for all columns as they are, or for all but some.
    public boolean isPlainStar() {
        return is(Kind.STAR)
                && Stream.of("expr", "replace_list", "rename_list", "qualified_exclude_list")
                        .noneMatch(node::has);
    }

    public List<String> starExclusions() {
        return node.path("exclude_list").valueStream().map(name -> name.asString("")).toList();
    }

    /// The expressions in `* REPLACE (…)`.
    public List<Expr> starReplacements() {
        return within(node.path("replace_list"));
    }

    /// What `* REPLACE (…)` has for a column.
    public Optional<Expr> starReplacement(String column) {
        return replaceEntry(column).map(entry -> of(entry.path("value")));
    }

    /// How `* REPLACE (…)` spells a column.
    public Optional<String> starReplacedName(String column) {
        return replaceEntry(column).map(entry -> entry.path("key").asString(""));
    }

    private Optional<JsonNode> replaceEntry(String column) {
        return node.path("replace_list")
                .valueStream()
                .filter(entry -> column.equalsIgnoreCase(entry.path("key").asString("")))
                .findFirst();
    }

    /// Whether it is `*`, with no more than [#starExclusions] and [#starReplacements].
    public boolean isStarOfAll() {
        return is(Kind.STAR)
                && starRelation().isEmpty()
                && Stream.of("expr", "rename_list", "qualified_exclude_list").noneMatch(node::has);
    }

    /// Whether it is `COLUMNS(…)`.
    public boolean isColumnsStar() {
        return is(Kind.STAR) && node.path("columns").asBoolean(false);
    }

    /// Whether two stars are written alike.
    public boolean isSameStar(Expr other) {
        return shape(Expr::shaped).equals(other.shape(Expr::shaped));
    }

    private Expr shaped() {
        return shape(Expr::shaped);
    }
}
