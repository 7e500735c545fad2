package terrane.cli.importing.history.lines;

import terrane.cli.importing.history.lines.LinePoint.Cell;
import terrane.cli.importing.run.ImportRun;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Sends points in their order, one request at a time, so that the later of two values wins.
final class LineSender {
    private static final int REQUEST_CHARS = 4 << 20;

    // Well below what a frontend takes in one request.
    private static final int MEASUREMENTS_MAX = 64;
    private static final long CELLS_MAX = 4 << 20;

    private static final Pattern LINE = Pattern.compile("line ([0-9]{1,9})(, column [0-9]+)?");

    private final ImportRun run;
    private final LongConsumer sent;
    private final StringBuilder body = new StringBuilder();
    private final Set<String> measurements = new HashSet<>();

    /// For each line of the body.
    private final List<PointReader.Place> places = new ArrayList<>();

    private String database = "";
    private boolean needsKey;
    private long cells;
    private long points;

    /// @param points how many points of the files an earlier run has sent
    /// @param sent takes that number after each request
    LineSender(ImportRun run, long points, LongConsumer sent) {
        this.run = run;
        this.points = points;
        this.sent = sent;
    }

    void add(MeasurementTable table, PointReader.Found found, long nanos)
            throws InterruptedException {
        if (!table.database().equals(database)
                || body.length() >= REQUEST_CHARS
                || cells >= CELLS_MAX
                || measurements.size() >= MEASUREMENTS_MAX) {
            flush();
        }
        var point = found.point();
        database = table.database();
        needsKey |= table.isAppendOnly();
        cells += table.columns().size();
        points++;
        measurements.add(point.measurement());
        places.add(found.place());
        LinePoint.escape(body, point.measurement(), LinePoint.MEASUREMENT_STOPS);
        point.tags().forEach(tag -> append(',', table, tag, found));
        for (int i = 0; i < point.fields().size(); i++) {
            append(i == 0 ? ' ' : ',', table, point.fields().get(i), found);
        }
        body.append(' ').append(nanos).append('\n');
    }

    private void append(
            char separator, MeasurementTable table, Cell cell, PointReader.Found found) {
        var column = table.column(cell.key());
        var text = cell.text();
        LinePoint.escape(body.append(separator), column.name(), LinePoint.NAME_STOPS).append('=');
        // An integer becomes a float by losing its suffix.
        body.append(text, 0, text.length() - (column.kind() == cell.key().kind() ? 0 : 1));
        for (int at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) {
            places.add(found.place());
        }
    }

    void flush() throws InterruptedException {
        if (body.isEmpty()) {
            return;
        }
        // Other tables store a repeated point once, and the frontend is faster without a key.
        Map<String, String> headers =
                needsKey ? Map.of("Idempotency-Key", run.key(Long.toString(points))) : Map.of();
        var reply =
                run.post(
                        "/v1/influxdb/write?precision=ns&db="
                                + URLEncoder.encode(database, StandardCharsets.UTF_8),
                        headers,
                        body.toString().getBytes(StandardCharsets.UTF_8));
        if (!reply.isSuccessful()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_LINE_PROTOCOL,
                    "the frontend refuses the points from %s on: %s",
                    places.getFirst(),
                    withPlace(ImportRun.error(reply)));
        }
        body.setLength(0);
        measurements.clear();
        places.clear();
        needsKey = false;
        cells = 0;
        sent.accept(points);
    }

    /// Replaces the line of the request by that of the file.
    private String withPlace(String error) {
        return LINE.matcher(error)
                .replaceFirst(line -> {
                    int index =
                            Math.clamp(Integer.parseInt(line.group(1)) - 1L, 0, places.size() - 1);
                    return Matcher.quoteReplacement(places.get(index).toString());
                });
    }
}
