package terrane.sim.cluster;

import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionRule;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.sim.history.Row;
import terrane.sim.world.SimClock;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The two tables of most scenarios: one keeps all rows for some hours, the other only the last row
/// of each key. Each has two regions, split by host.
public final class TestTables {
    public static final String LOG = "log";
    public static final String GAUGE = "gauge";

    /// A table that is created and dropped again and again. In histories a number follows its name.
    static final String RECREATED = "remade";

    private static final String NUMBER = "#";

    static final Map<String, MergeMode> MERGE_MODES =
            new TreeMap<>(Map.of(LOG, MergeMode.APPEND, GAUGE, MergeMode.LAST_ROW));

    /// Number of different times in the gauge table's rows of one host.
    static final int SLOTS = 2;

    private static final String TTL = "23h";

    /// The times of rows that do not expire during a run: they have 25 minutes. The wall clocks of
    /// simulated processes are up to 19 minutes fast.
    private static final long RECENT_MILLIS =
            SimClock.EPOCH.minus(Duration.ofHours(22).plusMinutes(35)).toEpochMilli();

    /// The times of rows that have expired when they are written: some are in a file with recent
    /// ones, and some in a file that can be dropped.
    private static final List<Long> EXPIRED_MILLIS =
            List.of(
                    RECENT_MILLIS - Duration.ofMinutes(30).toMillis(),
                    RECENT_MILLIS - Duration.ofDays(1).toMillis());

    /// Writers have lower numbers.
    private static final int WRITERS_MAX = 24;

    static final int HOST = 1;
    private static final int TIME = 2;
    private static final int SERIAL = 3;
    private static final String SPLIT_HOST = "h5";

    private TestTables() {}

    /// @param followers number of followers of each region
    static List<FrontendRequest.CreateTable> ddl(int followers) {
        var options = new TreeMap<String, String>();
        if (followers > 0) {
            options.put("followers", Integer.toString(followers));
        }
        var logOptions = new TreeMap<>(options);
        logOptions.put(TableSchema.TTL, TTL);
        return List.of(
                create(LOG, MergeMode.APPEND, logOptions),
                create(GAUGE, MergeMode.LAST_ROW, options));
    }

    static FrontendRequest.CreateTable recreated() {
        return create(RECREATED, MergeMode.APPEND, new TreeMap<>());
    }

    /// Returns one of several tables that are alike, apart from their names.
    static FrontendRequest.CreateTable busy(String name) {
        return create(name, MergeMode.APPEND, new TreeMap<>());
    }

    static FrontendRequest.AlterTable oneMoreColumn() {
        var column = new Column(1, "more", ColumnType.INT64, Column.Semantic.FIELD, true);
        var added = new TableAlteration.AddColumn(column, Optional.empty(), true);
        return new FrontendRequest.AlterTable(TableName.of(RECREATED), List.of(added));
    }

    static FrontendRequest.DropTable dropRecreated() {
        return new FrontendRequest.DropTable(TableName.of(RECREATED), true, true);
    }

    static String recreated(long number) {
        return RECREATED + NUMBER + number;
    }

    /// Returns the SQL name of a table of the history.
    static TableName name(String table) {
        return TableName.of(table.split(NUMBER, -1)[0]);
    }

    private static boolean keepsAll(String table) {
        return !table.equals(GAUGE);
    }

    private static FrontendRequest.CreateTable create(
            String table, MergeMode mode, SortedMap<String, String> options) {
        var schema =
                new TableSchema(
                        1,
                        List.of(
                                new Column(
                                        HOST, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                                new Column(
                                        TIME,
                                        "ts",
                                        ColumnType.TIMESTAMP_MILLISECOND,
                                        Column.Semantic.TIMESTAMP,
                                        false),
                                new Column(
                                        SERIAL,
                                        "serial",
                                        ColumnType.INT64,
                                        Column.Semantic.FIELD,
                                        true)),
                        mode);
        var middle = new Literal.Text(SPLIT_HOST);
        var rule =
                new PartitionRule(
                        List.of("host"),
                        List.of(
                                new PartitionExpr.Comparison(
                                        "host", PartitionExpr.Operator.LT, middle),
                                new PartitionExpr.Comparison(
                                        "host", PartitionExpr.Operator.GT_EQ, middle)));
        return new FrontendRequest.CreateTable(TableName.of(table), schema, rule, options, true);
    }

    /// Returns the two hosts that only this writer writes, one in each region.
    static List<String> hosts(int writer) {
        return List.of("h1-" + writer, "h8-" + writer);
    }

    static Row row(String table, String host, long serial) {
        return new Row(table, keepsAll(table) ? host : host + "|" + serial % SLOTS, serial);
    }

    /// Returns every key of a table, for a TRUNCATE.
    static List<Row> allKeys(String table, long serial) {
        return IntStream.range(0, WRITERS_MAX)
                .mapToObj(TestTables::hosts)
                .flatMap(List::stream)
                .flatMap(host ->
                        keepsAll(table)
                                ? Stream.of(host)
                                : IntStream.range(0, SLOTS).mapToObj(slot -> host + "|" + slot))
                .map(key -> new Row(table, key, serial))
                .toList();
    }

    static RowBatch batch(List<Row> rows) {
        return batch(rows, RECENT_MILLIS);
    }

    /// Returns rows that no client may see.
    static RowBatch expired(List<Row> rows) {
        int index = (int) (rows.getFirst().serial() / 2 % EXPIRED_MILLIS.size());
        return batch(rows, EXPIRED_MILLIS.get(index));
    }

    /// Returns whether the table has dropped these rows, or may.
    static boolean isExpired(RowBatch batch) {
        var times = (ColumnValues.Longs) batch.column(TIME).orElseThrow();
        return Arrays.stream(times.values()).allMatch(time -> time < RECENT_MILLIS);
    }

    private static RowBatch batch(List<Row> rows, long fromMillis) {
        var builder = new RowBatchBuilder(1);
        var host = builder.column(HOST, ColumnType.STRING);
        var time = builder.column(TIME, ColumnType.TIMESTAMP_MILLISECOND);
        var serial = builder.column(SERIAL, ColumnType.INT64);
        for (var row : rows) {
            builder.addRow();
            host.put(row.key().split("\\|", -1)[0]);
            time.put(keepsAll(row.table()) ? fromMillis + row.serial() : row.serial() % SLOTS);
            serial.put(row.serial());
        }
        return builder.build();
    }

    /// The tags and times of the rows, which a delete names.
    static RowBatch keys(List<Row> rows) {
        var batch = batch(rows);
        var columns =
                batch.columns().stream().filter(column -> column.columnId() != SERIAL).toList();
        return new RowBatch(batch.schemaVersion(), batch.rowCount(), columns);
    }

    static ScanRequest scanAll() {
        return new ScanRequest(
                List.of(HOST, TIME, SERIAL), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
    }

    /// A row as a scan of [#scanAll] returns it.
    static Row parsed(String table, List<Optional<String>> values) {
        var host = values.get(0).orElseThrow();
        long serial = Long.parseLong(values.get(2).orElseThrow());
        return row(table, host, serial);
    }
}
