package terrane.query.sql.range;

import org.jspecify.annotations.NullMarked;

import tools.jackson.databind.JsonNode;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Tells whether two expressions of a SELECT are the same, whether or not they name the relations
/// of their columns. Columns of two relations differ, unless a join makes them one.
@NullMarked
final class SameExpression {
    private final Set<String> joined = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private boolean isNatural;

    SameExpression(JsonNode from) {
        readJoins(from);
    }

    private void readJoins(JsonNode relation) {
        if (relation.path("type").asString("").equals("JOIN")) {
            relation.path("using_columns").forEach(name -> joined.add(name.asString("")));
            isNatural |= relation.path("ref_type").asString("").equals("NATURAL");
            readJoins(relation.path("left"));
            readJoins(relation.path("right"));
        }
    }

    boolean test(JsonNode left, JsonNode right) {
        if (left.has("column_names") && right.has("column_names")) {
            return isSameColumn(left.path("column_names"), right.path("column_names"));
        }
        if (left.isObject() && right.isObject()) {
            return Stream.concat(left.propertyNames().stream(), right.propertyNames().stream())
                    .distinct()
                    .allMatch(key -> key.equals("alias") || test(left.path(key), right.path(key)));
        }
        if (left.isArray() && right.isArray()) {
            return left.size() == right.size()
                    && IntStream.range(0, left.size())
                            .allMatch(i -> test(left.path(i), right.path(i)));
        }
        return left.equals(right);
    }

    private boolean isSameColumn(JsonNode left, JsonNode right) {
        String name = fromEnd(left, 1);
        return name.equalsIgnoreCase(fromEnd(right, 1))
                && (left.size() == 1
                        || right.size() == 1
                        || isNatural
                        || joined.contains(name)
                        || fromEnd(left, 2).equalsIgnoreCase(fromEnd(right, 2)));
    }

    private static String fromEnd(JsonNode names, int place) {
        return names.path(names.size() - place).asString("");
    }
}
