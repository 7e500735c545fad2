package terrane.query.sql.narrow;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.RelationNode.Kind;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Makes an outer join an inner one if a condition above it drops the rows that it fills with
/// nulls. That condition can then narrow the scan.
public final class OuterJoins {
    private final RelationNode from;
    private final List<RelationNode> relations;
    private final List<Predicate<String>> columns;
    private boolean isChanged;

    private OuterJoins(RelationNode from, List<Predicate<String>> columns) {
        this.from = from;
        this.relations = visible(from).toList();
        this.columns = columns;
    }

    /// @param columns for each relation that the SELECT sees, from the left, whether it has one
    /// @return whether a join has changed
    public static boolean simplify(QueryNode select, List<Predicate<String>> columns) {
        var from = select.from();
        if (!joins(from).allMatch(OuterJoins::isPlain)) {
            return false;
        }
        // A sample is taken before WHERE.
        var conditions =
                select.node().has("where_clause") && !select.node().has("sample")
                        ? List.of(Expr.of(select.node().path("where_clause")))
                        : List.<Expr>of();
        var joins = new OuterJoins(from, columns);
        joins.simplify(from, conditions);
        return joins.isChanged;
    }

    /// The same later, when a rewrite has brought conditions and joins together.
    ///
    /// @param names gives the columns of a relation, if they are known
    public static void simplify(
            QueryNode select, Function<RelationNode, Optional<List<String>>> names) {
        if (joins(select.from()).noneMatch(join -> join.joinType().matches("LEFT|RIGHT|FULL"))) {
            return;
        }
        var all = visible(select.from()).map(names).toList();
        if (all.stream().allMatch(Optional::isPresent)) {
            var _ = simplify(select, all.stream().map(each -> test(each.orElseThrow())).toList());
        }
    }

    private static Predicate<String> test(List<String> columns) {
        return name -> columns.stream().anyMatch(name::equalsIgnoreCase);
    }

    private static Stream<RelationNode> joins(RelationNode from) {
        return from.withParts().filter(part -> part.kind() == Kind.JOIN);
    }

    private static boolean isPlain(RelationNode join) {
        return Stream.of("alias", "sample", "column_name_alias").noneMatch(join.node()::has);
    }

    private static Stream<RelationNode> visible(RelationNode part) {
        return part.kind() == Kind.JOIN
                ? sides(part).flatMap(OuterJoins::visible)
                : Stream.of(part);
    }

    private static Stream<RelationNode> sides(RelationNode join) {
        return join.isFilteringJoin()
                ? Stream.of(join.left())
                : Stream.of(join.left(), join.right());
    }

    /// @param above what each row must meet to have an effect
    private void simplify(RelationNode join, List<Expr> above) {
        String pairing = join.node().path("ref_type").asString("REGULAR");
        if (join.kind() != Kind.JOIN || !pairing.matches("REGULAR|NATURAL|CROSS")) {
            return;
        }
        String type = simplest(join, above);
        if (!type.equals(join.joinType())) {
            join.node().put("join_type", type);
            isChanged = true;
        }
        var own = join.conditions().stream().filter(_ -> type.equals("INNER"));
        var conditions = Stream.concat(above.stream(), own).toList();
        sides(join).forEach(side -> simplify(side, conditions));
    }

    /// The key of USING has the value and the type of the left side only in inner and left joins.
    private String simplest(RelationNode join, List<Expr> above) {
        String type = join.joinType();
        if (!type.matches(join.hasKeys() ? "LEFT" : "LEFT|RIGHT|FULL")) {
            return type;
        }
        boolean keepsLeft = !type.equals("RIGHT") && !needs(join.right(), above);
        boolean keepsRight = !type.equals("LEFT") && !needs(join.left(), above);
        if (keepsLeft) {
            return keepsRight ? "FULL" : "LEFT";
        }
        return keepsRight ? "RIGHT" : "INNER";
    }

    /// Whether a condition fails without a row of one side.
    private boolean needs(RelationNode side, List<Expr> conditions) {
        return conditions.stream().anyMatch(new Nulls(name -> isOf(side, name.path()))::fails);
    }

    private boolean isOf(RelationNode side, List<String> name) {
        if (name.size() > 2 || (name.size() == 1 && mayBeKey(name.getFirst()))) {
            return false;
        }
        var owners =
                IntStream.range(0, relations.size())
                        .filter(i ->
                                name.size() == 1
                                        || relations
                                                .get(i)
                                                .name()
                                                .equalsIgnoreCase(name.getFirst()))
                        .filter(i -> columns.get(i).test(name.getLast()))
                        .mapToObj(relations::get)
                        .toList();
        return owners.size() == 1 && side.withParts().anyMatch(owners.getFirst()::isAt);
    }

    private boolean mayBeKey(String name) {
        return joins(from)
                .anyMatch(join ->
                        join.isNatural()
                                || join.usingColumns().stream().anyMatch(name::equalsIgnoreCase));
    }
}
