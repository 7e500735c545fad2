package terrane.query.load;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Writes records in PostgreSQL's text format or its CSV, one at a time.
public final class ClientRecordWriter {
    private static final String CONTROLS = "\b\f\n\r\t\013";
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final RecordLayout layout;
    private final Charset charset;
    private final StringBuilder line = new StringBuilder();
    private int fieldCount;

    /// @throws TerraneException.Rejected if clients could not find the lines in its encoding
    public ClientRecordWriter(RecordLayout layout) {
        this.layout = layout;
        this.charset = layout.charset().orElse(StandardCharsets.UTF_8);
        if (!charset.canEncode() || "\n".getBytes(charset).length > 1) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "COPY TO STDOUT cannot write %s; choose UTF-8, or copy to a file",
                    charset);
        }
    }

    public void addNull() {
        separate();
        line.append(layout.nullText());
    }

    /// @param isQuoted whether CSV has quotes also if the text needs none
    public void add(String text, boolean isQuoted) {
        separate();
        if (layout.style() == RecordLayout.Style.POSTGRES_TEXT) {
            escape(text);
        } else if (isQuoted || needsQuotes(text)) {
            quote(text);
        } else {
            line.append(text);
        }
    }

    private void separate() {
        if (fieldCount++ > 0) {
            line.append(layout.delimiter());
        }
    }

    private void escape(String text) {
        int begin = line.length();
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            int control = next < ' ' ? CONTROLS.indexOf(next) : -1;
            if (control >= 0) {
                line.append('\\').append("bfnrtv".charAt(control));
            } else if (next == '\\' || next == layout.delimiter().charAt(0)) {
                line.append('\\').append(next);
            } else if (next == 0 || (next == BYTE_ORDER_MARK && line.isEmpty())) {
                line.append(octal(next));
            } else {
                line.append(next);
            }
        }
        // An escape tells the text from NULL.
        if (!text.isEmpty() && layout.nullText().contentEquals(line.substring(begin))) {
            line.setLength(begin);
            text.codePoints().forEach(each -> line.append(octal(each)));
        }
    }

    private static String octal(int codePoint) {
        var escapes = new StringBuilder();
        for (byte each : Character.toString(codePoint).getBytes(StandardCharsets.UTF_8)) {
            escapes.append("\\%03o".formatted(each & 0xFF));
        }
        return escapes.toString();
    }

    private boolean needsQuotes(String text) {
        return text.equals(layout.nullText())
                || text.equals("\\.")
                || text.contains(layout.delimiter())
                || text.contains(layout.quote())
                || text.indexOf('\n') >= 0
                || text.indexOf('\r') >= 0
                || text.indexOf(BYTE_ORDER_MARK) == 0;
    }

    private void quote(String text) {
        char quote = layout.quote().charAt(0);
        char escape = layout.escape().charAt(0);
        line.append(quote);
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == quote || next == escape) {
                line.append(escape);
            }
            line.append(next);
        }
        line.append(quote);
    }

    /// Ends the record, and begins the next.
    ///
    /// @throws TerraneException.Rejected if the encoding lacks one of its characters
    public ByteBuffer take() {
        var text = line.append('\n').toString();
        line.setLength(0);
        fieldCount = 0;
        if (charset.equals(StandardCharsets.UTF_8)) {
            return ByteBuffer.wrap(text.getBytes(charset));
        }
        try {
            return charset.newEncoder().encode(CharBuffer.wrap(text));
        } catch (CharacterCodingException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s lacks a character of the row %s; leave ENCODING out for UTF-8"
                            .formatted(charset, TerraneException.quoted(text.strip())),
                    e);
        }
    }
}
