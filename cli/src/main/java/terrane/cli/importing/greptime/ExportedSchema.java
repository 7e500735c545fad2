package terrane.cli.importing.greptime;

import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.table.MetricTables;
import terrane.core.table.TableName;
import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// The statements of an export's `create_tables.sql`, in a form that can be run again.
///
/// @param tables physical ones first
/// @param problems one for each statement that Terrane cannot run
record ExportedSchema(List<ExportedTable> tables, List<ExportedView> views, List<String> problems) {
    private static final Pattern DATABASE_OPTIONS = Pattern.compile("(?is)\\sWITH\\s*\\(.*\\)");
    private static final int SHOWN_CHARS = 80;

    record ExportedTable(Statement.CreateTable parsed, String sql) {
        boolean isPhysical() {
            return parsed.options().containsKey(MetricTables.PHYSICAL);
        }
    }

    record ExportedView(String name, String sql) {}

    /// GreptimeDB prints the name of a database without quotes, so only the options are taken.
    ///
    /// @param exported the text of `create_database.sql`; may be empty
    static String createDatabase(String name, String exported) {
        var create = "CREATE DATABASE IF NOT EXISTS " + Quoting.name(name);
        var options = DATABASE_OPTIONS.matcher(exported);
        return options.find() ? create + " " + split(options.group()).getFirst() : create;
    }

    /// @param source the name of the database in the export
    /// @param database its name in Terrane
    static ExportedSchema parse(String script, String source, String database) {
        var schema = new ExportedSchema(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (var sql : split(script)) {
            try {
                schema.add(repeatable(renamed(sql, source, database)), database);
            } catch (TerraneException.Rejected e) {
                schema.problems.add(beginning(sql) + ": " + e.text());
            }
        }
        schema.tables.sort(Comparator.comparing(table -> !table.isPhysical()));
        return schema;
    }

    private void add(String sql, String database) {
        var statement = StatementParser.parse(sql, database).getFirst();
        if (statement instanceof Statement.CreateTable table && isIn(table.name(), database)) {
            tables.add(new ExportedTable(table, sql));
        } else if (statement instanceof Statement.CreateView view
                && isIn(view.key().name(), database)) {
            views.add(new ExportedView(view.key().name().table(), sql));
        } else {
            problems.add(beginning(sql) + ": it creates no table or view of " + database);
        }
    }

    private static boolean isIn(TableName name, String database) {
        return name.schema().equals(database);
    }

    private static String beginning(String sql) {
        var line = sql.lines().findFirst().orElse("").replaceFirst("\\s*\\($", "");
        return line.length() <= SHOWN_CHARS ? line : line.substring(0, SHOWN_CHARS) + "…";
    }

    private static List<Token> tokens(String sql) {
        var lexer = new Lexer(sql);
        var tokens = new ArrayList<Token>();
        for (var token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
            tokens.add(token);
        }
        return tokens;
    }

    private static List<String> split(String script) {
        var statements = new ArrayList<String>();
        int begin = -1;
        for (var token : tokens(script + "\n;")) {
            if (!token.isSymbol(";")) {
                begin = begin < 0 ? token.begin() : begin;
            } else if (begin >= 0) {
                int end = Math.min(token.begin(), script.length());
                statements.add(script.substring(begin, end).strip());
                begin = -1;
            }
        }
        return statements;
    }

    /// Adds IF NOT EXISTS and removes OR REPLACE, so that nothing of the target is replaced.
    private static String repeatable(String sql) {
        var tokens = tokens(sql);
        int kind = tokens.size() > 2 && tokens.get(1).is("OR") ? 3 : 1;
        if (tokens.size() < kind + 3
                || !tokens.getFirst().is("CREATE")
                || !(tokens.get(kind).is("TABLE") || tokens.get(kind).is("VIEW"))) {
            return sql;
        }
        boolean hasCondition = tokens.get(kind + 1).is("IF") && tokens.get(kind + 2).is("NOT");
        return "CREATE %s %s%s"
                .formatted(
                        tokens.get(kind).upper(),
                        hasCondition ? "" : "IF NOT EXISTS ",
                        sql.substring(tokens.get(kind + 1).begin()));
    }

    /// Puts the new name of the database where the old one qualifies a table: behind VIEW, TABLE,
    /// EXISTS, FROM or JOIN, and in names of three parts.
    private static String renamed(String sql, String source, String database) {
        if (source.equals(database)) {
            return sql;
        }
        var tokens = tokens(sql);
        var text = new StringBuilder(sql);
        for (int i = tokens.size() - 3; i > 0; i--) {
            var token = tokens.get(i);
            boolean isName =
                    token.is(source)
                            || (token.kind() == Token.Kind.QUOTED && token.text().equals(source));
            if (isName && tokens.get(i + 1).isSymbol(".") && qualifiesTable(tokens, i)) {
                text.replace(token.begin(), token.end(), Quoting.name(database));
            }
        }
        return text.toString();
    }

    private static boolean qualifiesTable(List<Token> tokens, int at) {
        var before = tokens.get(at - 1);
        if (before.isSymbol(".")) {
            return at > 1 && tokens.get(at - 2).text().equalsIgnoreCase(TableName.CATALOG);
        }
        return List.of("VIEW", "TABLE", "EXISTS", "FROM", "JOIN").stream().anyMatch(before::is)
                || (at + 3 < tokens.size() && tokens.get(at + 3).isSymbol("."))
                || (before.isSymbol(",") && isInFrom(tokens, at));
    }

    /// Whether the last keyword of a clause before this token is FROM.
    private static boolean isInFrom(List<Token> tokens, int at) {
        return tokens.subList(0, at).reversed().stream()
                .filter(token ->
                        List.of("FROM", "SELECT", "WHERE", "BY").stream().anyMatch(token::is))
                .findFirst()
                .filter(token -> token.is("FROM"))
                .isPresent();
    }
}
