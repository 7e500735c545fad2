package terrane.query.sql.parse;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.query.file.FileFormat;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.sql.dialect.SelectExtractor;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Parses COPY of a table, a query or a database with a file. It takes the options of GreptimeDB,
/// and those of PostgreSQL in its old and its new syntax.
final class CopyParser {
    private final Cursor cursor;
    private FileOptions options = FileOptions.NONE;
    private CopyConnection connection = CopyConnection.NONE;
    private boolean isReading;
    private boolean isDatabase;

    private CopyParser(Cursor cursor) {
        this.cursor = cursor;
    }

    static Statement parse(Cursor cursor) {
        cursor.advance();
        return new CopyParser(cursor).parse();
    }

    private Statement parse() {
        if (cursor.token().isSymbol("(")) {
            return to(SelectExtractor.bracketed(cursor), Optional.empty());
        }
        if (cursor.accept("DATABASE")) {
            return database();
        }
        var table = cursor.tableName();
        var columns =
                cursor.token().isSymbol("(")
                        ? cursor.list(() -> cursor.identifier("a column name"))
                        : List.<String>of();
        if (cursor.accept("FROM")) {
            return from(table, columns);
        }
        var items =
                columns.stream().map(CreateTablePrinter::quoted).collect(Collectors.joining(", "));
        return to(
                "SELECT %s FROM %s.%s"
                        .formatted(
                                columns.isEmpty() ? "*" : items,
                                CreateTablePrinter.quoted(table.schema()),
                                CreateTablePrinter.quoted(table.table())),
                Optional.of(table));
    }

    private Statement database() {
        isDatabase = true;
        var schema = cursor.identifier("a database name");
        // GreptimeDB's export writes the catalog before it.
        if (schema.equals(TableName.CATALOG) && cursor.acceptSymbol(".")) {
            schema = cursor.identifier("a database name");
        }
        isReading = cursor.accept("FROM");
        if (!isReading && !cursor.accept("TO")) {
            throw cursor.expected("TO or FROM");
        }
        var path = file();
        return new Statement.CopyDatabase(schema, !isReading, path, options, connection);
    }

    private Statement from(TableName table, List<String> columns) {
        isReading = true;
        String path = file();
        long limit = Long.MAX_VALUE;
        if (cursor.accept("LIMIT")) {
            if (!cursor.token().text().matches("[0-9]{1,18}")) {
                throw cursor.expected("a number of rows");
            }
            limit = Long.parseLong(cursor.advance().text());
        }
        return new Statement.CopyFrom(table, columns, path, options, connection, limit);
    }

    private Statement to(String sql, Optional<TableName> table) {
        if (!cursor.accept("TO")) {
            throw cursor.expected(table.isPresent() ? "TO or FROM" : "TO");
        }
        var query = new Statement.Select(sql, cursor.schema());
        String path = file();
        return new Statement.CopyTo(query, table, path, options, connection);
    }

    /// Reads the path and the options behind it.
    private String file() {
        var where = cursor.token();
        if (cursor.at("STDIN") || cursor.at("STDOUT")) {
            throw cursor.unsupported(
                    where,
                    "COPY with STDIN or STDOUT works only on PostgreSQL's port, as in psql's"
                            + " \\copy; here, name a file, use 'terrane import', or ask /v1/sql for"
                            + " format=csv");
        }
        String path = cursor.string("a path");
        readOptions();
        if (options.format().equals(Optional.of(FileFormat.BINARY))) {
            throw cursor.unsupported(
                    where, "the binary format is for STDIN and STDOUT; for a file, use parquet");
        }
        connection = CopyConnection.parse(cursor, where);
        return path;
    }

    private void readOptions() {
        if (cursor.accept("USING", "DELIMITERS") || cursor.accept("DELIMITERS")) {
            set(cursor.token(), FileOption.DELIMITER, cursor.string("a delimiter"));
        }
        boolean hasWith = cursor.accept("WITH");
        if (cursor.token().isSymbol("(")) {
            cursor.list(this::option);
            return;
        }
        boolean hasOption = false;
        while (acceptOldOption()) {
            hasOption = true;
        }
        if (hasWith && !hasOption) {
            throw cursor.expected("options such as (FORMAT = 'csv')");
        }
    }

    /// Reads an option as PostgreSQL had them before 9.0: `CSV HEADER DELIMITER AS ';'`.
    private boolean acceptOldOption() {
        var where = cursor.token();
        switch (where.kind() == Kind.WORD ? where.upper() : "") {
            case "CSV", "BINARY" -> set(where, FileOption.FORMAT, cursor.advance().text());
            case "HEADER" -> set(cursor.advance(), FileOption.HEADER, "true");
            case "FREEZE" -> cursor.advance();
            case "DELIMITER", "NULL", "QUOTE", "ESCAPE", "ENCODING" -> {
                var option = FileOption.valueOf(cursor.advance().upper());
                cursor.accept("AS");
                set(where, option, cursor.string("a value"));
            }
            case "FORCE" -> {
                cursor.advance();
                var option = forced();
                set(where, option, names());
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private FileOption forced() {
        if (cursor.accept("QUOTE")) {
            return FileOption.FORCE_QUOTE;
        }
        var option = cursor.accept("NOT") ? FileOption.FORCE_NOT_NULL : FileOption.FORCE_NULL;
        cursor.expect("NULL");
        return option;
    }

    private String names() {
        if (cursor.acceptSymbol("*")) {
            return "*";
        }
        var names = new ArrayList<String>();
        do {
            names.add(cursor.identifier("a column name"));
        } while (cursor.acceptSymbol(","));
        return String.join(FileOptions.NAME_SEPARATOR, names);
    }

    private String option() {
        var where = cursor.token();
        String name = TableOptions.name(cursor);
        cursor.acceptSymbol("=");
        var value = value();
        switch (name) {
            // Rows are visible to all at once anyway, which is what FREEZE asks for.
            case "freeze" -> {}
            case "on_error" -> {
                if (!value.matches("(?i)stop|ignore")) {
                    throw cursor.rejected(where, "ON_ERROR is stop or ignore");
                }
                set(where, FileOption.SKIP_BAD_RECORDS, "" + value.equalsIgnoreCase("ignore"));
            }
            default -> set(where, FileOption.named(name).orElseThrow(() -> unknown(where)), value);
        }
        return name;
    }

    /// An option without a value is switched on.
    private String value() {
        if (cursor.token().isSymbol(",") || cursor.token().isSymbol(")")) {
            return "true";
        }
        if (cursor.acceptSymbol("(")) {
            var names = names();
            cursor.expectSymbol(")");
            return names;
        }
        var kind = cursor.token().kind();
        if (kind == Kind.END || (kind == Kind.SYMBOL && !cursor.token().isSymbol("*"))) {
            throw cursor.expected("a value in '…'");
        }
        return cursor.advance().text();
    }

    private void set(Token where, FileOption option, String value) {
        if (!applies(option)) {
            throw unknown(where);
        }
        var before = options.text(option);
        try {
            options = options.with(option, value);
        } catch (TerraneException.Rejected e) {
            var code = e.code() == ErrorCode.UNSUPPORTED ? e.code() : ErrorCode.INVALID_SQL;
            throw cursor.rejected(where, code, e.text());
        }
        if (before.isPresent() && !before.equals(options.text(option))) {
            throw cursor.rejected(where, option + " is given twice");
        }
    }

    /// COPY TO has always accepted PATTERN, which chooses nothing there. COPY FROM accepts
    /// FORCE_QUOTE, so that a file is read with the options that wrote it.
    private boolean applies(FileOption option) {
        if (option == FileOption.PARALLELISM) {
            return isDatabase;
        }
        return isReading
                ? option.isForReading() || option == FileOption.FORCE_QUOTE
                : option.isForWriting() || option == FileOption.PATTERN;
    }

    private TerraneException unknown(Token where) {
        var known =
                Arrays.stream(FileOption.values())
                        .filter(each -> applies(each) && (isReading || each.isForWriting()))
                        .map(FileOption::name)
                        .collect(Collectors.joining(", "));
        return cursor.unsupported(
                where,
                "COPY %s has no option %s; it has: %s"
                        .formatted(isReading ? "FROM" : "TO", where.upper(), known));
    }
}
