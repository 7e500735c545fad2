package terrane.query.execute.given;

import terrane.core.TerraneException;
import terrane.core.cardinality.KeyNumbers;
import terrane.core.scan.RowExpr;
import terrane.query.plan.CutSelect;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.plan.PieceRefusal;

import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.ToLongFunction;

/// Makes the expression of a [Meaning.Lookup].
final class LookupValues {
    /// Each takes 16 bytes of a request for each use.
    private static final int ENTRIES_MAX = 1 << 17;

    /// Enough to find that there are too many.
    static final int ROWS_MAX = ENTRIES_MAX + 1;

    private LookupValues() {}

    /// @param rows are distinct
    /// @param earlier the constants before this one, which its keys may use
    /// @throws TerraneException.Rejected with [PieceRefusal#UNFIT_LOOKUP]
    static RowExpr.Lookup read(ResultSet rows, Meaning.Lookup meaning, List<RowExpr> earlier)
            throws SQLException {
        return read(rows, meaning, earlier, value -> bits(value, meaning.scale()));
    }

    /// @param bitsOf the text of a value
    static RowExpr.Lookup read(
            ResultSet rows,
            Meaning.Lookup meaning,
            List<RowExpr> earlier,
            ToLongFunction<String> bitsOf)
            throws SQLException {
        var seen = new KeyNumbers();
        var hashes = new ArrayList<Long>();
        var values = new ArrayList<Long>();
        try {
            while (rows.next()) {
                long hash = hash(rows, meaning.keys());
                int known = seen.size();
                if (known == ENTRIES_MAX || seen.number(hash) < known) {
                    throw PieceRefusal.UNFIT_LOOKUP.exception(null);
                }
                String value = rows.getString(meaning.keys().size() + 1);
                if (value != null) {
                    hashes.add(hash);
                    values.add(bitsOf.applyAsLong(value));
                }
            }
        } catch (ArithmeticException e) { // a number has more than 64 bits
            throw PieceRefusal.UNFIT_LOOKUP.exception(e);
        }
        var keys = meaning.keys().stream().map(key -> key.own().with(earlier)).toList();
        return new RowExpr.Lookup(keys, meaning.scale().isEmpty(), hashes, values);
    }

    /// @throws ArithmeticException if an integer has more than 64 bits
    static long hash(ResultSet row, List<Meaning.Lookup.Key> keys) throws SQLException {
        long hash = 0;
        for (int i = 0; i < keys.size(); i++) {
            String key = row.getString(i + 1);
            var scale = keys.get(i).scale();
            long number =
                    key == null
                            ? 0
                            : scale.isEmpty()
                                    ? RowExpr.Lookup.number(key.getBytes(StandardCharsets.UTF_8))
                                    : bits(key, scale);
            hash = RowExpr.Lookup.hash(hash, key == null, number);
        }
        return hash;
    }

    private static long bits(String number, OptionalInt scale) {
        var constant = CutSelect.constant(number, scale);
        return constant instanceof RowExpr.RealValue(double real)
                ? Double.doubleToRawLongBits(real)
                : ((RowExpr.WholeValue) constant).value();
    }
}
