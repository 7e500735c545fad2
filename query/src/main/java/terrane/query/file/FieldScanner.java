package terrane.query.file;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FileRecord.Kind;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Splits UTF-8 into records and their fields. It guesses nothing.
final class FieldScanner {
    static final int NONE = -1;

    /// Also the part of a file in which its header is looked for.
    private static final int BUFFER_BYTES = 1 << 17;

    /// @param quote a character of ASCII, or [#NONE]
    /// @param escape the same. CSV has it only within quotes.
    /// @param nullText for the formats with backslashes, which compare it before they unescape
    record Syntax(FileFormat format, String delimiter, int quote, int escape, String nullText) {
        static Syntax of(FileFormat format, String delimiter, FileOptions options) {
            boolean isCsv = format == FileFormat.CSV || format == FileFormat.TSV;
            int quote = character(options, FileOption.QUOTE, isCsv ? '"' : NONE);
            int escape = character(options, FileOption.ESCAPE, isCsv ? NONE : '\\');
            return new Syntax(
                    format,
                    delimiter,
                    quote,
                    escape == quote ? NONE : escape,
                    options.nullText(format));
        }

        private static int character(FileOptions options, FileOption option, int otherwise) {
            return options.text(option)
                    .map(text -> text.isEmpty() ? NONE : text.charAt(0))
                    .orElse(otherwise);
        }

        boolean isCsv() {
            return format == FileFormat.CSV || format == FileFormat.TSV;
        }
    }

    private final InputStream in;
    private final String label;
    private final byte[] buffer;
    private int at;
    private int limit;
    private boolean isAtEnd;

    private Syntax syntax;
    private byte[] delimiter = {};
    private byte[] nullText = {};
    private final boolean[] endsBare = new boolean[256];
    private final boolean[] endsQuoted = new boolean[256];

    /// Whether a carriage return without a line feed ends a line. MySQL leaves it in values.
    private boolean endsAtReturn = true;

    private long line = 1;
    private long recordLine = 1;
    private @Nullable String fault;

    /// @param label of the file in errors
    FieldScanner(InputStream in, String label, Syntax syntax) {
        this(in, label, syntax, new byte[BUFFER_BYTES]);
    }

    /// Scans a text that is in memory, and does not change it.
    FieldScanner(byte[] text, Syntax syntax) {
        this(InputStream.nullInputStream(), "", syntax, text);
        limit = text.length;
        isAtEnd = true;
    }

    private FieldScanner(InputStream in, String label, Syntax syntax, byte[] buffer) {
        this.in = in;
        this.label = label;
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

    void use(Syntax newSyntax) {
        syntax = newSyntax;
        delimiter = syntax.delimiter().getBytes(StandardCharsets.UTF_8);
        nullText = syntax.nullText().getBytes(StandardCharsets.UTF_8);
        endsAtReturn = syntax.format() != FileFormat.MYSQL;
        for (int c = 0; c < 256; c++) {
            boolean isLineEnd = c == '\n' || c == '\r';
            endsBare[c] =
                    isLineEnd
                            || c == (delimiter[0] & 0xff)
                            || (c == syntax.escape() && !syntax.isCsv());
            endsQuoted[c] = isLineEnd || c == syntax.quote() || c == syntax.escape();
        }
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
    long recordLine() {
        return recordLine;
    }

    /// What is wrong with the last record; null if nothing is.
    @Nullable String fault() {
        return fault;
    }

    /// @return false at the end
    /// @throws TerraneException.Rejected if the record has no end
    boolean next(FileRecord record) throws IOException {
        record.clear(0);
        fault = null;
        recordLine = line;
        if (!has(1)) {
            return false;
        }
        while (true) {
            readField(record);
            if (!has(1) || acceptLineEnd()) {
                return true;
            }
            at += delimiter.length;
            if (record.size() >= FileRecord.CELLS_MAX) {
                throw refusal(
                        recordLine, "the row has more than " + FileRecord.CELLS_MAX + " fields");
            }
        }
    }

    /// Stops before a delimiter, a line end, or the end.
    private void readField(FileRecord record) throws IOException {
        int start = record.sizeBytes();
        if (!syntax.isCsv() && isAhead(nullText, 0) && isFieldEnd(nullText.length)) {
            record.append(nullText, 0, nullText.length);
            at += nullText.length;
            record.add(Kind.NULL, start);
        } else if (acceptOpeningQuote()) {
            readQuoted(record);
            record.add(Kind.TEXT, start);
        } else {
            readBare(record);
            record.add(Kind.BARE, start);
        }
    }

    private boolean acceptOpeningQuote() throws IOException {
        int blanks = 0;
        while (syntax.isCsv()
                && has(blanks + 1)
                && buffer[at + blanks] == ' '
                && delimiter[0] != ' ') {
            blanks++;
        }
        if (syntax.quote() == NONE || !has(blanks + 1) || buffer[at + blanks] != syntax.quote()) {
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
            } else {
                record.append(c);
            }
        }
    }

    private void readQuoted(FileRecord record) throws IOException {
        long opened = line;
        while (record.sizeBytes() <= FileRecord.BYTES_MAX && copyUntil(endsQuoted, record)) {
            byte c = buffer[at++];
            if (c == syntax.quote()) {
                if (has(1) && buffer[at] == c) {
                    at++;
                } else if (syntax.isCsv() || isFieldEnd(0)) {
                    finishQuoted(record);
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
                "the quote that begins field %d is not closed".formatted(record.size() + 1));
    }

    private void finishQuoted(FileRecord record) throws IOException {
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
        boolean isMySql = syntax.format() == FileFormat.MYSQL;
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
    boolean acceptEndMark() throws IOException {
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
        if (record.sizeBytes() > FileRecord.BYTES_MAX) {
            throw refusal(
                    recordLine, "the row is longer than 16 MiB; check that its quotes are closed");
        }
    }

    private boolean isFieldEnd(int offset) throws IOException {
        return !has(offset + 1) || isAhead(delimiter, offset) || isLineEnd(offset);
    }

    private boolean isLineEnd(int offset) throws IOException {
        byte c = buffer[at + offset];
        return c == '\n'
                || (c == '\r'
                        && (endsAtReturn || (has(offset + 2) && buffer[at + offset + 1] == '\n')));
    }

    private boolean acceptLineEnd() throws IOException {
        if (!isLineEnd(0)) {
            return false;
        }
        if (buffer[at++] == '\r' && has(1) && buffer[at] == '\n') {
            at++;
        }
        line++;
        return true;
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
                ErrorCode.INVALID_ARGUMENT, "%s, line %d: %s", label, where, problem);
    }
}
