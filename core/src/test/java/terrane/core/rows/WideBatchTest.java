package terrane.core.rows;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// Batches of many fields, with gaps between their ids and any number of nulls.
class WideBatchTest {
    private static final int ROWS = 200;
    private static final int IDS = 90;
    private static final ColumnType MILLIS = ColumnType.TIMESTAMP_MILLISECOND;
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(new Column(1, "ts", MILLIS, Semantic.TIMESTAMP, false)),
                    MergeMode.APPEND);

    private final Random random = new Random(5);

    private RowBatch batch() {
        int[] ids = IntStream.range(2, IDS).filter(_ -> random.nextInt(3) > 0).toArray();
        var rows = new RowBatchBuilder(1);
        for (long time = 0; time < ROWS; time++) {
            rows.addRow();
            rows.column(1, MILLIS).put(time);
            IntStream.of(ids)
                    .filter(id -> random.nextInt(1 << (id % 8)) == 0)
                    .forEach(id -> put(rows, id));
        }
        return rows.build();
    }

    private void put(RowBatchBuilder rows, int id) {
        switch (id % 3) {
            case 0 -> rows.column(id, ColumnType.INT64).put(random.nextLong(100));
            case 1 -> rows.column(id, ColumnType.FLOAT64).put(random.nextInt(100) / (double) id);
            default -> rows.column(id, ColumnType.STRING).put("v" + random.nextInt(9));
        }
    }

    @Test
    void fieldsAreFoundWithoutParsingTheOthers() {
        for (int round = 0; round < 20; round++) {
            var whole = PackedBatch.read(RowBatchCodec.encode(batch(), SCHEMA));
            var again = PackedBatch.readAgain(whole.bytes(), whole.tagsTo(), whole.fieldEnds());

            assertThat(again.parsedBytes()).isLessThan(whole.parsedBytes() / 4);
            assertThat(again.valueCount()).isEqualTo(whole.valueCount());
            for (int id = 0; id <= IDS; id++) {
                assertThat(again.field(id).map(PackedBatch.Field::withoutNulls))
                        .isEqualTo(whole.field(id).map(PackedBatch.Field::withoutNulls));
            }
        }
    }

    @Test
    void someRowsAreEncodedAsIfTheyHadComeAlone() {
        for (int round = 0; round < 20; round++) {
            var batch = batch();
            var packed = PackedBatch.read(RowBatchCodec.encode(batch, SCHEMA));
            int[] rows =
                    random.ints(1L + (long) round * round, 0, ROWS).sorted().distinct().toArray();

            assertThat(new PackedBatchCutter(packed, RowBatchCodec.decodeKeys(packed)).encode(rows))
                    .isEqualTo(RowBatchCodec.encode(RowBatchSplitter.select(batch, rows), SCHEMA));
        }
    }
}
