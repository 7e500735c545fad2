package terrane.query.sql.merge;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.execute.QueryDescriber;
import terrane.query.plan.MergeJoin;
import terrane.query.plan.MergeJoin.Output;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.FromColumns.Entry;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A join by keys and a time that has been taken out of its statement.
///
/// @param names of the outputs
public record TimeJoin(JoinSide left, JoinSide right, MergeJoin merge, List<String> names) {
    /// Those that Arrow carries without a loss, and without nesting.
    private static final Pattern CARRIED_TYPE =
            Pattern.compile(
                    "BOOLEAN|U?(?:TINYINT|SMALLINT|INTEGER|BIGINT)|FLOAT|DOUBLE|DECIMAL[(0-9,)]+"
                            + "|DATE|TIMESTAMP[A-Z_ ]*|VARCHAR|JSON|BLOB");

    /// A join in the FROM clause of a SELECT.
    ///
    /// @param isSwapped whether its right side is the left one of the merge
    public record Place(QueryNode select, RelationNode join, boolean isSwapped) {
        /// The side of which a merge goes through all rows.
        public RelationNode left() {
            return isSwapped() ? join.right() : join.left();
        }

        /// The side in which it looks for their partners, without a `DISTINCT` that has no effect.
        public RelationNode right() {
            var right =
                    RelationNode.of((isSwapped() ? join.left() : join.right()).node().deepCopy());
            if (join.isFilteringJoin()
                    && right.kind() == RelationNode.Kind.SUBQUERY
                    && right.query().node().path("modifiers").size() == 1
                    && Trees.modifier(right.query(), "DISTINCT_MODIFIER")
                            .filter(distinct -> !distinct.has("distinct_on_targets"))
                            .isPresent()) {
                Trees.removeDistinct(right.query());
            }
            return right;
        }

        /// Whether a time of one side may have to lie in a range that the other has.
        public boolean mayHaveRange() {
            var ofJoin = join.conditions().stream().flatMap(Trees::conjuncts);
            var all = Stream.concat(ofJoin, Trees.conjuncts(select).stream());
            return all.anyMatch(each ->
                    Trees.parts(each).filter(Trees::isName).map(Expr::path).distinct().count() > 1
                            && Comparison.within(each).stream()
                                    .anyMatch(half -> !half.isEquality()));
        }

        /// The same join with its sides in the other roles, which only a range can need.
        public Optional<Place> swapped() {
            return Optional.of(new Place(select, join, true))
                    .filter(_ ->
                            join.joinType().equals("INNER")
                                    && !join.isAsOf()
                                    && !join.hasKeys()
                                    && mayHaveRange());
        }
    }

    /// The joins outside of expressions and recursions; each comes behind those within it.
    public static List<Place> within(JsonNode part) {
        var places = new ArrayList<Place>();
        if (!part.has("class") && !part.has("cte_name")) {
            part.forEach(child -> places.addAll(within(child)));
            if (part.has("from_table")) {
                var select = QueryNode.of(part);
                select.from().withParts().toList().reversed().stream()
                        .filter(each -> each.kind() == RelationNode.Kind.JOIN)
                        .forEach(join ->
                                places.add(
                                        new Place(select, join, join.joinType().equals("RIGHT"))));
            }
        }
        return places;
    }

    /// Puts a temporary relation in the place of a join. The relations of its statement must exist.
    ///
    /// @throws terrane.query.plan.OtherQueryException if a merge cannot do its work. The statement
    ///   is of no use then
    public static TimeJoin take(
            Place place, String relation, QueryDescriber describer, Binder binder) {
        var select = place.select();
        var join = place.join();
        var kind = kind(place);
        var left = new JoinSide(place.left(), describer);
        var right = new JoinSide(place.right(), describer);
        var conditions = new JoinConditions(select, join, left, right, binder);
        var keyNames = join.usingColumns();
        var names =
                new JoinNames(
                        select,
                        JoinSide.columnsOf(join, describer),
                        relation,
                        describer,
                        entry -> output(entry, keyNames, left, right));
        names.expandStars();
        var rest = QueryNode.allOf(RelationNode.temporary(relation));
        rest.from().nameAs(relation);
        conditions.others().forEach(condition -> Trees.addCondition(rest, condition));
        conditions.remove();
        join.node().removeAll().setAll(RelationNode.subquery(rest, relation).node());

        var used = names.rename();
        var outputs = new ArrayList<>(used.keySet());
        var outputNames = new ArrayList<>(used.values());
        if (outputs.isEmpty()) { // DuckDB takes no rows without columns
            outputs.add(new Output(false, conditions.time().left()));
            outputNames.add(relation + "_time");
        }
        unless(
                Stream.concat(left.types().stream(), right.types().stream())
                        .allMatch(type -> CARRIED_TYPE.matcher(type).matches()),
                "it needs a column of a type that a merge does not copy");
        var merge =
                new MergeJoin(
                        kind,
                        conditions.keys(),
                        conditions.time(),
                        conditions.match(),
                        conditions.range(),
                        outputs);
        return new TimeJoin(left, right, merge, outputNames);
    }

    private static MergeJoin.Kind kind(Place place) {
        unless(
                place.select()
                        .from()
                        .withParts()
                        .filter(part -> part.kind() == RelationNode.Kind.JOIN)
                        .noneMatch(join -> JoinTree.plainType(join).isEmpty()),
                "a join is natural or positional, or has a name");
        String type = place.join().joinType();
        unless(
                type.matches(place.join().isAsOf() ? "INNER|LEFT" : "INNER|LEFT|RIGHT|SEMI|ANTI"),
                "a merge does not find the right rows without a partner");
        return type.equals("RIGHT") ? MergeJoin.Kind.LEFT : MergeJoin.Kind.valueOf(type);
    }

    /// @param keyNames those of USING, which mean the left side
    private static Output output(
            Entry entry, List<String> keyNames, JoinSide left, JoinSide right) {
        var name = entry.reference();
        boolean isKey =
                entry.relation().isEmpty()
                        && keyNames.stream().anyMatch(entry.name()::equalsIgnoreCase);
        boolean isRight = !isKey && !left.computes(name);
        var side = isRight ? right : left;
        unless(side.computes(name), "a column has no name of its own");
        return new Output(isRight, side.add(name));
    }

    /// DuckDB's names for the types of the outputs.
    public List<String> types() {
        var ofLeft = left.types();
        var ofRight = right.types();
        return merge.outputs().stream()
                .map(each -> (each.isRight() ? ofRight : ofLeft).get(each.place()))
                .toList();
    }
}
