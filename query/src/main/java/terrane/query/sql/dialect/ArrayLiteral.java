package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Reads PostgreSQL's text of an array, such as `{a,"b, c",NULL}`.
@NullMarked
public final class ArrayLiteral {
    /// As PostgreSQL has it.
    public static final int DIMENSIONS_MAX = 6;

    private final String text;
    private final UnaryOperator<String> constant;
    private int at;

    private ArrayLiteral(String text, UnaryOperator<String> constant) {
        this.text = text;
        this.constant = constant;
    }

    public static boolean isOne(String text) {
        return text.startsWith("{") && text.endsWith("}");
    }

    /// The elements as SQL. One of a further dimension is a list in `[…]`.
    ///
    /// @param constant writes an element that is not NULL
    /// @throws TerraneException.Rejected if the text is no array
    public static List<String> elements(String text, UnaryOperator<String> constant) {
        var reader = new ArrayLiteral(text, constant);
        var elements = reader.array(1);
        if (reader.at < text.length()) {
            throw reader.malformed();
        }
        return elements;
    }

    /// The elements as constants in quotes.
    static List<String> elements(String text) {
        return elements(text, Quoting::text);
    }

    private List<String> array(int dimension) {
        if (dimension > DIMENSIONS_MAX || !accept('{')) {
            throw malformed();
        }
        var elements = new ArrayList<String>();
        if (accept('}')) {
            return elements;
        }
        do {
            elements.add(
                    isAt('{')
                            ? "[" + String.join(", ", array(dimension + 1)) + "]"
                            : element().map(constant).orElse("NULL"));
        } while (accept(','));
        if (!accept('}')) {
            throw malformed();
        }
        return elements;
    }

    private Optional<String> element() {
        boolean isQuoted = accept('"');
        String ends = isQuoted ? "\"" : ",{}\"";
        var element = new StringBuilder();
        int kept = 0; // blanks up to here belong to the element
        boolean isPlain = !isQuoted;
        while (at < text.length() && ends.indexOf(text.charAt(at)) < 0) {
            boolean isEscape = text.charAt(at) == '\\' && at + 1 < text.length();
            char c = text.charAt(isEscape ? at + 1 : at);
            at += isEscape ? 2 : 1;
            element.append(c);
            isPlain &= !isEscape;
            kept = isQuoted || isEscape || !Character.isWhitespace(c) ? element.length() : kept;
        }
        if (isQuoted ? !accept('"') : kept == 0) {
            throw malformed();
        }
        String value = element.substring(0, kept);
        return isPlain && value.equalsIgnoreCase("NULL") ? Optional.empty() : Optional.of(value);
    }

    private boolean isAt(char symbol) {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at < text.length() && text.charAt(at) == symbol;
    }

    private boolean accept(char symbol) {
        boolean isFound = isAt(symbol);
        at += isFound ? 1 : 0;
        return isFound;
    }

    private TerraneException malformed() {
        return TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "%s is no array; write one such as {a,\"b, c\",NULL}",
                TerraneException.quoted(text));
    }
}
