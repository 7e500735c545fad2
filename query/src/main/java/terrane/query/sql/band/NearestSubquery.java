package terrane.query.sql.band;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A correlated subquery over the rows with some equal keys, on one side of a time. It becomes the
/// right side of an ASOF join: its first row is the nearest one, and an aggregate is a window that
/// ends there. Each method throws [OtherQueryException] if it has another form.
final class NearestSubquery {
    private static final String AGGREGATES = "min|max|sum|avg|count|count_star";

    /// Scalar functions that may stand around the values. Others may be macros with an aggregate.
    private static final String PLAIN_FUNCTIONS =
            "[-+*/]+|abs|round|nullif|make_timestamp(_ns)?|epoch|date_part|__cut_nanos";

    private final QueryNode query;
    private final String name;
    private final Binder binder;
    private final List<ResultColumn> columns;
    private final List<Expr> ownConditions = new ArrayList<>();
    private final List<Expr> joinConditions = new ArrayList<>();
    private final List<Expr> keys = new ArrayList<>();
    private final List<Expr> added = new ArrayList<>();
    private final Expr time;
    private final boolean isEarlier;

    /// @param name of the right side
    /// @param columns of the subquery's one relation
    NearestSubquery(QueryNode query, String name, List<ResultColumn> columns, Binder binder) {
        this.query = query;
        this.name = name;
        this.columns = columns;
        this.binder = binder;
        unless(!columns.isEmpty(), "its relation is not known");
        var times = new ArrayList<Comparison>();
        for (var condition : Trees.conjuncts(query)) {
            unless(
                    !condition.has(Kind.SUBQUERY)
                            && !condition.has(Kind.LAMBDA)
                            && !hasOtherAlias(condition),
                    "a condition has names of its own");
            if (names(condition).allMatch(this::isOwn)) {
                ownConditions.add(condition);
                continue;
            }
            var comparison = correlation(condition);
            if (comparison.isEquality()) {
                keys.add(Trees.copy(comparison.subject()));
            } else {
                times.add(comparison);
            }
            joinConditions.add(outside(condition));
        }
        unless(times.size() == 1, "it has not one inequality");
        this.time = Trees.copy(times.getFirst().subject());
        this.isEarlier = times.getFirst().isUpper();
        unless(type(time).filter(SqlType::isTimestamp).isPresent(), "it compares no time");
    }

    /// Says quickly of most other queries that they are none.
    static boolean isPossible(QueryNode query) {
        return query.kind() == QueryNode.Kind.SELECT_NODE
                && query.commonTables().isEmpty()
                && !query.hasGroups()
                && Stream.of("qualify", "sample").noneMatch(query.node()::has)
                && query.from().kind() != RelationNode.Kind.JOIN
                && query.from().kind() != RelationNode.Kind.EMPTY
                && TimeBand.mayBeIn(Trees.conjuncts(query));
    }

    private static Stream<Expr> names(Expr expression) {
        return Trees.parts(expression).filter(Trees::isName);
    }

    private boolean hasOtherAlias(Expr expression) {
        return names(expression).anyMatch(each -> !isOwn(each) && Trees.hasAlias(each, query));
    }

    private boolean isOwn(Expr column) {
        var path = column.path();
        String relation = query.from().name();
        boolean isOwn = type(column).isPresent();
        unless(
                isOwn
                        || (!path.getFirst().equalsIgnoreCase(relation)
                                && type(Expr.column(path.subList(0, 1))).isEmpty()),
                "it reads a whole row, or a part of a column");
        return isOwn;
    }

    /// @return empty unless it is a column of the subquery's relation
    private Optional<SqlType> type(Expr column) {
        var path = column.path();
        boolean mayBeOwn =
                path.size() == 1
                        || (path.size() == 2
                                && path.getFirst().equalsIgnoreCase(query.from().name()));
        return columns.stream()
                .filter(each -> mayBeOwn && each.name().equalsIgnoreCase(path.getLast()))
                .map(each -> new SqlType(each.type()))
                .findFirst();
    }

    /// Of an own column with a value of the query around.
    private Comparison correlation(Expr condition) {
        return Comparison.within(condition).stream()
                .filter(_ -> condition.is(Kind.COMPARISON))
                .filter(each -> Trees.isName(each.subject()) && isOwn(each.subject()))
                .filter(each -> names(each.value()).noneMatch(this::isOwn))
                .findFirst()
                .orElseThrow(() -> new OtherQueryException("a condition mixes both queries"));
    }

    /// A copy that reads the right side in the place of the subquery's relation.
    private Expr outside(Expr expression) {
        var copy = Trees.copy(expression);
        names(copy).filter(this::isOwn).toList().forEach(each -> each.become(add(each)));
        return copy;
    }

    private Expr add(Expr value) {
        var copy = Trees.copy(value);
        if (!added.contains(copy)) {
            added.add(copy);
        }
        return Expr.column(List.of(name, prefix() + added.indexOf(copy)));
    }

    private String prefix() {
        return "__%s_".formatted(name);
    }

    List<Expr> keyConditions() {
        return joinConditions.stream().filter(each -> each.isForm("COMPARE_EQUAL")).toList();
    }

    /// What takes the place of a scalar subquery.
    Expr value() {
        unless(query.items().size() == 1, "it has several columns");
        var item = Trees.copy(query.items().getFirst());
        if (query.modifiers().isEmpty()) {
            unless(Trees.parts(item).anyMatch(NearestSubquery::isAggregate), "it has many rows");
            withWindows(item);
            return item;
        }
        checkFirstRow();
        Trees.parts(item).forEach(NearestSubquery::checkPlain);
        var value = binder.parse("CASE WHEN t IS NOT NULL THEN v END");
        var places = names(value).toList();
        places.getFirst().become(add(time));
        places.getLast().become(outside(item));
        return value;
    }

    /// The columns of a lateral subquery, as items of the right side.
    List<Expr> items() {
        checkFirstRow();
        unless(
                query.items().stream()
                        .allMatch(item ->
                                (item.isPlainStar()
                                                && item.starRelation().isEmpty()
                                                && !item.isColumnsStar())
                                        || (Trees.isName(item) && isOwn(item))),
                "it computes its columns");
        return query.items();
    }

    private static boolean isAggregate(Expr part) {
        return part.is(Kind.FUNCTION) && part.function().matches(AGGREGATES);
    }

    private static void checkPlain(Expr part) {
        unless(
                switch (part.kind()) {
                    case FUNCTION -> part.function().matches(PLAIN_FUNCTIONS);
                    case BETWEEN,
                            CASE,
                            CAST,
                            COLUMN_REF,
                            COMPARISON,
                            CONJUNCTION,
                            CONSTANT,
                            OPERATOR ->
                            true;
                    case COLLATE,
                            DEFAULT,
                            LAMBDA,
                            PARAMETER,
                            POSITIONAL_REFERENCE,
                            STAR,
                            SUBQUERY,
                            WINDOW ->
                            false;
                },
                "its column is no plain expression");
    }

    private void checkFirstRow() {
        var orders = Trees.modifier(query, "ORDER_MODIFIER").map(each -> each.path("orders"));
        unless(
                orders.filter(all -> all.size() == 1).isPresent()
                        && Trees.rowLimit(query).equals(Optional.of(1L))
                        && !Trees.modifier(query, "LIMIT_MODIFIER").orElseThrow().has("offset"),
                "it does not take one first row");
        var order = orders.orElseThrow().path(0);
        var key = Expr.of(order.path("expression"));
        unless(
                isTime(key)
                        && Trees.itemCalled(query, key).stream().allMatch(this::isTime)
                        && Trees.isDescending(order) == isEarlier,
                "its first row is not the nearest");
    }

    private boolean isTime(Expr value) {
        return Trees.isName(value)
                && type(value).isPresent()
                && value.path().getLast().equalsIgnoreCase(time.path().getLast());
    }

    private void withWindows(Expr part) {
        if (!isAggregate(part)) {
            checkPlain(part);
            unless(!Trees.isName(part) || !isOwn(part), "a column is not aggregated");
            part.operands().forEach(this::withWindows);
            return;
        }
        unless(
                !part.isDistinct()
                        && part.arguments().size() <= 1
                        && part.operands().size() == part.arguments().size()
                        && part.operands().stream()
                                .allMatch(each -> Trees.isName(each) && isOwn(each)),
                "an aggregate has more than a column");
        boolean isNearest =
                part.function().equals(isEarlier ? "max" : "min") && isTime(part.argument(0));
        var column = add(isNearest ? time : window(part));
        part.become(
                part.function().startsWith("count")
                        ? Trees.replaceNames(
                                        binder.parse("coalesce(n, 0)"), _ -> Optional.of(column))
                                .orElseThrow()
                        : column);
    }

    private Expr window(Expr call) {
        var window =
                binder.parse(
                        "%s(%s) OVER (ORDER BY t %s)"
                                .formatted(
                                        call.function().replace("_star", ""),
                                        call.arguments().isEmpty() ? "t" : "v",
                                        isEarlier ? "ASC" : "DESC"));
        for (var place : names(window).toList()) {
            place.become(Trees.copy(place.path().equals(List.of("t")) ? time : call.argument(0)));
        }
        var partitions = window.node().putArray("partitions");
        keys.forEach(key -> partitions.add(Trees.copy(key).node()));
        return window;
    }

    boolean hasWindow() {
        return added.stream().anyMatch(each -> each.is(Kind.WINDOW));
    }

    /// Call this last.
    ///
    /// @param items of the right side, besides those of [#addedNames]
    RelationNode rightSide(List<Expr> items) {
        var conditions = new ArrayList<>(ownConditions);
        if (hasWindow()) {
            conditions.add(Expr.of(SqlNodes.isNotNull(Trees.copy(time).node())));
        }
        var all = Stream.concat(items.stream(), Trees.named(added, prefix())).toList();
        return RelationNode.subquery(Trees.select(all, query.from(), conditions), name);
    }

    List<String> addedNames() {
        return Trees.named(added, prefix()).flatMap(each -> each.alias().stream()).toList();
    }

    Expr joinCondition() {
        return Expr.of(SqlNodes.and(joinConditions.stream().map(Expr::node).toList()));
    }
}
