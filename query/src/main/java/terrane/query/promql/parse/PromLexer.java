package terrane.query.promql.parse;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// Splits PromQL into tokens, and stands at one of them.
final class PromLexer {
    enum Kind {
        WORD,
        NUMBER,
        STRING,
        SYMBOL,
        END
    }

    private static final Pattern NUMBER =
            Pattern.compile("0[xX]\\w*|(\\d[\\d_]*\\.?|\\.\\d)[\\d_]*([eE][+-]\\d)?\\w*");
    private static final Pattern ESCAPE =
            Pattern.compile(
                    "\\\\([abfnrtv\\\\'\"]|[0-3][0-7]{2}|x\\p{XDigit}{2}"
                            + "|u\\p{XDigit}{4}|U00(0\\p{XDigit}|10)\\p{XDigit}{4})");

    private final String query;
    private Kind kind = Kind.END;
    private String text = "";
    private int begin;
    private int end;
    private boolean isInBrackets;

    PromLexer(String query) {
        this.query = query;
        advance();
    }

    Kind kind() {
        return kind;
    }

    /// @param word a symbol, or a keyword in any case
    boolean isAt(String word) {
        return kind != Kind.STRING && text.equalsIgnoreCase(word);
    }

    boolean isAtAny(String... words) {
        for (var word : words) {
            if (isAt(word)) {
                return true;
            }
        }
        return false;
    }

    boolean isBefore(char next) {
        return query.substring(end).stripLeading().indexOf(next) == 0;
    }

    boolean accept(String word) {
        boolean isThere = isAt(word);
        if (isThere) {
            advance();
        }
        return isThere;
    }

    void expect(String word) {
        if (!accept(word)) {
            throw unexpected('"' + word + '"');
        }
    }

    /// Moves to the next token, and returns the text of the one before.
    String advance() {
        var before = text;
        skipBlanks();
        begin = end;
        if (end == query.length()) {
            kind = Kind.END;
            text = "";
        } else if ("\"'`".indexOf(query.charAt(end)) >= 0) {
            kind = Kind.STRING;
            text = string(query.charAt(end++));
        } else if (hasAt(end, ".0123456789") && read(NUMBER)) {
            kind = Kind.NUMBER;
        } else if (!(isInBrackets && query.charAt(end) == ':') && take(wordLength())) {
            kind = Kind.WORD;
        } else if (take(symbolLength())) {
            kind = Kind.SYMBOL;
            isInBrackets = text.equals("[") || (isInBrackets && !text.equals("]"));
        } else {
            throw error(
                    "unexpected character: '" + Character.toString(query.codePointAt(end)) + "'");
        }
        return before;
    }

    private boolean hasAt(int place, String anyOf) {
        return place < query.length() && anyOf.indexOf(query.charAt(place)) >= 0;
    }

    /// And comments.
    private void skipBlanks() {
        while (hasAt(end, " \t\n\013\f\r#")) {
            int last = query.charAt(end) == '#' ? query.indexOf('\n', end) : end;
            end = last < 0 ? query.length() : last + 1;
        }
    }

    private boolean read(Pattern pattern) {
        var found = pattern.matcher(query).region(end, query.length());
        return found.lookingAt() && take(found.end() - end);
    }

    /// A digit has begun a number instead.
    private int wordLength() {
        int at = end;
        while (at < query.length() && isOfWord(query.charAt(at))) {
            at++;
        }
        return at - end;
    }

    private static boolean isOfWord(char c) {
        return c == '_' || c == ':' || (c < 0x80 && Character.isLetterOrDigit(c));
    }

    private int symbolLength() {
        if ((hasAt(end, "=!") && hasAt(end + 1, "=~"))
                || (hasAt(end, "<>") && hasAt(end + 1, "=/"))) {
            return 2;
        }
        return hasAt(end, "<>-+*/%^(){}[],=@:") ? 1 : 0;
    }

    /// Makes the next characters the token, unless they are none.
    private boolean take(int length) {
        if (length > 0) {
            text = query.substring(end, end + length);
            end += length;
        }
        return length > 0;
    }

    /// Escapes may be single bytes of a character.
    private String string(char quote) {
        for (int at = end; at < query.length() && isPlain(query.charAt(at)); at++) {
            if (query.charAt(at) == quote) {
                end = at + 1;
                return query.substring(begin + 1, at);
            }
        }
        var bytes = new ByteArrayOutputStream();
        while (end < query.length() && (quote == '`' || query.charAt(end) != '\n')) {
            int next = query.codePointAt(end);
            if (next == '\\' && quote != '`') {
                bytes.writeBytes(escape());
                continue;
            }
            end += Character.charCount(next);
            if (next == quote) {
                return decode(bytes.toByteArray());
            }
            bytes.writeBytes(Character.toString(next).getBytes(StandardCharsets.UTF_8));
        }
        throw error("unterminated quoted string");
    }

    private static boolean isPlain(char next) {
        return next != '\\' && next != '\n' && !Character.isSurrogate(next);
    }

    private String decode(byte[] bytes) {
        var decoded = new String(bytes, StandardCharsets.UTF_8);
        if (!Arrays.equals(bytes, decoded.getBytes(StandardCharsets.UTF_8))) {
            throw error("the string is not valid UTF-8");
        }
        return decoded;
    }

    private byte[] escape() {
        if (!read(ESCAPE)) {
            throw error("unknown escape sequence; write a backslash twice, or use backticks");
        }
        return switch (text.charAt(1)) {
            case 'x' -> HexFormat.of().parseHex(text.substring(2));
            case 'u', 'U' ->
                    Character.toString(Integer.parseInt(text.substring(2), 16))
                            .getBytes(StandardCharsets.UTF_8);
            case '0', '1', '2', '3' -> new byte[] {(byte) Integer.parseInt(text.substring(1), 8)};
            default ->
                    new byte[] {
                        (byte) "\7\b\f\n\r\t\13\\'\"".charAt("abfnrtv\\'\"".indexOf(text.charAt(1)))
                    };
        };
    }

    TerraneException unexpected(String expected) {
        return error(
                "unexpected %s, expected %s"
                        .formatted(
                                kind == Kind.END ? "end of input" : TerraneException.quoted(text),
                                expected));
    }

    TerraneException error(String message) {
        var before = query.substring(0, begin);
        return TerraneException.rejected(
                ErrorCode.INVALID_SQL,
                "%d:%d: parse error: %s",
                1 + before.chars().filter(c -> c == '\n').count(),
                begin - before.lastIndexOf('\n'),
                message);
    }
}
