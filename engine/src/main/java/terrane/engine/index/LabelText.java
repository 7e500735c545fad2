package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.cardinality.SeriesHash;
import terrane.core.rows.Dictionary;

import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;

/// Reads the labels of a series from its tag `__labels`, a JSON object in whose texts there is no
/// quote. The *key* of a label is its name, the byte 0xFF, which UTF-8 never has, and its value.
///
/// For one thread.
public final class LabelText {
    private static final byte SEPARATOR = (byte) 0xFF;
    private static final int ESCAPE_BYTES = 6;
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private byte[] text = new byte[0];
    private int position;

    /// The key of the label that was read last.
    private byte[] key = new byte[128];

    private int keyLength;

    /// What the keys of a label begin with.
    static byte[] prefix(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        byte[] prefix = Arrays.copyOf(bytes, bytes.length + 1);
        prefix[bytes.length] = SEPARATOR;
        return prefix;
    }

    /// The length of the [#prefix] in a key; 0 if the bytes end before it does.
    static int prefixLength(byte[] key) {
        for (int i = 0; i < key.length; i++) {
            if (key[i] == SEPARATOR) {
                return i + 1;
            }
        }
        return 0;
    }

    /// Goes before the first label of a text.
    void begin(byte[] json) {
        text = json;
        position = 2;
    }

    /// Where the name of the next label begins, or behind the text.
    int position() {
        return position;
    }

    void moveTo(int next) {
        position = next;
    }

    /// Goes to the next label that has a value.
    ///
    /// @return false at the end
    boolean advance() {
        if (key.length < text.length) {
            key = new byte[2 * text.length];
        }
        while (position < text.length) {
            keyLength = 0;
            readText();
            key[keyLength++] = SEPARATOR;
            int nameEnd = keyLength;
            readText();
            if (keyLength > nameEnd) {
                return true;
            }
        }
        return false;
    }

    private void readText() {
        int from = position;
        int to = from;
        boolean hasEscape = false;
        while (to < text.length && text[to] != '"') {
            hasEscape |= text[to++] == '\\';
        }
        position = to + 3;
        if (hasEscape) {
            byte[] plain = unescape(text, from, to);
            System.arraycopy(plain, 0, key, keyLength, plain.length);
            keyLength += plain.length;
        } else if (to > from) {
            System.arraycopy(text, from, key, keyLength, to - from);
            keyLength += to - from;
        }
    }

    /// Only characters of ASCII are escaped, each by its four hexadecimal digits.
    private static byte[] unescape(byte[] text, int from, int to) {
        var plain = new ByteArrayOutputStream();
        int at = from;
        while (at < to) {
            boolean isEscape =
                    text[at] == '\\'
                            && at + ESCAPE_BYTES <= to
                            && HexFormat.isHexDigit(text[at + 4])
                            && HexFormat.isHexDigit(text[at + 5]);
            plain.write(
                    isEscape
                            ? 16 * HexFormat.fromHexDigit(text[at + 4])
                                    + HexFormat.fromHexDigit(text[at + 5])
                            : text[at]);
            at += isEscape ? ESCAPE_BYTES : 1;
        }
        return plain.toByteArray();
    }

    byte[] key() {
        return Arrays.copyOf(key, keyLength);
    }

    /// The code of the label's key, which is added if it is new.
    int code(Dictionary keys) {
        return keys.code(key, 0, keyLength);
    }

    /// The key of one label of a text; null if it has no such label.
    byte @Nullable [] find(byte[] json, byte[] prefix) {
        begin(json);
        while (skipOthers(prefix[0]) && advance()) {
            if (keyLength > prefix.length
                    && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
                return key();
            }
        }
        return null;
    }

    /// Goes before the next label whose name may begin with a byte.
    ///
    /// @return false at the end
    private boolean skipOthers(byte first) {
        while (position < text.length
                && text[position] != first
                && text[position] != '\\'
                && text[position] != '"') {
            position = nextQuote(nextQuote(position) + 3) + 3;
        }
        return position < text.length;
    }

    /// Looks at eight bytes at a time.
    private int nextQuote(int from) {
        int at = from;
        for (; at + Long.BYTES <= text.length; at += Long.BYTES) {
            long word = (long) WORDS.get(text, at) ^ ('"' * ONES);
            long zeros = (word - ONES) & ~word & (ONES << 7);
            if (zeros != 0) {
                return at + Long.numberOfTrailingZeros(zeros) / Byte.SIZE;
            }
        }
        while (at < text.length && text[at] != '"') {
            at++;
        }
        return at;
    }

    /// A hash of the values that a text has for some labels. It is the same in every release.
    public long hash(byte[] json, List<String> names) {
        long hash = 0;
        for (var name : names) {
            byte[] found = find(json, prefix(name));
            hash = SeriesHash.of(hash, found == null ? 1 : SeriesHash.of(found));
        }
        return hash;
    }

    /// @return gives the value of a label in a text; null if it has none
    public static Function<byte[], byte @Nullable []> valueOf(String name) {
        var reader = new LabelText();
        byte[] prefix = prefix(name);
        return json -> {
            byte[] found = reader.find(json, prefix);
            return found == null ? null : Arrays.copyOfRange(found, prefix.length, found.length);
        };
    }
}
