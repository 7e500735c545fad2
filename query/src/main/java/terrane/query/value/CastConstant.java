package terrane.query.value;

import org.jspecify.annotations.NullMarked;

import terrane.core.table.ColumnType;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads a constant that is cast to the type of its column, as in
/// `'2026-01-01T12:00:00'::timestamp`. PostgreSQL's drivers write one for each time that they
/// insert, and DuckDB would take milliseconds for each.
@NullMarked
public final class CastConstant {
    private static final Pattern CAST =
            Pattern.compile("(?:'([^']*+)'|(-?[0-9.]{1,18}))\\s*+::\\s*+([A-Za-z ]++)");

    private static final String DAY = "[0-9]{4}-[0-9]{2}-[0-9]{2}";
    private static final Pattern DATE = Pattern.compile(DAY);
    private static final Pattern TIME =
            Pattern.compile(
                    DAY
                            + "[T ][0-2][0-9]:[0-5][0-9](?::[0-5][0-9](?:\\.[0-9]{1,6})?)?"
                            + "(?:Z|[+-][0-9]{2}:[0-9]{2})?");

    private CastConstant() {}

    /// @param sql a value of an INSERT
    /// @return empty if the expression is anything else, or if the cast may change the value
    public static Optional<SqlValue> of(String sql, ColumnType column) {
        var cast = CAST.matcher(sql);
        if (!cast.matches()) {
            return Optional.empty();
        }
        String type = cast.group(3).toLowerCase(Locale.ROOT);
        String text = cast.group(1);
        if (text == null) {
            return number(cast.group(2), type, column);
        }
        boolean isSame =
                switch (type) {
                    case "timestamp",
                            "timestamptz",
                            "timestamp with time zone",
                            "timestamp without time zone" ->
                            column.isTimestamp() && TIME.matcher(text).matches();
                    case "date" -> column == ColumnType.DATE && DATE.matcher(text).matches();
                    case "varchar", "text" -> column == ColumnType.STRING;
                    default -> false;
                };
        return isSame ? Optional.of(new SqlValue.Text(text)) : Optional.empty();
    }

    private static Optional<SqlValue> number(String digits, String type, ColumnType column) {
        boolean isSame =
                (type.equals("bigint") && column == ColumnType.INT64)
                        || (type.equals("integer") && column == ColumnType.INT32);
        return isSame && !digits.contains(".")
                ? Optional.of(new SqlValue.Whole(new BigInteger(digits)))
                : Optional.empty();
    }
}
