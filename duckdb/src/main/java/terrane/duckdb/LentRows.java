package terrane.duckdb;

import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBWritableVector;
import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/// Rows on the heap that a statement reads where they are: see [DuckSession#lend]. For few rows
/// that saves the three milliseconds of a temporary table.
///
/// @param types one for each name; all pass [#canHave]
public record LentRows(List<String> names, List<ColumnType> types, List<Batch> batches) {
    public LentRows {
        names = List.copyOf(names);
        types = List.copyOf(types);
        batches = List.copyOf(batches);
    }

    /// @param columns one for each name; empty where all rows are null
    public record Batch(int rowCount, List<Optional<ColumnValues>> columns) {
        public Batch {
            columns = List.copyOf(columns);
        }
    }

    public static boolean canHave(ColumnType type) {
        return duckType(type).isPresent();
    }

    static Optional<DuckDBColumnType> duckType(ColumnType type) {
        return Optional.ofNullable(
                switch (type.kind()) {
                    case STRING, JSON -> DuckDBColumnType.VARCHAR;
                    case BOOLEAN -> DuckDBColumnType.BOOLEAN;
                    case INT8 -> DuckDBColumnType.TINYINT;
                    case INT16 -> DuckDBColumnType.SMALLINT;
                    case INT32 -> DuckDBColumnType.INTEGER;
                    case INT64 -> DuckDBColumnType.BIGINT;
                    case FLOAT32 -> DuckDBColumnType.FLOAT;
                    case FLOAT64 -> DuckDBColumnType.DOUBLE;
                    case DATE -> DuckDBColumnType.DATE;
                    case TIMESTAMP_SECOND -> DuckDBColumnType.TIMESTAMP_S;
                    case TIMESTAMP_MILLISECOND -> DuckDBColumnType.TIMESTAMP_MS;
                    case TIMESTAMP_MICROSECOND -> DuckDBColumnType.TIMESTAMP;
                    case TIMESTAMP_NANOSECOND -> DuckDBColumnType.TIMESTAMP_NS;
                    case BINARY, UINT8, UINT16, UINT32, UINT64, DECIMAL -> null;
                });
    }

    long rowCount() {
        return batches.stream().mapToLong(Batch::rowCount).sum();
    }

    /// Writes some values of a column to the start of a vector.
    static void write(
            Optional<ColumnValues> column, int from, int count, DuckDBWritableVector into) {
        var values = column.orElse(null);
        if (values instanceof ColumnValues.Bytes texts) {
            var some = new byte[count] @Nullable [];
            for (int i = 0; i < count; i++) {
                some[i] =
                        texts.isNull(from + i) ? null : texts.dictionary()[texts.codes()[from + i]];
            }
            into.setStringUtf8Batch(0, some);
            return;
        }
        for (int i = 0; i < count; i++) {
            if (values == null || values.isNull(from + i)) {
                into.setNull(i);
            } else if (values instanceof ColumnValues.Longs longs) {
                write(longs.type(), longs.values()[from + i], into, i);
            } else if (values.type() == ColumnType.FLOAT32) {
                into.setFloat(i, (float) ((ColumnValues.Doubles) values).values()[from + i]);
            } else {
                into.setDouble(i, ((ColumnValues.Doubles) values).values()[from + i]);
            }
        }
    }

    private static void write(ColumnType type, long value, DuckDBWritableVector into, int row) {
        switch (type.kind()) {
            case BOOLEAN -> into.setBoolean(row, value != 0);
            case INT8 -> into.setByte(row, (byte) value);
            case INT16 -> into.setShort(row, (short) value);
            case INT32 -> into.setInt(row, (int) value);
            case INT64 -> into.setLong(row, value);
            case DATE -> into.setDate(row, LocalDate.ofEpochDay(value));
            default -> {
                var time = type.instant(value);
                into.setTimestamp(
                        row,
                        LocalDateTime.ofEpochSecond(
                                time.getEpochSecond(), time.getNano(), ZoneOffset.UTC));
            }
        }
    }
}
