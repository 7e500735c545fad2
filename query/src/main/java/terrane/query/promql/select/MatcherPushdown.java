package terrane.query.promql.select;

import terrane.core.scan.SeriesChoice;
import terrane.query.promql.Fragment;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Says which series a fragment wants, for the index of a region.
public final class MatcherPushdown {
    /// Each file has the same values again. So many results of a regular expression are kept.
    private static final int RESULTS_MAX = 1 << 16;

    private static final String SPECIAL = "\\.+*?()|[]{}^$";

    private MatcherPushdown() {}

    public static SeriesChoice choice(Fragment fragment) {
        var conditions = new ArrayList<SeriesChoice.Condition>();
        for (var matcher : fragment.matchers()) {
            boolean isStored =
                    switch (fragment.source()) {
                        case Fragment.Source.Physical _ -> !matcher.name().equals(Labels.NAME);
                        case Fragment.Source.Ordinary ordinary ->
                                ordinary.fixed().value(matcher.name()).isEmpty();
                    };
            boolean isAlwaysTrue =
                    matcher.isRegex() && !matcher.isNegated() && matcher.value().equals(".*");
            if (isStored && !isAlwaysTrue) {
                conditions.add(condition(matcher));
            }
        }
        var distinct = Optional.<String>empty();
        if (fragment.task() instanceof Fragment.Listing listing
                && (!listing.only().isEmpty() || !listing.hasValues())) {
            distinct = Optional.of(listing.only());
        }
        return new SeriesChoice(conditions, distinct);
    }

    /// If the matcher's text or expression accepts the empty value, the condition names the values
    /// that it does not accept, and is turned round.
    static SeriesChoice.Condition condition(LabelMatcher matcher) {
        var texts =
                matcher.isRegex()
                        ? alternatives(matcher.value())
                        : Optional.of(List.of(matcher.value()));
        if (texts.isPresent() && !texts.get().contains("")) {
            return new SeriesChoice.Condition(
                    matcher.name(), new SeriesChoice.Listed(texts.get()), matcher.isNegated());
        }
        var accepts =
                matcher.isRegex() ? test(matcher.value()) : (Predicate<String>) String::isEmpty;
        return accepts.test("")
                ? new SeriesChoice.Condition(
                        matcher.name(),
                        new SeriesChoice.Tested("", accepts.negate()),
                        !matcher.isNegated())
                : new SeriesChoice.Condition(
                        matcher.name(),
                        new SeriesChoice.Tested(prefix(matcher.value()), accepts),
                        matcher.isNegated());
    }

    private static Predicate<String> test(String regex) {
        if (regex.equals(".+")) {
            return text -> !text.isEmpty();
        }
        var pattern = LabelMatcher.regex(regex);
        var results = new ConcurrentHashMap<String, Boolean>();
        return text -> {
            var known = results.get(text);
            if (known != null) {
                return known;
            }
            boolean matches = pattern.matches(text);
            if (results.size() < RESULTS_MAX) {
                results.put(text, matches);
            }
            return matches;
        };
    }

    /// The texts of an expression such as `(a|b\.c)`, which Grafana makes of a variable.
    public static Optional<List<String>> alternatives(String regex) {
        boolean isGroup = regex.startsWith("(") && regex.endsWith(")");
        var inner = isGroup ? regex.substring(1, regex.length() - 1) : regex;
        var texts = new ArrayList<String>();
        int from = 0;
        while (true) {
            var text = new StringBuilder();
            int end = readLiteral(inner, from, text);
            texts.add(text.toString());
            if (end == inner.length()) {
                return Optional.of(texts);
            }
            if (inner.charAt(end) != '|') {
                return Optional.empty();
            }
            from = end + 1;
        }
    }

    /// What each text that an expression accepts begins with.
    private static String prefix(String regex) {
        var text = new StringBuilder();
        int end = readLiteral(regex, 0, text);
        if (regex.contains("|") || text.isEmpty()) {
            return "";
        }
        // What follows may repeat the last character, or make it optional.
        boolean isSure = end == regex.length() || ".[".indexOf(regex.charAt(end)) >= 0;
        return text.substring(
                0, isSure ? text.length() : text.offsetByCodePoints(text.length(), -1));
    }

    /// Reads characters that stand for themselves.
    ///
    /// @return the place of the first one that does not
    private static int readLiteral(String regex, int from, StringBuilder text) {
        int at = from;
        while (at < regex.length()) {
            char next = regex.charAt(at);
            if (SPECIAL.indexOf(next) < 0) {
                text.append(next);
                at++;
            } else if (next == '\\' && at + 1 < regex.length() && isMark(regex.charAt(at + 1))) {
                text.append(regex.charAt(at + 1));
                at += 2;
            } else {
                break;
            }
        }
        return at;
    }

    private static boolean isMark(char character) {
        return character < 0x7F && !Character.isLetterOrDigit(character);
    }
}
