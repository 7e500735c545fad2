package terrane.core.tags;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.rows.Dictionary;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

class PackedDictionaryTest {
    private static final List<String> PARTS =
            List.of("\",", "\",", "\"", ",", "a", "ab", "ü", "}", "\0");

    private final Random random = new Random(1);

    /// Many are the beginning of another, and some are longer than a chunk.
    private byte[] value() {
        var text = new StringBuilder();
        for (int i = random.nextInt(9); i > 0; i--) {
            text.append(
                    PARTS.get(random.nextInt(PARTS.size()))
                            .repeat(random.nextInt(2_000) == 0 ? 70_000 : 1));
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5_000, Long.MAX_VALUE})
    void keepsFindsAndSortsAnyBytesAsAPlainOne(long plainBytesMax) {
        var packed = new PackedDictionary(plainBytesMax);
        var plain = new Dictionary();
        var views = new ArrayList<ValueList>();
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = value();
            int from = random.nextInt(Math.min(2, bytes.length + 1));
            int length = Math.max(0, bytes.length - from - random.nextInt(2));
            assertThat(packed.find(bytes, from, length)).isEqualTo(plain.find(bytes, from, length));
            assertThat(packed.code(bytes, from, length)).isEqualTo(plain.code(bytes, from, length));
            views.add(packed.values());
        }

        for (var view : views) {
            int code = random.nextInt(view.count());
            byte[] expected = plain.shared()[code];
            byte[] other = value();
            assertThat(view.get(code)).isEqualTo(expected);
            assertThat(view.length(code)).isEqualTo(expected.length);
            assertThat(Integer.signum(view.compareTo(code, other, 0, other.length)))
                    .isEqualTo(Integer.signum(Arrays.compareUnsigned(expected, other)));
        }
        byte[][] sorted = plain.entries();
        Arrays.sort(sorted, Arrays::compareUnsigned);
        assertThat(
                        Arrays.deepEquals(
                                packed.values().pick(ValueOrder.of(packed.values())).toArray(),
                                sorted))
                .isTrue();
    }

    @Test
    void aLabelThatManyValuesHaveIsKeptOnce() {
        var packed = new PackedDictionary(0);
        for (int i = 0; i < 10_000; i++) {
            byte[] text =
                    "{\"a\":\"%d\",\"b\":\"%s\",\"c\":\"%d\"}"
                            .formatted(i / 100, "x".repeat(400), i % 100)
                            .getBytes(StandardCharsets.UTF_8);
            assertThat(packed.code(text, 0, text.length)).isEqualTo(i);
        }

        assertThat(packed.sizeBytes()).isLessThan(10_000 * 50);
        assertThat(packed.savedBytes()).isGreaterThan(10_000 * 400);
    }
}
