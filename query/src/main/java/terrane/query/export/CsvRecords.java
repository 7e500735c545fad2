package terrane.query.export;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.result.SpreadsheetText;

/// Decides where the fields of CSV and TSV have quotes. Only NULL is the text of NULL without them.
final class CsvRecords {
    /// A reader may take one of these as the delimiter.
    private static final String USUAL_DELIMITERS = ",;\t|";

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private final String delimiter;
    private final String quote;
    private final String escape;
    private final String nullText;
    private final String special;
    private final boolean isForSpreadsheets;

    /// @throws TerraneException.Rejected if a reader could not find the text of NULL
    CsvRecords(FileFormat format, FileOptions options) {
        delimiter =
                options.text(FileOption.DELIMITER).orElse(format == FileFormat.TSV ? "\t" : ",");
        quote = options.text(FileOption.QUOTE).orElse("\"");
        escape = options.text(FileOption.ESCAPE).filter(text -> !text.isEmpty()).orElse(quote);
        nullText = options.nullText(format);
        special = delimiter + quote + "\r\n";
        isForSpreadsheets = options.isOn(FileOption.SPREADSHEET);
        if (hasAny(nullText, special)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "NULL cannot contain the delimiter, the quote or a line end; choose one such as"
                            + " '\\N'");
        }
    }

    String delimiter() {
        return delimiter;
    }

    String nullText() {
        return nullText;
    }

    /// Adds a text or a name.
    ///
    /// @param isFirstLine whether readers look for the delimiter here
    void addText(String given, boolean isQuoted, boolean isFirstLine, StringBuilder line) {
        var text = isForSpreadsheets ? SpreadsheetText.protect(given) : given;
        boolean isSafer =
                text.isEmpty()
                        || isBlank(text.charAt(0))
                        || isBlank(text.charAt(text.length() - 1))
                        || ((isFirstLine || isForSpreadsheets) && hasAny(text, USUAL_DELIMITERS));
        add(text, isQuoted || (isSafer && !quote.isEmpty()), line);
    }

    private static boolean isBlank(char character) {
        return character <= ' ' || character == BYTE_ORDER_MARK || Character.isSpaceChar(character);
    }

    /// @param isQuoted whether it gets quotes also if it needs none
    void add(String text, boolean isQuoted, StringBuilder line) {
        if (!isQuoted && !text.equals(nullText) && !hasAny(text, special)) {
            line.append(text);
            return;
        }
        if (quote.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the value %s needs quotes; leave QUOTE out, or choose another DELIMITER or"
                            + " NULL",
                    TerraneException.quoted(text));
        }
        line.append(quote);
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == quote.charAt(0) || next == escape.charAt(0)) {
                line.append(escape);
            }
            line.append(next);
        }
        line.append(quote);
    }

    private static boolean hasAny(String text, String characters) {
        for (int i = 0; i < characters.length(); i++) {
            if (text.indexOf(characters.charAt(i)) >= 0) {
                return true;
            }
        }
        return false;
    }
}
