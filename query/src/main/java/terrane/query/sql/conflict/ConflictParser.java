package terrane.query.sql.conflict;

import terrane.core.table.TableName;
import terrane.query.sql.conflict.ConflictClause.Update;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses what may stand behind the rows of an INSERT.
public final class ConflictParser {
    private static final Pattern BEGIN =
            Pattern.compile(
                    "ON\\s+(CONFLICT\\s*(\\(|DO\\b|ON\\b)|DUPLICATE\\s+KEY\\b)",
                    Pattern.CASE_INSENSITIVE);

    private final Cursor cursor;
    private final TableName table;

    /// What the statement calls the row that it inserts.
    private String newRow = "excluded";

    private ConflictParser(Cursor cursor, TableName table) {
        this.cursor = cursor;
        this.table = table;
    }

    /// Whether the query of an INSERT ends here.
    public static boolean isAt(Cursor cursor) {
        return cursor.at("RETURNING")
                || (cursor.at("ON")
                        && BEGIN.matcher(cursor.sql())
                                .region(cursor.token().begin(), cursor.sql().length())
                                .lookingAt());
    }

    /// @param isIgnore whether the statement began with `INSERT IGNORE`
    public static Optional<ConflictClause> parse(Cursor cursor, TableName table, boolean isIgnore) {
        var clause = new ConflictParser(cursor, table).clause();
        if (cursor.at("RETURNING")) {
            throw cursor.unsupported(
                    cursor.token(), "INSERT returns no rows; leave RETURNING out, and SELECT them");
        }
        return clause.or(() ->
                isIgnore
                        ? Optional.of(new ConflictClause(Optional.empty(), Map.of()))
                        : Optional.empty());
    }

    private Optional<ConflictClause> clause() {
        if (cursor.accept("AS")) {
            newRow = cursor.name("a name for the new row");
        }
        if (cursor.accept("ON", "DUPLICATE")) {
            cursor.expect("KEY");
            cursor.expect("UPDATE");
            return Optional.of(new ConflictClause(Optional.empty(), updates()));
        }
        if (!cursor.accept("ON", "CONFLICT")) {
            return Optional.empty();
        }
        if (cursor.at("ON", "CONSTRAINT")) {
            throw cursor.unsupported(
                    cursor.token(), "name the tags and the time index: ON CONFLICT (tag, time)");
        }
        Optional<List<String>> key =
                cursor.token().isSymbol("(")
                        ? Optional.of(cursor.list(() -> cursor.identifier("a column name")))
                        : Optional.empty();
        cursor.expect("DO");
        if (cursor.accept("NOTHING")) {
            return Optional.of(new ConflictClause(key, Map.of()));
        }
        cursor.expect("UPDATE");
        cursor.expect("SET");
        return Optional.of(new ConflictClause(key, updates()));
    }

    private Map<String, Update> updates() {
        var updates = new LinkedHashMap<String, Update>();
        do {
            var where = cursor.token();
            String column = cursor.names().getLast();
            cursor.expectSymbol("=");
            if (updates.put(column, update(column)) != null) {
                throw cursor.rejected(where, "column '%s' is set twice".formatted(column));
            }
        } while (cursor.acceptSymbol(","));
        var next = cursor.token();
        if (next.kind() != Token.Kind.END && !next.isSymbol(";") && !next.is("RETURNING")) {
            throw other(next);
        }
        return updates;
    }

    private Update update(String column) {
        var where = cursor.token();
        if (!(isCall("COALESCE") || isCall("IFNULL"))) {
            return value(column);
        }
        cursor.advance();
        if (!cursor.list(() -> value(column)).equals(List.of(Update.NEW, Update.STORED))) {
            throw other(where);
        }
        return Update.NEW_UNLESS_NULL;
    }

    private boolean isCall(String function) {
        return cursor.at(function) && cursor.following().isSymbol("(");
    }

    /// Reads the new or the stored value of the column.
    private Update value(String column) {
        var where = cursor.token();
        if (isCall("VALUES") || isCall("VALUE")) {
            cursor.advance();
            if (cursor.list(() -> cursor.identifier("a column name")).equals(List.of(column))) {
                return Update.NEW;
            }
        } else if (where.kind() == Token.Kind.WORD || where.kind() == Token.Kind.QUOTED) {
            var path = cursor.names();
            String row = path.size() == 1 ? table.table() : path.get(path.size() - 2);
            if (path.getLast().equals(column) && row.equalsIgnoreCase(newRow)) {
                return Update.NEW;
            }
            if (path.getLast().equals(column) && row.equals(table.table())) {
                return Update.STORED;
            }
        }
        throw other(where);
    }

    private RuntimeException other(Token where) {
        return cursor.unsupported(
                where,
                "INSERT replaces a row with the same key without reading it, so a column can only"
                        + " be set to its new value, as in v = EXCLUDED.v or v = VALUES(v); compute"
                        + " other values with INSERT … SELECT");
    }
}
