package terrane.core.tags;

import terrane.core.scan.RowExpr;

import java.util.List;
import java.util.stream.Stream;

/// The ranges of texts that a test of a scan leaves.
public final class TestedTexts {
    private TestedTexts() {}

    /// All texts for which a [RowExpr.TextTest] has a result, and maybe others.
    public static TextRanges of(RowExpr.TextRelation relation, List<String> texts, boolean result) {
        boolean isOrder =
                relation == RowExpr.TextRelation.LESS || relation == RowExpr.TextRelation.GREATER;
        if (!result && !isOrder) {
            return TextRanges.ALL; // nearly all texts differ from a value or a pattern
        }
        Stream<TextRanges> passing =
                switch (relation) {
                    case EQUAL -> texts.stream().map(TextRanges::equalTo);
                    case LESS -> texts.stream().map(TextRanges::lessThan);
                    case GREATER -> texts.stream().map(TextRanges::greaterThan);
                    case LIKE -> texts.stream().map(TestedTexts::ofPattern);
                    case HAS_TERM, LOWER_LIKE -> Stream.of(TextRanges.ALL);
                };
        var union = TextRanges.union(passing);
        return result ? union : union.complement();
    }

    /// All texts that match a pattern of `LIKE`, and others unless it [is exact][#isExact].
    public static TextRanges ofPattern(String pattern) {
        int end = firstWildcard(pattern);
        var text = new StringBuilder();
        for (int i = 0; i < end; i++) {
            i += isEscape(pattern, i) ? 1 : 0;
            text.append(pattern.charAt(i));
        }
        return end == pattern.length()
                ? TextRanges.equalTo(text.toString())
                : TextRanges.beginningWith(text.toString());
    }

    /// Whether a pattern has no wildcard but `%` at its end.
    public static boolean isExact(String pattern) {
        return pattern.chars().skip(firstWildcard(pattern)).allMatch(each -> each == '%');
    }

    private static int firstWildcard(String pattern) {
        int at = 0;
        while (at < pattern.length() && "%_".indexOf(pattern.charAt(at)) < 0) {
            at += isEscape(pattern, at) ? 2 : 1;
        }
        return at;
    }

    private static boolean isEscape(String pattern, int at) {
        return pattern.charAt(at) == '\\' && at + 1 < pattern.length();
    }
}
