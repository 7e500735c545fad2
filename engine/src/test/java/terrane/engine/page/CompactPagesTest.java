package terrane.engine.page;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;
import terrane.engine.mask.Masks;
import terrane.engine.mask.RankedBits;
import terrane.engine.mask.SparseColumn;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/// The small forms of doubles, times and texts give back exactly what they were made of.
class CompactPagesTest {
    private static final int FIRST = 700;
    private static final int ROWS = 2_000;
    private static final double[] ODD = {
        -0.0, Double.NaN, Double.NEGATIVE_INFINITY, 0.1 + 0.2, 1e300, 0x1p53, 1e-9, Double.MIN_VALUE
    };

    private final Random random = new Random(3);

    @Test
    void doublesKeepTheirBits() {
        for (int round = 0; round < 800; round++) {
            long base = random.nextLong() >> random.nextInt(8, 64);
            int digits = 1 + random.nextInt(4);
            double[] values = new double[ROWS];
            Arrays.setAll(
                    values,
                    _ -> (base + random.nextInt(200)) / Math.pow(10, random.nextInt(digits)));
            if (round % 7 < 3) {
                Arrays.setAll(values, at -> (float) values[at]);
            }
            if (round % 2 == 0) {
                values[random.nextInt(ROWS)] = ODD[random.nextInt(ODD.length)];
            }
            long[] validity =
                    round % 3 == 0 ? random.longs(Math.ceilDiv(ROWS, 64)).toArray() : null;
            var page = ValuePage.of(FIRST, FIRST + ROWS, validity, values);
            int from = random.nextInt(ROWS);
            double[] read = new double[ROWS];
            page.read(FIRST + from, FIRST + ROWS, read);
            assertThat(IntStream.range(from, ROWS).filter(at -> !page.isNull(FIRST + at)))
                    .allMatch(at ->
                            Double.compare(read[at - from], values[at]) == 0
                                    && page.bits(FIRST + at)
                                            == Double.doubleToRawLongBits(values[at]));
        }
    }

    @Test
    void measurementsWithTwoDigitsTakeLittleRoom() {
        double[] values =
                random.ints(ROWS, -2_000, 5_000).mapToDouble(each -> each / 100.0).toArray();
        assertThat(ValuePage.of(0, ROWS, null, values).sizeBytes()).isLessThan(3L * ROWS);
        Arrays.setAll(values, at -> (float) values[at]);
        assertThat(ValuePage.of(0, ROWS, null, values).sizeBytes()).isLessThan(3L * ROWS);
    }

    @Test
    void aLateValueWithMoreDigitsAndNullsAmongLargeValuesCostLittleRoom() {
        double[] values = random.ints(ROWS, 0, 50).mapToDouble(each -> 1e9 + each).toArray();
        values[ROWS - 1] = 1e9 + 0.25;
        long[] validity = new long[Masks.words(ROWS)];
        Masks.set(validity, 70, ROWS);
        Arrays.fill(values, 0, 70, 0);
        var page = ValuePage.of(0, ROWS, validity, values);
        assertThat(page.sizeBytes()).isLessThan(3L * ROWS);
        assertThat(page.value(ROWS - 1)).isEqualTo(1e9 + 0.25);
    }

    @Test
    void integersThatSpan32BitsTakeFourBytes() {
        for (long least : new long[] {0, Long.MIN_VALUE, Long.MAX_VALUE - 0xFFFF_FFFFL}) {
            long[] values = random.longs(ROWS, least, least + 0xFFFF_FFFFL).toArray();
            values[0] = least;
            values[1] = least + 0xFFFF_FFFFL;
            var page = ValuePage.of(0, ROWS, null, values);
            long[] read = new long[ROWS];
            page.read(0, ROWS, read);
            assertThat(read).isEqualTo(values);
            assertThat(page.sizeBytes()).isLessThan(5L * ROWS);
        }
    }

    @Test
    void irregularTimesAreKeptAndFound() {
        for (int round = 0; round < 300; round++) {
            long unit = new long[] {1, 1_000, 1_000_000, 999_999_937, 1L << 35}[round % 5];
            long[] times = new long[ROWS];
            times[0] = new long[] {Long.MIN_VALUE, -5_000, 1_700_000_000_000_000_001L}[round % 3];
            for (int i = 1; i < ROWS; i++) {
                times[i] =
                        times[i - 1]
                                + unit * random.nextInt(random.nextInt(200) == 0 ? 1_000_000 : 4);
            }
            var page = TimePage.of(FIRST, FIRST + ROWS, times);
            long[] read = new long[ROWS];
            page.read(FIRST, FIRST + ROWS, read);
            assertThat(read).isEqualTo(times);
            assertThat(page.sizeBytes()).isLessThan((unit <= 1_000_000 ? 5L : 9L) * ROWS);
            for (int search = 0; search < 20; search++) {
                int from = random.nextInt(ROWS);
                int to = random.nextInt(from, ROWS + 1);
                long time = times[random.nextInt(ROWS)] + random.nextInt(-1, 2);
                int expected =
                        IntStream.range(from, to)
                                .filter(at -> times[at] >= time)
                                .findFirst()
                                .orElse(to);
                assertThat(page.firstAtOrAfter(FIRST + from, FIRST + to, time))
                        .isEqualTo(FIRST + expected);
            }
        }
    }

    private ColumnValues.Bytes texts(int distinct, int length) {
        byte[][] texts = new byte[ROWS][];
        Arrays.setAll(
                texts,
                row -> ("x".repeat(length) + row % distinct).getBytes(StandardCharsets.UTF_8));
        return new ColumnValues.Bytes(
                1,
                ColumnType.STRING,
                Optional.of(random.longs(Math.ceilDiv(ROWS, 64)).toArray()),
                texts,
                IntStream.range(0, ROWS).toArray());
    }

    @Test
    void fewTextsAreKeptWithTheirNullsAndManyLongOnesAreNot() {
        for (int distinct : List.of(1, 256, 257, 1_500)) {
            var all = texts(distinct, 3);
            var part = TextPage.ofRepeated(all).orElseThrow().read(37, ROWS);
            assertThat(IntStream.range(37, ROWS))
                    .allMatch(row ->
                            part.isNull(row - 37) == all.isNull(row)
                                    && Arrays.equals(
                                            part.dictionary()[part.codes()[row - 37]],
                                            all.dictionary()[row]));
        }
        assertThat(TextPage.ofRepeated(texts(ROWS, 100))).isEmpty();
    }

    @Test
    void sparsePagesAnswerAsThoseWithAPlaceForEachNull() {
        for (int round = 0; round < 300; round++) {
            int oneIn = 1 << random.nextInt(14);
            int[] rows = IntStream.range(0, ROWS).filter(_ -> random.nextInt(oneIn) == 0).toArray();
            long[] bits = new long[Masks.words(ROWS)];
            Arrays.stream(rows).forEach(row -> Masks.set(bits, row, row + 1));
            long[] values = random.longs(rows.length, 5, 100).toArray();
            var present = new ColumnValues.Longs(1, ColumnType.INT64, Optional.empty(), values);
            var page = ValuePage.of(FIRST, new SparseColumn(new RankedBits(bits, ROWS), present));
            int from = FIRST + random.nextInt(ROWS);
            int to = random.nextInt(from, FIRST + ROWS) + 1;
            long[] read = new long[to - from];
            long[] found = new long[ValuePage.maskWords(ROWS)];
            page.read(from, to, read);
            page.findBetween(from, to, 20, 60, found);

            assertThat(Arrays.stream(read).min().orElseThrow())
                    .isGreaterThanOrEqualTo(page.lowerBound(from, to));
            assertThat(Arrays.stream(read).max().orElseThrow())
                    .isLessThanOrEqualTo(page.upperBound(from, to));
            assertThat(page.sizeBytes()).isLessThan(800 + 2L * rows.length);
            assertThat(IntStream.range(0, to - from))
                    .allMatch(at -> {
                        int rank = Arrays.binarySearch(rows, from - FIRST + at);
                        return rank < 0
                                ? page.isNull(from + at)
                                : read[at] == values[rank]
                                        && page.bits(from + at) == read[at]
                                        && (Masks.count(found, at, at + 1) == 1)
                                                == (read[at] >= 20 && read[at] <= 60);
                    });
        }
    }
}
