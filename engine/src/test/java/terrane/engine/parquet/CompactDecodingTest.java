package terrane.engine.parquet;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.scan.AggregateRequest.Function;
import terrane.core.table.ColumnType;
import terrane.engine.page.IntegerPage;
import terrane.engine.page.ValuePage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Pages that are decoded straight into the form of the cache answer as their values do.
class CompactDecodingTest {
    private static final int FIELD_ID = RandomFile.TIME_ID + 1;

    /// The integers of a type lie from `base` to 128 above it.
    private record Range(ColumnType type, long base) {}

    private static final List<Range> RANGES =
            List.of(
                    new Range(ColumnType.INT64, -50),
                    new Range(ColumnType.INT64, Long.MIN_VALUE),
                    new Range(ColumnType.INT64, Long.MAX_VALUE - 128),
                    new Range(ColumnType.UINT64, Long.MAX_VALUE - 1),
                    new Range(ColumnType.UINT64, -129),
                    new Range(ColumnType.INT8, Byte.MIN_VALUE),
                    new Range(ColumnType.UINT8, 127),
                    new Range(ColumnType.INT32, Integer.MIN_VALUE),
                    new Range(ColumnType.UINT32, Integer.MAX_VALUE - 1),
                    new Range(ColumnType.TIMESTAMP_SECOND, 1_700_000_000));

    private final Random random = new Random(5);

    @TempDir Path folder;

    /// From 0 to `span`, in steps whose size changes now and then.
    private int[] walk(int rows, int span) {
        int[] walk = new int[rows];
        int step = 0;
        for (int i = 0, at = random.nextInt(span + 1); i < rows; i++) {
            step = i % 200 == 0 ? (1 << random.nextInt(9)) - 1 : step;
            at = Math.clamp(at + random.nextLong(-step, step + 1), 0, span);
            walk[i] = at;
        }
        return walk;
    }

    /// @param numbers integers, or the bits of doubles
    private void writeAndCompare(ColumnType type, long[] numbers, int[] codes) throws IOException {
        var time = ColumnType.TIMESTAMP_SECOND;
        var file = new RandomFile(random.nextLong(), codes.length, time, List.of(), List.of(type));
        file.values.put(FIELD_ID, new RandomFile.Values(numbers, new byte[0][], codes));
        var path = folder.resolve(random.nextLong() + ".parquet");
        file.write(path);
        long[] values = Arrays.stream(codes).mapToLong(code -> numbers[code]).toArray();
        try (var bytes = RangeReader.open(path);
                var reader = new ParquetReader(bytes, ParquetFooter.read(bytes))) {
            for (int row = 0; row < values.length; ) {
                var page = reader.numbers(FIELD_ID, row);
                compare(page, values);
                row = page.endRow();
            }
        }
    }

    private void compare(ValuePage page, long[] values) {
        int first = page.firstRow();
        int end = page.endRow();
        assertThat(IntStream.range(first, end).filter(row -> page.bits(row) != values[row]))
                .isEmpty();
        long[] keys =
                IntStream.range(first, end)
                        .mapToLong(row ->
                                page instanceof IntegerPage
                                        ? values[row]
                                        : ValuePage.sortKey(Double.longBitsToDouble(values[row])))
                        .toArray();
        for (int from = 0; from < keys.length; from += 256) {
            int to = Math.min(keys.length, from + 256);
            var exact = Arrays.stream(keys, from, to).summaryStatistics();
            assertThat(page.lowerBound(first + from, first + to)).isEqualTo(exact.getMin());
            assertThat(page.upperBound(first + from, first + to)).isEqualTo(exact.getMax());
        }
        long least = keys[random.nextInt(keys.length)];
        long most = Math.max(least, keys[random.nextInt(keys.length)]);
        long[] found = new long[ValuePage.maskWords(keys.length)];
        page.findBetween(first, end, least, most, found);
        assertThat(IntStream.range(0, keys.length))
                .allMatch(i ->
                        (PageValidity.bit(found, i) == 1) == (least <= keys[i] && keys[i] <= most));
        if (page instanceof IntegerPage integers && least == (int) least) {
            int from = random.nextInt(keys.length);
            assertThat(integers.result(Function.SUM, first + from, end))
                    .isEqualTo(Arrays.stream(keys, from, keys.length).sum());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 9, 33, 129, 130, 257, 3_000, 20_000})
    void integersThatLieNearEachOther(int rows) throws IOException {
        for (var range : RANGES) {
            long[] numbers = LongStream.rangeClosed(0, 128).map(i -> range.base + i).toArray();
            for (int span : List.of(0, 3, 127, 128)) {
                writeAndCompare(range.type, numbers, walk(rows, span));
            }
        }
    }

    /// The greatest file has two row groups, whose dictionaries differ.
    @ParameterizedTest
    @ValueSource(ints = {1, 300, 3_000, 130_000})
    void repeatedDecimals(int rows) throws IOException {
        for (var type : List.of(ColumnType.FLOAT64, ColumnType.FLOAT32)) {
            for (double odd : List.of(7.0, 0.125, 1e9, 1e15, 0.1 + 0.2, -0.0, Double.NaN)) {
                double[] values = IntStream.range(0, 60).mapToDouble(i -> (i - 9) / 10.0).toArray();
                values[59] = odd;
                int[] codes = walk(rows, 58);
                codes[rows - 1] = 59;
                long[] bits =
                        Arrays.stream(values)
                                .map(value -> type == ColumnType.FLOAT32 ? (float) value : value)
                                .mapToLong(Double::doubleToRawLongBits)
                                .toArray();
                writeAndCompare(type, bits, codes);
            }
        }
    }
}
