package terrane.query.sql.cut.lookup;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Turns aggregates over whole partitions, such as `avg(v) OVER (PARTITION BY region)`, into a join
/// of the table with its groups. No scan then holds the rows of a partition.
public final class WindowTotals {
    private static final String KEY = "__total_key_";
    private static final String VALUE = "__total_";

    /// A copy.
    private final QueryNode select;

    private final FlatRelation table;
    private final CutScope scope;

    /// By the keys of their partitions.
    private final Map<List<Expr>, Totals> partitions = new LinkedHashMap<>();

    private record Totals(String relation, List<Expr> aggregates) {}

    private WindowTotals(QueryNode select, FlatRelation table, CutScope scope) {
        this.select = select;
        this.table = table;
        this.scope = scope;
    }

    /// Says quickly of most other statements that they have no such window.
    public static boolean mayRewrite(QueryNode statement) {
        return statement.node().findParents("start").stream()
                .map(Expr::of)
                .anyMatch(WindowTotals::isTotal);
    }

    private static boolean isTotal(Expr call) {
        return call.is(Kind.WINDOW)
                && call.windowOrders().isEmpty()
                && call.node().path("start").asString("").equals("UNBOUNDED_PRECEDING")
                && call.node()
                        .path("end")
                        .asString("")
                        .matches("CURRENT_ROW_RANGE|UNBOUNDED_FOLLOWING")
                && Stream.of("arg_orders", "exclude_clause", "ignore_nulls")
                        .noneMatch(call.node()::has)
                && !call.hasNamedArgument();
    }

    /// Rewrites a SELECT and the subqueries in its FROM clause.
    public static void apply(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        if (scope.ability() != ScanAbility.TOTALS || select.kind() != QueryNode.Kind.SELECT_NODE) {
            return;
        }
        select.from()
                .withParts()
                .filter(leaf ->
                        leaf.kind() == RelationNode.Kind.SUBQUERY
                                && leaf.query().commonTables().isEmpty())
                .toList()
                .forEach(leaf -> apply(leaf.query(), scans, scope));
        var table =
                FlatRelation.of(select.from(), scans, scope.binder())
                        .filter(FlatRelation::isClosed);
        if (table.isEmpty() || !hasOnlyTotals(select, scope)) {
            return;
        }
        var copy = select.copy();
        copy.node().putObject("cte_map");
        var columns = Projection.of(copy, scans, scope.binder());
        try {
            if (columns.isPresent()
                    && new WindowTotals(copy, table.get(), scope).rewrite(columns.get())) {
                // Its common table expressions must stay the same nodes.
                copy.node().remove("cte_map");
                select.node().retain("cte_map").setAll(copy.node());
            }
        } catch (OtherQueryException e) {
            // A name means two things, so the windows stay.
        }
    }

    private static boolean hasOnlyTotals(QueryNode select, CutScope scope) {
        var windows = windows(select);
        return !windows.isEmpty()
                && windows.stream()
                        .allMatch(call ->
                                isTotal(call)
                                        && scope.functions().aggregates().contains(call.function()))
                && Stream.concat(Trees.results(select).stream(), Trees.conjuncts(select).stream())
                        .filter(each -> !each.isPlainStar() && !SelectNames.isAll(each.node()))
                        .flatMap(Trees::parts)
                        .allMatch(part ->
                                part.is(Kind.WINDOW)
                                        || (Trees.isPure(part, scope.functions())
                                                && !part.is(Kind.LAMBDA)))
                && !Trees.isAggregating(select, scope.functions())
                && !select.node().has("sample")
                && !scope.hasCollation(select)
                && scope.typeAlone(select).isPresent();
    }

    private static List<Expr> windows(QueryNode select) {
        return Trees.results(select).stream()
                .flatMap(Trees::parts)
                .filter(part -> part.is(Kind.WINDOW))
                .toList();
    }

    /// @return false if a name in QUALIFY, or beside a window in ORDER BY, is both a column and an
    ///   alias
    private boolean rewrite(Projection columns) {
        var items = new ArrayList<Expr>();
        for (int i = 0; i < columns.names().size(); i++) {
            var written = columns.values().get(i);
            items.add(withoutAliases(written));
            if (written.alias().isPresent() || !written.is(Kind.COLUMN_REF)) {
                items.getLast().nameAs(columns.names().get(i));
            }
        }
        var later =
                Stream.concat(
                        Trees.qualifiers(select).stream(),
                        select.modifiers().stream().filter(key -> key.has(Kind.WINDOW)));
        if (later.flatMap(Trees::parts).anyMatch(this::isHidden)) {
            return false;
        }
        var conditions = Trees.conjuncts(select).stream().map(this::withoutAliases).toList();
        Trees.conjuncts(select).forEach(each -> each.become(withoutAliases(each)));
        Trees.qualifiers(select).forEach(each -> each.become(withoutAliases(each)));
        windows(select).forEach(each -> each.become(withoutAliases(each)));
        select.replaceItems(items);
        windows(select).forEach(call -> call.become(total(call)));
        Trees.qualifiers(select).forEach(condition -> Trees.addCondition(select, condition));
        select.node().remove("qualify");
        var rows = select.from();
        partitions.forEach((keys, totals) -> join(rows, conditions, keys, totals));
        return scope.typeAlone(select).isPresent();
    }

    private boolean isHidden(Expr name) {
        return Trees.isName(name)
                && table.column(name).isPresent()
                && Trees.itemCalled(select, name)
                        .filter(item ->
                                !item.is(Kind.COLUMN_REF)
                                        || !table.column(item).equals(table.column(name)))
                        .isPresent();
    }

    /// A copy. Beside a join, an alias could not be told from a column of the other relation.
    private Expr withoutAliases(Expr written) {
        return Trees.replaceNames(
                        written,
                        name ->
                                table.column(name).isPresent()
                                        ? Optional.of(name)
                                        : Trees.itemCalled(select, name).map(this::withoutAliases))
                .orElseThrow(() -> new OtherQueryException("a name is of another relation"));
    }

    /// @return the column that takes the place of a window
    private Expr total(Expr call) {
        var keys =
                call.node()
                        .path("partitions")
                        .valueStream()
                        .map(Expr::of)
                        .map(Trees::copy)
                        .toList();
        var totals =
                partitions.computeIfAbsent(
                        keys, _ -> new Totals("__totals_" + partitions.size(), new ArrayList<>()));
        boolean countsRows = call.function().equals("count") && call.arguments().isEmpty();
        var plain =
                Expr.call(
                        countsRows ? "count_star" : call.function(),
                        call.arguments().toArray(Expr[]::new));
        var aggregate = Trees.copy(call.isDistinct() ? plain.distinct() : plain);
        if (call.node().has("filter_expr")) {
            aggregate.node().set("filter", call.node().path("filter_expr").deepCopy());
        }
        if (!totals.aggregates().contains(aggregate)) {
            totals.aggregates().add(aggregate);
        }
        return Expr.column(
                List.of(totals.relation(), VALUE + totals.aggregates().indexOf(aggregate)));
    }

    private void join(RelationNode rows, List<Expr> conditions, List<Expr> keys, Totals totals) {
        var items =
                Stream.concat(Trees.named(keys, KEY), Trees.named(totals.aggregates(), VALUE))
                        .toList();
        var groups = Trees.select(items, RelationNode.of(rows.node().deepCopy()), conditions);
        var join =
                RelationNode.product(
                        select.from(), RelationNode.subquery(groups, totals.relation()));
        var equalities = new ArrayList<Expr>();
        for (var key : keys) {
            var same =
                    scope.binder()
                            .parse(
                                    "a IS NOT DISTINCT FROM %s.%s"
                                            .formatted(totals.relation(), KEY + equalities.size()));
            same.operands().getFirst().become(Trees.copy(key));
            equalities.add(Trees.copy(same));
        }
        if (!keys.isEmpty()) {
            groups.node().put("aggregate_handling", "FORCE_AGGREGATES"); // GROUP BY ALL
            join.node().put("ref_type", "REGULAR");
            join.joinOn(Expr.of(SqlNodes.and(equalities.stream().map(Expr::node).toList())));
        }
        select.node().set("from_table", join.node());
    }
}
