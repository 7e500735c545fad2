package terrane.frontend.protocol.http;

import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.rows.RegionBatch;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.protocol.influx.LineParser;
import terrane.frontend.protocol.influx.LineParserPool;
import terrane.frontend.protocol.influx.Points;
import terrane.frontend.protocol.influx.Precision;
import terrane.frontend.session.Session;
import terrane.frontend.write.AutoSchema;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.frontend.write.Inserter;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteDeadline;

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
    private final AutoSchema tables;
    private final Inserter writer;
    private final IdempotencyKeyFactory keys;
    private final MemoryLimiter budget;
    private final BodyBuffers buffers = new BodyBuffers();

    /// Of requests that [LineParser] reads, which takes about twice their size.
    private final MemoryLimiter parsing =
            new MemoryLimiter("requests that are parsed", HeapLimit.of(256L << 20, 4));

    private final Clock clock;
    private final ObjectMapper json = new ObjectMapper();

    public LineEndpoint(
            LineParserPool parsers,
            AutoSchema tables,
            Inserter writer,
            IdempotencyKeyFactory keys,
            MemoryLimiter budget,
            Clock clock) {
        this.parsers = parsers;
        this.tables = tables;
        this.writer = writer;
        this.keys = keys;
        this.budget = budget;
        this.clock = clock;
    }

    /// Whoever may write to a table may have it created or extended in this way, too.
    void write(Session.Client client, ServerRequest request, ServerResponse response)
            throws InterruptedException {
        try {
            var schema = tables.database(Parameters.database(request));
            var precision = Precision.parse(Parameters.query(request, "precision").orElse(""));
            var clientKey = Parameters.idempotencyKey(request);
            List<List<RegionBatch>> batches;
            WriteDeadline deadline;
            try (var body = Body.read(request, response, budget, clock, buffers)) {
                deadline = writer.deadline();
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
                var requestKeys =
                        clientKey
                                .map(key -> IdempotencyKeyFactory.ofClient(key, 0))
                                .orElseGet(keys::fresh);
                response.header(
                        EPOCHS, writer.writeBatches(batches, requestKeys, deadline).epochs());
            }
            response.status(204).send();
        } catch (TerraneException e) {
            fail(response, HttpError.of(e));
        }
    }

    /// Returns for each region its batches in the order in which they must be written.
    ///
    /// @param isRepeatable whether the client may send the request again under its own key. Then
    ///   the batches must be the same, whatever this frontend remembers, so only one parser reads
    ///   it
    private List<List<RegionBatch>> read(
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
            return checked(client, schema, batches.get());
        }
        try (var _ = parsing.reserve(2L * body.length(), clock, deadline.remaining())) {
            if (!isRepeatable) {
                // Another request may have created the table while this one waited.
                batches = parsers.parse(clientPort, schema, bytes, body.length(), precision, nanos);
            }
            return batches.isPresent()
                    ? checked(client, schema, batches.get())
                    : writer.split(
                            bind(
                                    client,
                                    schema,
                                    LineParser.parse(bytes, body.length(), precision, nanos),
                                    deadline));
        }
    }

    /// Checks that the client may write to each table.
    private static List<List<RegionBatch>> checked(
            Session.Client client, String schema, List<List<RegionBatch>> batches) {
        if (!client.allows(Privilege.WRITE, new AccessScope.Everything())) {
            batches.forEach(ofRegion -> checkWrite(client, schema, ofRegion.getFirst().table()));
        }
        return batches;
    }

    private static void checkWrite(Session.Client client, String schema, String table) {
        client.check(Privilege.WRITE, new AccessScope.OneTable(TableName.of(schema, table)));
    }

    /// Creates missing tables and checks every row before the first row is written.
    private List<TableRows> bind(
            Session.Client client, String schema, List<Points> points, WriteDeadline deadline)
            throws InterruptedException {
        for (var measurement : points) {
            checkWrite(client, schema, measurement.measurement());
            tables.check(schema, measurement);
        }
        return tables.bind(schema, points, deadline);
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
