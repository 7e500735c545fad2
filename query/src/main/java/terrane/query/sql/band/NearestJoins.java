package terrane.query.sql.band;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Turns each [NearestSubquery] of a statement into an ASOF join. DuckDB would pair each row of a
/// series with all earlier ones.
public final class NearestJoins {
    private final Binder binder;
    private final Function<QueryNode, List<ResultColumn>> describer;

    private sealed interface Place {
        QueryNode select();
    }

    private record Scalar(QueryNode select, Expr subquery) implements Place {}

    private record Lateral(QueryNode select, RelationNode join) implements Place {}

    /// @param describer gives the columns of a query; none if DuckDB refuses it
    public NearestJoins(Binder binder, Function<QueryNode, List<ResultColumn>> describer) {
        this.binder = binder;
        this.describer = describer;
    }

    /// Says quickly of most other statements that they have no such subquery.
    public static boolean isPossible(QueryNode statement) {
        // With a collation, one value could equal the keys of several partitions of a window.
        return statement.node().findValue("collation") == null && !places(statement).isEmpty();
    }

    /// @param statement one that [#isPossible]; it is not changed
    /// @return empty if no subquery becomes a join
    public Optional<QueryNode> rewrite(QueryNode statement) {
        var current = statement;
        int refused = 0;
        for (int number = places(statement).size();
                number > 0 && refused < places(current).size();
                number--) {
            var changed = current.copy();
            QueryNode.within(changed.node())
                    .forEach(each -> Trees.keepHeadings(each, Kind.SUBQUERY, binder));
            try {
                var place = places(changed).get(refused);
                unless(
                        place.select().isAt(changed) || !describe(place.select()).isEmpty(),
                        "it may read a query around it");
                switch (place) {
                    case Scalar scalar -> join(scalar, "__nearest_" + number);
                    case Lateral lateral -> join(lateral);
                }
                var columns = describe(changed);
                unless(
                        !columns.isEmpty() && columns.equals(describe(statement)),
                        "DuckDB refuses it");
                current = changed;
            } catch (OtherQueryException e) {
                refused++;
            }
        }
        return Optional.of(current).filter(each -> !each.isAt(statement));
    }

    private List<ResultColumn> describe(QueryNode query) {
        return describer.apply(query.copy());
    }

    private static List<Place> places(QueryNode statement) {
        var places = new ArrayList<Place>();
        for (var select : QueryNode.within(statement.node())) {
            if (select.kind() != QueryNode.Kind.SELECT_NODE
                    || select.from().kind() == RelationNode.Kind.EMPTY
                    || select.node().has("sample")) {
                continue;
            }
            // GROUP BY ALL would take a new column for a key.
            Stream.concat(
                            select.items().stream().filter(_ -> !select.isGroupedByAll()),
                            Trees.conjuncts(select).stream())
                    .filter(each -> !each.has(Kind.LAMBDA))
                    .flatMap(Trees::parts)
                    .filter(part ->
                            part.isScalarSubquery() && NearestSubquery.isPossible(part.subquery()))
                    .forEach(part -> places.add(new Scalar(select, part)));
            select.from()
                    .withParts()
                    .filter(NearestJoins::isLateral)
                    .forEach(join -> places.add(new Lateral(select, join)));
        }
        return places;
    }

    private static boolean isLateral(RelationNode join) {
        return join.kind() == RelationNode.Kind.JOIN
                && JoinTree.plainType(join).matches("INNER|LEFT")
                && !join.isAsOf()
                && !join.hasKeys()
                && join.conditions().stream().allMatch(Trees::isTrue)
                && join.right().kind() == RelationNode.Kind.SUBQUERY
                && !join.right().node().has("sample")
                && join.right().columnNames().isEmpty()
                && NearestSubquery.isPossible(join.right().query());
    }

    private NearestSubquery read(QueryNode query, String name) {
        return new NearestSubquery(query, name, describe(QueryNode.allOf(query.from())), binder);
    }

    private void join(Scalar place, String name) {
        var select = place.select();
        var nearest = read(place.subquery().subquery(), name);
        var value = nearest.value();
        var join = RelationNode.product(select.from(), nearest.rightSide(List.of()));
        join.node().put("join_type", "LEFT");
        place.subquery().become(value);
        select.node().set("from_table", join.node());
        finish(select, join, nearest);
    }

    private void join(Lateral place) {
        var join = place.join();
        var nearest = read(join.right().query(), join.right().name());
        unless(!join.right().name().isEmpty(), "it has no name");
        join.node().set("right", nearest.rightSide(nearest.items()).node());
        finish(place.select(), join, nearest);
    }

    private void finish(QueryNode select, RelationNode join, NearestSubquery nearest) {
        join.node().put("ref_type", "ASOF");
        join.joinOn(nearest.joinCondition());
        var added = new AddedColumns(select, join.right().name());
        unless(added.canHide(), "it reads columns without their names");
        nearest.addedNames().forEach(column -> added.hide(column, join.right()));
        // Of two types, one value could equal the keys of several partitions.
        for (var condition : nearest.hasWindow() ? nearest.keyConditions() : List.<Expr>of()) {
            var types =
                    describe(
                            QueryNode.select(
                                    Trees.named(condition.operands(), "k").toList(), join));
            unless(
                    types.size() == 2 && types.getFirst().type().equals(types.getLast().type()),
                    "a key has two types");
        }
    }
}
