package terrane.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// Tests which batches a memtable accepts, what a snapshot contains, and when memory is freed.
/// `RegionScannerTest` reads values of every type back.
class MemtableTest {
    private static final TableSchema SCHEMA =
            new TableSchema(
                    3,
                    List.of(
                            column(1, ColumnType.STRING, Column.Semantic.TAG),
                            column(2, ColumnType.TIMESTAMP_MILLISECOND, Column.Semantic.TIMESTAMP),
                            column(3, ColumnType.UINT8, Column.Semantic.FIELD),
                            column(4, ColumnType.FLOAT64, Column.Semantic.FIELD)),
                    MergeMode.LAST_ROW);

    private static Column column(int id, ColumnType type, Column.Semantic semantic) {
        return new Column(id, "c" + id, type, semantic, semantic != Column.Semantic.TIMESTAMP);
    }

    private static ColumnValues times(long... values) {
        return longs(2, ColumnType.TIMESTAMP_MILLISECOND, values);
    }

    private static ColumnValues.Longs longs(int id, ColumnType type, long... values) {
        return new ColumnValues.Longs(id, type, Optional.empty(), values);
    }

    private static ColumnValues hosts(byte[]... values) {
        int[] codes = new int[values.length];
        Arrays.setAll(codes, i -> i);
        return new ColumnValues.Bytes(1, ColumnType.STRING, Optional.empty(), values, codes);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static PackedBatch batch(int rows, ColumnValues... columns) {
        return PackedBatch.read(
                RowBatchCodec.encode(new RowBatch(3, rows, List.of(columns)), SCHEMA));
    }

    /// As many rows as its offset says, each with a host that names offset and row.
    private static PackedBatch labelled(long offset, int rows) {
        byte[][] hosts = new byte[rows][];
        Arrays.setAll(hosts, row -> utf8(label(offset, row)));
        long[] times = new long[rows];
        Arrays.fill(times, offset);
        return batch(rows, hosts(hosts), times(times));
    }

    private static String label(long offset, int row) {
        return "h".repeat((int) (offset % 40)) + offset + "/" + row;
    }

    private void assertRejected(ErrorCode code, PackedBatch batch) {
        assertThatThrownBy(() -> Memtable.check(batch, SCHEMA))
                .isInstanceOfSatisfying(
                        TerraneException.Rejected.class,
                        e -> assertThat(e.code()).as(e.text()).isEqualTo(code));
    }

    @Test
    void validBatchIsAccepted() {
        Memtable.check(
                batch(1, hosts(utf8("ä")), times(5), longs(3, ColumnType.UINT8, 255)), SCHEMA);
        Memtable.check(batch(0, times()), SCHEMA);
    }

    @Test
    void invalidBatchIsRejected() {
        assertRejected(
                ErrorCode.COLUMN_NOT_FOUND, batch(1, times(1), longs(9, ColumnType.INT8, 1)));
        assertRejected(ErrorCode.TYPE_MISMATCH, batch(1, times(1), longs(3, ColumnType.INT8, 1)));
        assertRejected(ErrorCode.TYPE_MISMATCH, batch(1, times(Long.MAX_VALUE)));
        assertRejected(
                ErrorCode.TYPE_MISMATCH, batch(1, times(1), longs(3, ColumnType.UINT8, 256)));
        assertRejected(
                ErrorCode.TYPE_MISMATCH, batch(1, times(1), hosts(new byte[] {(byte) 0xC3})));
    }

    /// Tags that were valid once are not checked again, so the schema must be the same.
    @Test
    void tagsAreCheckedAgainInAnotherSchema() {
        var columns = new ArrayList<>(SCHEMA.columns());
        columns.set(0, column(1, ColumnType.INT64, Column.Semantic.TAG));
        var other = new TableSchema(3, columns, MergeMode.LAST_ROW);
        var batch = batch(2, hosts(utf8("a"), utf8("b")), times(1, 2));
        for (int i = 0; i < 2; i++) {
            Memtable.check(batch, SCHEMA);
            assertThatThrownBy(() -> Memtable.check(batch, other))
                    .isInstanceOf(TerraneException.Rejected.class)
                    .hasMessageContaining("c1");
        }
    }

    @Test
    void deleteNamesOnlyKeysAndNeedsATableThatMergesRows() {
        Memtable.check(delete(times(1), hosts(utf8("a"))), SCHEMA);
        assertRejected(ErrorCode.INVALID_ARGUMENT, delete(times(1), longs(3, ColumnType.UINT8, 1)));
        var append = new TableSchema(3, SCHEMA.columns(), MergeMode.APPEND);
        assertThatThrownBy(() -> Memtable.check(delete(times(1)), append))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("append mode");
    }

    private static PackedBatch delete(ColumnValues... columns) {
        return PackedBatch.read(
                RowBatchCodec.encodeDelete(new RowBatch(3, 1, List.of(columns)), SCHEMA));
    }

    @Test
    void batchWithTooManyStringBytesIsRejected() {
        int rows = RowBatch.ROWS_MAX;
        var long1 = new byte[][] {new byte[2_000]};
        var hosts =
                new ColumnValues.Bytes(
                        1, ColumnType.STRING, Optional.empty(), long1, new int[rows]);
        assertRejected(ErrorCode.TOO_LARGE, batch(rows, times(new long[rows]), hosts));
    }

    /// The batches have more different tags than the table remembers as a whole.
    @Test
    void seriesKeepTheirNumbers() {
        var series = new SeriesTable(false);
        for (int round = 0; round < 4; round++) {
            for (int i = 0; i < 100; i++) {
                var hosts = hosts(utf8("h" + i), utf8("h" + (i + 1)));
                assertThat(series.numbers(batch(2, hosts, times(1, 2)))).containsExactly(i, i + 1);
            }
        }
        assertThat(series.count()).isEqualTo(101);
    }

    @Test
    void figuresDescribeTheRows() {
        var memtable = new Memtable(SCHEMA);
        assertThat(memtable.snapshot().times().isEmpty()).isTrue();
        assertThat(memtable.firstOffset()).isEmpty();
        memtable.append(new WalOffset(7), batch(2, times(30, 10)));
        memtable.append(new WalOffset(9), batch(1, times(20)));
        assertThat(memtable.rowCount()).isEqualTo(3);
        assertThat(memtable.snapshot().times()).isEqualTo(new TimeRange(10, 30));
        assertThat(memtable.firstOffset()).contains(new WalOffset(7));
        assertThat(memtable.snapshot().lastOffset()).contains(new WalOffset(9));
        assertThat(memtable.sizeBytes()).isPositive();
    }

    @Test
    void flushedRowsAreDropped() throws Exception {
        int records = 400;
        for (long floor = 0; floor <= records + 1; floor += 7) {
            var memtable = new Memtable(SCHEMA);
            for (long offset = 1; offset <= records; offset++) {
                memtable.append(new WalOffset(offset), labelled(offset, (int) (offset % 100)));
            }
            var before = memtable.snapshot();
            memtable.dropBelow(new WalOffset(floor));
            assertThat(offsets(before)).hasSize((int) before.rowCount());

            memtable.append(new WalOffset(records + 1), labelled(records + 1, 3));
            long first = floor;
            long expected =
                    LongStream.rangeClosed(1, records)
                                    .filter(offset -> offset >= first)
                                    .map(offset -> offset % 100)
                                    .sum()
                            + 3;
            assertThat(memtable.rowCount()).as("floor %d", floor).isEqualTo(expected);
            var snapshot = memtable.snapshot();
            assertThat(offsets(snapshot))
                    .hasSize((int) expected)
                    .allMatch(offset -> offset >= first);
            assertThat(snapshot.firstOffset())
                    .contains(new WalOffset(offsets(snapshot).getFirst()));
        }
    }

    /// A scan sorts and decodes the rows between two cuts at once.
    @ParameterizedTest
    @ValueSource(strings = {"in order", "in no order", "with an old row in each record"})
    void cutsDivideRowsEvenly(String order) {
        var random = new Random(1);
        var memtable = new Memtable(SCHEMA);
        var all = LongStream.builder();
        for (int record = 1; record <= 400; record++) {
            long[] times =
                    order.equals("in no order")
                            ? random.longs(100, 0, 40_000).toArray()
                            : LongStream.range(100L * record, 100L * record + 100).toArray();
            if (order.startsWith("with")) {
                times[0] = 0;
            }
            byte[][] hosts = new byte[times.length][];
            Arrays.setAll(hosts, row -> utf8("h" + row));
            memtable.append(new WalOffset(record), batch(100, hosts(hosts), times(times)));
            Arrays.stream(times).forEach(all);
        }

        var cuts = memtable.snapshot().cuts(TimeRange.ALL, 2_000);

        var rowsOfParts =
                all.build()
                        .mapToObj(time -> cuts.stream().filter(cut -> cut <= time).count())
                        .collect(Collectors.groupingBy(part -> part, Collectors.counting()));
        assertThat(rowsOfParts.values()).hasSizeBetween(15, 25).allMatch(rows -> rows < 4_000);
    }

    @Test
    void memoryOfDroppedRowsIsFreed() {
        var memtable = new Memtable(SCHEMA);
        for (long offset = 1; offset <= 50; offset++) {
            memtable.append(new WalOffset(offset), labelled(offset, 5_000));
        }
        long before = memtable.sizeBytes();
        memtable.dropBelow(new WalOffset(49));
        assertThat(memtable.sizeBytes()).isLessThan(before / 2);
        memtable.dropBelow(new WalOffset(51));
        assertThat(memtable.sizeBytes()).isZero();
        assertThat(memtable.firstOffset()).isEmpty();
        assertThat(memtable.snapshot().lastOffset()).isEmpty();
    }

    private static List<Long> offsets(MemtableSnapshot snapshot) {
        return snapshot.batches(TimeRange.ALL, _ -> true)
                .flatMap(record ->
                        Collections.nCopies(record.times().length, record.offset().value())
                                .stream())
                .toList();
    }

    @Test
    void snapshotSeesWholeRecordsWhileAppendsGoOn() throws Exception {
        int records = 3_000;
        var memtable = new Memtable(SCHEMA);
        try (var appender = Executors.newSingleThreadExecutor()) {
            var appended =
                    appender.submit(() -> {
                        for (long offset = 1; offset <= records; offset++) {
                            memtable.append(
                                    new WalOffset(offset), labelled(offset, (int) (offset % 100)));
                        }
                    });
            long rows;
            do {
                var snapshot = memtable.snapshot();
                rows = assertWhole(snapshot);

            } while (!appended.isDone());
            appended.get();
            var snapshot = memtable.snapshot();
            assertThat(assertWhole(snapshot)).isGreaterThanOrEqualTo(rows);
            assertThat(snapshot.rowCount()).isEqualTo(records / 100 * 4_950L);
        }
    }

    /// That all rows up to the last record are there, in order, with their own values.
    ///
    /// @return how many there are
    private static long assertWhole(MemtableSnapshot snapshot) {
        var host = StoredColumn.of(SCHEMA.tags().getFirst());
        long offset = 0;
        long count = 0;
        for (var record : snapshot.batches(TimeRange.ALL, _ -> true).toList()) {
            offset += (offset + 1) % 100 == 0 ? 2 : 1;
            var hosts = (ColumnValues.Bytes) record.column(host).orElseThrow();
            assertThat(record.offset().value()).isEqualTo(offset);
            assertThat(hosts.codes()).hasSize((int) (offset % 100));
            for (int row = 0; row < hosts.codes().length; row++, count++) {
                if (!Arrays.equals(
                        hosts.dictionary()[hosts.codes()[row]], utf8(label(offset, row)))) {
                    throw new AssertionError("row %d of record %d".formatted(row, offset));
                }
            }
        }
        assertThat(count).isEqualTo(snapshot.rowCount());
        return count;
    }

    @Test
    void aFirstRecordWithLateRowsLeavesNoEmptyPart() {
        var memtable = new Memtable(SCHEMA);
        var same =
                new ColumnValues.Bytes(
                        1,
                        ColumnType.STRING,
                        Optional.empty(),
                        new byte[][] {utf8("a")},
                        new int[2]);
        memtable.append(new WalOffset(1), batch(2, same, times(2, 1)));
        memtable.append(new WalOffset(2), batch(2, same, times(3, 4)));

        var parts = memtable.snapshots();
        assertThat(parts).extracting(MemtableSnapshot::rowCount).containsExactly(2L, 2L);
        assertThat(parts).extracting(MemtableSnapshot::isUnique).containsExactly(false, true);
        assertThat(parts).extracting(MemtableSnapshot::identity).doesNotHaveDuplicates();
    }
}
