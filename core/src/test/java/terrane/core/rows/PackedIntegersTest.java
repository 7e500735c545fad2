package terrane.core.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.TerraneException.Corrupt;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;

/// Integers of every width come back, and bytes that end early are noticed.
class PackedIntegersTest {
    @Test
    void everyWidthComesBack() {
        for (int width = 0; width <= 64; width++) {
            for (int count : new int[] {1, 2, 127, 128, 129, 1_000}) {
                long[] values = values(new Random(width * 1_000L + count), width, count);
                assertThat(read(write(values), count)).as("width %d", width).isEqualTo(values);
            }
        }
    }

    @Test
    void someOfThemAreReadAsAll() {
        for (int seed = 0; seed < 200; seed++) {
            var random = new Random(seed);
            long[] values = values(random, random.nextInt(65), 1 + random.nextInt(1_000));
            int apart = 1 + random.nextInt(400);
            int[] places =
                    IntStream.range(0, values.length)
                            .filter(_ -> random.nextInt(apart) == 0)
                            .toArray();
            byte[] bytes = write(values);
            int end = bytes.length - PackedIntegers.SPARE_BYTES;
            var marked = IntStream.builder();
            PackedIntegers.mark(bytes, 0, end, values.length, marked);
            for (int[] marks : new int[][] {{}, marked.build().toArray()}) {
                long[] some = new long[places.length];
                PackedIntegers.read(bytes, 0, end, values.length, marks, places, some);
                assertThat(some)
                        .isEqualTo(Arrays.stream(places).mapToLong(i -> values[i]).toArray());
            }
        }
    }

    @Test
    void steadyDifferencesTakeNoBits() {
        long[] values = new long[128];
        Arrays.setAll(values, i -> 1_700_000_000_000_000_000L + i * 10_000_000_000L);
        assertThat(write(values).length).isLessThan(24 + PackedIntegers.SPARE_BYTES);
    }

    @Test
    void extremesComeBack() {
        long[] values = {Long.MIN_VALUE, Long.MAX_VALUE, 0, -1, Long.MIN_VALUE, Long.MAX_VALUE};
        assertThat(read(write(values), values.length)).isEqualTo(values);
    }

    @Test
    void valuesThatEndEarlyAreCorrupt() {
        long[] values = values(new Random(1), 20, 300);
        byte[] bytes = write(values);
        for (int length = PackedIntegers.SPARE_BYTES; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> read(cut, 300)).isInstanceOf(Corrupt.class);
            assertThatThrownBy(() -> PackedIntegers.skip(cut, 0, cut.length - 8, 300))
                    .isInstanceOf(Corrupt.class);
        }
    }

    private static long[] values(Random random, int width, int count) {
        long mask = width == 0 ? 0 : -1L >>> (64 - width);
        long base = random.nextLong() >> random.nextInt(64);
        return random.longs(count).map(value -> base + (value & mask)).toArray();
    }

    private static byte[] write(long[] values) {
        byte[] out = new byte[PackedIntegers.sizeAtMost(values.length)];
        int end = PackedIntegers.write(values, 0, values.length, out, 0);
        assertThat(PackedIntegers.skip(out, 0, end, values.length)).isEqualTo(end);
        return Arrays.copyOf(out, end + PackedIntegers.SPARE_BYTES);
    }

    private static long[] read(byte[] bytes, int count) {
        long[] values = new long[count];
        int end = bytes.length - PackedIntegers.SPARE_BYTES;
        assertThat(PackedIntegers.read(bytes, 0, end, values, 0, count)).isEqualTo(end);
        return values;
    }
}
