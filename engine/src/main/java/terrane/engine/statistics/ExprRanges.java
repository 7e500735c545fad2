package terrane.engine.statistics;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.core.tags.TestedTexts;

import java.util.function.Predicate;

/// Finds the values that an expression may have in a row group.
public record ExprRanges(TableSchema schema, RowGroup group) {
    /// Beyond so many texts, one mostly lies within any bounds.
    private static final int TEXTS_MAX = 16;

    public ValueRange of(RowExpr expression) {
        return switch (expression) {
            case RowExpr.Stored(int id) ->
                    schema.column(id).map(group::range).orElse(ValueRange.ANY);
            case RowExpr.WholeValue(long value) -> new ValueRange(value, value, false, false);
            case RowExpr.RealValue(double value) -> ValueRange.ofDoubles(value, value, false);
            case RowExpr.NullValue _ -> ValueRange.NULL;
            case RowExpr.Narrowed(var value, long least, long most) -> {
                var range = of(value);
                yield range.least() >= least && range.most() <= most ? range : ValueRange.ANY;
            }
            case RowExpr.TextTest test ->
                    schema.column(test.columnId())
                            .map(column -> of(test, column))
                            .orElse(ValueRange.ANY);
            case RowExpr.Call(var operation, var operands) -> {
                var first = of(operands.getFirst());
                yield call(operation, first, operands.size() == 2 ? of(operands.getLast()) : first);
            }
            case RowExpr.TextLength _,
                    RowExpr.MathCall _,
                    RowExpr.Draw _,
                    RowExpr.Lookup _,
                    RowExpr.Period _,
                    RowExpr.Calendar _,
                    RowExpr.Label _,
                    RowExpr.LabelTest _,
                    RowExpr.Given _ ->
                    ValueRange.ANY;
        };
    }

    private ValueRange of(RowExpr.TextTest test, Column column) {
        var texts = group.range(column);
        if (!texts.hasValues()) {
            return ValueRange.NULL;
        }
        var bounds =
                group.texts(column)
                        .filter(_ -> column.semantic() == Column.Semantic.FIELD)
                        .filter(_ -> test.texts().size() <= TEXTS_MAX);
        Predicate<Boolean> mayGive =
                result ->
                        bounds.stream()
                                .allMatch(each ->
                                        each.mayHaveAny(
                                                TestedTexts.of(
                                                        test.relation(), test.texts(), result)));
        return ValueRange.ofCondition(mayGive.test(false), mayGive.test(true), texts.mayBeNull());
    }

    private static ValueRange call(Operation operation, ValueRange a, ValueRange b) {
        boolean mayBeNull = a.mayBeNull() || b.mayBeNull();
        boolean hasValues = a.hasValues() && b.hasValues();
        return switch (operation) {
            case AND ->
                    ValueRange.ofCondition(
                            a.mayBeFalse() || b.mayBeFalse(),
                            a.mayBeTrue() && b.mayBeTrue(),
                            mayBeNull);
            case OR ->
                    ValueRange.ofCondition(
                            a.mayBeFalse() && b.mayBeFalse(),
                            a.mayBeTrue() || b.mayBeTrue(),
                            mayBeNull);
            case NOT ->
                    ValueRange.ofCondition(
                            /* mayBeFalse= */ a.mayBeTrue(),
                            /* mayBeTrue= */ a.mayBeFalse(),
                            mayBeNull);
            case IS_NULL -> ValueRange.ofCondition(hasValues, mayBeNull, false);
            case LESS ->
                    ValueRange.ofCondition(
                            hasValues && a.most() >= b.least(),
                            hasValues && a.least() < b.most(),
                            mayBeNull);
            case EQUAL ->
                    ValueRange.ofCondition(
                            hasValues
                                    && Math.min(a.least(), b.least())
                                            < Math.max(a.most(), b.most()),
                            a.overlaps(b.least(), b.most()),
                            mayBeNull);
            case ADD, SUBTRACT, MULTIPLY, DIVIDE, ABS, TO_REAL ->
                    !hasValues
                            ? ValueRange.NULL
                            : a.isBounded() && b.isBounded()
                                    ? arithmetic(operation, a, b)
                                    : ValueRange.ANY;
            case REMAINDER, FLOOR, CEIL, ROUND, TO_WHOLE, IF, SQRT -> ValueRange.ANY;
        };
    }

    /// The extremes lie at the corners, because rounding keeps the order. Integers are computed as
    /// doubles while that is exact.
    private static ValueRange arithmetic(Operation operation, ValueRange a, ValueRange b) {
        boolean isReal = a.isReal() || operation == Operation.TO_REAL;
        if (operation == Operation.DIVIDE && b.overlaps(0, 0)) {
            return ValueRange.ANY;
        }
        double least =
                operation == Operation.ABS && a.overlaps(0, 0) ? 0 : Double.POSITIVE_INFINITY;
        double most = Double.NEGATIVE_INFINITY;
        double size = 0;
        for (double x : new double[] {a.leastDouble(), a.mostDouble()}) {
            for (double y : new double[] {b.leastDouble(), b.mostDouble()}) {
                double corner = apply(operation, x, y);
                least = Math.min(least, corner);
                most = Math.max(most, corner);
                size += Math.abs(x) + Math.abs(y) + Math.abs(corner);
            }
        }
        boolean mayBeNull = a.mayBeNull() || b.mayBeNull();
        if (isReal) {
            return Double.isFinite(size)
                    ? ValueRange.ofDoubles(least, most, mayBeNull)
                    : ValueRange.ANY;
        }
        return size < 0x1p52
                ? new ValueRange((long) Math.floor(least), (long) Math.ceil(most), mayBeNull, false)
                : ValueRange.ANY;
    }

    private static double apply(Operation operation, double x, double y) {
        return switch (operation) {
            case ADD -> x + y;
            case SUBTRACT -> x - y;
            case MULTIPLY -> x * y;
            case DIVIDE -> x / y;
            case ABS -> Math.abs(x);
            case TO_REAL -> x;
            default -> throw new IllegalArgumentException(operation.name());
        };
    }
}
