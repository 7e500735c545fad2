package terrane.frontend.write.log;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.frontend.session.Session;
import terrane.frontend.write.WriteDeadline;
import terrane.frontend.write.WriteService;
import terrane.query.sql.parse.TableOptions;
import terrane.wire.message.FrontendRequest.CreateTable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Fits the rows of one request to their tables, and has the tables and columns created that the
/// accepted rows need. What is wrong with one table costs only its rows.
final class LogTables {
    /// Of one request; each takes a change of the catalog.
    private static final int NEW_TABLES_MAX = 256;

    /// Each round follows a change that another client has made to the table meanwhile.
    private static final int ROUNDS_MAX = 4;

    /// @param schema for which the batch was made
    private record Plan(TableName name, Optional<TableSchema> schema, LogBatch batch) {}

    /// @param table has all columns of the batch
    record Provided(Table table, LogBatch batch) {}

    private final WriteService writes;
    private final Session.Client client;
    private final String database;
    private final Map<LogRow, TerraneException> failures;
    private final List<Plan> plans = new ArrayList<>();
    private Optional<TerraneException> denial = Optional.empty();
    private int newTables;

    /// @param failures gets the rows that are left out
    LogTables(
            WriteService writes,
            Session.Client client,
            String database,
            Map<LogRow, TerraneException> failures) {
        this.writes = writes;
        this.client = client;
        this.database = database;
        this.failures = failures;
    }

    /// Converts rows, and changes nothing.
    ///
    /// @param rows of tables that earlier calls have not had
    void plan(List<LogRow> rows) {
        var byTable = new LinkedHashMap<String, List<LogRow>>();
        rows.forEach(row -> byTable.computeIfAbsent(row.table(), _ -> new ArrayList<>()).add(row));
        byTable.forEach((table, its) -> {
            try {
                plans.add(plan(table, its));
            } catch (TerraneException e) {
                denial = e.code() == ErrorCode.NOT_PERMITTED ? Optional.of(e) : denial;
                its.forEach(row -> failures.put(row, e));
            }
        });
    }

    private Plan plan(String table, List<LogRow> rows) {
        if (!LogBatch.isName(table)) {
            throw LogValues.invalid(
                    "the name of a table has 1 to 255 characters: name=%s",
                    TerraneException.quoted(table));
        }
        var name = TableName.of(database, table);
        var schema = writes.schema(client, name);
        if (schema.isEmpty() && newTables == NEW_TABLES_MAX) {
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED,
                    "one request creates at most %d tables; send the other rows again",
                    NEW_TABLES_MAX);
        }
        var plan = noted(new Plan(name, schema, new LogBatch(schema, rows)));
        newTables += schema.isEmpty() && !plan.batch().converted().isEmpty() ? 1 : 0;
        return plan;
    }

    private Plan noted(Plan plan) {
        failures.putAll(plan.batch().refused());
        return plan;
    }

    /// Present if the sender may write to none of the tables.
    Optional<TerraneException> denial() {
        return denial.filter(_ -> plans.isEmpty());
    }

    /// @param options of the table with this name, if it is created
    /// @throws TerraneException if the options are wrong, or the tables are not ready in time
    List<Provided> provide(Function<String, Map<String, String>> options, WriteDeadline deadline)
            throws InterruptedException {
        var needed = plans.stream().filter(plan -> !plan.batch().converted().isEmpty()).toList();
        var wanted = needed.stream().map(plan -> creation(plan, options)).toList();
        var provided = new ArrayList<Provided>();
        try {
            var tables = writes.provide(client, wanted, deadline).iterator();
            needed.forEach(plan -> provided.add(new Provided(tables.next(), plan.batch())));
        } catch (TerraneException.Rejected _) {
            for (var plan : needed) {
                provideAlone(plan, options, deadline).ifPresent(provided::add);
            }
        }
        return provided;
    }

    private static CreateTable creation(Plan plan, Function<String, Map<String, String>> options) {
        var schema =
                TableOptions.schema(plan.batch().columns(), options.apply(plan.name().table()));
        return new CreateTable(plan.name(), schema, PartitionRule.SINGLE, schema.options(), true);
    }

    private Optional<Provided> provideAlone(
            Plan first, Function<String, Map<String, String>> options, WriteDeadline deadline)
            throws InterruptedException {
        var plan = first;
        for (int round = 1; !plan.batch().converted().isEmpty(); round++) {
            try {
                var tables = writes.provide(client, List.of(creation(plan, options)), deadline);
                return Optional.of(new Provided(tables.getFirst(), plan.batch()));
            } catch (TerraneException.Rejected e) {
                var rows =
                        plan.batch().converted().stream().map(LogBatch.Converted::given).toList();
                var schema = writes.schema(client, plan.name());
                boolean isRace = !schema.equals(plan.schema()) || isRace(e);
                if (round == ROUNDS_MAX || (schema.isEmpty() && !isRace)) {
                    rows.forEach(row -> failures.put(row, isRace ? changing(e) : e));
                    return Optional.empty();
                }
                var closed = Optional.<TerraneException>of(e).filter(_ -> !isRace);
                plan = noted(new Plan(plan.name(), schema, new LogBatch(schema, rows, closed)));
            }
        }
        return Optional.empty();
    }

    private static boolean isRace(TerraneException e) {
        return e.code() == ErrorCode.TYPE_MISMATCH
                || e.code() == ErrorCode.COLUMN_EXISTS
                || e.code() == ErrorCode.TABLE_NOT_FOUND;
    }

    static TerraneException changing(TerraneException cause) {
        return new TerraneException.Unavailable(
                ErrorCode.NOT_READY,
                "another client has just changed the table; send the rows again: " + cause.text(),
                Duration.ofSeconds(1),
                cause);
    }
}
