package terrane.frontend.job.rules;

import terrane.frontend.job.rules.RuleGroup.Rule;
import terrane.query.promql.Labels;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The alerts for the series that an alerting rule has found in one evaluation.
///
/// @param alerts in the order of their series
/// @param omittedCount the series that have none, because memory is short
record FoundAlerts(List<Alert> alerts, int omittedCount) {
    /// An active alert always goes on, so that none is resolved while its condition holds.
    ///
    /// @param before the rule's alerts
    static FoundAlerts of(
            Rule rule,
            Map<Labels, Double> found,
            List<Alert> before,
            TemplateFunctions functions,
            AlertMemory memory,
            long now)
            throws InterruptedException {
        var ofLabels = parse(rule.labels());
        var series = new LinkedHashMap<Labels, Map.Entry<Labels, Double>>();
        for (var sample : found.entrySet()) {
            series.put(
                    sample.getKey()
                            .with(Labels.NAME, "")
                            .with(expand(ofLabels, sample, functions))
                            .with("alertname", rule.name()),
                    sample);
        }
        GroupEvaluator.checkDistinct(series.size(), found.size());

        var active = stillActive(before, series.keySet());
        var ofAnnotations = parse(rule.annotations());
        var alerts = new ArrayList<Alert>();
        int count = active.size();
        boolean hasRoom = true;
        for (var each : series.entrySet()) {
            boolean isActive = active.contains(each.getKey());
            if (isActive || hasRoom) {
                var annotations = expand(ofAnnotations, each.getValue(), functions);
                var alert =
                        Alert.found(each.getKey(), annotations, each.getValue().getValue(), now);
                if (!isActive) {
                    hasRoom = memory.tryAdd(alert, count++);
                }
                if (isActive || hasRoom) {
                    alerts.add(alert);
                }
            }
        }
        return new FoundAlerts(alerts, series.size() - alerts.size());
    }

    private static Set<Labels> stillActive(List<Alert> before, Set<Labels> found) {
        var active = new HashSet<Labels>();
        before.stream()
                .filter(Alert::isActive)
                .map(alert -> Labels.of(alert.labels()))
                .filter(found::contains)
                .forEach(active::add);
        return active;
    }

    private static Map<String, AlertTemplate> parse(Map<String, String> texts) {
        var templates = new TreeMap<String, AlertTemplate>();
        texts.forEach((name, text) -> templates.put(name, new AlertTemplate(text)));
        return templates;
    }

    private static Map<String, String> expand(
            Map<String, AlertTemplate> templates,
            Map.Entry<Labels, Double> sample,
            TemplateFunctions functions)
            throws InterruptedException {
        var labels = sample.getKey().toMap();
        var texts = new TreeMap<String, String>();
        for (var template : templates.entrySet()) {
            texts.put(
                    template.getKey(),
                    template.getValue().expand(labels, sample.getValue(), functions));
        }
        return texts;
    }

    /// Empty if each series has an alert.
    String error() {
        return omittedCount == 0
                ? ""
                : "the frontend has no memory for more alerts, so some series have none; aggregate"
                        + " them, or give it more heap: alerts=%d series=%d"
                                .formatted(alerts.size(), alerts.size() + omittedCount);
    }
}
