package terrane.core.tags;

/// The texts that a pattern of `LIKE` may match, by its beginning. The backslash is its escape.
public final class LikeRanges {
    private LikeRanges() {}

    /// All texts that match, and others unless it [is exact][#isExact].
    public static TextRanges of(String pattern) {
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

    /// Whether it has no wildcard but `%` at its end.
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
