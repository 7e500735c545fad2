package terrane.query.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;

class TextInputTest {
    private static final TextInput FILE = TextInput.of("'a.txt'");

    /// Long enough for characters to lie across the ends of buffers.
    private static final String TEXT = "Zoë 😀 中\r\n".repeat(20_000);

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aMarkNamesTheEncodingAndIsDropped(String charset) throws IOException {
        byte[] bytes = ("\uFEFF" + TEXT).getBytes(Charset.forName(charset));
        assertThat(TextInput.ofBody("text/plain; charset=latin1").text(bytes)).isEqualTo(TEXT);
        assertThat(FILE.utf8(new ByteArrayInputStream(bytes)).readAllBytes())
                .isEqualTo(TEXT.getBytes(UTF_8));
    }

    @Test
    void aNamedCharsetIsUsed() {
        var body = TextInput.ofBody("text/plain;Charset=\"ISO-8859-1\"");
        assertThat(body.text("Zoë".getBytes(ISO_8859_1))).isEqualTo("Zoë");
        assertThatThrownBy(() -> TextInput.ofBody("text/plain; charset=nope"))
                .hasMessageContaining("unknown encoding 'nope'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void otherBytesAreRefusedWithTheirPlace(String end) {
        byte[] bytes = (("line" + end).repeat(9_999) + "Zoë").getBytes(ISO_8859_1);
        assertThatThrownBy(() -> FILE.text(bytes))
                .hasMessageContaining("'a.txt', line 10000, column 3: the byte 0xEB is not UTF-8");
    }

    @Test
    void utf16WithoutAMarkIsRefused() {
        assertThatThrownBy(() -> FILE.text("a,b".getBytes(UTF_16LE)))
                .hasMessageContaining("UTF-16 without a byte order mark");
    }

    @ParameterizedTest
    @EnumSource
    void packedBytesAreKnownByTheirBeginning(Packing packing) throws IOException {
        var packed = new ByteArrayOutputStream();
        for (var part : List.of("BZh9 is text, ", "Zoë\n".repeat(1_000))) {
            try (var out = packing.pack(packed)) {
                out.write(part.getBytes(UTF_8));
            }
        }
        assertThat(Packing.of(packed.toByteArray())).isEqualTo(packing);
        assertThat(unpacked(packed.toByteArray()))
                .isEqualTo("BZh9 is text, " + "Zoë\n".repeat(1_000));
        assertThat(unpacked(new byte[0])).isEmpty();
        if (packing != Packing.NONE) {
            assertThatThrownBy(
                            () -> unpacked(Arrays.copyOf(packed.toByteArray(), packed.size() - 3)))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void requestTakesNoMoreMemoryThanTheUsualXz() throws IOException {
        var options = new LZMA2Options(0);
        options.setDictSize(16 << 20);
        var packed = new ByteArrayOutputStream();
        try (var out = new XZOutputStream(packed, options)) {
            out.write('a');
        }
        assertThat(unpacked(packed.toByteArray())).isEqualTo("a");
        var request = TextInput.unpackedRequest(new ByteArrayInputStream(packed.toByteArray()));
        assertThatThrownBy(request::read).hasMessageContaining("xz -6");
    }

    private static String unpacked(byte[] bytes) throws IOException {
        return FILE.readAll(TextInput.unpacked(new ByteArrayInputStream(bytes)));
    }
}
