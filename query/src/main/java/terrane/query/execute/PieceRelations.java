package terrane.query.execute;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What stands in a statement for the pieces whose rows are in no temporary table.
final class PieceRelations {
    /// A relation as DuckDB prints it, or else a text or a name in quotes, which may look like one.
    private static final Pattern MENTION =
            Pattern.compile("(?:\"temp\"|\\btemp)\\.main\\.(\\w++)|'[^']*+'|\"[^\"]*+\"");

    private final Map<String, String> replacements = new HashMap<>();

    void replace(String relation, String replacement) {
        replacements.put(relation, replacement);
    }

    /// @param sql as DuckDB has printed it
    String apply(String sql) {
        return MENTION.matcher(sql)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                replacements.getOrDefault(found.group(1), found.group())));
    }
}
