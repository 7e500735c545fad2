package terrane.query.sql.cut.relation;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.PredicatePushdown;
import terrane.query.sql.narrow.ConstantEvaluator;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Questions about parts of a syntax tree.
public final class Trees {
    private Trees() {}

    /// An expression and all within it, without those of subqueries.
    public static Stream<Expr> parts(Expr expression) {
        return Stream.concat(
                Stream.of(expression), expression.operands().stream().flatMap(Trees::parts));
    }

    public static Expr copy(Expr expression) {
        return Expr.of(expression.unnamed().deepCopy());
    }

    /// It has one value in a statement, but not the same in the next.
    public static boolean isClock(Expr part) {
        return part.is(Kind.FUNCTION) && part.function().equals("now");
    }

    /// Whether a part names a column or an alias.
    public static boolean isName(Expr part) {
        return part.is(Kind.COLUMN_REF);
    }

    /// A copy with other expressions in the places of names, apart from those in subqueries.
    ///
    /// @return empty if a name has none, or may be the parameter of a lambda
    public static Optional<Expr> replaceNames(
            Expr expression, Function<Expr, Optional<Expr>> values) {
        var copy = copy(expression);
        for (var name : parts(copy).filter(Trees::isName).toList()) {
            var value = values.apply(name);
            if (value.isEmpty()) {
                return Optional.empty();
            }
            name.become(copy(value.get()));
        }
        return Optional.of(copy).filter(_ -> !expression.has(Kind.LAMBDA));
    }

    /// Whether a name in an expression is also the alias of an item.
    public static boolean hasAlias(Expr expression, QueryNode select) {
        var aliases = select.items().stream().flatMap(item -> item.alias().stream()).toList();
        return parts(expression)
                .filter(part -> part.is(Kind.COLUMN_REF) && part.path().size() == 1)
                .map(name -> name.path().getFirst())
                .anyMatch(name -> aliases.stream().anyMatch(name::equalsIgnoreCase));
    }

    /// The name of an item's column.
    public static String heading(Expr item, Binder binder) {
        return item.alias()
                .orElseGet(() ->
                        item.is(Kind.COLUMN_REF) ? item.path().getLast() : binder.heading(item));
    }

    /// Gives the items with a part of some kind the names that they have now, before it is
    /// replaced.
    public static void keepHeadings(QueryNode select, Kind kind, Binder binder) {
        select.items().stream()
                .filter(item -> item.alias().isEmpty() && item.has(kind) && !item.has(Kind.STAR))
                .forEach(item -> item.nameAs(binder.heading(item)));
    }

    public static void addCondition(QueryNode select, Expr condition) {
        var all = Stream.concat(clause(select, "where_clause"), Stream.of(condition));
        select.node().set("where_clause", SqlNodes.and(all.map(Expr::node).toList()));
    }

    public static boolean isAggregate(Expr part, FunctionKinds functions) {
        return part.is(Kind.FUNCTION) && functions.aggregates().contains(part.function());
    }

    public static boolean hasAggregate(Expr expression, FunctionKinds functions) {
        return parts(expression).anyMatch(part -> isAggregate(part, functions));
    }

    /// Such a constant stands for each condition that a scan has tested.
    public static boolean isTrue(Expr condition) {
        var literal = condition.node().path("literal");
        return literal.path("kind").asString("").equals("BOOLEAN")
                && literal.path("text").asString("").equalsIgnoreCase("true");
    }

    /// Whether a SELECT makes one row of several.
    public static boolean isGrouping(QueryNode select, FunctionKinds functions) {
        return select.hasGroups() || isAggregating(select, functions);
    }

    /// Whether it does so by more than DISTINCT.
    public static boolean isAggregating(QueryNode select, FunctionKinds functions) {
        return select.isGroupedByAll()
                || Stream.of("group_expressions", "group_sets", "having")
                        .anyMatch(select.node()::has)
                || results(select).stream().anyMatch(each -> hasAggregate(each, functions));
    }

    /// Whether a part, but for its operands, has one value that depends on nothing but the row.
    public static boolean isPure(Expr part, FunctionKinds functions) {
        return switch (part.kind()) {
            case FUNCTION ->
                    isClock(part)
                            || (functions.pure().contains(part.function())
                                    && part.receiver().size() < 2);
            case BETWEEN,
                    CASE,
                    CAST,
                    COLLATE,
                    COLUMN_REF,
                    COMPARISON,
                    CONJUNCTION,
                    CONSTANT,
                    LAMBDA,
                    OPERATOR ->
                    true;
            case DEFAULT, PARAMETER, POSITIONAL_REFERENCE, STAR, SUBQUERY, WINDOW -> false;
        };
    }

    /// Whether an expression has the same value for the same row in all parts of a statement.
    public static boolean isStable(Expr expression, FunctionKinds functions) {
        return parts(expression).allMatch(part -> isPure(part, functions));
    }

    /// Whether it also has that value in later statements, so that a plan may depend on it.
    public static boolean isFixed(Expr expression, FunctionKinds functions) {
        return isStable(expression, functions) && parts(expression).noneMatch(Trees::isClock);
    }

    /// Whether a query may have another result each time that it runs over the same rows, apart
    /// from ties.
    public static boolean isVolatile(JsonNode part, FunctionKinds functions) {
        boolean isCall = part.path("class").asString("").equals(Kind.FUNCTION.name());
        return part.has("sample")
                || (isCall
                        && !isPure(Expr.of(part), functions)
                        && !isAggregate(Expr.of(part), functions))
                || part.valueStream().anyMatch(child -> isVolatile(child, functions));
    }

    /// Whether it is `x IN (SELECT …)`.
    public static boolean isInSubquery(Expr condition) {
        return condition.is(Kind.SUBQUERY)
                && condition.node().path("subquery_type").asString("").equals("ANY")
                && condition.node().path("comparison_type").asString("").equals("COMPARE_EQUAL");
    }

    /// Copies whose aliases are a prefix and their place.
    public static Stream<Expr> named(List<Expr> values, String prefix) {
        var items = values.stream().map(Trees::copy).toList();
        for (int i = 0; i < items.size(); i++) {
            items.get(i).nameAs(prefix + i);
        }
        return items.stream();
    }

    /// @param conditions are copied
    public static QueryNode select(List<Expr> items, RelationNode from, List<Expr> conditions) {
        var select = QueryNode.select(items, from);
        if (!conditions.isEmpty()) {
            var copies = conditions.stream().map(each -> copy(each).node()).toList();
            select.node().set("where_clause", SqlNodes.and(copies));
        }
        return select;
    }

    /// @param select has no modifiers, and is changed
    public static QueryNode distinct(QueryNode select) {
        select.node().putArray("modifiers").addObject().put("type", "DISTINCT_MODIFIER");
        return select;
    }

    /// @param select has no groups, and is changed
    /// @param keys are copied
    public static void groupBy(QueryNode select, List<Expr> keys) {
        var expressions = select.node().putArray("group_expressions");
        var set = select.node().putArray("group_sets").addArray();
        for (var key : keys) {
            set.add(expressions.size());
            expressions.add(copy(key).node());
        }
    }

    /// The conditions of a WHERE that must all hold.
    public static List<Expr> conjuncts(QueryNode select) {
        return clause(select, "where_clause").flatMap(Trees::conjuncts).toList();
    }

    /// As [#conjuncts], of QUALIFY.
    public static List<Expr> qualifiers(QueryNode select) {
        return clause(select, "qualify").flatMap(Trees::conjuncts).toList();
    }

    public static Stream<Expr> conjuncts(Expr condition) {
        return condition.isForm("CONJUNCTION_AND")
                ? condition.operands().stream().flatMap(Trees::conjuncts)
                : Stream.of(condition);
    }

    /// The expressions that are computed after the grouping, if there is one.
    public static List<Expr> results(QueryNode select) {
        return Stream.of(
                        select.items().stream(),
                        select.having().stream(),
                        clause(select, "qualify"),
                        select.modifiers().stream())
                .flatMap(each -> each)
                .toList();
    }

    private static Stream<Expr> clause(QueryNode select, String name) {
        return select.node().has(name)
                ? Stream.of(Expr.of(select.node().path(name)))
                : Stream.empty();
    }

    public static Optional<JsonNode> modifier(QueryNode select, String type) {
        return select.node()
                .path("modifiers")
                .valueStream()
                .filter(modifier -> modifier.path("type").asString("").equals(type))
                .findFirst();
    }

    /// @param query has none yet
    public static void limit(QueryNode query, long count) {
        var limit = query.node().withArray("modifiers").addObject().put("type", "LIMIT_MODIFIER");
        limit.set("limit", Expr.ofInteger(count).node());
    }

    /// How many rows LIMIT and OFFSET need together, if both are numbers.
    public static Optional<Long> rowLimit(QueryNode select) {
        return modifier(select, "LIMIT_MODIFIER")
                .filter(PredicatePushdown::isLimit)
                .flatMap(limit -> {
                    var offset =
                            limit.has("offset")
                                    ? ConstantEvaluator.count(limit.path("offset"))
                                    : Optional.of(0L);
                    return ConstantEvaluator.count(limit.path("limit"))
                            .flatMap(rows -> offset.map(skipped -> skipped + rows));
                });
    }

    /// The item that a position in GROUP BY or ORDER BY stands for.
    public static Optional<Expr> itemAt(QueryNode select, Expr position) {
        var items = select.items();
        return ConstantEvaluator.count(position.node())
                .map(number -> {
                    unless(
                            number >= 1
                                    && number <= items.size()
                                    && items.stream()
                                            .limit(number)
                                            .noneMatch(item -> item.has(Kind.STAR)),
                            "a position stands for one of several columns");
                    return items.get(number.intValue() - 1);
                });
    }

    /// The item whose alias a name may mean.
    public static Optional<Expr> itemCalled(QueryNode select, Expr name) {
        if (!name.is(Kind.COLUMN_REF) || name.path().size() != 1) {
            return Optional.empty();
        }
        var found =
                select.items().stream()
                        .filter(item ->
                                item.alias()
                                        .filter(name.path().getFirst()::equalsIgnoreCase)
                                        .isPresent())
                        .toList();
        unless(found.size() < 2, "two columns are called " + name.path().getFirst());
        return found.stream().findFirst();
    }

    /// As in PostgreSQL, a null is greater than every value.
    public static boolean hasNullsFirst(JsonNode order) {
        String nulls = order.path("null_order").asString("");
        return nulls.endsWith("FIRST") || (isDescending(order) && !nulls.endsWith("LAST"));
    }

    public static boolean isDescending(JsonNode order) {
        return order.path("type").asString("").equals("DESCENDING");
    }

    public static void removeDistinct(QueryNode select) {
        var distinct = modifier(select, "DISTINCT_MODIFIER").orElseThrow();
        if (select.node().withArray("modifiers").removeIf(distinct::equals).isEmpty()) {
            select.node().remove("modifiers");
        }
    }

    /// Whether each row lies in one group, and nothing asks for `GROUPING()`.
    public static boolean hasPlainGroups(QueryNode select) {
        return select.node().path("group_sets").size() <= 1
                && !select.isRange()
                && results(select).stream()
                        .flatMap(Trees::parts)
                        .noneMatch(part -> part.isForm("GROUPING_FUNCTION"));
    }

    /// For a SELECT that gets one row of each group, and has no aggregates any more.
    public static void removeGroups(QueryNode select) {
        select.having().forEach(condition -> addCondition(select, condition));
        select.node().remove(List.of("having", "group_expressions", "group_sets"));
        select.node().put("aggregate_handling", "STANDARD_HANDLING");
    }
}
