package terrane.query.file;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FileRecord.Kind;
import terrane.query.result.SpreadsheetText;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/// Reads lines of fields: CSV, TSV, and the text formats of PostgreSQL and MySQL.
///
/// Blanks around a text are a part of it, unless the file shows that they are decoration: by blanks
/// around the names of its header, or by a row with a blank after every delimiter, also before a
/// number.
public final class DelimitedReader extends RecordReader {
    private final InputStream in;
    private final FieldScanner scanner;
    private final FieldSyntax syntax;
    private final byte[] nullText;
    private final List<String> names = new ArrayList<>();
    private final boolean isForSpreadsheets;
    private int titleLines;
    private boolean isPadded;

    /// The cells that a row must have. It may have more if they are empty.
    private int width;

    /// A cell behind the first whose column is not of text; 0 if there is none.
    private int typedCell;

    /// Whether the record is the first row of a file without a header, and [#next] is yet to come.
    private boolean isAhead;

    private DelimitedReader(
            UserFile source, FileFormat format, FileOptions options, InputStream in) {
        super(source, format, options);
        this.in = in;
        this.isForSpreadsheets = options.isOn(FileOption.SPREADSHEET);
        this.syntax =
                FieldSyntax.of(format, options.text(FileOption.DELIMITER).orElse("\t"), options);
        this.scanner = new FieldScanner(in, source.label(), syntax, FileRecord.BYTES_MAX);
        this.nullText = options.nullText(format).getBytes(StandardCharsets.UTF_8);
    }

    /// Reads up to the first row.
    ///
    /// @param expected the names of the table's columns, by which the header is found; may be empty
    public static RecordReader open(
            UserFile source, FileFormat format, FileOptions options, List<String> expected) {
        options.checkFor(format);
        try {
            var reader = new DelimitedReader(source, format, options, source.openText(options));
            try {
                reader.begin(expected);
            } catch (IOException | TerraneException e) {
                reader.close();
                throw e;
            }
            return reader;
        } catch (IOException e) {
            throw source.unreadable(e);
        }
    }

    private void begin(List<String> expected) throws IOException {
        scanner.skipLines(options.text(FileOption.SKIP_LINES).map(Long::parseLong).orElse(0L));
        if (syntax.isCsv() && (hasNames() || !options.has(FileOption.DELIMITER))) {
            var layout = HeaderFinder.find(scanner.head(), format(), options, expected);
            scanner.use(FieldSyntax.of(format(), layout.delimiter(), options));
            scanner.skipLines(layout.linesBefore());
            titleLines = layout.titleLines();
        }
        width = hasNames() ? 0 : expected.size();
        if (!scan()) {
            return;
        }
        isAhead = !hasNames();
        if (isAhead) {
            width = record.size();
            IntStream.rangeClosed(1, width).forEach(cell -> names.add("column_" + cell));
            return;
        }
        for (int cell = 0; cell < record.size(); cell++) {
            var written = record.string(cell);
            var name = expected.contains(written) ? written : ColumnMatcher.stripped(written);
            isPadded |= record.kind(cell) == Kind.BARE && !name.equals(written) && syntax.isCsv();
            names.add(name);
            width = name.isEmpty() ? width : cell + 1;
        }
    }

    @Override
    public List<String> names() {
        return List.copyOf(names);
    }

    @Override
    public boolean hasNames() {
        return options.hasHeader(format());
    }

    @Override
    void use(BitSet used, BitSet typed, int givenWidth) {
        typedCell = Math.max(0, typed.nextSetBit(1));
        width = hasNames() ? width : givenWidth;
    }

    @Override
    public boolean next() {
        try {
            while (isAhead || scan()) {
                isAhead = false;
                if (isWellFormed()) {
                    markNulls();
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw source.unreadable(e);
        }
    }

    /// Reads the next record that is not empty.
    private boolean scan() throws IOException {
        boolean isEnded = false;
        while (true) {
            isEnded |=
                    (format() == FileFormat.TEXT || (syntax.isCsv() && width > 1))
                            && scanner.acceptEndMark();
            if (!scanner.next(record)) {
                return false;
            }
            // In the formats of databases, an empty line is the empty text of a single column.
            if (isBlankFrom(0) && (syntax.isCsv() || width != 1 || isEnded)) {
                continue;
            }
            if (isEnded) {
                throw source.refusal(
                        position()
                                + " follows the line \\. that ends the rows; remove one of them");
            }
            if (isForSpreadsheets) {
                restoreFormulas();
            }
            return true;
        }
    }

    private void restoreFormulas() {
        for (int cell = 0; cell < record.size(); cell++) {
            if (record.start(cell) < record.end(cell)
                    && record.bytes()[record.start(cell)] == '\'') {
                var text = record.string(cell);
                record.skip(cell, text.length() - SpreadsheetText.restore(text).length());
            }
        }
    }

    private boolean isBlankFrom(int first) {
        for (int cell = first; cell < record.size(); cell++) {
            if (!record.isBlank(cell)) {
                return false;
            }
        }
        return true;
    }

    private boolean isWellFormed() {
        var fault = scanner.fault();
        int widthMax = hasNames() ? names.size() : width;
        if (fault != null) {
            fault +=
                    (": double each quote within quotes, or set %s if a backslash marks "
                                    + "them, or %s if quotes are plain text")
                            .formatted(
                                    options.example(FileOption.ESCAPE, "\\"),
                                    options.example(FileOption.QUOTE, ""));
        } else if (record.size() < width) {
            fault = "the row has %d of %d fields".formatted(record.size(), width) + widthAdvice();
        } else if (!isBlankFrom(widthMax)) {
            fault =
                    "the row has %d fields instead of %d; a value with the delimiter in it needs %s"
                                    .formatted(
                                            record.size(),
                                            widthMax,
                                            syntax.isCsv() ? "quotes" : "a backslash")
                            + widthAdvice();
        }
        if (fault != null) {
            refuseRecord(ErrorCode.INVALID_ARGUMENT, "", fault);
        }
        return fault == null;
    }

    private String widthAdvice() {
        if (record.size() == 1 || width == 1) {
            return "; check " + options.label(FileOption.DELIMITER);
        }
        return hasNames() || options.areFlags()
                ? ""
                : "; list the columns behind the table's name if the rows have others";
    }

    private void markNulls() {
        if (!syntax.isCsv()) {
            return; // the scanner has found them
        }
        boolean trims = isPadded || isPaddedRow();
        for (int cell = 0; cell < record.size(); cell++) {
            if (record.kind(cell) != Kind.BARE) {
                continue;
            }
            if (trims) {
                record.trim(cell);
            }
            if (record.is(cell, nullText)) {
                record.setKind(cell, Kind.NULL);
            }
        }
    }

    private boolean isPaddedRow() {
        if (typedCell == 0 || !beginsWithBlank(typedCell)) {
            return false;
        }
        return IntStream.range(1, width)
                .allMatch(cell ->
                        record.kind(cell) == Kind.TEXT
                                || beginsWithBlank(cell)
                                || record.isBlank(cell));
    }

    private boolean beginsWithBlank(int cell) {
        return record.kind(cell) == Kind.BARE
                && record.start(cell) < record.end(cell)
                && record.bytes()[record.start(cell)] == ' ';
    }

    @Override
    public String position() {
        return "line " + scanner.recordLine();
    }

    @Override
    List<String> notices() {
        var notices = new ArrayList<>(super.notices());
        if (titleLines > 0) {
            notices.addFirst(
                    "%s: skipped %d %s above the header"
                            .formatted(
                                    source.label(),
                                    titleLines,
                                    titleLines == 1 ? "line" : "lines"));
        }
        return notices;
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            throw source.unreadable(e);
        }
    }
}
