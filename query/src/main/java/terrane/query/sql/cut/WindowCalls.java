package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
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

    /// Stands in SQL for the default of `lag` or `lead`.
    private static final String DEFAULT = "__default";

    private final FlatRelation relation;
    private final CutScope scope;
    private final RowExprBuilder builder;
    private final List<Windows.Function> functions;

    /// @param known the functions that the relation's scan has already
    WindowCalls(FlatRelation relation, CutScope scope, List<Windows.Function> known) {
        this.relation = relation;
        this.scope = scope;
        this.builder = new RowExprBuilder(relation, scope);
        this.functions = new ArrayList<>(known);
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
        var call = new Call(resolved, new WindowFrames(resolved, relation, scope.binder()));
        var replacement = scope.binder().parse(call.sql());
        Trees.parts(replacement)
                .filter(part ->
                        part.is(Expr.Kind.COLUMN_REF) && part.path().equals(List.of(DEFAULT)))
                .toList()
                .forEach(part -> part.become(Trees.copy(written.argument(2))));
        return Trees.copy(replacement);
    }

    /// The same for an aggregate over the rows of a bucket.
    Expr cutAggregate(Expr resolved) {
        unless(!resolved.node().has("export_state"), resolved.function() + " needs all rows");
        return cut(resolved, resolved);
    }

    /// A condition that holds in one row of each bucket: the first that meets another.
    ///
    /// @param condition resolved
    Expr isFirst(Optional<Expr> condition) {
        var counted = condition.map(each -> only(each, ONE, false)).orElse(ONE);
        Function<Frame, String> count =
                frame -> add(new Windows.Function(Kind.COUNT, counted, frame, ColumnType.INT64));
        String sql = count.apply(new Frame(false, Long.MIN_VALUE, 0)) + " = 1";
        if (condition.isPresent()) {
            sql += " AND %s = 1".formatted(count.apply(new Frame(false, 0, 0)));
        }
        return Trees.copy(scope.binder().parse(sql));
    }

    /// An operand where a condition holds, and else null.
    private RowExpr only(Expr condition, RowExpr operand, boolean isReal) {
        unless(Trees.isFixed(condition, scope.functions()), "a filter needs all rows");
        return RowExpr.Operation.IF.of(
                builder.build(condition, ScanType.BOOLEAN), operand, new RowExpr.NullValue(isReal));
    }

    /// @return the name of its column
    private String add(Windows.Function function) {
        if (!functions.contains(function)) {
            unless(functions.size() < FUNCTIONS_MAX, "it has too many windows");
            functions.add(function);
        }
        return Windows.columnName(functions.indexOf(function));
    }

    private final class Call {
        private final Expr call;
        private final WindowFrames frames;
        private final SqlType result;
        private final boolean skipsNulls;

        Call(Expr call, WindowFrames frames) {
            this.call = call;
            this.frames = frames;
            this.result = builder.sqlType(call);
            this.skipsNulls = call.node().path("ignore_nulls").asBoolean(false);
            unless(result.isKnown(), "DuckDB refuses a window");
        }

        String sql() {
            String name = call.function();
            if (!call.is(Expr.Kind.WINDOW)) {
                return ofBucket(name + ":" + call.arguments().size());
            }
            if (call.isForm("WINDOW_AGGREGATE")) {
                unless(!skipsNulls, name + " needs all rows");
                return typed(aggregate(name + ":" + call.arguments().size()));
            }
            unless(frames.isOrdered() && !call.node().has("filter_expr"), name + " needs all rows");
            return switch (name) {
                case "row_number" -> rowCount(new Frame(false, Long.MIN_VALUE, 0));
                case "rank" -> rowCount(new Frame(true, Long.MIN_VALUE, -1)) + " + 1";
                case "first_value" -> picked(true, frames.written());
                case "last_value" -> picked(false, frames.written());
                case "lag" -> shifted(-1);
                case "lead" -> shifted(1);
                default -> throw new OtherQueryException(name + " needs all rows");
            };
        }

        private Optional<Expr> filter() {
            return call.node()
                    .optional(call.is(Expr.Kind.WINDOW) ? "filter_expr" : "filter")
                    .map(Expr::of);
        }

        private String ofBucket(String signature) {
            return switch (signature) {
                case "first:1" -> atEnd(isAscending() ? Kind.FIRST : Kind.LAST);
                case "last:1" -> atEnd(isAscending() ? Kind.LAST : Kind.FIRST);
                case "arg_min_null:2" -> atEndBySecond(Kind.FIRST);
                case "arg_max_null:2" -> atEndBySecond(Kind.LAST);
                case "arg_min:2", "argmin:2", "min_by:2" -> atEndBySecond(Kind.FIRST_PRESENT);
                case "arg_max:2", "argmax:2", "max_by:2" -> atEndBySecond(Kind.LAST_PRESENT);
                default -> typed(aggregate(signature));
            };
        }

        private boolean isAscending() {
            var orders = call.node().path("order_bys").path("orders");
            unless(
                    !orders.isEmpty()
                            && orders.valueStream()
                                    .allMatch(order ->
                                            WindowFrames.isTime(
                                                    Expr.of(order.path("expression")), relation)),
                    call.function() + " needs all rows");
            return !Trees.isDescending(orders.path(0));
        }

        private String atEndBySecond(Kind kind) {
            unless(
                    !call.isOrdered() && WindowFrames.isTime(call.argument(1), relation),
                    call.function() + " needs all rows");
            return atEnd(kind);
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
            return add(new Windows.Function(kind, operand, frames.ascending(frame), type));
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
            var latest = skipsNulls ? Kind.LAST_PRESENT : Kind.LAST;
            return picked(isFirst == frames.isDescending() ? latest : earliest, frame);
        }

        private String picked(Kind kind, Frame frame) {
            var value = call.argument(0);
            var field = field(value).filter(column -> SqlType.of(column.type()).equals(result));
            if (field.isPresent()) {
                return column(
                        kind, new RowExpr.Stored(field.get().id()), frame, field.get().type());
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
                case "var_samp:1", "variance:1" -> variance(1);
                case "var_pop:1" -> variance(0);
                case "stddev:1", "stddev_samp:1" -> "sqrt(%s)".formatted(variance(1));
                case "stddev_pop:1" -> "sqrt(%s)".formatted(variance(0));
                case "median:1" -> quantile(call.argument(0), Expr.ofNumber("0.5"));
                case "quantile_cont:2", "quantile_disc:2", "quantile:2", "approx_quantile:2" ->
                        quantile(call.argument(0), call.argument(1));
                case "quantile_cont:1", "quantile_disc:1" ->
                        quantile(withinGroup(), call.argument(0));
                default -> throw new OtherQueryException(call.function() + " needs all rows");
            };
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
            return quantiles.sql(each -> add(Windows.Function.of(each, counted, frame)));
        }

        private String count() {
            return reduced(Kind.COUNT, ColumnType.INT64);
        }

        private String sum() {
            checkNumber();
            return reduced(Kind.SUM, held(call.argument(0)));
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
