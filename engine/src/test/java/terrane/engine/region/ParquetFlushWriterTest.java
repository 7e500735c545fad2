package terrane.engine.region;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.engine.memtable.Memtable;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// Checks the content of a file with DuckDB: its order, that it has no duplicates, and its
/// statistics. `RegionScannerTest` scans files.
class ParquetFlushWriterTest {
    private static final int RECORDS = 10;
    private static final int TIMES = 30_000;
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(1, "h", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(
                                    2,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false)),
                    MergeMode.LAST_ROW);

    @TempDir Path folder;

    private static RowBatch batch(SplittableRandom random) {
        int rows = 40_000;
        byte[][] hosts = new byte[100][];
        Arrays.setAll(hosts, i -> ("host" + i).getBytes(StandardCharsets.UTF_8));
        int[] codes = random.ints(rows, 0, hosts.length).toArray();
        long[] times = random.longs(rows, 0, TIMES).toArray();
        times[0] = 0;
        times[1] = TIMES - 1;
        var none = Optional.<long[]>empty();
        return new RowBatch(
                1,
                rows,
                List.of(
                        new ColumnValues.Bytes(1, ColumnType.STRING, none, hosts, codes),
                        new ColumnValues.Longs(2, SCHEMA.timeIndex().type(), none, times)));
    }

    @Test
    void fileIsSortedAndWithoutDuplicates() throws Exception {
        var target = folder.resolve("f.parquet");
        var settings =
                new DuckDatabase.Settings(
                        256L << 20,
                        2,
                        folder.resolve("spill"),
                        List.of(folder),
                        Duration.ofMinutes(1));
        try (var duck = DuckDatabase.open(settings, new SystemClock())) {
            var memtable = new Memtable(SCHEMA);
            var random = new SplittableRandom(7);
            for (int offset = 5; offset < 5 + RECORDS; offset++) {
                memtable.append(
                        new WalOffset(offset),
                        PackedBatch.read(RowBatchCodec.encode(batch(random), SCHEMA)));
            }
            var snapshot = memtable.snapshot();

            var file =
                    new ParquetFlushWriter().write(snapshot, SCHEMA, List.of(), target).getFirst();
            assertThat(file.rowCount()).isEqualTo(number(duck, distinct(target)));
            assertThat(file.rowCount()).isLessThan(snapshot.rowCount());
            assertThat(number(duck, outOfOrder(target))).isZero();
            assertThat(file.minTime()).isZero();
            assertThat(file.maxTime()).isEqualTo(TIMES - 1);
            assertThat(file.firstOffset()).isEqualTo(new WalOffset(5));
            assertThat(file.lastOffset()).isEqualTo(new WalOffset(5 + RECORDS - 1));
            assertThat(file.sizeBytes()).isEqualTo(Files.size(target));
        }
    }

    @ParameterizedTest
    @CsvSource({"LAST_ROW,false", "LAST_ROW,true", "LAST_NON_NULL,true", "APPEND,true"})
    void slicesGiveTheSameFiles(MergeMode mode, boolean hasLateRows) throws Exception {
        var columns = new ArrayList<>(SCHEMA.columns());
        columns.add(new Column(3, "v", ColumnType.FLOAT64, Column.Semantic.FIELD, true));
        var schema = new TableSchema(1, columns, mode);
        var memtable = new Memtable(schema);
        var random = new SplittableRandom(3);
        for (int offset = 0; offset < 60; offset++) {
            long time =
                    (hasLateRows ? random.nextInt(20) : offset / 3) * 900_000L
                            + (hasLateRows ? 0 : offset);
            boolean isDelete = hasLateRows && mode != MergeMode.APPEND && offset % 7 == 6;
            var rows = someHosts(random, time, isDelete);
            byte[] bytes =
                    isDelete
                            ? RowBatchCodec.encodeDelete(rows, schema)
                            : RowBatchCodec.encode(rows, schema);
            memtable.append(new WalOffset(offset), PackedBatch.read(bytes));
        }
        assertThat(memtable.snapshot().isUnique()).isNotEqualTo(hasLateRows);
        var older = List.of(new TimeRange(0, 8_000_000));
        try (var atOnce = new ParquetFlushWriter();
                var inSlices = new ParquetFlushWriter(1_000)) {
            var whole = atOnce.write(memtable.snapshot(), schema, older, folder.resolve("whole"));
            var sliced =
                    inSlices.write(memtable.snapshot(), schema, older, folder.resolve("sliced"));
            assertThat(sliced).hasSize(3).hasSameSizeAs(whole);
            for (int i = 0; i < whole.size(); i++) {
                assertThat(sliced.get(i).path()).hasSameBinaryContentAs(whole.get(i).path());
            }
        }
    }

    private static RowBatch someHosts(SplittableRandom random, long time, boolean isDelete) {
        var builder = new RowBatchBuilder(1);
        for (int host : random.ints(30, 0, 50).distinct().toArray()) {
            builder.addRow();
            builder.column(1, ColumnType.STRING).put("host" + host);
            builder.column(2, ColumnType.TIMESTAMP_MILLISECOND).put(time);
            if (!isDelete && random.nextInt(5) > 0) {
                builder.column(3, ColumnType.FLOAT64).put(random.nextDouble());
            }
        }
        return builder.build();
    }

    private static String distinct(Path file) {
        return "SELECT count(DISTINCT (c1, c2)) FROM read_parquet('%s')".formatted(file);
    }

    /// How many rows do not lie strictly behind the row before.
    private static String outOfOrder(Path file) {
        return """
        SELECT count(*) FROM (SELECT c1, c2, lag(c1) OVER w AS p1, lag(c2) OVER w AS p2
        FROM read_parquet('%s', file_row_number = true) WINDOW w AS (ORDER BY file_row_number))
        WHERE p1 IS NOT NULL AND (c1, c2) <= (p1, p2)\
        """
                .formatted(file);
    }

    private static long number(DuckDatabase duck, String sql) throws InterruptedException {
        try (var session = duck.session()) {
            return session.run(() -> {
                try (var statement = session.statement();
                        var result = statement.executeQuery(sql)) {
                    result.next();
                    return result.getLong(1);
                }
            });
        }
    }
}
