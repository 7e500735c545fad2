package terrane.query.promql.select;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;
import terrane.core.scan.SeriesChoice;
import terrane.core.tags.TextRanges;
import terrane.query.promql.LabelMatcher;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class MatcherPushdownTest {
    private static final List<String> LETTERS =
            List.of("a", "a", "b", "1", "-", "A", ".", "\n", "😀");
    private static final List<String> PARTS =
            List.of(
                    "a", "a", "a", "b", "b", "b", "1", "😀", ".", "\\.", "\\|", "|", "|", "*", "+",
                    "?", "(", "(?:", ")", "(a|b)", "(a|1.|)", "{0}", "{2}", "{1,}", "{", "[ab]",
                    "[^a]", "[0-9]", "[b-a]", "[a-]", "[.-a]", "[a-b-1]", "(?i)", "\\Q\\E", "\\w",
                    "\\d", "^", "$", ".*", ".*", ".+");

    private final Random random = new Random(3);

    private String text(List<String> parts, int lengthMax) {
        return Stream.generate(() -> parts.get(random.nextInt(parts.size())))
                .limit(random.nextInt(lengthMax + 1))
                .collect(Collectors.joining());
    }

    @Test
    void aMatcherAndItsConditionHoldWhereRe2Does() {
        var values = Stream.generate(() -> text(LETTERS, 4)).limit(600).distinct().toList();
        int checked = 0;
        for (int i = 0; i < Integer.getInteger("terrane.promql.rounds", 5_000); i++) {
            boolean isRegex = i % 8 > 0;
            var text = isRegex ? text(PARTS, 5) : text(LETTERS, 2);
            var matcher = new LabelMatcher("x", isRegex, random.nextBoolean(), text);
            if (isRegex && !isValid(text)) {
                assertThatThrownBy(matcher::compile, "%s", matcher)
                        .isInstanceOf(TerraneException.Rejected.class);
                continue;
            }
            Predicate<String> accepts = isRegex ? LabelMatcher.regex(text)::matches : text::equals;
            var expected =
                    values.stream()
                            .filter(value -> accepts.test(value) != matcher.isNegated())
                            .toList();
            var condition = MatcherPushdown.condition(matcher);
            assertThat(values.stream().filter(value -> holds(condition, value)).toList())
                    .as("%s", matcher)
                    .isEqualTo(expected);
            assertThat(values.stream().filter(matcher.compile()).toList())
                    .as("%s", matcher)
                    .isEqualTo(expected);
            checked++;
        }
        assertThat(checked).isGreaterThan(2_000);
    }

    @Test
    void fewValuesAreLookedUp() {
        assertThat(values("(a\\.b:80|c)")).isEqualTo(listed("a.b:80", "c"));
        assertThat(values("^(?:a|b):9100$")).isEqualTo(listed("a:9100", "b:9100"));
        assertThat(values("db-[1-3]s?"))
                .isEqualTo(listed("db-1s", "db-1", "db-2s", "db-2", "db-3s", "db-3"));
    }

    @Test
    void beginningsNarrowTheSearch() {
        assertThat(prefixes("web-.*")).containsExactly("web-");
        assertThat(prefixes("(web|db|web-1):.+|api.*"))
                .containsExactly("api", "db:", "web-1:", "web:");
        assertThat(prefixes("10.0.0.1")).containsExactly("10");
        assertThat(prefixes("web-\\pL{1,3}")).containsExactly("web");
    }

    @Test
    void manyCombinationsAreNotWrittenOut() {
        var regex = "a" + "\\d".repeat(30);

        assertThat(prefixes(regex)).hasSizeBetween(10, 1_000);
        assertThat(new LabelRegex(regex).test()).accepts("a" + "7".repeat(30)).rejects("a777");
        assertThat(new LabelRegex("(a)".repeat(9_000)).test())
                .accepts("a".repeat(9_000))
                .rejects("a".repeat(18_000));
    }

    private static SeriesChoice.Values values(String regex) {
        return MatcherPushdown.condition(new LabelMatcher("x", true, false, regex)).values();
    }

    private static SeriesChoice.Values listed(String... texts) {
        return new SeriesChoice.Listed(List.of(texts));
    }

    private static List<String> prefixes(String regex) {
        var ranges = ((SeriesChoice.Tested) values(regex)).ranges();
        var prefixes = new LabelRegex(regex).prefixes();
        assertThat(ranges)
                .isEqualTo(TextRanges.union(prefixes.stream().map(TextRanges::beginningWith)));
        return prefixes;
    }

    private static boolean isValid(String regex) {
        try {
            var _ = LabelMatcher.regex(regex);
            return true;
        } catch (TerraneException.Rejected e) {
            return false;
        }
    }

    /// As an index decides, which has no empty values.
    private static boolean holds(SeriesChoice.Condition condition, String value) {
        boolean isNamed =
                switch (condition.values()) {
                    case SeriesChoice.Listed(var texts) -> texts.contains(value);
                    case SeriesChoice.Tested(var ranges, var test) ->
                            ranges.contains(value.getBytes(StandardCharsets.UTF_8))
                                    && test.test(value);
                };
        return (isNamed && !value.isEmpty()) != condition.isNegated();
    }
}
