package terrane.frontend.job.rules;

import terrane.core.TerraneException;
import terrane.frontend.catalog.YamlValue;
import terrane.query.promql.Labels;
import terrane.query.promql.PromExpr;
import terrane.query.promql.PromValues;
import terrane.query.promql.parse.PromParser;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A group of a rule file. Its rules run one after the other, each with the results of those
/// before.
///
/// @param intervalMillis between two evaluations
/// @param offsetMillis by which queries look back, because samples arrive late
/// @param limit of the series or alerts of one rule; 0 for none
public record RuleGroup(
        String name, long intervalMillis, long offsetMillis, int limit, List<Rule> rules) {
    private static final long INTERVAL_DEFAULT_MILLIS = 60_000;
    private static final long INTERVAL_MIN_MILLIS = 1_000;

    /// @param name of the metric or of the alert
    /// @param forMillis how long an alert is pending before it fires
    /// @param keepMillis how long it fires on after its condition has ended
    public record Rule(
            boolean isAlert,
            String name,
            String query,
            long forMillis,
            long keepMillis,
            Map<String, String> labels,
            Map<String, String> annotations) {
        /// As in Prometheus, a rule keeps its alerts when its query or its times are changed.
        String identity() {
            return (isAlert ? "alert " : "record ") + name + labels;
        }
    }

    /// @throws TerraneException.Rejected with the line of the mistake
    public static List<RuleGroup> parse(String yaml) {
        var groups = new LinkedHashMap<String, RuleGroup>();
        for (var item : YamlValue.parse(yaml).withOnly("groups").list("groups")) {
            var group = group(item.withOnly("name interval query_offset limit labels rules"));
            if (group.name().isBlank()
                    || group.name().length() > 255
                    || groups.put(group.name(), group) != null) {
                throw item.invalid("each group needs a name of its own, of up to 255 characters");
            }
        }
        return List.copyOf(groups.values());
    }

    private static RuleGroup group(YamlValue group) {
        long interval = millis(group, "interval");
        if (interval > 0 && interval < INTERVAL_MIN_MILLIS) {
            throw group.invalid("the interval of a group is at least 1s");
        }
        var labels = texts(group, "labels", false);
        return new RuleGroup(
                group.get("name").text(),
                interval == 0 ? INTERVAL_DEFAULT_MILLIS : interval,
                millis(group, "query_offset"),
                group.find("limit").map(YamlValue::count).orElse(0),
                group.list("rules").stream().map(rule -> rule(rule, labels)).toList());
    }

    private static Rule rule(YamlValue rule, Map<String, String> groupLabels) {
        boolean isAlert = rule.find("alert").isPresent();
        if (isAlert == rule.find("record").isPresent()) {
            throw rule.invalid("a rule has either 'record' or 'alert'");
        }
        rule.withOnly(
                isAlert
                        ? "alert expr for keep_firing_for labels annotations"
                        : "record expr labels");
        var name = rule.get(isAlert ? "alert" : "record").text();
        if (name.isBlank() || (!isAlert && (name.length() > 255 || name.contains("{")))) {
            throw rule.invalid("%s cannot be the name of a rule", TerraneException.quoted(name));
        }
        var type = rule.get("expr").as(text -> PromParser.parse(text, 0)).type();
        if (type == PromExpr.ValueType.RANGE_VECTOR || type == PromExpr.ValueType.STRING) {
            throw rule.get("expr")
                    .invalid("a rule needs an instant vector or a scalar, not a %s", type.label());
        }
        var labels = new TreeMap<>(groupLabels);
        labels.putAll(texts(rule, "labels", isAlert));
        if (labels.containsKey(Labels.NAME)) {
            throw rule.invalid("a rule cannot set the label __name__");
        }
        return new Rule(
                isAlert,
                name,
                rule.get("expr").text().strip(),
                millis(rule, "for"),
                millis(rule, "keep_firing_for"),
                labels,
                texts(rule, "annotations", true));
    }

    private static long millis(YamlValue parent, String key) {
        long millis = parent.find(key).map(value -> value.as(PromValues::duration)).orElse(0L);
        if (millis < 0) {
            throw parent.invalid("'%s' cannot be negative", key);
        }
        return millis;
    }

    private static Map<String, String> texts(YamlValue parent, String key, boolean areTemplates) {
        var texts = new TreeMap<String, String>();
        parent.find(key)
                .map(YamlValue::entries)
                .orElse(Map.of())
                .forEach((name, value) -> {
                    if (areTemplates) {
                        var _ = value.as(AlertTemplate::new);
                    }
                    texts.put(name, value.text());
                });
        return texts;
    }

    /// The last time at which the group was due. It is the same on every frontend, and differs from
    /// group to group, so that they do not all run at once.
    long dueMillis(long nowMillis) {
        long shift = Math.floorMod(name.hashCode() * 0x9E3779B97F4A7C15L, intervalMillis);
        return Math.floorDiv(nowMillis - shift, intervalMillis) * intervalMillis + shift;
    }
}
