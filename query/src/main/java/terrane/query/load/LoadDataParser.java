package terrane.query.load;

import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.text.TextInput;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Parses MySQL's `LOAD DATA LOCAL INFILE`, after `MySqlDialect` has translated its strings.
public final class LoadDataParser {
    /// @param file on the client's machine, as the statement names it
    public record LoadData(String file, ClientTransfer.Load load) {}

    private final Cursor cursor;
    private String delimiter = "\t";
    private String quote = "";
    private String escape = "\\";
    private String linePrefix = "";
    private String lineEnd = "";

    private LoadDataParser(Cursor cursor) {
        this.cursor = cursor;
    }

    /// @param cursor at the beginning of one statement
    public static LoadData parse(Cursor cursor) {
        return new LoadDataParser(cursor).parse();
    }

    private LoadData parse() {
        cursor.expect("LOAD");
        cursor.expect("DATA");
        // Both say how to lock the table, and no write locks one.
        cursor.accept("LOW_PRIORITY");
        cursor.accept("CONCURRENT");
        if (!cursor.accept("LOCAL")) {
            throw cursor.unsupported(
                    cursor.token(),
                    "write LOAD DATA LOCAL for a file of the client, or COPY … FROM for one of the"
                            + " server");
        }
        cursor.expect("INFILE");
        var file = text();
        if (cursor.at("IGNORE")) {
            throw cursor.unsupported(
                    cursor.token(),
                    "a row replaces the one with the same key and time, and cannot be skipped in"
                            + " its favor; leave IGNORE out, or write REPLACE");
        }
        cursor.accept("REPLACE");
        cursor.expect("INTO");
        cursor.expect("TABLE");
        var table = cursor.tableName();
        var layout = layout();
        var header = new ClientTransfer.Header(ignoredLines(), false);
        var fields = fields();
        if (cursor.at("SET")) {
            throw cursor.unsupported(
                    cursor.token(),
                    "LOAD DATA has no SET; load the fields into a table as they are, and compute"
                            + " the values with INSERT … SELECT. Empty numbers are NULL anyway");
        }
        if (cursor.token().kind() != Kind.END) {
            throw cursor.expected("the end of the statement");
        }
        return new LoadData(
                file,
                new ClientTransfer.Load(
                        table, fields, layout, header, ClientTransfer.ForcedNulls.NONE));
    }

    private RecordLayout layout() {
        var charset = Optional.<Charset>empty();
        if (cursor.accept("CHARACTER", "SET") || cursor.accept("CHARSET")) {
            charset = charset(cursor.advance().text());
        }
        if (cursor.accept("FIELDS") || cursor.accept("COLUMNS")) {
            fieldOptions();
        }
        if (cursor.accept("LINES")) {
            lineOptions();
        }
        return new RecordLayout(
                RecordLayout.Style.MYSQL,
                delimiter,
                quote,
                escape,
                "",
                linePrefix,
                lineEnd.equals("\n") || lineEnd.equals("\r\n") ? "" : lineEnd,
                charset);
    }

    private static Optional<Charset> charset(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "binary", "utf8", "utf8mb3", "utf8mb4", "default" -> Optional.empty();
            // MySQL's latin1 has the euro sign.
            case "latin1" -> Optional.of(TextInput.charset("windows-1252"));
            case "utf16", "ucs2" -> Optional.of(StandardCharsets.UTF_16BE);
            case "utf16le" -> Optional.of(StandardCharsets.UTF_16LE);
            case "koi8r" -> Optional.of(TextInput.charset("KOI8-R"));
            case "ujis" -> Optional.of(TextInput.charset("EUC-JP"));
            default -> Optional.of(TextInput.charset(name));
        };
    }

    private void fieldOptions() {
        while (true) {
            cursor.accept("OPTIONALLY");
            if (cursor.accept("TERMINATED", "BY")) {
                delimiter = terminator();
            } else if (cursor.accept("ENCLOSED", "BY")) {
                quote = character();
            } else if (cursor.accept("ESCAPED", "BY")) {
                escape = character();
            } else {
                return;
            }
        }
    }

    private void lineOptions() {
        while (true) {
            if (cursor.accept("STARTING", "BY")) {
                linePrefix = text();
            } else if (cursor.accept("TERMINATED", "BY")) {
                lineEnd = terminator();
            } else {
                return;
            }
        }
    }

    private long ignoredLines() {
        if (!cursor.accept("IGNORE")) {
            return 0;
        }
        if (!cursor.token().text().matches("[0-9]{1,18}")) {
            throw cursor.expected("a number of lines");
        }
        long lines = Long.parseLong(cursor.advance().text());
        if (!cursor.accept("ROWS")) {
            cursor.expect("LINES");
        }
        return lines;
    }

    private List<Optional<String>> fields() {
        if (!cursor.token().isSymbol("(")) {
            return List.of();
        }
        if (cursor.following().isSymbol(")")) {
            cursor.advance();
            cursor.advance();
            return List.of();
        }
        return cursor.list(() -> {
            boolean isVariable = cursor.acceptSymbol("@");
            return Optional.of(cursor.identifier("a column name")).filter(_ -> !isVariable);
        });
    }

    private String text() {
        var token = cursor.token();
        if (token.kind() == Kind.HEX && token.text().matches("(\\p{XDigit}{2})+")) {
            cursor.advance();
            return new String(HexFormat.of().parseHex(token.text()), StandardCharsets.UTF_8);
        }
        return token.kind() == Kind.QUOTED ? cursor.advance().text() : cursor.string("a text");
    }

    private String terminator() {
        var where = cursor.token();
        var text = text();
        if (text.isEmpty()) {
            throw cursor.unsupported(
                    where, "fields of a fixed width cannot be read; name a terminator");
        }
        return text;
    }

    private String character() {
        var where = cursor.token();
        var text = text();
        if (!text.matches("\\p{ASCII}?")) {
            throw cursor.rejected(where, "write one character of ASCII, or '' for none");
        }
        return text;
    }
}
