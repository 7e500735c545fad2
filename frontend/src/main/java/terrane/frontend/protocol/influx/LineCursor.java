package terrane.frontend.protocol.influx;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A position in the bytes of a request, and the token that was read last. Not thread-safe.
final class LineCursor {
    static final int COMMA = 1;
    static final int EQUALS = 2;
    static final int SPACE = 4;
    static final int END = 8;

    /// The error for a null byte.
    static final String NULL_BYTE = "a null byte (0x00) is not allowed; leave it out";

    static final String OPEN_STRING = "string is not closed by '\"'";

    private static final int BACKSLASH = 16;
    private static final int QUOTE = 32;
    private static final byte[] CLASSES = new byte[256];

    static {
        CLASSES[','] = COMMA;
        CLASSES['='] = EQUALS;
        CLASSES[' '] = SPACE;
        CLASSES['\n'] = END;
        CLASSES['\r'] = END;
        CLASSES['\\'] = BACKSLASH;
        CLASSES['"'] = QUOTE;
    }

    final byte[] in;
    final int end;
    int at;

    /// The token: these bytes, which are the input's or, where something was escaped, a copy.
    byte[] text;

    int from;
    int length;

    private int line = 1;
    private int lineStart;
    private byte[] scratch = {};

    LineCursor(byte[] in, int length) {
        this.in = in;
        this.end = length;
        this.text = in;
    }

    /// The number of the current line, from 1.
    int line() {
        return line;
    }

    boolean atEnd() {
        return at >= end;
    }

    boolean at(char c) {
        return at < end && in[at] == c;
    }

    /// Whether the line ends here.
    boolean atLineEnd() {
        return at >= end || in[at] == '\n' || in[at] == '\r';
    }

    boolean atByteOrderMark() {
        return at + 2 < end
                && in[at] == (byte) 0xEF
                && in[at + 1] == (byte) 0xBB
                && in[at + 2] == (byte) 0xBF;
    }

    /// Moves from the beginning or the end of a line to the next point. Any line may begin with a
    /// byte order mark, because people join files.
    ///
    /// @return false if there is none
    boolean nextPoint() {
        while (true) {
            skipSpaces();
            if (atByteOrderMark()) {
                at += 3;
                lineStart = at;
            } else if (atEnd()) {
                return false;
            } else if (atLineEnd() || at('#')) {
                skipLine();
            } else {
                return true;
            }
        }
    }

    void skipSpaces() {
        while (at < end && (in[at] == ' ' || in[at] == '\t')) {
            at++;
        }
    }

    /// Skips to the beginning of the next line.
    private void skipLine() {
        while (!atLineEnd()) {
            at++;
        }
        if (at < end) {
            at += in[at] == '\r' && at + 1 < end && in[at + 1] == '\n' ? 2 : 1;
            line++;
            lineStart = at;
        }
    }

    /// Reads up to a byte of one of the classes; a backslash escapes such a byte. Afterwards the
    /// position is that byte, or the end.
    void token(int stops) {
        int p = at;
        int escapes = 0;
        while (p < end) {
            int kind = CLASSES[in[p] & 0xFF];
            if ((kind & (stops | BACKSLASH)) != 0) {
                if ((kind & stops) != 0) {
                    break;
                }
                if (escapes(p, stops & ~END)) {
                    escapes++;
                    p++;
                }
            }
            p++;
        }
        text = in;
        from = at;
        length = p - at;
        at = p;
        if (escapes > 0) {
            unescape(stops & ~END);
        }
    }

    private boolean escapes(int backslash, int escapable) {
        return backslash + 1 < end && (CLASSES[in[backslash + 1] & 0xFF] & escapable) != 0;
    }

    private void unescape(int escapable) {
        if (scratch.length < length) {
            scratch = new byte[length * 2];
        }
        int to = from + length;
        int size = 0;
        for (int p = from; p < to; p++) {
            if (in[p] == '\\' && p + 1 < to && escapes(p, escapable)) {
                p++;
            }
            scratch[size++] = in[p];
        }
        text = scratch;
        from = 0;
        length = size;
    }

    /// Reads a quoted string, which may span lines; the position is its opening quote.
    void quoted() {
        int opening = at;
        int openingLine = line;
        int openingLineStart = lineStart;
        int p = at + 1;
        boolean escaped = false;
        while (p < end && in[p] != '"') {
            if (in[p] == '\\' && escapes(p, QUOTE | BACKSLASH)) {
                escaped = true;
                p++;
            } else if (in[p] == '\n') {
                line++;
                lineStart = p + 1;
            }
            p++;
        }
        if (p >= end) {
            line = openingLine;
            lineStart = openingLineStart;
            throw fail(opening, OPEN_STRING);
        }
        text = in;
        from = opening + 1;
        length = p - from;
        at = p + 1;
        if (escaped) {
            unescape(QUOTE | BACKSLASH);
        }
    }

    /// The token.
    String string() {
        return new String(text, from, length, StandardCharsets.UTF_8);
    }

    boolean tokenEquals(byte[] name) {
        return name.length == length && Arrays.equals(name, 0, length, text, from, from + length);
    }

    /// Moves to the beginning of a point that was read before.
    void rewind(int position, int itsLine) {
        at = position;
        line = itsLine;
    }

    /// Moves from the beginning of a point that may be malformed to its last line's end. A line end
    /// in a string belongs to the point, so that no text of a string is taken for a point. But a
    /// quote that nothing closes where a field can end takes no further line with it.
    void skipPoint() {
        token(SPACE | END);
        while (!atLineEnd()) {
            token(EQUALS | END);
            if (at('=')) {
                at++;
                skipString();
            }
        }
    }

    private void skipString() {
        if (!at('"')) {
            return;
        }
        int p = at + 1;
        int lines = 0;
        for (; p < end && in[p] != '"'; p++) {
            lines += in[p] == '\n' ? 1 : 0;
            p += in[p] == '\\' && escapes(p, QUOTE | BACKSLASH) ? 1 : 0;
        }
        boolean isLast = p + 1 == end;
        if (isLast || (p < end && (CLASSES[in[p + 1] & 0xFF] & (COMMA | SPACE | END)) != 0)) {
            at = p + 1;
            line += lines;
        }
    }

    /// What is wrong with a point. It has no stack trace, because a request may have millions.
    static final class BadPoint extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final ErrorCode code;
        final String problem;
        final int line;

        /// From 1; 0 if the problem is at no one place.
        final int column;

        BadPoint(ErrorCode code, String problem, int line, int column) {
            super(problem, null, false, false);
            this.code = code;
            this.problem = problem;
            this.line = line;
            this.column = column;
        }

        TerraneException.Rejected rejection() {
            return TerraneException.rejected(
                    code, "line %d, column %d: %s; nothing was written", line, column, problem);
        }
    }

    BadPoint fail(int position, String what) {
        return fail(ErrorCode.INVALID_LINE_PROTOCOL, position, what);
    }

    /// @param position a byte of the current line; counted in characters for the message
    BadPoint fail(ErrorCode code, int position, String what) {
        int column = 1;
        for (int p = lineStart; p < Math.min(position, end); p++) {
            column += (in[p] & 0xC0) == 0x80 ? 0 : 1;
        }
        boolean isNull = position < end && in[position] == 0;
        return new BadPoint(code, isNull ? NULL_BYTE : what, line, column);
    }
}
