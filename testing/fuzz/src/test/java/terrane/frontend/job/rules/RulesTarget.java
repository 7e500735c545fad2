package terrane.frontend.job.rules;

import terrane.query.promql.Labels;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/// Reads a rule file, and expands its annotations.
public final class RulesTarget {
    private RulesTarget() {}

    public static void read(byte[] input) {
        var functions = new TemplateFunctions(_ -> Map.of(Labels.EMPTY, 1.0));
        var templates =
                RuleGroup.parse(new String(input, StandardCharsets.UTF_8)).stream()
                        .flatMap(group -> group.rules().stream())
                        .flatMap(rule -> rule.annotations().values().stream())
                        .toList();
        try {
            for (var template : templates) {
                var _ = new AlertTemplate(template).expand(Map.of("a", "b"), 1.5, functions);
            }
        } catch (InterruptedException e) {
            throw new AssertionError("nothing blocks", e);
        }
    }
}
