package terrane.frontend.protocol.influx;

import static terrane.frontend.protocol.influx.LineCursor.COMMA;
import static terrane.frontend.protocol.influx.LineCursor.END;
import static terrane.frontend.protocol.influx.LineCursor.EQUALS;
import static terrane.frontend.protocol.influx.LineCursor.SPACE;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnBuilder;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Parses the bytes of one request directly into columns. It creates no object for a value, and
/// looks a name up only if it differs from the one at the same place in the previous line.
public final class LineParser {
    /// 1,024 measurements of one request: an empty one takes about 2 KiB.
    static final int MEASUREMENTS_MAX = 1_024;

    static final String TOO_MANY_MEASUREMENTS =
            "more than " + MEASUREMENTS_MAX + " measurements in one request";

    /// Takes the parts of a point as they are read. Names and texts are the cursor's token.
    interface Sink {
        /// @param start where the token began
        void measurement(int start);

        /// Says whose value comes next.
        void column(ValueKind kind, int start);

        void put(long value);

        void put(double value);

        void putText();

        /// Ends the point.
        void time(long nanos);
    }

    private final LineCursor cursor;
    private final NumberParser numbers = new NumberParser();
    private final Precision precision;
    private final long nowNanos;
    private final Sink sink;

    LineParser(LineCursor cursor, Precision precision, long nowNanos, Sink sink) {
        this.cursor = cursor;
        this.precision = precision;
        this.nowNanos = nowNanos;
        this.sink = sink;
    }

    /// @param nowNanos since 1970: the time of points that have none
    /// @return one entry for each measurement, in the order in which they came
    /// @throws TerraneException.Rejected naming line and column
    public static List<Points> parse(byte[] bytes, int length, Precision precision, long nowNanos) {
        var cursor = new LineCursor(bytes, length);
        var columns = new ColumnSink(cursor);
        var parser = new LineParser(cursor, precision, nowNanos, columns);
        try {
            while (cursor.nextPoint()) {
                parser.point();
            }
        } catch (LineCursor.BadPoint e) {
            throw e.rejection();
        }
        return columns.measurements.values().stream().map(PointsBuilder::build).toList();
    }

    /// Puts the values into the columns of their measurements.
    private static final class ColumnSink implements Sink {
        private final LineCursor cursor;
        private final Map<String, PointsBuilder> measurements = new LinkedHashMap<>();
        private final CellBudget budget = new CellBudget();
        private PointsBuilder current;
        private @Nullable ColumnBuilder column;

        ColumnSink(LineCursor cursor) {
            this.cursor = cursor;
            this.current = new PointsBuilder("", cursor, budget);
        }

        @Override
        public void measurement(int start) {
            if (!cursor.tokenEquals(current.nameBytes())) {
                PointsBuilder.checkName(cursor, start);
                current = measurements.computeIfAbsent(cursor.string(), name -> add(name, start));
            }
            current.beginRow();
        }

        private PointsBuilder add(String name, int start) {
            if (measurements.size() == MEASUREMENTS_MAX) {
                throw cursor.fail(ErrorCode.TOO_LARGE, start, TOO_MANY_MEASUREMENTS);
            }
            return new PointsBuilder(name, cursor, budget);
        }

        @Override
        public void column(ValueKind kind, int start) {
            column = current.column(kind, start);
        }

        @Override
        public void put(long value) {
            requireNonNull(column).put(value);
        }

        @Override
        public void put(double value) {
            requireNonNull(column).put(value);
        }

        @Override
        public void putText() {
            requireNonNull(column).put(cursor.text, cursor.from, cursor.length);
        }

        @Override
        public void time(long nanos) {
            current.time(nanos);
        }
    }

    /// Reads the point at the cursor, up to the end of its line.
    ///
    /// @throws LineCursor.BadPoint if it is malformed, or the sink refuses it
    void point() {
        measurement();
        while (cursor.at(',')) {
            cursor.at++;
            tag();
        }
        if (!cursor.at(' ')) {
            throw cursor.fail(cursor.at, "expected a space and fields, as in 'cpu,host=a usage=1'");
        }
        cursor.skipSpaces();
        field();
        while (cursor.at(',')) {
            cursor.at++;
            field();
        }
        int afterFields = cursor.at;
        cursor.skipSpaces();
        if (cursor.atLineEnd()) {
            sink.time(nowNanos);
        } else if (cursor.at > afterFields) {
            timestamp();
        } else {
            throw cursor.fail(cursor.at, "expected ',' or a space after a field");
        }
    }

    private void measurement() {
        int start = cursor.at;
        cursor.token(COMMA | SPACE | END);
        if (cursor.length == 0) {
            throw cursor.fail(start, "measurement is empty");
        }
        sink.measurement(start);
    }

    private void tag() {
        int start = cursor.at;
        cursor.token(EQUALS | COMMA | SPACE | END);
        if (!cursor.at('=')) {
            throw cursor.fail(cursor.at, "expected '=' after the name of a tag");
        }
        sink.column(ValueKind.TAG, start);
        cursor.at++;
        int value = cursor.at;
        cursor.token(EQUALS | COMMA | SPACE | END);
        if (cursor.length == 0) {
            throw cursor.fail(value, "tag has no value; leave the tag out instead");
        }
        if (cursor.at('=')) {
            throw cursor.fail(cursor.at, "'=' in the value of a tag needs a backslash before it");
        }
        sink.putText();
    }

    private void field() {
        int start = cursor.at;
        cursor.token(EQUALS | COMMA | SPACE | END);
        if (!cursor.at('=')) {
            throw cursor.fail(
                    cursor.at,
                    cursor.at == start
                            ? "expected a field, as in 'usage=1'"
                            : "expected '=' after the name of a field");
        }
        cursor.at++;
        if (cursor.at('"')) {
            sink.column(ValueKind.TEXT, start);
            cursor.quoted();
            sink.putText();
        } else {
            unquoted(start);
        }
    }

    /// A number or a boolean, by its last or its first letter.
    private void unquoted(int start) {
        byte[] in = cursor.in;
        int from = cursor.at;
        int to = from;
        while (to < cursor.end && in[to] != ',' && in[to] != ' ' && (in[to] & 0xFF) >= ' ') {
            to++;
        }
        if (to == from) {
            throw cursor.fail(from, "field has no value");
        }
        byte last = in[to - 1];
        if ((last >= '0' && last <= '9') || last == '.') {
            double real = NumberParser.real(in, from, to);
            if (Double.isNaN(real)) {
                throw badValue(from, to);
            }
            sink.column(ValueKind.FLOAT, start);
            sink.put(real);
        } else if (last == 'i' && numbers.whole(in, from, to - 1)) {
            sink.column(ValueKind.INTEGER, start);
            sink.put(numbers.value());
        } else if (last == 'u' && numbers.unsigned(in, from, to - 1)) {
            sink.column(ValueKind.UNSIGNED, start);
            sink.put(numbers.value());
        } else {
            long truth = truth(from, to);
            sink.column(ValueKind.BOOLEAN, start);
            sink.put(truth);
        }
        cursor.at = to;
    }

    private long truth(int from, int to) {
        int truth = NumberParser.truth(cursor.in, from, to);
        if (truth < 0) {
            throw badValue(from, to);
        }
        return truth;
    }

    private LineCursor.BadPoint badValue(int from, int to) {
        return cursor.fail(
                from,
                "%s is not a value: 1.5, 15i, 15u, true, or \"text\" in double quotes"
                        .formatted(TerraneException.quoted(slice(from, to))));
    }

    private String slice(int from, int to) {
        return new String(cursor.in, from, to - from, StandardCharsets.UTF_8);
    }

    private void timestamp() {
        int from = cursor.at;
        cursor.token(SPACE | END);
        if (!numbers.whole(cursor.in, from, cursor.at)) {
            throw cursor.fail(
                    from,
                    "%s is not a timestamp: an integer since 1970, such as 1700000000000"
                            .formatted(TerraneException.quoted(slice(from, cursor.at))));
        }
        long time = numbers.value();
        long unit = precision.nanos(time);
        long nanos = time * unit;
        if (Math.multiplyHigh(time, unit) != nanos >> 63) {
            throw cursor.fail(from, "timestamp is beyond the years 1677 to 2262: check precision");
        }
        sink.time(nanos);
        cursor.skipSpaces();
        if (!cursor.atLineEnd()) {
            throw cursor.fail(cursor.at, "expected the end of the line after the timestamp");
        }
    }
}
