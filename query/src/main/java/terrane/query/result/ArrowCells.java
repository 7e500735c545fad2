package terrane.query.result;

import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.UInt1Vector;
import org.apache.arrow.vector.UInt2Vector;
import org.apache.arrow.vector.UInt4Vector;
import org.apache.arrow.vector.UInt8Vector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.VectorUnloader;
import org.apache.arrow.vector.dictionary.DictionaryEncoder;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.ipc.WriteChannel;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.core.table.ColumnType;
import terrane.query.result.QueryResult.ResultColumn;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.channels.Channels;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/// Converts the values of DuckDB for JSON, and its types to GreptimeDB's names.
public final class ArrowCells {
    private ArrowCells() {}

    public static List<ResultColumn> columns(Schema schema) {
        return schema.getFields().stream()
                .map(field -> new ResultColumn(field.getName(), label(field)))
                .toList();
    }

    /// The columns without dictionaries: texts instead of codes.
    public static Schema decoded(Schema schema) {
        return new Schema(
                schema.getFields().stream()
                        .map(field ->
                                field.getDictionary() == null
                                        ? field
                                        : Field.nullable(field.getName(), ArrowType.Utf8.INSTANCE))
                        .toList());
    }

    /// Replaces codes by what they stand for.
    ///
    /// @param then gets the rows, which are closed afterwards
    static void decode(
            VectorSchemaRoot rows,
            DictionaryProvider dictionaries,
            Consumer<VectorSchemaRoot> then) {
        var decoded = new ArrayList<FieldVector>();
        var vectors = new ArrayList<FieldVector>();
        try {
            for (var vector : rows.getFieldVectors()) {
                var encoding = vector.getField().getDictionary();
                if (encoding != null) {
                    var dictionary = dictionaries.lookup(encoding.getId());
                    decoded.add((FieldVector) DictionaryEncoder.decode(vector, dictionary));
                }
                vectors.add(encoding == null ? vector : decoded.getLast());
            }
            var fields = decoded(rows.getSchema()).getFields();
            then.accept(new VectorSchemaRoot(fields, vectors, rows.getRowCount()));
        } finally {
            decoded.forEach(FieldVector::close);
        }
    }

    private static String label(Field field) {
        if (field.getDictionary() != null) {
            return "String"; // only strings are sent so
        }
        ArrowType kind = field.getType();
        return switch (kind) {
            case ArrowType.Bool _ -> "Boolean";
            case ArrowType.Int type -> (type.getIsSigned() ? "Int" : "UInt") + type.getBitWidth();
            case ArrowType.FloatingPoint type ->
                    type.getPrecision() == FloatingPointPrecision.SINGLE ? "Float32" : "Float64";
            case ArrowType.Timestamp type ->
                    switch (type.getUnit()) {
                        case SECOND -> "TimestampSecond";
                        case MILLISECOND -> "TimestampMillisecond";
                        case MICROSECOND -> "TimestampMicrosecond";
                        case NANOSECOND -> "TimestampNanosecond";
                    };
            case ArrowType.Date _ -> "Date";
            case ArrowType.Binary _ -> "Binary";
            case ArrowType.Decimal type ->
                    type.getScale() == 0 && type.getPrecision() == ColumnType.PRECISION_MAX
                            ? "Int64" // a sum of integers
                            : "Decimal(%d, %d)".formatted(type.getPrecision(), type.getScale());
            default -> "String";
        };
    }

    public static @Nullable Object cell(FieldVector vector, int row) {
        if (vector.isNull(row)) {
            return null;
        }
        return switch (vector) {
            case BitVector bits -> bits.get(row) != 0;
            case BigIntVector longs -> longs.get(row);
            case UInt1Vector bytes -> bytes.get(row) & 0xFFL;
            case UInt2Vector shorts -> (long) shorts.get(row);
            case UInt4Vector ints -> Integer.toUnsignedLong(ints.get(row));
            case UInt8Vector longs -> whole(new BigInteger(Long.toUnsignedString(longs.get(row))));
            case Float4Vector floats -> finite(Double.parseDouble(Float.toString(floats.get(row))));
            case Float8Vector doubles -> finite(doubles.get(row));
            case TimeStampVector times -> times.get(row);
            case DateDayVector days -> LocalDate.ofEpochDay(days.get(row)).toString();
            case DecimalVector decimals -> decimal(decimals.getObject(row));
            case VarBinaryVector binary -> HexFormat.of().formatHex(binary.get(row));
            case TimeMicroVector times -> Long.toString(times.get(row));
            default -> other(NestedValues.value(vector, row));
        };
    }

    private static @Nullable Object finite(double value) {
        return Double.isFinite(value) ? value : null;
    }

    private static Object whole(BigInteger value) {
        return value.bitLength() < 64 ? (Object) value.longValue() : value;
    }

    /// A sum of integers is a decimal without a fraction, in DuckDB's eyes.
    private static Object decimal(BigDecimal value) {
        return value.scale() == 0 ? whole(value.toBigInteger()) : value.toPlainString();
    }

    private static @Nullable Object other(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case Byte number -> number.longValue();
            case Short number -> number.longValue();
            case Integer number -> number.longValue();
            default -> value.toString();
        };
    }

    public static long unitsPerSecond(TimeStampVector times) {
        return switch (((ArrowType.Timestamp) times.getField().getType()).getUnit()) {
            case SECOND -> 1L;
            case MILLISECOND -> 1_000L;
            case MICROSECOND -> 1_000_000L;
            case NANOSECOND -> 1_000_000_000L;
        };
    }

    public static Instant instant(TimeStampVector times, int row) {
        long units = unitsPerSecond(times);
        long value = times.get(row);
        return Instant.ofEpochSecond(
                Math.floorDiv(value, units),
                Math.floorMod(value, units) * (1_000_000_000L / units));
    }

    /// As `01:02:03`, with a fraction if it has one. The end of a day is `24:00:00`.
    public static String timeOfDay(TimeMicroVector times, int row) {
        long nanos = times.get(row) * 1_000;
        return nanos > LocalTime.MAX.toNanoOfDay()
                ? "24:00:00"
                : DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(nanos));
    }

    /// The rows as one message of Arrow's IPC format.
    public static byte[] serialize(VectorSchemaRoot rows) {
        var out = new ByteArrayOutputStream();
        try (var batch = new VectorUnloader(rows).getRecordBatch()) {
            MessageSerializer.serialize(new WriteChannel(Channels.newChannel(out)), batch);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
