package terrane.query.file;

import org.apache.hadoop.hive.ql.exec.vector.BytesColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DecimalColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DoubleColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.ListColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.MapColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.TimestampColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.UnionColumnVector;
import org.apache.orc.TypeDescription;
import org.apache.orc.TypeDescription.Category;

import terrane.core.table.ColumnType;
import terrane.query.file.FileRecord.Kind;
import terrane.query.value.SqlValue;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;

/// Turns the values of ORC into cells. Lists, maps, structures and unions become JSON.
final class OrcCells {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private OrcCells() {}

    static ColumnType type(TypeDescription type) {
        return switch (type.getCategory()) {
            case BOOLEAN -> ColumnType.BOOLEAN;
            case BYTE -> ColumnType.INT8;
            case SHORT -> ColumnType.INT16;
            case INT -> ColumnType.INT32;
            case LONG -> ColumnType.INT64;
            case FLOAT -> ColumnType.FLOAT32;
            case DOUBLE -> ColumnType.FLOAT64;
            case STRING, VARCHAR, CHAR -> ColumnType.STRING;
            case BINARY, Geometry, Geography -> ColumnType.BINARY;
            case DATE -> ColumnType.DATE;
            case TIMESTAMP, TIMESTAMP_INSTANT -> ColumnType.TIMESTAMP_NANOSECOND;
            case DECIMAL -> ColumnType.decimal(type.getPrecision(), type.getScale());
            case LIST, MAP, STRUCT, UNION -> ColumnType.JSON;
        };
    }

    static void read(
            TypeDescription type, ColumnVector vector, int row, FileRecord record, int cell) {
        int at = vector.isRepeating ? 0 : row;
        var category = type.getCategory();
        if (!vector.noNulls && vector.isNull[at]) {
            record.setKind(cell, Kind.NULL);
            return;
        }
        switch (vector) {
            case LongColumnVector truths when category == Category.BOOLEAN ->
                    record.setValue(cell, new SqlValue.Bool(truths.vector[at] != 0));
            case LongColumnVector days when category == Category.DATE ->
                    record.setValue(
                            cell,
                            new SqlValue.Text(LocalDate.ofEpochDay(days.vector[at]).toString()));
            case LongColumnVector integers -> record.setWhole(cell, integers.vector[at]);
            case DoubleColumnVector reals when category == Category.FLOAT ->
                    record.setValue(
                            cell,
                            new SqlValue.Real(
                                    reals.vector[at], Float.toString((float) reals.vector[at])));
            case DoubleColumnVector reals -> record.setReal(cell, reals.vector[at]);
            case DecimalColumnVector decimals ->
                    record.setValue(
                            cell,
                            decimal(
                                    decimals.vector[at].getHiveDecimal().bigDecimalValue(),
                                    type.getScale()));
            case TimestampColumnVector times ->
                    record.setTime(
                            cell,
                            category == Category.TIMESTAMP ? Kind.LOCAL_TIME : Kind.TIME,
                            instant(times.time[at], times.nanos[at]));
            case BytesColumnVector values -> readBytes(type, values, at, record, cell);
            default -> record.setText(cell, Kind.DOCUMENT, json(type, vector, at).toString());
        }
    }

    /// The milliseconds include the fraction, which Arrow writes as a negative one before 1970.
    private static Instant instant(long millis, int nanos) {
        return Instant.ofEpochSecond(Math.floorDiv(millis - nanos / 1_000_000, 1_000), nanos);
    }

    /// The library drops the zeros at the end.
    private static SqlValue decimal(BigDecimal read, int scale) {
        var value = read.setScale(Math.max(scale, read.scale()), RoundingMode.UNNECESSARY);
        return value.scale() <= 0
                ? new SqlValue.Whole(value.toBigInteger())
                : new SqlValue.Real(value.doubleValue(), value.toPlainString());
    }

    private static void readBytes(
            TypeDescription type, BytesColumnVector values, int at, FileRecord record, int cell) {
        int length = values.length[at];
        byte[] bytes = length == 0 ? new byte[0] : values.vector[at];
        int from = length == 0 ? 0 : values.start[at];
        if (type(type) == ColumnType.BINARY) {
            record.setValue(
                    cell, new SqlValue.Bytes(Arrays.copyOfRange(bytes, from, from + length)));
        } else {
            int start = record.sizeBytes();
            record.append(bytes, from, length);
            record.setText(cell, Kind.TEXT, start);
        }
    }

    private static JsonNode json(TypeDescription type, ColumnVector vector, int row) {
        int at = vector.isRepeating ? 0 : row;
        if (!vector.noNulls && vector.isNull[at]) {
            return JSON.nullNode();
        }
        var children = type.getChildren();
        return switch (vector) {
            case ListColumnVector list -> {
                var array = JSON.arrayNode();
                for (int i = 0; i < list.lengths[at]; i++) {
                    array.add(json(children.getFirst(), list.child, (int) list.offsets[at] + i));
                }
                yield array;
            }
            case MapColumnVector map -> {
                var object = JSON.objectNode();
                for (int i = 0; i < map.lengths[at]; i++) {
                    int entry = (int) map.offsets[at] + i;
                    var key = json(children.getFirst(), map.keys, entry);
                    object.set(
                            key.isString() ? key.asString() : key.toString(),
                            json(children.getLast(), map.values, entry));
                }
                yield object;
            }
            case StructColumnVector struct -> {
                var object = JSON.objectNode();
                for (int i = 0; i < children.size(); i++) {
                    object.set(
                            type.getFieldNames().get(i),
                            json(children.get(i), struct.fields[i], at));
                }
                yield object;
            }
            case UnionColumnVector union ->
                    json(children.get(union.tags[at]), union.fields[union.tags[at]], at);
            default -> scalar(type, vector, at);
        };
    }

    private static JsonNode scalar(TypeDescription type, ColumnVector vector, int at) {
        var record = new FileRecord();
        record.clear(1);
        read(type, vector, at, record, 0);
        var text = String.valueOf(record.text(0));
        return switch (type.getCategory()) {
            case BOOLEAN -> JSON.booleanNode(((LongColumnVector) vector).vector[at] != 0);
            case BYTE, SHORT, INT, LONG, DECIMAL -> JSON.numberNode(new BigDecimal(text));
            case FLOAT, DOUBLE -> JSON.numberNode(Double.parseDouble(text));
            default -> JSON.stringNode(text);
        };
    }
}
