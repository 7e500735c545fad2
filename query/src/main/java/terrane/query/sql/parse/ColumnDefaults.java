package terrane.query.sql.parse;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnDefault;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableSchema;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.value.Assignment;
import terrane.query.value.SqlValue;
import terrane.query.value.TimeZones;
import terrane.query.value.TypeCoercion;
import terrane.query.value.TypedValue;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;

/// Parses, prints and evaluates the default values of columns.
public final class ColumnDefaults {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder()
                    .appendPattern("uuuu-MM-dd HH:mm:ss")
                    .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                    .appendPattern("xx")
                    .toFormatter(Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private ColumnDefaults() {}

    /// Parses what stands behind DEFAULT.
    ///
    /// @param attributes of the column, which get the zone of a day
    /// @return empty for NULL
    static Optional<ColumnDefault> parse(
            Cursor cursor, ColumnType type, SortedMap<String, String> attributes) {
        var where = cursor.token();
        var value =
                type == ColumnType.DATE && cursor.accept("CURRENT_DATE")
                        ? new SqlValue.Now()
                        : value(cursor);
        attributes.remove(Column.DEFAULT_ZONE); // of an earlier DEFAULT
        if (value instanceof SqlValue.Now && type == ColumnType.DATE) {
            zone(cursor).ifPresent(zone -> attributes.put(Column.DEFAULT_ZONE, zone));
        }
        try {
            return of(Assignment.ofConstant(value, type, cursor.zone()), type);
        } catch (TerraneException.Rejected e) {
            throw cursor.rejected(where, e.code(), "this default fits no value: " + e.text());
        }
    }

    /// GreptimeDB takes `"text"` for a string here, because no column can be meant.
    static SqlValue value(Cursor cursor) {
        return cursor.token().kind() == Kind.QUOTED
                ? new SqlValue.Text(cursor.advance().text())
                : SqlValueParser.value(cursor);
    }

    /// Parses `AT TIME ZONE '…'` behind `now()`; without that the zone is the session's.
    ///
    /// @return the value of [Column#DEFAULT_ZONE]; empty for UTC
    static Optional<String> zone(Cursor cursor) {
        var zone = cursor.zone();
        if (cursor.accept("AT", "TIME")) {
            cursor.expect("ZONE");
            zone = TimeZones.parse(cursor.string("a time zone"));
        }
        return zone.normalized().equals(ZoneOffset.UTC)
                ? Optional.empty()
                : Optional.of(zone.getId());
    }

    /// The change of an existing column's default.
    static TableAlteration bind(TableSchema schema, String name, SqlValue value, ZoneId zone) {
        var column =
                schema.column(name)
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.COLUMN_NOT_FOUND, "no column '%s'", name));
        var wanted = of(Assignment.ofConstant(value, column.type(), zone), column.type());
        return new TableAlteration.SetDefault(
                name,
                column.attributes().containsKey(Column.VECTOR)
                        ? wanted.flatMap(json -> ofVector(json, column.attributes()))
                        : wanted);
    }

    /// Checks the length of a default that was read as JSON, and rounds it as other vectors are.
    static Optional<ColumnDefault> ofVector(
            ColumnDefault json, SortedMap<String, String> attributes) {
        var column =
                new Column(
                        1,
                        "default",
                        ColumnType.JSON,
                        Column.Semantic.FIELD,
                        true,
                        Optional.empty(),
                        Optional.empty(),
                        attributes);
        var text =
                json instanceof ColumnDefault.Constant(var literal)
                        ? text(literal, ColumnType.JSON)
                        : "";
        var vector =
                (TypedValue.Bytes)
                        TypeCoercion.toValueOf(new SqlValue.Text(text), column, Instant.EPOCH);
        return constant(ColumnDefault.text(vector.value(), ColumnType.JSON));
    }

    private static Optional<ColumnDefault> of(SqlValue value, ColumnType type) {
        if (value instanceof SqlValue.Now && (type.isTimestamp() || type == ColumnType.DATE)) {
            return Optional.of(new ColumnDefault.Now());
        }
        return switch (TypeCoercion.toColumn(value, type, Instant.EPOCH)) {
            case TypedValue.Null _ -> Optional.empty();
            case TypedValue.Whole whole -> constant(new Literal.Whole(whole.value()));
            case TypedValue.Real real -> constant(new Literal.Real(real.value()));
            case TypedValue.Bytes bytes -> constant(ColumnDefault.text(bytes.value(), type));
        };
    }

    private static Optional<ColumnDefault> constant(Literal value) {
        return Optional.of(new ColumnDefault.Constant(value));
    }

    /// The value of a new row.
    public static TypedValue value(Column column, Instant now) {
        if (column.defaultValue().isEmpty()) {
            return new TypedValue.Null();
        }
        return switch (column.defaultValue().get()) {
            case ColumnDefault.Now _ ->
                    TypeCoercion.toColumn(
                            zone(column)
                                    .map(zone -> Assignment.day(now, ZoneId.of(zone)))
                                    .orElseGet(SqlValue.Now::new),
                            column.type(),
                            now);
            case ColumnDefault.Constant(Literal.Whole(long value)) -> new TypedValue.Whole(value);
            case ColumnDefault.Constant(Literal.Real(double value)) -> new TypedValue.Real(value);
            case ColumnDefault.Constant(Literal.Text text) ->
                    new TypedValue.Bytes(ColumnDefault.bytes(text, column.type()));
        };
    }

    private static Optional<String> zone(Column column) {
        return Optional.ofNullable(column.attributes().get(Column.DEFAULT_ZONE))
                .filter(_ -> column.type() == ColumnType.DATE);
    }

    /// As DESCRIBE shows it: text without quotes; empty without a default.
    public static String describe(Column column) {
        return column.defaultValue()
                .map(value ->
                        switch (value) {
                            case ColumnDefault.Now _ ->
                                    "current_timestamp()"
                                            + zone(column)
                                                    .map(zone -> " AT TIME ZONE '" + zone + "'")
                                                    .orElse("");
                            case ColumnDefault.Constant(var literal) ->
                                    text(literal, column.type());
                        })
                .orElse("");
    }

    /// ` DEFAULT 5` as in the column's definition; empty without a default.
    static String print(Column column) {
        if (column.defaultValue().isEmpty()) {
            return "";
        }
        String text = describe(column);
        boolean isPlain =
                column.defaultValue().get() instanceof ColumnDefault.Now
                        || switch (column.type().kind()) {
                            case STRING,
                                    JSON,
                                    DATE,
                                    TIMESTAMP_SECOND,
                                    TIMESTAMP_MILLISECOND,
                                    TIMESTAMP_MICROSECOND,
                                    TIMESTAMP_NANOSECOND ->
                                    false;
                            default -> true;
                        };
        return " DEFAULT " + (isPlain ? text : CreateTablePrinter.string(text));
    }

    private static String text(Literal literal, ColumnType type) {
        return switch (literal) {
            case Literal.Real(double value) -> Double.toString(value).replaceFirst("\\.0$", "");
            case Literal.Whole(long value) -> whole(value, type);
            case Literal.Text text when type.isText() -> text.value();
            case Literal.Text text when type.isWideDecimal() ->
                    new BigDecimal(new BigInteger(ColumnDefault.bytes(text, type)), type.scale())
                            .toPlainString();
            case Literal.Text(String value) ->
                    "X'%s'"
                            .formatted(
                                    HexFormat.of()
                                            .formatHex(
                                                    value.getBytes(StandardCharsets.ISO_8859_1)));
        };
    }

    private static String whole(long value, ColumnType type) {
        return switch (type.kind()) {
            case BOOLEAN -> value == 0 ? "false" : "true";
            case UINT64 -> Long.toUnsignedString(value);
            case DECIMAL -> BigDecimal.valueOf(value, type.scale()).toPlainString();
            case DATE -> LocalDate.ofEpochDay(value).toString();
            case TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND -> {
                long units = type.unitsPerSecond();
                long nanos = Math.floorMod(value, units) * (1_000_000_000L / units);
                yield TIME.format(Instant.ofEpochSecond(Math.floorDiv(value, units), nanos));
            }
            default -> Long.toString(value);
        };
    }
}
