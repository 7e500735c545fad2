package terrane.core.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException;
import terrane.core.bytes.Golden;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// A numbered batch gives back its rows bit for bit, and damage ends in "corrupt".
class NumberedBatchTest {
    private static final int HOST = 3;
    private static final int VALUE = 9;
    private static final int NEW = NumberedBatch.UNDEFINED;

    private static final double[] ODD = {
        0,
        -0.0,
        1,
        127,
        128,
        -1,
        0.5,
        1e-9,
        1e-10,
        12345.678,
        -98765.4321,
        0x1p53,
        0x1p53 - 1,
        -0x1p63,
        1e300,
        Double.MIN_VALUE,
        Double.NaN,
        Double.longBitsToDouble(0x7ff0000000000002L),
        Double.NEGATIVE_INFINITY,
        Math.PI
    };

    /// One row of each of the hosts `h0`, `h1` and so on; every seventh has no value if there are
    /// nulls.
    private static RowBatch scrape(double[] values, boolean hasNulls) {
        var builder = new RowBatchBuilder(1);
        for (int i = 0; i < values.length; i++) {
            builder.addRow();
            builder.column(SomeRows.TIME_ID, ColumnType.TIMESTAMP_MILLISECOND)
                    .put(1_000L + i / 100);
            builder.column(HOST, ColumnType.STRING).put("h" + i);
            if (!hasNulls || i % 7 != 3) {
                builder.column(VALUE, ColumnType.FLOAT64).put(values[i]);
            }
        }
        return builder.build();
    }

    private static PackedBatch packed(RowBatch batch) {
        return PackedBatch.read(SomeRows.encode(batch));
    }

    private static NumberedBatch golden() {
        double[] values = {0, 12.5, Math.PI, 7, 1e9, -3};
        return NumberedBatch.of(
                packed(scrape(values, true)), 4, 300, new int[] {7, 8, 9, NEW, 2, NEW});
    }

    private static String podLabels(int series) {
        return "{\"job\":\"kubernetes-pods\",\"le\":\"%d\",\"pod\":\"api-7d9f8c-%d\"}"
                .formatted(series % 3, series / 3);
    }

    private static List<String> hosts(NumberedBatch batch) {
        var tag = batch.definitions().orElseThrow().tags().getFirst();
        return Arrays.stream(tag.codes())
                .mapToObj(code -> new String(tag.values()[code - 1], StandardCharsets.UTF_8))
                .toList();
    }

    private static RowBatch withoutTags(RowBatch batch) {
        var tags = SomeRows.schema(batch).tags().stream().map(Column::id).toList();
        var columns =
                batch.columns().stream()
                        .filter(column -> !tags.contains(column.columnId()))
                        .toList();
        return new RowBatch(batch.schemaVersion(), batch.rowCount(), columns);
    }

    @Test
    void goldenBatchStaysReadable() {
        Golden.check("row-batch-3", golden().encode());
        var read = NumberedBatch.decode(Golden.read("row-batch-3"));
        assertThat(read.dictionary()).isEqualTo(4);
        assertThat(read.numbers()).containsExactly(7, 8, 9, 300, 2, 301);
        assertThat(hosts(read)).containsExactly("h3", "h5");
        var values =
                (ColumnValues.Doubles)
                        RowBatchCodec.decode(read.rows()).column(VALUE).orElseThrow();
        assertThat(values.values()).containsExactly(0, 12.5, Math.PI, 0, 1e9, -3);
        assertThat(values.isNull(3)).isTrue();
    }

    @Test
    void goldenBatchWithCompressedLabelsStaysReadable() {

        var labels = IntStream.range(0, 6).mapToObj(NumberedBatchTest::podLabels).toList();
        var rows = new RowBatchBuilder(1);
        for (var text : labels) {
            rows.addRow();
            rows.column(HOST, ColumnType.STRING).put(text);
            rows.column(SomeRows.TIME_ID, ColumnType.TIMESTAMP_MILLISECOND).put(1_000);
        }
        var batch =
                NumberedBatch.of(
                        packed(rows.build()), 4, 300, new int[] {NEW, NEW, NEW, NEW, NEW, NEW});

        Golden.check("row-batch-4", batch.encodeCompressed());
        assertThat(Golden.read("row-batch-4")).startsWith(4);
        assertThat(hosts(NumberedBatch.decode(Golden.read("row-batch-4")))).isEqualTo(labels);
        assertThat(golden().encodeCompressed()).as("nothing repeats").isEqualTo(golden().encode());
    }

    @Test
    void batchesOfEveryShapeComeBack() {
        var random = new Random(1);
        for (int round = 0; round < 300; round++) {
            var batch = SomeRows.batch(random);
            var packed = packed(batch);
            if (batch.rowCount() == 0) {
                continue;
            }
            int[] known = new int[packed.seriesCount()];
            Arrays.setAll(
                    known,
                    i ->
                            switch (random.nextInt(4)) {
                                case 0 -> NEW;
                                case 1 -> random.nextInt(1_000);
                                default -> i;
                            });
            var numbered = NumberedBatch.of(packed, round, 1_000, known);
            var read = NumberedBatch.decode(numbered.encode());
            assertThat(read.numbers()).isEqualTo(numbered.numbers());
            assertThat(read.definedCount())
                    .isEqualTo(Arrays.stream(known).filter(number -> number == NEW).count());
            SomeRows.assertSame(
                    RowBatchCodec.decode(read.rows()), withoutTags(batch), "round " + round);
        }
    }

    @Test
    void everyDoubleKeepsItsBits() {
        var random = new Random(2);
        double[] values = new double[2_000];
        Arrays.setAll(
                values,
                i ->
                        i < ODD.length
                                ? ODD[i]
                                : i % 9 == 0
                                        ? Double.longBitsToDouble(random.nextLong())
                                        : (random.nextLong() >> random.nextInt(10, 64))
                                                / Math.pow(10, random.nextInt(11)));
        var rows = packed(scrape(values, false)).withoutTags();
        var field = rows.field(VALUE).orElseThrow();
        assertThat(field.encoding()).isEqualTo(PackedBatch.SHORT_DOUBLES);
        double[] all = new double[values.length];
        rows.readDoubles(field, all, 0);
        assertThat(bits(all)).isEqualTo(bits(values));
        for (int apart = 1; apart < 1_000; apart *= 2) {
            int[] some = random.ints(2_000 / apart, 0, 2_000).sorted().distinct().toArray();
            for (var batch : List.of(rows, rows.marked().orElseThrow())) {
                var few = (ColumnValues.Doubles) batch.values(field, some).orElseThrow();
                assertThat(bits(few.values()))
                        .isEqualTo(bits(Arrays.stream(some).mapToDouble(i -> values[i]).toArray()));
                assertThat(batch.times(some)).isEqualTo(rows.times(some));
            }
        }
    }

    private static long[] bits(double[] values) {
        return Arrays.stream(values).mapToLong(Double::doubleToRawLongBits).toArray();
    }

    @Test
    void knownSeriesWithSmallValuesTakeAByteEach() {
        double[] values = new double[2_000];
        values[5] = Math.PI;
        var batch =
                NumberedBatch.of(
                        packed(scrape(values, false)),
                        1,
                        2_000,
                        IntStream.range(0, 2_000).toArray());
        assertThat(batch.encode().length).isLessThan(2_600);
    }

    @Test
    void rowsOfLostSeriesAreLeftOut() {
        var rest = golden().without(number -> number == 8 || number == 2);
        assertThat(rest.numbers()).containsExactly(7, 9, 300, 301);
        var values =
                (ColumnValues.Doubles)
                        RowBatchCodec.decode(rest.rows()).column(VALUE).orElseThrow();
        assertThat(values.values()).containsExactly(0, Math.PI, 0, -3);
    }

    @Test
    void requestsCannotHaveTheFormsOfTheLog() {
        for (byte[] bytes : List.of(golden().encode(), golden().rows().bytes())) {
            assertThatThrownBy(() -> PackedBatch.read(bytes))
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
    }

    @Test
    void damageIsReadOrCalledCorrupt() {
        byte[] whole = golden().encode();
        int refused = 0;
        for (int at = 0; at < whole.length; at++) {
            byte[] cut = Arrays.copyOf(whole, at);
            assertThatThrownBy(() -> NumberedBatch.decode(cut))
                    .isInstanceOf(TerraneException.Corrupt.class);
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] damaged = whole.clone();
                damaged[at] ^= (byte) (1 << bit);
                refused += isRefused(damaged) ? 1 : 0;
            }
        }
        assertThat(refused).isGreaterThan(whole.length);
    }

    private static boolean isRefused(byte[] bytes) {
        try {
            var batch = NumberedBatch.decode(bytes);
            batch.definitions().ifPresent(RowBatchCodec::decode);
            RowBatchCodec.decode(batch.rows());
            return false;
        } catch (TerraneException.Corrupt e) {
            return true;
        }
    }
}
