package terrane.query.sql.parse;

import terrane.query.sql.dialect.SelectExtractor;
import terrane.query.sql.lex.Cursor;

import java.util.Arrays;
import java.util.Optional;

/// Parses `COPY table TO 'file'`, `COPY (query) TO 'file'` and `COPY table FROM 'file'`.
final class CopyParser {
    private final Cursor cursor;
    private Statement.FileFormat format = Statement.FileFormat.PARQUET;
    private String pattern = "";

    private CopyParser(Cursor cursor) {
        this.cursor = cursor;
    }

    static Statement parse(Cursor cursor) {
        cursor.advance();
        return new CopyParser(cursor).parse();
    }

    private Statement parse() {
        if (cursor.token().isSymbol("(")) {
            return to(SelectExtractor.bracketed(cursor));
        }
        if (cursor.at("DATABASE")) {
            throw cursor.unsupported(
                    cursor.token(),
                    "COPY DATABASE is not supported; copy each table, or use 'terrane backup'");
        }
        var table = cursor.tableName();
        if (!cursor.accept("FROM")) {
            return to(
                    "SELECT * FROM %s.%s"
                            .formatted(
                                    CreateTablePrinter.quoted(table.schema()),
                                    CreateTablePrinter.quoted(table.table())));
        }
        String path = file();
        long limit = Long.MAX_VALUE;
        if (cursor.accept("LIMIT")) {
            if (!cursor.token().text().matches("[0-9]{1,18}")) {
                throw cursor.expected("a number of rows");
            }
            limit = Long.parseLong(cursor.advance().text());
        }
        return new Statement.CopyFrom(table, path, format, pattern, limit);
    }

    private Statement to(String query) {
        cursor.expect("TO");
        String path = file();
        return new Statement.CopyTo(new Statement.Select(query, cursor.schema()), path, format);
    }

    /// Reads the path and the options behind it.
    private String file() {
        String path = cursor.string("a path");
        format = format(path.substring(path.lastIndexOf('.') + 1)).orElse(format);
        if (cursor.accept("WITH")) {
            cursor.list(this::option);
        }
        if (cursor.at("CONNECTION")) {
            throw cursor.unsupported(
                    cursor.token(),
                    "COPY reaches no other storage; write 'shared://name' for the cluster's own");
        }
        return path;
    }

    private String option() {
        var where = cursor.token();
        String name = TableOptions.name(cursor);
        cursor.acceptSymbol("=");
        var value = cursor.advance();
        switch (name) {
            case "format" ->
                    format =
                            format(value.text())
                                    .orElseThrow(() ->
                                            cursor.rejected(
                                                    value, "the format is parquet, csv or json"));
            case "pattern" -> pattern = value.text();
            default ->
                    throw cursor.unsupported(
                            where,
                            "COPY has the options FORMAT and PATTERN; to choose rows, write COPY"
                                    + " (SELECT …) TO");
        }
        return name;
    }

    private static Optional<Statement.FileFormat> format(String name) {
        return Arrays.stream(Statement.FileFormat.values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst();
    }
}
