package terrane.query.sql.cut.join;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The relations that a table is joined with, one after the other, and the keys by which a row of
/// the table finds theirs.
final class JoinPartners {
    private final QueryNode select;
    private final RelationNode leaf;
    private final CutScope scope;
    private final List<RelationNode> joins;

    /// @param own of the side with the table
    private record Key(Expr own, Expr other) {}

    /// @param leaf one that the joins [keep][JoinTree#kept]
    JoinPartners(QueryNode select, RelationNode leaf, CutScope scope) {
        this.select = select;
        this.leaf = leaf;
        this.scope = scope;
        this.joins = JoinTree.above(leaf, select.from());
        unless(
                joins.stream()
                                .noneMatch(join ->
                                        join.isAsOf()
                                                || other(join).kind() == RelationNode.Kind.JOIN)
                        && !scope.hasCollation(select),
                "it has no plain joins");
        joins.forEach(join -> join.conditions().forEach(scope::checkPure));
    }

    private RelationNode own(RelationNode join) {
        return JoinTree.isKept(leaf, join.left()) ? join.left() : join.right();
    }

    private RelationNode other(RelationNode join) {
        return own(join).isAt(join.left()) ? join.right() : join.left();
    }

    private static boolean isInner(RelationNode join) {
        return join.joinType().equals("INNER");
    }

    private static Stream<Expr> conjuncts(RelationNode join) {
        return join.conditions().stream().flatMap(Trees::conjuncts);
    }

    /// The conditions that each row of the result meets.
    List<Expr> filters() {
        var ofJoins = joins.stream().filter(JoinPartners::isInner).flatMap(JoinPartners::conjuncts);
        return Stream.concat(Trees.conjuncts(select).stream(), ofJoins).toList();
    }

    /// All conditions, and the columns of USING.
    List<Expr> deciding() {
        var all = new ArrayList<>(Trees.conjuncts(select));
        for (var join : joins) {
            all.addAll(join.conditions());
            join.usingColumns().forEach(name -> all.add(Expr.column(List.of(name))));
        }
        return all;
    }

    /// Whether it names a key of USING, which may have the type of the other side.
    boolean isMerged(Expr name) {
        return name.path().size() == 1
                && joins.stream().anyMatch(join -> JoinTree.hasKey(join, name.path().getFirst()));
    }

    /// For a key of a partner that each row has, what it equals. Any other value stays.
    Expr ownEqual(Expr value, FromColumns columns) {
        var written = columns.qualify(value);
        return joins.stream()
                .filter(join -> isInner(join) && written.isPresent())
                .flatMap(join -> keys(join).stream())
                .filter(key -> columns.qualify(key.other()).equals(written))
                .map(Key::own)
                .findFirst()
                .orElse(value);
    }

    /// For each join that may repeat a row, a query that has a row if it does.
    List<QueryNode> repeatedKeys() {
        unless(
                joins.stream().allMatch(this::isRepeatable),
                "a partner may have other rows each time");
        return joins.stream()
                .filter(join -> !join.isFilteringJoin())
                .map(this::repeatedKeys)
                .toList();
    }

    /// It must also stand alone.
    private boolean isRepeatable(RelationNode join) {
        var rows = QueryNode.select(List.of(Expr.ofInteger(1)), other(join));
        var whole = scope.commonTables().around(rows.copy()).node();
        return !Trees.isVolatile(whole, scope.functions())
                && whole.findValue("limit") == null
                && scope.typeAlone(rows).isPresent();
    }

    private QueryNode repeatedKeys(RelationNode join) {
        var keys = keys(join).stream().map(Key::other).toList();
        unless(!keys.isEmpty(), "a join has no keys");
        var conditions =
                Stream.concat(
                        pairing(join).filter(each -> isOnlyOf(each, other(join), own(join))),
                        keys.stream()
                                .map(key -> Expr.of(SqlNodes.isNotNull(Trees.copy(key).node()))));
        var rows = RelationNode.of(other(join).node().deepCopy());
        var query = Trees.select(List.of(Expr.ofInteger(1)), rows, conditions.toList());
        Trees.groupBy(query, keys);
        query.node().set("having", Trees.copy(scope.binder().parse("count(*) > 1")).node());
        return query;
    }

    /// The conditions that a row of the other side meets, if it is in the result.
    private Stream<Expr> pairing(RelationNode join) {
        return Stream.concat(
                conjuncts(join), Trees.conjuncts(select).stream().filter(_ -> isInner(join)));
    }

    private List<Key> keys(RelationNode join) {
        var ofUsing =
                join.usingColumns().stream()
                        .map(name ->
                                new Key(
                                        Expr.column(List.of(name)),
                                        Expr.column(
                                                Stream.of(other(join).name(), name)
                                                        .filter(part -> !part.isEmpty())
                                                        .toList())));
        var ofEqualities =
                pairing(join)
                        .filter(each -> each.isForm("COMPARE_EQUAL"))
                        .flatMap(each -> Stream.of(each.operands(), each.operands().reversed()))
                        .map(sides -> new Key(sides.getFirst(), sides.getLast()))
                        .filter(key -> isOnlyOf(key.other(), other(join), own(join)));
        return Stream.concat(ofUsing, ofEqualities).filter(key -> isExact(key, join)).toList();
    }

    /// Whether different values of the partner never equal one value.
    private boolean isExact(Key key, RelationNode join) {
        var own = type(key.own(), own(join));
        var other = type(key.other(), other(join));
        return (own.filter(SqlType::isInteger).isPresent()
                        && other.filter(SqlType::isInteger).isPresent())
                || (own.equals(other) && own.filter(SqlType.TEXT::equals).isPresent());
    }

    private boolean isOnlyOf(Expr value, RelationNode side, RelationNode otherSide) {
        return type(value, side).isPresent() && type(value, otherSide).isEmpty();
    }

    private Optional<SqlType> type(Expr value, RelationNode side) {
        return scope.typeAlone(QueryNode.select(List.of(Trees.copy(value)), side));
    }
}
