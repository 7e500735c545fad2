package terrane.query.sql.parse;

import terrane.query.sql.conflict.ConflictParser;
import terrane.query.sql.dialect.SelectExtractor;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.sql.parse.Statement.ComputedValue;
import terrane.query.value.SqlValue;

import java.util.ArrayList;
import java.util.List;

/// Parses INSERT and REPLACE. Constants become values at once; the text of everything else is kept
/// for DuckDB.
final class InsertParser {
    private final Cursor cursor;
    private final List<List<SqlValue>> rows = new ArrayList<>();
    private final List<ComputedValue> computed = new ArrayList<>();

    private InsertParser(Cursor cursor) {
        this.cursor = cursor;
    }

    static Statement parse(Cursor cursor) {
        cursor.advance();
        boolean isIgnore = cursor.accept("IGNORE");
        cursor.expect("INTO");
        var following = cursor.following();
        if (following.kind() == Kind.QUOTED
                || (following.kind() == Kind.WORD && !startsRows(following))) {
            cursor.accept("TABLE");
        }
        var table = cursor.tableName();
        List<String> columns = List.of();
        if (cursor.token().isSymbol("(") && !startsRows(cursor.following())) {
            columns = List.copyOf(cursor.list(() -> cursor.identifier("a column name")));
        }
        if (!cursor.accept("VALUES")) {
            if (!cursor.token().isSymbol("(") && !startsRows(cursor.token())) {
                throw cursor.expected("VALUES or SELECT");
            }
            var query =
                    new Statement.Select(
                            SelectExtractor.until(cursor, ConflictParser::isAt), cursor.schema());
            return new Statement.InsertQuery(
                    table, columns, query, ConflictParser.parse(cursor, table, isIgnore));
        }
        var parser = new InsertParser(cursor);
        parser.rows(columns.size());
        var insert =
                new Statement.Insert(
                        table,
                        columns,
                        List.copyOf(parser.rows),
                        ConflictParser.parse(cursor, table, isIgnore));
        return parser.computed.isEmpty()
                ? insert
                : new Statement.InsertComputed(
                        insert, List.copyOf(parser.computed), cursor.schema());
    }

    private static boolean startsRows(Token token) {
        return token.is("VALUES") || token.is("SELECT") || token.is("WITH");
    }

    /// @param columns how many the statement names; 0 for all
    private void rows(int columns) {
        do {
            var where = cursor.token();
            var row = row();
            int width = columns == 0 && !rows.isEmpty() ? rows.getFirst().size() : columns;
            if (width > 0 && row.size() != width) {
                throw cursor.rejected(
                        where,
                        "row %d has %d values, expected %d"
                                .formatted(rows.size() + 1, row.size(), width));
            }
            rows.add(row);
        } while (cursor.acceptSymbol(",") && cursor.token().isSymbol("("));
    }

    private List<SqlValue> row() {
        var row = new ArrayList<SqlValue>();
        cursor.expectSymbol("(");
        do {
            row.add(value(row.size()));
        } while (cursor.acceptSymbol(",") && !cursor.token().isSymbol(")"));
        if (!cursor.acceptSymbol(")")) {
            throw cursor.expected("',' or ')'");
        }
        return row;
    }

    /// @param column counted from 0
    private SqlValue value(int column) {
        var first = cursor.token();
        boolean isExpression =
                first.kind() != Kind.SYMBOL || "([{-+~@!".contains(first.text().substring(0, 1));
        if (!isExpression || first.kind() == Kind.END) {
            throw cursor.expected("a value: a constant, an expression or DEFAULT");
        }
        SqlValue value = new SqlValue.Null();
        if (SqlValueParser.isAt(cursor)) {
            value = SqlValueParser.value(cursor);
        } else if (isText(first)) {
            value = new SqlValue.Text(cursor.advance().text());
        } else if (cursor.accept("DEFAULT")) {
            value = new SqlValue.Default();
        }
        if (first.equals(cursor.token()) || !isEnd(cursor.token())) {
            computed.add(new ComputedValue(rows.size(), column, expression(first)));
            return new SqlValue.Null();
        }
        return value;
    }

    private static boolean isEnd(Token token) {
        return token.isSymbol(",")
                || token.isSymbol(")")
                || token.isSymbol(";")
                || token.kind() == Kind.END;
    }

    /// GreptimeDB takes `"text"` for a string here, because no column can be meant.
    private boolean isText(Token token) {
        return token.kind() == Kind.QUOTED && cursor.sql().charAt(token.begin()) == '"';
    }

    /// Reads up to the comma or bracket that ends the value.
    private String expression(Token first) {
        int depth = 0;
        while (depth > 0 || !isEnd(cursor.token())) {
            var token = cursor.token();
            if (token.kind() == Kind.END || token.isSymbol(";")) {
                throw cursor.expected("')'");
            }
            if (token.isSymbol("(") || token.isSymbol("[") || token.isSymbol("{")) {
                depth++;
            } else if (token.isSymbol(")") || token.isSymbol("]") || token.isSymbol("}")) {
                depth--;
            }
            if (token.kind() == Kind.SYMBOL && Character.isDigit(token.text().charAt(0))) {
                throw cursor.rejected(token, "write numbers with the digits 0 to 9");
            }
            if (depth < 0) {
                throw cursor.rejected(token, "this bracket closes none");
            }
            cursor.advance();
        }
        return withStrings(cursor.sql().substring(first.begin(), cursor.token().begin()));
    }

    /// Writes `"text"` as `'text'`, unless a query within the expression may name columns.
    private static String withStrings(String expression) {
        var lexer = new Lexer(expression);
        var text = new StringBuilder();
        int copied = 0;
        for (var token = lexer.next(); token.kind() != Kind.END; token = lexer.next()) {
            if (token.is("SELECT")) {
                return expression.strip();
            }
            if (token.kind() == Kind.QUOTED && expression.charAt(token.begin()) == '"') {
                text.append(expression, copied, token.begin());
                text.append(CreateTablePrinter.string(token.text()));
                copied = token.end();
            }
        }
        return text.append(expression, copied, expression.length()).toString().strip();
    }
}
