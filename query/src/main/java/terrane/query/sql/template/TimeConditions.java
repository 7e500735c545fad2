package terrane.query.sql.template;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.TableId;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.table.Table;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.narrow.TimeBounds;
import terrane.query.sql.template.TimeTemplate.Bound;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Takes the comparisons with markers out of the tree of a [TimeTemplate], if they say no more than
/// that its tables of readings are read for one range of time.
public final class TimeConditions {
    private final List<TableReference> mentions;
    private final Map<TableReference, Set<Bound>> bounds = new HashMap<>();

    /// @param bounds hold for each mention of a table, but for those of the whole ones
    /// @param wholeTables describe series, and have no condition on their time
    public record Found(Set<Bound> bounds, Set<TableId> wholeTables) {
        public static final Found NOTHING = new Found(Set.of(), Set.of());
    }

    private TimeConditions(List<TableReference> mentions) {
        this.mentions = mentions;
    }

    /// @param tree with its views expanded, and not analyzed yet
    /// @param mentions all in the tree
    /// @throws OtherQueryException otherwise; the tree is then of no use
    public static Found remove(JsonNode tree, List<TableReference> mentions) {
        var conditions = new TimeConditions(mentions);
        var selects = QueryNode.within(tree);
        // The heading of a subquery there would have the condition.
        unless(
                selects.stream().noneMatch(each -> hasMarker(each.node().path("select_list"))),
                "a column has a time");
        selects.forEach(conditions::remove);
        unless(!hasMarker(tree), "a time bounds no table");
        return conditions.found();
    }

    /// A table with fewer tags counts as the small side of a join, whatever the times are.
    private Found found() {
        var distinct = Set.copyOf(bounds.values());
        unless(distinct.size() == 1, "its tables have different times");
        long tagsMin =
                bounds.keySet().stream()
                        .mapToLong(each -> tagCount(table(each)))
                        .min()
                        .orElseThrow();
        var whole =
                mentions.stream()
                        .filter(each -> !bounds.containsKey(each))
                        .map(TimeConditions::table)
                        .toList();
        unless(
                whole.stream().allMatch(each -> tagCount(each) < tagsMin),
                "it reads all readings of a table");
        return new Found(
                Set.copyOf(distinct.iterator().next()),
                whole.stream().map(Table::id).collect(Collectors.toUnmodifiableSet()));
    }

    private static Table table(TableReference mention) {
        if (mention.source instanceof TableReference.Source.Stored(var table)) {
            return table;
        }
        throw new OtherQueryException("it reads something else than stored tables");
    }

    /// Logical tables share their pieces' table, so that none of them may stay whole.
    private static long tagCount(Table table) {
        return table.isLogical() || table.isPhysical()
                ? Long.MAX_VALUE
                : table.schema().tags().size();
    }

    private static boolean hasMarker(JsonNode node) {
        return node.isString()
                ? node.stringValue().contains(TimeTemplate.MARKER)
                : node.valueStream().anyMatch(TimeConditions::hasMarker);
    }

    private void remove(QueryNode select) {
        var where = select.node().optional("where_clause").map(Expr::of);
        if (where.isEmpty() || select.node().has("sample")) {
            return;
        }
        var conjuncts = conjuncts(where.get()).toList();
        var others = new ArrayList<Expr>();
        for (var conjunct : conjuncts) {
            if (!take(conjunct, select)) {
                others.add(conjunct);
            }
        }
        if (others.isEmpty()) {
            select.node().remove("where_clause");
        } else if (others.size() == 1) {
            select.node().set("where_clause", others.getFirst().node());
        } else if (others.size() < conjuncts.size()) {
            var children = where.get().node().putArray("children");
            others.forEach(each -> children.add(each.node()));
        }
    }

    private static Stream<Expr> conjuncts(Expr condition) {
        return condition.isForm("CONJUNCTION_AND")
                ? condition.operands().stream().flatMap(TimeConditions::conjuncts)
                : Stream.of(condition);
    }

    private boolean take(Expr conjunct, QueryNode select) {
        var node = conjunct.node();
        boolean isBetween = conjunct.isForm("COMPARE_BETWEEN");
        var found =
                isBetween
                        ? List.of(
                                bound(Operator.GT_EQ, node.path("lower")),
                                bound(Operator.LT_EQ, node.path("upper")))
                        : List.of(
                                Optional.ofNullable(
                                                TimeBounds.OPERATORS.get(
                                                        node.path("type").asString("")))
                                        .flatMap(operator -> bound(operator, node.path("right"))));
        if (found.stream().anyMatch(Optional::isEmpty)) {
            return false;
        }
        var column = Expr.of(node.path(isBetween ? "input" : "left"));
        var mention =
                Optional.of(column)
                        .filter(each -> each.is(Expr.Kind.COLUMN_REF))
                        .flatMap(each -> tableOfTime(select.from(), each.path()));
        mention.ifPresent(table -> {
            var own = bounds.computeIfAbsent(table, _ -> new HashSet<>());
            found.forEach(each -> own.add(each.orElseThrow()));
        });
        return mention.isPresent();
    }

    private static Optional<Bound> bound(Operator operator, JsonNode constant) {
        return Expr.of(constant)
                .text()
                .filter(text -> text.matches(TimeTemplate.MARKER + "\\d{1,9}"))
                .map(text -> Integer.parseInt(text.substring(TimeTemplate.MARKER.length())))
                .map(marker -> new Bound(operator, marker));
    }

    /// The table of which a column is the time index, if to filter it is to filter the relation.
    private Optional<TableReference> tableOfTime(RelationNode from, List<String> path) {
        var named =
                from.withParts()
                        .filter(each ->
                                path.size() == 1
                                        ? mayHave(each, path.getFirst())
                                        : each.name().equalsIgnoreCase(path.getFirst()))
                        .toList();
        if (path.size() > 2 || named.size() != 1 || !keeps(from, named.getFirst())) {
            return Optional.empty();
        }
        var relation = named.getFirst();
        if (relation.kind() == RelationNode.Kind.SUBQUERY) {
            return tableOfTime(relation.query(), path.getLast());
        }
        return mentionAt(relation)
                .filter(each ->
                        table(each).schema().timeIndex().name().equalsIgnoreCase(path.getLast()));
    }

    /// Only the columns of tables are known.
    private boolean mayHave(RelationNode relation, String column) {
        return relation.kind() != RelationNode.Kind.JOIN
                && mentionAt(relation).map(each -> each.hasColumn(column)).orElse(true);
    }

    private Optional<TableReference> mentionAt(RelationNode relation) {
        return mentions.stream().filter(each -> each.standsAt(relation.node())).findFirst();
    }

    /// The same for a column of a view or subquery that only filters and computes rows.
    private Optional<TableReference> tableOfTime(QueryNode query, String name) {
        boolean isPlain =
                query.kind() == QueryNode.Kind.SELECT_NODE
                        && !query.hasGroups()
                        && Stream.of("modifiers", "qualify", "sample").noneMatch(query.node()::has)
                        && query.items().stream().noneMatch(item -> item.has(Expr.Kind.WINDOW));
        // The first of equal names counts, and a star may have any.
        var first =
                query.items().stream()
                        .filter(item -> item.has(Expr.Kind.STAR) || hasName(item, name))
                        .findFirst()
                        .filter(_ -> isPlain);
        if (first.filter(TimeConditions::isWholeStar).isPresent()) {
            return tableOfTime(query.from(), List.of(name));
        }
        return first.filter(item -> item.is(Expr.Kind.COLUMN_REF))
                .flatMap(item -> tableOfTime(query.from(), item.path()));
    }

    static boolean hasName(Expr item, String name) {
        return item.alias()
                .or(() ->
                        Optional.of(item)
                                .filter(_ -> item.is(Expr.Kind.COLUMN_REF))
                                .map(_ -> item.path().getLast()))
                .filter(name::equalsIgnoreCase)
                .isPresent();
    }

    private static boolean isWholeStar(Expr item) {
        return item.isPlainStar()
                && item.starExclusions().isEmpty()
                && item.starRelation().isEmpty();
    }

    /// Whether each row of a relation has one row of a part, under its own names, and stays as it
    /// is without the other rows of that part.
    private static boolean keeps(RelationNode relation, RelationNode part) {
        if (relation.node().has("sample") || !relation.columnNames().isEmpty()) {
            return false;
        }
        if (relation.kind() != RelationNode.Kind.JOIN) {
            return relation.isAt(part);
        }
        String kind = relation.node().path("ref_type").asString("REGULAR");
        boolean hasLeft =
                Set.of("INNER", "LEFT", "SEMI", "ANTI").contains(relation.joinType())
                        && Set.of("REGULAR", "CROSS", "NATURAL", "ASOF").contains(kind);
        boolean hasRight = hasLeft && relation.joinType().equals("INNER") && !relation.isAsOf();
        return (hasLeft && keeps(relation.left(), part))
                || (hasRight && keeps(relation.right(), part));
    }
}
