package terrane.query.sql.cut.text;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Functions that give a part of their first argument. If that part equals a constant, the whole
/// text has the constant.
public final class TextParts {
    private static final Set<String> OF_TEXT =
            Set.of("split_part", "regexp_extract", "substring", "substr", "left", "right");

    private static final Set<String> OF_JSON =
            Set.of("->>", "json_extract_string", "json_field", "json_get", "json_get_string");

    /// The scan searches a text for one after the other.
    private static final int VALUES_MAX = 8;

    /// Most texts have any shorter value.
    private static final int LENGTH_MIN = 3;

    /// Values of JSON that DuckDB may write otherwise than they are stored.
    private static final Pattern REWRITTEN =
            Pattern.compile(
                    "(?is)[{\\[].*|-?(nan|inf(inity)?|\\d+(\\.\\d+(e[-+]?\\d+)?|e[-+]?\\d+))");

    /// Characters that JSON may write with a short escape.
    private static final Pattern ESCAPED = Pattern.compile("[\"/\\\\\\p{Cntrl}]");

    /// In such a text, any character may stand as its number.
    private static final String HAS_NUMBERED_ESCAPE = "%" + TextSearch.escape("\\") + "u%";

    private TextParts() {}

    public static boolean isFunction(String name) {
        return OF_TEXT.contains(name) || OF_JSON.contains(name);
    }

    /// The patterns of `LIKE` of which a text matches one if the function gives one of the values.
    ///
    /// @return empty if none would be worth a test
    public static Optional<List<String>> patterns(String function, List<String> values) {
        if (values.size() > VALUES_MAX
                || values.stream().anyMatch(value -> value.length() < LENGTH_MIN)) {
            return Optional.empty();
        }
        if (OF_TEXT.contains(function)) {
            return Optional.of(values.stream().map(value -> inOrder(Stream.of(value))).toList());
        }
        if (values.stream().anyMatch(REWRITTEN.asMatchPredicate())) {
            return Optional.empty();
        }
        var plain = values.stream().map(value -> inOrder(ESCAPED.splitAsStream(value)));
        return Optional.of(Stream.concat(plain, Stream.of(HAS_NUMBERED_ESCAPE)).toList());
    }

    private static String inOrder(Stream<String> parts) {
        return parts.map(TextSearch::escape).collect(Collectors.joining("%", "%", "%"));
    }
}
