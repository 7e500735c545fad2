package terrane.query.sql.cut.subquery;

import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.MetricTables;
import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.ScopedQueries;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the SELECTs that keep a row only if no other row of its table with equal keys is later or
/// greater, or only a few are: by `NOT EXISTS`, a count, `ANTI JOIN` or `LEFT JOIN … IS NULL`. They
/// then read the rows with the first ranks, which a scan finds in one snapshot.
public final class GreatestPerGroup {
    private final QueryNode select;
    private final Map<String, TableScan> scans;
    private final CutScope scope;

    private GreatestPerGroup(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        this.select = select;
        this.scans = scans;
        this.scope = scope;
    }

    /// @param scans by their relations; it may get more
    public static void rewriteAll(
            QueryNode statement, Map<String, TableScan> scans, CutScope scope) {
        if (scope.mayHaveWindows()) {
            ScopedQueries.visit(
                    statement.node(),
                    scope,
                    (query, _, inner) -> new GreatestPerGroup(query, scans, inner).rewrite());
        }
    }

    private void rewrite() {
        if (select.kind() != QueryNode.Kind.SELECT_NODE || select.node().has("sample")) {
            return;
        }
        for (var condition : Trees.conjuncts(select)) {
            var first = condition.operands().stream().findFirst().orElse(condition);
            if (condition.isForm("OPERATOR_NOT") && isExists(first)) {
                replaceSubquery(condition, first.subquery(), 1);
            } else if (condition.isForm("OPERATOR_IS_NULL")) {
                joins("LEFT").forEach(join -> replaceLeftJoin(join, first));
            } else if (condition.is(Expr.Kind.COMPARISON) && first.isScalarSubquery()) {
                replaceCount(condition, first.subquery());
            }
        }
        for (var join : joins("ANTI")) {
            if (comparison(join).filter(each -> keepWinners(join.left(), each, 1)).isPresent()) {
                SqlNodes.replace(join.node(), join.left().node());
            }
        }
    }

    private static boolean isExists(Expr test) {
        return test.node().path("subquery_type").asString("").equals("EXISTS");
    }

    /// For `(SELECT count(*) …) < 3`, also with `<=`, and with `= 0`.
    private void replaceCount(Expr condition, QueryNode subquery) {
        long bound =
                condition
                        .operands()
                        .getLast()
                        .digits()
                        .filter(each -> each.matches("[0-9]{1,6}"))
                        .map(Long::parseLong)
                        .orElse(-1L);
        boolean isAtMost =
                condition.isForm("COMPARE_LESSTHANOREQUALTO")
                        || (condition.isForm("COMPARE_EQUAL") && bound == 0);
        long ranks = isAtMost ? bound + 1 : condition.isForm("COMPARE_LESSTHAN") ? bound : 0;
        var items = subquery.items();
        if (ranks > 0
                && items.size() == 1
                && items.getFirst().function().equals("count_star")
                && !items.getFirst().node().has("filter")
                && items.getFirst().is(Expr.Kind.FUNCTION)) {
            var rows = subquery.copy();
            rows.replaceItems(List.of(Expr.ofInteger(1)));
            replaceSubquery(condition, rows, ranks);
        }
    }

    /// @param ranks the condition holds if the subquery has fewer rows
    private void replaceSubquery(Expr condition, QueryNode query, long ranks) {
        var conditions = Trees.conjuncts(query);
        if (!FlatRelation.isPlain(query, scope.functions())
                || conditions.stream().anyMatch(each -> Trees.hasAlias(each, query))) {
            return;
        }
        var rivals = FlatRelation.of(query.from(), scans, scope.binder());
        for (var leaf : JoinTree.kept(select.from())) {
            var comparison = rivals.flatMap(each -> comparison(leaf, each, conditions));
            if (comparison.isPresent() && keepWinners(leaf, comparison.get(), ranks)) {
                condition.become(scope.binder().parse("true"));
                return;
            }
        }
    }

    /// @param tested is null in the rows that the SELECT keeps
    private void replaceLeftJoin(RelationNode join, Expr tested) {
        var comparison = comparison(join).filter(each -> each.isPresentInRivals(tested));
        if (comparison.isPresent() && keepWinners(join.left(), comparison.get(), 1)) {
            join.joinOn(Trees.copy(scope.binder().parse("false")));
        }
    }

    /// Those of a type whose rows no other join fills with nulls.
    private List<RelationNode> joins(String type) {
        return select.from()
                .withParts()
                .filter(join -> join.kind() == RelationNode.Kind.JOIN && !join.isAsOf())
                .filter(join -> JoinTree.plainType(join).equals(type))
                .filter(join -> JoinTree.isKept(join.left(), select.from()))
                .toList();
    }

    private Optional<SelfComparison> comparison(RelationNode join) {
        var conditions = join.conditions().stream().flatMap(Trees::conjuncts).toList();
        return FlatRelation.within(select, join.right(), scans, scope.binder())
                .flatMap(rivals -> comparison(join.left(), rivals, conditions));
    }

    private Optional<SelfComparison> comparison(
            RelationNode leaf, FlatRelation rivals, List<Expr> conditions) {
        return FlatRelation.within(select, leaf, scans, scope.binder())
                .filter(own -> hasSameRows(own.scan(), rivals.scan()))
                .filter(_ -> !scope.hasCollation(select))
                .flatMap(own ->
                        SelfComparison.of(select, own, rivals, conditions, scope.functions()));
    }

    private static boolean hasSameRows(TableScan one, TableScan other) {
        return one.table().equals(other.table()) && metric(one).equals(metric(other));
    }

    /// The conditions that choose the rows of a logical table.
    private static List<Predicate> metric(TableScan scan) {
        return scan.spec().predicates().stream()
                .filter(each ->
                        scan.table().isPhysical() && each.columnId() == MetricTables.DATA_ID_COLUMN)
                .toList();
    }

    /// @return whether it has changed the relation
    private boolean keepWinners(RelationNode leaf, SelfComparison comparison, long ranks) {
        var all = withAllRows(leaf, comparison.own().scan());
        // A comparison of rows or lists with nulls in them is not the order of a window.
        var compared = QueryNode.select(comparison.compared().toList(), all);
        if (!scope.columnsAlone(compared).stream()
                .allMatch(each -> CutScope.isPlain(each.type()))) {
            return false;
        }
        var present =
                comparison
                        .nullable()
                        .map(each -> Expr.of(SqlNodes.isNotNull(each.node())))
                        .toList();
        var first = rows(all, comparison, present);
        first.node().set("qualify", hasRankUpTo(ranks, comparison).node());
        var winners = first;
        if (!present.isEmpty()) {
            // Nothing is equal to a null or greater than it.
            var absent =
                    SqlNodes.or(
                            present.stream()
                                    .map(each -> isNull(each.operands().getFirst()).node())
                                    .toList());
            winners =
                    scope.unionOfAll(
                            List.of(first, rows(all, comparison, List.of(Expr.of(absent)))));
        }
        if (scope.typeAlone(winners).isEmpty()) {
            return false;
        }
        leaf.become(winners);
        return true;
    }

    private static Expr isNull(Expr value) {
        return Expr.of(
                SqlNodes.isNotNull(Trees.copy(value).node()).put("type", "OPERATOR_IS_NULL"));
    }

    /// A copy of a relation whose scan has the rows that the SELECT drops too, because they may
    /// win.
    private RelationNode withAllRows(RelationNode leaf, TableScan scan) {
        var spec =
                new ScanRequest(
                        scan.spec().columnIds(), TimeRange.ALL, metric(scan), ScanRequest.NO_LIMIT);
        var whole = new TableScan(scan.table(), spec, "__whole_" + scans.size());
        scans.put(whole.relation(), whole);
        var copy = RelationNode.of(leaf.node().deepCopy());
        copy.nameAs(leaf.name());
        RelationNode.tablesWithin(copy.node())
                .forEach(table -> table.readTemporary(whole.relation()));
        return copy;
    }

    private static QueryNode rows(RelationNode all, SelfComparison comparison, List<Expr> further) {
        var conditions = Stream.concat(comparison.entry().stream(), further.stream()).toList();
        return Trees.select(QueryNode.allOf(all).items(), all, conditions).copy();
    }

    private Expr hasRankUpTo(long last, SelfComparison comparison) {
        var compared = comparison.compared().toList();
        var names = IntStream.range(0, compared.size()).mapToObj(place -> "c" + place).toList();
        var keys = names.subList(0, comparison.keys().size());
        var order = new ArrayList<String>();
        for (var each : comparison.order()) {
            order.add(
                    names.get(keys.size() + order.size())
                            + (each.isWonByGreatest() ? " DESC" : " ASC"));
        }
        String sql =
                "rank() OVER (%s ORDER BY %s) <= %d"
                        .formatted(
                                keys.isEmpty() ? "" : "PARTITION BY " + String.join(", ", keys),
                                String.join(", ", order),
                                last);
        return Trees.replaceNames(
                        scope.binder().parse(sql),
                        name -> Optional.of(compared.get(names.indexOf(name.path().getFirst()))))
                .orElseThrow();
    }
}
