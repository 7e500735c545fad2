package terrane.query.execute;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.ipc.ArrowStreamReader;

import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.table.Table;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.execute.pass.GroupPasses;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TableLookup;
import terrane.query.plan.TableScan;
import terrane.query.result.QueryResult;
import terrane.query.result.ResultVectors;
import terrane.query.result.RowSink;
import terrane.query.sql.distribute.DistributedSelect;
import terrane.query.sql.rest.SmallRests;
import terrane.query.sql.system.InformationSchemaRows;
import terrane.query.sql.system.InformationSchemaSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Fetches the rows that a SELECT needs, and runs it in DuckDB.
public final class SelectExecutor {
    /// The default time limit of a query.
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final DuckDatabase database;
    private final GroupPasses passes = new GroupPasses();
    private final SmallRests rests = new SmallRests();

    public SelectExecutor(DuckDatabase database) {
        this.database = database;
    }

    /// Blocks until the answer is there, at most for `atMost` and one chunk of a scan; an interrupt
    /// ends the query.
    ///
    /// @param tables for `information_schema`
    /// @param sink gets the result
    /// @throws terrane.core.TerraneException.Rejected if the query fails, or is too large or slow
    /// @throws terrane.core.TerraneException.Unavailable if there are too many queries, or a region
    ///   cannot answer
    public void execute(
            SelectPlan plan,
            TableLookup tables,
            TableSource source,
            InformationSchemaSource virtual,
            Duration atMost,
            RowSink sink)
            throws InterruptedException {
        long deadline = database.clock().nanosAfter(atMost);
        try (var session = database.session(deadline)) {
            var relations = load(session, plan, tables, source, virtual);
            String sql = new MergeJoins(session, relations, sink::note).apply(plan.sql());
            var results = new Results(session, () -> relations.prepare(sql), () -> true, sink);
            var _ = relations.run(sql, results::read);
        }
    }

    /// Runs the frontend's part of a SELECT. Blocks as the other method does.
    ///
    /// @param results of the datanodes. The first part of each only names the columns
    public void execute(
            SelectPlan plan,
            DistributedSelect select,
            ChunkStream results,
            Duration atMost,
            RowSink sink)
            throws InterruptedException {
        long deadline = database.clock().nanosAfter(atMost);
        try (var session = database.session(deadline)) {
            session.run(() -> makeEmpty(session, plan) && bind(session, select));
            add(session, DistributedSelect.RESULTS, results);
            var _ =
                    new Results(session, () -> {}, () -> true, sink)
                            .read(select.frontendSql().orElseThrow());
        }
    }

    /// Adds rows to a relation that exists.
    private static void add(DuckSession session, String relation, ChunkStream chunks)
            throws InterruptedException {
        var rows = new FetchedRows(session, relation, List.of());
        for (var chunk = chunks.next(); chunk.isPresent(); chunk = chunks.next()) {
            session.checkTime();
            if (chunk.get().rowCount() > 0) {
                rows.add(chunk.get());
            }
        }
        var _ = session.run(rows::insert);
    }

    /// Within a step, after [#makeEmpty]: makes the relation for the results of the datanodes, and
    /// finds out whether both statements are possible.
    public static boolean bind(DuckSession session, DistributedSelect select) throws SQLException {
        if (select.frontendSql().isPresent()) {
            session.execute(
                    "CREATE TEMP TABLE %s AS SELECT * FROM (%s) LIMIT 0"
                            .formatted(DistributedSelect.RESULTS, select.datanodeSql()));
            session.connection().prepareStatement(select.frontendSql().get()).close();
        }
        return true;
    }

    /// A sink for a query that [SelectedKeys#query] made.
    ///
    /// @param deadlineNanos after which it yields no more keys
    public SelectedKeys newKeys(Table table, long deadlineNanos) {
        return new SelectedKeys(database, table, deadlineNanos);
    }

    /// Fetches the relations of the plan's query.
    private FetchedRelations load(
            DuckSession session,
            SelectPlan plan,
            TableLookup tables,
            TableSource source,
            InformationSchemaSource virtual)
            throws InterruptedException {
        if (!plan.scans().isEmpty() || !plan.tql().isEmpty()) {
            session.run(() -> check(session, plan));
        } else if (!plan.virtual().isEmpty()) {
            // To bind the views of the catalog mostly takes longer than to fill them.
            session.run(() -> makeEmpty(session, plan));
        }
        for (var scan : plan.virtual()) {
            var rows = InformationSchemaRows.rows(scan.table(), scan.choice(), tables, virtual);
            VirtualLoad.fill(session, scan, rows);
        }
        var relations = new FetchedRelations(session, passes);
        for (var scan : plan.scans()) {
            load(session, scan, source, relations);
        }
        for (var scan : plan.tql()) {
            try (var chunks = source.rows(scan.source())) {
                add(session, scan.relation(), chunks);
            }
        }
        return relations;
    }

    /// Passes a part of a result on that a datanode has computed.
    ///
    /// @param arrow one Arrow IPC stream
    /// @param rowCount 0 for the first part, which only names the columns
    public void pass(byte[] arrow, long rowCount, RowSink sink) {
        if (rowCount == 0) {
            read(arrow, rows -> sink.begin(rows.getSchema()), (_, _) -> {});
        } else {
            read(arrow, _ -> {}, (rows, _) -> sink.add(rows));
        }
    }

    public CutExecutor cuts() {
        return new CutExecutor(database, passes, rests);
    }

    /// Where the rows of queries are kept.
    public BufferAllocator allocator() {
        return database.allocator();
    }

    /// Reads a part of a result.
    ///
    /// @param columns gets the columns, without rows
    /// @param rows gets the rows, which stay the caller's, with the dictionaries of their codes
    public void read(
            byte[] arrow,
            Consumer<VectorSchemaRoot> columns,
            BiConsumer<VectorSchemaRoot, DictionaryProvider> rows) {
        try (var reader =
                new ArrowStreamReader(new ByteArrayInputStream(arrow), database.allocator())) {
            var root = reader.getVectorSchemaRoot();
            columns.accept(root);
            while (reader.loadNextBatch()) {
                rows.accept(root, reader);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("a datanode sent malformed rows", e);
        }
    }

    /// Passes the rows of a result on that Terrane has computed itself.
    public void pass(QueryResult result, RowSink sink) {
        try (var rows = ResultVectors.of(result, database.allocator())) {
            sink.begin(rows.getSchema());
            sink.add(rows);
        }
        sink.flush();
    }

    /// Finds the mistake in a query that a datanode has refused. The datanode knows only the
    /// columns that the query names, so its message cannot suggest others.
    ///
    /// @throws TerraneException.Rejected if the query cannot be bound to its tables
    public void findMistake(SelectPlan plan, Duration atMost) throws InterruptedException {
        try (var session = database.session(database.clock().nanosAfter(atMost))) {
            session.run(() -> check(session, plan));
        }
    }

    /// DuckDB's plan of a statement, as text. It is made without any rows, so its numbers of rows
    /// are wrong.
    public String explain(SelectPlan plan, Duration atMost) throws InterruptedException {
        try (var session = database.session(database.clock().nanosAfter(atMost))) {
            return session.run(() -> {
                makeEmpty(session, plan);
                try (var statement = session.statement();
                        var rows = statement.executeQuery("EXPLAIN " + plan.sql())) {
                    return rows.next() ? rows.getString(2) : "";
                }
            });
        }
    }

    /// Finds mistakes before anything is fetched: lets DuckDB bind the query to empty relations.
    private static boolean check(DuckSession session, SelectPlan plan) throws SQLException {
        makeEmpty(session, plan);
        try (var _ = session.connection().prepareStatement(plan.sql())) {
            // Bound; the columns that the query does not use are not made again.
            for (var scan : plan.scans()) {
                session.execute("DROP TABLE temp.main." + scan.relation());
            }
        }
        return true;
    }

    /// Within a step: makes every relation of a plan, empty and with all of its columns.
    public static boolean makeEmpty(DuckSession session, SelectPlan plan) throws SQLException {
        for (var scan : plan.scans()) {
            session.execute(
                    scan.table().schema().columns().stream()
                            .map(c -> definition(c.name(), c.type()))
                            .collect(columns(scan.relation())));
        }
        for (var scan : plan.tql()) {
            session.execute(
                    scan.source().columns().stream()
                            .map(c -> definition(c.name(), c.type()))
                            .collect(columns(scan.relation())));
        }
        for (var scan : plan.virtual()) {
            session.execute(
                    scan.table().columns().stream()
                            .map(c -> definition(c.name(), c.type()))
                            .collect(columns(scan.relation())));
        }
        return true;
    }

    private static java.util.stream.Collector<CharSequence, ?, String> columns(String relation) {
        return Collectors.joining(", ", "CREATE TEMP TABLE " + relation + " (", ")");
    }

    private static String definition(String name, terrane.core.table.ColumnType type) {
        return Quoting.name(name) + " " + type.duckType();
    }

    private static void load(
            DuckSession session, TableScan scan, TableSource source, FetchedRelations relations)
            throws InterruptedException {
        var items = new ArrayList<FetchedRows.Item>();
        for (int id : scan.spec().columnIds()) {
            var column = scan.table().schema().column(id).orElseThrow();
            items.add(new FetchedRows.Item(column.name(), column.type().duckType(), items.size()));
        }
        var rows = new FetchedRows(session, scan.relation(), items);
        long counted = 0;
        try (var chunks = source.scan(scan.table(), scan.spec())) {
            for (var chunk = chunks.next(); chunk.isPresent(); chunk = chunks.next()) {
                session.checkTime();
                counted += chunk.get().rowCount();
                if (!items.isEmpty() && chunk.get().rowCount() > 0) {
                    rows.add(chunk.get());
                }
            }
        }
        if (items.isEmpty()) {
            makeCounted(session, scan.relation(), counted);
        } else {
            relations.add(rows);
        }
    }

    /// Of a scan without columns only the number of rows matters.
    private static void makeCounted(DuckSession session, String relation, long rowCount)
            throws InterruptedException {
        session.run(() -> {
            session.execute(
                    "CREATE TEMP TABLE %s AS SELECT NULL::BOOLEAN AS \"\u00a0\" FROM range(%d)"
                            .formatted(relation, rowCount));
            return true;
        });
    }
}
