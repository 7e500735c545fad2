package terrane.frontend.write.log;

import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.frontend.session.Session;
import terrane.frontend.write.WriteService;
import terrane.frontend.write.refused.RefusedRows;
import terrane.query.sql.parse.TableOptions;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Writes [LogRow]s. Thread-safe.
public final class LogWriter {
    private static final int KEY_CHARS_MAX = 255;

    private final WriteService writes;
    private final Clock clock;
    private final FailedRequests failed;

    public LogWriter(WriteService writes, Clock clock) {
        this.writes = writes;
        this.clock = clock;
        this.failed = new FailedRequests(clock);
    }

    /// The options of a new table of logs, in which two equal lines are two rows. A client may add
    /// some by the header `x-greptime-hints: ttl=7d`.
    public static Map<String, String> options(Function<String, Optional<String>> headers) {
        var options = new TreeMap<>(TableOptions.hints(headers));
        options.remove("auto_create_table");
        options.putIfAbsent("append_mode", Boolean.toString(!options.containsKey("merge_mode")));
        return options;
    }

    /// See [terrane.frontend.session.DecodedMemory#reserve].
    ///
    /// @param bytes from [LogSizes]
    public MemoryLimiter.Reservation reserve(long bytes) throws InterruptedException {
        return writes.decoded().reserve(bytes);
    }

    public Instant now() {
        return clock.now();
    }

    /// Begins a sender's request, and its time.
    ///
    /// @param arrival the time that the request's rows get if they have none
    /// @throws TerraneException.Rejected if the database does not exist
    public LogRequest begin(
            RefusedRows.Protocol protocol,
            Session session,
            Function<String, Optional<String>> headers,
            Instant arrival)
            throws InterruptedException {
        var key = headers.apply("idempotency-key");
        if (key.filter(text -> text.isBlank() || text.length() > KEY_CHARS_MAX).isPresent()) {
            throw LogValues.invalid("Idempotency-Key must have 1 to %d characters", KEY_CHARS_MAX);
        }
        var database = writes.database(session.schema());
        return new LogRequest(
                writes,
                failed,
                new LogRequest.Sender(Optional.of(protocol), session, database, key, arrival));
    }

    /// Writes rows of Terrane's own, and blocks until they are in the log.
    ///
    /// @param options of the table with this name, if it is created
    /// @param isStrict whether a row that does not fit fails the request, which then writes nothing
    /// @return the reason for each row that was left out
    public List<String> write(
            List<LogRow> rows,
            Function<String, Map<String, String>> options,
            boolean isStrict,
            Session session)
            throws InterruptedException {
        var database = writes.database(session.schema());
        var sender =
                new LogRequest.Sender(
                        Optional.empty(), session, database, Optional.empty(), clock.now());
        var request = new LogRequest(writes, failed, sender);
        rows.forEach(row -> request.add(row.table(), () -> "", () -> Optional.of(row)));
        return request.write(options, isStrict).refusalsOrThrow();
    }
}
