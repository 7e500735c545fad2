package terrane.datanode.warmup;

import static terrane.datanode.warmup.ImaginaryRegion.CLUSTER;
import static terrane.datanode.warmup.ImaginaryRegion.EPOCH;
import static terrane.datanode.warmup.ImaginaryRegion.ID;
import static terrane.datanode.warmup.ImaginaryRegion.NODE;
import static terrane.datanode.warmup.ImaginaryRegion.transfer;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TextFormat;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.datanode.HostPlatform;
import terrane.duckdb.DuckDatabase;
import terrane.engine.manifest.ManifestStore;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.RegionEngine.RegionSources;
import terrane.engine.storage.LocalObjectStore;
import terrane.query.result.RowText;
import terrane.query.sql.analyze.QueryCheck;
import terrane.wire.message.RegionRequest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/// Claims, writes to and queries an imaginary region when the datanode starts, so that the JVM
/// loads and compiles the code. Otherwise the first region that moves here, or the first of
/// sixty-four that a failover brings, would wait for that, and so would the first dashboard. Uses a
/// folder and memory of its own. One object for all datanodes of a process.
public final class JvmWarmUp {
    private static final System.Logger LOG = System.getLogger(JvmWarmUp.class.getName());

    /// The JVM's first compiler compiles a method after 200 calls.
    private static final int ROUNDS_MAX = 400;

    /// Class loading takes most of the time: 83 ms for the first claim, 3 ms for the fifth. All of
    /// them take a tenth of a second, mostly for the disk.
    private static final int CLAIMS_MAX = 30;

    /// On a machine that needs longer, the first write is slow for other reasons, too.
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /// As many as are asked at most; the first ones load the classes.
    private static final int QUERY_ROUNDS_MAX = 40;

    /// DuckDB takes some milliseconds for each statement.
    private static final int STATEMENTS_MAX = 3;

    /// How many rows each host has that is asked for.
    private static final int TICKS = 100;

    private static final long TICK_MILLIS = 10_000;
    private static final long DUCKDB_BYTES = 64L << 20;
    private static final Duration DUCKDB_TIMEOUT = Duration.ofSeconds(10);

    /// A typical batch, like that of the TSBS benchmark "cpu-only": 100 rows with ten tags, ten
    /// doubles and two integers.
    private static final int ROWS = 100;

    private static final int TIME = 1;
    private static final int HOST = 2;
    private static final int TAGS = 10;
    private static final int FIELD = HOST + TAGS;
    private static final int VALUES = 10;
    private static final int INTEGERS = 2;

    private static final TimeRange TIMES = new TimeRange(0, Duration.ofHours(1).toMillis());

    private final HostPlatform platform;
    private final Clock clock;
    private final Randomness randomness;
    private final ReentrantLock lock = new ReentrantLock();
    private boolean isDone; // guarded by the lock

    public JvmWarmUp(HostPlatform platform, Clock clock, Randomness randomness) {
        this.platform = platform;
        this.clock = clock;
        this.randomness = randomness;
    }

    /// Blocks for about two seconds at most. Does nothing if another datanode of this process has
    /// done it.
    ///
    /// @param scratch a folder that is created, and deleted at the end
    public void perform(Path scratch) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (!isDone) {
                long deadline = clock.nanosAfter(TIMEOUT);
                claims(scratch, deadline);
                writes(deadline);
                queries(scratch, clock.nanosAfter(TIMEOUT));
                isDone = true;
            }
        } catch (TerraneException e) {
            if (e.code() != ErrorCode.TIMED_OUT) {
                throw e;
            }
            isDone = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the machine is too busy to prepare for the first requests");
        } finally {
            lock.unlock();
        }
    }

    /// Asks what dashboards ask: rows in a file, unflushed rows, and DuckDB.
    private void queries(Path scratch, long deadline) throws InterruptedException {
        ask(
                scratch,
                (engine, flushed, unflushed) -> {
                    for (int i = 0; i < QUERY_ROUNDS_MAX && !clock.passed(deadline); i++) {
                        query(engine, flushed);
                        query(engine, unflushed);
                        if (i < STATEMENTS_MAX) {
                            runStatement(engine, flushed);
                        }
                    }
                });
    }

    /// Asks about one host so many times.
    ///
    /// @param scratch a folder that is created, and deleted at the end
    public void repeatSmallQueries(Path scratch, int rounds) throws InterruptedException {
        ask(
                scratch,
                (engine, flushed, unflushed) -> {
                    for (int i = 0; i < rounds; i++) {
                        queryOneHost(engine, flushed, i % ROWS);
                        queryOneHost(engine, unflushed, i % ROWS);
                    }
                });
    }

    /// Is called between the steps of a long warm-up.
    public interface Pause {
        void await() throws InterruptedException;
    }

    /// Runs ordinary statements, for some seconds of processor time.
    ///
    /// @param scratch a folder that is created, and deleted at the end
    public void repeatStatements(Path scratch, Pause pause) throws InterruptedException {
        withEngine(
                scratch,
                engine -> {
                    try (var hosts = new ImaginaryHosts(engine, scratch);
                            var database = DuckDatabase.open(duckSettings(scratch), clock)) {
                        new StatementWarmUp(engine, hosts.sources()).run(database, pause);
                    }
                });
    }

    /// As [#repeatStatements], for PromQL.
    public void repeatMetricQueries(Path scratch, Pause pause) throws InterruptedException {
        withEngine(scratch, engine -> MetricWarmUp.run(engine, scratch, pause));
    }

    private static DuckDatabase.Settings duckSettings(Path scratch) {
        return new DuckDatabase.Settings(
                DUCKDB_BYTES, 1, scratch, List.of(scratch), DUCKDB_TIMEOUT);
    }

    private interface Questions {
        void ask(RegionEngine engine, RegionSources flushed, RegionSources unflushed)
                throws InterruptedException;
    }

    private void ask(Path scratch, Questions questions) throws InterruptedException {
        withEngine(
                scratch,
                engine -> {
                    try (var region = new ImaginaryRegion(schema())) {
                        for (int tick = 1; tick <= TICKS; tick++) {
                            region.write(RowBatchCodec.encode(batch(tick * TICK_MILLIS), schema()));
                        }
                        var flushed = region.flushed(engine, scratch.resolve("rows"));
                        questions.ask(engine, flushed, region.unflushed());
                    }
                });
    }

    private interface EngineUser {
        void use(RegionEngine engine) throws InterruptedException;
    }

    private void withEngine(Path scratch, EngineUser user) throws InterruptedException {
        delete(scratch); // a killed process leaves its files

        try (var allocator = platform.allocator();
                var engine = platform.engine(duckSettings(scratch), allocator)) {
            user.use(engine);
        } finally {
            delete(scratch);
        }
    }

    private static void query(RegionEngine engine, RegionSources region)
            throws InterruptedException {
        var some = List.<Predicate>of(new Predicate.In(HOST, List.of(new Literal.Text("host_7"))));
        var most = List.of(new AggregateRequest.Aggregate(Function.MAX, FIELD));
        var sums = List.of(new AggregateRequest.Aggregate(Function.SUM, FIELD));
        var hour = Duration.ofHours(1).toMillis();
        var minute = Duration.ofMinutes(1).toMillis();
        for (var request :
                List.of(
                        new AggregateRequest(TIMES, some, minute, List.of(), most, 0),
                        new AggregateRequest(TIMES, List.of(), hour, List.of(HOST), sums, 0),
                        new AggregateRequest(TIMES, List.of(), minute, List.of(), most, 5))) {
            aggregate(engine, request, region);
        }
        var all = region.schema().columns().stream().map(Column::id).toList();
        var large = new Predicate.Compare(FIELD, Operator.GT, new Literal.Real(ROWS / 14.0));
        for (var request :
                List.of(
                        new RowRequest(rows(all, List.of(large)), new Selection.All()),
                        new RowRequest(rows(all, some), new Selection.ByTime(true)),
                        new RowRequest(rows(all, List.of()), new Selection.Last(List.of(HOST))))) {
            var sent = new RegionRequest.SelectRows(ID, EPOCH, NODE.incarnation(), request);
            var received = (RegionRequest.SelectRows) transfer(sent);
            receive(engine.rows(received.request(), region));
            writeText(engine, request, region);
        }
    }

    private static void queryOneHost(RegionEngine engine, RegionSources region, int host)
            throws InterruptedException {
        var one = new Predicate.In(HOST, List.of(new Literal.Text("host_" + host)));
        var times = new TimeRange(2 * TICK_MILLIS, (TICKS - 1) * TICK_MILLIS);
        var most = List.of(new AggregateRequest.Aggregate(Function.MAX, FIELD));
        long minute = Duration.ofMinutes(1).toMillis();
        aggregate(
                engine,
                new AggregateRequest(times, List.of(one), minute, List.of(), most, 0),
                region);
        var large = new Predicate.Compare(FIELD, Operator.GT, new Literal.Real(1));
        var rows = rows(List.of(TIME, HOST, FIELD), List.of(one, large));
        writeText(engine, new RowRequest(rows, new Selection.All()), region);
    }

    static void aggregate(RegionEngine engine, AggregateRequest request, RegionSources region)
            throws InterruptedException {
        var sent = new RegionRequest.Aggregate(ID, EPOCH, NODE.incarnation(), request);
        var received = (RegionRequest.Aggregate) transfer(sent);
        for (var groups : engine.aggregate(received.request(), region)) {
            transfer(new RegionRequest.ScanChunk(groups.size(), groups.toBytes()));
        }
    }

    static void writeText(RegionEngine engine, RowRequest request, RegionSources region)
            throws InterruptedException {
        try (var text =
                engine.text(request, region, columns -> new RowText(columns, TextFormat.JSON))) {
            var _ = text.next();
        }
    }

    private static ScanRequest rows(List<Integer> columns, List<Predicate> conditions) {
        return new ScanRequest(columns, TIMES, conditions, ScanRequest.NO_LIMIT);
    }

    private static void runStatement(RegionEngine engine, RegionSources region)
            throws InterruptedException {
        var columns = rows(List.of(TIME, HOST, FIELD), List.of());
        var relation = new RegionEngine.Relation("r", columns, List.of(region));
        var sql = "SELECT c2, median(c12) FROM temp.main.r GROUP BY c2";
        QueryCheck.check(sql, engine.parse(sql), Set.of("r"));
        receive(engine.query(sql, List.of(relation), true));
    }

    private static void receive(RegionEngine.Rows rows) throws InterruptedException {
        try (rows) {
            for (var part = rows.next(); part.isPresent(); part = rows.next()) {
                transfer(new RegionRequest.ScanChunk(part.get().rowCount(), part.get().arrow()));
            }
        }
    }

    private void claims(Path scratch, long deadline) throws InterruptedException {
        delete(scratch);
        try (var store = new LocalObjectStore(scratch, randomness)) {
            var objects = new RegionPaths(ID);
            var manifests = new ManifestStore(store, CLUSTER, objects, clock, randomness, TIMEOUT);
            for (int i = 1; i <= CLAIMS_MAX && !clock.passed(deadline); i++) {
                manifests.claim(
                        new Epoch(i), NODE.incarnation(), () -> ImaginaryRegion.manifest(schema()));
            }
        } finally {
            delete(scratch);
        }
    }

    private static void delete(Path folder) {
        if (!Files.exists(folder)) {
            return;
        }
        try (var all = Files.walk(folder)) {
            for (var each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete folder: " + folder, e);
        }
    }

    private void writes(long deadline) {
        byte[] batch = RowBatchCodec.encode(batch(0), schema());
        try (var region = new ImaginaryRegion(schema())) {
            for (int i = 1; i <= ROUNDS_MAX && !clock.passed(deadline); i++) {
                region.write(batch);
            }
            var _ = region.unflushed();
        }
    }

    /// A row of each host.
    private static RowBatch batch(long millis) {
        var columns = new ArrayList<ColumnValues>();
        int id = 1;
        var times = new long[ROWS];
        var values = new double[ROWS];
        var wholes = new long[ROWS];
        var codes = new int[ROWS];
        for (int row = 0; row < ROWS; row++) {
            times[row] = millis;
            wholes[row] = (row + 17 * millis / TICK_MILLIS) % ROWS;
            values[row] = wholes[row] / 7.0;
            codes[row] = row;
        }
        columns.add(
                new ColumnValues.Longs(
                        id++, ColumnType.TIMESTAMP_MILLISECOND, Optional.empty(), times));
        var names = new byte[ROWS][];
        for (int row = 0; row < ROWS; row++) {
            names[row] = ("host_" + row).getBytes(StandardCharsets.UTF_8);
        }
        for (int i = 0; i < TAGS; i++) {
            columns.add(
                    new ColumnValues.Bytes(
                            id++, ColumnType.STRING, Optional.empty(), names, codes));
        }
        for (int i = 0; i < VALUES; i++) {
            columns.add(
                    new ColumnValues.Doubles(id++, ColumnType.FLOAT64, Optional.empty(), values));
        }
        for (int i = 0; i < INTEGERS; i++) {
            columns.add(new ColumnValues.Longs(id++, ColumnType.INT64, Optional.empty(), wholes));
        }
        return new RowBatch(1, ROWS, columns);
    }

    private static TableSchema schema() {
        var columns = new ArrayList<Column>();
        for (var values : batch(0).columns()) {
            int id = values.columnId();
            var semantic =
                    id == TIME
                            ? Column.Semantic.TIMESTAMP
                            : values.type() == ColumnType.STRING
                                    ? Column.Semantic.TAG
                                    : Column.Semantic.FIELD;
            columns.add(new Column(id, "c" + id, values.type(), semantic, id > TIME));
        }
        return new TableSchema(1, columns, MergeMode.LAST_ROW);
    }
}
