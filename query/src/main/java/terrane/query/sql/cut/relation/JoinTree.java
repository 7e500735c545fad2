package terrane.query.sql.cut.relation;

import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Questions about the joins of a FROM clause.
public final class JoinTree {
    private JoinTree() {}

    /// The type of a join that does nothing but pair rows by a condition; empty for any other.
    public static String plainType(RelationNode join) {
        boolean isPlain =
                join.node().path("ref_type").asString("REGULAR").matches("REGULAR|CROSS|ASOF")
                        && Stream.of("alias", "sample", "column_name_alias")
                                .noneMatch(join.node()::has);
        return isPlain ? join.joinType() : "";
    }

    /// The relations of which each row of the clause has a row, and whose other rows have no effect
    /// on it. From the left.
    public static List<RelationNode> kept(RelationNode from) {
        return from.kind() == RelationNode.Kind.JOIN
                ? keptSides(from).stream().flatMap(side -> kept(side).stream()).toList()
                : List.of(from);
    }

    /// The relations of which each row of the clause has one row or none, and whose other rows have
    /// no effect on those that have one. From the left.
    public static List<RelationNode> keptOrFilled(RelationNode from) {
        if (from.kind() != RelationNode.Kind.JOIN) {
            return List.of(from);
        }
        boolean isOuter = !from.isAsOf() && plainType(from).matches("LEFT|RIGHT|FULL");
        var sides = isOuter ? List.of(from.left(), from.right()) : keptSides(from);
        return sides.stream().flatMap(side -> keptOrFilled(side).stream()).toList();
    }

    /// The joins on the way down to a relation; none unless it is [#kept].
    public static List<RelationNode> above(RelationNode leaf, RelationNode from) {
        return from.withParts()
                .filter(part -> part.kind() == RelationNode.Kind.JOIN && isKept(leaf, part))
                .filter(_ -> isKept(leaf, from))
                .toList();
    }

    /// The outer join that fills a relation with nulls, if nothing else in the clause does.
    public static Optional<RelationNode> filling(RelationNode leaf, RelationNode from) {
        if (from.kind() != RelationNode.Kind.JOIN) {
            return Optional.empty();
        }
        boolean isFilled =
                !from.isAsOf()
                        && ((plainType(from).equals("LEFT") && leaf.isAt(from.right()))
                                || (plainType(from).equals("RIGHT") && leaf.isAt(from.left())));
        return isFilled
                ? Optional.of(from)
                : keptSides(from).stream()
                        .flatMap(side -> filling(leaf, side).stream())
                        .findFirst();
    }

    /// Whether a name may mean the key of a join by USING or NATURAL in which a relation has no
    /// part, although that has such a column too.
    public static boolean mayBeKeyOfOthers(
            List<String> name, RelationNode leaf, RelationNode from) {
        if (name.size() != 1 || from.kind() != RelationNode.Kind.JOIN) {
            return false;
        }
        boolean isLeft = from.left().withParts().anyMatch(leaf::isAt);
        var otherSide = isLeft ? from.right() : from.left();
        boolean isKeyThere =
                otherSide
                        .withParts()
                        .anyMatch(join -> join.isNatural() || hasKey(join, name.getFirst()));
        return (isKeyThere && !hasKey(from, name.getFirst()))
                || mayBeKeyOfOthers(name, leaf, isLeft ? from.left() : from.right());
    }

    public static boolean hasKey(RelationNode join, String name) {
        return join.usingColumns().stream().anyMatch(name::equalsIgnoreCase);
    }

    /// Those of USING, but for the last one of ASOF.
    public static List<String> equalColumns(RelationNode join) {
        var all = join.usingColumns();
        return join.isAsOf() && !all.isEmpty() ? all.subList(0, all.size() - 1) : all;
    }

    public static boolean isKept(RelationNode leaf, RelationNode from) {
        return kept(from).stream().anyMatch(leaf::isAt);
    }

    /// Without a row of its right side, ASOF would take an earlier one.
    private static List<RelationNode> keptSides(RelationNode join) {
        return switch (plainType(join)) {
            case "INNER" ->
                    join.isAsOf() ? List.of(join.left()) : List.of(join.left(), join.right());
            case "LEFT", "SEMI", "ANTI" -> List.of(join.left());
            case "RIGHT" -> join.isAsOf() ? List.of() : List.of(join.right());
            default -> List.of();
        };
    }

    /// The sides whose rows have no effect unless they meet the join's condition with some row.
    public static List<RelationNode> sidesThatNeedPartners(RelationNode join) {
        return switch (plainType(join)) {
            case "INNER", "SEMI" -> List.of(join.left(), join.right());
            case "LEFT", "ANTI" -> List.of(join.right());
            case "RIGHT" -> join.isAsOf() ? List.of() : List.of(join.left());
            default -> List.of();
        };
    }
}
