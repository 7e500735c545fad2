package terrane.core.rows;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.BitSet;
import java.util.Random;

class DictionaryTest {
    /// Most bytes are zero, so values differ only in their length, or in one byte at any place.
    @Test
    void manyValuesAtOnceGetTheSameCodesAsOneByOne() {
        var random = new Random(1);
        for (int count : new int[] {0, 1, 2, 7, 100, 20_000}) {
            int[] offsets = new int[count + 1];
            var skipped = new BitSet();
            for (int i = 0; i < count; i++) {
                offsets[i + 1] = offsets[i] + random.nextInt(20);
                skipped.set(i, random.nextInt(10) == 0);
            }
            byte[] values = new byte[offsets[count] + 16];
            for (int i = 0; i < values.length; i++) {
                values[i] = (byte) (random.nextInt(10) == 0 ? -1 : 0);
            }
            var single = new Dictionary();
            int[] expected = new int[count];
            for (int i = 0; i < count; i++) {
                int length = offsets[i + 1] - offsets[i];
                expected[i] = skipped.get(i) ? 0 : single.code(values, offsets[i], length);
            }

            var together = new Dictionary();
            assertThat(together.codes(values, offsets, skipped)).isEqualTo(expected);
            assertThat(together.entries()).isDeepEqualTo(single.entries());
        }
    }
}
