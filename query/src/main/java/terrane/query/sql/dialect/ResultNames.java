package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Names the columns of a result as PostgreSQL or MySQL would. Columns of tables and those with an
/// alias keep their names.
@NullMarked
public enum ResultNames {
    /// The name of the function, of what is cast, or `?column?`.
    POSTGRESQL,
    /// The expression as it was written.
    MYSQL;

    private static final Set<String> AFTER_ITEMS =
            Set.of(
                    "FROM",
                    "WHERE",
                    "GROUP",
                    "HAVING",
                    "ORDER",
                    "LIMIT",
                    "OFFSET",
                    "UNION",
                    "INTERSECT",
                    "EXCEPT",
                    "WINDOW",
                    "QUALIFY");

    private static final Set<String> AFTER_CALLS =
            Set.of("OVER", "FILTER", "WITHIN", "GROUP", "IGNORE", "RESPECT", "NULLS");

    private static final Map<String, String> TYPES =
            Map.of(
                    "int", "int4",
                    "integer", "int4",
                    "bigint", "int8",
                    "smallint", "int2",
                    "real", "float4",
                    "float", "float8",
                    "double precision", "float8",
                    "boolean", "bool",
                    "decimal", "numeric",
                    "timestamp with time zone", "timestamptz");

    private static final String UNNAMED = "?column?";

    /// The first and the last token of an item of SELECT.
    private record Item(int first, int last) {}

    /// @param names that Terrane has given to the columns of this statement
    public List<String> of(String statement, List<String> names) {
        var sql = new TokenText(statement);
        var items = items(sql);
        var renamed = new ArrayList<>(names);
        if (items.size() > names.size()) {
            return renamed;
        }
        // A star stands for any number of columns, so the items behind it count from the end.
        int left = 0;
        for (; left < items.size() && !isStar(sql, items.get(left)); left++) {
            renamed.set(left, name(sql, items.get(left), names.get(left)));
        }
        for (int i = items.size() - 1; i > left && !isStar(sql, items.get(i)); i--) {
            int column = names.size() - items.size() + i;
            renamed.set(column, name(sql, items.get(i), names.get(column)));
        }
        return renamed;
    }

    /// Those of the first SELECT that is no common table expression.
    private static List<Item> items(TokenText sql) {
        int at = 0;
        while (sql.token(at).isSymbol("(")) {
            at++;
        }
        if (!sql.token(at).is("SELECT") && !sql.token(at).is("WITH")) {
            return List.of();
        }
        while (at < sql.size() && !sql.token(at).is("SELECT")) {
            at = after(sql, at);
        }
        at += sql.token(at + 1).is("DISTINCT") || sql.token(at + 1).is("ALL") ? 2 : 1;
        at = sql.token(at).is("ON") ? after(sql, at + 1) : at;
        var items = new ArrayList<Item>();
        for (int first = at; ; at = after(sql, at)) {
            boolean isEnd = endsItems(sql, at);
            if ((isEnd || sql.token(at).isSymbol(",")) && first < at) {
                items.add(new Item(first, at - 1));
                first = at + 1;
            }
            if (isEnd) {
                return Collections.unmodifiableList(items);
            }
        }
    }

    private static int after(TokenText sql, int index) {
        return sql.nesting(index) > 0 ? sql.end(index) + 1 : index + 1;
    }

    private static boolean endsItems(TokenText sql, int index) {
        var token = sql.token(index);
        var before = sql.token(index - 1);
        boolean isPart =
                before.is("DISTINCT")
                        || before.is("WITHIN")
                        || before.is("AS")
                        || before.isSymbol(".");
        return token.kind() == Kind.END
                || sql.nesting(index) < 0
                || (token.kind() == Kind.WORD && AFTER_ITEMS.contains(token.upper()) && !isPart);
    }

    private static boolean isStar(TokenText sql, Item item) {
        for (int i = item.first(); i <= item.last(); i++) {
            boolean isFirst = i == item.first() || sql.token(i - 1).isSymbol(".");
            if ((isFirst && sql.token(i).isSymbol("*"))
                    || (sql.token(i).is("COLUMNS") && sql.token(i + 1).isSymbol("("))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isName(Token token) {
        return token.kind() == Kind.WORD || token.kind() == Kind.QUOTED;
    }

    private String name(TokenText sql, Item item, String own) {
        var last = sql.token(item.last());
        boolean isAlias = sql.token(item.last() - 1).is("AS") || (isName(last) && !isValue(last));
        if (isAlias && last.text().equalsIgnoreCase(own)) {
            return own;
        }
        if (this == POSTGRESQL) {
            return postgreSql(sql, item.first(), item.last());
        }
        boolean isText = item.first() == item.last() && last.kind() == Kind.STRING;
        return isText ? last.text() : sql.text(item.first(), item.last());
    }

    private static boolean isValue(Token token) {
        return token.is("NULL") || token.is("TRUE") || token.is("FALSE");
    }

    private static String postgreSql(TokenText sql, int first, int last) {
        var token = sql.token(first);
        if (token.is("CASE") && sql.token(last).is("END")) {
            return "case";
        }
        if (token.kind() == Kind.WORD && sql.token(first + 1).kind() == Kind.STRING) {
            return token.text().toLowerCase(Locale.ROOT); // DATE '…'
        }
        int end = token.isSymbol("$") ? first + 1 : after(sql, first) - 1;
        String name = token.isSymbol("(") ? postgreSql(sql, first + 1, end - 1) : UNNAMED;
        if (isName(token) && !isValue(token) && !token.is("NOT") && !token.is("SELECT")) {
            while (end + 2 <= last && sql.token(end + 1).isSymbol(".")) {
                end += 2;
            }
            var named = sql.token(end);
            name = named.kind() == Kind.WORD ? named.text().toLowerCase(Locale.ROOT) : named.text();
            name = name.equals("cast") ? cast(sql, end + 1) : name;
            while (end < last && continuesCall(sql, end + 1)) {
                end = after(sql, end + 1) - 1;
            }
        }
        if (end < last && sql.token(end + 1).isSymbol("::")) {
            name = name.equals(UNNAMED) ? type(sql.typeName(end + 2)) : name;
            while (end < last && sql.token(end + 1).isSymbol("::")) {
                end = sql.typeEnd(end + 2);
            }
        }
        return end == last ? name : UNNAMED;
    }

    private static boolean continuesCall(TokenText sql, int index) {
        var token = sql.token(index);
        return sql.nesting(index) > 0
                || sql.token(index - 1).is("OVER")
                || (token.kind() == Kind.WORD && AFTER_CALLS.contains(token.upper()));
    }

    private static String cast(TokenText sql, int open) {
        for (int i : sql.within(open)) {
            if (sql.token(i).is("AS")) {
                String name = postgreSql(sql, open + 1, i - 1);
                return name.equals(UNNAMED) ? type(sql.typeName(i + 1)) : name;
            }
        }
        return "cast";
    }

    private static String type(String written) {
        String element = written.replace("[]", "").replace(" without time zone", "");
        return TYPES.getOrDefault(element, element);
    }
}
