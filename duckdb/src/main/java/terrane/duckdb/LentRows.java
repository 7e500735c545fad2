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
        switch (column.orElse(null)) {
            case null -> writeNulls(count, into);
            case ColumnValues.Bytes texts -> into.setStringUtf8Batch(0, texts(texts, from, count));
            case ColumnValues.Doubles doubles -> writeDoubles(doubles, from, count, into);
            case ColumnValues.Longs longs -> writeLongs(longs, from, count, into);
        }
    }

    private static void writeNulls(int count, DuckDBWritableVector into) {
        for (int i = 0; i < count; i++) {
            into.setNull(i);
        }
    }

    private static byte[] @Nullable [] texts(ColumnValues.Bytes texts, int from, int count) {
        var some = new byte[count] @Nullable [];
        for (int i = 0; i < count; i++) {
            some[i] = texts.isNull(from + i) ? null : texts.dictionary()[texts.codes()[from + i]];
        }
        return some;
    }

    private static void writeDoubles(
            ColumnValues.Doubles doubles, int from, int count, DuckDBWritableVector into) {
        for (int i = 0; i < count; i++) {
            if (doubles.isNull(from + i)) {
                into.setNull(i);
            } else if (doubles.type() == ColumnType.FLOAT32) {
                into.setFloat(i, (float) doubles.values()[from + i]);
            } else {
                into.setDouble(i, doubles.values()[from + i]);
            }
        }
    }

    private static void writeLongs(
            ColumnValues.Longs longs, int from, int count, DuckDBWritableVector into) {
        for (int i = 0; i < count; i++) {
            if (longs.isNull(from + i)) {
                into.setNull(i);
            } else {
                write(longs.type(), longs.values()[from + i], into, i);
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
