package terrane.query.promql;

import terrane.query.promql.PromExpr.Call;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.PromExpr.Selection;
import terrane.query.promql.PromExpr.Shift;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The function `info`: adds the labels of the info series that have the same job and instance.
final class InfoJoin {
    static final List<String> IDENTIFYING = List.of("job", "instance");

    private final List<LabelMatcher> onName = new ArrayList<>();
    private final List<LabelMatcher> onData = new ArrayList<>();

    InfoJoin(Call call) {
        if (call.arguments().size() == 2 && call.arguments().getLast() instanceof Selection given) {
            given.matchers()
                    .forEach(each -> (each.name().equals(Labels.NAME) ? onName : onData).add(each));
        }
        if (onName.stream().allMatch(LabelMatcher::isNegated)) {
            onName.add(
                    onName.isEmpty()
                            ? LabelMatcher.equal(Labels.NAME, "target_info")
                            : new LabelMatcher(Labels.NAME, true, false, ".+_info"));
        }
    }

    /// Selects the info series, at the times at which the argument selects its own.
    Selection selection(PromExpr argument) {
        return new Selection(
                Stream.concat(onName.stream(), onData.stream()).toList(),
                0,
                shifts(argument).findFirst().orElse(Shift.NONE),
                Edges.PLAIN);
    }

    private static Stream<Shift> shifts(PromExpr expression) {
        return expression instanceof Selection selection
                ? Stream.of(selection.shift())
                : expression.children().stream().flatMap(InfoJoin::shifts);
    }

    /// @param infos with the times of their samples as values
    List<StepSeries> apply(List<StepSeries> all, List<StepSeries> infos, QueryMemory memory) {
        var groups = Aggregations.groups(infos, IDENTIFYING::contains);
        groups.remove(Labels.EMPTY);
        var isInfo = LabelMatcher.compile(onName);
        boolean isOptional = LabelMatcher.compile(onData).test(Labels.EMPTY);
        var result = new ArrayList<StepSeries>();
        for (var series : all) {
            memory.checkpoint();
            result.addAll(
                    isInfo.test(series.labels())
                            ? List.of(series)
                            : split(
                                    series,
                                    groups.getOrDefault(
                                            series.labels().filter(IDENTIFYING::contains),
                                            List.of()),
                                    isOptional,
                                    memory));
        }
        return StepSeries.merge(result.stream());
    }

    /// One series for each set of info series that holds at some step.
    private Collection<StepSeries> split(
            StepSeries series, List<StepSeries> infos, boolean isOptional, QueryMemory memory) {
        var parts = new LinkedHashMap<List<Labels>, StepSeries>();
        for (int step = 0; step < series.values().length; step++) {
            var newest = newest(infos, step);
            if (series.has(step) && (isOptional || !newest.isEmpty())) {
                parts.computeIfAbsent(
                                newest,
                                _ ->
                                        memory.series(
                                                enrich(series.labels(), newest),
                                                series.isNameDropped(),
                                                series.values().length))
                        .copy(series, step);
            }
        }
        return parts.values();
    }

    /// One for each metric.
    private static List<Labels> newest(List<StepSeries> infos, int step) {
        var byName = new TreeMap<String, StepSeries>();
        for (var info :
                infos.stream()
                        .filter(each -> each.has(step))
                        .sorted(Aggregations.byValue(-1, step))
                        .toList()) {
            var newer = byName.putIfAbsent(info.labels().value(Labels.NAME), info);
            if (newer != null && newer.values()[step] == info.values()[step]) {
                throw PromValues.failed(
                        "found duplicate series for info metric: "
                                + newer.labels()
                                + ", "
                                + info.labels());
            }
        }
        return byName.values().stream().map(StepSeries::labels).toList();
    }

    private Labels enrich(Labels own, List<Labels> infos) {
        var added = new HashMap<String, String>();
        for (var info : infos) {
            var data =
                    info.withoutName()
                            .filter(name ->
                                    own.value(name).isEmpty()
                                            && (onData.isEmpty()
                                                    || onData.stream()
                                                            .anyMatch(each ->
                                                                    each.name().equals(name))));
            data.toMap()
                    .forEach((name, value) -> {
                        if (!added.computeIfAbsent(name, _ -> value).equals(value)) {
                            throw PromValues.failed(
                                    "info metrics have a conflicting label: " + name);
                        }
                    });
        }
        return own.with(added);
    }
}
