package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.Percentile;
import terrane.core.scan.PieceRequest.SortKey;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.Windows;
import terrane.core.scan.Windows.Frame;
import terrane.core.scan.Windows.Kind;
import terrane.core.table.ColumnType;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CountedQuantiles;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;

import java.util.List;

/// The part of [WindowCalls] for an aggregate, over frames or over the rows of a group.
final class WindowAggregates {
    private final WindowCalls.Call columns;
    private final Expr call;
    private final WindowFrames frames;
    private final RowExprBuilder builder;
    private final CutScope scope;

    WindowAggregates(
            WindowCalls.Call columns,
            Expr call,
            WindowFrames frames,
            RowExprBuilder builder,
            CutScope scope) {
        this.columns = columns;
        this.call = call;
        this.frames = frames;
        this.builder = builder;
        this.scope = scope;
    }

    /// Over the columns of the functions that it adds.
    String sql() {
        String signature = call.function() + ":" + call.arguments().size();
        if (call.isDistinct()) {
            unless(
                    signature.equals("count:1") && scope.ability().maySort(),
                    call.function() + " needs all rows");
            return columns.typed(distinctCount());
        }
        return call.is(Expr.Kind.WINDOW) ? columns.typed(aggregate(signature)) : ofGroup(signature);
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
                    builder.sqlType(call).equals(SqlType.TEXT)
                            ? extremeText()
                            : columns.typed(aggregate(signature));
            default -> columns.typed(aggregate(signature));
        };
    }

    /// @param kind for the call's own order
    private String inOrder(Kind kind) {
        var orders = call.node().path("order_bys").path("orders").valueStream().toList();
        boolean isByTime =
                orders.stream()
                        .map(order -> Expr.of(order.path("expression")))
                        .allMatch(key -> WindowFrames.isTime(key, frames.relation()));
        unless(!orders.isEmpty() && isByTime, call.function() + " needs all rows");
        return atEnd(columns, Trees.isDescending(orders.getFirst()) ? kind.mirrored() : kind);
    }

    /// The first argument in the row in which the second is least or greatest.
    ///
    /// @param kind if the second is the time
    private String atExtreme(Kind kind, boolean isGreatest) {
        var value = call.argument(0);
        var by = call.argument(1);
        unless(!call.isOrdered(), call.function() + " needs all rows");
        if (WindowFrames.isTime(by, frames.relation())) {
            return atEnd(columns, kind);
        }
        unless(
                kind.skipsNulls() && columns.filter().isEmpty(),
                call.function() + " needs all rows");
        var key = builder.comparable(by);
        var own =
                Operation.IF.of(
                        Operation.IS_NULL.of(key),
                        new RowExpr.NullValue(builder.type(value).isReal()),
                        builder.build(value));
        var sorted = columns.sortedBy(List.of(new SortKey(key, isGreatest, false)));
        return columns.typed(sorted.valueOf(Kind.FIRST_PRESENT, own, WindowCalls.ALL, value));
    }

    private String extremeText() {
        var key = PartitionKeys.value(call.argument(0), frames.relation(), builder);
        return atEnd(
                columns.sortedBy(List.of(new SortKey(key, call.function().equals("max"), false))),
                Kind.FIRST);
    }

    private String atEnd(WindowCalls.Call sorted, Kind kind) {
        unless(columns.filter().isEmpty(), call.function() + " needs all rows");
        return sorted.picked(kind, frames.written());
    }

    private String aggregate(String signature) {
        return switch (signature) {
            case "count:0", "count_star:0" ->
                    reduced(Kind.COUNT, WindowCalls.ONE, false, ColumnType.INT64);
            case "count:1" -> count();
            case "sum:1" -> sum();
            case "avg:1", "mean:1" -> average();
            case "min:1" -> oneValue(Kind.MIN);
            case "max:1" -> oneValue(Kind.MAX);
            case "any_value:1" -> anyValue();
            case "bool_and:1" -> ofConditions(Kind.MIN, ColumnType.BOOLEAN);
            case "bool_or:1" -> ofConditions(Kind.MAX, ColumnType.BOOLEAN);
            case "count_if:1", "countif:1" -> ofConditions(Kind.SUM, ColumnType.INT64);
            case "var_samp:1", "variance:1" -> variance(1);
            case "var_pop:1" -> variance(0);
            case "stddev:1", "stddev_samp:1" -> "sqrt(%s)".formatted(variance(1));
            case "stddev_pop:1" -> "sqrt(%s)".formatted(variance(0));
            case "covar_pop:2" -> "%s / %s".formatted(products(0, 1), pairCount());
            case "covar_samp:2" -> "%s / nullif(%s - 1, 0)".formatted(products(0, 1), pairCount());
            case "regr_slope:2" -> "%s / %s".formatted(products(0, 1), products(1, 1));
            case "regr_intercept:2" ->
                    "%s - %s / nullif(%s, 0) * %s"
                            .formatted(mean(0), products(0, 1), products(1, 1), mean(1));
            case "regr_r2:2" ->
                    "CASE WHEN %s = 0 THEN NULL WHEN %s = 0 THEN 1 ELSE pow(%s, 2) END"
                            .formatted(products(1, 1), products(0, 0), correlation());
            case "corr:2" -> correlation();
            case "median:1" -> quantile(call.argument(0), Expr.ofNumber("0.5"));
            case "mad:1" -> deviation();
            case "quantile_cont:2", "quantile_disc:2", "quantile:2", "approx_quantile:2" ->
                    quantile(call.argument(0), call.argument(1));
            case "quantile_cont:1", "quantile_disc:1" -> quantile(withinGroup(), call.argument(0));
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
                .formatted(reduced(Kind.SUM, paired(place), true, ColumnType.FLOAT64), pairCount());
    }

    /// The sum of the products of two arguments' deviations from their means.
    private String products(int one, int other) {
        if (one == other) {
            return reduced(Kind.SPREAD, paired(one), true, ColumnType.FLOAT64);
        }
        var first = columns.filtered(paired(one), true);
        var second = builder.build(call.argument(other), ScanType.DOUBLE);
        var frame = frames.ascending(frames.written());
        return columns.column(Windows.Function.ofPairs(first, second, frame));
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
                        .orElseThrow(
                                () -> new OtherQueryException(call.function() + " needs all rows"));
        var real = quantiles.counted(builder.build(value, ScanType.DOUBLE));
        var counted = columns.filtered(real, true);
        var frame = frames.ascending(frames.written());
        return quantiles.sql(each -> columns.column(Windows.Function.of(each, counted, frame)));
    }

    /// The median of the distances from the median. Other frames would have other medians.
    private String deviation() {
        unless(
                scope.ability().has(ScanAbility.TEXTS)
                        && frames.written().equals(WindowCalls.ALL)
                        && !call.isOrdered()
                        && builder.sqlType(call).name().equals("DOUBLE"),
                "mad needs all rows");
        var median = new Percentile(Percentile.Method.CONTINUOUS, 0.5, "");
        var real = columns.filtered(builder.build(call.argument(0), ScanType.DOUBLE), true);
        var center = columns.stored(Windows.Function.of(median, real, WindowCalls.ALL));
        var distance = Operation.ABS.of(Operation.SUBTRACT.of(real, center));
        return columns.column(Windows.Function.of(median, distance, WindowCalls.ALL));
    }

    private String count() {
        return columns.column(Kind.COUNT, counted(), frames.written(), ColumnType.INT64);
    }

    /// Null in the rows that `count` of the argument leaves out.
    private RowExpr counted() {
        var value = call.argument(0);
        var text = frames.relation().stored(value).filter(column -> column.type().isText());
        if (text.isPresent()) {
            var test = new RowExpr.TextTest(text.get().id(), RowExpr.TextRelation.EQUAL, List.of());
            return columns.filtered(test, false);
        }
        return columns.filtered(builder.build(value), builder.type(value).isReal());
    }

    /// The rows of one value form a *chain* as long as one frame can have each with the next. A
    /// frame has the value once for each chain that begins up to its end and does not end before
    /// it.
    private String distinctCount() {
        var frame = frames.ascending(frames.written());
        unless(frame.first() <= frame.last(), "a frame is empty");
        if (frame.first() == Long.MIN_VALUE) {
            return countChainEnds(-1, frame, frame);
        }
        if (frame.last() == Long.MAX_VALUE) {
            return countChainEnds(1, frame, frame);
        }
        var upToEnd = new Frame(frame.isByTime(), Long.MIN_VALUE, frame.last());
        var before = new Frame(frame.isByTime(), Long.MIN_VALUE, frame.first() - 1);
        return countChainEnds(-1, frame, upToEnd) + " - " + countChainEnds(1, frame, before);
    }

    /// @param side -1 for the first rows of chains, 1 for their last
    /// @param frame of the call. Both frames are for ascending times
    private String countChainEnds(int side, Frame frame, Frame among) {
        var isLeftOut = Operation.IS_NULL.of(counted());
        var value = PartitionKeys.value(call.argument(0), frames.relation(), builder);
        var ofValue =
                columns.within(
                        columns.filter().isEmpty() ? List.of(value) : List.of(isLeftOut, value));
        boolean isBounded = frame.first() != Long.MIN_VALUE && frame.last() != Long.MAX_VALUE;
        var place = isBounded ? place(frame) : WindowCalls.ONE;
        var next = new Frame(false, side, side);
        var neighbour =
                ofValue.stored(new Windows.Function(Kind.FIRST, place, next, ColumnType.INT64));
        var isEnd = Operation.IS_NULL.of(neighbour);
        if (isBounded) {
            var width = new RowExpr.WholeValue(frame.last() - frame.first());
            var gap = Operation.ABS.of(Operation.SUBTRACT.of(neighbour, place));
            isEnd = Operation.OR.of(isEnd, Operation.LESS.of(width, gap));
        }
        var ends =
                Operation.IF.of(
                        Operation.AND.of(Operation.NOT.of(isLeftOut), isEnd),
                        WindowCalls.ONE,
                        new RowExpr.NullValue(false));
        return columns.column(new Windows.Function(Kind.COUNT, ends, among, ColumnType.INT64));
    }

    /// Where a row stands, in what a frame counts.
    private RowExpr place(Frame frame) {
        if (frame.isByTime()) {
            unless(frames.followsTime(), "count(DISTINCT) of groups of peers needs all rows");
            return new RowExpr.Stored(frames.relation().scan().table().schema().timeIndex().id());
        }
        var upToRow = new Frame(false, Long.MIN_VALUE, 0);
        return columns.stored(
                new Windows.Function(Kind.COUNT, WindowCalls.ONE, upToRow, ColumnType.INT64));
    }

    private String sum() {
        boolean isDecimal = builder.type(call.argument(0)).sql().isDecimal();
        return isDecimal ? ScanType.of(builder.sqlType(call)).restored(heldSum()) : heldSum();
    }

    /// Of decimals without their point.
    private String heldSum() {
        checkNumber();
        boolean isReal = builder.type(call.argument(0)).isReal();
        var type = isReal ? ColumnType.FLOAT64 : ColumnType.INT64;
        return reduced(Kind.SUM, builder.build(call.argument(0)), isReal, type);
    }

    private String average() {
        int scale = builder.type(call.argument(0)).scale();
        String sum = heldSum();
        return scale == 0
                ? "%s::DOUBLE / %s".formatted(sum, count())
                : "%s::DOUBLE / (%s * 1e%d)".formatted(sum, count(), scale);
    }

    private String anyValue() {
        unless(!call.isOrdered(), "any_value needs all rows in order");
        return oneValue(frames.isDescending() ? Kind.LAST_PRESENT : Kind.FIRST_PRESENT);
    }

    private String oneValue(Kind kind) {
        var value = call.argument(0);
        var operand = columns.filtered(builder.build(value), builder.type(value).isReal());
        return columns.valueOf(kind, operand, frames.written(), value);
    }

    private String ofConditions(Kind kind, ColumnType type) {
        return reduced(kind, builder.build(call.argument(0), ScanType.BOOLEAN), false, type);
    }

    private void checkNumber() {
        var type = builder.type(call.argument(0));
        unless(type.isNumber(), "a window adds " + type.sql().name());
    }

    /// @param less than the number of values, by which the squared deviations are divided
    private String variance(int less) {
        checkNumber();
        var real = builder.build(call.argument(0), ScanType.DOUBLE);
        return "%s / nullif(%s - %d, 0)"
                .formatted(reduced(Kind.SPREAD, real, true, ColumnType.FLOAT64), count(), less);
    }

    private String reduced(Kind kind, RowExpr operand, boolean isReal, ColumnType type) {
        var counted = columns.filtered(operand, isReal);
        return columns.column(kind, counted, frames.written(), type);
    }
}
