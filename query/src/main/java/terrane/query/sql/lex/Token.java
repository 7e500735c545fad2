package terrane.query.sql.lex;

import java.util.Locale;

/// One word, constant or symbol of a statement.
///
/// @param text as written; for a quoted name or a string, the text between the quotes
/// @param begin index of its first character in the whole text
/// @param end index of the character after it
public record Token(Kind kind, String text, int begin, int end) {
    public enum Kind {
        /// A keyword or an unquoted name.
        WORD,
        /// A name in `"…"` or backticks.
        QUOTED,
        STRING,
        /// `X'0aff'`; its text is the digits.
        HEX,
        NUMBER,
        SYMBOL,
        END
    }

    public boolean is(String keyword) {
        return kind == Kind.WORD && text.equalsIgnoreCase(keyword);
    }

    public boolean isSymbol(String symbol) {
        return kind == Kind.SYMBOL && text.equals(symbol);
    }

    public String upper() {
        return text.toUpperCase(Locale.ROOT);
    }

    public String quoteForMessage() {
        String shortText = text.length() <= 40 ? text : text.substring(0, 40) + "…";
        return switch (kind) {
            case END -> "the end of the statement";
            case STRING -> "the string '" + shortText + "'";
            case QUOTED -> "the name \"" + shortText + "\"";
            case HEX -> "X'" + shortText + "'";
            case WORD, NUMBER, SYMBOL -> "'" + shortText + "'";
        };
    }
}
