package terrane.query.sql.range;

import org.jspecify.annotations.NullMarked;

import terrane.core.time.IsoTimeParser;
import terrane.query.value.SqlValue;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Pattern;

/// What FILL puts into the slots in which an aggregate has no value.
///
/// @param written as SQL; empty without FILL
@NullMarked
record SlotFill(String written) {
    private static final Pattern CONSTANT =
            Pattern.compile(
                    "[-+]?\\s*[0-9.]+(?:e[-+]?[0-9]+)?|true|false|(?:'[^']*+')++",
                    Pattern.CASE_INSENSITIVE);

    /// Whether the result gets the slots that have no rows.
    boolean addsSlots() {
        return !written.isEmpty();
    }

    /// @param value of the aggregate
    /// @param series the PARTITION BY clause that tells the series apart
    /// @param position a number that grows with the time of the slot
    /// @param zone of a time without an offset
    String sql(String value, String series, String position, ZoneId zone) {
        return switch (written.toUpperCase(Locale.ROOT)) {
            case "", "NULL" -> value;
            case "PREV" ->
                    "last_value(%s IGNORE NULLS) OVER (%s ORDER BY %s ROWS UNBOUNDED PRECEDING)"
                            .formatted(value, series, position);
            // One value alone makes no line.
            case "LINEAR" ->
                    """
                    CASE WHEN count(%1$s) OVER (%2$s) > 1
                      THEN fill(%1$s::DOUBLE) OVER (%2$s ORDER BY %3$s) ELSE %1$s END\
                    """
                            .formatted(value, series, position);
            default -> "coalesce(%s, %s)".formatted(value, constant(value, zone));
        };
    }

    private String constant(String value, ZoneId zone) {
        if (!CONSTANT.matcher(written).matches()) {
            throw RangeRewriter.refused(
                    "FILL takes NULL, PREV, LINEAR or a constant, not " + written);
        }
        if (!written.startsWith("'")) {
            return written;
        }
        // Only DuckDB knows whether the aggregate is a time, or a text that may look like one.
        return IsoTimeParser.parseInstant(written.substring(1, written.length() - 1), zone)
                .map(time -> LocalDateTime.ofInstant(time, ZoneOffset.UTC).toString())
                .map(utc ->
                        """
                        cast_to_type(CASE WHEN starts_with(typeof(%1$s), 'TIMESTAMP')
                          THEN %2$s ELSE %3$s END, %1$s)\
                        """
                                .formatted(value, new SqlValue.Text(utc).text(), written))
                .orElse(written);
    }
}
