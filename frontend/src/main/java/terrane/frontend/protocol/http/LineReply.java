package terrane.frontend.protocol.http;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.protocol.influx.RefusedLines;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Tells a sender of line protocol what was refused, as its version of InfluxDB would. Telegraf
/// repeats a request after 5xx and after the words `database not found`, and drops it otherwise.
///
/// @param data what InfluxDB 3 says about lines
record LineReply(HttpError error, Optional<Object> data) {
    /// Whose paths a request came by.
    enum Api {
        INFLUXDB_1,
        INFLUXDB_2,
        INFLUXDB_3,

        /// Those under `/v1/influxdb`.
        GREPTIMEDB
    }

    private static final String NO_DATABASE = "database not found";

    /// Senders write the message into their logs at every flush.
    private static final int REASONS_MAX = 10;

    /// For a request that has failed as a whole.
    static LineReply failed(Api api, TerraneException e) {
        var error = HttpError.of(e);
        if (e.code() != ErrorCode.DATABASE_NOT_FOUND) {
            return new LineReply(with(error, error.status(), error.word(), error.text()));
        }
        // Releases have answered 400 on the other paths, where no client acts on 404.
        boolean isNotFound = api == Api.INFLUXDB_1 || api == Api.INFLUXDB_3;
        return new LineReply(
                new HttpError(
                        isNotFound ? 404 : 400,
                        error.code(),
                        isNotFound ? "not found" : error.word(),
                        NO_DATABASE + ": " + error.text(),
                        Optional.empty()));
    }

    private LineReply(HttpError error) {
        this(error, Optional.empty());
    }

    /// For a request that is all or nothing, and has bad points.
    static LineReply refused(Api api, TerraneException e, RefusedLines refused) {
        if (api != Api.INFLUXDB_3) {
            return failed(api, e);
        }
        return new LineReply(
                with(
                        HttpError.of(e),
                        isForbidden(refused) ? 403 : 400,
                        "invalid",
                        "parsing failed for write_lp endpoint"),
                Optional.of(describe(refused.lines().getFirst())));
    }

    /// For a request whose good points were written.
    ///
    /// @param hasWritten whether it had any
    static LineReply partial(Api api, RefusedLines refused, boolean hasWritten) {
        var first = refused.distinct().getFirst().reason();
        var error = HttpError.of(new TerraneException.Rejected(first.code(), first.text(), null));
        int status = !hasWritten && isForbidden(refused) ? 403 : 400;
        if (api == Api.INFLUXDB_3) {
            return new LineReply(
                    with(error, status, "invalid", "partial write of line protocol occurred"),
                    Optional.of(refused.lines().stream().map(LineReply::describe).toList()));
        }
        var reasons = reasons(refused.distinct());
        if (!hasWritten && refused.distinct().stream().allMatch(line -> line.reason().isSyntax())) {
            return new LineReply(with(error, status, "invalid", reasons + "; nothing was written"));
        }
        var text = "partial write: %s dropped=%d".formatted(reasons, refused.count());
        // For InfluxDB 2, 400 says that nothing was written.
        return new LineReply(
                api == Api.INFLUXDB_2 && hasWritten
                        ? with(
                                error,
                                422,
                                "unprocessable entity",
                                "failure writing points to database: " + text)
                        : with(error, status, "invalid", text));
    }

    private static boolean isForbidden(RefusedLines refused) {
        return refused.distinct().stream()
                .allMatch(line -> line.reason().code() == ErrorCode.NOT_PERMITTED);
    }

    private static String reasons(List<RefusedLines.Line> lines) {
        return lines.stream()
                .limit(REASONS_MAX)
                .map(line ->
                        "%s%s (%s, %s)"
                                .formatted(
                                        line.reason().isSyntax()
                                                ? "unable to parse '" + line.excerpt() + "': "
                                                : "",
                                        line.reason().text(),
                                        line.place(),
                                        line.reason().code().text()))
                .collect(Collectors.joining("\n"));
    }

    private static Map<String, Object> describe(RefusedLines.Line line) {
        var entry = new LinkedHashMap<String, Object>();
        entry.put("original_line", line.excerpt());
        entry.put("line_number", line.number());
        entry.put(
                "error_message",
                "%s (%s)".formatted(line.reason().text(), line.reason().code().text()));
        return entry;
    }

    /// A message that quotes [#NO_DATABASE] from a point would have Telegraf repeat it for ever.
    private static HttpError with(HttpError error, int status, String word, String text) {
        return new HttpError(
                status,
                error.code(),
                word,
                text.replace(NO_DATABASE, NO_DATABASE.replace(' ', '_')),
                error.retryAfter());
    }

    /// For clients of all versions: some read `error`, others `message`.
    Map<String, Object> body() {
        var body = new LinkedHashMap<String, Object>();
        body.put("code", error.word());
        body.put("message", error.text());
        body.put("error", error.text());
        data.ifPresent(lines -> body.put("data", lines));
        return body;
    }
}
