package terrane.frontend.statement;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.IntegerParser;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.migration.MigrationPlan;
import terrane.core.repartition.RepartitionOrder;
import terrane.core.repartition.RepartitionState;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableCodec;
import terrane.core.table.TableName;
import terrane.frontend.catalog.MetasrvClient;
import terrane.query.plan.TableLookup;
import terrane.query.result.QueryResult;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.parse.Statement.Admin;
import terrane.query.value.SqlValue;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.FrontendRequest.CompactRegion;
import terrane.wire.message.FrontendRequest.CompactTable;
import terrane.wire.message.FrontendRequest.FlushRegion;
import terrane.wire.message.FrontendRequest.FlushTable;
import terrane.wire.message.FrontendRequest.GetSnapshot;
import terrane.wire.message.FrontendRequest.ListProcedures;
import terrane.wire.message.FrontendRequest.MigrateRegion;
import terrane.wire.message.FrontendRequest.RestoreTable;
import terrane.wire.message.FrontendRequest.RunBalance;

import tools.jackson.databind.ObjectMapper;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Executes `ADMIN function(…)`: sends a request to the metasrv and returns one value.
final class AdminFunctions {
    private static final Duration AT_MOST = Duration.ofSeconds(30);

    private final MetasrvClient metasrv;
    private final TableLookup tables;
    private final RepartitionExecutor repartitions;
    private final Randomness randomness;
    private final ObjectMapper json = new ObjectMapper();

    AdminFunctions(
            MetasrvClient metasrv,
            TableLookup tables,
            RepartitionExecutor repartitions,
            Randomness randomness) {
        this.repartitions = repartitions;
        this.tables = tables;
        this.metasrv = metasrv;
        this.randomness = randomness;
    }

    StatementResult run(Admin statement, String schema) throws InterruptedException {
        var arguments = statement.arguments();
        return switch (statement.function()) {
            case "migrate_region" -> {
                count(statement, 3, 4, "migrate_region(4398046511104, 1, 2, 60)");
                yield migrate(statement, arguments);
            }
            case "split_region" -> split(statement, schema);
            case "merge_regions" -> merge(statement, schema);
            case "procedure_state" -> {
                count(statement, 1, 1, "procedure_state('538b7476-9f79-4e50-aa9c-b1de90710839')");
                yield one(statement, "String", state(text(arguments.getFirst())));
            }
            // Each file has its indexes from the start.
            case "flush_table", "build_index" -> {
                count(statement, 1, 1, statement.function() + "('cpu')");
                var table = table(arguments.getFirst(), schema);
                yield done(statement, new FlushTable(table), FrontendRequest.FLUSH_TIMEOUT);
            }
            case "flush_region" -> {
                count(statement, 1, 1, "flush_region(4398046511104)");
                var region = region(arguments.getFirst());
                yield done(statement, new FlushRegion(region), FrontendRequest.FLUSH_TIMEOUT);
            }
            case "compact_table" -> {
                // GreptimeDB's further arguments choose among its ways to compact.
                count(statement, 1, 3, "compact_table('cpu')");
                var table = table(arguments.getFirst(), schema);
                yield done(statement, new CompactTable(table), FrontendRequest.COMPACTION_TIMEOUT);
            }
            case "compact_region" -> {
                count(statement, 1, 1, "compact_region(4398046511104)");
                var region = region(arguments.getFirst());
                yield done(
                        statement, new CompactRegion(region), FrontendRequest.COMPACTION_TIMEOUT);
            }
            case "snapshot_content" -> {
                count(statement, 1, 1, "snapshot_content('monday')");
                var request = new GetSnapshot(text(arguments.getFirst()));
                var content = metasrv.call(request, AT_MOST).snapshot();
                yield one(statement, "String", Base64.getEncoder().encodeToString(content));
            }
            case "restore_table" -> {
                count(statement, 3, 3, "restore_table('cpu_old', '…', 'restores/7/')");
                yield restore(statement, table(arguments.getFirst(), schema));
            }
            case "balance_run" -> {
                count(statement, 0, 0, "balance_run()");
                var started = metasrv.call(new RunBalance(), AT_MOST).procedures();
                yield one(statement, "Int64", (long) started.size());
            }
            default -> throw unknown(statement);
        };
    }

    private static TerraneException unknown(Admin statement) {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "there is no ADMIN function '%s'; there are: migrate_region, split_region,"
                    + " merge_regions, procedure_state, flush_table, flush_region, compact_table,"
                    + " compact_region, build_index, snapshot_content, restore_table, balance_run,"
                    + " flush_flow",
                statement.function());
    }

    private StatementResult split(Admin statement, String schema) throws InterruptedException {
        count(statement, 1, 1, "split_region('cpu/0')");
        return repartition(
                statement,
                new RepartitionOrder.Split(region(statement.arguments().getFirst(), schema)));
    }

    private StatementResult merge(Admin statement, String schema) throws InterruptedException {
        count(statement, 2, 2, "merge_regions('cpu/1', 'cpu/2')");
        var both = statement.arguments().stream().map(each -> region(each, schema)).toList();
        return repartition(statement, new RepartitionOrder.Merge(both.getFirst(), both.getLast()));
    }

    /// The table that has the regions: for a logical one, its physical table.
    private TableName table(SqlValue value, String schema) {
        var name = new TableName(TableName.CATALOG, schema, text(value));
        return tables.table(name)
                .flatMap(Table::storage)
                .map(storage -> storage.physical().name())
                .orElse(name);
    }

    private static RegionId region(SqlValue id) {
        return RegionId.parse("region id", number(id, "region id"));
    }

    /// Takes an id, or a name such as `cpu/7`.
    private RegionId region(SqlValue value, String schema) {
        if (!(value instanceof SqlValue.Text(var text)) || !text.contains("/")) {
            return region(value);
        }
        int slash = text.lastIndexOf('/');
        var name = new TableName(TableName.CATALOG, schema, text.substring(0, slash));
        var table =
                tables.table(name)
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.TABLE_NOT_FOUND, "no such table: %s", name));
        return table.id()
                .region(
                        (int)
                                IntegerParser.parse(
                                        "region number",
                                        text.substring(slash + 1),
                                        Integer.MAX_VALUE,
                                        "0"));
    }

    private StatementResult repartition(Admin statement, RepartitionOrder order)
            throws InterruptedException {
        return one(statement, "String", repartitions.run(order, statement.options()).toString());
    }

    /// Waits until the metasrv has done what it was asked for.
    private StatementResult done(
            Admin statement, FrontendRequest<Reply.Ack> request, Duration timeout)
            throws InterruptedException {
        metasrv.call(request, timeout);
        return one(statement, "Int64", 0L);
    }

    /// For `terrane backup restore`, which has uploaded the files.
    private StatementResult restore(Admin statement, TableName name) throws InterruptedException {
        byte[] definition;
        try {
            definition = Base64.getDecoder().decode(text(statement.arguments().get(1)));
        } catch (IllegalArgumentException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT, "the definition of the table is not base64", e);
        }
        var table = TableCodec.table(new ByteReader(definition));
        if (MetricTables.hasHistograms(table)) {
            metasrv.level().require(FormatLevel.METRICS, "a table with native histograms");
        }
        if (table.partitions().isByBatch()) {
            metasrv.level().require(FormatLevel.BATCHES, "a table with partitions by batch");
        }
        if (table.partitions().needsRepartitionLevel()) {
            metasrv.level()
                    .require(
                            FormatLevel.REPARTITION,
                            "a table that was split, or has partitions by hash");
        }
        var folder = text(statement.arguments().get(2));
        metasrv.call(
                new RestoreTable(name, table, folder, false),
                new RestoreTable(name, table, folder, true),
                AT_MOST);
        return one(statement, "Int64", 0L);
    }

    private static void count(Admin statement, int least, int most, String example) {
        int count = statement.arguments().size();
        if (count < least || count > most) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s takes %s arguments, not %d (example: ADMIN %s)",
                    statement.function(),
                    least == most ? Integer.toString(least) : least + " to " + most,
                    count,
                    example);
        }
    }

    private StatementResult migrate(Admin statement, List<SqlValue> arguments)
            throws InterruptedException {
        var timeout =
                arguments.size() == 4
                        ? timeout(arguments.get(3))
                        : MigrationPlan.Limits.DEFAULT.replayTimeout();
        var request =
                new MigrateRegion(
                        region(arguments.getFirst()),
                        PeerId.parse("peer id", number(arguments.get(1), "peer id")),
                        PeerId.parse("peer id", number(arguments.get(2), "peer id")),
                        new MigrationPlan.Limits(timeout, Optional.empty(), false),
                        // If the request is repeated after a lost connection, it is still the same
                        // migration.
                        Optional.of(randomness.nextUuid().toString()));
        var submitted = metasrv.call(request, AT_MOST);
        return one(
                statement, "String", submitted.procedure().map(ProcedureId::toString).orElse(null));
    }

    private static Duration timeout(SqlValue value) {
        var seconds = new BigInteger(number(value, "timeout"));
        if (seconds.signum() <= 0 || seconds.bitLength() > 31) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "timeout is %s seconds, it must be positive and below 2^31",
                    seconds);
        }
        return Duration.ofSeconds(seconds.longValueExact());
    }

    private static String number(SqlValue value, String what) {
        if (value instanceof SqlValue.Whole whole) {
            return whole.value().toString();
        }
        throw TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT, "%s must be an integer, not %s", what, value.text());
    }

    private static String text(SqlValue value) {
        if (value instanceof SqlValue.Text text) {
            return text.value();
        }
        throw TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT, "a text in '…' is expected, not %s", value.text());
    }

    private String state(String id) throws InterruptedException {
        var procedure = ProcedureId.parse("procedure id", id);
        var found = metasrv.call(new ListProcedures(Optional.of(procedure)), AT_MOST).procedures();
        if (found.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.PROCEDURE_NOT_FOUND, "procedure '%s' does not exist", procedure);
        }
        var state = new LinkedHashMap<String, Object>();
        var report = found.getFirst();
        state.put("status", report.status());
        report.error().ifPresent(error -> state.put("error", error));
        boolean isDryRun =
                report.status().equals("Done")
                        && report.stage().equals(RepartitionState.ROLLED_BACK.label());
        report.predictedGap()
                .filter(_ -> isDryRun)
                .ifPresent(gap -> state.put("predicted_gap_ms", gap.toNanos() / 1e6));
        return json.writeValueAsString(state);
    }

    /// One row with one column, which is named like the call.
    private static StatementResult one(Admin statement, String type, @Nullable Object value) {
        var call =
                statement.arguments().stream()
                        .map(SqlValue::text)
                        .collect(Collectors.joining(", ", statement.function() + "(", ")"));
        var rows = new ArrayList<List<@Nullable Object>>();
        rows.add(Arrays.<@Nullable Object>asList(value));
        return new StatementResult.Records(
                new QueryResult(List.of(new ResultColumn(call, type)), rows));
    }
}
