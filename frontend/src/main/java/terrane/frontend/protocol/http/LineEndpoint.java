package terrane.frontend.protocol.http;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.protocol.influx.LineParserPool;
import terrane.frontend.protocol.influx.LineWriter;
import terrane.frontend.protocol.influx.Precision;
import terrane.frontend.session.Session;
import terrane.frontend.write.WriteDeadline;
import terrane.frontend.write.WriteService;

import tools.jackson.databind.ObjectMapper;

import java.util.Locale;
import java.util.Optional;

/// Accepts InfluxDB line protocol, of all versions of its API.
public final class LineEndpoint {
    /// The epoch of each region's leader, for clients that measure how long a change of leader
    /// takes.
    private static final HeaderName EPOCHS = HeaderNames.create("Terrane-Epochs");

    private static final String JSON = "application/json; charset=utf-8";

    private final LineWriter lines;
    private final WriteService writes;
    private final LineBody bodies;
    private final ObjectMapper json = new ObjectMapper();

    public LineEndpoint(
            LineParserPool parsers, WriteService writes, MemoryLimiter budget, Clock clock) {
        this.lines = new LineWriter(parsers, writes, clock);
        this.writes = writes;
        this.bodies = new LineBody(budget, clock);
    }

    void write(
            LineReply.Api api,
            Session.Client client,
            ServerRequest request,
            ServerResponse response)
            throws InterruptedException {
        try {
            var failure = carryOut(api, client, request, response);
            if (failure.isPresent()) {
                fail(response, failure.get());
            } else {
                response.status(204).send();
            }
        } catch (TerraneException e) {
            fail(response, LineReply.failed(api, e));
        }
    }

    private Optional<LineReply> carryOut(
            LineReply.Api api,
            Session.Client client,
            ServerRequest request,
            ServerResponse response)
            throws InterruptedException {
        var database = Parameters.database(request).replaceFirst("^" + TableName.CATALOG + "-", "");
        var clientKey = Parameters.idempotencyKey(request);
        var options = options(api, request, client, database, clientKey.isPresent());
        LineWriter.Outcome outcome;
        WriteDeadline deadline;
        try (var body = bodies.read(request, response)) {
            deadline = writes.deadline();
            int port = request.remotePeer().port();
            outcome =
                    prepare(
                            new LineWriter.LineRequest(
                                    client, database, body.bytes(), body.length(), port, options),
                            deadline);
        }
        return switch (outcome) {
            case LineWriter.Outcome.Refused(var error, var refused) -> {
                lines.report(client, database, refused);
                yield Optional.of(LineReply.refused(api, error, refused));
            }
            case LineWriter.Outcome.Accepted(var batches, var refused) -> {
                if (!batches.isEmpty()) {
                    response.header(EPOCHS, send(batches, clientKey, deadline));
                }
                // Not before: the client repeats a request whose write fails.
                lines.report(client, database, refused);
                yield refused.count() == 0
                        ? Optional.empty()
                        : Optional.of(LineReply.partial(api, refused, !batches.isEmpty()));
            }
        };
    }

    private LineWriter.Outcome prepare(LineWriter.LineRequest request, WriteDeadline deadline)
            throws InterruptedException {
        try {
            if (!request.options().createsDatabase()) {
                var _ = writes.database(request.database());
            }
            var outcome = lines.prepare(request, deadline);
            if (outcome instanceof LineWriter.Outcome.Refused) {
                lines.reportRest(request, "another point of an all-or-nothing request was bad");
            }
            return outcome;
        } catch (TerraneException.Rejected e) {
            lines.reportRest(request, e.text());
            throw e;
        }
    }

    /// @return the epochs
    private String send(
            WriteService.CheckedBatches batches, Optional<String> key, WriteDeadline deadline)
            throws InterruptedException {
        try {
            return writes.write(batches, writes.keys(key, 0), deadline).epochs();
        } catch (TerraneException.Rejected e) {
            if (e.getCause() instanceof TerraneException cause
                    && cause.code() == ErrorCode.TABLE_NOT_FOUND) {
                // The table was dropped meanwhile. A repetition creates it again.
                throw e.code() == ErrorCode.TABLE_NOT_FOUND
                        ? TerraneException.unavailable(e.code(), "%s; send it again", e.text())
                        : new TerraneException.Uncertain(e.code(), e.text(), e);
            }
            throw e;
        }
    }

    private static LineWriter.Options options(
            LineReply.Api api,
            ServerRequest request,
            Session.Client client,
            String database,
            boolean hasKey) {
        boolean isThird = api == LineReply.Api.INFLUXDB_3;
        if (isThird) {
            // It permits an earlier reply. Terrane always waits until the rows are in the log.
            var _ = flag(request, "no_sync");
        }
        return new LineWriter.Options(
                Precision.parse(
                        Parameters.query(request, "precision").orElse(isThird ? "auto" : "")),
                flag(request, "accept_partial").orElse(api != LineReply.Api.GREPTIMEDB && !hasKey),
                hasKey,
                isThird && client.allows(Privilege.DEFINE, new AccessScope.OneDatabase(database)));
    }

    private static Optional<Boolean> flag(ServerRequest request, String name) {
        return Parameters.query(request, name)
                .map(text ->
                        switch (text.toLowerCase(Locale.ROOT)) {
                            case "true" -> true;
                            case "false" -> false;
                            default ->
                                    throw TerraneException.rejected(
                                            ErrorCode.INVALID_ARGUMENT,
                                            "the parameter '%s' is %s, expected true or false",
                                            name,
                                            TerraneException.quoted(text));
                        });
    }

    private void fail(ServerResponse response, LineReply reply) {
        reply.error()
                .retryAfterSeconds()
                .ifPresent(seconds -> response.header(HeaderNames.RETRY_AFTER, seconds));
        response.status(reply.error().status())
                .header(HeaderNames.CONTENT_TYPE, JSON)
                .send(json.writeValueAsBytes(reply.body()));
    }
}
