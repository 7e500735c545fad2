package terrane.query.sql.cut.math;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.tree.Expr;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// Tests whether a field is one of many integers, by their hashes. No two integers have the same.
public final class NumberLists {
    /// The scan compares a number with so many, one after the other.
    public static final int TRIED_MAX = 64;

    private NumberLists() {}

    /// Whether so many values of a column are hashed. Then a plan cannot get others in their place.
    public static boolean areHashed(Column column, int count) {
        return count > TRIED_MAX
                && column.semantic() == Column.Semantic.FIELD
                && column.type().isInteger()
                && column.type() != ColumnType.UINT64;
    }

    /// @return empty unless they [are hashed][#areHashed], and all are literals
    public static Optional<RowExpr> in(Column column, List<Expr> choices) {
        var numbers = new TreeSet<Long>();
        for (var choice : choices) {
            var digits = choice.digits().filter(each -> each.matches("-?\\d{1,18}"));
            if (digits.isEmpty()) {
                return Optional.empty();
            }
            numbers.add(Long.valueOf(digits.get()));
        }
        return areHashed(column, choices.size())
                ? Optional.of(in(new RowExpr.Stored(column.id()), numbers))
                : Optional.empty();
    }

    /// The bounds let the scan skip blocks and row groups.
    private static RowExpr in(RowExpr value, SortedSet<Long> numbers) {
        var hashes = numbers.stream().map(each -> RowExpr.Lookup.hash(0, false, each)).toList();
        var found =
                new RowExpr.Lookup(
                        List.of(value), false, hashes, Collections.nCopies(hashes.size(), 1L));
        var isWithin =
                Operation.AND.of(
                        Operation.LESS.of(new RowExpr.WholeValue(numbers.first() - 1), value),
                        Operation.LESS.of(value, new RowExpr.WholeValue(numbers.last() + 1)));
        // Of a null, the bounds make the result null.
        var isListed =
                Operation.OR.of(
                        Operation.IS_NULL.of(value), Operation.NOT.of(Operation.IS_NULL.of(found)));
        return Operation.AND.of(isWithin, isListed);
    }
}
