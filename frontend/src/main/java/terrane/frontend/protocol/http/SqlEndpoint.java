package terrane.frontend.protocol.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.frontend.session.Session;
import terrane.frontend.statement.StatementExecutor;

import java.time.Duration;

/// Accepts SQL in a form field or a query parameter, and replies as GreptimeDB does.
public final class SqlEndpoint {
    private static final String JSON = "application/json";

    /// No SELECT is longer. It would keep a request that needs all of the budget waiting.
    private static final int UNCOUNTED_CHARS_MAX = 1 << 18;

    private final StatementExecutor service;
    private final MemoryLimiter budget;
    private final Duration timeout;
    private final Clock clock;

    /// @param timeout of a query, if the client names none
    public SqlEndpoint(
            StatementExecutor service, MemoryLimiter budget, Duration timeout, Clock clock) {
        this.service = service;
        this.budget = budget;
        this.timeout = timeout;
        this.clock = clock;
    }

    void run(Session.Client client, ServerRequest request, ServerResponse response)
            throws InterruptedException {
        long began = clock.nanos();
        try {
            var sql = SqlRequest.read(request, response, budget, clock);
            var results =
                    new SqlResponse(
                            response,
                            sql.format(),
                            sql.options(),
                            sql.limit(),
                            () -> millisSince(began));
            run(
                    sql,
                    sql.session(client, service.database(sql.database()), timeout),
                    request,
                    results);
        } catch (TerraneException e) {
            fail(response, HttpError.of(e), millisSince(began));
        }
    }

    private void run(SqlRequest sql, Session session, ServerRequest request, SqlResponse results)
            throws InterruptedException {
        int length = sql.sql().map(String::length).orElse(0);
        try (var _ = budget.take(length <= UNCOUNTED_CHARS_MAX ? 0 : length)) {
            service.run(
                    sql.sql()
                            .orElseThrow(
                                    () -> noStatement("the parameter sql is missing or empty")),
                    sql.values(),
                    session,
                    Parameters.idempotencyKey(request),
                    results);
        } catch (TerraneException e) {
            if (results.hasStarted()) {
                // The status is sent. Closing the connection is the only way to say that rows miss.
                throw new CloseConnectionException("a query failed after rows were sent", e);
            }
            throw e;
        }
        if (results.resultCount() == 0) {
            throw noStatement("the parameter sql has only blanks, comments or semicolons");
        }
        results.finish();
    }

    private static void fail(ServerResponse response, HttpError failure, long millis) {
        failure.retryAfterSeconds()
                .ifPresent(seconds -> response.header(HeaderNames.RETRY_AFTER, seconds));
        response.status(failure.status())
                .header(HeaderNames.CONTENT_TYPE, JSON)
                .header(HeaderNames.create("x-greptime-err-code"), Integer.toString(failure.code()))
                .send(SqlResponse.error(failure, millis));
    }

    private long millisSince(long began) {
        return (clock.nanos() - began) / 1_000_000;
    }

    private static TerraneException noStatement(String reason) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "no SQL statement: %s; send the form field or the query parameter 'sql' (example:"
                        + " curl http://127.0.0.1:4000/v1/sql --data-urlencode 'sql=SELECT 1')",
                reason);
    }
}
