package terrane.datanode.warmup;

import terrane.core.TableId;
import terrane.core.partition.PartitionRule;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.RegionEngine.RegionSources;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// An imaginary table with hours of measurements, in files and in memory. The JVM compiles only the
/// branches that it has seen taken, so the rows vary as real ones do: values rise and fall, some
/// stay the same for long, and the sources overlap in time.
final class ImaginaryHosts implements AutoCloseable {
    static final Table TABLE =
            new Table(
                    new TableId(0),
                    TableName.of("t"),
                    schema(),
                    PartitionRule.SINGLE,
                    new TreeMap<>());

    static final int HOSTS = 96;

    private static final int ZONES = 5;
    private static final long TICK_NANOS = Duration.ofSeconds(10).toNanos();

    /// Lets times have as many digits as real ones.
    private static final long START_NANOS = Duration.ofDays(20_000).toNanos();

    /// Of a record, which has every other host.
    private static final int TICKS = 50;

    /// Where two flushes end, and then the memtable. After an odd number of records, half of the
    /// hosts are ahead.
    private static final int[] END_RECORDS = {41, 85, 112};

    private final ImaginaryRegion unflushed;
    private final RegionSources sources;

    /// @param scratch a folder for its files
    ImaginaryHosts(RegionEngine engine, Path scratch) throws InterruptedException {
        try (var first = region(0, END_RECORDS[0]);
                var second = region(END_RECORDS[0], END_RECORDS[1])) {
            var files = new ArrayList<>(first.flushed(engine, scratch.resolve("first")).files());
            files.addAll(second.flushed(engine, scratch.resolve("second")).files());
            unflushed = region(END_RECORDS[1], END_RECORDS[2]);
            sources = new RegionSources(TABLE.schema(), files, unflushed.unflushed().memtables());
        }
    }

    RegionSources sources() {
        return sources;
    }

    private static TableSchema schema() {
        var time = ColumnType.TIMESTAMP_NANOSECOND;
        return new TableSchema(
                1,
                List.of(
                        new Column(1, "ts", time, Column.Semantic.TIMESTAMP, false),
                        new Column(2, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                        new Column(3, "dc", ColumnType.STRING, Column.Semantic.TAG, true),
                        new Column(4, "busy", ColumnType.INT64, Column.Semantic.FIELD, true),
                        new Column(5, "idle", ColumnType.INT64, Column.Semantic.FIELD, true),
                        new Column(6, "bytes", ColumnType.INT64, Column.Semantic.FIELD, true),
                        new Column(7, "heat", ColumnType.FLOAT64, Column.Semantic.FIELD, true)),
                MergeMode.LAST_ROW);
    }

    private static ImaginaryRegion region(int firstRecord, int endRecord) {
        var region = new ImaginaryRegion(TABLE.schema());
        for (int record = firstRecord; record < endRecord; record++) {
            region.write(RowBatchCodec.encode(batch(record), TABLE.schema()));
        }
        return region;
    }

    private static RowBatch batch(int record) {
        int count = TICKS * HOSTS / 2;
        int[] hosts = new int[count];
        int[] zones = new int[count];
        long[] times = new long[count];
        long[] busy = new long[count];
        long[] idle = new long[count];
        long[] bytes = new long[count];
        double[] heat = new double[count];
        for (int row = 0; row < count; row++) {
            int host = 2 * (row % (HOSTS / 2)) + record % 2;
            int tick = record / 2 * TICKS + row / (HOSTS / 2);
            hosts[row] = host;
            zones[row] = host % ZONES;
            times[row] = START_NANOS + tick * TICK_NANOS;
            busy[row] = percent(host, tick);
            idle[row] = percent(3 * host + 1, tick);
            bytes[row] = 1_000L * host * tick + busy[row];
            heat[row] = percent(5 * host + 2, tick) / 4.0;
        }
        var none = Optional.<long[]>empty();
        return new RowBatch(
                1,
                count,
                List.of(
                        new ColumnValues.Longs(1, ColumnType.TIMESTAMP_NANOSECOND, none, times),
                        new ColumnValues.Bytes(
                                2, ColumnType.STRING, none, names("host_", HOSTS), hosts),
                        new ColumnValues.Bytes(
                                3, ColumnType.STRING, none, names("dc_", ZONES), zones),
                        new ColumnValues.Longs(4, ColumnType.INT64, none, busy),
                        new ColumnValues.Longs(5, ColumnType.INT64, none, idle),
                        new ColumnValues.Longs(6, ColumnType.INT64, none, bytes),
                        new ColumnValues.Doubles(7, ColumnType.FLOAT64, none, heat)));
    }

    /// A wave with some noise, which is cut off at 0 and 100. Each host has its own pace.
    private static long percent(int host, int tick) {
        int phase = (tick * (host % 8) / 16 + 37 * host) % 280;
        return Math.clamp(Math.abs(phase - 140) - 20 + (tick * tick + host) % 5, 0, 100);
    }

    private static byte[][] names(String prefix, int count) {
        byte[][] names = new byte[count][];
        Arrays.setAll(names, i -> (prefix + i).getBytes(StandardCharsets.UTF_8));
        return names;
    }

    @Override
    public void close() {
        unflushed.close();
    }
}
