package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.query.promql.PromExpr.Binary;
import terrane.query.promql.PromExpr.Cardinality;
import terrane.query.promql.PromExpr.Matching;
import terrane.query.promql.histogram.HistogramOperator;
import terrane.query.promql.histogram.PromAnnotations;

import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/// Applies a binary operator to two instant vectors, or to one and a scalar.
final class VectorMatch {
    private final Binary binary;
    private final Matching matching;
    private final int steps;
    private final QueryMemory memory;
    private final HistogramOperator ofHistograms;
    private final boolean takesFloats;
    private final boolean isSwapped;
    private final Map<StepSeries.Identity, StepSeries> results = new LinkedHashMap<>();

    /// The steps at which a match group or a result has had a match.
    private final Map<Labels, BitSet> matched = new HashMap<>();

    VectorMatch(Binary binary, int steps, QueryMemory memory, PromAnnotations annotations) {
        this.ofHistograms = new HistogramOperator(binary, memory, annotations);
        this.binary = binary;
        this.matching = binary.matching();
        this.steps = steps;
        this.memory = memory;
        this.takesFloats = !binary.operator().isTrim();
        this.isSwapped = matching.cardinality() == Cardinality.ONE_TO_MANY;
    }

    /// @param kept the result of a comparison that holds
    private double value(double left, double right, double kept) {
        double value = binary.operator().apply(left, right);
        return !isFilter() ? value : value == 1 ? kept : ABSENT;
    }

    private boolean isFilter() {
        return binary.operator().isComparison() && !binary.isBool();
    }

    /// Applies the operator to a series and a scalar, which is on the left or on the right.
    StepSeries apply(StepSeries series, StepSeries scalar, boolean isLeftScalar) {
        var left = isLeftScalar ? scalar : series;
        var right = isLeftScalar ? series : scalar;
        memory.checkpoint();
        double[] values = series.values();
        for (int step = 0; step < steps; step++) {
            if (takesFloats && series.hasFloat(step)) {
                values[step] = value(left.values()[step], right.values()[step], values[step]);
            } else if (series.has(step)) {
                ofHistograms.apply(left, right, step, series);
            }
        }
        return series.with(series.labels(), series.isNameDropped() || !isFilter());
    }

    List<StepSeries> apply(List<StepSeries> left, List<StepSeries> right) {
        return switch (binary.operator()) {
            case AND -> filter(left, right, true).toList();
            case UNLESS -> filter(left, right, false).toList();
            case OR -> StepSeries.merge(Stream.concat(left.stream(), filter(right, left, false)));
            default ->
                    isSwapped
                            ? join(right, left, matching.fillRight(), matching.fillLeft())
                            : join(left, right, matching.fillLeft(), matching.fillRight());
        };
    }

    private Labels group(StepSeries series) {
        return series.labels().filter(matching.grouping()::isKept);
    }

    private Map<Labels, List<StepSeries>> groups(List<StepSeries> all) {
        return Aggregations.groups(all, matching.grouping()::isKept);
    }

    /// The steps at which any of the series has a value.
    static BitSet presence(List<StepSeries> all) {
        var present = new BitSet();
        for (var series : all) {
            for (int step = present.nextClearBit(0); step < series.values().length; step++) {
                if (series.has(step)) {
                    present.set(step);
                }
            }
        }
        return present;
    }

    private Stream<StepSeries> filter(
            List<StepSeries> all, List<StepSeries> others, boolean needsMatch) {
        groups(others).forEach((group, members) -> matched.put(group, presence(members)));
        return all.stream()
                .map(series -> {
                    var present = matched.getOrDefault(group(series), new BitSet());
                    return series.filter(step -> present.get(step) == needsMatch);
                });
    }

    private List<StepSeries> join(
            List<StepSeries> many,
            List<StepSeries> ones,
            OptionalDouble manyFill,
            OptionalDouble oneFill) {
        var partners = groups(ones);
        var needed = presence(manyFill.isPresent() || oneFill.isPresent() ? ones : many);
        partners.forEach((group, members) -> checkUnique(group, members, needed));
        for (var series : many) {
            var group = group(series);
            var members = partners.getOrDefault(group, List.of());
            members.forEach(one -> combine(group, series, one));
            oneFill.ifPresent(value -> combine(group, series, filler(group, members, value)));
        }
        if (manyFill.isPresent()) {
            var others = groups(many);
            for (var one : ones) {
                var group = group(one);
                combine(
                        group,
                        filler(
                                group,
                                others.getOrDefault(group, List.of()),
                                manyFill.getAsDouble()),
                        one);
            }
        }
        return List.copyOf(results.values());
    }

    /// A series with a value where no member has one.
    private StepSeries filler(Labels group, List<StepSeries> members, double value) {
        var present = presence(members);
        return new StepSeries(group, false, new double[steps])
                .map(false, (_, step) -> present.get(step) ? ABSENT : value);
    }

    private void checkUnique(Labels group, List<StepSeries> members, BitSet needed) {
        if (members.size() == 1) {
            return;
        }
        needed.stream()
                .forEach(step -> {
                    var present =
                            members.stream()
                                    .filter(series -> series.has(step))
                                    .limit(2)
                                    .map(StepSeries::labels)
                                    .toList();
                    if (present.size() > 1) {
                        throw PromValues.failed(
                                "found duplicate series for the match group "
                                        + group
                                        + " on the "
                                        + (isSwapped ? "left" : "right")
                                        + " hand-side of the operation: "
                                        + present
                                        + ";many-to-many matching not allowed: matching labels must"
                                        + " be unique on one side");
                    }
                });
    }

    private void combine(Labels group, StepSeries many, StepSeries one) {
        memory.checkpoint();
        boolean isOneToOne = matching.cardinality() == Cardinality.ONE_TO_ONE;
        var labels = labels(many, one);
        var used = matched.computeIfAbsent(isOneToOne ? group : labels, _ -> new BitSet());
        boolean isNameDropped = binary.isBool() || (isFilter() && many.isNameDropped());
        var result =
                results.computeIfAbsent(
                        new StepSeries.Identity(labels, isNameDropped),
                        _ -> memory.series(labels, isNameDropped, steps));
        double[] left = (isSwapped ? one : many).values();
        double[] right = (isSwapped ? many : one).values();
        for (int step = 0; step < steps; step++) {
            if (!many.has(step) || !one.has(step)) {
                continue;
            }
            if (used.get(step)) {
                throw PromValues.failed(
                        "multiple matches for labels: "
                                + (isOneToOne
                                        ? "many-to-one matching must be explicit"
                                                + " (group_left/group_right)"
                                        : "grouping labels must ensure unique matches"));
            }
            if (result.has(step)) {
                throw PromValues.failed(
                        "vector cannot contain metrics with the same labelset: " + labels);
            }
            used.set(step);
            if (takesFloats && many.hasFloat(step) && one.hasFloat(step)) {
                result.values()[step] = value(left[step], right[step], left[step]);
            } else {
                ofHistograms.apply(isSwapped ? one : many, isSwapped ? many : one, step, result);
            }
        }
    }

    private Labels labels(StepSeries many, StepSeries one) {
        var labels = binary.operator().isComparison() ? many.labels() : many.labels().withoutName();
        var grouping = matching.grouping();
        if (matching.cardinality() == Cardinality.ONE_TO_ONE) {
            labels =
                    labels.filter(name -> grouping.labels().contains(name) != grouping.isWithout());
        }
        for (var name : matching.included()) {
            labels = labels.with(name, one.labels().value(name));
        }
        return labels;
    }
}
