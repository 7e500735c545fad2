package terrane.engine.top;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.statistics.ExprRanges;
import terrane.engine.statistics.RowGroup;

import java.util.Comparator;

/// The best value that the first key of a piece for first rows may have in some rows. Tasks with
/// good bounds come first, so that the others need not be decoded. Only speed depends on it.
///
/// @param number the less the better
/// @param text the same among equal numbers
public record KeyBound(long number, String text) {
    /// For rows of which nothing is known.
    public static final KeyBound BEST = new KeyBound(Long.MIN_VALUE, "");

    public static final Comparator<KeyBound> BEST_FIRST =
            Comparator.comparingLong(KeyBound::number).thenComparing(KeyBound::text);

    private static final KeyBound WORST = new KeyBound(Long.MAX_VALUE, "");

    /// For some rows of a file. Times order their tasks themselves.
    public static KeyBound of(
            PieceRequest.Shape shape, TableSchema schema, ParquetFooter footer, int from, int to) {
        if (!(shape instanceof PieceRequest.Shape.Top top)
                || top.keys().isEmpty()
                || top.keys()
                        .getFirst()
                        .value()
                        .equals(new RowExpr.Stored(schema.timeIndex().id()))) {
            return BEST;
        }
        var best = WORST;
        for (int row = from; row < to; ) {
            var group = RowGroup.of(footer, row, null);
            var own = of(top.keys().getFirst(), schema, group);
            best = BEST_FIRST.compare(own, best) < 0 ? own : best;
            row = group.endRow();
        }
        return best;
    }

    private static KeyBound of(PieceRequest.SortKey key, TableSchema schema, RowGroup group) {
        if (key.value() instanceof RowExpr.Stored(int id)) {
            var column = schema.column(id).filter(each -> each.type().isText());
            if (column.isPresent()) {
                return ofText(key, column.get(), group);
            }
        }
        return new KeyBound(new ExprRanges(schema, group).of(key.value()).best(key), "");
    }

    private static KeyBound ofText(PieceRequest.SortKey key, Column column, RowGroup group) {
        var bounds = group.texts(column).orElse(null);
        if (bounds == null || (key.hasNullsFirst() && bounds.hasNulls())) {
            return BEST;
        }
        var directed = new StringBuilder();
        for (byte each : bounds.first(key.isDescending())) {
            directed.append((char) Byte.toUnsignedInt(key.isDescending() ? (byte) ~each : each));
        }
        // Descending, a text comes behind those that begin with it.
        return new KeyBound(0, key.isDescending() ? directed + "\u0100" : directed.toString());
    }
}
