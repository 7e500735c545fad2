package terrane.query.promql;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.promql.select.LabelRegex;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/// A condition on one label. A series without the label has the empty value.
public record LabelMatcher(String name, boolean isRegex, boolean isNegated, String value) {
    /// RE2/J writes repetitions out, so `((a{1000}){1000}){1000}` would take all memory.
    private static final long REGEX_SIZE_MAX = 1 << 18;

    private static final int REGEX_DEPTH_MAX = 200;
    private static final java.util.regex.Pattern REGEX_PART =
            java.util.regex.Pattern.compile(
                    "(?s)\\\\Q.*?(?:\\\\E|\\z)|\\\\.|\\[\\^?]?(?:\\[:\\^?[a-z]++:]|\\\\.|[^]])*+]?"
                            + "|\\{(?:\\d++,)?(\\d{1,4}),?}|.");

    public static LabelMatcher equal(String name, String value) {
        return new LabelMatcher(name, false, false, value);
    }

    /// @param values at least one
    public static LabelMatcher oneOf(String name, Collection<String> values) {
        if (values.size() == 1) {
            return equal(name, values.iterator().next());
        }
        var quoted = values.stream().map(Pattern::quote).toList();
        return new LabelMatcher(name, true, false, String.join("|", quoted));
    }

    public boolean isEquality() {
        return !isRegex && !isNegated;
    }

    /// @return tests values of the label; for one thread
    public Predicate<String> compile() {
        if (!isRegex) {
            return text -> text.equals(value) != isNegated;
        }
        var accepts = new LabelRegex(value).test();
        return isNegated ? accepts.negate() : accepts;
    }

    /// @return whether labels meet all conditions; for one thread
    public static Predicate<Labels> compile(List<LabelMatcher> matchers) {
        var tests = matchers.stream().map(matcher -> matcher.compile()).toList();
        return labels -> {
            for (int i = 0; i < tests.size(); i++) {
                if (!tests.get(i).test(labels.value(matchers.get(i).name()))) {
                    return false;
                }
            }
            return true;
        };
    }

    /// Compiles an expression in RE2's syntax, which matches in linear time.
    public static Pattern regex(String text) {
        checkSize(text);
        try {
            return Pattern.compile(text, Pattern.DOTALL);
        } catch (PatternSyntaxException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "invalid regular expression %s: %s"
                            .formatted(TerraneException.quoted(text), e.getDescription()),
                    e);
        }
    }

    private static void checkSize(String text) {
        var groups = new ArrayDeque<Long>(); // the size at each open bracket
        long size = 0;
        long last = 0;
        for (var part = REGEX_PART.matcher(text); part.find(); ) {
            if (part.group(1) != null) {
                long more = last * Math.max(0, Long.parseLong(part.group(1)) - 1);
                size += more;
                last += more;
            } else if (part.group().equals("(")) {
                groups.push(size++);
            } else if (part.group().equals(")") && !groups.isEmpty()) {
                last = size - groups.pop();
            } else {
                last = part.group().length();
                size += last;
            }
            if (size > REGEX_SIZE_MAX || groups.size() > REGEX_DEPTH_MAX) {
                throw PromValues.invalid(
                        "a regular expression is too large; use fewer repetitions and brackets");
            }
        }
    }

    @Override
    public String toString() {
        return name
                + (isNegated ? "!" : "=")
                + (isRegex ? "~" : isNegated ? "=" : "")
                + '"'
                + value
                + '"';
    }
}
