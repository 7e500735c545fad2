package terrane.query.load;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.query.value.Assignment;
import terrane.query.value.InsertRows;
import terrane.query.value.TypeCoercion;
import terrane.query.value.TypedValue;

import java.io.IOException;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;

/// Converts the next rows of a client as INSERT would, for one write.
public final class LoadBatch {
    /// With the objects that hold them, these take a few megabytes.
    private static final int CELLS_MAX = 100_000;

    private static final int BYTES_MAX = 2 << 20;

    private LoadBatch() {}

    /// @param now its zone is that of times without an offset
    /// @return nothing at the end of the rows
    public static List<RowBatch> read(ClientRows source, Table table, ZonedDateTime now)
            throws IOException {
        var columns = source.columns();
        var rows = new ArrayList<TypedValue[]>();
        long bytes = 0;
        while (rows.size() * Math.max(1, columns.size()) < CELLS_MAX && bytes < BYTES_MAX) {
            var row = source.next();
            if (row.isEmpty()) {
                break;
            }
            var values = new TypedValue[columns.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = convert(row.get(), i, columns.get(i), now);
            }
            rows.add(values);
            bytes += row.get().sizeBytes();
        }
        return InsertRows.batches(
                table.schema(),
                columns,
                rows.size(),
                now.toInstant(),
                (index, from, to) ->
                        InsertRows.column(
                                columns.get(index), row -> rows.get(row)[index], from, to));
    }

    private static TypedValue convert(
            ClientRows.Row row, int index, Column column, ZonedDateTime now) {
        try {
            var value =
                    Assignment.ofConstant(row.values().get(index), column.type(), now.getZone());
            var typed = TypeCoercion.toValueOf(value, column, now.toInstant());
            if (typed instanceof TypedValue.Null && !column.nullable()) {
                throw TerraneException.rejected(ErrorCode.TYPE_MISMATCH, "the column is NOT NULL");
            }
            return typed;
        } catch (TerraneException.Rejected e) {
            throw new TerraneException.Rejected(
                    e.code(),
                    "%s, column '%s': %s".formatted(row.place(), column.name(), e.text()),
                    e);
        }
    }
}
