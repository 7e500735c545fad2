package terrane.query.statement;

import terrane.core.ErrorCode;
import terrane.core.TerraneException.Rejected;
import terrane.core.table.TableName;
import terrane.query.statement.Token.Kind;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/// A position in a text of statements, with a look-ahead of one token.
final class Cursor {
    static final int NAME_CHARS_MAX = 255;

    private final String sql;
    private String schema;
    private final Lexer lexer;
    private ZoneId zone = ZoneOffset.UTC;
    private boolean keepsCase;
    private boolean acceptsDialect;
    private Token token;
    private Token following;

    Cursor(String sql, String schema) {
        this.sql = sql;
        this.schema = schema;
        this.lexer = new Lexer(sql);
        this.token = lexer.next();
        this.following = lexer.next();
    }

    String sql() {
        return sql;
    }

    /// The schema of tables without a schema in their name.
    String schema() {
        return schema;
    }

    /// From the next statement on.
    void use(String newSchema) {
        schema = newSchema;
    }

    /// Of times without an offset in the defaults of columns.
    ZoneId zone() {
        return zone;
    }

    void setZone(ZoneId newZone) {
        zone = newZone;
    }

    /// See [Dialect#keepsCase].
    boolean keepsCase() {
        return keepsCase;
    }

    Cursor with(Dialect dialect) {
        keepsCase = dialect.keepsCase();
        return this;
    }

    /// Whether the options of this statement may be those of a [Dialect].
    boolean acceptsDialect() {
        return acceptsDialect;
    }

    void acceptDialect(boolean isAccepted) {
        acceptsDialect = isAccepted;
    }

    Token token() {
        return token;
    }

    Token following() {
        return following;
    }

    /// Moves to the next token and returns the previous one.
    Token advance() {
        var previous = token;
        token = following;
        following = token.kind() == Kind.END ? token : lexer.next();
        return previous;
    }

    boolean at(String keyword) {
        return token.is(keyword);
    }

    /// Whether the next two tokens are these keywords.
    boolean at(String keyword, String next) {
        return token.is(keyword) && following.is(next);
    }

    boolean accept(String keyword) {
        boolean matches = token.is(keyword);
        if (matches) {
            advance();
        }
        return matches;
    }

    /// Accepts both keywords or neither.
    boolean accept(String keyword, String next) {
        boolean matches = at(keyword, next);
        if (matches) {
            advance();
            advance();
        }
        return matches;
    }

    boolean acceptSymbol(String symbol) {
        boolean matches = token.isSymbol(symbol);
        if (matches) {
            advance();
        }
        return matches;
    }

    void expect(String keyword) {
        if (!accept(keyword)) {
            throw expected(keyword);
        }
    }

    void expectSymbol(String symbol) {
        if (!acceptSymbol(symbol)) {
            throw expected("'" + symbol + "'");
        }
    }

    /// A table may have the name `if`.
    private boolean isIf() {
        return following.kind() == Kind.WORD && accept("IF");
    }

    boolean acceptIfNotExists() {
        if (!isIf()) {
            return false;
        }
        expect("NOT");
        expect("EXISTS");
        return true;
    }

    boolean acceptIfExists() {
        if (!isIf()) {
            return false;
        }
        expect("EXISTS");
        return true;
    }

    /// Reads a name. One without quotes becomes lower case, as in PostgreSQL and GreptimeDB.
    ///
    /// @param what for the error message, for example `a column name`
    String name(String what) {
        if (token.kind() == Kind.STRING) {
            throw rejected(
                    token,
                    ErrorCode.INVALID_ARGUMENT,
                    "%s is no name; names have double quotes or none"
                            .formatted(token.quoteForMessage()));
        }
        if (token.kind() != Kind.WORD && token.kind() != Kind.QUOTED) {
            throw expected(what);
        }
        if (token.text().isEmpty() || token.text().length() > NAME_CHARS_MAX) {
            throw rejected(token, "a name has 1 to " + NAME_CHARS_MAX + " characters");
        }
        var name = advance();
        return name.kind() == Kind.WORD ? name.text().toLowerCase(Locale.ROOT) : name.text();
    }

    /// Reads the name of a table, a column or a database, whose case the [Dialect] may keep.
    String identifier(String what) {
        var written = token;
        name(what);
        return identifierOf(written);
    }

    /// What [#identifier] makes of a token.
    String identifierOf(Token name) {
        return keepsCase || name.kind() != Kind.WORD
                ? name.text()
                : name.text().toLowerCase(Locale.ROOT);
    }

    /// @param what for the error message, for example `a comment`
    String string(String what) {
        if (token.kind() != Kind.STRING) {
            throw expected(what + " in '…'");
        }
        return advance().text();
    }

    /// Reads `table`, `schema.table` or `catalog.schema.table`.
    TableName tableName() {
        var first = token;
        return tableName(first, names());
    }

    /// Reads names with points between them.
    List<String> names() {
        var parts = new ArrayList<String>();
        do {
            parts.add(identifier("a table name"));
        } while (acceptSymbol("."));
        return parts;
    }

    /// @param first where the name begins
    TableName tableName(Token first, List<String> parts) {
        return switch (parts.size()) {
            case 1 -> new TableName(TableName.CATALOG, schema, parts.get(0));
            case 2 -> new TableName(TableName.CATALOG, parts.get(0), parts.get(1));
            case 3 -> new TableName(parts.get(0), parts.get(1), parts.get(2));
            default -> throw rejected(first, "a table name has at most three parts, not " + parts);
        };
    }

    /// Reads `(item, item, …)` with at least one item. A comma may stand behind the last one.
    <T> List<T> list(Supplier<T> item) {
        expectSymbol("(");
        var items = new ArrayList<T>();
        do {
            items.add(item.get());
        } while (acceptSymbol(",") && !token.isSymbol(")"));
        if (!acceptSymbol(")")) {
            throw expected("',' or ')'");
        }
        return items;
    }

    /// The error for a current token that the grammar does not allow here.
    Rejected expected(String expected) {
        return rejected(token, "found " + token.quoteForMessage() + ", expected " + expected);
    }

    Rejected rejected(Token where, String message) {
        return rejected(where, ErrorCode.INVALID_SQL, message);
    }

    Rejected unsupported(Token where, String message) {
        return rejected(where, ErrorCode.UNSUPPORTED, message);
    }

    Rejected rejected(Token where, ErrorCode code, String message) {
        return SqlPosition.rejected(sql, where.begin(), code, message);
    }
}
