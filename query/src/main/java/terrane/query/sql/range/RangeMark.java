package terrane.query.sql.range;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.dialect.QuerySyntax;

import tools.jackson.databind.JsonNode;

import java.util.Optional;
import java.util.regex.Pattern;

/// `RANGE duration FILL value` behind an expression, read from the cast that [QuerySyntax] has made
/// of it. Both parts are SQL, as the user wrote them.
///
/// @param fill empty without FILL
@NullMarked
record RangeMark(String fill, String duration) {
    private static final Pattern TYPE =
            Pattern.compile(
                    Pattern.quote(QuerySyntax.RANGE) + "((?:'[^']*+')++|[^|]*+)\\|(.*)",
                    Pattern.DOTALL);

    /// @return empty if the node is no such cast
    static Optional<RangeMark> of(JsonNode node) {
        var type = TYPE.matcher(node.path("type_expr").path("type_name").asString(""));
        return type.matches()
                ? Optional.of(new RangeMark(type.group(1), type.group(2)))
                : Optional.empty();
    }

    static boolean isWithin(JsonNode node) {
        return of(node).isPresent() || node.valueStream().anyMatch(RangeMark::isWithin);
    }
}
