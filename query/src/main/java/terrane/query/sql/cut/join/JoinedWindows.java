package terrane.query.sql.cut.join;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.Column;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.RowNumbers;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.subquery.SemiJoins;
import terrane.query.sql.cut.subquery.SubqueryMerge;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Moves the windows of a SELECT below its joins, where the scan of one table computes them. That
/// is right if the joins keep or drop whole partitions, and repeat no row.
public final class JoinedWindows {
    private static final String WINDOW = "__joined_window_";

    /// Aliases that use others twice would otherwise grow without bounds.
    private static final int PARTS_MAX = 10_000;

    /// A copy.
    private final QueryNode select;

    private final RelationNode leaf;
    private final FlatRelation table;
    private final Projection columns;
    private final CutScope scope;

    private JoinedWindows(
            Projection columns, RelationNode leaf, FlatRelation table, CutScope scope) {
        this.select = columns.select();
        this.columns = columns;
        this.leaf = leaf;
        this.table = table;
        this.scope = scope;
    }

    /// Rewrites a SELECT and the subqueries in its FROM clause.
    ///
    /// @param toScan makes the windows of a SELECT over one table columns of its scan, if it can
    public static void apply(
            QueryNode select,
            Map<String, TableScan> scans,
            CutScope scope,
            Consumer<QueryNode> toScan) {
        if (!scope.ability().maySort() || select.kind() != QueryNode.Kind.SELECT_NODE) {
            return;
        }
        RowNumbers.noteBound(select);
        select.from()
                .withParts()
                .filter(part ->
                        part.kind() == RelationNode.Kind.SUBQUERY
                                && part.query().commonTables().isEmpty())
                .toList()
                .forEach(part -> apply(part.query(), scans, scope, toScan));
        if (windows(select).isEmpty()
                || RowNumbers.mayBeBound(select)
                || Trees.isAggregating(select, scope.functions())
                || select.node().has("sample")) {
            return;
        }
        SubqueryMerge.apply(select, scans, scope);
        new SemiJoins(select, scans, scope.binder(), scope.ability()).rewrite();
        int count = JoinTree.kept(select.from()).size();
        for (int i = 0; i < count && select.from().kind() == RelationNode.Kind.JOIN; i++) {
            if (move(select, i, scans, scope, toScan)) {
                return;
            }
        }
    }

    /// @param place of the table among the relations that the joins keep
    private static boolean move(
            QueryNode select,
            int place,
            Map<String, TableScan> scans,
            CutScope scope,
            Consumer<QueryNode> toScan) {
        var copy = select.copy();
        copy.node().putObject("cte_map");
        var leaf = JoinTree.kept(copy.from()).get(place);
        var table =
                FlatRelation.within(copy, leaf, scans, scope.binder())
                        .filter(each -> each.isClosed() && !each.name().isEmpty());
        var columns = Projection.of(copy, scans, scope.binder());
        var names = Projection.names(leaf, scans, scope.binder());
        if (table.isEmpty() || columns.isEmpty() || names.isEmpty()) {
            return false;
        }
        try {
            var rewrite = new JoinedWindows(columns.get(), leaf, table.get(), scope);
            rewrite.removeAliases();
            var partners = new JoinPartners(copy, leaf, scope);
            var rows = rewrite.below(partners, names.get());
            var checks = partners.repeatedKeys();
            unless(scope.typeAlone(select).isPresent(), "it does not stand alone");
            toScan.accept(rows);
            unless(windows(rows).isEmpty(), "the scan cannot compute its windows");
            var scan = FlatRelation.of(rows.from(), scans, scope.binder()).orElseThrow().scan();
            scope.windowedScans()
                    .computeIfPresent(scan.relation(), (_, windowed) -> windowed.with(checks));
            leaf.node().removeAll().setAll(RelationNode.subquery(rows, table.get().name()).node());
        } catch (OtherQueryException e) {
            return false; // The windows stay with DuckDB, and the piece below them says so.
        }
        // Its common table expressions must stay the same nodes.
        copy.node().remove("cte_map");
        select.node().retain("cte_map").setAll(copy.node());
        return true;
    }

    private static List<Expr> windows(QueryNode select) {
        return Trees.results(select).stream()
                .flatMap(Trees::parts)
                .filter(part -> part.is(Kind.WINDOW))
                .toList();
    }

    /// Writes the stars out, and puts items in the places of their aliases in all but ORDER BY.
    private void removeAliases() {
        Stream.concat(Trees.results(select).stream(), Trees.conjuncts(select).stream())
                .filter(each -> !each.isPlainStar() && !SelectNames.isAll(each.node()))
                .flatMap(Trees::parts)
                .filter(part -> !part.is(Kind.WINDOW))
                .forEach(scope::checkPart);
        var later =
                Stream.concat(
                        Trees.qualifiers(select).stream(),
                        select.modifiers().stream().filter(key -> key.has(Kind.WINDOW)));
        unless(later.flatMap(Trees::parts).noneMatch(this::isHidden), "a name means two things");
        var items = new ArrayList<Expr>();
        for (int i = 0; i < columns.names().size(); i++) {
            var written = columns.values().get(i);
            items.add(withoutAliases(written, items));
            if (written.alias().isPresent() || !written.is(Kind.COLUMN_REF)) {
                items.getLast().nameAs(columns.names().get(i));
            }
        }
        Stream.of(Trees.conjuncts(select), Trees.qualifiers(select))
                .flatMap(List::stream)
                .forEach(each -> each.become(withoutAliases(each, items)));
        select.replaceItems(items);
    }

    private boolean isHidden(Expr name) {
        return Trees.isName(name)
                && columns.from().find(name.path()).isPresent()
                && Trees.itemCalled(select, name).isPresent();
    }

    /// @param earlier items without aliases of others
    private Expr withoutAliases(Expr written, List<Expr> earlier) {
        var items = QueryNode.select(earlier, RelationNode.none());
        return Trees.replaceNames(
                        written,
                        name ->
                                columns.from()
                                        .find(name.path())
                                        .map(_ -> name)
                                        .or(() -> Trees.itemCalled(items, name)))
                .filter(value -> Trees.parts(value).count() <= PARTS_MAX)
                .orElseThrow(() -> new OtherQueryException("a name is of no known relation"));
    }

    /// Takes the windows and the table's own conditions out of the SELECT.
    ///
    /// @param names of the table's columns
    /// @return a SELECT of the table with these
    private QueryNode below(JoinPartners partners, List<String> names) {
        var own = partners.filters().stream().filter(this::isOwn).toList();
        var rows = Trees.select(List.of(), RelationNode.of(leaf.node().deepCopy()), own);
        own.forEach(condition -> condition.become(scope.binder().parse("true")));
        var deciding = resolvedNames(partners.deciding());
        var moved = new ArrayList<Expr>();
        var prefix = WINDOW + names.stream().filter(name -> name.startsWith(WINDOW)).count() + "_";
        for (var call : windows(select)) {
            var window = ofTable(call, partners, deciding);
            if (!moved.contains(window)) {
                moved.add(window);
            }
            call.become(Expr.column(List.of(table.name(), prefix + moved.indexOf(window))));
        }
        Trees.qualifiers(select).forEach(condition -> Trees.addCondition(select, condition));
        select.node().remove("qualify");
        var passed = names.stream().map(name -> Expr.column(List.of(name))).filter(this::isRead);
        rows.replaceItems(Stream.concat(passed, Trees.named(moved, prefix)).toList());
        return rows;
    }

    /// DuckDB has only the columns of the table that the statement names.
    private boolean isRead(Expr name) {
        var read = table.storedIn(table.column(name).orElseThrow()).stream().map(Column::id);
        return read.allMatch(table.scan().spec().columnIds()::contains);
    }

    private boolean isOwn(Expr written) {
        return Trees.parts(written).allMatch(scope::isPure)
                && !written.has(Kind.LAMBDA)
                && Trees.parts(written)
                        .filter(Trees::isName)
                        .allMatch(name -> table.column(name).isPresent());
    }

    /// The columns of the table that some expressions name.
    private Set<Expr> resolvedNames(List<Expr> written) {
        var found = new HashSet<Expr>();
        written.stream()
                .flatMap(Trees::parts)
                .filter(Trees::isName)
                .forEach(name -> table.column(name).map(Trees::copy).ifPresent(found::add));
        return found;
    }

    /// A copy without the keys of other relations, which have one value for the deciding columns.
    private Expr ofTable(Expr call, JoinPartners partners, Set<Expr> deciding) {
        var window = Trees.copy(call);
        var keys =
                call.node()
                        .path("partitions")
                        .valueStream()
                        .map(key -> partners.ownEqual(Expr.of(key), columns.from()))
                        .toList();
        var own = keys.stream().filter(this::isOwn).toList();
        var plain = resolvedNames(own.stream().filter(Trees::isName).toList());
        var others = keys.stream().filter(key -> !isOwn(key)).toList();
        unless(
                plain.containsAll(deciding) && plain.containsAll(resolvedNames(others)),
                "a join divides a partition");
        var partitions = window.node().putArray("partitions");
        unless(
                window.operands().stream().allMatch(this::isOwn)
                        && Trees.parts(window).noneMatch(partners::isMerged),
                "it reads another relation");
        own.forEach(key -> partitions.add(Trees.copy(key).node()));
        return window;
    }
}
