package terrane.query.sql.parse;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.TableName;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.dialect.SelectExtractor;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.SqlPosition;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Parses one or more statements, separated by semicolons.
public final class StatementParser {
    /// 4 Mi characters are enough for an INSERT of 65,536 rows of 60 characters, or of 40,000 rows
    /// of the TSBS benchmark. For more, line protocol is faster.
    public static final int TEXT_CHARS_MAX = 4 << 20;

    private static final String SUPPORTED =
            "SELECT, EXPLAIN, INSERT, REPLACE, DELETE, TRUNCATE, CREATE TABLE, DROP TABLE, UNDROP"
                + " TABLE, ALTER TABLE, CREATE SNAPSHOT, DROP SNAPSHOT, ADMIN, SHOW TABLES, SHOW"
                + " DATABASES, SHOW CREATE TABLE, SHOW SNAPSHOTS, SHOW PROCESSLIST, DESCRIBE, USE,"
                + " SET, KILL, CREATE USER, CREATE ROLE, CREATE TOKEN, GRANT, REVOKE, SHOW USERS,"
                + " SHOW GRANTS, SHOW TOKENS, CREATE DATABASE, CREATE VIEW, CREATE FLOW, COPY, TQL,"
                + " PREPARE, EXECUTE, DEALLOCATE";

    private static final String PROCESS_LIST =
            "SELECT id AS \"Id\", catalog AS \"Catalog\", query AS \"Query\", elapsed_time AS"
                    + " \"Elapsed Time\" FROM information_schema.process_list ORDER BY id";

    private static final String FULL_PROCESS_LIST =
            "SELECT id AS \"Id\", catalog AS \"Catalog\", schemas AS \"Schema\", client AS"
                    + " \"Client\", frontend AS \"Frontend\", start_timestamp AS \"Start Time\","
                    + " elapsed_time AS \"Elapsed Time\", query AS \"Query\" FROM"
                    + " information_schema.process_list ORDER BY id";

    private final Cursor cursor;

    private StatementParser(Cursor cursor) {
        this.cursor = cursor;
    }

    /// Whether a query stands for `SHOW PROCESSLIST`.
    public static boolean listsProcesses(Statement.Select select) {
        return select.sql().equals(PROCESS_LIST) || select.sql().equals(FULL_PROCESS_LIST);
    }

    /// Parses in the default schema.
    public static List<Statement> parse(String sql) {
        return parse(sql, TableName.SCHEMA);
    }

    /// @param schema of tables without a schema in their name
    /// @return the statements in order; empty for a text of comments and semicolons
    /// @throws terrane.core.TerraneException.Rejected with line and column of the first error
    public static List<Statement> parse(String sql, String schema) {
        return parse(sql, schema, ZoneOffset.UTC);
    }

    /// @param zone of times without an offset in the defaults of columns
    public static List<Statement> parse(String sql, String schema, ZoneId zone) {
        return parse(sql, schema, zone, Dialect.DEFAULT);
    }

    /// As the method above, by the rules that the cluster has chosen.
    public static List<Statement> parse(String sql, String schema, ZoneId zone, Dialect dialect) {
        if (sql.length() > TEXT_CHARS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "sql text is too long: chars=%d max=%d; insert in smaller batches, or by line"
                            + " protocol",
                    sql.length(),
                    TEXT_CHARS_MAX);
        }
        int nullIndex = sql.indexOf('\0');
        if (nullIndex >= 0) {
            // DuckDB would end the statement there, and execute the text before it.
            throw SqlPosition.rejected(
                    sql,
                    nullIndex,
                    ErrorCode.INVALID_SQL,
                    "a null character (0x00) is not allowed; leave it out, or write it into a"
                            + " BINARY column as X'00'");
        }
        var cursor = new Cursor(sql, schema).with(dialect);
        cursor.setZone(zone);
        return new StatementParser(cursor).statements();
    }

    private List<Statement> statements() {
        var statements = new ArrayList<Statement>();
        while (true) {
            while (cursor.acceptSymbol(";")) {
                // skip empty statements
            }
            if (cursor.token().kind() == Kind.END) {
                return statements;
            }
            statements.add(statement());
            if (cursor.token().kind() != Kind.END && !cursor.token().isSymbol(";")) {
                throw cursor.expected("';' or the end of the statement");
            }
        }
    }

    private Statement statement() {
        var first = cursor.token();
        cursor.acceptDialect(false);
        if (first.isSymbol("(")) {
            return select();
        }
        if (first.kind() != Kind.WORD) {
            throw cursor.expected("a statement: " + SUPPORTED);
        }
        if (PrepareParser.isAt(cursor)) {
            return PrepareParser.parse(cursor);
        }
        return switch (first.upper()) {
            case "SELECT", "WITH", "VALUES", "FROM" -> select();
            case "EXPLAIN" -> explain();
            case "TQL" -> TqlQuery.isAt(cursor) ? select() : explainTql();
            case "INSERT", "REPLACE" -> InsertParser.parse(cursor);
            case "COPY" -> CopyParser.parse(cursor);
            case "DELETE" -> delete();
            case "TRUNCATE" -> truncate();
            case "CREATE" -> create();
            case "DROP" -> drop();
            case "UNDROP" -> undrop();
            case "ALTER" -> alter();
            case "COMMENT" ->
                    ObjectStatementParser.commentOnFlow(cursor)
                            .orElseGet(() -> AlterTableParser.comment(cursor));
            case "ADMIN" -> admin();
            case "SHOW" -> show();
            case "DESC", "DESCRIBE" -> describe();
            case "USE" -> use();
            case "SET" -> {
                cursor.advance();
                yield SetParser.parse(cursor);
            }
            case "KILL" -> kill();
            case "GRANT" -> UserStatementParser.grant(cursor);
            case "REVOKE" -> UserStatementParser.revoke(cursor);
            default -> throw unknown(first);
        };
    }

    /// Tells a statement that Terrane does not support from a typing error.
    private TerraneException.Rejected unknown(Token first) {
        return switch (first.upper()) {
            case "UPDATE",
                    "MERGE",
                    "ATTACH",
                    "DETACH",
                    "INSTALL",
                    "LOAD",
                    "PRAGMA",
                    "CALL",
                    "RESET",
                    "EXPORT",
                    "IMPORT",
                    "BEGIN",
                    "START",
                    "COMMIT",
                    "ROLLBACK",
                    "VACUUM",
                    "ANALYZE",
                    "CHECKPOINT",
                    "DECLARE",
                    "PIVOT",
                    "UNPIVOT",
                    "SUMMARIZE",
                    "TABLE",
                    "RENAME" ->
                    unsupported(first, first.upper());
            default -> cursor.expected("a statement: " + SUPPORTED);
        };
    }

    private TerraneException.Rejected unsupported(Token where, String statement) {
        return cursor.unsupported(where, statement + " is not supported; there are: " + SUPPORTED);
    }

    private Statement.Select select() {
        return new Statement.Select(SelectExtractor.parse(cursor), cursor.schema());
    }

    private Statement explain() {
        cursor.advance();
        boolean isAnalyzed = cursor.accept("ANALYZE");
        cursor.accept("VERBOSE"); // it always shows all that it knows

        var first = cursor.token();
        boolean isSelect =
                first.isSymbol("(")
                        || first.is("SELECT")
                        || first.is("WITH")
                        || first.is("VALUES")
                        || first.is("FROM")
                        || TqlQuery.isAt(cursor);
        if (!isSelect) {
            throw cursor.unsupported(
                    first, "EXPLAIN shows how a SELECT runs, and works with no other statement");
        }
        return new Statement.Explain(select(), isAnalyzed);
    }

    private Statement explainTql() {
        boolean isAnalyzed = cursor.at("TQL", "ANALYZE");
        if (!isAnalyzed && !cursor.at("TQL", "EXPLAIN")) {
            cursor.advance();
            throw cursor.expected("EVAL, EXPLAIN or ANALYZE");
        }
        return new Statement.ExplainTql(TqlQuery.parse(cursor), isAnalyzed);
    }

    private Statement delete() {
        cursor.advance();
        cursor.expect("FROM");
        var table = cursor.tableName();
        if (!cursor.accept("WHERE")) {
            return new Statement.Delete(table, "", cursor.schema());
        }
        return new Statement.Delete(table, SelectExtractor.condition(cursor), cursor.schema());
    }

    private Statement truncate() {
        cursor.advance();
        cursor.accept("TABLE");
        return new Statement.Truncate(cursor.tableName());
    }

    private Statement create() {
        var first = cursor.advance();
        if (cursor.at("OR") || ObjectStatementParser.isAt(cursor)) {
            return ObjectStatementParser.create(cursor, first);
        }
        if (cursor.accept("TABLE")) {
            return CreateTableParser.parse(cursor);
        }
        if (cursor.accept("SNAPSHOT")) {
            return createSnapshot(false);
        }
        if (cursor.accept("TEMPORARY")) {
            cursor.expect("SNAPSHOT");
            return createSnapshot(true);
        }
        if (UserStatementParser.isAt(cursor)) {
            return UserStatementParser.create(cursor);
        }
        throw unsupported(first, "CREATE " + cursor.token().upper());
    }

    private Statement createSnapshot(boolean isTemporary) {
        String name = cursor.name("a name for the snapshot");
        cursor.expect("ON");
        return new Statement.CreateSnapshot(name, cursor.tableName(), isTemporary);
    }

    private Statement drop() {
        var first = cursor.advance();
        if (ObjectStatementParser.isAt(cursor)) {
            return ObjectStatementParser.drop(cursor);
        }
        if (cursor.accept("SNAPSHOT")) {
            boolean ifExists = cursor.acceptIfExists();
            return new Statement.DropSnapshot(cursor.name("the name of a snapshot"), ifExists);
        }
        if (UserStatementParser.isAt(cursor)) {
            return UserStatementParser.drop(cursor);
        }
        if (!cursor.accept("TABLE")) {
            throw unsupported(first, "DROP " + cursor.token().upper());
        }
        boolean ifExists = cursor.acceptIfExists();
        var tables = new ArrayList<TableName>();
        do {
            tables.add(cursor.tableName());
        } while (cursor.acceptSymbol(","));
        return new Statement.DropTable(List.copyOf(tables), ifExists, cursor.accept("NOW"));
    }

    /// `UNDROP TABLE cpu`, or `UNDROP TABLE cpu AS cpu_old`.
    private Statement undrop() {
        cursor.advance();
        cursor.expect("TABLE");
        var table = cursor.tableName();
        return new Statement.UndropTable(table, cursor.accept("AS") ? cursor.tableName() : table);
    }

    private Statement alter() {
        var first = cursor.advance();
        if (cursor.at("DATABASE") || cursor.at("SCHEMA")) {
            return ObjectStatementParser.alterDatabase(cursor);
        }
        if (cursor.at("USER")) {
            return UserStatementParser.alter(cursor);
        }
        if (!cursor.accept("TABLE")) {
            throw unsupported(first, "ALTER " + cursor.token().upper());
        }
        return AlterTableParser.parse(cursor);
    }

    private Statement admin() {
        cursor.advance();
        String function = cursor.name("a function").toLowerCase(Locale.ROOT);
        if (function.equals("flush_flow")) {
            cursor.expectSymbol("(");
            var name = TableName.of(cursor.schema(), cursor.string("the name of a flow"));
            cursor.expectSymbol(")");
            return new Statement.FlushFlow(ObjectKey.flow(name));
        }
        if (cursor.token().isSymbol("(") && cursor.following().isSymbol(")")) {
            cursor.advance();
            cursor.advance();
            return new Statement.Admin(function, List.of());
        }
        var arguments = cursor.list(() -> SqlValueParser.value(cursor));
        return function.equals("split_region") || function.equals("merge_regions")
                ? new Statement.Admin(
                        function, arguments, RepartitionParser.options(cursor, /* waits= */ false))
                : new Statement.Admin(function, arguments);
    }

    private Statement show() {
        var first = cursor.advance();
        var query = ShowParser.parse(cursor);
        if (query.isPresent()) {
            return query.get();
        }
        if (cursor.accept("TABLES")) {
            boolean hasSchema = cursor.accept("FROM") || cursor.accept("IN");
            String schema = hasSchema ? cursor.identifier("a database name") : cursor.schema();
            return cursor.at("WHERE")
                    ? ShowParser.tables(cursor, schema)
                    : new Statement.ShowTables(schema, like());
        }
        if (cursor.accept("DATABASES") || cursor.accept("SCHEMAS")) {
            return cursor.at("WHERE")
                    ? ShowParser.databases(cursor)
                    : new Statement.ShowDatabases(like());
        }
        if (cursor.accept("CREATE", "TABLE")) {
            return new Statement.ShowCreateTable(cursor.tableName());
        }
        if (cursor.accept("CREATE")) {
            if (!ObjectStatementParser.isAt(cursor)) {
                throw cursor.expected("TABLE, DATABASE, VIEW or FLOW");
            }
            return new Statement.ShowCreateObject(
                    ObjectStatementParser.key(cursor, cursor.advance()));
        }
        if (cursor.accept("SNAPSHOTS")) {
            return new Statement.ShowSnapshots(like());
        }
        if (cursor.accept("PROCESSLIST")) {
            return new Statement.Select(PROCESS_LIST, cursor.schema());
        }
        if (cursor.accept("FULL", "PROCESSLIST")) {
            return new Statement.Select(FULL_PROCESS_LIST, cursor.schema());
        }
        return UserStatementParser.show(cursor)
                .orElseThrow(() -> unsupported(first, "SHOW " + cursor.token().upper()));
    }

    private Optional<String> like() {
        if (!cursor.accept("LIKE")) {
            return Optional.empty();
        }
        if (cursor.token().kind() != Kind.STRING) {
            throw cursor.expected("a pattern in '…'");
        }
        return Optional.of(cursor.advance().text());
    }

    private Statement describe() {
        cursor.advance();
        cursor.accept("TABLE");
        return new Statement.Describe(cursor.tableName());
    }

    private Statement use() {
        cursor.advance();
        cursor.use(cursor.identifier("a database name"));
        return new Statement.Use(cursor.schema());
    }

    /// `KILL 'id'`, or `KILL QUERY 7` for a query of this frontend.
    private Statement kill() {
        cursor.advance();
        cursor.accept("QUERY");
        var token = cursor.token();
        if (token.kind() != Kind.STRING && token.kind() != Kind.NUMBER) {
            throw cursor.expected("the id of a query in '…', as SHOW PROCESSLIST shows it");
        }
        return new Statement.Kill(cursor.advance().text());
    }
}
