package terrane.frontend.write.log;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.TerraneException.Rejected;
import terrane.core.table.TableName;
import terrane.frontend.session.Session;
import terrane.frontend.write.WriteDeadline;
import terrane.frontend.write.WriteService;
import terrane.frontend.write.refused.RefusedRows;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/// The logs or spans of one request on their way into tables. One that cannot be stored costs only
/// itself, and the [LogResult] says what became of each. Used once, by one thread.
public final class LogRequest {
    /// Who sends the request.
    ///
    /// @param protocol empty for Terrane's own rows, whose refusal is not noted
    /// @param key the header `Idempotency-Key`
    /// @param arrival the time that rows without one have got
    record Sender(
            Optional<RefusedRows.Protocol> protocol,
            Session session,
            String database,
            Optional<String> key,
            Instant arrival) {}

    /// @param row has no cells if the log has made none
    private record Log(LogRow row, Supplier<String> text) {}

    private record Refusal(String table, String reason) {}

    private final WriteService writes;
    private final FailedRequests failed;
    private final Sender sender;
    private final WriteDeadline deadline;
    private final LogTables tables;
    private final List<Log> logs = new ArrayList<>();

    /// Those of the logs, then the summaries.
    private final List<LogRow> rows = new ArrayList<>();

    private final Map<LogRow, TerraneException> failures = new HashMap<>();
    private final SharedCells shared = new SharedCells();
    private int plannedRows;
    private long sizeBytes;

    LogRequest(WriteService writes, FailedRequests failed, Sender sender) {
        this.writes = writes;
        this.failed = failed;
        this.sender = sender;
        this.deadline = writes.deadline();
        this.tables = new LogTables(writes, sender.session().client(), sender.database(), failures);
    }

    /// Adds the next log.
    ///
    /// @param table to which the sender has sent it
    /// @param text shows the log to an operator if it is refused
    /// @param maker returns nothing if a filter leaves the log out, and throws `Rejected` to refuse
    ///   it
    /// @throws Rejected if the request has become too large
    public void add(String table, Supplier<String> text, Supplier<Optional<LogRow>> maker) {
        try {
            var row = maker.get();
            row.ifPresent(rows::add);
            logs.add(new Log(row.orElseGet(() -> new LogRow(table)), text));
        } catch (Rejected e) {
            logs.add(new Log(new LogRow(table), text));
            failures.put(logs.getLast().row(), e);
        }
        var added = logs.getLast().row();
        sizeBytes += LogSizes.ofRow(added.cells().size(), shared.share(added));
        LogSizes.check(sizeBytes);
    }

    /// Whether the log with this number fits its table. Call it when all logs have been added.
    public boolean isAccepted(int number) {
        plan();
        return !(failures.get(logs.get(number).row()) instanceof Rejected);
    }

    /// Adds rows of another table that are derived from the logs. Their refusal is only a warning.
    public void addSummary(List<LogRow> summary) {
        rows.addAll(summary);
    }

    private void plan() {
        if (plannedRows < rows.size()) {
            tables.plan(rows.subList(plannedRows, rows.size()));
            plannedRows = rows.size();
        }
    }

    /// Blocks until the rows that fit their tables are in the log, or the time is over.
    ///
    /// @param options of the table with this name, if it is created
    /// @param isStrict whether a log that does not fit fails the request, which then writes nothing
    /// @throws TerraneException if nothing was written for a reason that all logs share
    public LogResult write(Function<String, Map<String, String>> options, boolean isStrict)
            throws InterruptedException {
        plan();
        if (tables.denial().isPresent()) {
            noteRefusals();
            throw tables.denial().get();
        }
        checkStrict(isStrict);
        var provided = tables.provide(options, deadline);
        var client = sender.session().client();
        var keys =
                new LogKeys(
                        rows,
                        sender.arrival(),
                        sender.key(),
                        client.login().name() + "/" + sender.database(),
                        failed,
                        writes.freshKeys());
        var names = provided.stream().map(each -> each.table().name()).toList();
        var delivery = new LogDelivery(writes.inserter(client, names), keys, failures);
        for (var each : provided) {
            delivery.add(each, sender.arrival());
        }
        checkStrict(isStrict);
        var report = delivery.send(deadline);
        var incomplete = incomplete(report, delivery.mayHaveWritten());
        if (incomplete.isPresent()) {
            keys.expectRepetition(delivery.mayHaveWritten());
        } else if (isStrict && report.isPresent()) {
            throw report.get();
        }
        // Only Elasticsearch's senders learn of refusals from a request that was written in part.
        if (incomplete.isEmpty()
                || (delivery.mayHaveWritten()
                        && sender.protocol()
                                .equals(Optional.of(RefusedRows.Protocol.ELASTICSEARCH)))) {
            noteRefusals();
        }
        return result(incomplete);
    }

    private void checkStrict(boolean isStrict) {
        if (!isStrict || failures.isEmpty()) {
            return;
        }
        for (int i = 0; i < logs.size(); i++) {
            if (failures.get(logs.get(i).row()) instanceof Rejected e) {
                noteRefusals();
                throw new Rejected(
                        e.code(), "log %d: %s; nothing was written".formatted(i + 1, e.text()), e);
            }
        }
    }

    /// @param report of the regions, which knows nothing of rows that were not sent to any
    private Optional<TerraneException> incomplete(
            Optional<TerraneException> report, boolean mayHaveWritten) {
        var open =
                rows.stream()
                        .map(failures::get)
                        .filter(e -> e != null && !(e instanceof Rejected))
                        .toList();
        if (open.isEmpty()) {
            return Optional.empty();
        }
        var first = Objects.requireNonNull(open.getFirst());
        return report.filter(e ->
                        mayHaveWritten
                                ? e instanceof TerraneException.Uncertain
                                : !(e instanceof Rejected))
                .or(() ->
                        Optional.of(
                                mayHaveWritten
                                        ? TerraneException.uncertain(
                                                ErrorCode.PARTLY_WRITTEN,
                                                "partly written (%s); not written: %d rows",
                                                first.text(),
                                                open.size())
                                        : first));
    }

    private LogResult result(Optional<TerraneException> incomplete) {
        var byNumber = new TreeMap<Integer, TerraneException>();
        int made = 0;
        long written = 0;
        for (int i = 0; i < logs.size(); i++) {
            var row = logs.get(i).row();
            var failure = failures.get(row);
            made += row.cells().isEmpty() ? 0 : 1;
            if (failure != null) {
                byNumber.put(i, failure);
            } else if (!row.cells().isEmpty()) {
                written++;
            }
        }
        var warning =
                rows.subList(made, rows.size()).stream()
                        .flatMap(row -> Optional.ofNullable(failures.get(row)).stream())
                        .map(TerraneException::text)
                        .findFirst();
        return new LogResult(byNumber, written, incomplete, warning);
    }

    private void noteRefusals() {
        if (failures.isEmpty() || sender.protocol().isEmpty()) {
            return;
        }
        var alike = new LinkedHashMap<Refusal, List<Log>>();
        for (var log : logs) {
            if (failures.get(log.row()) instanceof Rejected e) {
                alike.computeIfAbsent(
                                new Refusal(log.row().table(), e.text()), _ -> new ArrayList<>())
                        .add(log);
            }
        }
        alike.forEach((refusal, its) ->
                writes.refused()
                        .add(
                                sender.protocol().orElseThrow(),
                                sender.session().client(),
                                TableName.of(sender.database(), refusal.table()),
                                refusal.reason(),
                                its.getFirst().text().get(),
                                its.size()));
    }
}
