package terrane.frontend.protocol.influx;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.rows.RegionBatch;
import terrane.core.table.Column;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.session.Session;
import terrane.frontend.write.SchemalessRows;
import terrane.frontend.write.WriteDeadline;
import terrane.frontend.write.WriteService;
import terrane.frontend.write.refused.RefusedRows;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Turns the lines of a request into batches, by the cheapest way that works: [FastLineParser],
/// then [LineParser], and [LineScreen] before that if a point is bad or a table must change.
/// Thread-safe.
public final class LineWriter {
    /// A table that cannot be changed takes two rounds; other frontends' changes may take more.
    private static final int ROUNDS_MAX = 6;

    /// @param bytes as [FastLineParser#parse] takes them; refused points are overwritten
    /// @param port of the client
    public record LineRequest(
            Session.Client client,
            String database,
            byte[] bytes,
            int length,
            int port,
            Options options) {}

    /// @param isPartial whether good points are written although others are bad
    /// @param isRepeatable whether the client may send the request again under its own key. Then
    ///   the batches must be the same, whatever this frontend remembers, so only one parser reads
    ///   it
    /// @param createsDatabase whether the first good point creates it
    public record Options(
            Precision precision,
            boolean isPartial,
            boolean isRepeatable,
            boolean createsDatabase) {}

    /// What is to become of a request.
    public sealed interface Outcome {
        /// @param refused none unless the request is partial
        record Accepted(WriteService.CheckedBatches batches, RefusedLines refused)
                implements Outcome {}

        /// A request that is all or nothing has bad points.
        record Refused(TerraneException error, RefusedLines refused) implements Outcome {}
    }

    private final LineParserPool parsers;
    private final WriteService writes;
    private final Clock clock;

    /// Of requests that [LineParser] reads, which takes about twice their size, and more for nulls.
    private final MemoryLimiter parsing =
            new MemoryLimiter("requests that are parsed", HeapLimit.of(256L << 20, 4));

    public LineWriter(LineParserPool parsers, WriteService writes, Clock clock) {
        this.parsers = parsers;
        this.writes = writes;
        this.clock = clock;
    }

    /// Parses the lines, and has the tables that they need created.
    ///
    /// @throws TerraneException if the request fails for another reason than some of its points
    public Outcome prepare(LineRequest request, WriteDeadline deadline)
            throws InterruptedException {
        var now = clock.now();
        long nanos = now.getEpochSecond() * 1_000_000_000L + now.getNano();
        var refused = new RefusedLines();
        Optional<TerraneException> first = Optional.empty();
        try {
            var batches = parseKnown(request, nanos);
            if (batches.isPresent()) {
                return new Outcome.Accepted(batches.get(), refused);
            }
        } catch (TerraneException.Rejected e) {
            first = Optional.of(e);
        }
        boolean mayWait = parsing.waitingCount() > 0 || parsing.usedBytes() > 0;
        long bytes =
                2L * request.length() + CellBudget.nullBytes(request.bytes(), request.length());
        try (var _ = parsing.reserve(bytes, clock, deadline.remaining())) {
            try {
                // Another request may have created the table while this one waited.
                var batches =
                        mayWait
                                ? parseKnown(request, nanos)
                                : Optional.<WriteService.CheckedBatches>empty();
                if (batches.isEmpty()) {
                    batches = parseFitting(request, nanos, deadline);
                }
                if (batches.isPresent()) {
                    return new Outcome.Accepted(batches.get(), refused);
                }
            } catch (TerraneException.Rejected e) {
                first = Optional.of(e);
            }
            return screen(request, nanos, first, deadline);
        }
    }

    private Optional<WriteService.CheckedBatches> parseKnown(LineRequest request, long nanos)
            throws InterruptedException {
        var batches =
                request.options().isRepeatable()
                        ? Optional.<List<List<RegionBatch>>>empty()
                        : parsers.parse(
                                request.port(),
                                request.database(),
                                request.bytes(),
                                request.length(),
                                request.options().precision(),
                                nanos);
        return batches.map(all -> writes.accept(request.client(), request.database(), all));
    }

    /// @return empty if the points must be screened first
    private Optional<WriteService.CheckedBatches> parseFitting(
            LineRequest request, long nanos, WriteDeadline deadline) throws InterruptedException {
        var all = parse(request, nanos);
        boolean isPlain = true;
        for (var rows : all) {
            var schema = writes.schema(request.client(), rows.table());
            if (schema.isEmpty()) {
                var _ = rows.creation();
            }
            isPlain &=
                    schema.isPresent()
                            && rows.missing(schema.get()).isEmpty()
                            && schema.get().columns().stream().allMatch(LineWriter::isOptional);
        }
        return isPlain
                ? Optional.of(
                        writes.prepare(
                                request.client(), all, request.options().isRepeatable(), deadline))
                : Optional.empty();
    }

    private static boolean isOptional(Column column) {
        return column.nullable() || column.semantic() == Column.Semantic.TIMESTAMP;
    }

    private static List<SchemalessRows> parse(LineRequest request, long nanos) {
        var precision = request.options().precision();
        return MeasurementRows.of(
                request.database(),
                LineParser.parse(request.bytes(), request.length(), precision, nanos));
    }

    /// @param first what an earlier attempt has found
    private Outcome screen(
            LineRequest request,
            long nanos,
            Optional<TerraneException> first,
            WriteDeadline deadline)
            throws InterruptedException {
        var client = request.client();
        var refused = new RefusedLines();
        var failedOnce = new HashSet<TableName>();
        var unchangeable = new HashMap<String, TerraneException>();
        for (int round = 0; round < ROUNDS_MAX; round++) {
            screen(request, unchangeable, refused);
            if (refused.count() > 0 && !request.options().isPartial()) {
                return new Outcome.Refused(first.orElseGet(() -> rejection(refused)), refused);
            }
            var all = parse(request, nanos);
            if (request.options().createsDatabase() && !all.isEmpty()) {
                writes.provideDatabase(client, request.database(), Map.of());
            }
            var failures = writes.adaptEach(client, all, deadline);
            for (var failure : failures.entrySet()) {
                if (failure.getValue().code() == ErrorCode.DATABASE_NOT_FOUND) {
                    throw failure.getValue();
                }
                // The first failure may come from a change that this frontend did not know.
                if (!failedOnce.add(failure.getKey())) {
                    unchangeable.put(failure.getKey().table(), failure.getValue());
                }
            }
            try {
                if (failures.isEmpty()) {
                    return new Outcome.Accepted(
                            writes.prepare(client, all, request.options().isRepeatable(), deadline),
                            refused);
                }
            } catch (TerraneException.Rejected e) {
                // Another client has added a column with another type; the next round sees it.
                if (round == ROUNDS_MAX - 1) {
                    throw e;
                }
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.OVERLOADED, "other clients change the tables all the time; try again");
    }

    private void screen(
            LineRequest request, Map<String, TerraneException> unchangeable, RefusedLines refused) {
        new LineScreen(
                        request.bytes(),
                        request.length(),
                        name ->
                                writes.table(
                                        request.client(), TableName.of(request.database(), name)),
                        unchangeable,
                        refused)
                .run(request.options().precision());
    }

    private static TerraneException rejection(RefusedLines refused) {
        var line = refused.lines().getFirst();
        return TerraneException.rejected(
                line.reason().code(),
                "%s: %s; nothing was written",
                line.place(),
                line.reason().text());
    }

    /// Notes bad points in [RefusedRows].
    public void report(Session.Client client, String database, RefusedLines refused) {
        for (var group : refused.groups()) {
            var reason = group.first.reason();
            writes.refused()
                    .add(
                            RefusedRows.Protocol.INFLUXDB,
                            client,
                            TableName.of(database, reason.measurement()),
                            reason.text(),
                            group.first.excerpt(),
                            group.count);
        }
    }

    /// Notes all points that are left in a request as refused.
    public void reportRest(LineRequest request, String reason) {
        var cursor = new LineCursor(request.bytes(), request.length());
        long count = 0;
        var excerpt = "";
        while (cursor.nextPoint()) {
            int start = cursor.at;
            cursor.skipPoint();
            if (count++ == 0) {
                excerpt = LineScreen.excerpt(request.bytes(), start, cursor.at);
            }
        }
        var table = TableName.of(request.database(), "");
        writes.refused()
                .add(
                        RefusedRows.Protocol.INFLUXDB,
                        request.client(),
                        table,
                        reason,
                        excerpt,
                        count);
    }
}
