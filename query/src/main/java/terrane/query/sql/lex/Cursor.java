package terrane.query.sql.lex;

import terrane.core.ErrorCode;
import terrane.core.TerraneException.Rejected;
import terrane.core.table.TableName;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.lex.Token.Kind;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/// A position in a text of statements, with a look-ahead of one token.
public final class Cursor {
    static final int NAME_CHARS_MAX = 255;

    private final String sql;
    private String schema;
    private final Lexer lexer;
    private ZoneId zone = ZoneOffset.UTC;
    private boolean keepsCase;
    private boolean acceptsDialect;
    private Token token;
    private Token following;

    public Cursor(String sql, String schema) {
        this.sql = sql;
        this.schema = schema;
        this.lexer = new Lexer(sql);
        this.token = lexer.next();
        this.following = lexer.next();
    }

    public String sql() {
        return sql;
    }

    /// The schema of tables without a schema in their name.
    public String schema() {
        return schema;
    }

    /// From the next statement on.
    public void use(String newSchema) {
        schema = newSchema;
    }

    /// Of times without an offset in the defaults of columns.
    public ZoneId zone() {
        return zone;
    }

    public void setZone(ZoneId newZone) {
        zone = newZone;
    }

    /// See [Dialect#keepsCase].
    public boolean keepsCase() {
        return keepsCase;
    }

    public Cursor with(Dialect dialect) {
        keepsCase = dialect.keepsCase();
        return this;
    }

    /// A cursor for a part of the text, which reads names and times as this one does.
    public Cursor of(String part) {
        var other = new Cursor(part, schema());
        other.keepsCase = keepsCase;
        other.setZone(zone());
        return other;
    }

    /// Whether the options of this statement may be those of a [Dialect].
    public boolean acceptsDialect() {
        return acceptsDialect;
    }

    public void acceptDialect(boolean isAccepted) {
        acceptsDialect = isAccepted;
    }

    public Token token() {
        return token;
    }

    public Token following() {
        return following;
    }

    /// Moves to the next token and returns the previous one.
    public Token advance() {
        var previous = token;
        token = following;
        following = token.kind() == Kind.END ? token : lexer.next();
        return previous;
    }

    public boolean at(String keyword) {
        return token.is(keyword);
    }

    /// Whether the next two tokens are these keywords.
    public boolean at(String keyword, String next) {
        return token.is(keyword) && following.is(next);
    }

    public boolean accept(String keyword) {
        boolean matches = token.is(keyword);
        if (matches) {
            advance();
        }
        return matches;
    }

    /// Accepts both keywords or neither.
    public boolean accept(String keyword, String next) {
        boolean matches = at(keyword, next);
        if (matches) {
            advance();
            advance();
        }
        return matches;
    }

    public boolean acceptSymbol(String symbol) {
        boolean matches = token.isSymbol(symbol);
        if (matches) {
            advance();
        }
        return matches;
    }

    public void expect(String keyword) {
        if (!accept(keyword)) {
            throw expected(keyword);
        }
    }

    public void expectSymbol(String symbol) {
        if (!acceptSymbol(symbol)) {
            throw expected("'" + symbol + "'");
        }
    }

    /// A table may have the name `if`.
    private boolean isIf() {
        return following.kind() == Kind.WORD && accept("IF");
    }

    public boolean acceptIfNotExists() {
        if (!isIf()) {
            return false;
        }
        expect("NOT");
        expect("EXISTS");
        return true;
    }

    public boolean acceptIfExists() {
        if (!isIf()) {
            return false;
        }
        expect("EXISTS");
        return true;
    }

    /// Reads a name. One without quotes becomes lower case, as in PostgreSQL and GreptimeDB.
    ///
    /// @param what for the error message, for example `a column name`
    public String name(String what) {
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
    public String identifier(String what) {
        var written = token;
        name(what);
        return identifierOf(written);
    }

    /// What [#identifier] makes of a token.
    public String identifierOf(Token name) {
        return keepsCase || name.kind() != Kind.WORD
                ? name.text()
                : name.text().toLowerCase(Locale.ROOT);
    }

    /// @param what for the error message, for example `a comment`
    public String string(String what) {
        if (token.kind() != Kind.STRING) {
            throw expected(what + " in '…'");
        }
        return advance().text();
    }

    /// Reads `table`, `schema.table` or `catalog.schema.table`.
    public TableName tableName() {
        var first = token;
        return tableName(first, names());
    }

    /// Reads names with points between them.
    public List<String> names() {
        var parts = new ArrayList<String>();
        do {
            parts.add(identifier("a table name"));
        } while (acceptSymbol("."));
        return parts;
    }

    /// @param first where the name begins
    public TableName tableName(Token first, List<String> parts) {
        return switch (parts.size()) {
            case 1 -> new TableName(TableName.CATALOG, schema, parts.get(0));
            case 2 -> new TableName(TableName.CATALOG, parts.get(0), parts.get(1));
            case 3 -> new TableName(parts.get(0), parts.get(1), parts.get(2));
            default -> throw rejected(first, "a table name has at most three parts, not " + parts);
        };
    }

    /// Reads `(item, item, …)` with at least one item. A comma may stand behind the last one.
    public <T> List<T> list(Supplier<T> item) {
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
    public Rejected expected(String expected) {
        return rejected(token, "found " + token.quoteForMessage() + ", expected " + expected);
    }

    public Rejected rejected(Token where, String message) {
        return rejected(where, ErrorCode.INVALID_SQL, message);
    }

    public Rejected unsupported(Token where, String message) {
        return rejected(where, ErrorCode.UNSUPPORTED, message);
    }

    public Rejected rejected(Token where, ErrorCode code, String message) {
        return SqlPosition.rejected(sql, where.begin(), code, message);
    }
}
