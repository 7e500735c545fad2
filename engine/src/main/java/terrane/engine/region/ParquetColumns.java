package terrane.engine.region;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnDefault;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.scan.Sql;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HexFormat;

/// Maps columns to Parquet columns, for writing and reading data files.
public final class ParquetColumns {
    private ParquetColumns() {}

    /// @throws TerraneException.Rejected if there is no such column
    public static Column known(TableSchema schema, int id) {
        return schema.column(id)
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.COLUMN_NOT_FOUND,
                                "the table has no such column: id=%d schemaVersion=%d",
                                id,
                                schema.version()));
    }

    /// An entry of the `schema` of `read_parquet`.
    public static String inFile(StoredColumn column) {
        return "%d: {name: '%s', type: '%s', default_value: %s}"
                .formatted(
                        column.id(),
                        column.name(),
                        fileType(column),
                        column.initialValue()
                                .map(initial -> text(column.type(), initial.value()))
                                .orElse("NULL"));
    }

    /// As text, because all entries of the `schema` have one type.
    private static String text(ColumnType type, Literal value) {
        if (value instanceof Literal.Text text && !type.isText()) {
            byte[] bytes = ColumnDefault.bytes(text, type);
            return type.isWideDecimal()
                    ? "'%s'".formatted(new BigDecimal(new BigInteger(bytes), type.scale()))
                    : "'%s'".formatted(HexFormat.of().withPrefix("\\x").formatHex(bytes));
        }
        if (value instanceof Literal.Whole(long number) && type == ColumnType.UINT64) {
            return "'%s'".formatted(Long.toUnsignedString(number));
        }
        return "(%s)::VARCHAR".formatted(Sql.constant(type, value));
    }

    /// Parquet knows no seconds, and DuckDB reads milliseconds as microseconds.
    private static String fileType(StoredColumn column) {
        return switch (column.type().kind()) {
            case TIMESTAMP_SECOND, TIMESTAMP_MILLISECOND -> "TIMESTAMP";
            default -> column.type().duckType();
        };
    }

    /// An entry of the SELECT list that has the column's own type.
    public static String fromFile(StoredColumn column) {
        if (fileType(column).equals(column.type().duckType())) {
            return "f." + column.name();
        }
        return "f.%s::%s AS %s".formatted(column.name(), column.type().duckType(), column.name());
    }
}
