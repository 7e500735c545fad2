package terrane.frontend.protocol.influx;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.Utf8;
import terrane.core.table.Table;
import terrane.frontend.protocol.influx.RefusedLines.Reason;
import terrane.frontend.write.refused.RefusedRows;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Finds the points of a request that cannot be written, and overwrites them with blanks. The other
/// lines keep their numbers, and [LineParser] then reads them as any request.
final class LineScreen implements LineParser.Sink {
    /// Says whether a measurement takes a point.
    private interface Check {
        Optional<Reason> take(List<ScreenedTable.Value> point);
    }

    private final LineCursor cursor;
    private final Function<String, Optional<Table>> tables;
    private final Map<String, TerraneException> failures;
    private final RefusedLines refused;
    private final Map<String, Check> checks = new HashMap<>();

    // Of the point that is being read.
    private final List<ScreenedTable.Value> values = new ArrayList<>();
    private String measurement = "";
    private String name = "";
    private ValueKind kind = ValueKind.TAG;

    /// @param tables by measurement; throws `Rejected` if the client cannot write to it
    /// @param failures by measurement, why its table could not be created or extended
    /// @param refused gets the points that are overwritten
    LineScreen(
            byte[] bytes,
            int length,
            Function<String, Optional<Table>> tables,
            Map<String, TerraneException> failures,
            RefusedLines refused) {
        this.cursor = new LineCursor(bytes, length);
        this.tables = tables;
        this.failures = failures;
        this.refused = refused;
    }

    /// @throws TerraneException.Rejected if the request has too many measurements
    void run(Precision precision) {
        var parser = new LineParser(cursor, precision, 0, this);
        while (cursor.nextPoint()) {
            int start = cursor.at;
            int line = cursor.line();
            measurement = "";
            values.clear();
            try {
                parser.point();
                check().take(values).ifPresent(reason -> refuse(reason, start, line, 0));
            } catch (LineCursor.BadPoint e) {
                cursor.rewind(start, line);
                cursor.skipPoint();
                // A quote of a later line has seemed to close a string.
                var problem = e.line > cursor.line() ? LineCursor.OPEN_STRING : e.problem;
                var reason = new Reason(measurement, e.code, problem);
                refuse(reason, start, line, e.line == line ? e.column : 0);
            }
        }
    }

    private Check check() {
        var check = checks.computeIfAbsent(measurement, this::newCheck);
        if (checks.size() > LineParser.MEASUREMENTS_MAX) {
            throw cursor.fail(ErrorCode.TOO_LARGE, 0, LineParser.TOO_MANY_MEASUREMENTS).rejection();
        }
        return check;
    }

    private Check newCheck(String table) {
        try {
            var known = tables.apply(table);
            if (known.filter(Table::isPhysical).isPresent()) {
                throw TerraneException.rejected(
                        ErrorCode.UNSUPPORTED,
                        "table '%s' is a physical one; write to its logical tables",
                        table);
            }
            return new ScreenedTable(table, known, Optional.ofNullable(failures.get(table)))::take;
        } catch (TerraneException.Rejected e) {
            var reason = Optional.of(new Reason(table, e.code(), e.text()));
            return _ -> reason;
        }
    }

    private void refuse(Reason reason, int start, int line, int column) {
        refused.add(reason, line, column, () -> excerpt(cursor.in, start, cursor.at));
        for (int at = start; at < cursor.at; at++) {
            cursor.in[at] = cursor.in[at] == '\n' ? (byte) '\n' : (byte) ' ';
        }
    }

    static String excerpt(byte[] bytes, int from, int to) {
        int length = Math.min(to - from, RefusedRows.TEXT_CHARS_MAX);
        var text = new String(bytes, from, length, StandardCharsets.UTF_8);
        return length < to - from ? text + "…" : text;
    }

    @Override
    public void measurement(int start) {
        PointsBuilder.checkName(cursor, start);
        measurement = cursor.string();
    }

    @Override
    public void column(ValueKind itsKind, int start) {
        PointsBuilder.checkName(cursor, start);
        if (cursor.length == 0) {
            throw cursor.fail(start, "name of %s is empty".formatted(itsKind.words()));
        }
        if (values.size() == PointsBuilder.COLUMNS_MAX) {
            throw cursor.fail(
                    ErrorCode.TOO_LARGE,
                    start,
                    "point has more than " + PointsBuilder.COLUMNS_MAX + " tags and fields");
        }
        name = cursor.string();
        kind = itsKind;
    }

    @Override
    public void put(long value) {
        values.add(new ScreenedTable.Value(name, kind, value));
    }

    @Override
    public void put(double value) {
        put(Double.doubleToRawLongBits(value));
    }

    @Override
    public void putText() {
        boolean isUtf8 = Utf8.wellFormed(cursor.text, cursor.from, cursor.length);
        if (!isUtf8 || Utf8.hasNull(cursor.text, cursor.from, cursor.length)) {
            var problem = isUtf8 ? "is wrong: " + LineCursor.NULL_BYTE : "is not utf-8";
            throw new LineCursor.BadPoint(
                    ErrorCode.INVALID_LINE_PROTOCOL,
                    "value of '%s' %s".formatted(name, problem),
                    cursor.line(),
                    0);
        }
        put((long) cursor.length);
    }

    @Override
    public void time(long nanos) {}
}
