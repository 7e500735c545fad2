package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.Column;
import terrane.query.plan.TableScan;
import terrane.query.sql.cut.join.JoinFilters;
import terrane.query.sql.cut.lookup.JoinLookups;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A [FlatRelation] in the FROM clause of a SELECT, perhaps joined with other relations. Each row
/// of the clause has one of its rows, unless an outer join fills it with nulls.
///
/// @param leaf the relation in the clause
/// @param joins all of the clause
/// @param others the relations with which it is joined
record SelectSource(
        QueryNode select,
        FlatRelation relation,
        RelationNode leaf,
        List<RelationNode> joins,
        List<RelationNode> others,
        JoinLookups lookups) {
    /// From the left.
    static List<SelectSource> of(
            QueryNode select, Map<String, TableScan> scans, CutScope scope, JoinFilters filters) {
        var all = select.from().withParts().toList();
        var joins = all.stream().filter(each -> each.kind() == RelationNode.Kind.JOIN).toList();
        var sources = new ArrayList<SelectSource>();
        for (var leaf : JoinTree.keptOrFilled(select.from())) {
            var others =
                    all.stream()
                            .filter(each ->
                                    each.kind() != RelationNode.Kind.JOIN && !each.isAt(leaf))
                            .toList();
            FlatRelation.within(select, leaf, scans, scope.binder())
                    .ifPresent(flat -> {
                        var lookups = filters.lookups(leaf, flat);
                        sources.add(new SelectSource(select, flat, leaf, joins, others, lookups));
                    });
        }
        return select.node().has("sample") ? List.of() : sources;
    }

    boolean isJoined() {
        return !joins.isEmpty();
    }

    /// Whether the clause may have rows without one of this relation.
    boolean isFilled() {
        return !JoinTree.isKept(leaf, select.from());
    }

    /// Whether a name may stand for the columns of both sides of a join.
    boolean isMerged(Expr name) {
        return name.is(Kind.COLUMN_REF)
                && name.path().size() == 1
                && joins.stream().anyMatch(join -> JoinTree.hasKey(join, name.path().getFirst()));
    }

    /// In a join, a name that is an alias could also be a column of another relation.
    Expr resolve(Expr expression) {
        unless(
                !isJoined() || Trees.parts(expression).noneMatch(this::isAlias),
                "a name may be an alias or a column of another relation");
        return lookups.mark(relation.resolve(expression, select));
    }

    /// Whether a name is no column of the relation, but the alias of something else.
    boolean isAlias(Expr name) {
        return name.is(Kind.COLUMN_REF)
                && relation.column(name).isEmpty()
                && Trees.itemCalled(select, name)
                        .filter(item ->
                                !item.is(Kind.COLUMN_REF)
                                        || !item.path()
                                                .getLast()
                                                .equalsIgnoreCase(name.path().getLast()))
                        .isPresent();
    }

    /// Whether a part of a subquery may aggregate the rows of this SELECT, as an aggregate does
    /// that names only their columns. A macro may hide one.
    boolean mayAggregateRows(JsonNode part, FunctionKinds functions) {
        if (SelectNames.isA(part, "FUNCTION") && !Trees.isPure(Expr.of(part), functions)) {
            return part.findParents("column_names").stream().map(Expr::of).anyMatch(this::mayBeOwn);
        }
        return part.valueStream().anyMatch(child -> mayAggregateRows(child, functions));
    }

    private boolean mayBeOwn(Expr name) {
        return isJoined()
                || Trees.hasAlias(name, select)
                || relation.resolveColumns(name).filter(Trees.copy(name)::equals).isEmpty();
    }

    /// Those that a row must meet to have an effect: of WHERE and the inner and semi joins above
    /// it, or of the join that fills it with nulls.
    List<FlatRelation.Condition> conditions() {
        var inner =
                JoinTree.above(leaf, select.from()).stream()
                        .filter(join -> join.joinType().matches("INNER|SEMI") && !join.isAsOf());
        var ofJoins =
                Stream.concat(inner, JoinTree.filling(leaf, select.from()).stream())
                        .flatMap(join -> join.conditions().stream())
                        .flatMap(Trees::conjuncts)
                        .filter(each ->
                                Trees.parts(each)
                                        .noneMatch(part -> isAlias(part) || isMerged(part)));
        return Stream.concat(Trees.conjuncts(select).stream().filter(_ -> !isFilled()), ofJoins)
                .map(each -> new FlatRelation.Condition(each, resolve(each)))
                .toList();
    }

    /// A column that WHERE wants to be null, and that is so only in the rows that a join has
    /// filled.
    Optional<Column> excludingColumn() {
        return Trees.conjuncts(select).stream()
                .filter(condition -> isFilled() && condition.isForm("OPERATOR_IS_NULL"))
                .map(condition -> condition.operands().getFirst())
                .filter(name -> !isMerged(name))
                .flatMap(name -> relation.storedAt(name).stream())
                .filter(column ->
                        column.semantic() == Column.Semantic.TIMESTAMP
                                || equalNames()
                                        .map(relation::storedAt)
                                        .anyMatch(Optional.of(column)::equals))
                .findFirst();
    }

    /// Those that are not null in a row with a partner.
    private Stream<Expr> equalNames() {
        return JoinTree.filling(leaf, select.from()).stream()
                .flatMap(join ->
                        Stream.concat(
                                join.usingColumns().stream()
                                        .map(name -> Expr.column(List.of(name))),
                                join.conditions().stream()
                                        .flatMap(Trees::conjuncts)
                                        .filter(condition -> condition.isForm("COMPARE_EQUAL"))
                                        .flatMap(condition -> condition.operands().stream())
                                        .filter(name -> !isMerged(name))));
    }

    /// The resolved expressions on which the joins depend, and conditions behind them.
    List<Expr> joinKeys(CutScope scope, ScanFilter filter) {
        var behind = Trees.conjuncts(select).stream().filter(_ -> isFilled()).map(this::resolve);
        return Stream.concat(behind, pairingKeys(scope, filter).stream()).toList();
    }

    /// The same without those conditions.
    ///
    /// @param filter what it has taken holds for all rows
    List<Expr> pairingKeys(CutScope scope, ScanFilter filter) {
        for (var other : others) {
            boolean isApart =
                    switch (other.kind()) {
                        case BASE_TABLE, EMPTY -> true;
                        case SUBQUERY -> scope.typeAlone(other.query()).isPresent();
                        case TABLE_FUNCTION, EXPRESSION_LIST ->
                                other.node().findValue("column_names") == null;
                        case JOIN, PIVOT -> false;
                    };
            unless(isApart, "a joined relation may use a column of another");
        }
        var keys = new ArrayList<Expr>();
        for (var join : joins) {
            join.conditions().stream()
                    .flatMap(Trees::conjuncts)
                    .filter(condition -> !filter.hasTaken(condition))
                    .forEach(condition -> keys.add(resolve(condition)));
            for (String name : join.usingColumns()) {
                relation.column(Expr.column(List.of(name)))
                        .map(own -> compared(own, name, join))
                        .ifPresent(keys::add);
            }
        }
        return keys;
    }

    /// A column of USING, or the inequality for which it stands.
    private Expr compared(Expr own, String name, RelationNode join) {
        var right = join.right();
        if (JoinTree.equalColumns(join).contains(name)
                || !leaf.isAt(join.left())
                || right.kind() == RelationNode.Kind.JOIN
                || right.name().isEmpty()) {
            return own;
        }
        var other = Expr.column(List.of(right.name(), name));
        return Expr.of(SqlNodes.isLess(Trees.copy(own).node(), other.node()));
    }
}
