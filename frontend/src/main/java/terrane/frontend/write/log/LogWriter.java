package terrane.frontend.write.log;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.session.Session;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteDeadline;
import terrane.frontend.write.WriteService;
import terrane.query.sql.parse.TableOptions;
import terrane.wire.message.FrontendRequest;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Writes [LogRow]s. Thread-safe.
public record LogWriter(WriteService writes, Clock clock) {
    /// Of one request; each new one takes a change of the catalog.
    private static final int TABLES_MAX = 256;

    /// The options of a new table of logs, in which two equal lines are two rows. A client may add
    /// some by the header `x-greptime-hints: ttl=7d`.
    public static Map<String, String> options(Function<String, Optional<String>> headers) {
        var options = new TreeMap<>(TableOptions.hints(headers));
        options.remove("auto_create_table");
        options.putIfAbsent("append_mode", Boolean.toString(!options.containsKey("merge_mode")));
        return options;
    }

    /// Blocks until the rows that fit their tables are in the log.
    ///
    /// @param options of the table with this name, if it is created
    /// @param isStrict whether a row that does not fit fails the request, which then changes
    ///   nothing
    /// @return the rows that were left out, each with the reason
    public Map<LogRow, String> write(
            List<LogRow> rows,
            Function<String, Map<String, String>> options,
            boolean isStrict,
            Session session)
            throws InterruptedException {

        var deadline = writes.deadline();
        var batches = convert(rows, session);
        var refused = new LinkedHashMap<LogRow, String>();
        batches.values().forEach(batch -> refused.putAll(batch.refused()));
        if (isStrict && !refused.isEmpty()) {
            var first = refused.entrySet().iterator().next();
            throw TerraneException.rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "row %d: %s; nothing was written",
                    rows.indexOf(first.getKey()) + 1,
                    first.getValue());
        }
        batches.values().removeIf(batch -> batch.rows().isEmpty());
        var provided = provide(session.client(), batches, options, deadline).iterator();
        var bound = new ArrayList<TableRows>();
        batches.values().forEach(batch -> bound.add(batch.bind(provided.next(), clock.now())));
        if (!bound.isEmpty()) {
            writes.write(session.client(), bound, deadline);
        }
        return refused;
    }

    private Map<TableName, LogBatch> convert(List<LogRow> rows, Session session)
            throws InterruptedException {
        var schema = writes.database(session.schema());
        var byTable =
                rows.stream()
                        .collect(
                                Collectors.groupingBy(
                                        LogRow::table, TreeMap::new, Collectors.toList()));
        if (byTable.size() > TABLES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE, "a request writes to too many tables: max=%d", TABLES_MAX);
        }
        var batches = new LinkedHashMap<TableName, LogBatch>();
        byTable.forEach((table, its) -> {
            var name = TableName.of(schema, table);

            batches.put(name, new LogBatch(writes.schema(session.client(), name), its));
        });
        return batches;
    }

    private List<Table> provide(
            Session.Client client,
            Map<TableName, LogBatch> batches,
            Function<String, Map<String, String>> options,
            WriteDeadline deadline)
            throws InterruptedException {
        var wanted = new ArrayList<FrontendRequest.CreateTable>();
        batches.forEach((name, batch) -> {
            var schema = TableOptions.schema(batch.columns(), options.apply(name.table()));
            wanted.add(
                    new FrontendRequest.CreateTable(
                            name, schema, PartitionRule.SINGLE, schema.options(), true));
        });
        try {
            return writes.provide(client, wanted, deadline);
        } catch (TerraneException.Rejected e) {
            if (e.code() != ErrorCode.TYPE_MISMATCH) {
                throw e;
            }
            // The next attempt converts the values to that type.
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "another client has just added a column with another type; send the request"
                            + " again: %s",
                    e.text());
        }
    }
}
