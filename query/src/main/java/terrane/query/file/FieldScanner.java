package terrane.query.file;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FieldSyntax.Style;
import terrane.query.file.FileRecord.Kind;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Splits bytes into records and their fields, for files and for the rows that clients send. It
/// guesses nothing. It reads bytes, not characters, because escapes stand for bytes and MySQL
/// writes binary values as they are.
public final class FieldScanner {
    /// Also the part of a file in which its header is looked for.
    private static final int BUFFER_BYTES = 1 << 17;

    private static final byte[] NULL_WORD = {'N', 'U', 'L', 'L'};
    private static final byte[] CRLF = {'\r', '\n'};

    private final InputStream in;
    private final String label;
    private final int recordBytesMax;
    private final byte[] buffer;
    private int at;
    private int limit;
    private boolean isAtEnd;

    private FieldSyntax syntax;
    private byte[] delimiter = {};
    private byte[] nullText = {};
    private byte[] linePrefix = {};

    /// Empty while every usual line end counts.
    private byte[] lineEnd = {};

    private final boolean[] endsBare = new boolean[256];
    private final boolean[] endsQuoted = new boolean[256];

    private boolean isHeader;
    private boolean isPadded;
    private long line = 1;
    private long recordLine = 1;
    private @Nullable String fault;

    /// @param label of the file in errors; may be empty
    public FieldScanner(InputStream in, String label, FieldSyntax syntax, int recordBytesMax) {
        this(in, label, syntax, recordBytesMax, new byte[BUFFER_BYTES]);
    }

    /// Scans a text that is in memory, and does not change it.
    FieldScanner(byte[] text, FieldSyntax syntax) {
        this(InputStream.nullInputStream(), "", syntax, FileRecord.BYTES_MAX, text);
        limit = text.length;
        isAtEnd = true;
    }

    private FieldScanner(
            InputStream in, String label, FieldSyntax syntax, int recordBytesMax, byte[] buffer) {
        this.in = in;
        this.label = label;
        this.recordBytesMax = recordBytesMax;
        this.buffer = buffer;
        this.syntax = syntax;
        use(syntax);
    }

    /// A second scanner at the same place of a text in memory.
    FieldScanner fork() {
        var fork = new FieldScanner(buffer, syntax);
        fork.at = at;
        return fork;
    }

    void use(FieldSyntax newSyntax) {
        syntax = newSyntax;
        delimiter = syntax.delimiter().getBytes(StandardCharsets.UTF_8);
        nullText = syntax.nullText().getBytes(StandardCharsets.UTF_8);
        linePrefix = syntax.linePrefix().getBytes(StandardCharsets.UTF_8);
        lineEnd = syntax.lineEnd().getBytes(StandardCharsets.UTF_8);
        for (int c = 0; c < 256; c++) {
            boolean isLineEnd = c == '\n' || c == '\r';
            endsBare[c] =
                    isLineEnd
                            || c == (delimiter[0] & 0xff)
                            || (lineEnd.length > 0 && c == (lineEnd[0] & 0xff))
                            || (c == syntax.quote() && syntax.style() == Style.POSTGRES_CSV)
                            || (c == syntax.escape() && !syntax.isCsv());
            endsQuoted[c] = isLineEnd || c == syntax.quote() || c == syntax.escape();
        }
    }

    /// Makes blanks behind a delimiter no part of the next field.
    public void skipPadding() {
        isPadded = true;
    }

    /// The text that comes next, as far as the buffer holds it.
    byte[] head() throws IOException {
        var _ = has(buffer.length);
        return Arrays.copyOfRange(buffer, at, limit);
    }

    /// Skips lines whatever quotes they have.
    void skipLines(long count) throws IOException {
        for (long last = line + count; line < last && has(1); ) {
            if (!acceptLineEnd()) {
                at++;
            }
        }
    }

    /// The line in which the last record begins.
    public long recordLine() {
        return recordLine;
    }

    /// What is wrong with the last record; null if nothing is.
    @Nullable String fault() {
        return fault;
    }

    /// As [#next], for a title or a header, which has no prefix.
    public boolean nextHeader(FileRecord record) throws IOException {
        isHeader = true;
        try {
            return next(record);
        } finally {
            isHeader = false;
        }
    }

    /// @return false at the end
    /// @throws TerraneException.Rejected if the record has no end
    public boolean next(FileRecord record) throws IOException {
        record.clear(0);
        fault = null;
        while (!isHeader && has(1) && !accept(linePrefix)) {
            line += buffer[at++] == '\n' ? 1 : 0;
        }
        recordLine = line;
        if (!has(1)) {
            return false;
        }
        while (true) {
            while (isPadded && has(1) && buffer[at] == ' ') {
                at++;
            }
            readField(record);
            if (!has(1) || acceptLineEnd()) {
                return true;
            }
            at += delimiter.length;
            if (record.size() >= FileRecord.CELLS_MAX) {
                throw refusal(
                        recordLine,
                        "the row has more than %d fields; check the delimiter and the line ends"
                                .formatted(FileRecord.CELLS_MAX));
            }
        }
    }

    /// Stops before a delimiter, a line end, or the end.
    private void readField(FileRecord record) throws IOException {
        int start = record.sizeBytes();
        if (syntax.style() != Style.CSV
                && (acceptField(nullText, record)
                        || (syntax.hasNullWord() && acceptField(NULL_WORD, record)))) {
            record.add(Kind.NULL, start);
        } else if (acceptOpeningQuote()) {
            readQuoted(record);
            finishQuoted(record);
            record.add(Kind.TEXT, start);
        } else {
            readBare(record);
            record.add(Kind.BARE, start);
        }
    }

    /// Reads a field that is written exactly so.
    private boolean acceptField(byte[] text, FileRecord record) throws IOException {
        boolean isThere = isAhead(text, 0) && isFieldEnd(text.length);
        if (isThere) {
            record.append(text, 0, text.length);
            at += text.length;
        }
        return isThere;
    }

    private boolean acceptOpeningQuote() throws IOException {
        int blanks = 0;
        while (syntax.style() == Style.CSV
                && has(blanks + 1)
                && buffer[at + blanks] == ' '
                && delimiter[0] != ' ') {
            blanks++;
        }
        if (syntax.quote() == FieldSyntax.NONE
                || !has(blanks + 1)
                || buffer[at + blanks] != syntax.quote()) {
            return false;
        }
        at += blanks + 1;
        return true;
    }

    private void readBare(FileRecord record) throws IOException {
        while (copyUntil(endsBare, record) && !isFieldEnd(0)) {
            checkSize(record);
            byte c = buffer[at++];
            if (c == syntax.escape() && !syntax.isCsv()) {
                unescape(record);
            } else if (c == syntax.quote() && syntax.style() == Style.POSTGRES_CSV) {
                readQuoted(record);
            } else {
                line += c == '\n' ? 1 : 0;
                record.append(c);
            }
        }
    }

    private void readQuoted(FileRecord record) throws IOException {
        long opened = line;
        while (record.sizeBytes() <= recordBytesMax && copyUntil(endsQuoted, record)) {
            byte c = buffer[at++];
            if (c == syntax.quote()) {
                if (isDoubled(c)) {
                    at++;
                } else if (syntax.isCsv() || isFieldEnd(0) || isAhead(CRLF, 0)) {
                    return;
                }
                record.append(c);
            } else if (c == syntax.escape()) {
                unescape(record);
            } else {
                line += c == '\n' || !(has(1) && buffer[at] == '\n') ? 1 : 0;
                record.append(c);
            }
        }
        throw refusal(
                opened,
                "the quote that begins field %d is not closed; check the quotes and their escape"
                        .formatted(record.size() + 1));
    }

    /// With an escape of its own, PostgreSQL takes two quotes for an end and a beginning.
    private boolean isDoubled(byte quote) throws IOException {
        return has(1)
                && buffer[at] == quote
                && (syntax.style() != Style.POSTGRES_CSV || syntax.escape() == FieldSyntax.NONE);
    }

    private void finishQuoted(FileRecord record) throws IOException {
        if (syntax.style() == Style.POSTGRES_CSV) {
            readBare(record);
            return;
        }
        if (!syntax.isCsv()) {
            at += isFieldEnd(0) ? 0 : 1; // the CR of a CRLF
            readBare(record);
            return;
        }
        while (!isFieldEnd(0) && FileRecord.isBlank(buffer[at])) {
            at++;
        }
        if (!isFieldEnd(0)) {
            fault = "field %d goes on behind its closing quote".formatted(record.size() + 1);
            readBare(record);
        }
    }

    /// Reads what follows the escape character.
    private void unescape(FileRecord record) throws IOException {
        if (syntax.isCsv() || !has(1)) {
            boolean escapes =
                    has(1) && (buffer[at] == syntax.quote() || buffer[at] == syntax.escape());
            record.append(escapes ? buffer[at++] : syntax.escape());
            return;
        }
        byte c = buffer[at++];
        line += c == '\n' ? 1 : 0;
        boolean isMySql = syntax.style() == Style.MYSQL;
        int known = (isMySql ? "bnrt0Z" : "bnrtfv").indexOf(c);
        if (known >= 0) {
            record.append((isMySql ? "\b\n\r\t\0\032" : "\b\n\r\t\f\013").charAt(known));
        } else if (!isMySql && c >= '0' && c <= '7') {
            at--;
            record.append(readDigits(8, 3));
        } else if (!isMySql && c == 'x' && has(1) && Character.digit(buffer[at], 16) >= 0) {
            record.append(readDigits(16, 2));
        } else {
            record.append(c);
        }
    }

    private int readDigits(int radix, int digitsMax) throws IOException {
        int value = 0;
        for (int i = 0; i < digitsMax && has(1) && Character.digit(buffer[at], radix) >= 0; i++) {
            value = value * radix + Character.digit(buffer[at++], radix);
        }
        return value;
    }

    /// Skips PostgreSQL's end of data, a line of `\.`.
    public boolean acceptEndMark() throws IOException {
        boolean isMark =
                has(2) && buffer[at] == '\\' && buffer[at + 1] == '.' && (!has(3) || isLineEnd(2));
        if (isMark) {
            skipLines(1);
        }
        return isMark;
    }

    /// @return false if the text ends before such a byte
    private boolean copyUntil(boolean[] ends, FileRecord record) throws IOException {
        while (has(1)) {
            int end = at;
            while (end < limit && !ends[buffer[end] & 0xff]) {
                end++;
            }
            record.append(buffer, at, end - at);
            at = end;
            if (end < limit) {
                return true;
            }
            checkSize(record);
        }
        return false;
    }

    private void checkSize(FileRecord record) {
        if (record.sizeBytes() > recordBytesMax) {
            throw refusal(
                    recordLine,
                    "the row is longer than %d MiB; check its quotes and the line ends"
                            .formatted(recordBytesMax >> 20));
        }
    }

    private boolean isFieldEnd(int offset) throws IOException {
        return !has(offset + 1) || isAhead(delimiter, offset) || isLineEnd(offset);
    }

    /// MySQL writes a CR of a value without an escape, so there a single one ends only a header.
    private boolean isLineEnd(int offset) throws IOException {
        if (lineEnd.length > 0) {
            return isAhead(lineEnd, offset);
        }
        byte c = buffer[at + offset];
        return c == '\n'
                || (c == '\r'
                        && (syntax.style() != Style.MYSQL || isHeader || isAhead(CRLF, offset)));
    }

    private boolean acceptLineEnd() throws IOException {
        if (!isLineEnd(0)) {
            return false;
        }
        // In MySQL's files the first line end stays. Behind a CRLF a single LF still ends a line,
        // because no value has one without an escape.
        if (lineEnd.length > 0) {
            at += lineEnd.length;
        } else if (!accept(CRLF)) {
            byte found = buffer[at++];
            lineEnd = syntax.style() == Style.MYSQL ? new byte[] {found} : lineEnd;
        }
        line++;
        return true;
    }

    private boolean accept(byte[] text) throws IOException {
        boolean isThere = isAhead(text, 0);
        at += isThere ? text.length : 0;
        return isThere;
    }

    private boolean isAhead(byte[] text, int offset) throws IOException {
        for (int i = 0; i < text.length; i++) {
            if (!has(offset + i + 1) || buffer[at + offset + i] != text[i]) {
                return false;
            }
        }
        return true;
    }

    /// Whether so many bytes follow; reads them into the buffer if need be.
    private boolean has(int count) throws IOException {
        return limit - at >= count || fill(count);
    }

    private boolean fill(int count) throws IOException {
        if (isAtEnd || count > buffer.length) {
            return false;
        }
        System.arraycopy(buffer, at, buffer, 0, limit - at);
        limit -= at;
        at = 0;
        while (limit < count && !isAtEnd) {
            int read = in.read(buffer, limit, buffer.length - limit);
            isAtEnd = read < 0;
            limit += Math.max(read, 0);
        }
        return limit >= count;
    }

    private TerraneException refusal(long where, String problem) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%sline %d: %s",
                label.isEmpty() ? "" : label + ", ",
                where,
                problem);
    }
}
