package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.core.FormatLevel;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.query.promql.Buckets.Statistic;
import terrane.query.promql.PromExpr.Aggregation;
import terrane.query.promql.PromExpr.Binary;
import terrane.query.promql.PromExpr.Call;
import terrane.query.promql.PromExpr.Constant;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.PromExpr.Grouping;
import terrane.query.promql.PromExpr.Negation;
import terrane.query.promql.PromExpr.Selection;
import terrane.query.promql.PromExpr.Shift;
import terrane.query.promql.PromExpr.Subquery;
import terrane.query.promql.PromExpr.Text;
import terrane.query.promql.PromExpr.ValueType;
import terrane.query.promql.histogram.HistogramStatistics;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.scalar.FunctionOperation;
import terrane.query.promql.scalar.HistogramOperation;
import terrane.query.promql.scalar.ScalarOperation;
import terrane.query.promql.scalar.ValueOperation;
import terrane.query.promql.select.JoinNarrowing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;

/// Evaluates an expression node by node, each for all steps at once if [memory allows][StepSpans].
/// Regions compute the functions over selectors, operators between these and scalars, and an
/// aggregation above them. For one thread.
public final class Evaluator {
    /// How old a sample may be, unless a query says something else.
    public static final long LOOKBACK_MILLIS = 300_000;

    /// A month of seconds.
    private static final int SUBQUERY_STEPS_MAX = 3_000_000;

    /// Of more, each region would send about all that it has.
    private static final int TOP_SAMPLES_MAX = 10_000;

    private final MetricStore store;
    private final Steps steps;
    private final long lookback;
    private final QueryMemory memory;
    private final boolean prefersLastLabels;
    private final PromAnnotations annotations;
    private final StepSpans spans;

    /// The nodes that are being evaluated, the innermost first.
    private final Deque<PromExpr> path;

    public Evaluator(MetricStore store, Steps steps, long lookback, QueryMemory memory) {
        this(store, steps, lookback, memory, false);
    }

    /// @param prefersLastLabels of series with equal values, `topk` keeps those whose labels come
    ///   last
    public Evaluator(
            MetricStore store,
            Steps steps,
            long lookback,
            QueryMemory memory,
            boolean prefersLastLabels) {
        this.store = store;
        this.steps = steps;
        this.lookback = lookback;
        this.memory = memory;
        this.prefersLastLabels = prefersLastLabels;
        this.annotations = new PromAnnotations();
        this.spans = new StepSpans(memory);
        this.path = new ArrayDeque<>();
    }

    /// For other steps of the same query.
    private Evaluator(Evaluator query, Steps steps) {
        this.store = query.store;
        this.steps = steps;
        this.lookback = query.lookback;
        this.memory = query.memory;
        this.prefersLastLabels = query.prefersLastLabels;
        this.annotations = query.annotations;
        this.spans = query.spans;
        this.path = query.path;
    }

    /// The warnings and infos of what was evaluated so far.
    public PromAnnotations annotations() {
        return annotations;
    }

    /// @return for a scalar one series without labels. Sorted by labels, unless an instant query
    ///   has its own order
    public List<StepSeries> evaluate(PromExpr expression) throws InterruptedException {
        if (expression.type() == ValueType.RANGE_VECTOR || expression.type() == ValueType.STRING) {
            throw PromValues.invalid(
                    "invalid expression type \"%s\", must be scalar or instant vector"
                            .formatted(expression.type().label()));
        }
        var result = spans.join(steps, span -> new Evaluator(this, span).finalVector(expression));
        return steps.count() == 1
                ? result
                : result.stream().sorted(Comparator.comparing(StepSeries::labels)).toList();
    }

    private List<StepSeries> finalVector(PromExpr expression) throws InterruptedException {
        return StepSeries.merge(
                vector(expression).stream()
                        .map(series -> series.with(series.finalLabels(), false)));
    }

    /// Evaluates a range vector at one time.
    public List<RawSeries> samples(PromExpr expression) throws InterruptedException {
        Stream<RawSeries> found;
        if (expression instanceof Subquery subquery) {
            var inner = inner(subquery);
            long[] times = inner.steps.times();
            found = inner.evaluate(subquery.inner()).stream().map(series -> series.at(times));
        } else {
            var selection = (Selection) expression;
            if (selection.edges() != Edges.PLAIN) {
                throw PromValues.failed(
                        "anchored and smoothed ranges need a function such as rate");
            }
            long end = selection.shift().apply(steps).end();
            found =
                    read(
                            selection,
                            new Fragment.Samples(new TimeRange(end - selection.range() + 1, end)));
        }
        return found.map(RawSeries::withoutStaleMarkers)
                .filter(series -> series.times().length > 0)
                .toList();
    }

    private List<StepSeries> vector(PromExpr expression) throws InterruptedException {
        memory.checkpoint();
        if (steps.count() == 0) {
            return List.of();
        }
        long held = memory.heldBytes();
        var result = node(expression).stream().filter(StepSeries::hasSamples).toList();
        // The operands are garbage now.
        memory.add(
                held + result.stream().mapToLong(StepSeries::sizeBytes).sum() - memory.heldBytes());
        return result;
    }

    private List<StepSeries> node(PromExpr expression) throws InterruptedException {
        path.push(expression);
        try {
            return switch (expression) {
                case Constant(double value) -> generate(_ -> value);
                case Negation(var operand) ->
                        vector(operand).stream().map(Evaluator::negate).toList();
                case Selection _ -> select(pushdown(expression).orElseThrow());
                case Call call -> call(call);
                case Aggregation aggregation -> aggregate(aggregation);
                case Binary binary -> binary(binary);
                case Text _, Subquery _ ->
                        throw new IllegalArgumentException(expression.type().label());
            };
        } finally {
            path.pop();
        }
    }

    private double[] scalar(PromExpr expression) throws InterruptedException {
        return vector(expression).getFirst().values();
    }

    private List<double[]> scalars(List<PromExpr> arguments) throws InterruptedException {
        var scalars = new ArrayList<double[]>();
        for (var argument : arguments) {
            if (argument.type() == ValueType.SCALAR) {
                scalars.add(scalar(argument));
            }
        }
        return scalars;
    }

    private List<StepSeries> generate(IntToDoubleFunction value) {
        var series = memory.series(Labels.EMPTY, false, steps.count());
        Arrays.setAll(series.values(), value);
        return List.of(series);
    }

    private static StepSeries negate(StepSeries series) {
        series.map(true, (value, _) -> -value);
        series.replaceHistograms(histogram -> histogram.times(-1));
        return series.with(series.labels(), true);
    }

    /// A function over a selector, and the operations on its result.
    private record Pushdown(Selection selection, Rollup rollup, List<ValueOperation> operations) {
        Pushdown with(ValueOperation next) {
            var all = new ArrayList<>(operations);
            all.add(next);
            return new Pushdown(selection, rollup, all);
        }

        boolean isNameDropped() {
            return rollup.function().isNameDropped()
                    || !operations.stream().allMatch(ValueOperation::isFilter);
        }
    }

    /// The selector of an expression that a region could compute whole.
    private static Optional<Selection> selection(PromExpr expression) {
        return switch (expression) {
            case Selection selection -> Optional.of(selection);
            case Call call when function(call).isPresent() ->
                    operand(call).filter(Selection.class::isInstance).map(Selection.class::cast);
            case Call call when FunctionOperation.exists(call.function()) ->
                    operand(call).flatMap(Evaluator::selection);
            case Call call when HistogramOperation.exists(call.function()) ->
                    operand(call).filter(Evaluator::isRollup).flatMap(Evaluator::selection);
            case Binary binary when binary.operator().hasValue() ->
                    binary.left().type() == ValueType.SCALAR
                            ? selection(binary.right())
                            : binary.right().type() == ValueType.SCALAR
                                    ? selection(binary.left())
                                    : Optional.empty();
            case Call _, Binary _, Constant _, Text _, Negation _, Subquery _, Aggregation _ ->
                    Optional.empty();
        };
    }

    private static boolean isRollup(PromExpr expression) {
        return expression instanceof Selection
                || (expression instanceof Call call && function(call).isPresent());
    }

    private static Optional<RollupFunction> function(Call call) {
        return call.function().equals("timestamp")
                ? Optional.of(RollupFunction.SAMPLE_TIME)
                : RollupFunction.named(call.function());
    }

    private Optional<Pushdown> pushdown(PromExpr expression) throws InterruptedException {
        var selection = selection(expression).orElse(null);
        if (selection == null) {
            return Optional.empty();
        }
        return isRollup(expression)
                        || computes(selection, level(expression, FormatLevel.OPERATIONS))
                ? Optional.of(pushdown(expression, selection))
                : Optional.empty();
    }

    private boolean computes(Selection selection, FormatLevel level) throws InterruptedException {
        return level.equals(FormatLevel.HISTOGRAM_FUNCTIONS)
                ? store.computesHistograms(selection.matchers())
                : store.computes(selection.matchers(), level);
    }

    /// The format level that the operations of an expression with a [#selection] need.
    ///
    /// @param outer that of what is applied to it
    private static FormatLevel level(PromExpr expression, FormatLevel outer) {
        if (expression instanceof Binary binary) {
            return level(
                    binary.left().type() == ValueType.SCALAR ? binary.right() : binary.left(),
                    outer);
        }
        if (expression instanceof Call call && !isRollup(call)) {
            return HistogramOperation.exists(call.function())
                    ? FormatLevel.HISTOGRAM_FUNCTIONS
                    : level(operand(call).orElseThrow(), FormatLevel.TOP_SAMPLES);
        }
        return outer;
    }

    private ValueOperation operation(Call call) throws InterruptedException {
        var scalars = scalars(call.arguments());
        if (call.function().equals(HistogramOperation.QUANTILE)) {
            annotations.checkQuantiles(scalars.getFirst());
        }
        return HistogramOperation.exists(call.function())
                ? new HistogramOperation(call.function(), scalars)
                : new FunctionOperation(call.function(), scalars);
    }

    private Pushdown pushdown(PromExpr expression, Selection selection)
            throws InterruptedException {
        if (expression instanceof Binary binary) {
            boolean isLeftScalar = binary.left().type() == ValueType.SCALAR;
            double[] scalar = scalar(isLeftScalar ? binary.left() : binary.right());
            return pushdown(isLeftScalar ? binary.right() : binary.left(), selection)
                    .with(ScalarOperation.of(binary, isLeftScalar, scalar));
        }
        if (expression instanceof Call call && function(call).isEmpty()) {
            return pushdown(operand(call).orElseThrow(), selection).with(operation(call));
        }
        return expression instanceof Call call
                ? pushdown(function(call).orElseThrow(), selection, scalars(call.arguments()))
                : pushdown(RollupFunction.SAMPLE, selection, List.of());
    }

    private Pushdown pushdown(
            RollupFunction function, Selection selection, List<double[]> parameters) {
        return new Pushdown(
                selection,
                rollup(
                        function,
                        selection.shift(),
                        selection.range(),
                        selection.edges(),
                        parameters),
                List.of());
    }

    private Rollup rollup(
            RollupFunction function,
            Shift shift,
            long range,
            Edges edges,
            List<double[]> parameters) {
        if (!function.canHave(edges)) {
            throw PromValues.failed(
                    "the %s modifier cannot be used with %s"
                            .formatted(edges.name().toLowerCase(Locale.ROOT), function.label()));
        }
        if (function == RollupFunction.QUANTILE_OVER_TIME) {
            annotations.checkQuantiles(parameters.getFirst());
        }
        var ends = shift.apply(steps);
        if (function == RollupFunction.PREDICT_LINEAR) {
            // It predicts from the step on, not from the window's end.
            double[] seconds = parameters.getFirst();
            Arrays.setAll(
                    seconds, step -> seconds[step] + (steps.time(step) - ends.time(step)) / 1e3);
        }
        return new Rollup(function, ends, range, lookback, edges, parameters);
    }

    /// The first argument that has series.
    static Optional<PromExpr> operand(Call call) {
        return call.arguments().stream()
                .filter(each -> each.type() != ValueType.SCALAR && each.type() != ValueType.STRING)
                .findFirst();
    }

    private Stream<RawSeries> read(Selection selection, Fragment.Task task)
            throws InterruptedException {
        var all = store.read(selection.matchers(), task, memory);
        all.forEach(series -> series.annotations().forEach(annotations::add));
        return all.stream().sorted(Comparator.comparing(RawSeries::labels));
    }

    private List<StepSeries> select(Pushdown part) throws InterruptedException {
        return select(part, new Fragment.Values(part.rollup(), part.operations()));
    }

    private List<StepSeries> select(Pushdown part, Fragment.Task task) throws InterruptedException {
        boolean isNameDropped = part.isNameDropped();
        return read(part.selection(), task)
                .map(series ->
                        new StepSeries(
                                series.labels(),
                                isNameDropped,
                                series.values(),
                                series.histograms()))
                .toList();
    }

    /// The steps of a subquery lie on multiples of its interval since 1970.
    private Evaluator inner(Subquery subquery) {
        var ends = subquery.shift().apply(steps);
        long first = Math.floorDiv(ends.start() - subquery.range(), subquery.step()) + 1;
        long count = Math.floorDiv(ends.end(), subquery.step()) - first + 1;
        if (count > SUBQUERY_STEPS_MAX) {
            throw PromValues.failed(
                    "a subquery has too many steps; give it a longer one: steps_max="
                            + SUBQUERY_STEPS_MAX);
        }
        memory.add(8 * count);
        return new Evaluator(
                this, new Steps(first * subquery.step(), subquery.step(), (int) count));
    }

    private List<StepSeries> overSubquery(Call call, Subquery subquery)
            throws InterruptedException {
        var function = RollupFunction.named(call.function()).orElseThrow();
        var rollup =
                rollup(
                        function,
                        subquery.shift(),
                        subquery.range(),
                        Edges.PLAIN,
                        scalars(call.arguments()));
        var inner = inner(subquery).steps;
        boolean isNameRead = path.stream().anyMatch(PromExpr::readsName);
        var apart = new HashSet<StepSeries.Identity>();
        long held = memory.heldBytes();
        while (true) {
            var computed =
                    new SubqueryRollup(rollup, inner, isNameRead, apart, memory, annotations);
            spans.forEach(
                    inner, span -> new Evaluator(this, span).vector(subquery.inner()), computed);
            if (!computed.isStale()) {
                return computed.end();
            }
            memory.add(held - memory.heldBytes());
        }
    }

    private List<StepSeries> aggregate(Aggregation aggregation) throws InterruptedException {
        var operand = aggregation.arguments().getLast();
        var parameter = aggregation.arguments().getFirst();
        var local = new Aggregations(aggregation.grouping(), steps.count(), memory, annotations);
        return switch (aggregation.operator()) {
            case "topk" -> first(aggregation, -1, prefersLastLabels, local);
            case "bottomk" -> first(aggregation, 1, false, local);
            case "limitk" -> first(aggregation, 0, false, local);
            case "limit_ratio" -> Aggregations.share(scalar(parameter), vector(operand));
            case "quantile" -> local.quantile(scalar(parameter), vector(operand));
            case "count_values" -> local.countValues(((Text) parameter).value(), vector(operand));
            default -> {
                var accumulator = Accumulator.named(aggregation.operator()).orElseThrow();
                var part = pushdown(operand);
                yield part.isPresent()
                        ? mergeGroups(part.get(), accumulator, aggregation.grouping())
                        : local.accumulate(accumulator, vector(operand));
            }
        };
    }

    /// Has the regions leave out what `topk` and its kin cannot keep.
    ///
    /// @param sign see [Fragment.Top]
    private List<StepSeries> first(
            Aggregation aggregation, int sign, boolean prefersLast, Aggregations local)
            throws InterruptedException {
        double[] counts = scalar(aggregation.arguments().getFirst());
        var operand = aggregation.arguments().getLast();
        double most = Arrays.stream(counts).max().orElseThrow();
        var selection = selection(operand).filter(_ -> most >= 1 && most <= TOP_SAMPLES_MAX);
        List<StepSeries> all;
        if (selection.isPresent()
                && computes(selection.get(), level(operand, FormatLevel.TOP_SAMPLES))) {
            var part = pushdown(operand, selection.get());
            var grouping = aggregation.grouping();
            var task =
                    new Fragment.Top(
                            part.rollup(),
                            part.operations(),
                            grouping,
                            (int) most,
                            sign,
                            prefersLast);
            all = select(part, task).stream().filter(StepSeries::hasSamples).toList();
        } else {
            all = vector(operand);
        }
        Comparator<Labels> ties =
                prefersLast ? Comparator.reverseOrder() : Comparator.naturalOrder();
        return local.first(
                counts, sign, ties, sign == 0 ? all : local.floats(aggregation.operator(), all));
    }

    private List<StepSeries> mergeGroups(Pushdown part, Accumulator accumulator, Grouping grouping)
            throws InterruptedException {
        var groups = new LinkedHashMap<Labels, Accumulator.Group>();
        var task = new Fragment.Groups(part.rollup(), part.operations(), accumulator, grouping);
        // Each region sends a group's floats before its histograms, and sorting keeps that.
        for (var state : read(part.selection(), task).toList()) {
            var group = groups.get(state.labels());
            if (group == null) {
                groups.put(
                        state.labels(),
                        new Accumulator.Group(accumulator, state.values(), annotations));
            } else {
                group.merge(state);
            }
        }
        boolean isNameDropped = part.isNameDropped();
        return groups.entrySet().stream()
                .map(group -> group.getValue().result(group.getKey(), isNameDropped))
                .toList();
    }

    private List<StepSeries> binary(Binary binary) throws InterruptedException {
        var part = pushdown(binary);
        if (part.isPresent()) {
            return select(part.get());
        }
        var match = new VectorMatch(binary, steps.count(), memory, annotations);
        boolean isLeftScalar = binary.left().type() == ValueType.SCALAR;
        if (!isLeftScalar && binary.right().type() != ValueType.SCALAR) {
            var sides = new JoinNarrowing(binary);
            var first = vector(sides.first());
            var second = vector(store.isDryRun() ? sides.second() : sides.second(labels(first)));
            return sides.isLeftFirst() ? match.apply(first, second) : match.apply(second, first);
        }
        var left = vector(binary.left());
        var right = vector(binary.right());
        var scalar = (isLeftScalar ? left : right).getFirst();
        return (isLeftScalar ? right : left)
                .stream().map(series -> match.apply(series, scalar, isLeftScalar)).toList();
    }

    private static List<Labels> labels(List<StepSeries> all) {
        return all.stream().map(StepSeries::labels).toList();
    }

    private List<StepSeries> call(Call call) throws InterruptedException {
        var part = pushdown(call);
        if (part.isPresent()) {
            return select(part.get());
        }
        if (call.function().equals("absent_over_time")) {
            return absent(call, new Call("present_over_time", call.arguments(), call.type()));
        }
        if (call.function().equals("absent")) {
            return absent(call, call.arguments().getFirst());
        }
        var operand = operand(call);
        if (operand.orElse(null) instanceof Subquery subquery) {
            return overSubquery(call, subquery);
        }
        var series =
                operand.isPresent()
                        ? vector(operand.get())
                        : generate(step -> steps.time(step) / 1e3);
        var texts =
                call.arguments().stream()
                        .filter(Text.class::isInstance)
                        .map(text -> ((Text) text).value())
                        .toList();
        return switch (call.function()) {
            case "sort" -> sort(series, 1);
            case "sort_desc" -> sort(series, -1);
            case "sort_by_label" -> LabelFunctions.sort(series, texts);
            case "sort_by_label_desc" -> LabelFunctions.sort(series, texts).reversed();
            case "label_replace" -> LabelFunctions.replace(series, texts, memory);
            case "label_join" -> LabelFunctions.join(series, texts, memory);
            case "histogram_quantiles" ->
                    quantiles(series, texts.getFirst(), scalars(call.arguments()));
            case "info" -> {
                var join = new InfoJoin(call);
                PromExpr infos = join.selection(operand.orElseThrow());
                if (!store.isDryRun()) {
                    infos = JoinNarrowing.narrow(infos, InfoJoin.IDENTIFYING, labels(series));
                }
                var times = pushdown(RollupFunction.SAMPLE_TIME, (Selection) infos, List.of());
                yield join.apply(series, select(times), memory);
            }
            default -> compute(call.function(), series, scalars(call.arguments()));
        };
    }

    private static List<StepSeries> sort(List<StepSeries> all, int sign) {
        return all.stream()
                .map(series -> series.hasHistograms() ? series.filter(series::hasFloat) : series)
                .sorted(Aggregations.byValue(sign, 0))
                .toList();
    }

    private StepSeries timestamps(StepSeries series) {
        Arrays.setAll(series.values(), step -> series.has(step) ? steps.time(step) / 1e3 : ABSENT);
        return new StepSeries(series.labels(), true, series.values());
    }

    /// @param series the times of the steps if the call names none
    private List<StepSeries> compute(
            String function, List<StepSeries> series, List<double[]> scalars) {
        double[] first = scalars.isEmpty() ? new double[0] : scalars.getFirst();
        double[] last = scalars.isEmpty() ? first : scalars.getLast();
        return switch (function) {
            case "time" -> series;
            case "vector" -> generate(step -> first[step]);
            case "scalar" -> generate(step -> onlyFloat(series, step));
            case "min_of" -> generate(step -> Math.min(first[step], last[step]));
            case "max_of" -> generate(step -> Math.max(first[step], last[step]));
            case "timestamp" -> series.stream().map(this::timestamps).toList();
            case "histogram_quantile" -> buckets(series, new Statistic.Quantile(first, _ -> true));
            case "histogram_fraction" -> buckets(series, new Statistic.Fraction(first, last));
            default -> {
                var statistic = HistogramStatistics.named(function);
                if (statistic.isPresent()) {
                    yield series.stream().map(each -> each.measure(statistic.get())).toList();
                }
                var operation = new FunctionOperation(function, scalars);
                series.forEach(each -> operation.apply(each.values(), 0, steps.count()));
                yield series.stream()
                        .map(each -> new StepSeries(each.labels(), true, each.values()))
                        .toList();
            }
        };
    }

    /// NaN unless exactly one series has a float at the step.
    private static double onlyFloat(List<StepSeries> all, int step) {
        double only = ABSENT;
        for (var series : all) {
            if (series.hasFloat(step)) {
                if (!SampleSink.isAbsent(only)) {
                    return Double.NaN;
                }
                only = series.values()[step];
            }
        }
        return SampleSink.isAbsent(only) ? Double.NaN : only;
    }

    private List<StepSeries> absent(Call call, PromExpr series) throws InterruptedException {
        var any = new Aggregation("group", new Grouping(false, List.of()), List.of(series));
        var present = VectorMatch.presence(vector(any));
        return List.of(
                new StepSeries(
                        LabelFunctions.ofAbsent(call.arguments().getFirst()),
                        false,
                        generate(step -> present.get(step) ? ABSENT : 1).getFirst().values()));
    }

    private List<StepSeries> buckets(List<StepSeries> series, Statistic statistic) {
        if (statistic instanceof Statistic.Quantile(var quantiles, _)) {
            annotations.checkQuantiles(quantiles);
        }
        return Buckets.evaluate(series, statistic, memory, annotations);
    }

    private List<StepSeries> quantiles(
            List<StepSeries> buckets, String label, List<double[]> quantiles) {
        LabelFunctions.checkName(label);
        var results = new ArrayList<StepSeries>();
        for (double[] ofSteps : quantiles) {
            for (double quantile : Arrays.stream(ofSteps).distinct().toArray()) {
                var text = PromValues.format(quantile).replaceFirst("^-?\\d+$", "$0.0");
                var statistic =
                        new Statistic.Quantile(
                                ofSteps, step -> Double.compare(ofSteps[step], quantile) == 0);
                for (var series : buckets(buckets, statistic)) {
                    results.add(series.with(series.labels().with(label, text), true));
                }
            }
        }
        return StepSeries.merge(results.stream());
    }
}
