package terrane.query.load;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.table.TableName;
import terrane.query.load.ClientTransfer.ColumnChoice;
import terrane.query.load.RecordLayout.Style;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.text.TextInput;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Parses `COPY … FROM STDIN` and `COPY … TO STDOUT`, with PostgreSQL's options in brackets or in
/// its older form without them.
public final class ClientCopyParser {
    private static final Pattern ESCAPE =
            Pattern.compile("''|\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2})|u(\\p{XDigit}{4})|(.))");

    private final Cursor cursor;
    private final Map<String, Token> given = new HashMap<>();
    private final Map<String, String> texts = new HashMap<>();
    private final Map<String, ColumnChoice> choices = new HashMap<>();
    private Style style = Style.POSTGRES_TEXT;
    private ClientTransfer.Header header = new ClientTransfer.Header(0, false);

    private ClientCopyParser(Cursor cursor) {
        this.cursor = cursor;
    }

    /// Whether one statement is a COPY with the client, and not with a file.
    public static boolean matches(String sql) {
        var lexer = new Lexer(sql);
        var last = lexer.next();
        if (!last.is("COPY")) {
            return false;
        }
        int depth = 0;
        for (var token = lexer.next(); token.kind() != Kind.END; token = lexer.next()) {
            if (depth == 0 && (last.is("FROM") || last.is("TO"))) {
                return token.is("STDIN") || token.is("STDOUT");
            }
            depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
            last = token;
        }
        return false;
    }

    /// @param cursor at the beginning of one statement that [#matches]
    public static ClientTransfer parse(Cursor cursor) {
        cursor.expect("COPY");
        return new ClientCopyParser(cursor).parse();
    }

    private ClientTransfer parse() {
        if (cursor.token().isSymbol("(")) {
            return unload(query());
        }
        if (cursor.following().kind() != Kind.SYMBOL
                && !cursor.following().is("FROM")
                && !cursor.following().is("TO")
                && cursor.accept("BINARY")) {
            style = Style.POSTGRES_BINARY;
        }
        var table = cursor.tableName();
        var columns = cursor.token().isSymbol("(") ? cursor.list(this::column) : List.<String>of();
        if (!cursor.accept("FROM")) {
            return unload(select(table, columns));
        }
        options();
        refuseIfGiven("is an option of COPY TO", "force_quote");
        return new ClientTransfer.Load(
                table,
                columns.stream().map(Optional::of).toList(),
                layout(),
                header,
                new ClientTransfer.ForcedNulls(choice("force_null"), choice("force_not_null")));
    }

    private String column() {
        return cursor.identifier("a column name");
    }

    private String query() {
        cursor.advance();
        var first = cursor.token();
        if (!first.isSymbol("(")
                && !Set.of("SELECT", "WITH", "VALUES", "FROM", "TQL", "SHOW")
                        .contains(first.upper())) {
            throw cursor.expected("a query");
        }
        int depth = 0;
        while (cursor.token().kind() != Kind.END && (depth > 0 || !cursor.token().isSymbol(")"))) {
            var token = cursor.advance();
            depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
        }
        var query = cursor.sql().substring(first.begin(), cursor.token().begin());
        cursor.expectSymbol(")");
        return query;
    }

    private static String select(TableName table, List<String> columns) {
        return "SELECT %s FROM %s.%s"
                .formatted(
                        columns.isEmpty()
                                ? "*"
                                : columns.stream()
                                        .map(Quoting::name)
                                        .collect(Collectors.joining(", ")),
                        Quoting.name(table.schema()),
                        Quoting.name(table.table()));
    }

    private ClientTransfer unload(String query) {
        cursor.expect("TO");
        options();
        refuseIfGiven("is an option of COPY FROM", "force_null", "force_not_null");
        if (header.mustMatch()) {
            refuseIfGiven("can be MATCH only in COPY FROM", "header");
        }
        return new ClientTransfer.Unload(
                query, layout(), header.lines() > 0, choice("force_quote"));
    }

    private ColumnChoice choice(String option) {
        return choices.getOrDefault(option, ColumnChoice.NONE);
    }

    private void options() {
        cursor.advance(); // PostgreSQL takes STDIN and STDOUT as the same
        if (cursor.accept("USING", "DELIMITERS") || cursor.at("DELIMITERS")) {
            cursor.accept("DELIMITERS");
            texts.put("delimiter", text());
        }
        cursor.accept("WITH");
        if (cursor.token().isSymbol("(")) {
            cursor.list(() -> option(true));
        } else {
            while (cursor.token().kind() == Kind.WORD && !cursor.at("WHERE")) {
                option(false);
            }
        }
        if (cursor.at("WHERE")) {
            throw cursor.unsupported(
                    cursor.token(),
                    "COPY has no WHERE; filter the rows before sending them, or write COPY (SELECT"
                            + " …) TO STDOUT");
        }
        if (cursor.token().kind() != Kind.END) {
            throw cursor.expected("the end of the statement");
        }
    }

    private String option(boolean isInBrackets) {
        var where = cursor.token();
        var name = cursor.name("an option").toLowerCase(Locale.ROOT);
        if (name.equals("force")) {
            name += cursor.accept("NOT") ? "_not_" : "_";
            name += cursor.name("QUOTE or NULL");
        }
        if (given.put(name, where) != null) {
            throw cursor.rejected(where, "this option is given twice");
        }
        cursor.acceptSymbol("=");
        cursor.accept("AS");
        switch (name) {
            case "format" -> style = style(cursor.advance());
            case "csv", "binary" -> style = style(where);
            case "header" -> header = header(isInBrackets ? word() : "true", where);
            // It spares PostgreSQL a later pass over the rows, which Terrane does not make.
            case "freeze" -> texts.put(name, isInBrackets ? word() : "true");
            case "delimiter", "null", "quote", "escape", "encoding" -> texts.put(name, text());
            case "force_quote", "force_null", "force_not_null" -> choices.put(name, columns());
            default ->
                    throw cursor.unsupported(
                            where,
                            "COPY with STDIN or STDOUT has the options FORMAT, HEADER, DELIMITER,"
                                    + " NULL, QUOTE, ESCAPE, ENCODING, FORCE_QUOTE, FORCE_NULL and"
                                    + " FORCE_NOT_NULL");
        }
        return name;
    }

    /// The value of an option, which is true if it is left out.
    private String word() {
        return cursor.token().kind() == Kind.SYMBOL
                ? "true"
                : cursor.advance().text().toLowerCase(Locale.ROOT);
    }

    private Style style(Token name) {
        return switch (name.upper()) {
            case "TEXT" -> Style.POSTGRES_TEXT;
            case "CSV" -> Style.POSTGRES_CSV;
            case "BINARY" -> Style.POSTGRES_BINARY;
            default ->
                    throw cursor.rejected(
                            name, "with STDIN and STDOUT the format is text, csv or binary");
        };
    }

    private ClientTransfer.Header header(String value, Token where) {
        return switch (value) {
            case "true", "on" -> new ClientTransfer.Header(1, false);
            case "false", "off" -> new ClientTransfer.Header(0, false);
            case "match" -> new ClientTransfer.Header(1, true);
            default -> {
                if (!value.matches("[0-9]{1,9}")) {
                    throw cursor.rejected(where, "HEADER is true, false, match or a number");
                }
                yield new ClientTransfer.Header(Long.parseLong(value), false);
            }
        };
    }

    private ColumnChoice columns() {
        if (cursor.acceptSymbol("*")) {
            return new ColumnChoice(true, Set.of());
        }
        if (cursor.token().isSymbol("(")) {
            return new ColumnChoice(false, Set.copyOf(cursor.list(this::column)));
        }
        var names = new ArrayList<String>();
        do {
            names.add(column());
        } while (cursor.acceptSymbol(","));
        return new ColumnChoice(false, Set.copyOf(names));
    }

    /// Knows more escapes than the lexer, because `E'\b'` and `E'\x01'` are usual as quotes.
    private String text() {
        var token = cursor.token();
        var text = cursor.string("a text");
        if (Character.toUpperCase(cursor.sql().charAt(token.begin())) != 'E') {
            return text;
        }
        return ESCAPE.matcher(cursor.sql().substring(token.begin() + 2, token.end() - 1))
                .replaceAll(found -> Matcher.quoteReplacement(unescaped(found.group())));
    }

    private static String unescaped(String escape) {
        char kind = escape.charAt(1);
        if (kind >= '0' && kind <= '7') {
            return Character.toString(Integer.parseInt(escape.substring(1), 8));
        }
        if (escape.length() > 2 && (kind == 'x' || kind == 'u')) {
            return Character.toString(Integer.parseInt(escape.substring(2), 16));
        }
        int control = "bfnrt".indexOf(kind);
        return control < 0 ? escape.substring(1) : "\b\f\n\r\t".substring(control, control + 1);
    }

    private RecordLayout layout() {
        boolean isCsv = style == Style.POSTGRES_CSV;
        if (style == Style.POSTGRES_BINARY) {
            refuseIfGiven("is no option of the binary format", "delimiter", "null");
            if (header.lines() > 0) {
                refuseIfGiven("is no option of the binary format", "header");
            }
        }
        if (!isCsv) {
            refuseIfGiven("needs FORMAT csv", "quote", "escape", "force_quote");
            refuseIfGiven("needs FORMAT csv", "force_null", "force_not_null");
        }
        var delimiter = character("delimiter", isCsv ? "," : "\t");
        var quote = isCsv ? character("quote", "\"") : "";
        if (isCsv ? delimiter.equals(quote) : delimiter.matches("[\\\\.a-z0-9]")) {
            refuseIfGiven("cannot be told from quotes or escapes; choose another", "delimiter");
            refuseIfGiven("cannot be the delimiter", "quote");
        }
        var nullText = texts.getOrDefault("null", isCsv ? "" : "\\N");
        if (nullText.chars().anyMatch(c -> (delimiter + quote + "\r\n").indexOf(c) >= 0)) {
            refuseIfGiven("cannot contain the delimiter, the quote or a line end", "null");
        }
        return new RecordLayout(
                style,
                delimiter,
                quote,
                character("escape", isCsv ? quote : "\\"),
                nullText,
                "",
                "",
                Optional.ofNullable(texts.get("encoding")).map(ClientCopyParser::charset));
    }

    private static Charset charset(String name) {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "UNICODE" -> StandardCharsets.UTF_8;
            case "LATIN9" -> TextInput.charset("ISO-8859-15");
            case "KOI8R" -> TextInput.charset("KOI8-R");
            default -> TextInput.charset(name);
        };
    }

    private String character(String option, String otherwise) {
        var text = texts.getOrDefault(option, otherwise);
        if (!text.matches("[\\p{ASCII}&&[^\\r\\n]]")) {
            throw cursor.rejected(
                    given.getOrDefault(option, cursor.token()),
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is one character of ASCII, and no line end; write E'\\t' for a tab"
                            .formatted(option.toUpperCase(Locale.ROOT)));
        }
        return text;
    }

    private void refuseIfGiven(String reason, String... options) {
        for (var option : options) {
            var where = given.get(option);
            if (where != null) {
                throw cursor.rejected(
                        where,
                        ErrorCode.INVALID_ARGUMENT,
                        option.toUpperCase(Locale.ROOT) + " " + reason);
            }
        }
    }
}
