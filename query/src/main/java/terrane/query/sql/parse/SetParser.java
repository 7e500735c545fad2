package terrane.query.sql.parse;

import terrane.core.TerraneException;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.sql.parse.Statement.SetVariable;
import terrane.query.value.SqlValue;
import terrane.query.value.TimeZones;

import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Parses SET in the forms that the clients of MySQL and PostgreSQL send.
final class SetParser {
    private static final Set<String> SCOPES = Set.of("SESSION", "GLOBAL", "LOCAL");

    private final Cursor cursor;

    private SetParser(Cursor cursor) {
        this.cursor = cursor;
    }

    /// Parses what follows SET.
    static Statement parse(Cursor cursor) {
        return new SetParser(cursor).parse();
    }

    private Statement parse() {
        var variables = new ArrayList<SetVariable>();
        do {
            scope();
            if (cursor.at("TRANSACTION") || cursor.at("CHARACTERISTICS", "AS")) {
                skip(false); // there are no transactions that it could apply to
            } else {
                variables.add(variable());
            }
        } while (cursor.acceptSymbol(","));
        variables.forEach(this::followZone);
        return new Statement.SetVariables(variables);
    }

    /// The statements behind this one are parsed before it runs.
    private void followZone(SetVariable variable) {
        if (!variable.name().matches("time_?zone")) {
            return;
        }
        try {
            cursor.setZone(
                    variable.value() instanceof SqlValue.Text(String name)
                            ? TimeZones.parse(name).normalized()
                            : ZoneOffset.UTC);
        } catch (TerraneException.Rejected _) {
            // The session refuses this statement when it is its turn, and none behind it runs.
        }
    }

    /// Skips SESSION, `@@` or `@@session.` before a name.
    private void scope() {
        boolean isMySql = cursor.token().isSymbol("@") && cursor.following().isSymbol("@");
        if (isMySql) {
            cursor.advance();
            cursor.advance();
        }
        boolean isName = cursor.following().isSymbol("=") || cursor.following().is("TO");
        if (!isName && SCOPES.contains(cursor.token().upper())) {
            cursor.advance();
            cursor.acceptSymbol(".");
        }
    }

    private SetVariable variable() {
        if (cursor.token().isSymbol("@")) {
            throw cursor.unsupported(cursor.token(), "there are no variables of users, such as @x");
        }
        if (cursor.accept("TIME", "ZONE")) {
            return new SetVariable("time_zone", value());
        }
        if (cursor.accept("CHARACTER", "SET")
                || (!cursor.following().isSymbol("=")
                        && (cursor.accept("NAMES") || cursor.accept("CHARSET")))) {
            var value = value();
            if (cursor.accept("COLLATE")) {
                value();
            }
            return new SetVariable("character_set_client", value);
        }
        String name = cursor.name("the name of a setting").toLowerCase(Locale.ROOT);
        cursor.acceptSymbol(":");
        if (!cursor.accept("TO")) {
            cursor.expectSymbol("=");
        }
        return new SetVariable(name, name.equals("search_path") ? searchPath() : value());
    }

    private SqlValue value() {
        var token = cursor.token();
        boolean isWord = token.kind() == Kind.WORD && !isCall();
        if (token.kind() == Kind.QUOTED) {
            return new SqlValue.Text(cursor.advance().text());
        }
        if (isWord && (token.is("DEFAULT") || token.is("LOCAL"))) {
            cursor.advance();
            return new SqlValue.Default();
        }
        if (isWord && (token.is("ON") || token.is("OFF"))) {
            return new SqlValue.Bool(cursor.advance().is("ON"));
        }
        if (isWord && !token.is("TRUE") && !token.is("FALSE") && !token.is("NULL")) {
            return new SqlValue.Text(cursor.advance().text());
        }
        if (isCall() || token.isSymbol("@") || token.isSymbol("(")) {
            skip(true); // only variables without effect are set so
            return new SqlValue.Default();
        }
        return SqlValueParser.value(cursor);
    }

    private boolean isCall() {
        return cursor.token().kind() == Kind.WORD && cursor.following().isSymbol("(");
    }

    /// The first schema but the user's own, which does not exist here.
    private SqlValue searchPath() {
        var names = new ArrayList<String>();
        do {
            boolean isString = cursor.token().kind() == Kind.STRING;
            names.add(isString ? cursor.advance().text() : cursor.identifier("a database name"));
        } while (cursor.acceptSymbol(","));
        var schema = first(names);
        cursor.use(schema);
        return new SqlValue.Text(schema);
    }

    private String first(List<String> names) {
        return names.stream()
                .filter(name -> !name.equals("$user") && !name.isEmpty())
                .findFirst()
                .orElse(cursor.schema());
    }

    /// Skips to the end of the statement.
    ///
    /// @param isValue whether a comma outside of brackets ends it, too
    private void skip(boolean isValue) {
        int depth = 0;
        while (cursor.token().kind() != Kind.END && !cursor.token().isSymbol(";")) {
            if (isValue && depth == 0 && cursor.token().isSymbol(",")) {
                return;
            }
            var token = cursor.advance();
            depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
        }
    }
}
