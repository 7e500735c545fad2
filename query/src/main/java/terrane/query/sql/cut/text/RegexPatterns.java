package terrane.query.sql.cut.text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Turns a regular expression of RE2 into patterns of `LIKE`. It knows the common syntax, and gives
/// up on all other.
final class RegexPatterns {
    /// The scan searches a text for one after the other.
    private static final int PATTERNS_MAX = 8;

    /// Also bounds the depth of groups.
    private static final int LENGTH_MAX = 500;

    private static final String IGNORE_CASE = "(?i)";
    private static final List<String> ANYTHING = List.of("%");

    private static final Pattern GROUP = Pattern.compile("\\((\\?:|(?!\\?))");
    private static final Pattern REPETITION = Pattern.compile("([*+?]|\\{\\d+(,\\d*)?})\\??");
    private static final Pattern ASSERTION = Pattern.compile("[$^]|\\\\[bB]");
    private static final Pattern LITERAL = Pattern.compile("\\\\\\p{Punct}|[^\\\\\\[(){*+?.]");
    private static final Pattern ONE_CHARACTER =
            Pattern.compile(
                    "\\.|\\\\[dDsSwWnrt]|\\[\\^?+([^\\\\\\[\\]]|\\\\[\\p{Punct}dDsSwWnrt])++]");

    private final String regex;
    private final boolean ignoresCase;
    private int at;
    private boolean isExact = true;
    private boolean isUnknown;

    private RegexPatterns(String regex, boolean ignoresCase) {
        this.regex = regex;
        this.at = regex.startsWith(IGNORE_CASE) ? IGNORE_CASE.length() : 0;
        this.ignoresCase = ignoresCase || at > 0;
    }

    /// @param isWhole whether it must match a whole text
    static Optional<TextSearch> of(String regex, boolean isWhole, boolean ignoresCase) {
        if (regex.length() > LENGTH_MAX) {
            return Optional.empty();
        }
        var parser = new RegexPatterns(regex, ignoresCase);
        var patterns = new ArrayList<String>();
        do {
            String start = parser.take('^') || isWhole ? "" : "%";
            var middles = parser.sequence(/* isOutermost= */ true);
            String end = parser.take('$') || isWhole ? "" : "%";
            middles.forEach(middle -> patterns.add(start + middle + end));
        } while (parser.take('|'));
        return parser.isUnknown || parser.at < regex.length() || patterns.size() > PATTERNS_MAX
                ? Optional.empty()
                : Optional.of(new TextSearch(patterns, parser.ignoresCase, parser.isExact));
    }

    private List<String> sequence(boolean isOutermost) {
        var patterns = List.of("");
        while (!isUnknown
                && !endsSequence(at)
                && !(isOutermost && regex.charAt(at) == '$' && endsSequence(at + 1))) {
            var parts = atom();
            boolean isRepeated = take(REPETITION);
            var next =
                    isRepeated || patterns.size() * parts.size() > PATTERNS_MAX
                            ? inexact(ANYTHING)
                            : parts;
            patterns =
                    patterns.stream().flatMap(start -> next.stream().map(start::concat)).toList();
        }
        return patterns;
    }

    private boolean endsSequence(int place) {
        return place == regex.length() || regex.charAt(place) == '|' || regex.charAt(place) == ')';
    }

    private List<String> atom() {
        if (take(GROUP)) {
            var choices = new ArrayList<String>();
            do {
                choices.addAll(sequence(/* isOutermost= */ false));
            } while (take('|'));
            isUnknown |= !take(')');
            return Collections.unmodifiableList(choices);
        }
        if (take(ASSERTION)) {
            return inexact(List.of(""));
        }
        if (take(ONE_CHARACTER)) {
            return inexact(List.of("_"));
        }
        if (take(LITERAL)) {
            return literal(Character.toString(regex.codePointBefore(at)));
        }
        isUnknown = true;
        return ANYTHING;
    }

    /// RE2 folds cases, which is not quite to lower them: the long s is an `s`, and the dotted
    /// capital I is no `i`.
    private List<String> literal(String character) {
        if (!ignoresCase) {
            return List.of(TextSearch.escape(character));
        }
        String small = character.toLowerCase(Locale.ROOT);
        if (!TextSearch.isAscii(character) || small.equals("s")) {
            return inexact(List.of("_"));
        }
        isExact &= !small.equals("i");
        return List.of(TextSearch.escape(small));
    }

    private List<String> inexact(List<String> patterns) {
        isExact = false;
        return patterns;
    }

    private boolean take(char wanted) {
        boolean isThere = at < regex.length() && regex.charAt(at) == wanted;
        at += isThere ? 1 : 0;
        return isThere;
    }

    private boolean take(Pattern wanted) {
        var matcher = wanted.matcher(regex).region(at, regex.length());
        boolean isThere = matcher.lookingAt();
        at = isThere ? matcher.end() : at;
        return isThere;
    }
}
