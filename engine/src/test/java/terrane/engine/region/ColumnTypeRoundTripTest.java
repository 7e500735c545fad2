package terrane.engine.region;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnDefault;
import terrane.core.table.ColumnType;
import terrane.core.table.IntegerRange;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.engine.compaction.Compactor;
import terrane.engine.memtable.Memtable;
import terrane.engine.scan.RegionScanner;
import terrane.engine.scan.ScanResult;
import terrane.engine.scan.ScanRows;
import terrane.engine.series.FileCaches;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The smallest and the largest value of each type and null come back, from a memtable and from a
/// file.
class ColumnTypeRoundTripTest {
    private static final List<ColumnType> TYPES =
            Stream.concat(
                            ColumnType.plain().stream(),
                            Stream.of(
                                    ColumnType.decimal(18, 4),
                                    ColumnType.decimal(19, 19),
                                    ColumnType.decimal(38, 10)))
                    .toList();

    /// The rows: the least value, the greatest, null.
    private static final Optional<long[]> VALIDITY = Optional.of(new long[] {0b011});

    @TempDir Path folder;

    private static ColumnValues extremes(int id, ColumnType type) {
        return switch (type.physical()) {
            case LONG -> {
                // Times stop short of what DuckDB holds: see RowBatchValidator.
                long far =
                        switch (type.kind()) {
                            case DATE -> 2_000_000_000L;
                            case TIMESTAMP_SECOND -> 9_000_000_000_000L;
                            case TIMESTAMP_MILLISECOND -> 9_000_000_000_000_000L;
                            case TIMESTAMP_MICROSECOND -> 9_000_000_000_000_000_000L;
                            case TIMESTAMP_NANOSECOND -> 9_200_000_000_000_000_000L;
                            default -> 0;
                        };
                var range = far == 0 ? IntegerRange.of(type) : new IntegerRange(-far, far);
                long[] values = {range.lowest(), range.highest(), 0};
                yield new ColumnValues.Longs(id, type, VALIDITY, values);
            }
            case DOUBLE -> {
                double most = type == ColumnType.FLOAT32 ? Float.MAX_VALUE : Double.MAX_VALUE;
                double[] values = {Double.NEGATIVE_INFINITY, most, 0};
                yield new ColumnValues.Doubles(id, type, VALIDITY, values);
            }
            case BYTES -> {
                byte[][] values = {new byte[0], "\0Ω".getBytes(StandardCharsets.UTF_8)};
                if (type.isWideDecimal()) {
                    var most = BigInteger.TEN.pow(type.precision()).subtract(BigInteger.ONE);
                    values = new byte[][] {wide(most.negate()), wide(most)};
                }
                int[] codes = {0, 1, 0};
                yield new ColumnValues.Bytes(id, type, VALIDITY, values, codes);
            }
        };
    }

    private static byte[] wide(BigInteger value) {
        byte[] bytes = new byte[ColumnType.WIDE_DECIMAL_BYTES];
        byte[] shortest = value.toByteArray();
        Arrays.fill(bytes, (byte) (value.signum() >> 1));
        System.arraycopy(shortest, 0, bytes, bytes.length - shortest.length, shortest.length);
        return bytes;
    }

    private static TableSchema schema() {
        var columns = new ArrayList<Column>();
        columns.add(
                new Column(
                        1,
                        "ts",
                        ColumnType.TIMESTAMP_MILLISECOND,
                        Column.Semantic.TIMESTAMP,
                        false));
        for (var type : TYPES) {
            int id = columns.size() + 1;
            columns.add(new Column(id, type.label(), type, Column.Semantic.FIELD, true));
        }
        return new TableSchema(1, columns, MergeMode.LAST_ROW);
    }

    @Test
    void extremesAndNullsOfEveryTypeComeBack() throws Exception {
        var schema = schema();
        var columns = new ArrayList<ColumnValues>();
        var time = schema.timeIndex();
        columns.add(
                new ColumnValues.Longs(
                        time.id(), time.type(), Optional.empty(), new long[] {1, 2, 3}));
        schema.fields().forEach(field -> columns.add(extremes(field.id(), field.type())));
        var packed = PackedBatch.read(RowBatchCodec.encode(new RowBatch(1, 3, columns), schema));
        Memtable.check(packed, schema);
        var memtable = new Memtable(schema);
        memtable.append(new WalOffset(1), packed);

        var path = folder.resolve("f.parquet");
        FlushedFile file;
        try (var writer = new ParquetFlushWriter()) {
            file = writer.write(memtable.snapshot(), schema, List.of(), path).getFirst();
        }
        var spec =
                new ScanRequest(
                        schema.fields().stream().map(Column::id).toList(),
                        TimeRange.ALL,
                        List.of(),
                        ScanRequest.NO_LIMIT);
        var settings =
                new DuckDatabase.Settings(
                        256 << 20,
                        2,
                        folder.resolve("spill"),
                        List.of(folder),
                        Duration.ofMinutes(1));
        try (var allocator = new RootAllocator();
                var duck = DuckDatabase.open(settings, new SystemClock())) {
            var scanner = new RegionScanner(duck, allocator, new FileCaches());
            var memtables = List.of(memtable.snapshot());
            var files = List.of(new SourceFile(path, file.named("f.parquet")));
            for (var scan :
                    List.of(
                            scanner.scan(spec, schema, List.of(), memtables),
                            scanner.scan(spec, schema, files, List.of()))) {
                try (scan) {
                    var rows = ScanRows.of(scan.next().orElseThrow(), allocator);
                    for (int i = 0; i < TYPES.size(); i++) {
                        var values = columns.get(i + 1);
                        assertThat(rows.get(0).get(i))
                                .as("%s", values.type())
                                .isEqualTo(cell(values, 0));
                        assertThat(rows.get(1).get(i))
                                .as("%s", values.type())
                                .isEqualTo(cell(values, 1));
                        assertThat(rows.get(2).get(i)).as("%s", values.type()).isNull();
                    }
                }
            }
        }
    }

    @Test
    void rowsOlderThanAColumnHaveItsInitialValue() throws Exception {
        var time = schema().timeIndex();
        var before = new TableSchema(1, List.of(time), MergeMode.LAST_ROW);
        var times = new ColumnValues.Longs(1, time.type(), Optional.empty(), new long[] {7});
        var memtable = new Memtable(before);
        memtable.append(
                new WalOffset(1),
                PackedBatch.read(RowBatchCodec.encode(new RowBatch(1, 1, List.of(times)), before)));
        var schema = new TableSchema(2, withInitialValues(time), MergeMode.LAST_ROW);
        var old = folder.resolve("old.parquet");
        var flushed = folder.resolve("new.parquet");
        var compacted = folder.resolve("compacted.parquet");
        FlushedFile file;
        try (var writer = new ParquetFlushWriter()) {
            file = writer.write(memtable.snapshot(), before, List.of(), old).getFirst();
            assertThat(writer.write(memtable.snapshot(), schema, List.of(), flushed)).hasSize(1);
        }
        var merged = Compactor.merge(List.of(old), List.of(), schema, new WalOffset(1), compacted);
        assertThat(merged.rowCount()).isEqualTo(1);
        var spec =
                new ScanRequest(
                        schema.fields().stream().map(Column::id).toList(),
                        TimeRange.ALL,
                        List.of(),
                        ScanRequest.NO_LIMIT);
        var settings =
                new DuckDatabase.Settings(
                        256 << 20,
                        2,
                        folder.resolve("spill"),
                        List.of(folder),
                        Duration.ofMinutes(1));
        try (var allocator = new RootAllocator();
                var duck = DuckDatabase.open(settings, new SystemClock())) {
            var scanner = new RegionScanner(duck, allocator, new FileCaches());
            var scans = new ArrayList<ScanResult>();
            scans.add(scanner.scan(spec, schema, List.of(), List.of(memtable.snapshot())));
            for (var path : List.of(old, flushed, compacted)) {
                var source = List.of(new SourceFile(path, file.named("f")));
                scans.add(scanner.scan(spec, schema, source, List.of()));
            }
            for (var scan : scans) {
                try (scan) {
                    var row = ScanRows.of(scan.next().orElseThrow(), allocator).getFirst();
                    for (int i = 0; i < TYPES.size(); i++) {
                        assertThat(row.get(i))
                                .as("%s", TYPES.get(i))
                                .isEqualTo(cell(extremes(1, TYPES.get(i)), 1));
                    }
                }
            }
        }
    }

    /// The time, and every field with its greatest value as the one of older rows.
    private static List<Column> withInitialValues(Column time) {
        var columns = new ArrayList<Column>(List.of(time));
        for (var field : schema().fields()) {
            var initial = new Column.InitialValue(2, greatest(extremes(1, field.type())));
            columns.add(
                    new Column(
                            field.id(),
                            field.name(),
                            field.type(),
                            field.semantic(),
                            false,
                            Optional.empty(),
                            Optional.of(initial),
                            new TreeMap<>()));
        }
        return columns;
    }

    private static Literal greatest(ColumnValues values) {
        return switch (values) {
            case ColumnValues.Longs longs -> new Literal.Whole(longs.values()[1]);
            case ColumnValues.Doubles doubles -> new Literal.Real(doubles.values()[1]);
            case ColumnValues.Bytes bytes ->
                    ColumnDefault.text(bytes.dictionary()[1], bytes.type());
        };
    }

    /// As [ScanRows] has it.
    private static Object cell(ColumnValues column, int row) {
        return switch (column) {
            case ColumnValues.Longs longs -> longs.values()[row];
            case ColumnValues.Doubles doubles -> doubles.values()[row];
            case ColumnValues.Bytes bytes when bytes.type().isWideDecimal() ->
                    new BigInteger(bytes.dictionary()[row]);
            case ColumnValues.Bytes bytes ->
                    new String(bytes.dictionary()[row], StandardCharsets.UTF_8);
        };
    }
}
