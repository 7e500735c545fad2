package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A [FlatRelation] in the FROM clause of a SELECT, perhaps joined with other relations. Each row
/// of the clause has one of its rows: it is on no side that a join fills with nulls.
///
/// @param joins all of the clause
/// @param others the relations with which it is joined
record SelectSource(
        QueryNode select,
        FlatRelation relation,
        List<RelationNode> joins,
        List<RelationNode> others) {
    /// From the left.
    static List<SelectSource> of(QueryNode select, Map<String, TableScan> scans, Binder binder) {
        var all = within(select.from()).toList();
        var joins = all.stream().filter(each -> each.kind() == RelationNode.Kind.JOIN).toList();
        var sources = new ArrayList<SelectSource>();
        for (var leaf : kept(select.from()).toList()) {
            var others =
                    all.stream()
                            .filter(each ->
                                    each.kind() != RelationNode.Kind.JOIN && !each.isAt(leaf))
                            .toList();
            FlatRelation.of(leaf, scans, binder)
                    .ifPresent(flat -> sources.add(new SelectSource(select, flat, joins, others)));
        }
        return select.node().has("sample") ? List.of() : sources;
    }

    private static Stream<RelationNode> within(RelationNode from) {
        return from.kind() == RelationNode.Kind.JOIN
                ? Stream.of(Stream.of(from), within(from.left()), within(from.right()))
                        .flatMap(each -> each)
                : Stream.of(from);
    }

    private static Stream<RelationNode> kept(RelationNode from) {
        if (from.kind() != RelationNode.Kind.JOIN) {
            return Stream.of(from);
        }
        boolean isPlain =
                from.node().path("ref_type").asString("REGULAR").matches("REGULAR|CROSS")
                        && Stream.of("alias", "sample", "column_name_alias")
                                .noneMatch(from.node()::has);
        return switch (isPlain ? from.joinType() : "") {
            case "INNER" -> Stream.concat(kept(from.left()), kept(from.right()));
            case "LEFT", "SEMI", "ANTI" -> kept(from.left());
            case "RIGHT" -> kept(from.right());
            default -> Stream.empty();
        };
    }

    boolean isJoined() {
        return !joins.isEmpty();
    }

    /// In a join, a name that is an alias could also be a column of another relation.
    Expr resolve(Expr expression) {
        unless(
                !isJoined() || Trees.parts(expression).noneMatch(this::isAlias),
                "a name may be an alias or a column of another relation");
        return relation.resolve(expression, select);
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

    /// Those of WHERE.
    List<FlatRelation.Condition> conditions() {
        return Trees.conjuncts(select).stream()
                .map(each -> new FlatRelation.Condition(each, resolve(each)))
                .toList();
    }

    /// The resolved expressions on which the joins depend.
    List<Expr> joinKeys(CutScope scope) {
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
            join.conditions().forEach(condition -> keys.add(resolve(condition)));
            join.usingColumns()
                    .forEach(name ->
                            relation.column(Expr.column(List.of(name))).ifPresent(keys::add));
        }
        return keys;
    }
}
