package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest.Partial;
import terrane.core.scan.PieceRequest.Reduction;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.CutSelect;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.BranchRanks;
import terrane.query.sql.cut.relation.CountedQuantiles;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.SketchCall;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.Nulls;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Divides the aggregates of one SELECT into partial ones of the scan, and expressions by which
/// DuckDB combines these.
final class AggregateCut {
    /// Their result is the same if a row is repeated, so one row of each group is enough.
    private static final Set<String> IDEMPOTENT =
            Set.of(
                    "min",
                    "max",
                    "bool_and",
                    "bool_or",
                    "bit_and",
                    "bit_or",
                    "approx_count_distinct");

    /// Stands in SQL for an operand that DuckDB computes from the row of a group.
    private static final String VALUE = "__value";

    /// DuckDB gives different values of other types one hash, such as a day and a month.
    private static final String WELL_HASHED =
            "U?(TINYINT|SMALLINT|INTEGER|BIGINT)|FLOAT|DOUBLE|BOOLEAN|DATE|VARCHAR";

    /// A double holds the halves of integers up to this one.
    private static final long EXACT_MAX = 1L << 51;

    private static final Pattern PART_NAME = Pattern.compile(CutSelect.PART_PREFIX + "(\\d+)");

    private final SelectSource source;
    private final FlatRelation relation;
    private final CutScope scope;
    private final RowExprBuilder builder;
    private final GroupKeys keys;
    private final SequencedMap<Partial, Integer> firstColumns = new LinkedHashMap<>();
    private final List<ColumnType> types = new ArrayList<>();

    AggregateCut(SelectSource source, CutScope scope, RowExprBuilder builder, GroupKeys keys) {
        this.source = source;
        this.relation = source.relation();
        this.scope = scope;
        this.builder = builder;
        this.keys = keys;
    }

    List<Partial> partials() {
        return List.copyOf(firstColumns.keySet());
    }

    /// Of the columns of the partial aggregates.
    List<ColumnType> types() {
        return types;
    }

    /// @return what takes the place of a call; empty if it stays
    Optional<Expr> cut(Expr written) {
        var call = source.resolve(written);
        call.operands().forEach(scope::checkPure);
        unless(!call.hasNamedArgument(), "an argument has a name");
        unless(!call.node().has("export_state"), "it exports a state");
        boolean isDistinct = call.node().path("distinct").asBoolean(false);
        if (isDistinct || (isIdempotent(call) && !isExtremeOfRows(call))) {
            call.operands().forEach(keys::require);
            return Optional.empty();
        }
        unless(
                !source.isFilled() || Trees.parts(written).noneMatch(source::isMerged),
                "it aggregates a column of both sides of an outer join");
        var division = new Division(written, call);
        return Optional.of(division.combined(division.sql()));
    }

    /// @return what takes the place of a call; empty if the scan does not fill its sketch
    Optional<Expr> cut(SketchCall sketch) {
        var value = source.resolve(sketch.value());
        // A sketch of tags needs only one row of each series.
        if (!scope.ability().has(ScanAbility.TEXTS)
                || source.isFilled()
                || (sketch.countsDistinct() && keys.hasOnlyTags(value))) {
            return Optional.empty();
        }
        var call = source.resolve(sketch.aggregate());
        call.operands().forEach(scope::checkPure);
        return builder.attempt(
                        () ->
                                sketch.countsDistinct()
                                        ? printable(value)
                                        : builder.build(value, ScanType.DOUBLE),
                        _ -> {})
                .map(operand -> new Division(sketch.aggregate(), call).sketch(sketch, operand));
    }

    /// A value whose text is the same in the scan and in DuckDB.
    private RowExpr printable(Expr value) {
        var text = relation.stored(value).filter(column -> column.type().equals(ColumnType.STRING));
        unless(
                text.isPresent() || builder.sqlType(value).isInteger(),
                "hll needs the texts of DuckDB");
        return text.isPresent() ? new RowExpr.Stored(text.get().id()) : builder.build(value);
    }

    /// @return the number of its first column
    private int add(Partial partial, List<ColumnType> columns) {
        return firstColumns.computeIfAbsent(
                partial,
                _ -> {
                    types.addAll(columns);
                    return types.size() - columns.size();
                });
    }

    /// Not `max(x, 3)`, which lists repeated values. Any value of a field would make that a key.
    private boolean isIdempotent(Expr call) {
        return call.arguments().size() == 1
                && (IDEMPOTENT.contains(call.function())
                        || (call.function().equals("any_value") && keys.hasOnlyTags(call)));
    }

    private boolean isExtremeOfRows(Expr call) {
        return call.function().matches("min|max")
                && call.arguments().size() == 1
                && !keys.hasOnlyTags(call.argument(0))
                && (canCompute(call.argument(0)) || duration(call.argument(0)).isPresent());
    }

    /// The microseconds of the difference of two times, if the scan computes them.
    private Optional<RowExpr> duration(Expr value) {
        return seesAllRows(value) && builder.times().isDifference(value)
                ? builder.attempt(() -> builder.times().duration(value), _ -> {})
                : Optional.empty();
    }

    private boolean canCompute(Expr value) {
        return seesAllRows(value)
                && builder.attempt(() -> builder.build(value), _ -> {}).isPresent();
    }

    /// The scan does not see the rows that a join fills with nulls, so a value must be null there.
    private boolean seesAllRows(Expr value) {
        return !source.isFilled() || withoutRow().isNull(value);
    }

    private Nulls withoutRow() {
        return new Nulls(name -> relation.stored(name).isPresent());
    }

    private void checkSeesAllRows(Expr value) {
        unless(seesAllRows(value), "it aggregates an expression behind an outer join");
    }

    /// Of one call.
    private final class Division {
        private final Expr written;
        private final Expr call;
        private final Optional<RowExpr> filter;

        /// What stands for [#VALUE].
        private Optional<Expr> kept = Optional.empty();

        Division(Expr written, Expr call) {
            this.written = written;
            this.call = call;
            var condition =
                    Optional.of(call.node().path("filter"))
                            .filter(JsonNode::isObject)
                            .map(Expr::of);
            this.filter =
                    condition
                            .filter(each -> !source.isFilled() || withoutRow().fails(each))
                            .flatMap(each ->
                                    builder.attempt(
                                            () -> builder.build(each, ScanType.BOOLEAN), _ -> {}));
            condition.filter(_ -> filter.isEmpty()).ifPresent(keys::require);
        }

        Expr sketch(SketchCall sketch, RowExpr value) {
            var operands = Stream.of(filter.orElse(new RowExpr.WholeValue(1)), value);
            var partial =
                    new Partial(
                            sketch.countsDistinct()
                                    ? Reduction.DISTINCT_SKETCH
                                    : Reduction.QUANTILE_SKETCH,
                            Stream.concat(operands, sketch.constants().stream()).toList());
            return combined(
                    sketch.merged(CutSelect.partName(add(partial, List.of(ColumnType.STRING)))));
        }

        Expr combined(String sql) {
            // With numbers from 0, the binder knows the text from similar calls.
            var names = new ArrayList<String>();
            var combined =
                    scope.binder()
                            .parse(
                                    PART_NAME
                                            .matcher(sql)
                                            .replaceAll(name -> {
                                                names.add(name.group());
                                                return CutSelect.partName(names.size() - 1);
                                            }));
            Trees.parts(combined)
                    .filter(part -> part.is(Kind.COLUMN_REF))
                    .toList()
                    .forEach(part -> restoreName(part, names));
            for (var part : Trees.parts(combined).toList()) {
                if (part.is(Kind.COLUMN_REF) && part.path().equals(List.of(VALUE))) {
                    part.become(Trees.copy(kept.orElseThrow()));
                } else if (Trees.isAggregate(part, scope.functions())
                        && filter.isEmpty()
                        && written.node().has("filter")) {
                    var conditions =
                            Stream.of(part, written)
                                    .map(each -> each.node().path("filter"))
                                    .filter(JsonNode::isObject);
                    part.node().set("filter", SqlNodes.and(conditions.toList()));
                }
            }
            return Trees.copy(combined);
        }

        private static void restoreName(Expr column, List<String> names) {
            var name = PART_NAME.matcher(column.path().getFirst());
            if (name.matches()) {
                column.become(Expr.column(List.of(names.get(Integer.parseInt(name.group(1))))));
            }
        }

        private String sql() {
            String name = call.function();
            var all = call.arguments();
            var orders = call.node().path("order_bys").path("orders").valueStream().toList();
            if (!orders.isEmpty()) {
                return ordered(orders);
            }
            var micros =
                    name.matches("min|max") && all.size() == 1
                            ? duration(all.getFirst())
                            : Optional.<RowExpr>empty();
            if (micros.isPresent()) {
                return extremeDuration(name, micros.get());
            }
            return switch (name + ":" + all.size()) {
                case "count_star:0", "count:0" ->
                        "CAST(coalesce(sum(%s), 0) AS BIGINT)".formatted(rowCount());
                case "count:1" -> count(all.getFirst());
                case "sum:1", "count_if:1", "countif:1" -> result().restored(sum(all.getFirst()));
                case "avg:1", "mean:1" -> average(all.getFirst());
                case "min:1", "max:1" -> extreme(all.getFirst());
                case "var_samp:1", "variance:1" -> variance(all.getFirst(), 1);
                case "var_pop:1" -> variance(all.getFirst(), 0);
                case "stddev:1", "stddev_samp:1" ->
                        "sqrt(%s)".formatted(variance(all.getFirst(), 1));
                case "stddev_pop:1" -> "sqrt(%s)".formatted(variance(all.getFirst(), 0));
                case "covar_pop:2" -> covariance(0, 1, 0);
                case "covar_samp:2" -> covariance(0, 1, 1);
                case "regr_slope:2" -> covariance(0, 1, 0) + " / " + covariance(1, 1, 0);
                case "regr_avgy:2" -> mean(0);
                case "regr_avgx:2" -> mean(1);
                case "regr_intercept:2" ->
                        "%s - %s / nullif(%s, 0) * %s"
                                .formatted(
                                        mean(0), covariance(0, 1, 0), covariance(1, 1, 0), mean(1));
                case "regr_r2:2" ->
                        ("CASE WHEN %1$s = 0 THEN NULL WHEN %2$s = 0 THEN 1"
                                        + " ELSE pow(%3$s / (sqrt(%1$s) * sqrt(%2$s)), 2) END")
                                .formatted(
                                        covariance(1, 1, 0),
                                        covariance(0, 0, 0),
                                        covariance(0, 1, 0));
                case "corr:2" ->
                        "%s / (sqrt(%s) * sqrt(%s))"
                                .formatted(
                                        covariance(0, 1, 0),
                                        covariance(0, 0, 0),
                                        covariance(1, 1, 0));
                case "mode:1" -> mode();
                case "string_agg:2" -> ranksOfBranch();
                case "median:1" -> quantile(written.argument(0), Expr.ofNumber("0.5"));
                case "quantile_cont:2", "quantile_disc:2", "quantile:2", "approx_quantile:2" ->
                        quantile(written.argument(0), all.getLast());
                case "arg_min:2", "argmin:2", "min_by:2" -> at(true, all.getLast(), false);
                case "arg_max:2", "argmax:2", "max_by:2" -> at(false, all.getLast(), false);
                case "arg_min_null:2" -> at(true, all.getLast(), true);
                case "arg_max_null:2" -> at(false, all.getLast(), true);
                default -> throw new OtherQueryException(name + " needs all rows");
            };
        }

        /// Gives the interval whole days, as a difference of times has them.
        private String extremeDuration(String name, RowExpr micros) {
            String part =
                    partial(
                            name.equals("min") ? Reduction.MIN : Reduction.MAX,
                            micros,
                            ScanType.BIGINT);
            return "make_timestamp(%s(%s)) - make_timestamp(0)".formatted(name, part);
        }

        private String ordered(List<JsonNode> orders) {
            String name = call.function();
            boolean isDescending = Trees.isDescending(orders.getFirst());
            unless(call.arguments().size() == 1, name + " needs all rows in order");
            if (name.matches("quantile_(cont|disc)") && orders.size() == 1) {
                var value =
                        written.node().path("order_bys").path("orders").path(0).path("expression");
                return quantile(Expr.of(value), call.argument(0));
            }
            var by = orders.stream().map(order -> Expr.of(order.path("expression"))).toList();
            unless(
                    name.matches("first|last") && by.stream().allMatch(this::isTime),
                    name + " needs all rows in order");
            return at(name.equals("first") != isDescending, by.getFirst(), true);
        }

        private boolean isTime(Expr value) {
            return relation.stored(value)
                    .filter(column -> column.semantic() == Column.Semantic.TIMESTAMP)
                    .isPresent();
        }

        private ScanType result() {
            return builder.type(call);
        }

        /// @return the number of its first column
        private int partial(
                Reduction reduction,
                boolean isFirstReal,
                RowExpr first,
                List<RowExpr> more,
                List<ColumnType> columns) {
            var counted =
                    filter.map(each ->
                                    Operation.IF.of(
                                            each, first, new RowExpr.NullValue(isFirstReal)))
                            .orElse(first);
            return add(
                    new Partial(
                            reduction, Stream.concat(Stream.of(counted), more.stream()).toList()),
                    columns);
        }

        private String partial(Reduction reduction, RowExpr value, ScanType type) {
            var held = reduction == Reduction.COUNT ? ColumnType.INT64 : held(type);
            return CutSelect.partName(
                    partial(reduction, type.isReal(), value, List.of(), List.of(held)));
        }

        private static ColumnType held(ScanType type) {
            return type.isReal() ? ColumnType.FLOAT64 : ColumnType.INT64;
        }

        private String count(RowExpr whole) {
            return partial(Reduction.COUNT, whole, ScanType.BIGINT);
        }

        /// How many rows of the clause one row stands for.
        private String rowCount() {
            String part = count(new RowExpr.WholeValue(1));
            // The scan has taken the filter only if a row of nulls fails it.
            return source.isFilled()
                    ? "coalesce(%s, %d)".formatted(part, filter.isPresent() ? 0 : 1)
                    : part;
        }

        private String count(Expr value) {
            var text = relation.stored(value).filter(column -> column.type().isText());
            if (text.isPresent() || canCompute(value)) {
                String part =
                        text.map(column ->
                                        count(
                                                new RowExpr.TextTest(
                                                        column.id(),
                                                        RowExpr.TextRelation.EQUAL,
                                                        List.of())))
                                .orElseGet(() ->
                                        partial(
                                                Reduction.COUNT,
                                                builder.build(value),
                                                builder.type(value)));
                return "CAST(coalesce(sum(%s), 0) AS BIGINT)".formatted(part);
            }
            keep(written.argument(0));
            return "CAST(coalesce(sum(%s) FILTER (%s IS NOT NULL), 0) AS BIGINT)"
                    .formatted(rowCount(), VALUE);
        }

        private void keep(Expr value) {
            keys.require(source.resolve(value));
            kept = Optional.of(value);
        }

        private String sum(Expr value) {
            var type = builder.type(value);
            unless(type.isNumber() || type.equals(ScanType.BOOLEAN), "the scan adds only numbers");
            if (isWeighted(value)) {
                return weightedSum();
            }
            checkSeesAllRows(value);
            return "sum(%s)".formatted(partial(Reduction.SUM, builder.build(value), type));
        }

        private String average(Expr value) {
            var type = builder.type(value);
            unless(
                    type.isNumber() && result().equals(ScanType.DOUBLE),
                    "the scan averages only numbers");
            return "%s::DOUBLE / (%s * 1e%d)".formatted(sum(value), count(value), type.scale());
        }

        private String extreme(Expr value) {
            var reduction = call.function().equals("min") ? Reduction.MIN : Reduction.MAX;
            var type = builder.type(value);
            return type.restored(
                    "%s(%s)"
                            .formatted(
                                    call.function(),
                                    partial(reduction, builder.build(value), type)));
        }

        private String variance(Expr value, int less) {
            return covariance(value, value, List.of(value), less);
        }

        /// A value as a double; null in the rows that lack one of some values.
        private RowExpr wherePresent(Expr x, List<Expr> present) {
            unless(
                    present.stream().allMatch(each -> builder.type(each).isNumber()),
                    "the scan computes variances only of numbers");
            present.forEach(AggregateCut.this::checkSeesAllRows);
            var first = builder.build(x, ScanType.DOUBLE);
            for (var other : present.stream().filter(each -> !each.equals(x)).toList()) {
                var isAbsent = Operation.IS_NULL.of(builder.build(other));
                first = Operation.IF.of(isAbsent, new RowExpr.NullValue(true), first);
            }
            return first;
        }

        /// @param present the values that a row must have
        /// @param less than the number of rows, by which the products of deviations are divided
        private String covariance(Expr x, Expr y, List<Expr> present, int less) {
            var first = wherePresent(x, present);
            var columns =
                    List.of(
                            ColumnType.INT64,
                            ColumnType.FLOAT64,
                            ColumnType.FLOAT64,
                            ColumnType.FLOAT64);
            int at =
                    partial(
                            Reduction.SPREAD,
                            true,
                            first,
                            List.of(builder.build(y, ScanType.DOUBLE)),
                            columns);
            var names =
                    IntStream.range(at, at + columns.size()).mapToObj(CutSelect::partName).toList();
            return "__covariance(list([%s]) FILTER (%s > 0), %d)"
                    .formatted(String.join(", ", names), names.getFirst(), less);
        }

        /// Of the call's arguments at two places, in the rows that have both arguments.
        private String covariance(int x, int y, int less) {
            return covariance(call.argument(x), call.argument(y), call.arguments(), less);
        }

        /// Of one of the call's two arguments, in the rows that have both.
        private String mean(int place) {
            var value = wherePresent(call.argument(place), call.arguments());
            return "(sum(%s) / nullif(sum(%s), 0))"
                    .formatted(
                            partial(Reduction.SUM, value, ScanType.DOUBLE),
                            partial(Reduction.COUNT, value, ScanType.DOUBLE));
        }

        /// The lists of one group have one order.
        private String mode() {
            return ("CASE WHEN %2$s IS NOT NULL THEN list(%1$s)[list_position(list(hash(%1$s)),"
                            + " __mode_of_text(%2$s))] END")
                    .formatted(VALUE, valueCounts());
        }

        /// Makes the argument a key, and lists the hash of each value with its rows.
        private String valueCounts() {
            var value = call.argument(0);
            unless(
                    !value.has(Kind.COLLATE) && builder.sqlType(value).name().matches(WELL_HASHED),
                    call.function() + " needs all rows");
            keep(written.argument(0));
            return ("string_agg(hash(%1$s) || ',' || %2$s, ',')"
                            + " FILTER (%1$s IS NOT NULL AND %2$s > 0)")
                    .formatted(VALUE, rowCount());
        }

        /// For a value that the scan does not compute: it counts the rows that have each.
        private String weightedSum() {
            keep(written.argument(0));
            var type = builder.type(call.argument(0));
            // As a partial sum does, it counts the last digit of a decimal.
            String value =
                    type.sql().isDecimal()
                            ? "(%s::DECIMAL(38, %d) * 1%s)"
                                    .formatted(VALUE, type.scale(), "0".repeat(type.scale()))
                            : VALUE;
            return "sum(%s::%s * %s)"
                    .formatted(
                            value,
                            type.isReal() ? "DOUBLE" : "HUGEINT",
                            "nullif(%s, 0)".formatted(rowCount()));
        }

        private boolean isWeighted(Expr value) {
            var type = builder.type(value);
            return (type.isReal() || type.sql().isInteger() || type.sql().isDecimal())
                    && !canCompute(value);
        }

        /// Exact: the scan counts values in buckets, or else makes them keys.
        ///
        /// @param value as it is written
        private String quantile(Expr value, Expr fraction) {
            var micros = duration(source.resolve(value));
            if (micros.isPresent()) {
                return durationQuantile(micros.get(), fraction);
            }
            var resolved = source.resolve(value);
            var type = builder.type(resolved);
            if (type.sql().isDecimal()) {
                return decimalQuantile(resolved, type, fraction);
            }
            var quantiles = quantiles(type.sql(), fraction);
            unless(quantiles.isPresent(), call.function() + " needs all rows");
            if (scope.mayHaveWindows() && canCompute(resolved)) {
                var real =
                        quantiles.orElseThrow().counted(builder.build(resolved, ScanType.DOUBLE));
                return quantiles.orElseThrow().sql(buckets(real));
            }
            unless(!quantiles.orElseThrow().needsBuckets(), call.function() + " needs all rows");
            keep(value);
            return quantiles.orElseThrow().sql(VALUE, rowCount());
        }

        private Optional<CountedQuantiles> quantiles(SqlType type, Expr fraction) {
            boolean isDescending =
                    Trees.isDescending(call.node().path("order_bys").path("orders").path(0));
            return CountedQuantiles.of(
                            call.function(),
                            type,
                            fraction,
                            builder.sqlType(fraction),
                            scope.binder())
                    .map(each -> isDescending ? each.descending() : each);
        }

        private String decimalQuantile(Expr value, ScanType type, Expr fraction) {
            var quantiles =
                    quantiles(SqlType.BIGINT, fraction)
                            .filter(each -> each.centered().isEmpty())
                            .filter(_ -> scope.mayHaveWindows() && canCompute(value));
            unless(quantiles.isPresent(), call.function() + " needs all rows");
            return quantiles
                    .orElseThrow()
                    .sqlOfDecimals(
                            wholeBuckets(builder.build(value)),
                            type.isWideDecimal(),
                            type::restored);
        }

        private String ranksOfBranch() {
            var ranks =
                    BranchRanks.of(call)
                            .orElseThrow(
                                    () -> new OtherQueryException("string_agg needs all rows"));
            unless(canCompute(ranks.value()), BranchRanks.UNCOUNTED);
            var real = builder.build(ranks.value(), ScanType.DOUBLE);
            return "string_agg(%s, ',')"
                    .formatted(buckets(ranks.onlyFinite() ? CountedQuantiles.finite(real) : real));
        }

        private String wholeBuckets(RowExpr whole) {
            var exact = new RowExpr.Narrowed(whole, -EXACT_MAX, EXACT_MAX);
            return buckets(Operation.TO_REAL.of(exact));
        }

        private String buckets(RowExpr real) {
            return CutSelect.partName(
                    partial(Reduction.RANKS, true, real, List.of(), List.of(ColumnType.STRING)));
        }

        /// Of differences of times. DuckDB rounds their median up.
        private String durationQuantile(RowExpr micros, Expr fraction) {
            var quantiles =
                    quantiles(SqlType.BIGINT, fraction)
                            .filter(_ -> scope.mayHaveWindows())
                            .filter(_ -> builder.sqlType(call).equals(SqlType.INTERVAL));
            unless(quantiles.isPresent(), call.function() + " needs all rows");
            return "make_timestamp(ceil(%s)::BIGINT) - make_timestamp(0)"
                    .formatted(quantiles.orElseThrow().sql(wholeBuckets(micros)));
        }

        /// The first argument in the row where another value is least or greatest.
        ///
        /// @param mayBeNull whether rows count in which the argument is null
        private String at(boolean isLeast, Expr by, boolean mayBeNull) {
            unless(
                    !mayBeNull || (isTime(by) && !source.isFilled()),
                    call.function() + " needs all rows");
            checkSeesAllRows(by);
            var order = builder.type(by);
            var key = builder.build(by);
            var value = call.argument(0);
            var extreme = isLeast ? Reduction.MIN : Reduction.MAX;
            String sql =
                    (isLeast ? "arg_min" : "arg_max")
                            + (mayBeNull ? "_null" : "")
                            + "(%1$s, %2$s) FILTER (%2$s IS NOT NULL)";
            if (keys.hasOnlyTags(value) || !canCompute(value)) {
                keep(written.argument(0));
                return sql.formatted(VALUE, partial(extreme, key, order));
            }
            var type = builder.type(value);
            var own = builder.build(value);
            var counted =
                    mayBeNull
                            ? key
                            : Operation.IF.of(
                                    Operation.IS_NULL.of(own),
                                    new RowExpr.NullValue(order.isReal()),
                                    key);
            int at =
                    partial(
                            isLeast ? Reduction.AT_MIN : Reduction.AT_MAX,
                            order.isReal(),
                            counted,
                            List.of(own),
                            List.of(held(type)));
            return type.restored(
                    "(%s)"
                            .formatted(
                                    sql.formatted(
                                            CutSelect.partName(at),
                                            partial(extreme, counted, order))));
        }
    }
}
