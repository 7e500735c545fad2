package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.query.promql.PromExpr.Grouping;
import terrane.query.promql.histogram.HistogramText;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.window.Statistics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Aggregates series that are in the frontend's memory.
record Aggregations(Grouping grouping, int steps, QueryMemory memory, PromAnnotations annotations) {
    static Map<Labels, List<StepSeries>> groups(List<StepSeries> all, Predicate<String> isKept) {
        return all.stream()
                .collect(
                        Collectors.groupingBy(
                                series -> series.labels().filter(isKept),
                                LinkedHashMap::new,
                                Collectors.toList()));
    }

    /// @param samples gives a series with the samples of a group
    private List<StepSeries> reduce(
            List<StepSeries> all, Function<List<StepSeries>, StepSeries> samples) {
        var results = new ArrayList<StepSeries>();
        groups(all, grouping::isKept)
                .forEach((labels, members) -> {
                    var nameless = members.stream().filter(StepSeries::isNameDropped).toList();
                    if (nameless.isEmpty()
                            || nameless.size() == members.size()
                            || !labels.hasName()) {
                        results.add(samples.apply(members).with(labels, !nameless.isEmpty()));
                        return;
                    }
                    // The group has its name at the steps at which all members have theirs.
                    var isDropped = VectorMatch.presence(nameless);
                    var named = samples.apply(members).with(labels, false);
                    var dropped = memory.series(labels, true, steps);
                    isDropped.stream().forEach(step -> dropped.copy(named, step));
                    results.add(dropped);
                    results.add(named.filter(step -> !isDropped.get(step)));
                });
        return results;
    }

    List<StepSeries> accumulate(Accumulator accumulator, List<StepSeries> all) {
        return reduce(
                all,
                members -> {
                    var group = new Accumulator.Group(accumulator, steps, memory, annotations);
                    members.forEach(series -> add(series, group));
                    return group.result(Labels.EMPTY, false);
                });
    }

    private void add(StepSeries series, Accumulator.Group group) {
        group.add(series.values(), 0, steps);
        for (int step = 0; series.hasHistograms() && step < steps; step++) {
            var histogram = series.histogram(step);
            if (histogram != null) {
                memory.checkpoint();
                memory.add(group.add(step, histogram));
            }
        }
    }

    /// Leaves the histograms out, and says so.
    List<StepSeries> floats(String aggregation, List<StepSeries> all) {
        if (all.stream().noneMatch(StepSeries::hasHistograms)) {
            return all;
        }
        annotations.ignoreHistogram(aggregation);
        return all.stream().map(series -> series.filter(series::hasFloat)).toList();
    }

    List<StepSeries> quantile(double[] quantiles, List<StepSeries> all) {
        annotations.checkQuantiles(quantiles);
        return reduce(
                floats("quantile", all),
                members -> {
                    double[] result = members.getFirst().values();
                    for (int step = 0; step < steps; step++) {
                        double[] values = floatsAt(members, step);
                        result[step] =
                                values.length == 0
                                        ? ABSENT
                                        : Statistics.quantile(quantiles[step], values);
                    }
                    return members.getFirst();
                });
    }

    private double[] floatsAt(List<StepSeries> members, int step) {
        memory.checkpoint();
        double[] values = new double[members.size()];
        int count = 0;
        for (var series : members) {
            values[count] = series.values()[step];
            count += series.hasFloat(step) ? 1 : 0;
        }
        return count == values.length ? values : Arrays.copyOf(values, count);
    }

    /// NaN comes last in either direction.
    ///
    /// @param sign -1 for the greatest first; 0 for no order
    static Comparator<StepSeries> byValue(int sign, int step) {
        return Comparator.comparingDouble(series -> key(series, sign, step));
    }

    /// Keeps at each step the first series of each group.
    ///
    /// @param ties the order of series with equal values, so that it does not depend on regions
    List<StepSeries> first(
            double[] counts, int sign, Comparator<Labels> ties, List<StepSeries> all) {
        if (Arrays.stream(counts).anyMatch(count -> !(count < 0x1p63))) {
            throw PromValues.failed("the number of series is NaN, or overflows int64");
        }
        var result = new ArrayList<StepSeries>();
        for (var members : groups(all, grouping::isKept).values()) {
            var byLabels = members.toArray(StepSeries[]::new);
            Arrays.sort(byLabels, Comparator.comparing(StepSeries::labels, ties));
            for (int step = 0; step < steps; step++) {
                keepFirst(byLabels, (long) counts[step], sign, step);
            }
            members.stream().sorted(byValue(sign, 0)).forEach(result::add);
        }
        return result;
    }

    /// @param members in the order that decides among equal values
    private void keepFirst(StepSeries[] members, long count, int sign, int step) {
        memory.checkpoint();
        double[] keys = new double[members.length];
        int present = 0;
        for (var series : members) {
            if (series.has(step)) {
                keys[present++] = key(series, sign, step);
            }
        }
        if (count >= present) {
            return;
        }
        Arrays.sort(keys, 0, present);
        int kept = (int) Math.max(0, count);
        double firstDropped = keys[kept];
        int equalsKept = 0;
        while (equalsKept < kept
                && Double.compare(keys[kept - 1 - equalsKept], firstDropped) == 0) {
            equalsKept++;
        }
        for (var series : members) {
            if (series.has(step)) {
                int order = Double.compare(key(series, sign, step), firstDropped);
                if (order > 0 || (order == 0 && equalsKept-- <= 0)) {
                    series.remove(step);
                }
            }
        }
    }

    private static double key(StepSeries series, int sign, int step) {
        return sign == 0 ? 0 : sign * series.values()[step];
    }

    /// Chooses by the labels' hash. A negative ratio chooses from the other end.
    static List<StepSeries> share(double[] ratios, List<StepSeries> all) {
        if (Arrays.stream(ratios).anyMatch(Double::isNaN)) {
            throw PromValues.failed("ratio value is NaN");
        }
        return all.stream()
                .map(series -> {
                    double place = Integer.toUnsignedLong(series.labels().hashCode()) / 0x1p32;
                    return series.filter(step -> place < ratios[step] || place >= 1 + ratios[step]);
                })
                .toList();
    }

    List<StepSeries> countValues(String label, List<StepSeries> all) {
        LabelFunctions.checkName(label);
        var counts = new LinkedHashMap<Labels, StepSeries>();
        for (var series : all) {
            memory.checkpoint();
            var group = series.labels().filter(grouping::isKept);
            boolean isShown = !grouping.isWithout() || grouping.isKept(label);
            double[] values = series.values();
            // Mostly a value is that of the step before.
            StepSeries last = null;
            for (int step = 0; step < steps; step++) {
                if (!series.has(step)) {
                    last = null;
                    continue;
                }
                if (last == null
                        || series.hasHistograms()
                        || Double.compare(values[step], values[step - 1]) != 0) {
                    var labels = isShown ? group.with(label, text(series, step)) : group;
                    last = counts.computeIfAbsent(labels, _ -> memory.series(labels, false, steps));
                }
                last.values()[step] = last.has(step) ? last.values()[step] + 1 : 1;
            }
        }
        return List.copyOf(counts.values());
    }

    private static String text(StepSeries series, int step) {
        var histogram = series.histogram(step);
        return histogram == null
                ? PromValues.plain(series.values()[step])
                : HistogramText.of(histogram);
    }
}
