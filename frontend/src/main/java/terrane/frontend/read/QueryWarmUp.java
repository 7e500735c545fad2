package terrane.frontend.read;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.partition.PartitionRule;
import terrane.core.scan.AggregateGroups;
import terrane.core.scan.GroupKey;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.duckdb.DuckDatabase;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.AggregateQuery;
import terrane.query.plan.TableLookup;
import terrane.query.result.DiscardedJson;
import terrane.query.result.QueryResult;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.result.ResultVectors;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.parse.StatementParser;
import terrane.query.sql.simple.QueryScope;
import terrane.query.sql.simple.SimpleSelectParser;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Reads the statements of dashboards and writes results when the frontend starts, so that the JVM
/// loads and compiles the code. Otherwise the first dashboard would wait for that. The table does
/// not exist, and no datanode is asked.
public final class QueryWarmUp {
    private static final System.Logger LOG = System.getLogger(QueryWarmUp.class.getName());
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final int ROUNDS_MAX = 50;

    /// DuckDB's parser takes a millisecond for each.
    private static final int PLANS_MAX = 3;

    /// A dashboard of all hosts.
    private static final int HOSTS = 1_000;

    private static final int FIELDS = 10;

    private static final String BY_MINUTE =
            "SELECT date_trunc('minute', ts) AS minute, max(f0) AS most FROM warm_up WHERE host IN"
                    + " ('host_1') AND ts >= TIMESTAMP '2026-01-01 00:00:00' AND ts < TIMESTAMP"
                    + " '2026-01-01 01:00:00' GROUP BY minute ORDER BY minute";
    private static final String BY_HOST =
            "SELECT date_trunc('hour', ts) AS hour, host, avg(f0) AS mean FROM warm_up"
                    + " GROUP BY hour, host ORDER BY hour, host";
    private static final List<String> ROWS =
            List.of(
                    "SELECT * FROM warm_up WHERE f0 > 90 AND host = 'host_1'",
                    "SELECT DISTINCT ON (host) * FROM warm_up ORDER BY host, ts DESC");
    private static final String OTHER = "SELECT host, median(f0) FROM warm_up GROUP BY host";

    private static final Table TABLE = table();

    private static final TableLookup TABLES = TableLookup.of(List.of(TABLE));

    private QueryWarmUp() {}

    private static Table table() {
        var columns = new ArrayList<Column>();
        columns.add(new Column(1, "host", ColumnType.STRING, Column.Semantic.TAG, true));
        var time = ColumnType.TIMESTAMP_MILLISECOND;
        columns.add(new Column(2, "ts", time, Column.Semantic.TIMESTAMP, false));
        for (int i = 0; i < FIELDS; i++) {
            columns.add(new Column(3 + i, "f" + i, ColumnType.INT64, Column.Semantic.FIELD, true));
        }
        return new Table(
                new TableId(0),
                TableName.of("warm_up"),
                new TableSchema(1, columns, MergeMode.LAST_ROW),
                PartitionRule.SINGLE,
                new TreeMap<>());
    }

    /// Blocks for half a second, and for some plans of DuckDB.
    public static void perform(DuckDatabase database, Clock clock) throws InterruptedException {
        long deadline = clock.nanosAfter(TIMEOUT);
        var executor = new SelectExecutor(database);
        var planner = new SelectPlanner(database);
        byte[] rows = rows(executor);
        byte[] oneHost = groups(1).toBytes();
        byte[] allHosts = groups(HOSTS).toBytes();
        for (int i = 0; i < ROUNDS_MAX && !clock.passed(deadline); i++) {
            passGroups(BY_MINUTE, oneHost, executor.allocator());
            passGroups(BY_HOST, allHosts, executor.allocator());
            for (var sql : ROWS) {
                var _ = SimpleSelectParser.parse(sql, QueryScope.of(TABLES::table));
                var json = new DiscardedJson();
                executor.read(rows, root -> json.begin(root.getSchema()), json::add);
                json.end();
            }
        }
        // Last, because the first plan takes as long as many of these rounds.
        try {
            for (int i = 0; i < PLANS_MAX; i++) {
                planner.plan(OTHER, "public", TABLES);
            }
        } catch (TerraneException e) {
            if (e.code() != ErrorCode.TIMED_OUT) {
                throw e;
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the machine is too busy to prepare for the first queries");
        }
    }

    /// Reads statements about one host, and writes a small result, so many times.
    public static void repeatSmallQueries(int rounds) {
        byte[] oneHost = groups(1).toBytes();
        try (var allocator = new RootAllocator()) {
            for (int i = 0; i < rounds && !Thread.currentThread().isInterrupted(); i++) {
                var _ = StatementParser.parse(BY_MINUTE);
                passGroups(BY_MINUTE, oneHost, allocator);
                var _ =
                        SimpleSelectParser.parse(
                                ROWS.get(i % ROWS.size()), QueryScope.of(TABLES::table));
            }
        }
    }

    private static void passGroups(String sql, byte[] groups, BufferAllocator allocator) {
        var query =
                (AggregateQuery)
                        SimpleSelectParser.parse(sql, QueryScope.of(TABLES::table))
                                .query()
                                .orElseThrow();
        var json = new DiscardedJson();
        new AggregateRows(query, List.of(List.of(AggregateGroups.of(groups))))
                .pass(allocator, json);
        json.end();
    }

    /// What a region replies: a group for each host, with one aggregate.
    private static AggregateGroups groups(int hosts) {
        byte[][] tags = new byte[hosts][];
        long[] counts = new long[hosts];
        long[] values = new long[hosts];
        for (int i = 0; i < hosts; i++) {
            var key = new ByteWriter();
            GroupKey.add(key, ("host_" + i).getBytes(StandardCharsets.UTF_8));
            tags[i] = hosts == 1 ? new byte[0] : key.toBytes();
            counts[i] = 3;
            values[i] = i;
        }
        return new AggregateGroups(
                new long[hosts], tags, new long[][] {counts}, new long[][] {values});
    }

    /// A row of each host, as a region sends them.
    private static byte[] rows(SelectExecutor executor) {
        var columns =
                TABLE.schema().columns().stream()
                        .map(column -> new ResultColumn(column.name(), column.type().label()))
                        .toList();
        var cells = new ArrayList<List<@Nullable Object>>();
        for (long host = 0; host < HOSTS; host++) {
            var row = new ArrayList<@Nullable Object>();
            row.add("host_" + host);
            while (row.size() < columns.size()) {
                row.add(host);
            }
            cells.add(row);
        }
        var out = new ByteArrayOutputStream();
        try (var root = ResultVectors.of(new QueryResult(columns, cells), executor.allocator());
                var writer =
                        new ArrowStreamWriter(
                                root, new MapDictionaryProvider(), Channels.newChannel(out))) {
            writer.writeBatch();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
