package terrane.query.sql.parse;

import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// One statement of a text that may have several, as the client wrote it.
///
/// @param sql without the semicolon
/// @param begin index of its first character in the whole text
/// @param words its first words, constants and symbols, without quotes
/// @param parameters the places of `$1`, `$2`, …; none in a PREPARE, since EXECUTE has their values
/// @param rows of an `INSERT … VALUES`, if nothing stands behind them
public record StatementText(
        String sql,
        int begin,
        List<String> words,
        List<Parameter> parameters,
        Optional<InsertedRows> rows) {
    /// Enough for a SET with a list of values.
    private static final int WORDS_MAX = 32;

    /// @param begin index in [#sql], as is `end`
    public record Parameter(int begin, int end, int number) {}

    /// @param begin index of the first row in [#sql]
    public record InsertedRows(int begin, int count) {}

    /// @throws terrane.core.TerraneException.Rejected if a string or a comment does not end
    public static List<StatementText> split(String sql) {
        var lexer = new Lexer(sql);
        var statements = new ArrayList<StatementText>();
        for (var token = lexer.next(); token.kind() != Kind.END; token = lexer.next()) {
            if (token.isSymbol(";")) {
                continue;
            }
            var statement = new Builder(token);
            while (token.kind() != Kind.END && !token.isSymbol(";")) {
                statement.add(token);
                token = lexer.next();
            }
            statements.add(statement.build(sql));
            if (token.kind() == Kind.END) {
                break;
            }
        }
        return statements;
    }

    /// The word with this index in upper case, or an empty text.
    public String word(int index) {
        return index < words.size() ? words.get(index).toUpperCase(Locale.ROOT) : "";
    }

    /// The highest number of a parameter.
    public int parameterCount() {
        int count = 0;
        for (var parameter : parameters) {
            count = Math.max(count, parameter.number());
        }
        return count;
    }

    /// Puts constants in the places of the parameters.
    ///
    /// @param values as SQL, one for each parameter
    /// @param from index of the first character that is wanted
    public String bind(List<String> values, int from) {
        var bound = new StringBuilder();
        int copied = from;
        for (var parameter : parameters) {
            if (parameter.begin() >= from) {
                // The blanks keep `-` and a negative number from beginning a comment.
                bound.append(sql, copied, parameter.begin()).append(' ');
                bound.append(values.get(parameter.number() - 1)).append(' ');
                copied = parameter.end();
            }
        }
        return bound.append(sql, copied, sql.length()).toString();
    }

    /// Reads the tokens of one statement.
    private static final class Builder {
        private final int begin;
        private final List<String> words = new ArrayList<>();
        private final List<Parameter> parameters = new ArrayList<>();
        private Token last;
        private int depth;
        private int rowsBegin = -1;
        private int rowCount;
        private boolean hasOnlyRows = true;

        Builder(Token first) {
            this.begin = first.begin();
            this.last = first;
        }

        void add(Token token) {
            if (words.size() < WORDS_MAX) {
                words.add(token.text());
            }
            boolean isParameter =
                    last.isSymbol("$")
                            && token.begin() == last.end()
                            && token.text().matches("[1-9][0-9]{0,4}");
            if (isParameter && !words.getFirst().equalsIgnoreCase("PREPARE")) {
                int number = Integer.parseInt(token.text());
                parameters.add(new Parameter(last.begin() - begin, token.end() - begin, number));
            }
            if (rowsBegin >= 0 && depth == 0) {
                rowCount += token.isSymbol("(") ? 1 : 0;
                hasOnlyRows &= token.isSymbol("(") || token.isSymbol(",");
            } else if (depth == 0
                    && token.is("VALUES")
                    && words.getFirst().equalsIgnoreCase("INSERT")) {
                rowsBegin = token.end() - begin;
            }
            depth += token.isSymbol("(") ? 1 : 0;
            depth -= token.isSymbol(")") ? 1 : 0;
            last = token;
        }

        StatementText build(String sql) {
            boolean hasRows = rowCount > 0 && hasOnlyRows && last.isSymbol(")");
            return new StatementText(
                    sql.substring(begin, last.end()),
                    begin,
                    List.copyOf(words),
                    List.copyOf(parameters),
                    hasRows
                            ? Optional.of(new InsertedRows(rowsBegin, rowCount))
                            : Optional.empty());
        }
    }
}
