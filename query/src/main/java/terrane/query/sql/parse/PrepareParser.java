package terrane.query.sql.parse;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.sql.parse.PrepareCommand.Argument;
import terrane.query.value.SqlValue;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Parses PREPARE, EXECUTE, DEALLOCATE and `SET @name`, as MySQL and PostgreSQL write them.
@NullMarked
final class PrepareParser {
    private static final String NAME = "the name of a prepared statement";

    private final Cursor cursor;

    private PrepareParser(Cursor cursor) {
        this.cursor = cursor;
    }

    static boolean isAt(Cursor cursor) {
        return cursor.at("PREPARE")
                || cursor.at("EXECUTE")
                || cursor.at("DEALLOCATE")
                || cursor.at("DROP", "PREPARE")
                || (cursor.at("SET")
                        && cursor.following().isSymbol("@")
                        && !cursor.sql().startsWith("@@", cursor.following().begin()));
    }

    static Statement parse(Cursor cursor) {
        var parser = new PrepareParser(cursor);
        return new Statement.OfPrepared(
                switch (cursor.advance().upper()) {
                    case "PREPARE" -> parser.prepare();
                    case "EXECUTE" -> parser.execute();
                    case "SET" -> parser.assign();
                    default -> parser.deallocate();
                });
    }

    private PrepareCommand prepare() {
        String name = cursor.name(NAME);
        if (cursor.accept("FROM")) {
            return new PrepareCommand.PrepareFrom(name, argument(), cursor.schema());
        }
        var types =
                cursor.token().isSymbol("(")
                        ? cursor.list(() -> item(cursor.token(), "a type"))
                        : List.<String>of();
        if (!cursor.accept("AS")) {
            throw cursor.expected("AS and a statement, or FROM and its text in '…'");
        }
        int begin = cursor.token().begin();
        while (!isAtEnd()) {
            cursor.advance();
        }
        String sql = cursor.sql().substring(begin, cursor.token().begin());
        return new PrepareCommand.PrepareAs(name, List.copyOf(types), sql, cursor.schema());
    }

    private PrepareCommand execute() {
        String name = cursor.name(NAME);
        var arguments = new ArrayList<Argument>();
        if (cursor.accept("USING")) {
            do {
                arguments.add(argument());
            } while (cursor.acceptSymbol(","));
        } else if (cursor.token().isSymbol("(") && cursor.following().isSymbol(")")) {
            cursor.advance();
            cursor.advance();
        } else if (cursor.token().isSymbol("(")) {
            arguments.addAll(cursor.list(this::argument));
        }
        return new PrepareCommand.Execute(name, List.copyOf(arguments));
    }

    private PrepareCommand deallocate() {
        cursor.accept("PREPARE");
        return new PrepareCommand.Deallocate(
                cursor.accept("ALL") ? Optional.empty() : Optional.of(cursor.name(NAME)));
    }

    private PrepareCommand assign() {
        var assignments = new ArrayList<PrepareCommand.Assignment>();
        do {
            String variable = variable();
            cursor.acceptSymbol(":");
            cursor.expectSymbol("=");
            assignments.add(new PrepareCommand.Assignment(variable, argument()));
        } while (cursor.acceptSymbol(","));
        return new PrepareCommand.Assign(List.copyOf(assignments));
    }

    private String variable() {
        cursor.expectSymbol("@");
        return cursor.name("the name of a variable").toLowerCase(Locale.ROOT);
    }

    private Argument argument() {
        var first = cursor.token();
        if (first.isSymbol("@") && !cursor.following().isSymbol("@")) {
            return new Argument.Variable(variable());
        }
        // As a constant, TIMESTAMP '…' would lose its type.
        boolean isPlain = first.kind() != Kind.WORD || first.upper().matches("NULL|TRUE|FALSE");
        Optional<SqlValue> constant =
                first.kind() == Kind.QUOTED // no column can be meant
                        ? Optional.of(new SqlValue.Text(cursor.advance().text()))
                        : isPlain && SqlValueParser.isAt(cursor)
                                ? Optional.of(SqlValueParser.value(cursor))
                                : Optional.empty();
        return constant.isPresent() && isAtItemEnd()
                ? new Argument.Constant(constant.get())
                : new Argument.Computed(item(first, "a value"));
    }

    /// Reads up to a comma, or a bracket that was opened before.
    ///
    /// @return the text from `first` on, without a comment behind it
    private String item(Token first, String what) {
        int end = first.begin();
        int depth = 0;
        while (depth > 0 || !isAtItemEnd()) {
            if (isAtEnd()) {
                throw cursor.expected("')'");
            }
            var token = cursor.advance();
            if (token.kind() == Kind.SYMBOL) {
                depth += "([{".contains(token.text()) ? 1 : ")]}".contains(token.text()) ? -1 : 0;
            }
            if (depth < 0) {
                throw cursor.rejected(token, "this bracket closes none");
            }
            end = token.end();
        }
        if (end == first.begin()) {
            throw cursor.expected(what);
        }
        return cursor.sql().substring(first.begin(), end);
    }

    private boolean isAtItemEnd() {
        return isAtEnd() || cursor.token().isSymbol(",") || cursor.token().isSymbol(")");
    }

    private boolean isAtEnd() {
        return cursor.token().kind() == Kind.END || cursor.token().isSymbol(";");
    }
}
