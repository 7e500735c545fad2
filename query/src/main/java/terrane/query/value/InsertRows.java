package terrane.query.value;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.Dictionary;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.ColumnType.Physical;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.sql.parse.ColumnDefaults;
import terrane.query.sql.parse.Statement;

import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/// Converts the rows of an INSERT to batches of the table's columns.
public final class InsertRows {
    private InsertRows() {}

    /// A column that the statement does not name has its default value. The statement must name all
    /// NOT NULL columns without one.
    ///
    /// @param now its zone is that of times without an offset
    /// @return the rows in their order, in batches of at most [RowBatch#ROWS_MAX]
    /// @throws terrane.core.TerraneException.Rejected with the row and column of the first error
    public static List<RowBatch> bind(
            Statement.Insert insert, TableSchema schema, ZonedDateTime now) {
        var rows = insert.rows();
        var columns =
                columns(
                        insert.table(),
                        insert.columns(),
                        rows.isEmpty() ? 0 : rows.getFirst().size(),
                        schema);
        return batches(
                schema,
                columns,
                rows.size(),
                now.toInstant(),
                (index, from, to) ->
                        column(
                                columns.get(index),
                                row -> convert(rows.get(row).get(index), columns.get(index), now),
                                from,
                                to));
    }

    static TypedValue convert(SqlValue value, Column column, ZonedDateTime now) {
        if (value instanceof SqlValue.Default) {
            return ColumnDefaults.value(column, now.toInstant());
        }
        var assigned =
                value instanceof SqlValue.Now && column.type() == ColumnType.DATE
                        ? Assignment.day(now.toInstant(), now.getZone())
                        : Assignment.ofConstant(value, column.type(), now.getZone());
        return TypeCoercion.toValueOf(assigned, column, now.toInstant());
    }

    /// The values of some rows, in the types of their columns.
    public interface Cells {
        /// @param to the row behind the last
        ColumnValues column(int index, int from, int to);
    }

    /// @param columns from [#columns]; the others get their defaults
    public static List<RowBatch> batches(
            TableSchema schema, List<Column> columns, int rowCount, Instant now, Cells cells) {
        var batches = new ArrayList<RowBatch>();
        for (int from = 0; from < rowCount; from += RowBatch.ROWS_MAX) {
            int to = Math.min(rowCount, from + RowBatch.ROWS_MAX);
            var values = new ArrayList<ColumnValues>();
            for (int index = 0; index < columns.size(); index++) {
                values.add(cells.column(index, from, to));
            }
            for (var column : schema.columns()) {
                if (column.defaultValue().isPresent() && !columns.contains(column)) {
                    values.add(defaults(column, to - from, now));
                }
            }
            batches.add(new RowBatch(schema.version(), to - from, values));
        }
        return batches;
    }

    /// Finds the columns of a row's values.
    ///
    /// @param names empty for all columns
    /// @param width the number of values
    public static List<Column> columns(
            TableName table, List<String> names, int width, TableSchema schema) {
        if (!names.isEmpty() && width != names.size()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_SQL,
                    "a row has %d values for %d columns",
                    width,
                    names.size());
        }
        if (names.isEmpty()) {
            if (width != schema.columns().size()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_SQL,
                        "a row has %d values, but the table has %d columns: %s",
                        width,
                        schema.columns().size(),
                        names(schema));
            }
            return schema.columns();
        }
        var columns = new LinkedHashSet<Column>();
        for (String name : names) {
            var column = schema.column(name).orElseThrow(() -> unknown(table, name, schema));
            if (!columns.add(column)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_SQL, "column '%s' is named twice", name);
            }
        }
        for (var column : schema.columns()) {
            if (!column.nullable()
                    && column.defaultValue().isEmpty()
                    && !columns.contains(column)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_SQL,
                        "column '%s' is NOT NULL; name it and give it a value",
                        column.name());
            }
        }
        return List.copyOf(columns);
    }

    private static TerraneException.Rejected unknown(
            Object table, String name, TableSchema schema) {
        return TerraneException.rejected(
                ErrorCode.COLUMN_NOT_FOUND,
                "table '%s' has no column '%s'; it has: %s",
                table,
                name,
                names(schema));
    }

    private static String names(TableSchema schema) {
        return String.join(", ", schema.columns().stream().map(Column::name).limit(50).toList());
    }

    /// @param values by the numbers of their rows
    public static ColumnValues column(
            Column column, IntFunction<TypedValue> values, int from, int to) {
        var builder = new ColumnBuilder(column, to - from);
        for (int row = from; row < to; row++) {
            try {
                builder.add(values.apply(row));
            } catch (TerraneException.Rejected e) {
                throw TerraneException.rejected(
                        e.code(), "row %d, column '%s': %s", row + 1, column.name(), e.text());
            }
        }
        return builder.build();
    }

    private static ColumnValues defaults(Column column, int rows, Instant now) {
        var builder = new ColumnBuilder(column, rows);
        var value = ColumnDefaults.value(column, now);
        for (int row = 0; row < rows; row++) {
            builder.add(value);
        }
        return builder.build();
    }

    private static final class ColumnBuilder {
        private final Column column;
        private final long[] longs;
        private final double[] doubles;
        private final int[] codes;
        private final Dictionary dictionary = new Dictionary();
        private final long[] validity;
        private boolean hasNulls;
        private int row;
        private byte @Nullable [] lastBytes;
        private int lastCode;

        ColumnBuilder(Column column, int rows) {
            this.column = column;
            var physical = column.type().physical();
            this.longs = new long[physical == Physical.LONG ? rows : 0];
            this.doubles = new double[physical == Physical.DOUBLE ? rows : 0];
            this.codes = new int[physical == Physical.BYTES ? rows : 0];
            this.validity = new long[(rows + 63) >> 6];
        }

        void add(TypedValue value) {
            switch (value) {
                case TypedValue.Null _ -> {
                    if (!column.nullable()) {
                        throw TerraneException.rejected(
                                ErrorCode.TYPE_MISMATCH, "the column is NOT NULL");
                    }
                    hasNulls = true;
                }
                case TypedValue.Whole whole -> longs[row] = whole.value();
                case TypedValue.Real real -> doubles[row] = real.value();
                case TypedValue.Bytes bytes -> codes[row] = code(bytes.value());
            }
            if (!(value instanceof TypedValue.Null)) {
                validity[row >> 6] |= 1L << row;
            }
            row++;
        }

        private int code(byte[] bytes) {
            if (!Arrays.equals(bytes, lastBytes)) {
                lastBytes = bytes;
                lastCode = dictionary.code(bytes, 0, bytes.length);
            }
            return lastCode;
        }

        ColumnValues build() {
            if (dictionary.size() == 0) {
                var type = column.type();
                // The codes of nulls must refer to an entry.
                var _ = code(new byte[type.isWideDecimal() ? ColumnType.WIDE_DECIMAL_BYTES : 0]);
            }
            var valid = hasNulls ? Optional.of(validity) : Optional.<long[]>empty();
            return switch (column.type().physical()) {
                case LONG -> new ColumnValues.Longs(column.id(), column.type(), valid, longs);
                case DOUBLE -> new ColumnValues.Doubles(column.id(), column.type(), valid, doubles);
                case BYTES ->
                        new ColumnValues.Bytes(
                                column.id(),
                                column.type(),
                                valid,
                                Arrays.copyOf(dictionary.shared(), dictionary.size()),
                                codes);
            };
        }
    }
}
