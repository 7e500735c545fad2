package terrane.frontend.protocol.mysql;

import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.query.sql.dialect.MySqlDialect;
import terrane.query.sql.parse.StatementParser;
import terrane.query.sql.parse.StatementText;
import terrane.query.value.SqlValue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A prepared statement. Writes the values of its parameters as constants in SQL.
final class MySqlStatement {
    private static final Pattern NUMBER =
            Pattern.compile("-?[0-9]+(\\.[0-9]*)?([eE][+-]?[0-9]{1,3})?");

    private static final int UNSIGNED = 0x8000;

    /// Of what is known about the place of one parameter.
    private static final int PARAMETER_BYTES = 32;

    private final StatementText text;
    private final MemoryLimiter budget;
    private final MemoryLimiter.Reservation memory;

    /// Clients send them with the first execution, and when they change.
    private int[] types = {};

    /// Values that came in packets of their own, by the numbers of their parameters.
    private final Map<Integer, ByteWriter> longData = new HashMap<>();

    private long longDataBytes;
    private Optional<TerraneException> longDataError = Optional.empty();

    MySqlStatement(StatementText text, MemoryLimiter budget) {
        this.text = text;
        this.budget = budget;
        this.memory =
                budget.reserve(
                        text.sql().length() + (long) PARAMETER_BYTES * text.parameterCount());
    }

    StatementText text() {
        return text;
    }

    /// The next execution fails if this cannot keep the value.
    void addLongData(PacketReader in) {
        try {
            int parameter = (int) in.number(2);
            byte[] part = in.rest();
            if (parameter >= text.parameterCount()
                    || longDataBytes + part.length > StatementParser.TEXT_CHARS_MAX) {
                throw PacketReader.malformed("a value has no parameter, or more than 4 MiB");
            }
            budget.acquire(part.length);
            longDataBytes += part.length;
            longData.computeIfAbsent(parameter, _ -> new ByteWriter()).raw(part, 0, part.length);
        } catch (TerraneException e) {
            longDataError = Optional.of(e);
        }
    }

    /// @param in the command behind the id of the statement
    String bind(PacketReader in) {
        try {
            if (longDataError.isPresent()) {
                throw longDataError.get();
            }
            // A client that asks for a cursor sees from the reply that the rows follow at once.
            in.raw(5);
            return text.bind(values(in), 0);
        } finally {
            reset();
        }
    }

    private List<String> values(PacketReader in) {
        int count = text.parameterCount();
        var nulls = BitSet.valueOf(in.raw(Math.ceilDiv(count, 8)));
        if (count > 0 && in.u8() == 1) {
            types = IntStream.range(0, count).map(_ -> (int) in.number(2)).toArray();
        }
        if (types.length != count) {
            throw PacketReader.malformed("the types of the parameters are missing");
        }
        var values = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            var sent = longData.get(i);
            values.add(
                    sent != null
                            ? string(sent.toBytes())
                            : nulls.get(i) ? "NULL" : value(types[i], in));
        }
        return values;
    }

    private String value(int number, PacketReader in) {
        var type = MySqlType.of(number & 0xFF);
        return switch (type) {
            case NULL -> "NULL";
            case TINY, SHORT, LONG, LONGLONG -> {
                long value = in.number(type.sizeBytes());
                int unused = Long.SIZE - 8 * type.sizeBytes();
                yield (number & UNSIGNED) != 0
                        ? Long.toUnsignedString(value)
                        : Long.toString((value << unused) >> unused);
            }
            case FLOAT -> number(Float.toString(Float.intBitsToFloat((int) in.number(4))));
            case DOUBLE -> {
                double value = Double.longBitsToDouble(in.number(8));
                // JavaScript sends integers as doubles. A query keeps them, or `n / ?` would round.
                boolean isWhole =
                        text.rows().isPresent()
                                && Double.compare(value, (double) (long) value) == 0;
                yield isWhole ? Long.toString((long) value) : number(Double.toString(value));
            }
            case DECIMAL -> number(new String(in.sized(), StandardCharsets.UTF_8));
            case DATE, TIMESTAMP, TIME -> time(type, in.sized());
            case STRING, BLOB -> string(in.sized());
        };
    }

    private static String number(String text) {
        if (text.equals("NaN") || text.equals("Infinity") || text.equals("-Infinity")) {
            return "CAST('" + text + "' AS DOUBLE)";
        }
        if (!NUMBER.matcher(text).matches()) {
            throw PacketReader.malformed("a parameter is not a number");
        }
        return text;
    }

    private static String string(byte[] bytes) {
        return MySqlDialect.isText(bytes)
                ? new SqlValue.Text(new String(bytes, StandardCharsets.UTF_8)).text()
                : new SqlValue.Bytes(bytes).text();
    }

    /// @param bytes without the parts at their end that are zero
    private static String time(MySqlType type, byte[] bytes) {
        var in = new PacketReader(Arrays.copyOf(bytes, 12));
        if (type == MySqlType.TIME) {
            return String.format(
                    Locale.ROOT,
                    "'%s%02d:%02d:%02d.%06d'",
                    in.u8() == 0 ? "" : "-",
                    in.number(4) * 24 + in.u8(),
                    in.u8(),
                    in.u8(),
                    in.number(4));
        }
        var text = new StringBuilder("'");
        padded(text, in.number(2), 4).append('-');
        padded(text, in.u8(), 2).append('-');
        padded(text, in.u8(), 2);
        if (type != MySqlType.DATE) {
            padded(text.append(' '), in.u8(), 2).append(':');
            padded(text, in.u8(), 2).append(':');
            padded(text, in.u8(), 2).append('.');
            padded(text, in.number(4), 6);
        }
        return text.append('\'').toString();
    }

    private static StringBuilder padded(StringBuilder text, long number, int width) {
        var digits = Long.toString(number);
        return text.repeat('0', Math.max(0, width - digits.length())).append(digits);
    }

    void reset() {
        budget.release(longDataBytes);
        longDataBytes = 0;
        longData.clear();
        longDataError = Optional.empty();
    }

    void close() {
        reset();
        memory.close();
    }
}
