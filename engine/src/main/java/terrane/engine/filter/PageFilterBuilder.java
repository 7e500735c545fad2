package terrane.engine.filter;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.page.ValuePage;
import terrane.engine.series.SeriesRequest;

import java.util.Optional;
import java.util.OptionalLong;

/// Makes a [PageFilter] of a condition that compares numeric fields with constants or tests them
/// for null, joined by AND, OR and NOT.
///
/// @param request has all columns that the conditions read
public record PageFilterBuilder(SeriesRequest request) {
    /// @return empty if the condition has anything else
    public Optional<PageFilter> build(RowExpr condition) {
        return build(condition, false);
    }

    private Optional<PageFilter> build(RowExpr condition, boolean isNegated) {
        if (!(condition instanceof RowExpr.Call(var operation, var operands))
                || operands.size() != operation.operandCount()) {
            return Optional.empty();
        }
        var first = operands.getFirst();
        var last = operands.getLast();
        return switch (operation) {
            case NOT -> build(first, !isNegated);
            case AND, OR ->
                    junction((operation == Operation.AND) != isNegated, first, last, isNegated);
            case IS_NULL ->
                    field(first)
                            .map(field ->
                                    new PageFilter.Presence(request.place(field.id()), !isNegated));
            case LESS, EQUAL -> comparison(operation == Operation.EQUAL, first, last, isNegated);
            default -> Optional.empty();
        };
    }

    private Optional<PageFilter> junction(
            boolean isAnd, RowExpr first, RowExpr last, boolean areNegated) {
        return build(first, areNegated)
                .flatMap(one ->
                        build(last, areNegated)
                                .map(other -> new PageFilter.Junction(isAnd, one, other)));
    }

    private Optional<PageFilter> comparison(
            boolean isEqual, RowExpr left, RowExpr right, boolean isNegated) {
        boolean isFieldLeft = left instanceof RowExpr.Stored;
        var field = field(isFieldLeft ? left : right);
        var constant =
                field.isEmpty()
                        ? OptionalLong.empty()
                        : sortKey(isFieldLeft ? right : left, field.get());
        if (constant.isEmpty()) {
            return Optional.empty();
        }
        int place = request.place(field.orElseThrow().id());
        long key = constant.getAsLong();
        if (isEqual) {
            return Optional.of(new PageFilter.Range(place, key, key, isNegated));
        }
        // As the opposite of a range that has the constant, it needs no sum that could overflow.
        return Optional.of(
                isFieldLeft
                        ? new PageFilter.Range(place, key, Long.MAX_VALUE, !isNegated)
                        : new PageFilter.Range(place, Long.MIN_VALUE, key, !isNegated));
    }

    /// Unsigned integers of 64 bits are not in the order of their bits.
    private Optional<Column> field(RowExpr value) {
        return value instanceof RowExpr.Stored(int id)
                ? request.schema()
                        .column(id)
                        .filter(column ->
                                column.semantic() == Column.Semantic.FIELD
                                        && column.type().physical() != ColumnType.Physical.BYTES
                                        && column.type() != ColumnType.UINT64)
                : Optional.empty();
    }

    /// @return empty unless it is a constant of the field's kind
    private static OptionalLong sortKey(RowExpr value, Column field) {
        boolean isReal = field.type().physical() == ColumnType.Physical.DOUBLE;
        if (!isReal && value instanceof RowExpr.WholeValue(long whole)) {
            return OptionalLong.of(whole);
        }
        return isReal && value instanceof RowExpr.RealValue(double real)
                ? OptionalLong.of(ValuePage.sortKey(real))
                : OptionalLong.empty();
    }
}
