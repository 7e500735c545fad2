package terrane.query.promql.select;

import terrane.query.promql.LabelMatcher;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// The regular expression of a matcher, with what the values that it accepts have in common. So an
/// index can look them up, and RE2 sees few of the others.
public final class LabelRegex {
    /// Each file has the same values again. So many results of RE2 are kept.
    private static final int RESULTS_MAX = 1 << 16;

    /// To write out choices that follow each other may take so many characters, and some times
    /// those of the expression.
    private static final int CHARS_MAX = 1 << 14;

    private static final int GROWTH_MAX = 16;

    private final String regex;
    private final RegexTree tree;
    private final Starts starts;
    private long charsLeft;

    /// Each accepted value begins with one of the texts.
    ///
    /// @param areWhole whether they are exactly the accepted values
    private record Starts(List<String> texts, boolean areWhole) {
        long sizeChars() {
            return texts.stream().mapToLong(text -> 1 + text.length()).sum();
        }
    }

    public LabelRegex(String regex) {
        this.regex = regex;
        this.tree = RegexReader.read(regex).orElseGet(() -> RegexReader.readStart(regex));
        this.charsLeft = CHARS_MAX + (long) GROWTH_MAX * regex.length();
        this.starts = starts(tree);
    }

    private Starts starts(RegexTree part) {
        return switch (part) {
            case RegexTree.Text(var text) -> new Starts(List.of(text), true);
            case RegexTree.AnyText _, RegexTree.Unknown _ -> new Starts(List.of(""), false);
            case RegexTree.Choice(var branches) -> ofAny(branches);
            case RegexTree.Sequence(var parts) -> ofAll(parts);
        };
    }

    private Starts ofAny(List<RegexTree> branches) {
        var texts = new ArrayList<String>();
        boolean areWhole = true;
        for (var branch : branches) {
            var own = starts(branch);
            texts.addAll(own.texts());
            areWhole &= own.areWhole();
        }
        return new Starts(texts, areWhole);
    }

    private Starts ofAll(List<RegexTree> parts) {
        var known = new Starts(List.of(""), true);
        for (int i = 0; i < parts.size() && known.areWhole(); i++) {
            var next = starts(parts.get(i));
            charsLeft -=
                    known.sizeChars() * next.texts().size()
                            + next.sizeChars() * known.texts().size();
            if (charsLeft < 0) {
                return new Starts(known.texts(), false);
            }
            var texts = new ArrayList<String>();
            known.texts().forEach(head -> next.texts().forEach(tail -> texts.add(head + tail)));
            known = new Starts(texts, next.areWhole());
        }
        return known;
    }

    /// All values that it accepts, if they are few: as for `(a|b\.c):80`, which Grafana makes of a
    /// variable.
    public Optional<List<String>> values() {
        return starts.areWhole()
                ? Optional.of(starts.texts().stream().distinct().toList())
                : Optional.empty();
    }

    /// Each accepted value begins with exactly one of these. Sorted.
    public List<String> prefixes() {
        var kept = new ArrayList<String>();
        for (var text : starts.texts().stream().sorted().toList()) {
            if (kept.isEmpty() || !text.startsWith(kept.getLast())) {
                kept.add(text);
            }
        }
        return kept;
    }

    /// @return whether it accepts a value; for many threads
    /// @throws terrane.core.TerraneException.Rejected if it is invalid
    public Predicate<String> test() {
        if (starts.areWhole()) {
            return new HashSet<>(starts.texts())::contains;
        }
        if (regex.equals(".+")) {
            return text -> !text.isEmpty();
        }
        var parts = tree instanceof RegexTree.Sequence(var all) ? all : List.of(tree);
        var literals = literals(parts);
        if (parts.stream()
                .allMatch(part ->
                        part instanceof RegexTree.Text || part instanceof RegexTree.AnyText)) {
            return text -> hasInOrder(text, literals);
        }
        var prefixes = prefixes();
        var exact = byRe2();
        return text ->
                beginsWithAny(text, prefixes) && hasInOrder(text, literals) && exact.test(text);
    }

    /// The texts before, between and behind the other parts.
    private static List<String> literals(List<RegexTree> parts) {
        var literals = new ArrayList<String>();
        var current = new StringBuilder();
        for (var part : parts) {
            if (part instanceof RegexTree.Text(var text)) {
                current.append(text);
            } else {
                literals.add(current.toString());
                current.setLength(0);
            }
        }
        literals.add(current.toString());
        return literals;
    }

    /// Whether a text begins with the first literal, ends with the last, and has the others between
    /// them.
    private static boolean hasInOrder(String text, List<String> literals) {
        if (literals.size() == 1) {
            return text.equals(literals.getFirst());
        }
        if (!text.startsWith(literals.getFirst()) || !text.endsWith(literals.getLast())) {
            return false;
        }
        int at = literals.getFirst().length();
        for (int i = 1; i < literals.size() - 1; i++) {
            int found = text.indexOf(literals.get(i), at);
            if (found < 0) {
                return false;
            }
            at = found + literals.get(i).length();
        }
        return at <= text.length() - literals.getLast().length();
    }

    private static boolean beginsWithAny(String text, List<String> prefixes) {
        int found = Collections.binarySearch(prefixes, text);
        return found >= 0 || (found < -1 && text.startsWith(prefixes.get(-found - 2)));
    }

    private Predicate<String> byRe2() {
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
}
