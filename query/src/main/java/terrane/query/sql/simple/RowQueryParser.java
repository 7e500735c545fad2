package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType.Physical;
import terrane.core.table.Table;
import terrane.query.plan.ParsedQuery;
import terrane.query.plan.RowQuery;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Recognizes [RowQuery]s. It has no errors of its own: DuckDB runs every other query, with the
/// same result.
///
/// ```
/// SELECT * FROM cpu WHERE usage > 90 AND host = 'a' AND ts >= '2026-01-01' LIMIT 10
/// SELECT ts, usage FROM cpu WHERE host = 'a' ORDER BY ts DESC LIMIT 10
/// SELECT DISTINCT ON (host) * FROM cpu ORDER BY host, ts DESC
/// ```
public final class RowQueryParser {
    /// Names that mean a function where they are not quoted.
    private static final Set<String> FUNCTIONS =
            Set.of(
                    "current_catalog",
                    "current_date",
                    "current_role",
                    "current_schema",
                    "current_time",
                    "current_timestamp",
                    "current_user",
                    "localtime",
                    "localtimestamp",
                    "session_user",
                    "user");

    private static final String LAST =
            "its DISTINCT ON does not ask for the last row of each value of some tags";

    private final Cursor cursor;
    private final QueryScope scope;

    private RowQueryParser(Cursor cursor, QueryScope scope) {
        this.cursor = cursor;
        this.scope = scope;
    }

    public static ParsedQuery<RowQuery> parse(String sql, QueryScope scope) {
        return ParsedQuery.of(() -> new RowQueryParser(scope.cursor(sql), scope).query());
    }

    private RowQuery query() {
        unless(cursor.accept("SELECT"), "it does not begin with SELECT");
        var distinct =
                cursor.accept("DISTINCT", "ON") ? cursor.list(this::name) : List.<String>of();
        var selected = new ArrayList<String>();
        boolean isAll = cursor.acceptSymbol("*");
        if (!isAll) {
            do {
                selected.add(name());
            } while (cursor.acceptSymbol(","));
        }
        unless(cursor.accept("FROM"), "it selects more than columns");
        var table = scope.table(cursor);
        var columns = isAll ? table.schema().columns() : columns(table, selected);
        return query(table, columns, columns(table, distinct));
    }

    private String name() {
        var token = cursor.token();
        unless(
                (token.kind() == Kind.WORD || token.kind() == Kind.QUOTED)
                        && (token.kind() != Kind.WORD
                                || !FUNCTIONS.contains(token.text().toLowerCase(Locale.ROOT))),
                "it has an expression where only a column can be");
        return cursor.identifier("a column");
    }

    /// DuckDB would rename a column that is selected twice.
    private static List<Column> columns(Table table, List<String> names) {
        var columns = names.stream().flatMap(name -> table.schema().column(name).stream()).toList();
        unless(
                columns.size() == names.size() && new HashSet<>(columns).size() == names.size(),
                "it names a column twice, or one that the table does not have");
        return columns;
    }

    /// Reads everything behind the table.
    private RowQuery query(Table table, List<Column> columns, List<Column> distinct) {
        var conditions = ConditionParser.parse(cursor, table.schema(), scope);
        var selection = selection(table, distinct);
        long limit = cursor.accept("LIMIT") ? number() : ScanRequest.NO_LIMIT;
        long offset = cursor.accept("OFFSET") ? number() : 0;
        cursor.acceptSymbol(";");
        unless(
                cursor.token().kind() == Kind.END,
                "it has more than WHERE, ORDER BY, LIMIT and OFFSET over one table");
        boolean hasOnlyTags =
                conditions.predicates().stream()
                        .map(each -> table.schema().column(each.columnId()).orElseThrow())
                        .allMatch(column -> column.semantic() == Semantic.TAG);
        unless(
                distinct.isEmpty() || hasOnlyTags,
                "it has a condition on a field and wants the last rows");
        var rows =
                new ScanRequest(
                        columns.stream().map(Column::id).toList(),
                        conditions.times(),
                        conditions.predicates(),
                        limit == ScanRequest.NO_LIMIT ? limit : limit + offset);
        return new RowQuery(table, new RowRequest(rows, selection), offset);
    }

    private long number() {
        unless(
                cursor.token().kind() == Kind.NUMBER && cursor.token().text().matches("\\d{1,17}"),
                "its LIMIT or OFFSET is not a plain number");
        return Long.parseLong(cursor.advance().text());
    }

    /// Reads ORDER BY.
    ///
    /// @param distinct the columns of DISTINCT ON
    private Selection selection(Table table, List<Column> distinct) {
        var time = table.schema().timeIndex();
        if (!cursor.accept("ORDER", "BY")) {
            unless(distinct.isEmpty(), LAST);
            return new Selection.All();
        }
        var tags = new ArrayList<Integer>();
        var column = table.schema().column(name());
        while (column.filter(distinct::contains).isPresent()) {
            tags.add(column.get().id());
            cursor.accept("ASC");
            unless(cursor.acceptSymbol(","), LAST);
            column = table.schema().column(name());
        }
        boolean isDescending = cursor.accept("DESC");
        boolean isByTime = column.filter(time::equals).isPresent();
        if (distinct.isEmpty()) {
            var _ = !isDescending && cursor.accept("ASC");
            unless(isByTime, "it is sorted by another column than the time index");
            return new Selection.ByTime(isDescending);
        }
        boolean areTags =
                distinct.stream()
                        .allMatch(each ->
                                each.semantic() == Semantic.TAG
                                        && each.type().physical() != Physical.DOUBLE);
        boolean hasAll =
                tags.size() == distinct.size() && new HashSet<>(tags).size() == tags.size();
        unless(isByTime && isDescending && areTags && hasAll, LAST);
        return new Selection.Last(tags);
    }
}
