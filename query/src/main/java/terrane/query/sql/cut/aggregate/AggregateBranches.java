package terrane.query.sql.cut.aggregate;

import static terrane.query.plan.OtherQueryException.unless;
import static terrane.query.sql.cut.relation.GroupedSelect.KEY;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.GroupedSelect;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.SketchCall;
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

/// Turns a SELECT with aggregates over one table into one over a union, each of whose branches
/// groups the table for some of them. It then takes each value from the branch that has it.
public final class AggregateBranches {
    private static final String VALUE = "__aggregate_";
    private static final String CENTER = "__center";

    /// Those that give one result however the rows arrive, but for its last digit.
    private static final String STEADY_AGGREGATES = "min|max|count|count_star|sum|avg";

    /// A copy.
    private final QueryNode select;

    private final CutScope scope;
    private final AggregateNeeds needs;
    private final GroupedSelect grouped;
    private final List<Expr> conditions;

    /// Over the rows, and each once.
    private final List<Expr> calls;

    private AggregateBranches(QueryNode written, Map<String, TableScan> scans, CutScope scope) {
        this.select = written.copy();
        this.scope = scope;
        var from = select.from();
        var table = FlatRelation.of(from, scans, scope.binder()).filter(FlatRelation::isClosed);
        var columns = FromColumns.of(from, leaf -> Projection.names(leaf, scans, scope.binder()));
        unless(table.isPresent() && columns.isPresent(), "it reads more than a table");
        unless(
                Trees.hasPlainGroups(select)
                        && !select.node().has("sample")
                        && !scope.hasCollation(select),
                "its groups are no plain ones");
        this.needs = new AggregateNeeds(table.orElseThrow(), from, scope);
        this.conditions = Trees.conjuncts(select);
        unless(
                conditions.stream().flatMap(Trees::parts).allMatch(this::isRepeatable),
                "a condition could leave other rows each time");
        this.grouped = GroupedSelect.of(select, columns.orElseThrow(), scope);
        this.calls =
                GroupedSelect.aggregates(select, scope).stream()
                        .map(grouped::callOverRows)
                        .distinct()
                        .toList();
    }

    /// Gives the aggregates that [AggregateNeeds] keeps apart a branch each.
    ///
    /// @param mentionsMax how many further mentions of the table there may be
    /// @return how many it has added
    public static int divide(
            QueryNode select, Map<String, TableScan> scans, CutScope scope, int mentionsMax) {
        var written = GroupedSelect.aggregates(select, scope);
        if (written.stream().noneMatch(AggregateNeeds::mayNeedPiece) || hasWrapped(select, scope)) {
            return 0;
        }
        try {
            var branches = new AggregateBranches(select, scans, scope);
            var pieces = branches.needs.byPiece(branches.calls, branches.grouped.keys());
            var queries = pieces.stream().map(branches::groupsOrDeviation).toList();
            int joins = (int) queries.stream().filter(AggregateBranches::hasJoin).count();
            int added = queries.size() - 1 + joins;
            unless(added > 0 && added <= mentionsMax, "it has too few or too many branches");
            branches.replace(select, queries);
            return added;
        } catch (OtherQueryException e) {
            return 0;
        }
    }

    /// Scans compute sketches and the first elements of lists only with the calls around them.
    private static boolean hasWrapped(QueryNode select, CutScope scope) {
        return Trees.results(select).stream()
                .flatMap(Trees::parts)
                .anyMatch(part ->
                        SketchCall.of(part, scope.binder()).isPresent()
                                || (part.function().matches("array_agg|list")
                                        && !part.isDistinct()));
    }

    private static boolean hasJoin(QueryNode branch) {
        return branch.from().kind() == RelationNode.Kind.JOIN;
    }

    /// Says quickly of most other statements that [#separatePercentiles] will not change them.
    public static boolean hasPercentile(QueryNode statement) {
        return statement.node().findParents("function_name").stream()
                .map(Expr::of)
                .anyMatch(call -> call.is(Expr.Kind.FUNCTION) && AggregateNeeds.holdsValues(call));
    }

    /// Gives the percentiles of numbers one branch, and the other aggregates a second.
    ///
    /// @return the first, within the SELECT; empty if that stays as it is
    public static Optional<QueryNode> separatePercentiles(
            QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        if (GroupedSelect.aggregates(select, scope).stream()
                .noneMatch(AggregateNeeds::holdsValues)) {
            return Optional.empty();
        }
        try {
            var branches = new AggregateBranches(select, scans, scope);
            var ranks = branches.calls.stream().filter(branches.needs::isOfRanks).toList();
            var others = branches.calls.stream().filter(call -> !ranks.contains(call)).toList();
            unless(!ranks.isEmpty() && !others.isEmpty(), "its aggregates are of one kind");
            branches.replace(select, List.of(branches.groups(others), branches.groups(ranks)));
            return Optional.of(select.from().query().branches().getLast());
        } catch (OtherQueryException e) {
            return Optional.empty();
        }
    }

    /// Whether a part of a condition has one value in all branches.
    private boolean isRepeatable(Expr part) {
        if (!part.is(Expr.Kind.SUBQUERY)) {
            return Trees.isPure(part, scope.functions());
        }
        var query = part.subquery().node();
        return !Trees.isVolatile(query, scope.functions())
                && query.findValue("limit") == null
                && query.findValue("offset") == null
                && query.findValue("distinct_on_targets") == null
                && RelationNode.tablesWithin(query).stream()
                        .allMatch(table -> table.path().size() == 3)
                && query.findParents("function_name").stream()
                        .map(Expr::of)
                        .allMatch(call ->
                                Trees.isPure(call, scope.functions())
                                        || (call.is(Expr.Kind.FUNCTION)
                                                && call.function().matches(STEADY_AGGREGATES)));
    }

    private QueryNode groupsOrDeviation(List<Expr> some) {
        return needs.isDeviation(some.getFirst()) ? deviation(some.getFirst()) : groups(some);
    }

    private QueryNode groups(List<Expr> some) {
        return groups(some.stream().map(call -> named(call, valueName(call))), table());
    }

    private QueryNode groups(Stream<Expr> values, RelationNode from) {
        var items = Stream.concat(Trees.named(grouped.keys(), KEY), values).toList();
        var groups = Trees.select(items, from, conditions);
        if (!grouped.keys().isEmpty()) {
            groups.node().put("aggregate_handling", "FORCE_AGGREGATES"); // GROUP BY ALL
        }
        return groups;
    }

    private RelationNode table() {
        return RelationNode.of(needs.from().node().deepCopy());
    }

    private String valueName(Expr call) {
        return VALUE + calls.indexOf(call);
    }

    private static Expr named(Expr value, String name) {
        var copy = Trees.copy(value);
        copy.nameAs(name);
        return copy;
    }

    /// `mad(x)` is the median of the distances from the median.
    private QueryNode deviation(Expr call) {
        var value = call.argument(0).cast("DOUBLE");
        var centers =
                groups(Stream.of(named(call.withCall("median", List.of(value)), CENTER)), table());
        var join = RelationNode.product(table(), RelationNode.subquery(centers, CENTER));
        var equalities = new ArrayList<Expr>();
        for (var key : grouped.keys()) {
            var same =
                    scope.binder()
                            .parse(
                                    "a IS NOT DISTINCT FROM %s.%s%d"
                                            .formatted(CENTER, KEY, equalities.size()));
            same.operands().getFirst().become(Trees.copy(key));
            equalities.add(Trees.copy(same));
        }
        if (!equalities.isEmpty()) {
            join.node().put("ref_type", "REGULAR");
            join.joinOn(Expr.of(SqlNodes.and(equalities.stream().map(Expr::node).toList())));
        }
        var distance =
                Expr.call("abs", Expr.operator(value, "-", Expr.column(List.of(CENTER, CENTER))));
        return groups(
                Stream.of(named(call.withCall("median", List.of(distance)), valueName(call))),
                join);
    }

    private void replace(QueryNode written, List<QueryNode> branches) {
        grouped.readGroups(call ->
                Expr.call(
                        "any_value", Expr.column(List.of(valueName(grouped.callOverRows(call))))));
        var all = branches.stream().reduce(this::union).orElseThrow();
        select.node().set("from_table", RelationNode.subquery(all, "__branches").node());
        if (!grouped.keys().isEmpty() && branches.size() > 1) {
            // A branch that is read later may have gained or lost a group.
            var isInAll = Trees.copy(scope.binder().parse("count(*) = " + branches.size()));
            var having = Stream.concat(select.having().stream(), Stream.of(isInAll));
            select.node().set("having", SqlNodes.and(having.map(Expr::node).toList()));
        }
        grouped.replace(written);
    }

    private QueryNode union(QueryNode left, QueryNode right) {
        var union = scope.binder().parse("(SELECT 0 UNION ALL BY NAME SELECT 0)").subquery();
        SqlNodes.removePositions(union.node());
        union.branches().getFirst().become(left);
        union.branches().getLast().become(right);
        return union;
    }
}
