package terrane.query.promql.select;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads the regular expressions that dashboards use, which match a whole value. It gives up on
/// flags and rare escapes, and on everything that RE2 might refuse.
final class RegexReader {
    private static final String SPECIAL = "\\.+*?()|[]{}^$";
    private static final int DEPTH_MAX = 16;

    /// A larger class of characters is not written out.
    private static final int CLASS_MAX = 16;

    private static final Pattern CLASS =
            Pattern.compile("\\[(\\^?)((?:\\w(?:-\\w)?|[.:/@ ]){1,64}+-?)]");
    private static final Pattern REPEAT = Pattern.compile("(?:[*+?]|\\{\\d\\d?,?})\\??");
    private static final RegexTree UNKNOWN = new RegexTree.Unknown();

    private final String regex;
    private int at;
    private boolean isKnown = true;

    private RegexReader(String regex) {
        this.regex = regex;
    }

    /// @return empty if it has given up
    static Optional<RegexTree> read(String regex) {
        var reader = new RegexReader(regex);
        var tree = reader.choice(0);
        return Optional.of(tree).filter(_ -> reader.isKnown && reader.at == regex.length());
    }

    /// For an expression on which [#read] gives up: the text that it begins with.
    static RegexTree readStart(String regex) {
        if (regex.contains("|")
                || !(new RegexReader(regex).literal() instanceof RegexTree.Text(var text))) {
            return UNKNOWN;
        }
        // What follows may repeat the last character, or make it optional.
        var sure =
                new RegexTree.Text(text.substring(0, text.offsetByCodePoints(text.length(), -1)));
        return new RegexTree.Sequence(List.of(sure, UNKNOWN));
    }

    private RegexTree choice(int depth) {
        var branches = new ArrayList<RegexTree>();
        do {
            branches.add(sequence(depth));
        } while (isKnown && take("|"));
        return branches.size() == 1 ? branches.getFirst() : new RegexTree.Choice(branches);
    }

    private RegexTree sequence(int depth) {
        var parts = new ArrayList<RegexTree>();
        var _ = depth == 0 && take("^");
        while (isKnown && !isAtEndOfBranch()) {
            if (depth == 0 && take("$")) {
                isKnown = isAtEndOfBranch();
            } else {
                parts.add(
                        take(".*?") || take(".*")
                                ? new RegexTree.AnyText()
                                : repeated(atom(depth)));
            }
        }
        return parts.size() == 1 ? parts.getFirst() : new RegexTree.Sequence(parts);
    }

    private boolean isAtEndOfBranch() {
        return at == regex.length() || regex.charAt(at) == '|' || regex.charAt(at) == ')';
    }

    private RegexTree repeated(RegexTree atom) {
        if (!isAtRepeat(at)) {
            return atom;
        }
        var repeat = REPEAT.matcher(regex).region(at, regex.length());
        if (!repeat.lookingAt()) {
            return giveUp();
        }
        at = repeat.end();
        return switch (repeat.group().charAt(0)) {
            case '?' -> new RegexTree.Choice(List.of(atom, new RegexTree.Text("")));
            case '+' -> new RegexTree.Sequence(List.of(atom, UNKNOWN));
            default -> UNKNOWN;
        };
    }

    private boolean isAtRepeat(int place) {
        return place < regex.length() && "*+?{".indexOf(regex.charAt(place)) >= 0;
    }

    private RegexTree atom(int depth) {
        if (take("(?:") || take("(")) {
            var inner = depth < DEPTH_MAX ? choice(depth + 1) : giveUp();
            return take(")") ? inner : giveUp();
        }
        if (take(".") || take("\\w") || take("\\s") || take("\\S")) {
            return UNKNOWN;
        }
        if (take("\\d")) {
            return characters("0-9");
        }
        if (regex.charAt(at) != '[') {
            return literal();
        }
        var found = CLASS.matcher(regex).region(at, regex.length());
        if (!found.lookingAt() || found.group(2).startsWith(":")) {
            return giveUp();
        }
        at = found.end();
        var listed = characters(found.group(2));
        return found.group(1).isEmpty() ? listed : UNKNOWN;
    }

    /// @param members of a class: characters of ASCII, and ranges of them
    private RegexTree characters(String members) {
        var all = new ArrayList<RegexTree>();
        for (int i = 0; i < members.length(); i++) {
            char first = members.charAt(i);
            boolean isRange = i + 2 < members.length() && members.charAt(i + 1) == '-';
            i += isRange ? 2 : 0;
            isKnown &= first <= members.charAt(i);
            for (char each = first; each <= members.charAt(i); each++) {
                all.add(new RegexTree.Text(String.valueOf(each)));
            }
        }
        return all.size() > CLASS_MAX ? UNKNOWN : new RegexTree.Choice(all);
    }

    /// Reads characters that stand for themselves. One that is repeated comes alone.
    private RegexTree literal() {
        var text = new StringBuilder();
        while (at < regex.length()) {
            boolean isEscape = regex.charAt(at) == '\\' && isMark(at + 1);
            int character = regex.codePointAt(isEscape ? at + 1 : at);
            int end = at + (isEscape ? 2 : Character.charCount(character));
            if ((!isEscape && SPECIAL.indexOf(character) >= 0)
                    || (isAtRepeat(end) && !text.isEmpty())) {
                break;
            }
            text.appendCodePoint(character);
            at = end;
        }
        return text.isEmpty() ? giveUp() : new RegexTree.Text(text.toString());
    }

    private boolean isMark(int place) {
        return place < regex.length()
                && regex.charAt(place) < 0x7F
                && !Character.isLetterOrDigit(regex.charAt(place));
    }

    private boolean take(String text) {
        boolean isThere = regex.startsWith(text, at);
        at += isThere ? text.length() : 0;
        return isThere;
    }

    private RegexTree giveUp() {
        isKnown = false;
        return UNKNOWN;
    }
}
