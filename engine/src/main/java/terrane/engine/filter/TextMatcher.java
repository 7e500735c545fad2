package terrane.engine.filter;

import terrane.core.rows.Dictionary;
import terrane.core.scan.RowExpr;
import terrane.core.scan.Words;
import terrane.core.table.MetricTables;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/// Tests texts in UTF-8 as a [RowExpr.TextTest] says.
public final class TextMatcher {
    private static final int ANY_TEXT = -1;
    private static final int ANY_CHARACTER = -2;

    private TextMatcher() {}

    /// @return gives 1 for a text that passes, and else 0
    public static ToLongFunction<byte[]> of(RowExpr.TextTest test) {
        var texts =
                test.texts().stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
        if (test.relation() == RowExpr.TextRelation.EQUAL) {
            var all = new Dictionary();
            texts.forEach(text -> all.code(text, 0, text.length));
            return value -> all.find(value) >= 0 ? 1 : 0;
        }
        var tests = texts.stream().map(text -> of(test.relation(), text)).toList();
        return value -> {
            for (var each : tests) {
                if (each.test(value)) {
                    return 1;
                }
            }
            return 0;
        };
    }

    /// The same for the value of a label.
    public static ToLongFunction<byte[]> of(RowExpr.LabelTest test) {
        return of(new RowExpr.TextTest(MetricTables.LABELS_COLUMN, test.relation(), test.texts()));
    }

    private static java.util.function.Predicate<byte[]> of(
            RowExpr.TextRelation relation, byte[] text) {
        return switch (relation) {
            case EQUAL -> value -> Arrays.equals(value, text);
            case LESS -> value -> Arrays.compareUnsigned(value, text) < 0;
            case GREATER -> value -> Arrays.compareUnsigned(value, text) > 0;
            case HAS_TERM -> value -> Words.hasTerm(value, text);
            case LIKE -> {
                int[] pattern = pattern(text);
                var literals = literals(pattern);
                boolean isDecided =
                        Arrays.stream(pattern).noneMatch(each -> each == ANY_CHARACTER)
                                && pattern.length > 0
                                && pattern[0] == ANY_TEXT
                                && pattern[pattern.length - 1] == ANY_TEXT;
                boolean hasSearch =
                        pattern.length > 0
                                && Arrays.stream(pattern, 0, pattern.length - 1)
                                        .anyMatch(each -> each == ANY_TEXT);
                yield hasSearch
                        ? value ->
                                hasInOrder(value, literals) && (isDecided || isLike(value, pattern))
                        : value -> isLike(value, pattern);
            }
        };
    }

    /// Unsigned bytes and wildcards.
    private static int[] pattern(byte[] text) {
        var pattern = IntStream.builder();
        for (int i = 0; i < text.length; i++) {
            boolean isEscape = text[i] == '\\' && i + 1 < text.length;
            pattern.add(
                    isEscape
                            ? text[++i] & 0xFF
                            : switch (text[i]) {
                                case '%' -> ANY_TEXT;
                                case '_' -> ANY_CHARACTER;
                                default -> text[i] & 0xFF;
                            });
        }
        return pattern.build().toArray();
    }

    /// What stands between the wildcards, with a character for each byte.
    private static String[] literals(int[] pattern) {
        var literals = new ArrayList<String>();
        var literal = new StringBuilder();
        for (int i = 0; i <= pattern.length; i++) {
            if (i < pattern.length && pattern[i] >= 0) {
                literal.append((char) pattern[i]);
            } else if (!literal.isEmpty()) {
                literals.add(literal.toString());
                literal.setLength(0);
            }
        }
        return literals.toArray(String[]::new);
    }

    /// The JVM searches strings with vector instructions, which is worth the copy.
    private static boolean hasInOrder(byte[] text, String[] literals) {
        var bytes = new String(text, StandardCharsets.ISO_8859_1);
        int from = 0;
        for (String literal : literals) {
            int found = bytes.indexOf(literal, from);
            if (found < 0) {
                return false;
            }
            from = found + literal.length();
        }
        return true;
    }

    /// After a mismatch the last `%` takes one more character. No earlier one need change.
    private static boolean isLike(byte[] text, int[] pattern) {
        int at = 0;
        int next = 0;
        int wildcard = -1;
        int taken = 0;
        while (at < text.length) {
            int wanted = next < pattern.length ? pattern[next] : Integer.MAX_VALUE;
            if (wanted == ANY_TEXT) {
                wildcard = next++;
                taken = at;
                if (next == pattern.length) {
                    return true;
                }
            } else if (wanted == ANY_CHARACTER || wanted == (text[at] & 0xFF)) {
                at = wanted == ANY_CHARACTER ? behind(text, at) : at + 1;
                next++;
            } else if (wildcard >= 0) {
                taken = behind(text, taken);
                at = taken;
                next = wildcard + 1;
            } else {
                return false;
            }
        }
        while (next < pattern.length && pattern[next] == ANY_TEXT) {
            next++;
        }
        return next == pattern.length;
    }

    /// The place behind a character.
    private static int behind(byte[] text, int at) {
        int end = at + 1;
        while (end < text.length && (text[end] & 0xC0) == 0x80) {
            end++;
        }
        return end;
    }
}
