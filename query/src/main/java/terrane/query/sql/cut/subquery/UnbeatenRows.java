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
import java.util.stream.Stream;

/// Finds the SELECTs that keep a row only if no other row of its table with equal keys is later, or
/// greater: by `NOT EXISTS`, or by `LEFT JOIN … IS NULL`. They then read the rows with the rank 1,
/// which a scan finds in one snapshot.
public final class UnbeatenRows {
    private final QueryNode select;
    private final Map<String, TableScan> scans;
    private final CutScope scope;

    private UnbeatenRows(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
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
                    (query, _, inner) -> new UnbeatenRows(query, scans, inner).rewrite());
        }
    }

    private void rewrite() {
        if (select.node().has("sample")) {
            return;
        }
        for (var condition : Trees.conjuncts(select)) {
            if (condition.isForm("OPERATOR_NOT")) {
                replaceNotExists(condition);
            } else if (condition.isForm("OPERATOR_IS_NULL")) {
                replaceJoins(condition.operands().getFirst());
            }
        }
    }

    private void replaceNotExists(Expr condition) {
        var test = condition.operands().getFirst();
        if (!test.node().path("subquery_type").asString("").equals("EXISTS")
                || !FlatRelation.isPlain(test.subquery(), scope.functions())
                || Trees.conjuncts(test.subquery()).stream()
                        .anyMatch(each -> Trees.hasAlias(each, test.subquery()))) {
            return;
        }
        var query = test.subquery();
        var rivals = FlatRelation.of(query.from(), scans, scope.binder());
        for (var leaf : JoinTree.kept(select.from())) {
            var contest = rivals.flatMap(each -> contest(leaf, each, Trees.conjuncts(query)));
            if (contest.isPresent() && keepWinners(leaf, contest.get())) {
                condition.become(scope.binder().parse("true"));
                return;
            }
        }
    }

    /// @param tested is null in the rows that the SELECT keeps
    private void replaceJoins(Expr tested) {
        for (var join : select.from().withParts().toList()) {
            if (join.kind() != RelationNode.Kind.JOIN
                    || !JoinTree.plainType(join).equals("LEFT")
                    || join.isAsOf()
                    || !JoinTree.isKept(join.left(), select.from())) {
                continue;
            }
            var conditions = join.conditions().stream().flatMap(Trees::conjuncts).toList();
            var contest =
                    FlatRelation.within(select, join.right(), scans, scope.binder())
                            .flatMap(rivals -> contest(join.left(), rivals, conditions))
                            .filter(each -> each.isPresentInRivals(tested));
            if (contest.isPresent() && keepWinners(join.left(), contest.get())) {
                join.joinOn(Trees.copy(scope.binder().parse("false")));
            }
        }
    }

    private Optional<RowContest> contest(
            RelationNode leaf, FlatRelation rivals, List<Expr> conditions) {
        return FlatRelation.within(select, leaf, scans, scope.binder())
                .filter(own -> hasSameRows(own.scan(), rivals.scan()))
                .filter(_ -> !scope.hasCollation(select))
                .flatMap(own -> RowContest.of(select, own, rivals, conditions, scope.functions()));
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
    private boolean keepWinners(RelationNode leaf, RowContest contest) {
        var all = withAllRows(leaf, contest.own().scan());
        // A comparison of rows or lists with nulls in them is not the order of a window.
        var compared = QueryNode.select(contest.compared().toList(), all);
        if (!scope.columnsAlone(compared).stream()
                .allMatch(each -> CutScope.isPlain(each.type()))) {
            return false;
        }
        var present =
                contest.nullable().map(each -> Expr.of(SqlNodes.isNotNull(each.node()))).toList();
        var first = rows(all, contest, present);
        first.node().set("qualify", hasFirstRank(contest).node());
        var winners = first;
        if (!present.isEmpty()) {
            // Nothing is equal to a null or greater than it.
            var absent =
                    SqlNodes.or(
                            present.stream()
                                    .map(each -> isNull(each.operands().getFirst()).node())
                                    .toList());
            winners =
                    scope.unionOfAll(List.of(first, rows(all, contest, List.of(Expr.of(absent)))));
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

    private static QueryNode rows(RelationNode all, RowContest contest, List<Expr> further) {
        var conditions = Stream.concat(contest.entry().stream(), further.stream()).toList();
        return Trees.select(QueryNode.allOf(all).items(), all, conditions).copy();
    }

    private Expr hasFirstRank(RowContest contest) {
        var keys = new ArrayList<String>();
        contest.keys().forEach(_ -> keys.add("k" + keys.size()));
        String sql =
                "rank() OVER (%s ORDER BY v %s NULLS LAST) = 1"
                        .formatted(
                                keys.isEmpty() ? "" : "PARTITION BY " + String.join(", ", keys),
                                contest.isWonByGreatest() ? "DESC" : "ASC");
        return Trees.replaceNames(
                        scope.binder().parse(sql),
                        name -> {
                            int place = keys.indexOf(name.path().getFirst());
                            return Optional.of(
                                    place < 0 ? contest.value() : contest.keys().get(place));
                        })
                .orElseThrow();
    }
}
