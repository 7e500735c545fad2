package terrane.query.sql.parse;

import terrane.core.table.TableName;
import terrane.query.sql.dialect.SelectExtractor;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Parses `CREATE TABLE … AS` behind the table's name.
final class TableAsParser {
    private static final Pattern DATA =
            Pattern.compile("WITH\\s+(NO\\s+)?DATA\\s*(;|\\z)", Pattern.CASE_INSENSITIVE);

    private final Cursor cursor;
    private final List<String> names = new ArrayList<>();
    private Optional<String> timeIndex = Optional.empty();
    private Optional<List<String>> key = Optional.empty();

    TableAsParser(Cursor cursor) {
        this.cursor = cursor;
    }

    /// Whether a query follows, and before it no column with a type.
    static boolean isUndeclared(Cursor cursor) {
        if (!cursor.token().isSymbol("(")) {
            return cursor.at("AS") || cursor.at("WITH");
        }
        var lexer = new Lexer(cursor.sql().substring(cursor.token().end()));
        var token = lexer.next();
        while (true) {
            var next = lexer.next();
            if ((token.is("TIME") && next.is("INDEX")) || (token.is("PRIMARY") && next.is("KEY"))) {
                while (!next.isSymbol(")") && next.kind() != Token.Kind.END) {
                    next = lexer.next();
                }
                next = lexer.next();
            }
            token = lexer.next();
            if (!next.isSymbol(",")) {
                return next.isSymbol(")") && (token.is("AS") || token.is("WITH"));
            }
        }
    }

    Statement undeclared(TableName name, boolean ifNotExists) {
        if (cursor.acceptSymbol("(")) {
            do {
                item();
            } while (cursor.acceptSymbol(","));
            cursor.expectSymbol(")");
        }
        var where = cursor.token();
        SortedMap<String, String> options =
                cursor.accept("WITH") ? TableOptions.parseOfTable(cursor) : new TreeMap<>();
        var mode = TableOptions.mergeMode(cursor, where, options);
        var shape = new Statement.ResultShape(List.copyOf(names), timeIndex, key, mode, options);
        return query(name, ifNotExists, shape);
    }

    private void item() {
        var where = cursor.token();
        if (cursor.accept("PRIMARY", "KEY")) {
            if (key.isPresent()) {
                throw cursor.rejected(where, "there is a PRIMARY KEY already");
            }
            key = Optional.of(cursor.list(() -> cursor.identifier("a column name")));
        } else if (cursor.accept("TIME", "INDEX")) {
            var columns = cursor.list(() -> cursor.identifier("a column name"));
            if (columns.size() != 1 || timeIndex.isPresent()) {
                throw cursor.rejected(where, "the TIME INDEX is one column");
            }
            timeIndex = Optional.of(columns.getFirst());
        } else {
            names.add(cursor.identifier("a column name"));
        }
    }

    /// Reads from `AS` on.
    Statement query(TableName name, boolean ifNotExists, Statement.TableShape shape) {
        cursor.expect("AS");
        var first = cursor.token();
        if (!(first.is("SELECT")
                || first.is("WITH")
                || first.is("VALUES")
                || first.isSymbol("("))) {
            throw cursor.expected("SELECT");
        }
        var sql = SelectExtractor.until(cursor, TableAsParser::isAtData);
        boolean hasRows = true;
        if (cursor.accept("WITH")) {
            hasRows = !cursor.accept("NO");
            cursor.expect("DATA");
        }
        var query = new Statement.Select(sql, cursor.schema());
        return new Statement.CreateTableAs(name, ifNotExists, shape, query, hasRows);
    }

    private static boolean isAtData(Cursor cursor) {
        return cursor.at("WITH")
                && DATA.matcher(cursor.sql())
                        .region(cursor.token().begin(), cursor.sql().length())
                        .lookingAt();
    }
}
