package terrane.query.sql.flow;

import terrane.core.table.Column;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Turns the expressions of one SELECT into terms, and learns from its conditions.
final class FlowExpressions {
    private static final Set<String> CLOCKS =
            Set.of(
                    "now",
                    "today",
                    "age",
                    "ago",
                    "current_timestamp",
                    "current_date",
                    "current_time",
                    "get_current_timestamp",
                    "get_current_time",
                    "transaction_timestamp",
                    "current_localtimestamp",
                    "localtimestamp",
                    "localtime");
    private static final Set<String> RANDOM =
            Set.of("random", "rand", "uuid", "uuidv4", "uuidv7", "gen_random_uuid");

    /// They make several rows of one.
    private static final Set<String> UNNESTING =
            Set.of("unnest", "unlist", "generate_subscripts", "regexp_split_to_table");

    /// Macros of DuckDB that hide an aggregate.
    private static final Set<String> AGGREGATE_MACROS =
            Set.of(
                    "geomean",
                    "geometric_mean",
                    "wavg",
                    "weighted_avg",
                    "json_group_array",
                    "json_group_object");

    /// Their result is the argument of one of the rows.
    private static final Set<String> CHOOSING =
            Set.of("min", "max", "first", "last", "first_value", "last_value", "any_value");

    /// Their second argument is a time, and a later one never gives an earlier result.
    private static final Set<String> BUCKETING =
            Set.of("date_bin", "time_bucket", "date_trunc", "datetrunc", "timezone");

    private static final Set<String> STRICT =
            Set.of("+", "-", "*", "from_unixtime", "to_timestamp", "epoch", "epoch_ms", "trunc");

    private final FlowShape shape;
    private final TermFacts facts;
    private final FunctionKinds functions;
    private final FlowRelation from;
    private final JsonNode items;
    private final Map<Object, FlowTerm> known = new HashMap<>();
    private final Map<String, FlowTerm> aliased = new HashMap<>();
    private final Set<String> resolving = new HashSet<>();

    /// For each aggregate that returns the value of one row, that value.
    private final Map<FlowTerm, FlowTerm> chosen = new HashMap<>();

    /// @param items of the SELECT, whose aliases expressions may use
    FlowExpressions(FlowShape shape, FunctionKinds functions, FlowRelation from, JsonNode items) {
        this.shape = shape;
        this.facts = shape.facts;
        this.functions = functions;
        this.from = from;
        this.items = items;
    }

    /// The expressions directly within one, or within a clause; none of a subquery.
    private static Stream<JsonNode> parts(JsonNode node) {
        return node.propertyStream()
                .filter(field -> !List.of("subquery", "type_expr").contains(field.getKey()))
                .flatMap(field -> expressions(field.getValue()));
    }

    private static Stream<JsonNode> expressions(JsonNode node) {
        return node.has("class")
                ? Stream.of(node)
                : node.valueStream().flatMap(FlowExpressions::expressions);
    }

    private static boolean has(JsonNode node, Predicate<JsonNode> test) {
        return expressions(node)
                .anyMatch(each -> test.test(each) || parts(each).anyMatch(part -> has(part, test)));
    }

    static boolean hasUnnest(JsonNode node) {
        return has(node, each -> UNNESTING.contains(SelectNames.function(each)));
    }

    static boolean hasClock(JsonNode node) {
        return isClock(node) || node.valueStream().anyMatch(FlowExpressions::hasClock);
    }

    private static boolean isClock(JsonNode node) {
        var name = TableReference.lower(node.path("column_names").path(0).asString(""));
        return CLOCKS.contains(SelectNames.function(node))
                || (CLOCKS.contains(name) && name.matches("current_.*|local.*"));
    }

    boolean hasAggregate(JsonNode node) {
        return has(node, this::isAggregate);
    }

    private boolean isAggregate(JsonNode node) {
        var name = SelectNames.function(node);
        return SelectNames.isA(node, "FUNCTION")
                && (functions.aggregates().contains(name)
                        || CHOOSING.contains(name)
                        || AGGREGATE_MACROS.contains(name));
    }

    Map<FlowTerm, FlowTerm> chosen() {
        return chosen;
    }

    FlowTerm term(JsonNode node) {
        if (SelectNames.isA(node, "COLUMN_REF")) {
            return column(node);
        }
        var arguments = parts(node).map(this::term).toList();
        var name = SelectNames.function(node);
        boolean readsOtherRows =
                SelectNames.isA(node, "WINDOW") || SelectNames.isA(node, "SUBQUERY");
        if (readsOtherRows || RANDOM.contains(name) || UNNESTING.contains(name)) {
            shape.isDivisible &= !readsOtherRows;
            return FlowTerm.unknown(hasClock(node) || hasClock(arguments));
        }
        var key = List.of(outline(node), arguments);
        return known.computeIfAbsent(
                key, _ -> isAggregate(node) ? aggregate(node, arguments) : scalar(node, arguments));
    }

    private static boolean hasClock(List<FlowTerm> terms) {
        return terms.stream().anyMatch(term -> term.hasClock);
    }

    /// An expression without its alias and its arguments.
    private static JsonNode outline(JsonNode node) {
        var copy = (ObjectNode) node.deepCopy();
        parts(copy).toList().forEach(part -> ((ObjectNode) part).removeAll());
        return copy.remove(List.of("alias", "qualified_name"));
    }

    private FlowTerm aggregate(JsonNode node, List<FlowTerm> arguments) {
        var term = FlowTerm.unknown(hasClock(arguments));
        if (CHOOSING.contains(SelectNames.function(node))
                && node.path("arguments").size() == 1
                && !node.has("filter")) {
            chosen.put(term, term(node.path("arguments").path(0).path("expression")));
        }
        return term;
    }

    private FlowTerm scalar(JsonNode node, List<FlowTerm> arguments) {
        var name = SelectNames.function(node);
        boolean isStrict =
                BUCKETING.contains(name)
                        || STRICT.contains(name)
                        || name.startsWith("to_")
                        || isClock(node)
                        || (SelectNames.isA(node, "CAST")
                                && !node.path("try_cast").asBoolean(false))
                        || (SelectNames.isA(node, "CONSTANT") && node.path("literal").has("text"));
        boolean hasClock = isClock(node) || hasClock(arguments);
        var variables = arguments.stream().filter(each -> !each.isConstant()).toList();
        isStrict &= arguments.stream().filter(FlowTerm::isConstant).allMatch(facts::isNotNull);
        var term =
                new FlowTerm(
                        Optional.of(variables), Optional.empty(), window(node), hasClock, isStrict);
        facts.addExpression(term);
        if (node.path("literal").path("kind").asString("").matches("STRING|INTEGER")) {
            facts.addLabel(term, node.path("literal").path("text").asString(""));
        }
        return term;
    }

    private Optional<JsonNode> window(JsonNode node) {
        var copy = (ObjectNode) node.deepCopy();
        copy.remove("alias");
        var type = TableReference.lower(node.path("type_expr").path("type_name").asString(""));
        var time =
                BUCKETING.contains(SelectNames.function(node))
                        ? copy.path("arguments").path(1).path("expression")
                        : copy.path(type.matches("timestamp.*|date|datetime") ? "child" : "");
        if (!(time instanceof ObjectNode place)) {
            return Optional.empty();
        }
        var inner = term(time).window;
        place.removeAll();
        if (inner.isEmpty() || !parts(copy).allMatch(this::isWrittenConstant)) {
            return Optional.empty();
        }
        place.setAll((ObjectNode) inner.get());
        return Optional.of(copy);
    }

    private boolean isWrittenConstant(JsonNode node) {
        return node.findValues("column_names").isEmpty() && term(node).isConstant();
    }

    /// A column of FROM comes before an alias of the SELECT, as in DuckDB.
    private FlowTerm column(JsonNode node) {
        var names = node.path("column_names").valueStream().map(each -> each.asString("")).toList();
        var table = names.size() > 1 ? names.get(names.size() - 2) : "";
        var found =
                from.find(table, names.getLast())
                        .or(() -> names.size() == 1 ? alias(names.getFirst()) : Optional.empty());
        found.ifPresent(shape::use);
        if (found.isEmpty() && isClock(node)) {
            return term(SqlNodes.call(names.getFirst()));
        }
        return found.orElseGet(() -> known.computeIfAbsent(names, _ -> FlowTerm.unknown()));
    }

    /// The item of the SELECT that has this alias.
    Optional<FlowTerm> alias(String given) {
        var name = TableReference.lower(given);
        if (!aliased.containsKey(name) && resolving.add(name)) {
            items.valueStream()
                    .filter(item -> item.path("alias").asString("").equalsIgnoreCase(name))
                    .findFirst()
                    .ifPresent(item -> aliased.put(name, term(item)));
        }
        return Optional.ofNullable(aliased.get(name));
    }

    /// Notes a condition that selects rows, without relying on it.
    void select(JsonNode condition) {
        if (condition.has("class")) {
            shape.isSliding |= term(condition).hasClock;
        }
    }

    /// Notes a condition that all rows meet.
    void require(JsonNode condition) {
        select(condition);
        for (var each : conjuncts(condition).toList()) {
            var type = each.path("type").asString("");
            if (type.matches("OPERATOR_IS_NOT_NULL|COMPARE_(BETWEEN|EQUAL|LESS.*|GREATER.*)")) {
                parts(each).map(this::term).forEach(facts::addNotNull);
            }
        }
        equalities(condition).forEach(pair -> facts.addEquality(pair.getFirst(), pair.getLast()));
    }

    private static Stream<JsonNode> conjuncts(JsonNode condition) {
        return condition.path("type").asString("").equals("CONJUNCTION_AND")
                ? parts(condition).flatMap(FlowExpressions::conjuncts)
                : Stream.of(condition);
    }

    /// The pairs of terms that are equal where a condition holds.
    List<List<FlowTerm>> equalities(JsonNode condition) {
        var pairs = new ArrayList<List<FlowTerm>>();
        for (var each : conjuncts(condition).toList()) {
            if (each.path("type").asString("").matches("COMPARE_(EQUAL|NOT_DISTINCT_FROM)")
                    && isExact(each.path("left"), each.path("right"))
                    && isExact(each.path("right"), each.path("left"))) {
                pairs.add(List.of(term(each.path("left")), term(each.path("right"))));
            }
        }
        return pairs;
    }

    /// Whether one value of a column at most equals the other side: `'1'` and `'01'` both equal 1.
    private boolean isExact(JsonNode side, JsonNode other) {
        var type = term(side).column.map(Column::type);
        if (type.isEmpty() || !type.get().isText()) {
            return true;
        }
        return term(other)
                .column
                .map(column -> column.type().isText())
                .orElse(!term(other).isConstant() || SqlNodes.text(other).isPresent());
    }
}
