package terrane.query.sql.cut.text;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// What a function searches in the text of its first argument.
///
/// @param patterns of `LIKE`, with the backslash as escape; a text that is found matches one
/// @param lowers whether they are for the text in lower case
/// @param isExact whether each text that matches one is found
public record TextSearch(List<String> patterns, boolean lowers, boolean isExact) {
    /// Without their negations.
    private static final Set<String> FUNCTIONS =
            Set.of(
                    "~~",
                    "~~*",
                    "like_escape",
                    "ilike_escape",
                    "starts_with",
                    "prefix",
                    "^@",
                    "ends_with",
                    "suffix",
                    "contains",
                    "matches_term",
                    "regexp_matches",
                    "regexp_like",
                    "regexp_full_match");

    private static final Set<String> NEGATIONS =
            Set.of("!~~", "!~~*", "not_like_escape", "not_ilike_escape");

    /// Many texts match a pattern with fewer letters and digits.
    private static final int LETTERS_MIN = 4;

    public static boolean isFunction(String name) {
        return FUNCTIONS.contains(name) || isNegation(name);
    }

    /// Whether the function is true of the texts that its search does not find.
    public static boolean isNegation(String function) {
        return NEGATIONS.contains(function);
    }

    /// @param function see [#isFunction]
    /// @param arguments those behind the first; at least one
    public static Optional<TextSearch> of(String function, List<String> arguments) {
        String text = arguments.getFirst();
        var options = arguments.subList(1, arguments.size());
        if (function.startsWith("regexp_")) {
            return options.isEmpty() || options.equals(List.of("i"))
                    ? RegexPatterns.of(
                            text, function.equals("regexp_full_match"), !options.isEmpty())
                    : Optional.empty();
        }
        boolean hasEscape = function.endsWith("like_escape");
        boolean lowers = function.endsWith("~*") || function.endsWith("ilike_escape");
        // DuckDB refuses a pattern that ends with its escape.
        boolean isUsual =
                hasEscape
                        ? options.equals(List.of("\\")) && !text.endsWith("\\")
                        : options.isEmpty();
        if (!isUsual || (lowers && !isAscii(text))) {
            return Optional.empty();
        }
        String pattern =
                switch (function) {
                    case "starts_with", "prefix", "^@" -> escape(text) + "%";
                    case "ends_with", "suffix" -> "%" + escape(text);
                    case "contains", "matches_term" -> "%" + escape(text) + "%";
                    default -> hasEscape ? text : text.replace("\\", "\\\\");
                };
        var patterns = List.of(lowers ? pattern.toLowerCase(Locale.ROOT) : pattern);
        return Optional.of(new TextSearch(patterns, lowers, !function.equals("matches_term")));
    }

    /// The texts that match, if no pattern has a wildcard. They can be looked up.
    public Optional<List<String>> wholeTexts() {
        var texts = patterns.stream().map(each -> each.replaceAll("(?s)\\\\(.)", "$1")).toList();
        return Optional.of(texts)
                .filter(_ -> texts.stream().map(TextSearch::escape).toList().equals(patterns));
    }

    /// The pattern that only this text matches.
    public static String escape(String text) {
        return text.replaceAll("[\\\\%_]", "\\\\$0");
    }

    public static boolean isAscii(String text) {
        return text.chars().allMatch(character -> character < 0x80);
    }

    /// Whether its patterns are worth a test before the function itself.
    public boolean isSelective() {
        return patterns.stream()
                .allMatch(each ->
                        each.codePoints().filter(Character::isLetterOrDigit).count()
                                >= LETTERS_MIN);
    }
}
