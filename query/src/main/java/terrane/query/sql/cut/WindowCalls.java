package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest.SortKey;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.Windows;
import terrane.core.scan.Windows.Frame;
import terrane.core.scan.Windows.Kind;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CountedQuantiles;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Divides calls of window functions into functions of the scan, and expressions over their columns
/// with the same type and value.
final class WindowCalls {
    private static final int FUNCTIONS_MAX = 64;
    private static final RowExpr ONE = new RowExpr.WholeValue(1);
    private static final Frame ALL = new Frame(false, Long.MIN_VALUE, Long.MAX_VALUE);
    private static final Frame UP_TO_ROW = new Frame(false, Long.MIN_VALUE, 0);
    private static final Frame BEFORE_PEERS = new Frame(true, Long.MIN_VALUE, -1);

    /// Stands in SQL for the default of `lag` or `lead`.
    private static final String DEFAULT = "__default";

    private final FlatRelation relation;
    private final CutScope scope;
    private final RowExprBuilder builder;
    private final List<Windows.Function> functions;

    /// Divide the scan's partitions into those of the calls.
    private final List<RowExpr> keys;

    /// @param known the functions that the relation's scan has already
    WindowCalls(FlatRelation relation, CutScope scope, List<Windows.Function> known) {
        this.relation = relation;
        this.scope = scope;
        this.builder = new RowExprBuilder(relation, scope);
        this.functions = new ArrayList<>(known);
        this.keys = List.of();
    }

    private WindowCalls(WindowCalls all, List<RowExpr> keys) {
        this.relation = all.relation;
        this.scope = all.scope;
        this.builder = all.builder;
        this.functions = all.functions;
        this.keys = keys;
    }

    /// For calls with further keys. It adds to the same functions.
    WindowCalls dividedBy(List<RowExpr> more) {
        return new WindowCalls(this, more);
    }

    List<Windows.Function> functions() {
        return functions;
    }

    /// @return what takes the place of a call
    /// @throws OtherQueryException if the scan does not compute it
    Expr cut(Expr written, Expr resolved) {
        unless(
                !resolved.isDistinct()
                        && !resolved.hasNamedArgument()
                        && Stream.of("arg_orders", "exclude_clause").noneMatch(resolved.node()::has)
                        && !relation.hasForeignName(resolved)
                        && resolved.operands().stream()
                                .allMatch(each -> Trees.isFixed(each, scope.functions())),
                resolved.function() + " needs all rows");
        var frames = new WindowFrames(resolved, relation, scope.binder());
        var call = new Call(resolved, frames, frames.sortKeys(builder));
        var replacement = scope.binder().parse(call.sql());
        unless(builder.lateConstants().isEmpty(), resolved.function() + " needs all rows");
        Trees.parts(replacement)
                .filter(part ->
                        part.is(Expr.Kind.COLUMN_REF) && part.path().equals(List.of(DEFAULT)))
                .toList()
                .forEach(part -> part.become(Trees.copy(written.argument(2))));
        return Trees.copy(replacement);
    }

    /// The same for an aggregate over the rows of a bucket or group.
    Expr cutAggregate(Expr resolved) {
        unless(!resolved.node().has("export_state"), resolved.function() + " needs all rows");
        return cut(resolved, resolved);
    }

    /// A condition that holds in one row of each bucket or group: the first that meets another.
    ///
    /// @param condition resolved
    Expr isFirst(Optional<Expr> condition) {
        var counted = condition.map(each -> only(each, ONE, false)).orElse(ONE);
        var sorting = new Windows.Sorting(keys, List.of());
        Function<Frame, String> count =
                frame ->
                        Windows.columnName(
                                add(
                                        new Windows.Function(
                                                        Kind.COUNT,
                                                        counted,
                                                        frame,
                                                        ColumnType.INT64)
                                                .with(sorting)));
        String sql = count.apply(UP_TO_ROW) + " = 1";
        if (condition.isPresent()) {
            sql += " AND %s = 1".formatted(count.apply(new Frame(false, 0, 0)));
        }
        return Trees.copy(scope.binder().parse(sql));
    }

    /// An operand where a condition holds, and else null.
    private RowExpr only(Expr condition, RowExpr operand, boolean isReal) {
        unless(Trees.isFixed(condition, scope.functions()), "a filter needs all rows");
        return Operation.IF.of(
                builder.build(condition, ScanType.BOOLEAN), operand, new RowExpr.NullValue(isReal));
    }

    /// @return its index
    private int add(Windows.Function function) {
        if (!functions.contains(function)) {
            unless(functions.size() < FUNCTIONS_MAX, "it has too many windows");
            functions.add(function);
        }
        return functions.indexOf(function);
    }

    private final class Call {
        private final Expr call;
        private final WindowFrames frames;
        private final Windows.Sorting sorting;
        private final SqlType result;
        private final boolean skipsNulls;

        Call(Expr call, WindowFrames frames, List<SortKey> order) {
            this.call = call;
            this.frames = frames;
            unless(
                    order.isEmpty() || scope.ability().maySort(),
                    "a window is ordered by something else than the time");
            this.sorting = new Windows.Sorting(keys, order);
            this.result = builder.sqlType(call);
            this.skipsNulls = call.node().path("ignore_nulls").asBoolean(false);
            unless(result.isKnown(), "DuckDB refuses a window");
        }

        String sql() {
            String name = call.function();
            if (!call.is(Expr.Kind.WINDOW)) {
                return ofGroup(name + ":" + call.arguments().size());
            }
            if (call.isForm("WINDOW_AGGREGATE")) {
                unless(!skipsNulls, name + " needs all rows");
                return typed(aggregate(name + ":" + call.arguments().size()));
            }
            unless(frames.isOrdered() && !call.node().has("filter_expr"), name + " needs all rows");
            return switch (name) {
                case "row_number" -> rowCount(UP_TO_ROW);
                case "rank" -> rowCount(BEFORE_PEERS) + " + 1";
                case "first_value" -> picked(true, frames.written());
                case "last_value" -> picked(false, frames.written());
                case "lag" -> shifted(-1);
                case "lead" -> shifted(1);
                default -> typed(fromCounts(name));
            };
        }

        /// Some of these need whole partitions, so a cut that does not sort leaves them to DuckDB.
        private String fromCounts(String name) {
            unless(scope.ability().maySort() && !skipsNulls, name + " needs all rows");
            return switch (name) {
                case "dense_rank", "rank_dense" -> {
                    var before = Operation.ADD.of(counted(BEFORE_PEERS), ONE);
                    var firsts = inRow(before, ONE, false);
                    yield column(Kind.COUNT, firsts, UP_TO_ROW, ColumnType.INT64);
                }
                case "percent_rank" ->
                        "%s::DOUBLE / greatest(%s - 1, 1)"
                                .formatted(rowCount(BEFORE_PEERS), rowCount(ALL));
                case "cume_dist" ->
                        "%s::DOUBLE / %s"
                                .formatted(
                                        rowCount(new Frame(true, Long.MIN_VALUE, 0)),
                                        rowCount(ALL));
                case "ntile" -> tile(positive(call.argument(0)));
                case "nth_value" -> nth(positive(call.argument(1)));
                default -> throw new OtherQueryException(name + " needs all rows");
            };
        }

        private long positive(Expr constant) {
            long count = WindowFrames.count(constant);
            unless(count > 0, call.function() + " needs all rows");
            return count;
        }

        /// The first tiles have one more row than the others.
        private String tile(long tiles) {
            String row = "(%s - 1)".formatted(rowCount(UP_TO_ROW));
            String size = "(%s // %d)".formatted(rowCount(ALL), tiles);
            String longer = "(%s %% %d)".formatted(rowCount(ALL), tiles);
            return """
            1 + CASE WHEN %1$s < %3$s * (%2$s + 1) THEN %1$s // (%2$s + 1)
              ELSE (%1$s - %3$s) // %2$s END
            """
                    .formatted(row, size, longer);
        }

        private String nth(long number) {
            var frame = frames.written();
            unless(frame.first() == Long.MIN_VALUE, "nth_value needs all rows");
            var value = call.argument(0);
            var only =
                    inRow(
                            new RowExpr.WholeValue(number),
                            builder.build(value),
                            builder.type(value).isReal());
            return column(Kind.FIRST_PRESENT, only, frame, held(value));
        }

        /// An operand in the row with a number, and else null.
        private RowExpr inRow(RowExpr number, RowExpr operand, boolean isReal) {
            return Operation.IF.of(
                    Operation.EQUAL.of(counted(UP_TO_ROW), number),
                    operand,
                    new RowExpr.NullValue(isReal));
        }

        /// As [#rowCount], for the operand of another function.
        private RowExpr counted(Frame frame) {
            return new RowExpr.Stored(
                    Windows.columnId(index(Kind.COUNT, ONE, frame, ColumnType.INT64)));
        }

        private Optional<Expr> filter() {
            return call.node()
                    .optional(call.is(Expr.Kind.WINDOW) ? "filter_expr" : "filter")
                    .map(Expr::of);
        }

        private String ofGroup(String signature) {
            return switch (signature) {
                case "first:1" -> inOrder(Kind.FIRST);
                case "last:1" -> inOrder(Kind.LAST);
                case "arg_min_null:2" -> atExtreme(Kind.FIRST, false);
                case "arg_max_null:2" -> atExtreme(Kind.LAST, true);
                case "arg_min:2", "argmin:2", "min_by:2" -> atExtreme(Kind.FIRST_PRESENT, false);
                case "arg_max:2", "argmax:2", "max_by:2" -> atExtreme(Kind.LAST_PRESENT, true);
                case "min:1", "max:1" ->
                        result.equals(SqlType.TEXT) ? extremeText() : typed(aggregate(signature));
                default -> typed(aggregate(signature));
            };
        }

        /// @param kind for the call's own order
        private String inOrder(Kind kind) {
            var orders = call.node().path("order_bys").path("orders").valueStream().toList();
            boolean isByTime =
                    orders.stream()
                            .map(order -> Expr.of(order.path("expression")))
                            .allMatch(key -> WindowFrames.isTime(key, relation));
            unless(!orders.isEmpty() && isByTime, call.function() + " needs all rows");
            return atEnd(Trees.isDescending(orders.getFirst()) ? kind.mirrored() : kind);
        }

        /// The first argument in the row in which the second is least or greatest.
        ///
        /// @param kind if the second is the time
        private String atExtreme(Kind kind, boolean isGreatest) {
            var value = call.argument(0);
            var by = call.argument(1);
            unless(!call.isOrdered(), call.function() + " needs all rows");
            if (WindowFrames.isTime(by, relation)) {
                return atEnd(kind);
            }
            unless(kind.skipsNulls() && filter().isEmpty(), call.function() + " needs all rows");
            var key = builder.comparable(by);
            var own =
                    Operation.IF.of(
                            Operation.IS_NULL.of(key),
                            new RowExpr.NullValue(builder.type(value).isReal()),
                            builder.build(value));
            var sorted = sortedBy(List.of(new SortKey(key, isGreatest, false)));
            return typed(sorted.column(Kind.FIRST_PRESENT, own, ALL, held(value)));
        }

        private String extremeText() {
            var key = PartitionKeys.value(call.argument(0), relation, builder);
            return sortedBy(List.of(new SortKey(key, call.function().equals("max"), false)))
                    .atEnd(Kind.FIRST);
        }

        private Call sortedBy(List<SortKey> order) {
            return new Call(call, frames, order);
        }

        private String atEnd(Kind kind) {
            unless(filter().isEmpty(), call.function() + " needs all rows");
            return picked(kind, frames.written());
        }

        private String typed(String value) {
            return "CAST(%s AS %s)".formatted(value, result.name());
        }

        /// @return the name of its column
        private String column(Kind kind, RowExpr operand, Frame frame, ColumnType type) {
            return Windows.columnName(index(kind, operand, frame, type));
        }

        private int index(Kind kind, RowExpr operand, Frame frame, ColumnType type) {
            return add(
                    new Windows.Function(kind, operand, frames.ascending(frame), type)
                            .with(sorting));
        }

        private String rowCount(Frame frame) {
            return column(Kind.COUNT, ONE, frame, ColumnType.INT64);
        }

        private String shifted(int sign) {
            var arguments = call.arguments();
            long rows = sign * (arguments.size() > 1 ? WindowFrames.count(arguments.get(1)) : 1);
            if (skipsNulls) {
                unless(rows == sign && arguments.size() < 3, call.function() + " needs all rows");
                return sign < 0
                        ? picked(false, new Frame(false, Long.MIN_VALUE, -1))
                        : picked(true, new Frame(false, 1, Long.MAX_VALUE));
            }
            var frame = new Frame(false, rows, rows);
            String value = picked(true, frame);
            return arguments.size() < 3
                    ? value
                    : "CASE WHEN %s = 0 THEN %s ELSE %s END"
                            .formatted(rowCount(frame), typed(DEFAULT), value);
        }

        private String picked(boolean isFirst, Frame frame) {
            var earliest = skipsNulls ? Kind.FIRST_PRESENT : Kind.FIRST;
            return picked(isFirst == frames.isDescending() ? earliest.mirrored() : earliest, frame);
        }

        private String picked(Kind kind, Frame frame) {
            var value = call.argument(0);
            var field = field(value).filter(column -> SqlType.of(column.type()).equals(result));
            if (field.isPresent()) {
                return column(
                        kind, new RowExpr.Stored(field.get().id()), frame, field.get().type());
            }
            var choice = builder.choice(value);
            if (choice.isPresent()) {
                var rank = builder.comparable(value);
                return choice.get().restored(column(kind, rank, frame, ColumnType.INT64));
            }
            return typed(column(kind, builder.build(value), frame, held(value)));
        }

        private Optional<Column> field(Expr value) {
            return relation.stored(value)
                    .filter(column -> column.semantic() != Column.Semantic.TAG);
        }

        /// The type of a column that holds the values of an expression.
        private ColumnType held(Expr value) {
            var type = builder.type(value);
            if (type.isReal() || type.sql().isInteger()) {
                return type.isReal() ? ColumnType.FLOAT64 : ColumnType.INT64;
            }
            return type.equals(ScanType.BOOLEAN)
                    ? ColumnType.BOOLEAN
                    : relation.stored(value)
                            .map(Column::type)
                            .orElseThrow(() ->
                                    new OtherQueryException(
                                            "a window has the type " + type.sql().name()));
        }

        private String aggregate(String signature) {
            return switch (signature) {
                case "count:0", "count_star:0" -> reduced(Kind.COUNT, ONE, false, ColumnType.INT64);
                case "count:1" -> count();
                case "sum:1" -> sum();
                case "avg:1", "mean:1" -> "%s::DOUBLE / %s".formatted(sum(), count());
                case "min:1" -> reduced(Kind.MIN, held(call.argument(0)));
                case "max:1" -> reduced(Kind.MAX, held(call.argument(0)));
                case "bool_and:1" -> ofConditions(Kind.MIN, ColumnType.BOOLEAN);
                case "bool_or:1" -> ofConditions(Kind.MAX, ColumnType.BOOLEAN);
                case "count_if:1", "countif:1" -> ofConditions(Kind.SUM, ColumnType.INT64);
                case "var_samp:1", "variance:1" -> variance(1);
                case "var_pop:1" -> variance(0);
                case "stddev:1", "stddev_samp:1" -> "sqrt(%s)".formatted(variance(1));
                case "stddev_pop:1" -> "sqrt(%s)".formatted(variance(0));
                case "covar_pop:2" -> "%s / %s".formatted(products(0, 1), pairCount());
                case "covar_samp:2" ->
                        "%s / nullif(%s - 1, 0)".formatted(products(0, 1), pairCount());
                case "regr_slope:2" -> "%s / %s".formatted(products(0, 1), products(1, 1));
                case "regr_intercept:2" ->
                        "%s - %s / nullif(%s, 0) * %s"
                                .formatted(mean(0), products(0, 1), products(1, 1), mean(1));
                case "regr_r2:2" ->
                        "CASE WHEN %s = 0 THEN NULL WHEN %s = 0 THEN 1 ELSE pow(%s, 2) END"
                                .formatted(products(1, 1), products(0, 0), correlation());
                case "corr:2" -> correlation();
                case "median:1" -> quantile(call.argument(0), Expr.ofNumber("0.5"));
                case "quantile_cont:2", "quantile_disc:2", "quantile:2", "approx_quantile:2" ->
                        quantile(call.argument(0), call.argument(1));
                case "quantile_cont:1", "quantile_disc:1" ->
                        quantile(withinGroup(), call.argument(0));
                default -> throw new OtherQueryException(call.function() + " needs all rows");
            };
        }

        private String correlation() {
            return "%s / (sqrt(%s) * sqrt(%s))"
                    .formatted(products(0, 1), products(0, 0), products(1, 1));
        }

        /// One of two arguments as a double, in the rows that have both.
        private RowExpr paired(int place) {
            unless(
                    scope.ability().maySort()
                            && call.arguments().stream()
                                    .map(builder::type)
                                    .allMatch(ScanType::isNumber),
                    call.function() + " needs all rows");
            return Operation.IF.of(
                    Operation.IS_NULL.of(builder.build(call.argument(1 - place))),
                    new RowExpr.NullValue(true),
                    builder.build(call.argument(place), ScanType.DOUBLE));
        }

        private String pairCount() {
            return reduced(Kind.COUNT, paired(0), true, ColumnType.INT64);
        }

        private String mean(int place) {
            return "(%s / %s)"
                    .formatted(
                            reduced(Kind.SUM, paired(place), true, ColumnType.FLOAT64),
                            pairCount());
        }

        /// The sum of the products of two arguments' deviations from their means.
        private String products(int one, int other) {
            if (one == other) {
                return reduced(Kind.SPREAD, paired(one), true, ColumnType.FLOAT64);
            }
            var first = filter().map(each -> only(each, paired(one), true)).orElse(paired(one));
            var second = builder.build(call.argument(other), ScanType.DOUBLE);
            var frame = frames.ascending(frames.written());
            return Windows.columnName(
                    add(Windows.Function.ofPairs(first, second, frame).with(sorting)));
        }

        private Expr withinGroup() {
            var orders = call.node().path("order_bys").path("orders");
            unless(
                    orders.size() == 1 && !Trees.isDescending(orders.path(0)),
                    call.function() + " needs all rows in order");
            return Expr.of(orders.path(0).path("expression"));
        }

        private String quantile(Expr value, Expr fraction) {
            var quantiles =
                    CountedQuantiles.of(
                                    call.function(),
                                    builder.sqlType(value),
                                    fraction,
                                    builder.sqlType(fraction),
                                    scope.binder())
                            .filter(_ -> scope.ability().has(ScanAbility.TEXTS))
                            .filter(_ -> !call.isOrdered() || call.arguments().size() == 1)
                            .orElseThrow(() ->
                                    new OtherQueryException(call.function() + " needs all rows"));
            var real = quantiles.counted(builder.build(value, ScanType.DOUBLE));
            var counted = filter().map(each -> only(each, real, true)).orElse(real);
            var frame = frames.ascending(frames.written());
            return quantiles.sql(each ->
                    Windows.columnName(
                            add(Windows.Function.of(each, counted, frame).with(sorting))));
        }

        private String count() {
            var value = call.argument(0);
            var text = relation.stored(value).filter(column -> column.type().isText());
            if (text.isPresent()) {
                var test =
                        new RowExpr.TextTest(
                                text.get().id(), RowExpr.TextRelation.EQUAL, List.of());
                return reduced(Kind.COUNT, test, false, ColumnType.INT64);
            }
            return reduced(Kind.COUNT, ColumnType.INT64);
        }

        private String sum() {
            checkNumber();
            return reduced(Kind.SUM, held(call.argument(0)));
        }

        private String ofConditions(Kind kind, ColumnType type) {
            return reduced(kind, builder.build(call.argument(0), ScanType.BOOLEAN), false, type);
        }

        private void checkNumber() {
            var type = builder.type(call.argument(0));
            unless(type.isReal() || type.sql().isInteger(), "a window adds " + type.sql().name());
        }

        /// @param less than the number of values, by which the squared deviations are divided
        private String variance(int less) {
            checkNumber();
            var real = builder.build(call.argument(0), ScanType.DOUBLE);
            return "%s / nullif(%s - %d, 0)"
                    .formatted(reduced(Kind.SPREAD, real, true, ColumnType.FLOAT64), count(), less);
        }

        private String reduced(Kind kind, ColumnType type) {
            var value = call.argument(0);
            return reduced(kind, builder.build(value), builder.type(value).isReal(), type);
        }

        private String reduced(Kind kind, RowExpr operand, boolean isReal, ColumnType type) {
            var counted = filter().map(each -> only(each, operand, isReal)).orElse(operand);
            return column(kind, counted, frames.written(), type);
        }
    }
}
