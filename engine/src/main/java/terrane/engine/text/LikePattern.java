package terrane.engine.text;

import org.jspecify.annotations.Nullable;

import terrane.engine.page.PlainTexts;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// A pattern of `LIKE`, with the backslash as its escape. Gives 1 for a text that matches, else 0.
final class LikePattern implements TextFunction {
    private static final int ANY_TEXT = -1;
    private static final int ANY_CHARACTER = -2;

    /// With this part of some rows left, a further search through all of them saves nothing.
    private static final int FEW_PART = 8;

    /// The only characters outside of ASCII whose small letters lie in it.
    private static final char DOTTED_CAPITAL_I = 0x130;

    private static final char KELVIN_SIGN = 0x212A;

    /// Unsigned bytes and wildcards.
    private final int[] pattern;

    private final boolean lowers;

    /// Whether one of those two characters could match a letter.
    private final boolean hasRareCapitals;

    /// What stands between the wildcards; none if the pattern needs no search.
    private final ByteSearch[] literals;

    /// Those of their parts that each text has as they are.
    private final ByteSearch[] needed;

    /// Whether each text matches that has the literals in order.
    private final boolean isDecided;

    private final TextFilter.@Nullable Probe probe;

    /// @param lowers whether texts are matched in lower case. Then the pattern must be ASCII
    LikePattern(byte[] text, boolean lowers) {
        this.pattern = parse(text);
        this.lowers = lowers;
        this.hasRareCapitals =
                lowers && Arrays.stream(pattern).anyMatch(LikePattern::hasRareCapital);
        int last = Math.max(0, pattern.length - 1);
        boolean hasSearch = Arrays.stream(pattern, 0, last).anyMatch(each -> each == ANY_TEXT);
        var all = literals(pattern);
        var certain = hasRareCapitals ? literals(withoutRareCapitals(pattern)) : all;
        this.literals = searches(hasSearch ? all : List.of(), lowers);
        this.needed = searches(hasSearch ? certain : List.of(), lowers);
        this.probe = TextFilter.Probe.ofLiterals(certain, all);
        this.isDecided =
                hasSearch
                        && pattern[0] == ANY_TEXT
                        && pattern[last] == ANY_TEXT
                        && Arrays.stream(pattern).noneMatch(each -> each == ANY_CHARACTER);
    }

    private static boolean hasRareCapital(int letter) {
        return letter == 'i' || letter == 'k';
    }

    private static int[] parse(byte[] text) {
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

    private static int[] withoutRareCapitals(int[] pattern) {
        return Arrays.stream(pattern).map(c -> hasRareCapital(c) ? ANY_CHARACTER : c).toArray();
    }

    private static ByteSearch[] searches(List<byte[]> literals, boolean lowers) {
        return literals.stream()
                .map(each -> new ByteSearch(each, lowers))
                .toArray(ByteSearch[]::new);
    }

    private static List<byte[]> literals(int[] pattern) {
        var literals = new ArrayList<byte[]>();
        var literal = new ByteArrayOutputStream();
        for (int i = 0; i <= pattern.length; i++) {
            if (i < pattern.length && pattern[i] >= 0) {
                literal.write(pattern[i]);
            } else if (literal.size() > 0) {
                literals.add(literal.toByteArray());
                literal.reset();
            }
        }
        return literals;
    }

    @Override
    public TextFilter.@Nullable Probe probe() {
        return probe;
    }

    @Override
    public long apply(byte[] bytes, int from, int to) {
        if (hasRareCapitals && ByteSearch.countCharacters(bytes, from, to) < to - from) {
            byte[] text =
                    new String(bytes, from, to - from, StandardCharsets.UTF_8)
                            .replace(DOTTED_CAPITAL_I, 'i')
                            .replace(KELVIN_SIGN, 'k')
                            .getBytes(StandardCharsets.UTF_8);
            return matches(text, 0, text.length) ? 1 : 0;
        }
        return matches(bytes, from, to) ? 1 : 0;
    }

    @Override
    public void applyAll(PlainTexts page, int firstRow, long[] rows, int count) {
        int left = count;
        for (int i = 0; i < needed.length && left > count / FEW_PART; i++) {
            left = needed[i].narrow(page, firstRow, rows, count);
        }
        if (left > 0) {
            TextFunction.super.applyAll(page, firstRow, rows, count);
        }
    }

    private boolean matches(byte[] bytes, int from, int to) {
        int at = from;
        for (int i = 0; i < literals.length && at >= 0; i++) {
            at = literals[i].behindMatch(bytes, at, to);
        }
        return at >= 0 && (isDecided || matchesEachByte(bytes, from, to));
    }

    /// After a mismatch the last `%` takes one more character. No earlier one need change.
    private boolean matchesEachByte(byte[] bytes, int from, int to) {
        int at = from;
        int next = 0;
        int wildcard = -1;
        int taken = from;
        while (at < to) {
            int wanted = next < pattern.length ? pattern[next] : Integer.MAX_VALUE;
            int found = (lowers ? ByteSearch.lower(bytes[at]) : bytes[at]) & 0xFF;
            if (wanted == ANY_TEXT) {
                wildcard = next++;
                taken = at;
                if (next == pattern.length) {
                    return true;
                }
            } else if (wanted == ANY_CHARACTER || wanted == found) {
                at = wanted == ANY_CHARACTER ? behind(bytes, at, to) : at + 1;
                next++;
            } else if (wildcard >= 0) {
                taken = behind(bytes, taken, to);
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
    private static int behind(byte[] bytes, int at, int to) {
        int end = at + 1;
        while (end < to && (bytes[end] & 0xC0) == 0x80) {
            end++;
        }
        return end;
    }
}
