package terrane.query.file;

/// How a text is divided into records and fields.
///
/// @param quote a character of ASCII, or [#NONE]
/// @param escape the same; none if it equals the quote. CSV has it only within quotes.
/// @param nullText is compared before escapes are read; [Style#CSV] leaves it to the caller
/// @param linePrefix behind which a record begins; the text before it is skipped
/// @param lineEnd empty for LF, CRLF and CR
public record FieldSyntax(
        Style style,
        String delimiter,
        int quote,
        int escape,
        String nullText,
        String linePrefix,
        String lineEnd) {
    public static final int NONE = -1;

    /// Whose rules of quotes and escapes hold.
    public enum Style {
        /// A quote counts only at the beginning of a field.
        CSV,
        /// Quotes may begin and end anywhere in a field.
        POSTGRES_CSV,
        POSTGRES_TEXT,
        MYSQL
    }

    public FieldSyntax {
        escape = escape == quote ? NONE : escape;
    }

    static FieldSyntax of(FileFormat format, String delimiter, FileOptions options) {
        var style =
                switch (format) {
                    case TEXT -> Style.POSTGRES_TEXT;
                    case MYSQL -> Style.MYSQL;
                    default -> Style.CSV;
                };
        boolean isCsv = style == Style.CSV;
        return new FieldSyntax(
                style,
                delimiter,
                character(options.text(FileOption.QUOTE).orElse(isCsv ? "\"" : "")),
                character(options.text(FileOption.ESCAPE).orElse(isCsv ? "" : "\\")),
                options.nullText(format),
                "",
                "");
    }

    /// @param text one character, or empty for [#NONE]
    public static int character(String text) {
        return text.isEmpty() ? NONE : text.charAt(0);
    }

    boolean isCsv() {
        return style == Style.CSV || style == Style.POSTGRES_CSV;
    }

    /// Whether the word `NULL` without quotes is NULL too.
    boolean hasNullWord() {
        return style == Style.MYSQL && (quote != NONE || escape == NONE);
    }
}
