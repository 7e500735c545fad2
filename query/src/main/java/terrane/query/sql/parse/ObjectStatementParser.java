package terrane.query.sql.parse;

import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.TableName;
import terrane.core.time.Durations;
import terrane.query.sql.dialect.SelectExtractor;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;
import terrane.query.sql.parse.Statement.IfExists;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Parses the statements about databases, views and flows.
public final class ObjectStatementParser {
    private ObjectStatementParser() {}

    static boolean isAt(Cursor cursor) {
        return Stream.of("DATABASE", "SCHEMA", "VIEW", "FLOW").anyMatch(cursor::at);
    }

    /// @param kind the word before the name
    static ObjectKey key(Cursor cursor, Token kind) {
        return switch (kind.upper()) {
            case "VIEW" -> ObjectKey.view(cursor.tableName());
            case "FLOW" -> ObjectKey.flow(cursor.tableName());
            default -> {
                var key = ObjectKey.database(cursor.identifier("a database name"));
                cursor.acceptDialect(key.equals(CatalogObject.PUBLIC.key()));
                yield key;
            }
        };
    }

    /// @param first the word CREATE
    static Statement create(Cursor cursor, Token first) {
        boolean isReplace = cursor.accept("OR", "REPLACE");
        if (isReplace && !cursor.at("VIEW") && !cursor.at("FLOW")) {
            throw cursor.expected("VIEW or FLOW");
        }
        var kind = cursor.advance();
        boolean isKept = cursor.acceptIfNotExists();
        if (isReplace && isKept) {
            throw cursor.rejected(kind, "write either OR REPLACE or IF NOT EXISTS");
        }
        var ifExists = isReplace ? IfExists.REPLACE : isKept ? IfExists.KEEP : IfExists.FAIL;
        var key = key(cursor, kind);
        return switch (key.kind()) {
            case DATABASE ->
                    new Statement.CreateDatabase(
                            key,
                            ifExists,
                            cursor.accept("WITH") ? TableOptions.parse(cursor) : new TreeMap<>());
            case VIEW -> {
                var columns =
                        cursor.token().isSymbol("(")
                                ? cursor.list(() -> cursor.identifier("a column name"))
                                : List.<String>of();
                yield new Statement.CreateView(key, ifExists, columns, query(cursor, first));
            }
            case TABLE, PIPELINE, RULES, LEASE -> throw cursor.expected("DATABASE, VIEW or FLOW");
            case FLOW ->
                    new Statement.CreateFlow(
                            key, ifExists, flowOptions(cursor), query(cursor, first));
        };
    }

    private static CatalogObject.Query query(Cursor cursor, Token first) {
        cursor.expect("AS");
        if (cursor.at("TQL") && !TqlQuery.isAt(cursor)) {
            throw cursor.expected("a SELECT, or TQL EVAL");
        }
        String sql = SelectExtractor.parse(cursor);
        return new CatalogObject.Query(
                sql,
                cursor.schema(),
                cursor.sql().substring(first.begin(), cursor.token().begin()).strip());
    }

    private static CatalogObject.FlowOptions flowOptions(Cursor cursor) {
        cursor.expect("SINK");
        cursor.expect("TO");
        var sink = cursor.tableName();
        var interval = Duration.ZERO;
        Optional<Duration> expireAfter = Optional.empty();
        String comment = "";
        while (!cursor.at("AS")) {
            if (cursor.accept("EXPIRE", "AFTER")) {
                expireAfter = Optional.of(duration(cursor, "EXPIRE AFTER"));
            } else if (cursor.accept("EVAL", "INTERVAL")) {
                interval = duration(cursor, "EVAL INTERVAL");
            } else if (cursor.accept("COMMENT")) {
                comment = cursor.string("a comment");
            } else if (cursor.accept("WITH")) {
                cursor.list(() -> flowOption(cursor));
            } else {
                throw cursor.expected("EXPIRE AFTER, EVAL INTERVAL, COMMENT or AS");
            }
        }
        return new CatalogObject.FlowOptions(sink, interval, expireAfter, comment);
    }

    /// Skips an option by which GreptimeDB tunes how it computes the same rows.
    private static String flowOption(Cursor cursor) {
        var where = cursor.token();
        if (!TableOptions.name(cursor).startsWith("experimental_")) {
            throw cursor.unsupported(where, "flows have no such option; leave it out");
        }
        cursor.expectSymbol("=");
        return cursor.advance().text();
    }

    /// Reads `'1h'`, `INTERVAL '1 hour'`, `INTERVAL '1' HOUR` or `'1h'::INTERVAL`.
    private static Duration duration(Cursor cursor, String clause) {
        cursor.accept("INTERVAL");
        String text = cursor.string("a time such as 1h");
        if (cursor.acceptSymbol("::")) {
            cursor.expect("INTERVAL");
        } else if (text.matches("[0-9]+")) {
            text += cursor.name("a unit");
        }
        return Durations.parse(clause, text);
    }

    /// Parses `COMMENT ON FLOW f IS '…'`. NULL removes the comment.
    ///
    /// @return empty, with the cursor where it was, for a comment on something else
    static Optional<Statement> commentOnFlow(Cursor cursor) {
        var ahead = new Lexer(cursor.sql(), cursor.following().end());
        if (!cursor.at("COMMENT", "ON") || !ahead.next().is("FLOW")) {
            return Optional.empty();
        }
        cursor.accept("COMMENT", "ON");
        var key = key(cursor, cursor.advance());
        cursor.expect("IS");
        var comment = cursor.accept("NULL") ? "" : cursor.string("a comment in '…', or NULL");
        return Optional.of(new Statement.CommentOnFlow(key, comment));
    }

    /// Writes another comment into the text of a CREATE FLOW.
    ///
    /// @param comment empty for none
    public static String withComment(String create, String comment) {
        var cursor = new Cursor(create, TableName.SCHEMA);
        cursor.expect("CREATE");
        cursor.accept("OR", "REPLACE");
        cursor.expect("FLOW");
        cursor.acceptIfNotExists();
        cursor.names();
        cursor.accept("SINK", "TO");
        cursor.names();
        var text = new StringBuilder();
        int copied = 0;
        while (!cursor.at("AS") && cursor.token().kind() != Token.Kind.END) {
            var token = cursor.advance();
            if (token.is("COMMENT")) {
                cursor.advance();
                text.append(create, copied, token.begin());
                copied = cursor.token().begin();
            }
        }
        text.append(create, copied, cursor.token().begin());
        if (!comment.isEmpty()) {
            text.append("COMMENT ").append(CreateTablePrinter.string(comment)).append(' ');
        }
        return text.append(create, cursor.token().begin(), create.length()).toString();
    }

    static Statement alterDatabase(Cursor cursor) {
        var key = key(cursor, cursor.advance());
        if (cursor.accept("SET")) {
            return new Statement.AlterDatabase(key, TableOptions.parseList(cursor), List.of());
        }
        if (!cursor.accept("UNSET")) {
            throw cursor.expected("SET or UNSET");
        }
        return new Statement.AlterDatabase(key, new TreeMap<>(), TableOptions.names(cursor));
    }

    static Statement drop(Cursor cursor) {
        var kind = cursor.advance();
        boolean ifExists = cursor.acceptIfExists();
        return new Statement.DropObject(key(cursor, kind), ifExists);
    }
}
