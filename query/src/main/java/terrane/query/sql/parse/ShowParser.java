package terrane.query.sql.parse;

import terrane.core.Quoting;
import terrane.query.sql.dialect.SelectExtractor;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Parses the forms of SHOW that are queries over `information_schema` and `pg_catalog`.
final class ShowParser {
    private static final Set<String> SCOPES = Set.of("SESSION", "GLOBAL", "LOCAL");

    /// A query, and its column to which LIKE applies.
    private record Form(String query, String name) {}

    private static final Form VARIABLES =
            new Form(
                    "SELECT variable_name AS \"Variable_name\", variable_value AS \"Value\" FROM"
                            + " information_schema.session_variables",
                    "Variable_name");

    private static final Form CHARACTER_SETS =
            new Form(
                    "SELECT character_set_name AS \"Charset\", description AS \"Description\","
                            + " default_collate_name AS \"Default collation\", maxlen AS \"Maxlen\""
                            + " FROM information_schema.character_sets",
                    "Charset");

    private static final Map<String, Form> FORMS =
            Map.of(
                    "VARIABLES",
                    VARIABLES,
                    "STATUS",
                    new Form(
                            "SELECT variable_name AS \"Variable_name\", variable_value AS \"Value\""
                                    + " FROM information_schema.session_status",
                            "Variable_name"),
                    "CHARSET",
                    CHARACTER_SETS,
                    "COLLATION",
                    new Form(
                            "SELECT collation_name AS \"Collation\", character_set_name AS"
                                    + " \"Charset\", id AS \"Id\", is_default AS \"Default\","
                                    + " is_compiled AS \"Compiled\", sortlen AS \"Sortlen\" FROM"
                                    + " information_schema.collations",
                            "Collation"),
                    "ENGINES",
                    new Form(
                            "SELECT engine AS \"Engine\", support AS \"Support\", comment AS"
                                + " \"Comment\", transactions AS \"Transactions\", xa AS \"XA\","
                                + " savepoints AS \"Savepoints\" FROM information_schema.engines",
                            "Engine"),
                    "WARNINGS",
                    new Form(
                            "SELECT '' AS \"Level\", 0 AS \"Code\", '' AS \"Message\" WHERE false",
                            "Message"),
                    "PLUGINS",
                    new Form(
                            "SELECT '' AS \"Name\", '' AS \"Status\", '' AS \"Type\", '' AS"
                                    + " \"Library\", '' AS \"License\" WHERE false",
                            "Name"));

    private final Cursor cursor;

    private ShowParser(Cursor cursor) {
        this.cursor = cursor;
    }

    /// Parses what follows SHOW; empty if it is none of these forms.
    static Optional<Statement> parse(Cursor cursor) {
        return new ShowParser(cursor).parse();
    }

    private Optional<Statement> parse() {
        if (SCOPES.contains(cursor.token().upper())
                && (cursor.following().is("VARIABLES") || cursor.following().is("STATUS"))) {
            cursor.advance();
        }
        var next = cursor.following();
        if (next.kind() == Kind.WORD
                && !next.is("LIKE")
                && !next.is("WHERE")
                && cursor.accept("VARIABLES")) {
            var name = cursor.advance().upper();
            return Optional.of(
                    select(new Form("SELECT @@%s AS \"%s\"".formatted(name, name), name)));
        }
        if (cursor.accept("CHARACTER", "SET")) {
            return Optional.of(select(CHARACTER_SETS));
        }
        if (cursor.accept("TABLE", "STATUS")) {
            return Optional.of(tableStatus());
        }
        boolean isFull =
                cursor.at("FULL") && !cursor.following().is("PROCESSLIST") && cursor.accept("FULL");
        var word = cursor.token();
        return switch (word.kind() == Kind.WORD ? word.upper() : "") {
            case "TABLES" -> isFull ? Optional.of(fullTables()) : Optional.empty();
            case "COLUMNS", "FIELDS" -> Optional.of(columns(isFull));
            case "INDEX", "INDEXES", "KEYS" -> Optional.of(indexes());
            case "VIEWS" -> Optional.of(names("table_name", "Views"));
            case "FLOWS" -> Optional.of(names("flow_name", "Flows"));
            case "DATABASES", "SCHEMAS" -> isFull ? Optional.of(fullDatabases()) : Optional.empty();
            case "REGION", "REGIONS" -> Optional.of(regions());
            case "ALL" -> Optional.of(settings());
            default -> {
                var form = Optional.ofNullable(FORMS.get(word.upper()));
                form.ifPresent(_ -> cursor.advance());
                yield form.<Statement>map(this::select).or(this::setting);
            }
        };
    }

    /// @param table of `information_schema`, and the heading
    private Statement names(String column, String table) {
        cursor.advance();
        return select(
                new Form(
                        ("SELECT %s AS \"%s\" FROM information_schema.%s"
                                        + " WHERE table_schema = %s ORDER BY 1")
                                .formatted(column, table, table, string(schema())),
                        table));
    }

    private Statement fullDatabases() {
        cursor.advance();
        return select(
                new Form(
                        "SELECT schema_name AS \"Database\", options AS \"Options\" FROM"
                                + " information_schema.schemata ORDER BY 1",
                        "Database"));
    }

    private Statement regions() {
        cursor.advance();
        return select(
                new Form(
                        "SELECT table_name AS \"Table\", region_id AS \"Region\", peer_id AS"
                                + " \"Peer\", is_leader AS \"Leader\" FROM"
                                + " information_schema.region_peers WHERE "
                                + ofTable(),
                        "Table"));
    }

    private Statement settings() {
        cursor.advance();
        return select(new Form("SELECT name, setting FROM pg_catalog.pg_settings", "name"));
    }

    /// `SHOW search_path`, as in PostgreSQL.
    private Optional<Statement> setting() {
        String name = cursor.token().text();
        if (cursor.accept("TRANSACTION", "ISOLATION")) {
            name = "transaction_isolation";
        } else if (cursor.at("TIME", "ZONE")) {
            cursor.advance();
            name = "TimeZone";
        } else if (!SessionVariables.isPostgreSql(name)) {
            return Optional.empty();
        }
        cursor.advance(); // the name, ZONE or LEVEL
        return Optional.of(
                new Statement.Select(
                        "SELECT current_setting('%s') AS \"%s\"".formatted(name, name),
                        cursor.schema()));
    }

    private Statement fullTables() {
        cursor.advance();
        String schema = schema();
        return select(
                new Form(
                        ("SELECT table_name AS %s, table_type AS"
                                        + " \"Table_type\" FROM information_schema.tables WHERE"
                                        + " table_schema = %s")
                                .formatted(Quoting.name("Tables_in_" + schema), string(schema)),
                        "Tables_in_" + schema));
    }

    /// `SHOW TABLES … WHERE …`.
    static Statement tables(Cursor cursor, String schema) {
        return new ShowParser(cursor)
                .select(
                        new Form(
                                "SELECT table_name AS \"Tables\" FROM information_schema.tables"
                                        + " WHERE table_schema = "
                                        + string(schema),
                                "Tables"));
    }

    /// `SHOW DATABASES WHERE …`.
    static Statement databases(Cursor cursor) {
        return new ShowParser(cursor)
                .select(
                        new Form(
                                "SELECT schema_name AS \"Database\" FROM"
                                        + " information_schema.schemata",
                                "Database"));
    }

    private Statement tableStatus() {
        return select(
                new Form(
                        ("SELECT table_name AS \"Name\", engine AS \"Engine\", version AS"
                             + " \"Version\", row_format AS \"Row_format\", table_rows AS \"Rows\","
                             + " data_length AS \"Data_length\", create_time AS \"Create_time\","
                             + " update_time AS \"Update_time\", table_collation AS \"Collation\","
                             + " create_options AS \"Create_options\", table_comment AS \"Comment\""
                             + " FROM information_schema.tables WHERE table_schema = %s")
                                .formatted(string(schema())),
                        "Name"));
    }

    private Statement columns(boolean isFull) {
        cursor.advance();
        String extra = isFull ? ", collation_name AS \"Collation\"" : "";
        String last = isFull ? ", column_comment AS \"Comment\", privileges AS \"Privileges\"" : "";
        return select(
                new Form(
                        ("SELECT column_name AS \"Field\", column_type AS \"Type\"%s, is_nullable"
                             + " AS \"Null\", column_key AS \"Key\", column_default AS"
                             + " \"Default\"%s, extra AS \"Extra\", greptime_data_type AS"
                             + " \"Greptime_type\" FROM information_schema.columns WHERE %s ORDER"
                             + " BY ordinal_position")
                                .formatted(extra, last, ofTable()),
                        "Field"));
    }

    private Statement indexes() {
        cursor.advance();
        String condition = ofTable();
        if (cursor.at("LIKE")) {
            throw cursor.unsupported(
                    cursor.token(), "SHOW INDEX takes no LIKE; write WHERE Key_name LIKE '…'");
        }
        return select(
                new Form(
                        ("SELECT table_name AS \"Table\", non_unique AS \"Non_unique\", index_name"
                             + " AS \"Key_name\", seq_in_index AS \"Seq_in_index\", column_name AS"
                             + " \"Column_name\", \"collation\" AS \"Collation\", cardinality AS"
                             + " \"Cardinality\", sub_part AS \"Sub_part\", packed AS \"Packed\","
                             + " nullable AS \"Null\", index_type AS \"Index_type\", comment AS"
                             + " \"Comment\", index_comment AS \"Index_comment\", is_visible AS"
                             + " \"Visible\", expression AS \"Expression\" FROM"
                             + " information_schema.statistics WHERE %s ORDER BY index_name,"
                             + " seq_in_index")
                                .formatted(condition),
                        "Key_name"));
    }

    /// Reads `FROM table`, `FROM schema.table` or `FROM table FROM schema`.
    private String ofTable() {
        if (!cursor.accept("FROM") && !cursor.accept("IN")) {
            throw cursor.expected("FROM and a table name");
        }
        var table = cursor.tableName();
        boolean hasSchema = cursor.at("FROM") || cursor.at("IN");
        return "table_schema = %s AND table_name = %s"
                .formatted(string(hasSchema ? schema() : table.schema()), string(table.table()));
    }

    private String schema() {
        return cursor.accept("FROM") || cursor.accept("IN")
                ? cursor.identifier("a database name")
                : cursor.schema();
    }

    private static String string(String text) {
        return Quoting.text(text);
    }

    private Statement select(Form form) {
        String condition = "";
        if (cursor.accept("LIKE")) {
            if (cursor.token().kind() != Kind.STRING) {
                throw cursor.expected("a pattern in '…'");
            }
            condition =
                    " WHERE %s ILIKE %s ESCAPE '\\'"
                            .formatted(Quoting.name(form.name()), string(cursor.advance().text()));
        } else if (cursor.accept("WHERE")) {
            condition = " WHERE " + SelectExtractor.condition(cursor);
        }
        return new Statement.Select(
                "SELECT * FROM (" + form.query() + ") AS shown" + condition, cursor.schema());
    }
}
