package terrane.frontend.protocol.postgres;

import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntervalMonthDayNanoVector;
import org.apache.arrow.vector.PeriodDuration;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.UInt8Vector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.types.pojo.ArrowType;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.result.ArrowCells;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Writes rows as PostgreSQL's clients read them. A column keeps the type that the client was told,
/// also if a query returns another one the next time.
final class RowEncoder {
    /// Finds what an element of an array cannot have without quotes.
    private static final Pattern NEEDS_QUOTES =
            Pattern.compile("(?i)\\A(?:null)?\\z|[\\s{},\"\\\\]");

    private final List<PostgresType> types;
    private final List<Boolean> areBinary;
    private final PostgresTimes times;

    /// @param areBinary as [ClientMessage#isBinary] reads it
    /// @param zone of times in text
    RowEncoder(List<PostgresType> types, List<Boolean> areBinary, ZoneId zone) {
        this.types = types;
        this.areBinary = areBinary;
        this.times = new PostgresTimes(zone);
    }

    /// The error by which pgjdbc knows that it must prepare the statement again.
    static TerraneException.Rejected otherColumns() {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "cached plan must not change result type; a table has other columns now, so prepare"
                        + " the statement again");
    }

    /// Writes one message for each row.
    void write(VectorSchemaRoot rows, MessageBuffer out) {
        var vectors = rows.getFieldVectors();
        for (int row = 0; row < rows.getRowCount(); row++) {
            out.begin('D').int16(vectors.size());
            for (int i = 0; i < vectors.size(); i++) {
                var vector = vectors.get(i);
                if (vector.isNull(row)) {
                    out.int32(-1);
                    continue;
                }
                int begin = out.beginValue();
                if (ClientMessage.isBinary(areBinary, i)) {
                    binary(vector, row, types.get(i), out);
                } else {
                    text(vector, row, types.get(i), out);
                }
                out.endValue(begin);
            }
            out.end();
        }
    }

    private void binary(FieldVector vector, int row, PostgresType type, MessageBuffer out) {
        switch (type) {
            case BOOL -> out.int8(bool(vector, row) ? 1 : 0);
            case INT2 -> out.int16((int) whole(vector, row, Short.SIZE));
            case INT4 -> out.int32((int) whole(vector, row, Integer.SIZE));
            case OID -> out.int32((int) whole(vector, row, Integer.SIZE + 1));
            case INT8 -> out.int64(whole(vector, row, Long.SIZE));
            case FLOAT4 -> out.int32(Float.floatToIntBits((float) real(vector, row)));
            case FLOAT8 -> out.int64(Double.doubleToLongBits(real(vector, row)));
            case NUMERIC -> PostgresNumeric.write(decimal(vector, row), out);
            case DATE -> out.int32(PostgresTimes.daysSince2000(days(vector, row)));
            case TIME -> out.int64(micros(vector, row));
            case TIMESTAMP ->
                    out.int64(PostgresTimes.microsSince2000(times.local(time(vector, row))));
            case TIMESTAMPTZ -> out.int64(PostgresTimes.microsSince2000(time(vector, row)));
            case BYTEA -> out.raw(bytes(vector, row));
            case INTERVAL -> {
                var interval = interval(vector, row);
                out.int64(micros(interval)).int32(days(interval));
                out.int32((int) interval.getPeriod().toTotalMonths());
            }
            case UUID -> {
                var uuid = uuid(vector, row);
                out.int64(uuid.getMostSignificantBits()).int64(uuid.getLeastSignificantBits());
            }
            default ->
                    type.element()
                            .ifPresentOrElse(
                                    element -> binaryArray(list(vector), row, element, out),
                                    () -> anyText(vector, row, out));
        }
    }

    private void text(FieldVector vector, int row, PostgresType type, MessageBuffer out) {
        switch (type) {
            case BOOL -> out.int8(bool(vector, row) ? 't' : 'f');
            case INT2, INT4, INT8 -> ascii(Long.toString(whole(vector, row, Long.SIZE)), out);
            case FLOAT4 -> ascii(real(Float.toString((float) real(vector, row))), out);
            case FLOAT8 -> ascii(real(Double.toString(real(vector, row))), out);
            case NUMERIC -> ascii(decimal(vector, row).toPlainString(), out);
            case DATE -> ascii(PostgresTimes.date(days(vector, row)), out);
            case TIME -> ascii(PostgresTimes.time(micros(vector, row)), out);
            case TIMESTAMP -> ascii(times.timestamp(time(vector, row), false), out);
            case TIMESTAMPTZ -> ascii(times.timestamp(time(vector, row), true), out);
            case BYTEA -> ascii("\\x" + HexFormat.of().formatHex(bytes(vector, row)), out);
            case INTERVAL -> {
                var interval = interval(vector, row);
                var period = interval.getPeriod();
                ascii(
                        PostgresTimes.interval(
                                period.toTotalMonths(), days(interval), micros(interval)),
                        out);
            }
            default ->
                    type.element()
                            .ifPresentOrElse(
                                    element -> textArray(list(vector), row, element, out),
                                    () -> anyText(vector, row, out));
        }
    }

    private void binaryArray(ListVector list, int row, PostgresType type, MessageBuffer out) {
        var elements = list.getDataVector();
        int begin = list.getElementStartIndex(row);
        int end = list.getElementEndIndex(row);
        boolean hasNull = IntStream.range(begin, end).anyMatch(elements::isNull);
        out.int32(begin == end ? 0 : 1).int32(hasNull ? 1 : 0).int32(type.oid());
        if (begin < end) {
            out.int32(end - begin).int32(1);
        }
        for (int i = begin; i < end; i++) {
            if (elements.isNull(i)) {
                out.int32(-1);
            } else {
                int value = out.beginValue();
                binary(elements, i, type, out);
                out.endValue(value);
            }
        }
    }

    private void textArray(ListVector list, int row, PostgresType type, MessageBuffer out) {
        var elements = list.getDataVector();
        var texts = new StringJoiner(",", "{", "}");
        var one = new MessageBuffer();
        for (int i = list.getElementStartIndex(row); i < list.getElementEndIndex(row); i++) {
            if (elements.isNull(i)) {
                texts.add("NULL");
                continue;
            }
            one.cut(0);
            text(elements, i, type, one);
            var text = new String(one.bytes(), 0, one.size(), StandardCharsets.UTF_8);
            texts.add(
                    NEEDS_QUOTES.matcher(text).find()
                            ? '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
                            : text);
        }
        out.raw(texts.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static ListVector list(FieldVector vector) {
        if (vector instanceof ListVector list) {
            return list;
        }
        throw otherColumns();
    }

    private static PeriodDuration interval(FieldVector vector, int row) {
        if (vector instanceof IntervalMonthDayNanoVector intervals) {
            return intervals.getObject(row);
        }
        throw otherColumns();
    }

    private static int days(PeriodDuration interval) {
        return (int) interval.getPeriod().get(ChronoUnit.DAYS);
    }

    private static long micros(PeriodDuration interval) {
        return interval.getDuration().toNanos() / 1_000;
    }

    private static UUID uuid(FieldVector vector, int row) {
        if (vector instanceof VarCharVector texts && texts.getValueLength(row) == 36) {
            return UUID.fromString(new String(texts.get(row), StandardCharsets.UTF_8));
        }
        throw otherColumns();
    }

    private static void ascii(String text, MessageBuffer out) {
        out.raw(text.getBytes(StandardCharsets.US_ASCII));
    }

    private void anyText(FieldVector vector, int row, MessageBuffer out) {
        if (vector instanceof VarCharVector texts) {
            out.raw(texts.get(row));
            return;
        }
        var own = PostgresType.of(vector.getField());
        if (own == PostgresType.TEXT) {
            out.raw(String.valueOf(ArrowCells.cell(vector, row)).getBytes(StandardCharsets.UTF_8));
        } else {
            text(vector, row, own, out);
        }
    }

    private static boolean bool(FieldVector vector, int row) {
        if (vector instanceof BitVector bits) {
            return bits.get(row) != 0;
        }
        throw otherColumns();
    }

    private static long whole(FieldVector vector, int row, int bits) {
        var value =
                vector instanceof BaseIntVector small && !(vector instanceof UInt8Vector)
                        ? small.getValueAsLong(row)
                        : exact(decimal(vector, row));
        if (bits < Long.SIZE && value >> (bits - 1) != value >> (Long.SIZE - 1)) {
            throw otherColumns();
        }
        return value;
    }

    private static long exact(BigDecimal value) {
        try {
            return value.longValueExact();
        } catch (ArithmeticException e) {
            var error = otherColumns();
            error.addSuppressed(e);
            throw error;
        }
    }

    private static double real(FieldVector vector, int row) {
        return switch (vector) {
            case Float8Vector doubles -> doubles.get(row);
            case Float4Vector floats -> floats.get(row);
            default -> decimal(vector, row).doubleValue();
        };
    }

    private static BigDecimal decimal(FieldVector vector, int row) {
        return switch (vector) {
            case DecimalVector decimals -> decimals.getObject(row);
            case UInt8Vector longs ->
                    new BigDecimal(new BigInteger(Long.toUnsignedString(longs.get(row))));
            case BaseIntVector integers -> BigDecimal.valueOf(integers.getValueAsLong(row));
            default -> throw otherColumns();
        };
    }

    private static int days(FieldVector vector, int row) {
        if (vector instanceof DateDayVector dates) {
            return dates.get(row);
        }
        throw otherColumns();
    }

    private static long micros(FieldVector vector, int row) {
        if (vector instanceof TimeMicroVector times) {
            return times.get(row);
        }
        throw otherColumns();
    }

    private static byte[] bytes(FieldVector vector, int row) {
        if (vector instanceof VarBinaryVector binary) {
            return binary.get(row);
        }
        throw otherColumns();
    }

    /// Microseconds since 1970.
    private static long time(FieldVector vector, int row) {
        if (!(vector instanceof TimeStampVector times)) {
            throw otherColumns();
        }
        var unit = ((ArrowType.Timestamp) times.getField().getType()).getUnit();
        return PostgresTimes.micros(times.get(row), unit);
    }

    /// Writes a number as PostgreSQL does.
    ///
    /// @param java as Java writes it
    static String real(String java) {
        if (java.endsWith(".0")) {
            return java.substring(0, java.length() - 2);
        }
        int exponentAt = java.indexOf('E');
        if (exponentAt < 0) {
            return java; // also NaN and Infinity
        }
        var value = new BigDecimal(java).stripTrailingZeros();
        int exponent = value.precision() - value.scale() - 1;
        if (exponent >= -4 && exponent < 15) {
            return value.toPlainString();
        }
        var digits = java.substring(0, exponentAt);
        return "%se%s%02d"
                .formatted(
                        digits.endsWith(".0") ? digits.substring(0, digits.length() - 2) : digits,
                        exponent < 0 ? "-" : "+",
                        Math.abs(exponent));
    }
}
