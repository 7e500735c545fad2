package terrane.query.sql.cut.text;

import terrane.core.tags.TestedTexts;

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

    private static final int LENGTH_MAX = 500;

    /// It looks texts and their beginnings up all at once.
    private static final int LISTED_MAX = 20_000;

    private static final int LISTED_CHARS_MAX = 1 << 19;

    /// Of all patterns that are made on the way, which bounds time and memory.
    private static final int CHARS_MAX = 1 << 23;

    private static final int DEPTH_MAX = 250;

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
    private final int patternsMax;
    private int at;
    private int depth;
    private long chars;
    private boolean isExact = true;
    private boolean isUnknown;

    private RegexPatterns(String regex, boolean ignoresCase, int patternsMax) {
        this.regex = regex;
        this.patternsMax = patternsMax;
        this.at = regex.startsWith(IGNORE_CASE) ? IGNORE_CASE.length() : 0;
        this.ignoresCase = ignoresCase || at > 0;
    }

    /// @param isWhole whether it must match a whole text
    static Optional<TextSearch> of(String regex, boolean isWhole, boolean ignoresCase) {
        return new RegexPatterns(regex, ignoresCase, LISTED_MAX)
                .search(isWhole)
                .filter(RegexPatterns::isList)
                .or(() ->
                        regex.length() > LENGTH_MAX
                                ? Optional.empty()
                                : new RegexPatterns(regex, ignoresCase, PATTERNS_MAX)
                                        .search(isWhole));
    }

    /// Whether it lists texts or their beginnings, as Grafana does for a variable.
    private static boolean isList(TextSearch search) {
        return search.isExact()
                && !search.lowers()
                && chars(search.patterns()) <= LISTED_CHARS_MAX
                && search.patterns().stream().allMatch(TestedTexts::isExact);
    }

    private Optional<TextSearch> search(boolean isWhole) {
        var patterns = new ArrayList<String>();
        do {
            String start = take('^') || isWhole ? "" : "%";
            var middles = sequence(/* isOutermost= */ true);
            String end = take('$') || isWhole ? "" : "%";
            middles.forEach(middle -> patterns.add(start + middle + end));
        } while (take('|'));
        return isUnknown || at < regex.length() || patterns.size() > patternsMax
                ? Optional.empty()
                : Optional.of(new TextSearch(patterns, ignoresCase, isExact));
    }

    private List<String> sequence(boolean isOutermost) {
        var patterns = List.of("");
        while (!isUnknown
                && !endsSequence(at)
                && !(isOutermost && regex.charAt(at) == '$' && endsSequence(at + 1))) {
            var parts = atom();
            boolean isRepeated = take(REPETITION);
            var next =
                    isRepeated || (long) patterns.size() * parts.size() > patternsMax
                            ? inexact(ANYTHING)
                            : parts;
            patterns = product(patterns, next);
        }
        return patterns;
    }

    private List<String> product(List<String> starts, List<String> ends) {
        chars += ends.size() * chars(starts) + starts.size() * chars(ends);
        isUnknown |= chars > CHARS_MAX;
        return isUnknown
                ? ANYTHING
                : starts.stream().flatMap(start -> ends.stream().map(start::concat)).toList();
    }

    private static long chars(List<String> patterns) {
        return patterns.stream().mapToLong(each -> each.length() + 1).sum();
    }

    private boolean endsSequence(int place) {
        return place == regex.length() || regex.charAt(place) == '|' || regex.charAt(place) == ')';
    }

    private List<String> atom() {
        if (take(GROUP)) {
            isUnknown |= ++depth > DEPTH_MAX;
            var choices = new ArrayList<String>();
            do {
                choices.addAll(sequence(/* isOutermost= */ false));
            } while (take('|'));
            depth--;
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
