package terrane.query.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;

/// Decodes bytes, and refuses those that mean nothing with their line and column.
final class StrictReader extends Reader {
    private static final int BUFFER_SIZE = 1 << 14;

    private final InputStream in;
    private final CharsetDecoder decoder;
    private final TextInput source;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_SIZE).flip();
    private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE).flip();
    private boolean isAtEnd;
    private long line = 1;

    /// Characters that were decoded before those in [#chars].
    private long position;

    private long lineStart;
    private long lastCarriageReturn = -2;

    StrictReader(InputStream in, Charset charset, TextInput source) {
        this.in = in;
        this.decoder = charset.newDecoder();
        this.source = source;
    }

    @Override
    public int read(char[] into, int from, int length) throws IOException {
        if (length > 0 && !chars.hasRemaining() && !decode()) {
            return -1;
        }
        int count = Math.min(length, chars.remaining());
        chars.get(into, from, count);
        return count;
    }

    /// @return false at the end
    private boolean decode() throws IOException {
        position += chars.limit();
        while (true) {
            var result = decoder.decode(bytes, chars.clear(), isAtEnd);
            if (chars.flip().hasRemaining()) {
                countLines();
                return true;
            }
            if (result.isError()) {
                throw source.refusal(
                        "%s, line %d, column %d: the byte 0x%02X is not %s"
                                .formatted(
                                        source.name(),
                                        line,
                                        position - lineStart + 1,
                                        bytes.get(bytes.position()),
                                        decoder.charset().name()));
            }
            if (isAtEnd) {
                return false;
            }
            bytes.compact();
            int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
            isAtEnd = count < 0;
            bytes.position(bytes.position() + Math.max(count, 0)).flip();
        }
    }

    /// A line ends with LF, CR or both.
    private void countLines() {
        char[] decoded = chars.array();
        for (int i = 0, end = chars.limit(); i < end; i++) {
            char c = decoded[i];
            if (c <= '\r' && (c == '\n' || c == '\r')) {
                long at = position + i;
                line += c == '\n' && lastCarriageReturn == at - 1 ? 0 : 1;
                lastCarriageReturn = c == '\r' ? at : lastCarriageReturn;
                lineStart = at + 1;
            }
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
