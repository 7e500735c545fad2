package terrane.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

class BatchColumnsTest {
    private static final int ROWS = 1_024;
    private static final Column TIME =
            new Column(1, "ts", ColumnType.TIMESTAMP_MILLISECOND, Column.Semantic.TIMESTAMP, false);

    private static ColumnValues values(int kind, Optional<long[]> validity, Random random) {
        var numbers = random.doubles(ROWS);
        return switch (kind) {
            case 0 ->
                    new ColumnValues.Longs(
                            2, ColumnType.INT64, validity, random.longs(ROWS, -9, 999).toArray());
            case 1 -> new ColumnValues.Doubles(2, ColumnType.FLOAT64, validity, numbers.toArray());
            case 2 ->
                    new ColumnValues.Doubles(
                            2,
                            ColumnType.FLOAT64,
                            validity,
                            numbers.map(v -> Math.rint(v * 1e4) / 100).toArray());
            case 3 ->
                    new ColumnValues.Doubles(
                            2,
                            ColumnType.FLOAT64,
                            validity,
                            numbers.map(v -> v < 0.2 ? v : Math.rint(v * 300)).toArray());
            case 4 ->
                    new ColumnValues.Doubles(
                            2, ColumnType.FLOAT32, validity, numbers.map(v -> (float) v).toArray());
            default ->
                    new ColumnValues.Bytes(
                            2,
                            ColumnType.STRING,
                            validity,
                            new byte[][] {{}, {'a'}, {'b'}},
                            random.ints(ROWS, 0, 3).toArray());
        };
    }

    private static String cell(ColumnValues values, int row) {
        if (values.isNull(row)) {
            return "null";
        }
        return switch (values) {
            case ColumnValues.Longs longs -> Long.toString(longs.values()[row]);
            case ColumnValues.Doubles doubles -> Double.toString(doubles.values()[row]);
            case ColumnValues.Bytes texts ->
                    Arrays.toString(texts.dictionary()[texts.codes()[row]]);
        };
    }

    @Test
    void fewRowsComeBackInEveryEncodingWithAndWithoutNulls() {
        var random = new Random(1);
        for (int i = 0; i < 300; i++) {
            var validity =
                    Optional.of(random.longs(ROWS / 64).toArray())
                            .filter(_ -> random.nextInt(3) > 0);
            var written = values(i % 6, validity, random);
            var field = new Column(2, "v", written.type(), Column.Semantic.FIELD, true);
            var schema = new TableSchema(1, List.of(TIME, field), MergeMode.APPEND);
            var times = new ColumnValues.Longs(1, TIME.type(), Optional.empty(), new long[ROWS]);
            var memtable = new Memtable(schema);
            memtable.append(
                    WalOffset.ZERO,
                    PackedBatch.read(
                                    RowBatchCodec.encode(
                                            new RowBatch(1, ROWS, List.of(times, written)), schema))
                            .withoutTags());
            int[] rows =
                    random.ints(1L << random.nextInt(7), 0, ROWS).sorted().distinct().toArray();

            var read =
                    memtable.snapshot()
                            .columnsAt(0)
                            .column(StoredColumn.of(field), rows)
                            .orElseThrow();

            assertThat(IntStream.range(0, rows.length).mapToObj(at -> cell(read, at)).toList())
                    .isEqualTo(IntStream.of(rows).mapToObj(row -> cell(written, row)).toList());
        }
    }
}
