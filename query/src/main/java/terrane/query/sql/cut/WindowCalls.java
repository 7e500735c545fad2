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
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Divides calls of window functions into functions of the scan, and expressions over their columns
/// with the same type and value.
final class WindowCalls {
    private static final int FUNCTIONS_MAX = 64;
    static final RowExpr ONE = new RowExpr.WholeValue(1);
    static final Frame ALL = new Frame(false, Long.MIN_VALUE, Long.MAX_VALUE);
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
                (!resolved.isDistinct() || resolved.is(Expr.Kind.WINDOW))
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
        String sql = count(counted, UP_TO_ROW) + " = 1";
        if (condition.isPresent()) {
            sql += " AND %s = 1".formatted(count(counted, new Frame(false, 0, 0)));
        }
        return Trees.copy(scope.binder().parse(sql));
    }

    private String count(RowExpr operand, Frame frame) {
        var function = new Windows.Function(Kind.COUNT, operand, frame, ColumnType.INT64);
        return Windows.columnName(add(function.with(new Windows.Sorting(keys, List.of()))));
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

    /// One call, and the columns that it adds.
    final class Call {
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
            if (!call.is(Expr.Kind.WINDOW) || call.isForm("WINDOW_AGGREGATE")) {
                unless(!skipsNulls, name + " needs all rows");
                return new WindowAggregates(this, call, frames, builder, scope).sql();
            }
            unless(
                    frames.isOrdered() && !call.node().has("filter_expr") && !call.isDistinct(),
                    name + " needs all rows");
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
            return valueOf(Kind.FIRST_PRESENT, only, frame, value);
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

        Call sortedBy(List<SortKey> order) {
            return new Call(call, frames, order);
        }

        /// The same call with further keys.
        Call within(List<RowExpr> more) {
            var divided = dividedBy(Stream.concat(keys.stream(), more.stream()).toList());
            return divided.new Call(call, frames, sorting.order());
        }

        String typed(String value) {
            return "CAST(%s AS %s)".formatted(value, result.name());
        }

        /// @return the name of its column
        String column(Kind kind, RowExpr operand, Frame frame, ColumnType type) {
            return Windows.columnName(index(kind, operand, frame, type));
        }

        /// @param function its frame is for ascending times
        String column(Windows.Function function) {
            return Windows.columnName(add(function.with(sorting)));
        }

        /// The same, for the operand of another function.
        RowExpr stored(Windows.Function function) {
            return new RowExpr.Stored(Windows.columnId(add(function.with(sorting))));
        }

        /// An operand in the rows that pass the call's `FILTER`, and else null.
        RowExpr filtered(RowExpr operand, boolean isReal) {
            return filter().map(each -> only(each, operand, isReal)).orElse(operand);
        }

        Optional<Expr> filter() {
            return call.node()
                    .optional(call.is(Expr.Kind.WINDOW) ? "filter_expr" : "filter")
                    .map(Expr::of);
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

        String picked(Kind kind, Frame frame) {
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
            return typed(valueOf(kind, builder.build(value), frame, value));
        }

        private Optional<Column> field(Expr value) {
            return relation.stored(value)
                    .filter(column -> column.semantic() != Column.Semantic.TAG);
        }

        /// As [#column], for a function that gives one of the values of an expression.
        ///
        /// @return SQL, which may still need the expression's type
        String valueOf(Kind kind, RowExpr operand, Frame frame, Expr value) {
            var type = builder.type(value);
            if (!type.sql().isDecimal()) {
                return column(kind, operand, frame, held(type));
            }
            return relation.stored(value)
                    .map(stored -> column(kind, operand, frame, stored.type()))
                    .orElseGet(() -> type.restored(column(kind, operand, frame, ColumnType.INT64)));
        }

        /// The type of a column that holds such values.
        private static ColumnType held(ScanType type) {
            if (type.isReal() || type.sql().isInteger()) {
                return type.isReal() ? ColumnType.FLOAT64 : ColumnType.INT64;
            }
            return ColumnType.plain().stream()
                    .filter(each -> SqlType.of(each).equals(type.sql()))
                    .findFirst()
                    .orElseThrow(() ->
                            new OtherQueryException("a window has the type " + type.sql().name()));
        }
    }
}
