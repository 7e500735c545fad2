package terrane.query.file;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnBuilder;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.time.IsoTimeParser;
import terrane.query.file.FileRecord.Kind;
import terrane.query.sql.parse.ColumnDefaults;
import terrane.query.value.Assignment;
import terrane.query.value.SqlValue;
import terrane.query.value.TypeCoercion;
import terrane.query.value.TypedValue;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// Converts the cells of a file to the type of one column. A value means what it means in an
/// INSERT; the options add the forms of other programs and countries.
///
/// The last value stays here until [#put], so that a row is added whole or not at all.
public final class CellConverter {
    private enum Group {
        TEXT,
        WHOLE,
        REAL,
        TIME,
        OTHER
    }

    private final Column column;
    private final ColumnType type;
    private final Group group;
    private final FileOptions options;
    private final Instant now;
    private final NumberText numbers;
    private final FileTimes times;
    private final long min;
    private final long max;
    private final boolean isNullForced;
    private final boolean isTextForced;
    private final String nullText;

    private boolean isNull;
    private long whole;
    private double real;
    private byte[] bytes = {};
    private int from;
    private int length;

    /// Whether the last time was a number, and no option says of what.
    private boolean isInColumnUnit;

    /// @param now for a default of `now()`
    public CellConverter(Column column, FileOptions options, Instant now) {
        this.column = column;
        this.type = column.type();
        this.group = group(type);
        this.options = options;
        this.now = now;
        this.numbers = new NumberText(options);
        this.times = new FileTimes(options);
        this.min = TypeCoercion.minValue(type).longValue();
        this.max = TypeCoercion.maxValue(type).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
        this.isNullForced = options.lists(FileOption.FORCE_NULL, column.name());
        this.isTextForced = options.lists(FileOption.FORCE_NOT_NULL, column.name());
        this.nullText = options.text(FileOption.NULL).orElse("");
    }

    private static Group group(ColumnType type) {
        return switch (type.kind()) {
            case STRING -> Group.TEXT;
            case INT8, INT16, INT32, INT64, UINT8, UINT16, UINT32, UINT64 -> Group.WHOLE;
            case FLOAT32, FLOAT64 -> Group.REAL;
            case TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    Group.TIME;
            case BINARY, BOOLEAN, DATE, DECIMAL, JSON -> Group.OTHER;
        };
    }

    /// Converts one text as if a file had it in quotes.
    ///
    /// @throws TerraneException.Rejected if the column cannot take it
    public TypedValue convert(String text) {
        var record = new FileRecord();
        record.clear(1);
        record.setText(0, Kind.TEXT, text);
        read(record, 0);
        if (isNull) {
            return new TypedValue.Null();
        }
        return switch (type.physical()) {
            case LONG -> new TypedValue.Whole(whole);
            case DOUBLE -> new TypedValue.Real(real);
            case BYTES -> new TypedValue.Bytes(Arrays.copyOfRange(bytes, from, from + length));
        };
    }

    /// Converts a cell; common values need no object.
    ///
    /// @throws TerraneException.Rejected if the column cannot take the cell
    public void read(FileRecord record, int cell) {
        isNull = false;
        isInColumnUnit = false;
        switch (record.kind(cell)) {
            case ABSENT ->
                    set(
                            column.nullable() || column.defaultValue().isEmpty()
                                    ? new TypedValue.Null()
                                    : ColumnDefaults.value(column, now));
            case NULL -> {
                if (isTextForced) {
                    readText(record, cell);
                } else {
                    set(new TypedValue.Null());
                }
            }
            case BARE, TEXT, NUMBER, DOCUMENT -> {
                if (isNullForced && record.string(cell).equals(nullText)) {
                    set(new TypedValue.Null());
                } else {
                    readText(record, cell);
                }
            }
            case WHOLE -> {
                if (!acceptWhole(record.whole(cell))) {
                    readValue(new SqlValue.Whole(BigInteger.valueOf(record.whole(cell))));
                }
            }
            case REAL -> {
                real = record.real(cell);
                if (type != ColumnType.FLOAT64) {
                    readValue(new SqlValue.Real(real, Double.toString(real)));
                }
            }
            case TIME, LOCAL_TIME ->
                    readTime(record.time(cell), record.kind(cell) == Kind.LOCAL_TIME);
            case VALUE -> readValue(record.value(cell));
            case REPEATED -> throw mismatch("the object has this key twice");
        }
    }

    private void readText(FileRecord record, int cell) {
        byte[] text = record.bytes();
        int start = record.start(cell);
        int end = record.end(cell);
        boolean isNumber = record.kind(cell) == Kind.NUMBER;
        boolean isRead =
                switch (group) {
                    case TEXT -> {
                        checkUtf8(text, start, end);
                        setBytes(text, start, end - start);
                        yield true;
                    }
                    case WHOLE -> acceptWhole(NumberText.whole(text, start, end));
                    case REAL ->
                            acceptReal(
                                    NumberText.real(
                                            text, start, end, isNumber ? '.' : numbers.point()));
                    case TIME -> !times.hasFormat() && acceptTime(text, start, end);
                    case OTHER -> false;
                };
        if (isRead) {
            return;
        }
        if (type == ColumnType.BINARY) {
            set(
                    new TypedValue.Bytes(
                            BinaryText.decode(Arrays.copyOfRange(text, start, end), options)));
        } else {
            checkUtf8(text, start, end);
            parseOrNull(ColumnMatcher.stripped(record.string(cell)), isNumber);
        }
    }

    /// Programs that quote every field also quote their text for NULL.
    private void parseOrNull(String text, boolean isNumber) {
        try {
            parse(text, isNumber);
        } catch (TerraneException.Rejected e) {
            if (!text.equals(nullText)) {
                throw e;
            }
            set(new TypedValue.Null());
        }
    }

    /// Escapes and binary values can bring bytes that the file's encoding did not.
    private static void checkUtf8(byte[] text, int start, int end) {
        int all = 0;
        for (int at = start; at < end; at++) {
            all |= text[at];
        }
        try {
            if (all < 0) {
                var _ =
                        StandardCharsets.UTF_8
                                .newDecoder()
                                .decode(ByteBuffer.wrap(text, start, end - start));
            }
        } catch (CharacterCodingException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.TYPE_MISMATCH, "the value is not valid Unicode text", e);
        }
    }

    private boolean acceptWhole(long value) {
        whole = value;
        if (value == NumberText.NO_WHOLE || group != Group.TIME) {
            return value != NumberText.NO_WHOLE
                    && group == Group.WHOLE
                    && value >= min
                    && value <= max;
        }
        if (times.hasFormat()) {
            return false;
        }
        isInColumnUnit = !times.hasUnit();
        long perSecond = times.unitsPerSecond();
        if (perSecond > 0) {
            setTime(
                    Instant.ofEpochSecond(
                            Math.clamp(
                                    Math.floorDiv(value, perSecond),
                                    Instant.MIN.getEpochSecond(),
                                    Instant.MAX.getEpochSecond()),
                            Math.floorMod(value, perSecond) * (1_000_000_000 / perSecond)));
        }
        return isInColumnUnit || perSecond > 0;
    }

    private boolean acceptReal(double value) {
        real = type == ColumnType.FLOAT64 ? value : (float) value;
        return Double.isFinite(real);
    }

    private boolean acceptTime(byte[] text, int start, int end) {
        var time = times.plainTime(text, start, end);
        if (time != null) {
            setTime(time);
        }
        return time != null || acceptWhole(NumberText.whole(text, start, end));
    }

    private void readTime(Instant time, boolean isLocal) {
        if (group == Group.TIME) {
            setTime(isLocal ? times.inZone(time) : time);
        } else {
            assign(new SqlValue.Text(time.toString()), isLocal);
        }
    }

    private void readValue(SqlValue value) {
        boolean isNumber = value instanceof SqlValue.Whole || value instanceof SqlValue.Real;
        boolean isOfTime = group == Group.TIME || type == ColumnType.DATE;
        if (isOfTime && isNumber) {
            parse(value.text(), true);
        } else if (group == Group.TIME && value instanceof SqlValue.Text(String day)) {
            var time = IsoTimeParser.parseInstant(day).orElseThrow(() -> notA(day, "write a time"));
            readTime(time, true);
        } else if (type == ColumnType.JSON
                && value instanceof SqlValue.Bytes(byte[] document)
                && GreptimeJson.isBinary(document)) {
            readValue(new SqlValue.Text(GreptimeJson.text(document)));
        } else {
            if (group == Group.TEXT && value instanceof SqlValue.Bytes(byte[] text)) {
                checkUtf8(text, 0, text.length);
            }
            var length = column.attributes().get(Column.VECTOR);
            assign(
                    length != null && value instanceof SqlValue.Bytes(byte[] floats)
                            ? vector(floats)
                            : Assignment.ofComputed(value, type),
                    true);
        }
    }

    /// GreptimeDB writes a vector as the bytes of its floats.
    private static SqlValue vector(byte[] bytes) {
        if (bytes.length % Float.BYTES != 0) {
            return new SqlValue.Bytes(bytes);
        }
        float[] floats = new float[bytes.length / Float.BYTES];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(floats);
        return new SqlValue.Text(Arrays.toString(floats));
    }

    /// @param isLocal whether a time has its day as it is written, and not in the option's zone
    private void assign(SqlValue value, boolean isLocal) {
        var constant =
                Assignment.ofConstant(value, type, isLocal ? ZoneOffset.UTC : options.zone());
        set(TypeCoercion.toValueOf(constant, column, now));
    }

    /// Reads text without blanks around it, for a column that is neither of text nor binary.
    ///
    /// @param isNumber whether the format says so; its decimal separator is a point then
    private void parse(String text, boolean isNumber) {
        if (text.isEmpty()) {
            set(new TypedValue.Null());
        } else if (group == Group.TIME) {
            parseTime(text, isNumber);
        } else if (type == ColumnType.DATE) {
            var day = times.day(text).or(() -> timeOfNumber(text, isNumber).map(times::day));
            assign(
                    new SqlValue.Text(
                            day.orElseThrow(() -> notA(text, times.advice(text, true))).toString()),
                    true);
        } else if (type == ColumnType.BOOLEAN) {
            whole = truth(text);
        } else if (type == ColumnType.JSON) {
            assign(new SqlValue.Text(text), true);
        } else {
            parseNumber(text, isNumber ? text : numbers.plain(text));
        }
    }

    private void parseNumber(String written, String plain) {
        try {
            assign(new SqlValue.Text(plain), true);
        } catch (TerraneException.Rejected e) {
            var advice = numbers.advice(written);
            if (advice.isEmpty() && group == Group.WHOLE && plain.matches("[+-]?[0-9]*\\.[0-9]+")) {
                throw notA(
                        written,
                        "it has a fraction; round it in the file, or use a column of type DOUBLE");
            }
            throw new TerraneException.Rejected(
                    e.code(), e.text() + advice + nullAdvice(written), e);
        }
    }

    private Optional<Instant> timeOfNumber(String text, boolean isNumber) {
        return times.ofNumber(isNumber ? text : text.replace(numbers.point(), '.'));
    }

    private void parseTime(String text, boolean isNumber) {
        var time = times.time(text).or(() -> timeOfNumber(text, isNumber));
        if (time.isPresent()) {
            setTime(time.get());
            return;
        }
        var constant =
                Assignment.ofConstant(new SqlValue.Text(text), ColumnType.INT64, ZoneOffset.UTC);
        if (times.hasUnit()
                || options.has(FileOption.TIMESTAMP_FORMAT)
                || !(constant instanceof SqlValue.Whole)) {
            throw notA(text, times.advice(text, false));
        }
        assign(constant, true);
        isInColumnUnit = true;
    }

    private long truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "on", "1", "1.0" -> 1;
            case "false", "f", "no", "n", "off", "0", "0.0" -> 0;
            default -> throw notA(text, "write true or false");
        };
    }

    private TerraneException notA(String text, String advice) {
        return mismatch(
                "%s is not a %s: %s%s"
                        .formatted(
                                TerraneException.quoted(text),
                                type.label(),
                                advice,
                                nullAdvice(text)));
    }

    private String nullAdvice(String text) {
        return text.matches("(?i)\\\\N|null|none|nil|#?n/?a|na[nt]|-+|\\?")
                ? "; if it means no value in CSV, set " + options.example(FileOption.NULL, text)
                : "";
    }

    private static TerraneException mismatch(String problem) {
        return TerraneException.rejected(ErrorCode.TYPE_MISMATCH, "%s", problem);
    }

    private void setTime(Instant time) {
        var value = TypeCoercion.inUnit(time, type);
        if (value.isEmpty()
                || time.getEpochSecond() == Instant.MAX.getEpochSecond()
                || time.getEpochSecond() == Instant.MIN.getEpochSecond()) {
            var advice = times.hasUnit() ? "; check " + options.label(FileOption.TIME_UNIT) : "";
            throw notA(time.toString(), "it is out of range" + advice);
        }
        whole = value.get();
    }

    private void setBytes(byte[] value, int start, int count) {
        bytes = value;
        from = start;
        length = count;
    }

    /// Makes this the value of the next rows.
    void set(TypedValue value) {
        isNull = value instanceof TypedValue.Null;
        switch (value) {
            case TypedValue.Null _ -> {
                if (!column.nullable()) {
                    throw mismatch(
                            column.semantic() == Column.Semantic.TIMESTAMP
                                    ? "the row has no time"
                                    : "the value is missing, and the column is NOT NULL");
                }
            }
            case TypedValue.Whole(long number) -> whole = number;
            case TypedValue.Real(double number) -> real = number;
            case TypedValue.Bytes(byte[] given) -> setBytes(given, 0, given.length);
        }
    }

    Column column() {
        return column;
    }

    /// The last value of a column of times.
    long time() {
        return whole;
    }

    /// Whether the last value was a number that, in the column's unit, is a time in 1970 or after
    /// the year 9999. It was probably meant in another unit.
    boolean isOddTime() {
        return isInColumnUnit
                && whole > 9_999
                && (whole / type.unitsPerSecond() < 365 * 86_400L
                        || whole / type.unitsPerSecond() > 253_402_300_799L);
    }

    /// Adds the last value to the last row of a batch.
    ///
    /// @return about the bytes that it takes there; 0 for NULL
    int put(ColumnBuilder builder) {
        if (isNull) {
            return 0;
        }
        switch (type.physical()) {
            case LONG -> builder.put(whole);
            case DOUBLE -> builder.put(real);
            case BYTES -> builder.put(bytes, from, length);
        }
        return Long.BYTES + length;
    }
}
