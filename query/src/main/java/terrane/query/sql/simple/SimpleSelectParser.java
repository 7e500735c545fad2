package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.ParsedQuery;
import terrane.query.plan.TableQuery;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.sql.simple.SimpleSelect.Item;
import terrane.query.sql.simple.SimpleSelect.SortKey;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// Recognizes the SELECTs that are [TableQuery]s. It knows only a small part of SQL and has no
/// errors of its own: DuckDB runs every other query, with the same result.
///
/// ```
/// SELECT date_bin('1h', ts) AS hour, host, avg(usage) AS usage FROM cpu
/// WHERE host IN ('a', 'b') AND ts >= now() - INTERVAL '1 day'
/// GROUP BY hour, host ORDER BY hour DESC, host LIMIT 10
///
/// SELECT ts, usage FROM cpu WHERE host = 'a' AND usage > 90 ORDER BY ts DESC LIMIT 10
///
/// SELECT DISTINCT ON (host) * FROM cpu ORDER BY host, ts DESC
/// ```
public final class SimpleSelectParser {
    private final Cursor cursor;
    private final QueryScope scope;
    private final SimpleExpressionParser expressions;

    private SimpleSelectParser(Cursor cursor, QueryScope scope) {
        this.cursor = cursor;
        this.scope = scope;
        this.expressions = new SimpleExpressionParser(cursor);
    }

    public static ParsedQuery<TableQuery> parse(String sql, QueryScope scope) {
        return ParsedQuery.of(() -> {
            var select = new SimpleSelectParser(scope.cursor(sql), scope).select();
            return select.hasAggregates()
                    ? new AggregateQueryBuilder(select).build()
                    : new RowQueryBuilder(select).build();
        });
    }

    private SimpleSelect select() {
        unless(cursor.accept("SELECT"), "it does not begin with SELECT");
        List<SimpleExpression> distinct =
                cursor.accept("DISTINCT", "ON") ? cursor.list(expressions::expression) : List.of();
        List<Item> items = cursor.acceptSymbol("*") ? List.of() : several(this::item);
        unless(cursor.accept("FROM"), "it selects more than columns and simple aggregates");
        var table = scope.table(cursor);
        var select =
                new SimpleSelect(
                        distinct,
                        items,
                        table,
                        ConditionParser.parse(cursor, table.schema(), scope),
                        cursor.accept("GROUP", "BY") ? several(expressions::expression) : List.of(),
                        cursor.accept("ORDER", "BY") ? several(this::sortKey) : List.of(),
                        count("LIMIT"),
                        count("OFFSET"));
        cursor.acceptSymbol(";");
        unless(
                cursor.token().kind() == Kind.END,
                "it has more than WHERE, GROUP BY, ORDER BY, LIMIT and OFFSET over one table");
        return select;
    }

    private <T> List<T> several(Supplier<T> element) {
        var elements = new ArrayList<T>();
        do {
            elements.add(element.get());
        } while (cursor.acceptSymbol(","));
        return elements;
    }

    private Item item() {
        var expression = expressions.expression();
        boolean isAlias =
                (cursor.following().isSymbol(",") || cursor.following().is("FROM"))
                        && !cursor.at("ISNULL")
                        && !cursor.at("NOTNULL")
                        && !cursor.token().isSymbol(",");
        if (!cursor.accept("AS") && !isAlias) {
            return new Item(expression, "");
        }
        var alias = expressions.name();
        unless(!alias.isEmpty(), "it has an empty alias");
        return new Item(expression, alias);
    }

    private SortKey sortKey() {
        var expression = expressions.expression();
        return new SortKey(expression, !cursor.accept("ASC") && cursor.accept("DESC"));
    }

    /// The sum of two fits into a `long`.
    private OptionalLong count(String keyword) {
        if (!cursor.accept(keyword)) {
            return OptionalLong.empty();
        }
        unless(
                cursor.token().kind() == Kind.NUMBER && cursor.token().text().matches("\\d{1,18}"),
                "its LIMIT or OFFSET is not a plain number");
        return OptionalLong.of(Long.parseLong(cursor.advance().text()));
    }
}
