package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.core.table.TableName;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The names in the text of a statement, found without parsing it.
///
/// @param tables whatever stands where the name of a table may stand; most of them do not exist
/// @param aliases the name before each `AS`, by the name behind it
@NullMarked
public record MentionedNames(Set<TableName> tables, Map<String, String> aliases) {
    private static final Set<String> BEFORE_TABLES = Set.of("FROM", "JOIN", "INTO");

    /// @param schema of tables without a schema in their name
    public static MentionedNames of(String statement, String schema, Dialect dialect) {
        var sql = new TokenText(statement);
        var tables = new LinkedHashSet<TableName>();
        var aliases = new HashMap<String, String>();
        boolean isInFrom = false;
        for (int i = 1; i < sql.size(); i++) {
            var before = sql.token(i - 1);
            boolean isFirst = before.kind() == Kind.WORD && BEFORE_TABLES.contains(before.upper());
            isInFrom = isFirst || (isInFrom && !before.is("SELECT") && !before.is("BY"));
            if (!isName(sql.token(i))) {
                continue;
            }
            if (before.is("AS") && isName(sql.token(i - 2))) {
                aliases.put(name(sql.token(i), dialect), name(sql.token(i - 2), dialect));
            } else if (isFirst || (isInFrom && before.isSymbol(","))) {
                int last = i;
                while (sql.token(last + 1).isSymbol(".") && isName(sql.token(last + 2))) {
                    last += 2;
                }
                tables.add(
                        new TableName(
                                TableName.CATALOG,
                                last == i ? schema : name(sql.token(last - 2), dialect),
                                name(sql.token(last), dialect)));
            }
        }
        return new MentionedNames(tables, aliases);
    }

    private static boolean isName(Token token) {
        return (token.kind() == Kind.WORD || token.kind() == Kind.QUOTED)
                && !token.text().isEmpty();
    }

    private static String name(Token token, Dialect dialect) {
        return token.kind() == Kind.WORD && !dialect.keepsCase()
                ? token.text().toLowerCase(Locale.ROOT)
                : token.text();
    }
}
