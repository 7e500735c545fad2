package terrane.query.load;

import terrane.query.file.FieldSyntax;

import java.nio.charset.Charset;
import java.util.Optional;

/// How the text of a client is divided into records and fields.
///
/// @param quote empty if fields have no quotes, as `escape` if there are no escapes
/// @param nullText of PostgreSQL's styles; MySQL's follows from the quote and the escape
/// @param linePrefix behind which a record begins; lines without it are skipped
/// @param lineEnd empty for that of the first line: LF, CRLF or CR
/// @param charset empty for UTF-8
public record RecordLayout(
        Style style,
        String delimiter,
        String quote,
        String escape,
        String nullText,
        String linePrefix,
        String lineEnd,
        Optional<Charset> charset) {
    /// Whose rules of quotes and escapes hold.
    public enum Style {
        POSTGRES_TEXT,
        POSTGRES_CSV,
        /// Not text; the protocol reads and writes it.
        POSTGRES_BINARY,
        MYSQL
    }

    FieldSyntax syntax() {
        boolean hasEscapes = !escape.isEmpty() && !escape.equals(quote);
        return new FieldSyntax(
                switch (style) {
                    case POSTGRES_TEXT -> FieldSyntax.Style.POSTGRES_TEXT;
                    case POSTGRES_CSV -> FieldSyntax.Style.POSTGRES_CSV;
                    case MYSQL -> FieldSyntax.Style.MYSQL;
                    case POSTGRES_BINARY -> throw new IllegalStateException("binary is no text");
                },
                delimiter,
                FieldSyntax.character(quote),
                FieldSyntax.character(escape),
                style != Style.MYSQL ? nullText : hasEscapes ? escape + "N" : "NULL",
                linePrefix,
                lineEnd);
    }
}
