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

/// Finds the [JoinFilter]s of one SELECT, in its joins and in `IN (SELECT …)`.
public final class JoinFilters {
    /// The work grows with the square of their number.
    private static final int LEAVES_MAX = 8;

    private final QueryNode select;
    private final CutScope scope;

    private final JoinOrder order;

    /// A copy of the SELECT, if it joins.
    private final QueryNode uncut;

    /// Call this before the SELECT is cut.
    public JoinFilters(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        this.select = select;
        this.scope = scope;
        var all = leaves(select);
        boolean hasPartners =
                all.size() > 1 || Trees.conjuncts(select).stream().anyMatch(Trees::isInSubquery);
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
            for (var target : leaves.subList(i + 1, leaves.size())) {
                if (order.mayNarrow(leaves.get(i), target)) {
                    found.addAll(between(target, leaves.get(i).node()));
                }
            }
        }
        return found;
    }

    private List<JoinFilter> between(JoinLeaf leaf, RelationNode partner) {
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
        for (var join : from.withParts().filter(part -> pairs(part, target, partner)).toList()) {
            var own = join.conditions().stream().flatMap(Trees::conjuncts).toList();
            own.forEach(each -> comparisons.addAll(Comparison.within(each)));
            conditions.addAll(join.isAsOf() ? List.of() : own);
            var keys = join.usingColumns();
            // The last key of ASOF is no equality.
            for (String key : keys.subList(0, Math.max(0, keys.size() - (join.isAsOf() ? 1 : 0)))) {
                var column = Expr.column(List.of(key));
                if (!JoinTree.mayBeKeyOfOthers(column.path(), target, from)) {
                    comparisons.add(new Comparison(column, column, true, true));
                }
            }
        }
        var found = new ArrayList<JoinFilter>();
        for (var comparison : comparisons) {
            var meaning = meaning(leaf, comparison, partner);
            if (meaning.isPresent()) {
                conditions.removeIf(each -> type(each, partner).isEmpty());
                found.add(
                        new JoinFilter(
                                leaf.table().orElseThrow().mention(),
                                meaning.get(),
                                partner,
                                comparison.value(),
                                Optional.empty(),
                                List.copyOf(conditions),
                                scope.commonTables()));
            }
        }
        return JoinFilter.combine(found, leaf.table().orElseThrow().scan().table().schema());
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
                found.addAll(ofSubquery(condition));
            }
        }
        return found;
    }

    private List<JoinFilter> ofSubquery(Expr condition) {
        var left = condition.child();
        var subjects = left.function().equals("row") ? left.arguments() : List.of(left);
        var names =
                Stream.iterate(1, i -> i + 1).limit(subjects.size()).map(i -> "__" + i).toList();
        var partner = RelationNode.subquery(condition.subquery().copy(), "__keys");
        partner.nameColumns(names);
        var found = new ArrayList<JoinFilter>();
        for (var leaf : order.leaves()) {
            var flat = leaf.table().filter(_ -> JoinTree.isKept(leaf.node(), select.from()));
            var own = new ArrayList<JoinFilter>();
            for (int i = 0; flat.isPresent() && i < subjects.size(); i++) {
                var value = Expr.column(List.of(names.get(i)));
                var comparison = new Comparison(subjects.get(i), value, true, true);
                meaning(leaf, comparison, partner)
                        .map(meaning ->
                                new JoinFilter(
                                        flat.get().mention(),
                                        meaning,
                                        partner,
                                        value,
                                        Optional.empty(),
                                        List.of(),
                                        scope.commonTables()))
                        .ifPresent(own::add);
            }
            flat.ifPresent(
                    table -> found.addAll(JoinFilter.combine(own, table.scan().table().schema())));
        }
        if (!found.isEmpty()) {
            condition.subquery().node().removeAll().setAll(QueryNode.allOf(partner).node());
        }
        return found;
    }

    /// @return empty unless the expression depends on nothing but a row of the partner
    private Optional<SqlType> type(Expr written, RelationNode partner) {
        boolean mayBeOwn =
                Trees.isFixed(written, scope.functions())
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
                .flatMap(column ->
                        type(comparison.value(), partner)
                                .flatMap(type -> meaning(column, comparison, type)));
    }

    private static Optional<Meaning> meaning(Column column, Comparison comparison, SqlType type) {
        if (column.semantic() == Column.Semantic.TIMESTAMP) {
            boolean mayBeRounded = !type.equals(SqlType.of(column.type()));
            var times = new Meaning.Times(comparison.isLower(), comparison.isUpper(), mayBeRounded);
            return Optional.<Meaning>of(times).filter(_ -> type.isTimestamp() && !type.hasZone());
        }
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
