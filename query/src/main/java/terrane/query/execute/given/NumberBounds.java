package terrane.query.execute.given;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.duckdb.function.PartialFunctions;
import terrane.query.plan.CutSelect.Meaning;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Makes the filter of [Meaning.Numbers]. The values of a tag are sorted into a few classes by
/// their bounds, and each class gets the widest of these.
final class NumberBounds {
    private static final int CLASSES_MAX = 32;

    /// Of all values of the tag, with 16 more for each.
    private static final int CHARS_MAX = 1 << 18;

    /// DuckDB may compare in a type that rounds, at worst as a float does.
    private static final double FLOAT_ERROR = 1e-6;

    private final Meaning.Numbers meaning;
    private final List<Range> ranges = new ArrayList<>();

    /// @param key empty text if there is no tag
    private record Range(double least, double most, String key) {}

    private NumberBounds(Meaning.Numbers meaning) {
        this.meaning = meaning;
    }

    static RowExpr filter(ResultSet rows, Meaning.Numbers meaning) throws SQLException {
        var bounds = new NumberBounds(meaning);
        return bounds.read(rows) ? bounds.filter() : PieceConstants.TRUE;
    }

    /// @return false if the tag has too many values
    private boolean read(ResultSet rows) throws SQLException {
        long chars = 0;
        while (chars <= CHARS_MAX && rows.next()) {
            String least = rows.getString(1);
            String key = meaning.tagId().isPresent() ? rows.getString(3) : "";
            if (least != null && key != null) {
                ranges.add(new Range(widened(least, -1), widened(rows.getString(2), 1), key));
                chars += key.length() + 16;
            }
        }
        return chars <= CHARS_MAX;
    }

    /// @return an infinity if the number is not finite
    private static double widened(String number, int sign) {
        double bound = PartialFunctions.parse(number);
        double wider = bound + sign * (Math.abs(bound) * FLOAT_ERROR + Float.MIN_NORMAL);
        return Double.isFinite(wider) ? wider : sign * Double.POSITIVE_INFINITY;
    }

    private RowExpr filter() {
        if (ranges.isEmpty()) {
            return PieceConstants.FALSE;
        }
        var sides = new ArrayList<RowExpr>();
        if (meaning.hasLower()) {
            var least = bound(Range::least, Comparator.comparingDouble(Range::least));
            sides.add(Operation.NOT.of(Operation.LESS.of(meaning.field(), least)));
        }
        if (meaning.hasUpper()) {
            // NaN is greater than an infinity.
            ToDoubleFunction<Range> upper =
                    range -> Double.isFinite(range.most()) ? range.most() : Double.NaN;
            var most = bound(upper, Comparator.comparingDouble(Range::most).reversed());
            sides.add(Operation.NOT.of(Operation.LESS.of(most, meaning.field())));
        }
        return sides.stream().reduce(Operation.AND::of).orElse(PieceConstants.TRUE);
    }

    /// An expression of the tag. The values of the widest class are not listed.
    private RowExpr bound(ToDoubleFunction<Range> side, Comparator<Range> widestFirst) {
        var sorted = ranges.stream().sorted(widestFirst).toList();
        RowExpr bound = new RowExpr.RealValue(side.applyAsDouble(sorted.getFirst()));
        int size = Math.ceilDiv(sorted.size(), CLASSES_MAX);
        for (int from = size; from < sorted.size(); ) {
            double own = side.applyAsDouble(sorted.get(from));
            int to = Math.min(sorted.size(), from + size);
            while (to < sorted.size() && side.applyAsDouble(sorted.get(to)) == own) {
                to++;
            }
            var keys = sorted.subList(from, to).stream().map(Range::key).toList();
            var isInClass =
                    new RowExpr.TextTest(
                            meaning.tagId().orElseThrow(), RowExpr.TextRelation.EQUAL, keys);
            bound = Operation.IF.of(isInClass, new RowExpr.RealValue(own), bound);
            from = to;
        }
        return bound;
    }
}
