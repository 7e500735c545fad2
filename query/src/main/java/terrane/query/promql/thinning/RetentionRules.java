package terrane.query.promql.thinning;

import terrane.core.TerraneException;
import terrane.core.table.TableSchema;
import terrane.core.table.ThinningOptions;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The option `retention = '{job="test"} for 7d, up for 90d'` of a physical table. A series that
/// several rules select is kept for the longest of their times, so their order does not matter.
public record RetentionRules(List<Rule> rules) {
    /// Each series of each old file is tested against all of them.
    private static final int RULES_MAX = 100;

    private static final Pattern RULE = Pattern.compile("(?is)(.*\\S)\\s+for\\s+([^\\s\"'`}].*)");

    /// @param age how long the samples of the selected series are kept
    public record Rule(PlainSelector selector, Duration age) {
        public boolean isDueAt(Duration sampleAge) {
            return age.compareTo(sampleAge) <= 0;
        }
    }

    /// Without rules if the table does not have the option.
    public static RetentionRules of(TableSchema schema) {
        var text = schema.options().get(ThinningOptions.RETENTION);
        return text == null ? new RetentionRules(List.of()) : parse(text);
    }

    /// @throws TerraneException.Rejected if the text is no value of the option
    public static RetentionRules parse(String text) {
        var rules = new ArrayList<Rule>();
        for (var part : split(text)) {
            var parts = RULE.matcher(part);
            if (!parts.matches()) {
                throw invalid(
                        "expected a selector, the word for, and a time (for all series set ttl)",
                        part);
            }
            var selector = PlainSelector.parse(parts.group(1));
            var matchers = Set.copyOf(selector.matchers());
            if (rules.stream()
                    .anyMatch(rule -> Set.copyOf(rule.selector.matchers()).equals(matchers))) {
                throw invalid("give each selector once", part);
            }
            if (rules.size() == RULES_MAX) {
                throw invalid("give at most %d rules".formatted(RULES_MAX), part);
            }
            rules.add(new Rule(selector, ThinningOptions.parseAge(parts.group(2))));
        }
        return new RetentionRules(List.copyOf(rules));
    }

    /// Divides the text at the commas outside of quotes and braces.
    private static List<String> split(String text) {
        var parts = new ArrayList<String>();
        int begin = 0;
        char quote = 0;
        boolean isInBraces = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (quote != 0) {
                i += c == '\\' && quote != '`' ? 1 : 0;
                quote = c == quote ? 0 : quote;
            } else if (c == '"' || c == '\'' || c == '`') {
                quote = c;
            } else if (c == '{' || c == '}') {
                isInBraces = c == '{';
            } else if (c == '#') { // it could hide the half of a selector
                throw invalid("leave comments out", text);
            } else if (c == ',' && !isInBraces) {
                parts.add(text.substring(begin, i).strip());
                begin = i + 1;
            }
        }
        parts.add(text.substring(begin).strip());
        return parts;
    }

    private static TerraneException invalid(String reason, String text) {
        return PromValues.invalid(
                "%s, as in retention = '{job=\"test\"} for 7d, up for 90d': %s"
                        .formatted(reason, TerraneException.quoted(text)));
    }

    /// @return whether a series, with its name, keeps no samples of this age; for one thread
    public Predicate<Labels> expiredAt(Duration age) {
        var due = selectedBy(rule -> rule.isDueAt(age));
        return due.and(selectedBy(rule -> !rule.isDueAt(age)).negate());
    }

    private Predicate<Labels> selectedBy(Predicate<Rule> isCounted) {
        var tests = rules.stream().filter(isCounted).map(rule -> rule.selector.compile()).toList();
        return labels -> tests.stream().anyMatch(test -> test.test(labels));
    }
}
