package terrane.query.load;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.query.file.CellConverter;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.value.Assignment;
import terrane.query.value.InsertRows;
import terrane.query.value.SqlValue;
import terrane.query.value.TypeCoercion;
import terrane.query.value.TypedValue;

import java.io.IOException;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Converts the next rows of a client for one write. A value means what it means in a file or an
/// INSERT.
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
        var options = FileOptions.NONE.with(FileOption.TIME_ZONE, now.getZone().getId());
        var converters =
                columns.stream()
                        .map(column -> new CellConverter(column, options, now.toInstant()))
                        .toList();
        var rows = new ArrayList<TypedValue[]>();
        long bytes = 0;
        while (rows.size() * Math.max(1, columns.size()) < CELLS_MAX && bytes < BYTES_MAX) {
            var row = source.next();
            if (row.isEmpty()) {
                break;
            }
            var values = new TypedValue[columns.size()];
            for (int i = 0; i < values.length; i++) {
                int index = i;
                values[i] =
                        asInFile(row.get().values().get(i), converters.get(i))
                                .orElseGet(() ->
                                        asInInsert(row.get(), index, columns.get(index), now));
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

    /// @return empty for a value that is no text or is refused, since that error would advise
    ///   options which these statements lack
    private static Optional<TypedValue> asInFile(SqlValue value, CellConverter converter) {
        try {
            return value instanceof SqlValue.Text(String text) && !text.isBlank()
                    ? Optional.of(converter.convert(text))
                    : Optional.empty();
        } catch (TerraneException.Rejected _) {
            return Optional.empty();
        }
    }

    private static TypedValue asInInsert(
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
