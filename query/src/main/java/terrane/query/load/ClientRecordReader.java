package terrane.query.load;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.load.RecordLayout.Style;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Divides a client's bytes into records and fields, by the rules of PostgreSQL or MySQL. It reads
/// bytes, not characters, because escapes stand for bytes and MySQL sends binary values as they
/// are.
final class ClientRecordReader {
    /// A row of the largest size in hexadecimal digits. A quote that does not end stops here.
    private static final int RECORD_BYTES_MAX = 9 << 20;

    /// More than a table has columns.
    private static final int FIELDS_MAX = 20_000;

    private static final int BUFFER_BYTES = 1 << 16;
    private static final int END = -1;

    /// Equal to no byte, and not to the end.
    private static final int NONE = -2;

    private static final byte[] LF = {'\n'};
    private static final byte[] CRLF = {'\r', '\n'};
    private static final byte[] CR = {'\r'};
    private static final byte[] END_MARK = {'\\', '.'};
    private static final byte[] NULL_WORD = {'N', 'U', 'L', 'L'};

    /// @param bytes without quotes and escapes
    record Cell(byte[] bytes, boolean isNull) {}

    private final InputStream in;
    private final Style style;
    private final byte[] delimiter;
    private final byte[] nullText;
    private final byte[] linePrefix;
    private final int quote;
    private final int escape;
    private final byte[] buffer;

    /// Empty while every usual line end counts.
    private byte[] lineEnd;

    private int at;
    private int limit;
    private boolean isDrained;
    private byte[] field = new byte[256];
    private int fieldSize;
    private int recordSize;
    private long lineFeeds;
    private long line;
    private boolean isHeader;
    private boolean isPadded;

    ClientRecordReader(InputStream in, RecordLayout layout) {
        this.in = in;
        this.style = layout.style();
        this.delimiter = layout.delimiter().getBytes(StandardCharsets.UTF_8);
        this.nullText = layout.nullText().getBytes(StandardCharsets.UTF_8);
        this.linePrefix = layout.linePrefix().getBytes(StandardCharsets.UTF_8);
        this.lineEnd = layout.lineEnd().getBytes(StandardCharsets.UTF_8);
        this.quote = layout.quote().isEmpty() ? NONE : layout.quote().charAt(0);
        this.escape = layout.escape().isEmpty() ? NONE : layout.escape().charAt(0);
        int marks = delimiter.length + nullText.length + linePrefix.length + lineEnd.length;
        this.buffer = new byte[BUFFER_BYTES + marks];
    }

    /// Where the last record begins, from 1.
    long line() {
        return line;
    }

    /// The bytes in the fields of the last record.
    int sizeBytes() {
        return recordSize;
    }

    /// Makes blanks behind a delimiter no part of the next field.
    void skipPadding() {
        isPadded = true;
    }

    /// @param isBeforeRows whether the record is a title or a header, which has no prefix
    /// @return empty at the end
    Optional<List<Cell>> next(boolean isBeforeRows) throws IOException {
        isHeader = isBeforeRows;
        while (!isBeforeRows && linePrefix.length > 0 && peek(0) != END && !accept(linePrefix)) {
            take();
        }
        line = lineFeeds + 1;
        recordSize = 0;
        if (peek(0) == END || isAtEndMark()) {
            return Optional.empty();
        }
        var cells = new ArrayList<Cell>();
        do {
            if (cells.size() == FIELDS_MAX) {
                throw refusal("it has too many fields; check the delimiter and the line ends");
            }
            while (isPadded && peek(0) == ' ') {
                take();
            }
            fieldSize = 0;
            cells.add(style == Style.MYSQL ? mySqlField() : postgresField());
        } while (!acceptLineEnd() && accept(delimiter));
        return Optional.of(cells);
    }

    /// psql sends this line behind the rows of a script.
    private boolean isAtEndMark() throws IOException {
        if (style == Style.MYSQL || !isAt(END_MARK, 0) || !isAtLineEnd(END_MARK.length)) {
            return false;
        }
        at += END_MARK.length;
        while (peek(0) == '\r' || peek(0) == '\n') {
            take();
        }
        if (peek(0) != END) {
            throw refusal("rows follow the end mark \\.; remove it, or put it in quotes");
        }
        return true;
    }

    private Cell postgresField() throws IOException {
        if (isAt(nullText, 0) && isAtFieldEnd(nullText.length)) {
            at += nullText.length;
            return new Cell(nullText, true);
        }
        while (!isAtFieldEnd(0)) {
            int next = take();
            if (next == quote) {
                postgresQuoted();
            } else {
                add(next == escape && style == Style.POSTGRES_TEXT ? postgresEscaped() : next);
            }
        }
        return cell();
    }

    private void postgresQuoted() throws IOException {
        while (true) {
            int next = takeInQuotes();
            if (next == escape && (peek(0) == quote || peek(0) == escape)) {
                add(take());
            } else if (next == quote) {
                return;
            } else {
                add(next);
            }
        }
    }

    private int postgresEscaped() throws IOException {
        if (digit(peek(0), 8) >= 0) {
            return number(8, 3);
        }
        int next = peek(0) == END ? escape : take();
        return switch (next) {
            case 'x' -> digit(peek(0), 16) >= 0 ? number(16, 2) : next;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'v' -> 0x0B;
            default -> next;
        };
    }

    private int number(int radix, int digitsMax) throws IOException {
        int value = 0;
        for (int i = 0; i < digitsMax && digit(peek(0), radix) >= 0; i++) {
            value = value * radix + digit(take(), radix);
        }
        return value;
    }

    private static int digit(int character, int radix) {
        return character < 0 ? -1 : Character.digit(character, radix);
    }

    private Cell mySqlField() throws IOException {
        if (peek(0) == quote) {
            take();
            return mySqlQuoted();
        }
        boolean hasEscapes = escape != NONE && escape != quote;
        if (hasEscapes && peek(0) == escape && peek(1) == 'N' && isAtFieldEnd(2)) {
            at += 2;
            return new Cell(NULL_WORD, true);
        }
        boolean hasNullWord = quote != NONE || escape == NONE;
        if (hasNullWord && isAt(NULL_WORD, 0) && isAtFieldEnd(NULL_WORD.length)) {
            at += NULL_WORD.length;
            return new Cell(NULL_WORD, true);
        }
        while (!isAtFieldEnd(0)) {
            int next = take();
            add(hasEscapes && next == escape ? mySqlEscaped() : next);
        }
        return cell();
    }

    /// A quote ends the field only before a terminator.
    private Cell mySqlQuoted() throws IOException {
        while (true) {
            int next = takeInQuotes();
            if (next == quote && peek(0) == quote) {
                add(take());
            } else if (next == quote && (isAtFieldEnd(0) || isAt(CRLF, 0))) {
                at += isAtFieldEnd(0) ? 0 : 1;
                return cell();
            } else {
                add(next == escape && escape != quote ? mySqlEscaped() : next);
            }
        }
    }

    private int mySqlEscaped() throws IOException {
        int next = peek(0) == END ? escape : take();
        return switch (next) {
            case '0' -> 0;
            case 'b' -> '\b';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'Z' -> 0x1A;
            default -> next;
        };
    }

    private Cell cell() {
        return new Cell(Arrays.copyOf(field, fieldSize), false);
    }

    private void add(int value) {
        if (++recordSize > RECORD_BYTES_MAX) {
            throw refusal(
                    "it has more than %d MiB; check the quotes and the line ends"
                            .formatted(RECORD_BYTES_MAX >> 20));
        }
        if (fieldSize == field.length) {
            field = Arrays.copyOf(field, 2 * fieldSize);
        }
        field[fieldSize++] = (byte) value;
    }

    private boolean isAtFieldEnd(int offset) throws IOException {
        return isAt(delimiter, offset) || isAtLineEnd(offset);
    }

    /// MySQL writes a CR of a value without an escape, so there a single one ends only a header.
    private boolean isAtLineEnd(int offset) throws IOException {
        int next = peek(offset);
        if (next == END) {
            return true;
        }
        if (lineEnd.length > 0) {
            return isAt(lineEnd, offset);
        }
        return next == '\n'
                || (next == '\r' && (style != Style.MYSQL || isHeader || isAt(CRLF, offset)));
    }

    private boolean acceptLineEnd() throws IOException {
        if (peek(0) == END || !isAtLineEnd(0)) {
            return false;
        }
        var found = lineEnd.length > 0 ? lineEnd : isAt(CRLF, 0) ? CRLF : isAt(LF, 0) ? LF : CR;
        // Behind a CRLF a single LF still ends a line: no value has one without an escape.
        if (style == Style.MYSQL && !Arrays.equals(found, CRLF)) {
            lineEnd = found;
        }
        at += found.length;
        lineFeeds++;
        return true;
    }

    private boolean accept(byte[] mark) throws IOException {
        boolean isThere = isAt(mark, 0);
        at += isThere ? mark.length : 0;
        return isThere;
    }

    private boolean isAt(byte[] mark, int offset) throws IOException {
        for (int i = 0; i < mark.length; i++) {
            if (peek(offset + i) != (mark[i] & 0xFF)) {
                return false;
            }
        }
        return true;
    }

    private int takeInQuotes() throws IOException {
        if (peek(0) == END) {
            throw refusal("a quote begins and does not end; check the quotes and their escape");
        }
        return take();
    }

    private int take() throws IOException {
        int next = peek(0);
        at++;
        lineFeeds += next == '\n' ? 1 : 0;
        return next;
    }

    private int peek(int offset) throws IOException {
        return at + offset < limit ? buffer[at + offset] & 0xFF : fill(offset);
    }

    private int fill(int offset) throws IOException {
        System.arraycopy(buffer, at, buffer, 0, limit - at);
        limit -= at;
        at = 0;
        while (limit <= offset && !isDrained) {
            int count = in.read(buffer, limit, buffer.length - limit);
            isDrained = count < 0;
            limit += Math.max(0, count);
        }
        return offset < limit ? buffer[offset] & 0xFF : END;
    }

    TerraneException refusal(String problem) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "line %d: %s", line, problem);
    }
}
