package terrane.query.sql.search;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/// Parses the condition of `matches(column, 'error AND (disk OR "no space") -test')`. Words without
/// an operator between them are alternatives. Of those with a `+` the text must contain all, of
/// those with a `-` none. Operators may be in lower case, and `\"` is a quote in a phrase.
public final class TextSearchParser {
    private static final int DEPTH_MAX = 32;
    private static final String SEPARATORS = " \t\r\n()\"";

    private final JsonNode column;
    private final String text;
    private final String function;
    private int at;
    private int depth;

    private TextSearchParser(JsonNode column, String text, boolean hasIndex) {
        this.function = hasIndex ? "matches_term" : "contains";
        this.column = column;
        this.text = text;
    }

    /// @param hasIndex whether the column has a FULLTEXT INDEX. Then only whole words match
    /// @return the condition in SQL
    /// @throws TerraneException.Rejected if the text is not a condition
    public static JsonNode parse(JsonNode column, String text, boolean hasIndex) {
        var parser = new TextSearchParser(column, text, hasIndex);
        var condition = parser.alternatives();
        if (parser.at < text.length()) {
            throw parser.refused("a bracket closes none");
        }
        return condition;
    }

    private TerraneException refused(String reason) {
        return TerraneException.rejected(
                ErrorCode.INVALID_QUERY,
                "%s in the condition %s of matches; write for example 'error AND (disk OR net)'",
                reason,
                TerraneException.quoted(text));
    }

    private JsonNode alternatives() {
        var optional = new ArrayList<JsonNode>();
        var required = new ArrayList<JsonNode>();
        var excluded = new ArrayList<JsonNode>();
        while (!isAtEnd()) {
            if (!(optional.isEmpty() && required.isEmpty() && excluded.isEmpty()) && accept("OR")) {
                continue;
            }
            char sign = text.charAt(at);
            var terms = sequence();
            if (terms.size() > 1 || (sign != '+' && sign != '-')) {
                optional.add(SqlNodes.and(terms));
            } else {
                (sign == '+' ? required : excluded).addAll(terms);
            }
        }
        if (required.isEmpty() && !optional.isEmpty()) {
            required.add(SqlNodes.or(optional));
        }
        required.addAll(excluded);
        if (required.isEmpty()) {
            throw refused("a word is missing");
        }
        return SqlNodes.and(required);
    }

    /// Terms with AND between them.
    private List<JsonNode> sequence() {
        var terms = new ArrayList<>(List.of(signedTerm()));
        while (!isAtEnd() && accept("AND")) {
            terms.add(signedTerm());
        }
        return terms;
    }

    private JsonNode signedTerm() {
        char sign = isAtEnd() ? ' ' : text.charAt(at);
        at += (sign == '+' || sign == '-') ? 1 : 0;
        return sign == '-' ? SqlNodes.not(term()) : term();
    }

    private JsonNode term() {
        if (isAtEnd()) {
            throw refused("a word is missing");
        }
        char first = text.charAt(at);
        if (first == '(') {
            if (++depth > DEPTH_MAX) {
                throw refused("too many brackets are open");
            }
            at++;
            var condition = alternatives();
            if (at == text.length()) {
                throw refused("a bracket is not closed");
            }
            at++;
            depth--;
            return condition;
        }
        if (first == '"') {
            int close = text.indexOf('"', at + 1);
            while (close > 0
                    && text.charAt(close - 1) == '\\'
                    && text.indexOf('"', close + 1) > 0) {
                close = text.indexOf('"', close + 1);
            }
            if (close < 0) {
                throw refused("a quote is not closed");
            }
            String phrase = text.substring(at + 1, close).replace("\\\"", "\"");
            at = close + 1;
            return contains(phrase);
        }
        int begin = at;
        while (at < text.length() && SEPARATORS.indexOf(text.charAt(at)) < 0) {
            at++;
        }
        return contains(text.substring(begin, at));
    }

    private JsonNode contains(String part) {
        return SqlNodes.call(function, column.deepCopy(), SqlNodes.text(part));
    }

    /// Skips blanks. Whether nothing or a closing bracket follows.
    private boolean isAtEnd() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at == text.length() || text.charAt(at) == ')';
    }

    private boolean accept(String operator) {
        int end = at + operator.length();
        boolean isThere =
                text.regionMatches(true, at, operator, 0, operator.length())
                        && (end == text.length() || SEPARATORS.indexOf(text.charAt(end)) >= 0);
        at = isThere ? end : at;
        return isThere;
    }
}
