package terrane.query.promql.select;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;
import terrane.core.scan.SeriesChoice;
import terrane.query.promql.LabelMatcher;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class MatcherPushdownTest {
    private static final List<String> LETTERS = List.of("a", "b", "A", ".", "😀");
    private static final List<String> PARTS =
            List.of(
                    "a", "a", "b", "b", "😀", ".", "\\.", "\\|", "|", "|", "*", "+", "?", "(", ")",
                    "{0}", "[ab]", "(?i)", "\\Q\\E", "\\w", "^", "$", ".*", ".+");

    private final Random random = new Random(3);

    private String text(List<String> parts, int lengthMax) {
        return Stream.generate(() -> parts.get(random.nextInt(parts.size())))
                .limit(random.nextInt(lengthMax + 1))
                .collect(Collectors.joining());
    }

    @Test
    void aConditionHoldsWhereItsMatcherDoes() {
        var values = Stream.generate(() -> text(LETTERS, 3)).limit(300).distinct().toList();
        int checked = 0;
        for (int i = 0; i < 2_000; i++) {
            boolean isRegex = i % 8 > 0;
            var text = isRegex ? text(PARTS, 5) : text(LETTERS, 2);
            var matcher = new LabelMatcher("x", isRegex, random.nextBoolean(), text);
            if (isValid(matcher)) {
                var condition = MatcherPushdown.condition(matcher);
                assertThat(values.stream().filter(value -> holds(condition, value)).toList())
                        .as("%s", matcher)
                        .isEqualTo(values.stream().filter(matcher.compile()).toList());
                checked++;
            }
        }
        assertThat(checked).isGreaterThan(1_000);
    }

    @Test
    void alternativesOfADashboardAreLookedUpAndABeginningNarrowsTheSearch() {
        assertThat(condition("(a\\.b:80|c)").values())
                .isEqualTo(new SeriesChoice.Listed(List.of("a.b:80", "c")));
        assertThat(((SeriesChoice.Tested) condition("web-.*").values()).prefix()).isEqualTo("web-");
    }

    private static SeriesChoice.Condition condition(String regex) {
        return MatcherPushdown.condition(new LabelMatcher("x", true, false, regex));
    }

    private static boolean isValid(LabelMatcher matcher) {
        try {
            var _ = matcher.compile();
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
                    case SeriesChoice.Tested(var prefix, var test) ->
                            value.startsWith(prefix) && test.test(value);
                };
        return (isNamed && !value.isEmpty()) != condition.isNegated();
    }
}
