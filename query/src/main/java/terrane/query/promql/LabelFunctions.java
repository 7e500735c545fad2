package terrane.query.promql;

import terrane.query.promql.PromExpr.Selection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The functions that read or change labels.
public final class LabelFunctions {
    private static final Pattern REFERENCE = Pattern.compile("\\$(?:\\$|(\\w+)|\\{(\\w+)})");
    private static final Pattern DIGITS = Pattern.compile("0*(\\d+)");

    /// Nested calls could otherwise double a value again and again.
    private static final int VALUE_CHARS_MAX = 1 << 16;

    /// Many series share the value of a label, and a match takes several microseconds.
    private static final int KNOWN_VALUES_MAX = 1 << 14;

    private LabelFunctions() {}

    static void checkName(String name) {
        if (name.isEmpty()) {
            throw PromValues.failed("invalid label name: it is empty");
        }
    }

    /// @param texts the new label, its value, the label to match, and the expression
    static List<StepSeries> replace(List<StepSeries> all, List<String> texts, QueryMemory memory) {
        checkName(texts.getFirst());
        var pattern = LabelMatcher.regex(texts.get(3));
        var replaced = new ArrayList<StepSeries>(all.size());
        var known = new HashMap<String, Optional<List<String>>>();
        for (var series : all) {
            if (known.size() == KNOWN_VALUES_MAX) {
                known.clear();
            }
            var parts =
                    known.computeIfAbsent(
                            series.labels().value(texts.get(2)),
                            value ->
                                    Optional.of(pattern.matcher(value))
                                            .filter(com.google.re2j.Matcher::matches)
                                            .map(match -> expand(texts.get(1), match)));
            replaced.add(
                    parts.isPresent()
                            ? set(series, texts.getFirst(), parts.get(), memory)
                            : series);
        }
        return StepSeries.merge(replaced.stream());
    }

    private static List<String> expand(String template, com.google.re2j.Matcher match) {
        var groups = new HashMap<String, String>(Map.of("$", "$"));
        for (int i = 0; i <= match.groupCount(); i++) {
            groups.put(Integer.toString(i), Objects.toString(match.group(i), ""));
        }
        match.pattern()
                .namedGroups()
                .forEach((name, number) ->
                        groups.put(name, Objects.toString(match.group(number), "")));
        var parts = new ArrayList<String>();
        int copied = 0;
        for (var found = REFERENCE.matcher(template); found.find(); copied = found.end()) {
            parts.add(template.substring(copied, found.start()));
            parts.add(
                    groups.getOrDefault(
                            Objects.toString(found.group(1), Objects.toString(found.group(2), "$")),
                            ""));
        }
        parts.add(template.substring(copied));
        return parts;
    }

    /// @param texts the new label, the separator, and the labels to join
    static List<StepSeries> join(List<StepSeries> all, List<String> texts, QueryMemory memory) {
        checkName(texts.getFirst());
        var sources = texts.subList(2, texts.size());
        sources.forEach(LabelFunctions::checkName);
        return StepSeries.merge(
                all.stream()
                        .map(series ->
                                set(
                                        series,
                                        texts.getFirst(),
                                        sources.stream()
                                                .flatMap(name ->
                                                        Stream.of(
                                                                texts.get(1),
                                                                series.labels().value(name)))
                                                .skip(1)
                                                .toList(),
                                        memory)));
    }

    private static StepSeries set(
            StepSeries series, String name, List<String> parts, QueryMemory memory) {
        long length = parts.stream().mapToLong(String::length).sum();
        if (length > VALUE_CHARS_MAX) {
            throw PromValues.failed(
                    "the value of a label gets too long: chars_max=" + VALUE_CHARS_MAX);
        }
        memory.add(length);
        return series.with(
                series.labels().with(name, String.join("", parts)),
                series.isNameDropped() && !name.equals(Labels.NAME));
    }

    /// Sorts so that `host2` comes before `host10`.
    static List<StepSeries> sort(List<StepSeries> all, List<String> names) {
        var keys = new HashMap<Labels, String>();
        for (var series : all) {
            var joined =
                    names.stream().map(series.labels()::value).collect(Collectors.joining("\0"));
            keys.put(
                    series.labels(),
                    DIGITS.matcher(joined)
                            .replaceAll(number ->
                                    String.format(
                                            Locale.ROOT,
                                            "%05d%s",
                                            number.group(1).length(),
                                            number.group(1))));
        }
        return all.stream()
                .sorted(
                        Comparator.comparing((StepSeries series) ->
                                        keys.getOrDefault(series.labels(), ""))
                                .thenComparing(StepSeries::labels))
                .toList();
    }

    /// The labels that a missing series would have for sure.
    public static Labels ofAbsent(PromExpr argument) {
        var labels = new HashMap<String, String>();
        if (argument instanceof Selection selection) {
            var equal = new HashSet<String>();
            for (var matcher : selection.matchers()) {
                boolean isFirst = matcher.isEquality() && equal.add(matcher.name());
                labels.put(matcher.name(), isFirst ? matcher.value() : "");
            }
        }
        labels.remove(Labels.NAME);
        return Labels.of(labels);
    }
}
