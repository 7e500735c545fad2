package terrane.query.sql.cut.join;

import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.lookup.JoinLookups;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.ShiftedTime;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Finds the [JoinFilter]s of one SELECT, in its joins, in `IN (SELECT …)`, and for the subqueries
/// that use its columns.
public final class JoinFilters {
    /// The work grows with the square of their number.
    private static final int LEAVES_MAX = 8;

    private final QueryNode select;
    private final Map<String, TableScan> scans;
    private final CutScope scope;
    private final JoinOrder order;

    /// A copy of the SELECT, if it joins.
    private final QueryNode uncut;

    /// Call this before the SELECT is cut.
    public JoinFilters(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        this.select = select;
        this.scans = scans;
        this.scope = scope;
        var all = leaves(select);
        boolean hasPartners =
                all.size() > 1
                        || Trees.conjuncts(select).stream()
                                .anyMatch(each ->
                                        Trees.isInSubquery(each) || !withScalars(each).isEmpty());
        boolean isTried = hasPartners && all.size() <= LEAVES_MAX && !select.node().has("sample");
        var leaves =
                all.stream()
                        .filter(_ -> isTried)
                        .map(leaf -> JoinLeaf.of(leaf, select, scans, scope));
        this.order = new JoinOrder(select, leaves.toList(), scope.functions());
        this.uncut = all.size() > 1 && isTried ? select.copy() : select;
    }

    private static List<RelationNode> leaves(QueryNode select) {
        return select.from()
                .withParts()
                .filter(part -> part.kind() != RelationNode.Kind.JOIN)
                .toList();
    }

    /// What the scan of one relation may look up in the others. Call this before the SELECT is cut.
    public JoinLookups lookups(RelationNode target, FlatRelation table) {
        var copies = leaves(uncut);
        var earlier = order.sorted().stream().takeWhile(leaf -> !leaf.node().isAt(target)).toList();
        var others = new ArrayList<JoinLookups.Other>();
        for (int i = 0; i < order.leaves().size() && scope.ability().hasLookups(); i++) {
            var leaf = order.leaves().get(i);
            if (!leaf.node().isAt(target)) {
                boolean isEarlier =
                        earlier.stream().anyMatch(each -> each.node().isAt(leaf.node()));
                others.add(
                        new JoinLookups.Other(
                                leaf.node(), copies.get(i), isEarlier, leaf.isFlat()));
            }
        }
        return new JoinLookups(select, uncut, target, table, others, scope);
    }

    /// Call this before the SELECT is cut.
    public List<JoinFilter> ofJoins() {
        var leaves = order.sorted();
        var found = new ArrayList<JoinFilter>();
        for (int i = 0; i < leaves.size(); i++) {
            var earlier = leaves.get(i);
            for (var later : leaves.subList(i + 1, leaves.size())) {
                boolean mayGoEitherWay = order.mayGoEitherWay(earlier, later);
                boolean mayNarrow = order.mayNarrow(earlier, later);
                if (mayNarrow || mayGoEitherWay) {
                    found.addAll(between(later, earlier.node(), true, !mayNarrow));
                }
                if (mayGoEitherWay) {
                    found.addAll(between(earlier, later.node(), false, true));
                }
            }
        }
        return found;
    }

    /// @param needsTime whether there are no filters unless one is on the time
    private List<JoinFilter> between(
            JoinLeaf leaf, RelationNode partner, boolean isOfSmaller, boolean needsTime) {
        var target = leaf.node();
        var comparisons = new ArrayList<Comparison>();
        var conditions = new ArrayList<Expr>();
        var from = select.from();
        if (JoinTree.isKept(partner, from)) {
            conditions.addAll(Trees.conjuncts(select));
            if (JoinTree.isKept(target, from)) {
                conditions.forEach(each -> comparisons.addAll(Comparison.within(each)));
            }
        }
        var joins = from.withParts().filter(part -> pairs(part, target, partner)).toList();
        for (var join : joins) {
            var own = join.conditions().stream().flatMap(Trees::conjuncts).toList();
            own.forEach(each -> comparisons.addAll(Comparison.within(each)));
            conditions.addAll(join.isAsOf() ? List.of() : own);
            comparisons.addAll(ofUsing(join, target));
        }
        var nearest =
                joins.stream()
                        .filter(join -> join.isAsOf() && target.isAt(join.right()) && leaf.isFlat())
                        .findFirst()
                        .flatMap(NearestRows::of);
        var pairing = new Pairing(leaf, partner, comparisons, conditions, nearest);
        return needsTime && times(pairing).isEmpty() ? List.of() : filters(pairing, isOfSmaller);
    }

    /// What a row of a table must meet with some row of a partner to have an effect.
    ///
    /// @param conditions of which those count that name only the partner
    private record Pairing(
            JoinLeaf leaf,
            RelationNode partner,
            List<Comparison> comparisons,
            List<Expr> conditions,
            Optional<NearestRows> nearest) {}

    private TimeFilters times(Pairing pairing) {
        return new TimeFilters(
                pairing.leaf(),
                pairing.comparisons(),
                value -> type(value, pairing.partner()),
                scope.binder());
    }

    private List<JoinFilter> filters(Pairing pairing, boolean isOfSmaller) {
        var partner = pairing.partner();
        var parts = new ArrayList<>(ofColumns(pairing.leaf(), pairing.comparisons(), partner));
        var times = times(pairing);
        pairing.nearest()
                .flatMap(rows -> times.nearest(rows, parts))
                .or(() -> times.ranges(parts))
                .ifPresent(parts::add);
        var conditions =
                pairing.conditions().stream()
                        .filter(each -> !parts.isEmpty() && type(each, partner).isPresent())
                        .toList();
        return parts.stream()
                .map(part ->
                        new JoinFilter(
                                pairing.leaf().table().orElseThrow().mention(),
                                part,
                                partner,
                                conditions,
                                scope.commonTables(),
                                isOfSmaller,
                                () -> pairing.nearest().flatMap(this::groups)))
                .toList();
    }

    private Optional<Meaning.Nearest.Groups> groups(NearestRows rows) {
        return rows.groups(
                relation -> FlatRelation.of(relation, scans, scope.binder()), scope.functions());
    }

    /// Those for correlated and lateral subqueries that compare times. Call this before the SELECT
    /// is cut.
    public List<JoinFilter> ofDependents() {
        var found = new ArrayList<JoinFilter>();
        for (var inner : DependentSelect.within(select, scans, scope.binder())) {
            var nearest = NearestRows.of(inner.query(), inner.table(), scope.functions());
            var pairings =
                    inner.partners().stream()
                            .map(partner ->
                                    new Pairing(
                                            inner.leaf(),
                                            partner,
                                            inner.comparisons(),
                                            Trees.conjuncts(select),
                                            nearest))
                            .toList();
            if (pairings.stream().anyMatch(each -> !times(each).isEmpty())) {
                pairings.forEach(each -> found.addAll(filters(each, true)));
            }
        }
        return found;
    }

    private List<Comparison> ofUsing(RelationNode join, RelationNode target) {
        boolean isLeft = JoinTree.isKept(target, join.left());
        var found = new ArrayList<Comparison>();
        for (String key : join.usingColumns()) {
            var column = Expr.column(List.of(key));
            boolean isEqual = JoinTree.equalColumns(join).contains(key);
            if (!JoinTree.mayBeKeyOfOthers(column.path(), target, select.from())) {
                found.add(new Comparison(column, column, isEqual || isLeft, isEqual || !isLeft));
            }
        }
        return found;
    }

    /// Those on tags and fields.
    private List<JoinFilter.Part> ofColumns(
            JoinLeaf leaf, List<Comparison> comparisons, RelationNode partner) {
        var found = new ArrayList<JoinFilter.Part>();
        for (var comparison : comparisons) {
            meaning(leaf, comparison, partner)
                    .map(each -> new JoinFilter.Part(each, List.of(comparison.value()), List.of()))
                    .ifPresent(found::add);
        }
        return JoinFilter.Part.combine(found, leaf.table().orElseThrow().scan().table().schema());
    }

    /// Whether a row of the target has no effect on a join unless it meets the join's condition
    /// with a row of the partner.
    private static boolean pairs(RelationNode join, RelationNode target, RelationNode partner) {
        return join.kind() == RelationNode.Kind.JOIN
                && JoinTree.sidesThatNeedPartners(join).stream()
                        .anyMatch(side ->
                                JoinTree.isKept(target, side)
                                        && JoinTree.isKept(
                                                partner,
                                                side.isAt(join.left())
                                                        ? join.right()
                                                        : join.left()));
    }

    /// Call this after the SELECT is cut, which removes some of these conditions, and before its
    /// subqueries are. It wraps the subqueries that it uses.
    public List<JoinFilter> ofSubqueries() {
        var found = new ArrayList<JoinFilter>();
        for (var condition : Trees.conjuncts(select)) {
            if (Trees.isInSubquery(condition) && scope.canShare(condition.subquery())) {
                var left = condition.child();
                var subjects = left.function().equals("row") ? left.arguments() : List.of(left);
                found.addAll(
                        ofSubquery(
                                condition.subquery(),
                                subjects.stream()
                                        .map(each -> new Comparison(each, condition, true, true))
                                        .toList()));
            }
            for (var comparison : withScalars(condition)) {
                var query =
                        QueryNode.select(
                                List.of(Trees.copy(comparison.value())), RelationNode.none());
                var filters =
                        scope.canShare(query)
                                ? ofSubquery(query, List.of(comparison))
                                : List.<JoinFilter>of();
                if (!filters.isEmpty()) {
                    var scalar = scope.binder().parse("(SELECT 0)");
                    scalar.subquery().node().removeAll().setAll(query.node());
                    comparison.value().become(scalar);
                    found.addAll(filters);
                }
            }
        }
        return found;
    }

    /// The comparisons of a bucket or a shift of a time with a value that comes from subqueries.
    private List<Comparison> withScalars(Expr condition) {
        return Comparison.within(condition).stream()
                .filter(each ->
                        each.value().has(Kind.SUBQUERY) && !each.value().has(Kind.COLUMN_REF))
                .filter(each ->
                        Trees.parts(each.value())
                                .allMatch(part ->
                                        part.isScalarSubquery()
                                                || Trees.isPure(part, scope.functions())))
                .filter(each ->
                        ShiftedTime.of(each.subject().node())
                                .filter(time -> !time.isColumn())
                                .isPresent())
                .toList();
    }

    /// @param subjects one for each column of the subquery, which takes the place of its value
    private List<JoinFilter> ofSubquery(QueryNode subquery, List<Comparison> subjects) {
        var names =
                Stream.iterate(1, i -> i + 1).limit(subjects.size()).map(i -> "__" + i).toList();
        var partner = RelationNode.subquery(subquery.copy(), "__keys");
        partner.nameColumns(names);
        var comparisons = new ArrayList<Comparison>();
        for (int i = 0; i < subjects.size(); i++) {
            var value = Expr.column(List.of(names.get(i)));
            var own = subjects.get(i);
            comparisons.add(new Comparison(own.subject(), value, own.isLower(), own.isUpper()));
        }
        var found = new ArrayList<JoinFilter>();
        for (var leaf : order.leaves()) {
            if (leaf.table().isPresent() && JoinTree.isKept(leaf.node(), select.from())) {
                var pairing = new Pairing(leaf, partner, comparisons, List.of(), Optional.empty());
                found.addAll(filters(pairing, true));
            }
        }
        if (!found.isEmpty()) {
            subquery.node().removeAll().setAll(QueryNode.allOf(partner).node());
        }
        return found;
    }

    /// @return empty unless the expression depends on nothing but a row of the partner
    private Optional<SqlType> type(Expr written, RelationNode partner) {
        boolean mayBeOwn =
                Trees.isStable(written, scope.functions())
                        && written.has(Kind.COLUMN_REF)
                        && Trees.parts(written)
                                .filter(part -> part.is(Kind.COLUMN_REF))
                                .map(Expr::path)
                                .allMatch(path -> mayBeOf(partner, path));
        var query = QueryNode.select(List.of(Trees.copy(written)), partner);
        return mayBeOwn && scope.canShare(query) ? scope.typeAlone(query) : Optional.empty();
    }

    private boolean mayBeOf(RelationNode partner, List<String> name) {
        return name.size() == 1
                ? !JoinTree.mayBeKeyOfOthers(name, partner, select.from())
                : name.getFirst().equalsIgnoreCase(partner.name());
    }

    /// @return empty unless the scan can choose its rows by the comparison
    private Optional<Meaning> meaning(JoinLeaf leaf, Comparison comparison, RelationNode partner) {
        var flat = leaf.table().orElseThrow();
        var subject = leaf.resolve().apply(comparison.subject());
        var label = subject.flatMap(each -> LabelReads.name(each, flat));
        if (label.isPresent() && comparison.isEquality()) {
            return type(comparison.value(), partner)
                    .filter(SqlType.TEXT::equals)
                    .map(_ -> new Meaning.LabelValues(label.get(), false));
        }
        return subject.flatMap(flat::stored)
                .filter(column -> column.semantic() != Column.Semantic.TIMESTAMP)
                .flatMap(column ->
                        type(comparison.value(), partner)
                                .flatMap(type -> meaning(column, comparison, type)));
    }

    private static Optional<Meaning> meaning(Column column, Comparison comparison, SqlType type) {
        if (column.semantic() == Column.Semantic.FIELD && !column.type().isText()) {
            return asDouble(column)
                    .filter(_ -> type.isInteger() || type.isFractional())
                    .map(field ->
                            new Meaning.Numbers(
                                    field,
                                    comparison.isLower(),
                                    comparison.isUpper(),
                                    OptionalInt.empty()));
        }
        boolean isAlike =
                column.type() == ColumnType.STRING
                        ? type.equals(SqlType.TEXT)
                        : column.semantic() == Column.Semantic.TAG
                                && SqlType.of(column.type()).isInteger()
                                && type.isInteger();
        return Optional.<Meaning>of(new Meaning.Values(column.id(), false, false))
                .filter(_ -> isAlike && comparison.isEquality());
    }

    private static Optional<RowExpr> asDouble(Column field) {
        var stored = new RowExpr.Stored(field.id());
        if (field.type().physical() == ColumnType.Physical.DOUBLE) {
            return Optional.of(stored);
        }
        return Optional.<RowExpr>of(RowExpr.Operation.TO_REAL.of(stored))
                .filter(_ ->
                        SqlType.of(field.type()).isInteger() && field.type() != ColumnType.UINT64);
    }
}
