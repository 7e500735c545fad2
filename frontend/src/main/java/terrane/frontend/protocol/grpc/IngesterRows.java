package terrane.frontend.protocol.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.IntegerRange;
import terrane.core.table.Table;
import terrane.core.table.TableSchema;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.value.InsertRows;
import terrane.query.value.SqlValue;
import terrane.query.value.TypeCoercion;
import terrane.query.value.TypedValue;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The rows of one table in a request of an ingester: the message `greptime.v1.RowInsertRequest`.
final class IngesterRows {
    /// By their numbers in `ColumnDataType`. DATETIME is refused, because its unit depends on the
    /// version of the client.
    private static final List<ColumnType> TYPES =
            List.of(
                    ColumnType.BOOLEAN,
                    ColumnType.INT8,
                    ColumnType.INT16,
                    ColumnType.INT32,
                    ColumnType.INT64,
                    ColumnType.UINT8,
                    ColumnType.UINT16,
                    ColumnType.UINT32,
                    ColumnType.UINT64,
                    ColumnType.FLOAT32,
                    ColumnType.FLOAT64,
                    ColumnType.BINARY,
                    ColumnType.STRING,
                    ColumnType.DATE,
                    ColumnType.TIMESTAMP_MICROSECOND,
                    ColumnType.TIMESTAMP_SECOND,
                    ColumnType.TIMESTAMP_MILLISECOND,
                    ColumnType.TIMESTAMP_MICROSECOND,
                    ColumnType.TIMESTAMP_NANOSECOND);

    /// For each of [#TYPES] the field of `Value` that has such values.
    private static final List<Integer> FIELDS =
            List.of(11, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 12, 13, 14, 15, 16, 17, 18, 19);

    private static final int DATETIME_TYPE = 14;
    private static final int DECIMAL_TYPE = 30;
    private static final int JSON_TYPE = 31;
    private static final int DECIMAL_FIELD = 31;
    private static final int STRING_FIELD = 13;
    private static final int COLUMNS_MAX = 4_096;
    private static final TypedValue NULL = new TypedValue.Null();

    private final String table;
    private final List<Column> columns = new ArrayList<>();

    /// The tag of each column's values.
    private final List<Integer> tags = new ArrayList<>();

    private final List<TypedValue[]> rows = new ArrayList<>();

    /// @throws IOException if the message is malformed
    /// @throws TerraneException.Rejected if a value does not fit its column
    IngesterRows(ProtoMessage request) throws IOException {
        table = request.text(1);
        var content = request.message(2);
        var schema = content.all(1);
        if (schema.isEmpty() || schema.size() > COLUMNS_MAX) {
            throw new IOException("a table has 1 to " + COLUMNS_MAX + " columns");
        }
        for (var column : schema) {
            addColumn(column);
        }
        for (var row : content.all(2)) {
            rows.add(row(row.open()));
        }
    }

    String table() {
        return table;
    }

    /// As the client has described them.
    List<Column> columns() {
        return columns;
    }

    private void addColumn(ProtoMessage column) throws IOException {
        int number = (int) column.number(2);
        var type =
                switch (number) {
                    case DATETIME_TYPE -> Optional.<ColumnType>empty();
                    case JSON_TYPE -> Optional.of(ColumnType.JSON);
                    case DECIMAL_TYPE -> {
                        var digits = column.message(4).message(1);
                        yield digits.length() == 0
                                ? Optional.of(ColumnType.decimal(38, 10))
                                : ColumnType.ofLabel(
                                        "Decimal(%d, %d)"
                                                .formatted(digits.number(1), digits.number(2)));
                    }
                    default ->
                            Optional.of(number)
                                    .filter(i -> i >= 0 && i < TYPES.size())
                                    .map(TYPES::get);
                };
        if (type.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "a column has a type that tables do not have here; send a number or a string:"
                            + " column=%s type=%d",
                    column.text(1),
                    number);
        }
        var semantic =
                switch ((int) column.number(3)) {
                    case 0 -> Column.Semantic.TAG;
                    case 2 -> Column.Semantic.TIMESTAMP;
                    default -> Column.Semantic.FIELD;
                };
        columns.add(
                new Column(
                        columns.size() + 1,
                        column.text(1),
                        type.get(),
                        semantic,
                        semantic != Column.Semantic.TIMESTAMP));
        tags.add(
                switch (type.get().kind()) {
                    case DECIMAL -> ProtoMessage.sizedTag(DECIMAL_FIELD);
                    case JSON -> ProtoMessage.sizedTag(STRING_FIELD);
                    case STRING, BINARY -> ProtoMessage.sizedTag(FIELDS.get(number));
                    case FLOAT32 -> (FIELDS.get(number) << 3) | WireFormat.WIRETYPE_FIXED32;
                    case FLOAT64 -> (FIELDS.get(number) << 3) | WireFormat.WIRETYPE_FIXED64;
                    default -> FIELDS.get(number) << 3;
                });
    }

    private TypedValue[] row(CodedInputStream in) throws IOException {
        var row = new TypedValue[columns.size()];
        for (int i = 0; i < row.length; i++) {
            if (in.readTag() != ProtoMessage.sizedTag(1)) {
                throw new IOException("a row has fewer values than there are columns");
            }
            int outer = in.pushLimit(in.readRawVarint32());
            int tag = in.readTag();
            if (tag != 0 && tag != tags.get(i)) {
                throw mismatch(columns.get(i), "a value of another type");
            }
            row[i] = tag == 0 ? NULL : value(in, columns.get(i));
            in.popLimit(outer);
        }
        if (!in.isAtEnd()) {
            throw new IOException("a row has more values than there are columns");
        }
        return row;
    }

    private TypedValue value(CodedInputStream in, Column column) throws IOException {
        return switch (column.type().kind()) {
            case STRING, BINARY -> new TypedValue.Bytes(in.readByteArray());
            case FLOAT32 -> new TypedValue.Real(in.readFloat());
            case FLOAT64 -> new TypedValue.Real(in.readDouble());
            case JSON -> parse(in.readString(), column);
            case DECIMAL -> {
                byte[] bytes = in.readByteArray();
                var halves = new ProtoMessage(bytes, 0, bytes.length);
                var unscaled =
                        ByteBuffer.allocate(16).putLong(halves.number(1)).putLong(halves.number(2));
                yield parse(
                        new BigDecimal(new BigInteger(unscaled.array()), column.type().scale())
                                .toPlainString(),
                        column);
            }
            default -> {
                long value = in.readInt64();
                if (!IntegerRange.of(column.type()).contains(value)) {
                    throw mismatch(column, Long.toString(value));
                }
                yield new TypedValue.Whole(value);
            }
        };
    }

    private static TypedValue parse(String text, Column column) {
        return TypeCoercion.toColumn(new SqlValue.Text(text), column.type(), Instant.EPOCH);
    }

    /// @param isDelete whether the rows are keys to delete
    TableRows bind(Table stored, boolean isDelete, Instant now) {
        var all = stored.schema();
        var schema =
                new TableSchema(
                        all.version(),
                        all.columns().stream()
                                .filter(column ->
                                        !isDelete || column.semantic() != Column.Semantic.FIELD)
                                .toList(),
                        all.mergeMode());
        var given =
                columns.stream()
                        .filter(column -> !isDelete || column.semantic() != Column.Semantic.FIELD)
                        .toList();
        var found =
                InsertRows.columns(
                        stored.name(),
                        given.stream().map(Column::name).toList(),
                        given.size(),
                        schema);
        for (int i = 0; i < given.size(); i++) {
            if (!given.get(i).typeLabel().equals(found.get(i).typeLabel())) {
                throw mismatch(found.get(i), given.get(i).typeLabel());
            }
        }
        return new TableRows(
                stored,
                InsertRows.batches(
                        schema,
                        found,
                        rows.size(),
                        now,
                        (index, from, to) ->
                                InsertRows.column(
                                        found.get(index),
                                        row -> rows.get(row)[given.get(index).id() - 1],
                                        from,
                                        to)),
                isDelete);
    }

    private TerraneException mismatch(Column column, String given) {
        return TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "column '%s' of table '%s' is of type %s, given %s; nothing was written",
                column.name(),
                table,
                column.typeLabel(),
                given);
    }
}
