package terrane.query.sql.band;

import static terrane.query.sql.band.TimeBand.MARGIN_SECONDS;

import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Keeps DuckDB from comparing each row of a series with each other one (decision 0147).
///
/// Time is cut into buckets as long as a [TimeBand]. Each row of one relation stands twice: for its
/// bucket and for the next. A row of the other looks only into the bucket in which its band ends,
/// so it finds each of its partners once.
public final class BandJoins {
    /// What a binder must know to compute the usual distances.
    public static final FunctionKinds CONSTANT_FUNCTIONS =
            new FunctionKinds(
                    Set.of(),
                    Set.of(
                            ("+ - * / // trunc epoch date_part to_microseconds to_milliseconds"
                                            + " to_seconds to_minutes to_hours to_days to_weeks")
                                    .split(" ")),
                    Map.of());

    private final Binder binder;
    private final Function<QueryNode, List<ResultColumn>> describer;
    private final ToLongFunction<RelationNode> sizes;

    /// Conditions that must all hold.
    ///
    /// @param holder has them in a field
    /// @param leaves the relations whose rows have no effect unless they meet these
    private record Clause(
            QueryNode select, ObjectNode holder, String field, List<RelationNode> leaves) {
        List<Expr> conditions() {
            return holder.has(field)
                    ? Trees.conjuncts(Expr.of(holder.path(field))).toList()
                    : List.of();
        }
    }

    /// @param leaf has the band's own column
    private record Choice(RelationNode leaf, TimeBand band) {}

    /// @param describer gives the columns of a query; none if DuckDB refuses it
    /// @param sizes about how many rows a relation has; the smaller one stands twice
    public BandJoins(
            Binder binder,
            Function<QueryNode, List<ResultColumn>> describer,
            ToLongFunction<RelationNode> sizes) {
        this.binder = binder;
        this.describer = describer;
        this.sizes = sizes;
    }

    /// Says quickly of most other statements that they have no such join.
    public static boolean isPossible(QueryNode statement) {
        boolean hasJoin =
                statement.node().findValue("join_type") != null
                        || statement.node().findValue("subquery_type") != null;
        return hasJoin
                && clauses(statement).stream()
                        .anyMatch(each -> TimeBand.mayBeIn(each.conditions()));
    }

    /// @param statement is not changed
    /// @return empty if no join gets buckets
    public Optional<QueryNode> rewrite(QueryNode statement) {
        var current = statement;
        // Those within a relation come first, so that a change moves no clause that is to come.
        for (int place = clauses(statement).size() - 1; place >= 0; place--) {
            if (!TimeBand.mayBeIn(clauses(current).get(place).conditions())) {
                continue;
            }
            var changed = current.copy();
            var clause = clauses(changed).get(place);
            var choice = choose(clause);
            if (choice.isPresent()) {
                QueryNode.within(changed.node())
                        .forEach(each -> Trees.keepHeadings(each, Kind.SUBQUERY, binder));
                addBuckets(clause, choice.get(), "__band_" + place);
                var columns = describer.apply(changed.copy());
                if (!columns.isEmpty() && columns.equals(describer.apply(statement.copy()))) {
                    current = changed;
                }
            }
        }
        return Optional.of(current).filter(each -> !each.isAt(statement));
    }

    /// From the outside in.
    private static List<Clause> clauses(QueryNode statement) {
        var clauses = new ArrayList<Clause>();
        for (var select : QueryNode.within(statement.node())) {
            if (select.kind() != QueryNode.Kind.SELECT_NODE) {
                continue;
            }
            // A sample is drawn before WHERE.
            var kept =
                    select.node().has("sample")
                            ? List.<RelationNode>of()
                            : JoinTree.kept(select.from());
            clauses.add(new Clause(select, select.node(), "where_clause", kept));
            select.from()
                    .withParts()
                    .filter(part -> part.kind() == RelationNode.Kind.JOIN)
                    .forEach(join ->
                            clauses.add(
                                    new Clause(select, join.node(), "condition", partners(join))));
        }
        return clauses;
    }

    private static List<RelationNode> partners(RelationNode join) {
        var sides =
                switch (join.isAsOf() ? "" : JoinTree.plainType(join)) {
                    case "INNER" -> List.of(join.left(), join.right());
                    case "LEFT", "SEMI", "ANTI" -> List.of(join.right());
                    case "RIGHT" -> List.of(join.left());
                    default -> List.<RelationNode>of();
                };
        return sides.stream().filter(side -> side.kind() != RelationNode.Kind.JOIN).toList();
    }

    private Optional<Choice> choose(Clause clause) {
        var bands = TimeBand.within(clause.conditions(), binder);
        return clause.leaves().reversed().stream()
                .filter(leaf -> leaf.kind() != RelationNode.Kind.EMPTY)
                .sorted(Comparator.comparingLong(sizes))
                .flatMap(leaf -> bands.stream().map(band -> new Choice(leaf, band)))
                .filter(each -> has(each.leaf(), each.band().own(), clause.select()))
                .filter(each -> !has(each.leaf(), each.band().other(), clause.select()))
                .filter(each -> new AddedColumns(clause.select(), each.leaf().name()).canHide())
                .findFirst();
    }

    /// Whether a name in a SELECT means a column of a relation.
    private boolean has(RelationNode leaf, Expr column, QueryNode select) {
        var path = column.path();
        if (path.size() > 1) {
            return path.size() == 2 && path.getFirst().equalsIgnoreCase(leaf.name());
        }
        return select.from()
                        .withParts()
                        .noneMatch(
                                join -> join.isNatural() || JoinTree.hasKey(join, path.getFirst()))
                && describer.apply(QueryNode.allOf(leaf).copy()).stream()
                        .anyMatch(each -> each.name().equalsIgnoreCase(path.getFirst()));
    }

    private void addBuckets(Clause clause, Choice choice, String column) {
        var band = choice.band();
        var leaf = choice.leaf();
        double length = band.most() - band.least() + 2 * MARGIN_SECONDS;
        var twice =
                Expr.operator(bucket(band.own(), 0, length), "+", binder.parse("unnest([0, 1])"));
        twice.nameAs(column);
        var rows = QueryNode.allOf(RelationNode.of(leaf.node().deepCopy()));
        rows.addItem(twice);
        new AddedColumns(clause.select(), leaf.name()).hide(column, leaf);
        var doubled = RelationNode.subquery(rows, leaf.name());
        leaf.node().removeAll().setAll(doubled.node());

        var isInBucket = binder.parse(column + " = 0");
        isInBucket
                .operands()
                .getLast()
                .become(bucket(band.other(), band.most() + MARGIN_SECONDS, length));
        var all = List.of(isInBucket.node(), clause.holder().path(clause.field()));
        clause.holder().set(clause.field(), SqlNodes.and(all));
    }

    /// Only times and dates have both functions. The infinite ones share a bucket.
    private Expr bucket(Expr time, double addedSeconds, double length) {
        var bucket =
                binder.parse(
                        ("CASE WHEN isfinite(x) THEN floor((epoch(x) + '%s'::DOUBLE) /"
                                        + " '%s'::DOUBLE)::BIGINT WHEN x IS NOT NULL THEN 0 END")
                                .formatted(addedSeconds, length));
        return Trees.replaceNames(bucket, _ -> Optional.of(time)).orElseThrow();
    }
}
