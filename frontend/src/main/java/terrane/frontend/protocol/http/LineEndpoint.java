package terrane.frontend.protocol.http;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.rows.RegionBatch;
import terrane.core.time.Clock;
import terrane.frontend.protocol.influx.LineParser;
import terrane.frontend.protocol.influx.LineParserPool;
import terrane.frontend.protocol.influx.MeasurementRows;
import terrane.frontend.protocol.influx.Precision;
import terrane.frontend.session.Session;
import terrane.frontend.write.WriteDeadline;
import terrane.frontend.write.WriteService;

import tools.jackson.databind.ObjectMapper;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// Accepts InfluxDB line protocol, of both versions of its API.
public final class LineEndpoint {
    /// The epoch of each region's leader, for clients that measure how long a change of leader
    /// takes.
    private static final HeaderName EPOCHS = HeaderNames.create("Terrane-Epochs");

    private static final String JSON = "application/json; charset=utf-8";

    private final LineParserPool parsers;
    private final WriteService writes;
    private final MemoryLimiter budget;
    private final BodyBuffers buffers = new BodyBuffers();

    /// Of requests that [LineParser] reads, which takes about twice their size.
    private final MemoryLimiter parsing =
            new MemoryLimiter("requests that are parsed", HeapLimit.of(256L << 20, 4));

    private final Clock clock;
    private final ObjectMapper json = new ObjectMapper();

    public LineEndpoint(
            LineParserPool parsers, WriteService writes, MemoryLimiter budget, Clock clock) {
        this.parsers = parsers;
        this.writes = writes;
        this.budget = budget;
        this.clock = clock;
    }

    void write(Session.Client client, ServerRequest request, ServerResponse response)
            throws InterruptedException {
        try {
            var schema = writes.database(Parameters.database(request));
            var precision = Precision.parse(Parameters.query(request, "precision").orElse(""));
            var clientKey = Parameters.idempotencyKey(request);
            WriteService.CheckedBatches batches;
            WriteDeadline deadline;
            try (var body = Body.read(request, response, budget, clock, buffers)) {
                deadline = writes.deadline();
                batches =
                        read(
                                client,
                                schema,
                                body,
                                precision,
                                clientKey.isPresent(),
                                request.remotePeer().port(),
                                deadline);
            }
            if (!batches.isEmpty()) {
                var keys = writes.keys(clientKey, 0);
                response.header(EPOCHS, writes.write(batches, keys, deadline).epochs());
            }
            response.status(204).send();
        } catch (TerraneException e) {
            fail(response, HttpError.of(e));
        }
    }

    /// Parses the lines, and has the tables that they need created.
    ///
    /// @param isRepeatable whether the client may send the request again under its own key. Then
    ///   the batches must be the same, whatever this frontend remembers, so only one parser reads
    ///   it
    private WriteService.CheckedBatches read(
            Session.Client client,
            String schema,
            Body body,
            Precision precision,
            boolean isRepeatable,
            int clientPort,
            WriteDeadline deadline)
            throws InterruptedException {
        var now = clock.now();
        long nanos = now.getEpochSecond() * 1_000_000_000L + now.getNano();
        byte[] bytes = body.bytes();
        var batches =
                isRepeatable
                        ? Optional.<List<List<RegionBatch>>>empty()
                        : parsers.parse(clientPort, schema, bytes, body.length(), precision, nanos);
        if (batches.isPresent()) {
            return writes.accept(client, schema, batches.get());
        }
        try (var _ = parsing.reserve(2L * body.length(), clock, deadline.remaining())) {
            if (!isRepeatable) {
                // Another request may have created the table while this one waited.
                batches = parsers.parse(clientPort, schema, bytes, body.length(), precision, nanos);
            }
            if (batches.isPresent()) {
                return writes.accept(client, schema, batches.get());
            }
            var points = LineParser.parse(bytes, body.length(), precision, nanos);
            return writes.prepare(client, MeasurementRows.of(schema, points), deadline);
        }
    }

    /// Replies for clients of both versions: one reads `error`, the other `message`.
    private void fail(ServerResponse response, HttpError failure) {
        var body = new LinkedHashMap<String, Object>();
        body.put("code", failure.word());
        body.put("message", failure.text());
        body.put("error", failure.text());
        failure.retryAfterSeconds()
                .ifPresent(seconds -> response.header(HeaderNames.RETRY_AFTER, seconds));
        response.status(failure.status())
                .header(HeaderNames.CONTENT_TYPE, JSON)
                .send(json.writeValueAsBytes(body));
    }
}
