package terrane.core.tags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TerraneException;

import java.util.HexFormat;
import java.util.Random;

class LabelCompressionTest {
    private static final byte[] ALPHABET = {'"', ',', '"', ',', 'a', -1};

    @Test
    void anyBytesComeBack() {
        var random = new Random(16);
        for (int round = 0; round < 2_000; round++) {
            byte[] plain = new byte[random.nextInt(round % 20 == 0 ? 5_000 : 30)];
            for (int i = 0; i < plain.length; i++) {
                plain[i] = ALPHABET[random.nextInt(ALPHABET.length)];
            }
            assertThat(LabelCompression.decode(LabelCompression.encode(plain), plain.length))
                    .isEqualTo(plain);
        }
    }

    /// Too long; too short; an unknown piece; a piece beyond the end; bytes behind it.
    @ParameterizedTest
    @ValueSource(
            strings = {"0500016101010101", "02000161", "0200016102", "030002616101", "0100016101"})
    void damageIsRefused(String hex) {
        assertThatThrownBy(() -> LabelCompression.decode(HexFormat.of().parseHex(hex), 4))
                .isInstanceOf(TerraneException.Corrupt.class);
    }
}
