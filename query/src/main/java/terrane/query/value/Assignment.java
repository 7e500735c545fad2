package terrane.query.value;

import terrane.core.table.ColumnType;
import terrane.core.time.IsoTimeParser;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;

/// Says what a value means that SQL stores in a column: in an INSERT, as a default or as a bound of
/// a partition. The result depends on no zone any more, and [TypeCoercion#toColumn] takes or
/// refuses it.
public final class Assignment {
    private Assignment() {}

    /// Reads text as the number, truth value, time or day that the column needs.
    ///
    /// @param zone of times without an offset, and in which a time has its day
    public static SqlValue ofConstant(SqlValue value, ColumnType type, ZoneId zone) {
        if (!(value instanceof SqlValue.Text(String text))) {
            return value;
        }
        return switch (type.kind()) {
            case INT8, INT16, INT32, INT64, UINT8, UINT16, UINT32, UINT64 -> integer(text);
            case FLOAT32, FLOAT64 -> TypeCoercion.cast(value, type);
            case BOOLEAN -> text.matches("[01]") ? integer(text) : TypeCoercion.cast(value, type);
            case DATE -> IsoTimeParser.parseDay(text, zone).map(Assignment::text).orElse(value);
            case TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    time(text, zone);
            case STRING, BINARY, DECIMAL, JSON -> value;
        };
    }

    /// Casts what a query has computed. Text stays for [#ofConstant], which cuts no digits off.
    public static SqlValue ofComputed(SqlValue value, ColumnType type) {
        return value instanceof SqlValue.Text ? value : TypeCoercion.cast(value, type);
    }

    /// The day of a time, for a column of type DATE.
    public static SqlValue day(Instant time, ZoneId zone) {
        return text(LocalDate.ofInstant(time, zone));
    }

    private static SqlValue text(LocalDate day) {
        return new SqlValue.Text(day.toString());
    }

    private static SqlValue time(String text, ZoneId zone) {
        var integer = integer(text);
        if (integer instanceof SqlValue.Whole || zone.equals(ZoneOffset.UTC)) {
            return integer;
        }
        return IsoTimeParser.parseInstant(text, zone)
                .<SqlValue>map(time -> new SqlValue.Text(time.toString()))
                .orElse(integer);
    }

    /// @return the text itself if it is no integer; `7.0` and `1e3` are integers
    private static SqlValue integer(String text) {
        return TypeCoercion.cast(new SqlValue.Text(text), ColumnType.INT64);
    }
}
