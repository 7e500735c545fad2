package terrane.query.sql.analyze;

import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.Predicate;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.ScanConditions;
import terrane.query.plan.ScanConditions.Constant;
import terrane.query.sql.narrow.ConstantEvaluator;
import terrane.query.sql.narrow.TimeBounds;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FromClause;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Finds the conditions of a SELECT that regions can apply. DuckDB runs the whole query over the
/// rows that they return, so regions may return too many rows, but never too few. Where DuckDB
/// might round a time, the range is one unit wider. A condition that is not certain is not pushed
/// down.
public final class PredicatePushdown {
    private static final Set<String> PLAIN_ITEMS = Set.of("COLUMN_REF", "STAR", "CONSTANT");

    private final FromClause from;
    private final List<String> aliases;
    private final Instant now;

    private PredicatePushdown(FromClause from, List<String> aliases, Instant now) {
        this.from = from;
        this.aliases = aliases;
        this.now = now;
    }

    /// @param select a query node; only a SELECT has anything to push
    /// @param now not later than the query will run
    static void push(JsonNode select, FromClause from, Instant now) {
        if (!select.path("type").asString("").equals("SELECT_NODE")) {
            return;
        }
        var aliases =
                select.path("select_list")
                        .valueStream()
                        .map(item -> TableReference.lower(item.path("alias").asString("")))
                        .toList();
        var pushdown = new PredicatePushdown(from, aliases, now);
        // A number of rows is drawn from all, before WHERE.
        if (!select.path("sample").path("method").asString("").equals("Reservoir")) {
            pushdown.narrow(select.path("where_clause"));
        }
        from.innerConditions().forEach(pushdown::narrow);
        limit(select, from);
    }

    private void narrow(JsonNode condition) {
        conjuncts(condition);
        condition.findParents("column_names").stream()
                .flatMap(reference -> place(reference).stream())
                .filter(Place::timeIndex)
                .distinct()
                .forEach(time -> {
                    var bounds =
                            new TimeBounds(
                                    time.column(),
                                    node -> place(node).equals(Optional.of(time)),
                                    now);
                    time.mention().narrow(bounds.of(condition));
                });
    }

    /// Finds the conditions on other columns than the time index.
    private void conjuncts(JsonNode condition) {
        switch (condition.path("type").asString("")) {
            case "CONJUNCTION_AND" -> condition.path("children").forEach(this::conjuncts);
            case "COMPARE_BETWEEN" -> between(condition);
            case "COMPARE_IN" -> in(condition);
            case "OPERATOR_IS_NULL" -> isNull(condition, false);
            case "OPERATOR_IS_NOT_NULL" -> isNull(condition, true);
            case "FUNCTION" -> terms(List.of(condition));
            case "CONJUNCTION_OR" -> {
                terms(condition.path("children").valueStream().toList());
                listed(condition).forEach(this::in);
            }
            case String type ->
                    Optional.ofNullable(TimeBounds.OPERATORS.get(type))
                            .ifPresent(operator -> comparison(condition, operator));
        }
    }

    /// For some columns, constants of which they equal one where a condition holds.
    private Map<Place, List<JsonNode>> listed(JsonNode condition) {
        var children = condition.path("children").valueStream().toList();
        return switch (condition.path("type").asString("")) {
            case "COMPARE_IN" -> listed(children.getFirst(), children.subList(1, children.size()));
            case "COMPARE_EQUAL" ->
                    listed(condition.path("left"), List.of(condition.path("right")));
            case "CONJUNCTION_AND" -> {
                var all = new LinkedHashMap<Place, List<JsonNode>>();
                children.forEach(child -> listed(child).forEach(all::putIfAbsent));
                yield all;
            }
            case "CONJUNCTION_OR" -> common(children.stream().map(this::listed).toList());
            default -> Map.of();
        };
    }

    private Map<Place, List<JsonNode>> listed(JsonNode value, List<JsonNode> constants) {
        return place(value)
                .filter(place -> !place.timeIndex())
                .map(place -> Map.of(place, constants))
                .orElse(Map.of());
    }

    private static Map<Place, List<JsonNode>> common(List<Map<Place, List<JsonNode>>> choices) {
        var common = new LinkedHashMap<Place, List<JsonNode>>();
        for (var place : choices.getFirst().keySet()) {
            var lists = choices.stream().map(each -> each.getOrDefault(place, List.of())).toList();
            if (lists.stream().noneMatch(List::isEmpty)) {
                common.put(place, lists.stream().flatMap(List::stream).toList());
            }
        }
        return common;
    }

    /// Pushes alternatives down that all look for a term in one column.
    private void terms(List<JsonNode> choices) {
        var places = new HashSet<Place>();
        var terms = new ArrayList<String>();
        for (var choice : choices) {
            var arguments = choice.path("arguments");
            var place =
                    place(arguments.path(0).path("expression"))
                            .filter(each -> each.column().type().equals(ColumnType.STRING));
            var term = SqlNodes.text(arguments.path(1).path("expression"));
            if (!SelectNames.function(choice).equals("matches_term")
                    || arguments.size() != 2
                    || place.isEmpty()
                    || term.isEmpty()) {
                return;
            }
            places.add(place.get());
            terms.add(term.get());
        }
        if (places.size() == 1) {
            places.forEach(place -> add(place, new Predicate.HasTerm(place.column().id(), terms)));
        }
    }

    /// A column of a table that may be narrowed.
    private record Place(TableReference mention, Column column) {
        boolean timeIndex() {
            return column.semantic() == Column.Semantic.TIMESTAMP;
        }
    }

    private Optional<Place> place(JsonNode node) {
        if (!node.path("class").asString("").equals("COLUMN_REF")) {
            return Optional.empty();
        }
        var parts = new ArrayList<String>();
        node.path("column_names").forEach(part -> parts.add(part.asString("")));
        // An alias of the SELECT list may hide a column.
        if (parts.isEmpty()
                || (parts.size() == 1 && aliases.contains(TableReference.lower(parts.getLast())))) {
            return Optional.empty();
        }
        return from.owner(parts)
                .flatMap(mention ->
                        mention.column(parts.getLast()).map(column -> new Place(mention, column)));
    }

    private void comparison(JsonNode node, Operator operator) {
        var left = place(node.path("left"));
        if (left.isPresent()) {
            compare(left.get(), operator, node.path("right"));
        } else {
            place(node.path("right"))
                    .ifPresent(place ->
                            compare(place, TimeBounds.flipped(operator), node.path("left")));
        }
    }

    private void between(JsonNode node) {
        place(node.path("input"))
                .ifPresent(place -> {
                    compare(place, Operator.GT_EQ, node.path("lower"));
                    compare(place, Operator.LT_EQ, node.path("upper"));
                });
    }

    private void compare(Place place, Operator operator, JsonNode node) {
        if (place.timeIndex()
                || (place.column().type() == ColumnType.UINT64 && operator != Operator.EQ)) {
            return;
        }
        ConstantEvaluator.evaluate(node, place.column(), now)
                .ifPresent(constant -> add(place, operator, constant));
    }

    private static void add(Place place, Operator operator, Constant constant) {
        var conditions = new ScanConditions();
        conditions.compare(place.column(), operator, constant);
        add(place, conditions);
    }

    private static void add(Place place, ScanConditions conditions) {
        place.mention().predicates.addAll(conditions.predicates());
    }

    private static void add(Place place, Predicate predicate) {
        place.mention().predicates.add(predicate);
    }

    private void in(JsonNode node) {
        var children = node.path("children").valueStream().toList();
        place(children.getFirst())
                .filter(place -> !place.timeIndex())
                .ifPresent(place -> in(place, children.subList(1, children.size())));
    }

    /// No row equals a null among the choices.
    private void in(Place place, List<JsonNode> choices) {
        var nodes = choices.stream().filter(each -> !Expr.of(each).isNull()).toList();
        var constants =
                nodes.stream()
                        .flatMap(node ->
                                ConstantEvaluator.evaluate(node, place.column(), now).stream())
                        .toList();
        if (constants.size() < nodes.size() || nodes.isEmpty()) {
            return;
        }
        var conditions = new ScanConditions();
        conditions.in(place.column(), constants.stream().distinct().toList());
        add(place, conditions);
    }

    private void isNull(JsonNode node, boolean negated) {
        place(node.path("children").path(0))
                .filter(place -> !place.timeIndex())
                .ifPresent(place -> add(place, new Predicate.IsNull(place.column().id(), negated)));
    }

    /// Any rows will do if a SELECT takes the first of one table as they come.
    private static void limit(JsonNode select, FromClause from) {
        boolean plain =
                !select.has("where_clause")
                        && !select.has("qualify")
                        && !select.has("having")
                        && !select.has("sample")
                        && !select.has("group_expressions")
                        && !select.has("group_sets")
                        && select.path("modifiers").size() == 1
                        && select.path("aggregate_handling")
                                .asString("")
                                .equals("STANDARD_HANDLING")
                        && select.path("select_list")
                                .valueStream()
                                .allMatch(PredicatePushdown::plainItem);
        var modifier = select.path("modifiers").path(0);
        if (!plain || !isLimit(modifier)) {
            return;
        }
        var limit = ConstantEvaluator.count(modifier.path("limit"));
        var offset =
                modifier.has("offset") ? ConstantEvaluator.count(modifier.path("offset")) : zero();
        if (limit.isPresent() && offset.isPresent()) {
            from.single().ifPresent(mention -> mention.limit = limit.get() + offset.get());
        }
    }

    /// Whether a modifier limits the number of rows, and not their percentage.
    public static boolean isLimit(JsonNode modifier) {
        return modifier.path("type").asString("").equals("LIMIT_MODIFIER")
                && modifier.properties().stream()
                        .map(field -> field.getKey())
                        .allMatch(Set.of("type", "limit", "offset")::contains);
    }

    private static Optional<Long> zero() {
        return Optional.of(0L);
    }

    /// `COLUMNS(…)` and `* REPLACE (…)` are stars with expressions, and do not count.
    private static boolean plainItem(JsonNode item) {
        return PLAIN_ITEMS.contains(item.path("class").asString(""))
                && !item.has("expr")
                && !item.has("replace_list");
    }
}
