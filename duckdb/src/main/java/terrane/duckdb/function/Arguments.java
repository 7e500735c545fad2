package terrane.duckdb.function;

import org.duckdb.DuckDBDataChunkReader;
import org.duckdb.DuckDBReadableVector;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.LongStream;

/// The arguments of a function in one row, by their positions from 0.
final class Arguments {
    /// A longer argument is cut in a message.
    private static final int QUOTED_MAX = 80;

    private final DuckDBReadableVector[] columns;
    private long row;

    /// By position: the last text that was [#parsed], and what became of it.
    private final Map<Integer, Map.Entry<String, Object>> lastParsed = new HashMap<>();

    Arguments(DuckDBDataChunkReader chunk) {
        columns =
                LongStream.range(0, chunk.columnCount())
                        .mapToObj(chunk::vector)
                        .toArray(DuckDBReadableVector[]::new);
    }

    /// @return false if an argument is null in that row
    boolean moveTo(long next) {
        row = next;
        for (var column : columns) {
            if (column.isNull(row)) {
                return false;
            }
        }
        return true;
    }

    String text(int position) {
        return columns[position].getString(row);
    }

    /// Parses a text only if it differs from that of the row before. A constant, such as a pattern,
    /// comes anew with each row.
    ///
    /// @param parse the same for each row
    <T> T parsed(int position, Class<T> type, Function<String, T> parse) {
        String text = text(position);
        var last = lastParsed.get(position);
        if (last == null || !last.getKey().equals(text)) {
            last = Map.entry(text, parse.apply(text));
            lastParsed.put(position, last);
        }
        return type.cast(last.getValue());
    }

    double real(int position) {
        return columns[position].getDouble(row);
    }

    long integer(int position) {
        return columns[position].getLong(row);
    }

    /// Reads a DOUBLE, which DuckDB makes of every type of integer.
    int integer(int position, String what, int least, int greatest) {
        double value = real(position);
        if (value != Math.rint(value) || value < least || value > greatest) {
            throw refused(
                    "%s must be an integer from %d to %d, not %s",
                    what, least, greatest, decimal(value));
        }
        return (int) value;
    }

    /// Reads a HUGEINT, which DuckDB makes of signed and unsigned integers, as 64 bits.
    long bits(int position) {
        var value = columns[position].getHugeInt(row);
        if (value.bitLength() > Long.SIZE) {
            throw refused("%s has more than 64 bits; pass the number of a cell", value);
        }
        return value.longValue();
    }

    double latitude(int position) {
        return degrees(position, "a latitude", 90);
    }

    double longitude(int position) {
        return degrees(position, "a longitude", 180);
    }

    private double degrees(int position, String what, int greatest) {
        double value = real(position);
        if (Double.isNaN(value) || Math.abs(value) > greatest) {
            throw refused(
                    "%s is from -%d to %d, not %s; the latitude comes first",
                    what, greatest, greatest, decimal(value));
        }
        return value;
    }

    /// The shortest digits of a number, without an exponent.
    static String decimal(double value) {
        return Double.isFinite(value)
                ? BigDecimal.valueOf(value).stripTrailingZeros().toPlainString()
                : Double.toString(value);
    }

    static String quoted(String text) {
        return "'"
                + (text.length() > QUOTED_MAX ? text.substring(0, QUOTED_MAX) + "…" : text)
                + "'";
    }

    static BadArgumentException refused(String format, Object... values) {
        return new BadArgumentException(format.formatted(values));
    }
}
