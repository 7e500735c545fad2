package terrane.query.sql.limit;

import org.jspecify.annotations.Nullable;

import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// A subquery with few rows that runs as a statement of its own. Its rows then stand in the
/// statement around it as a constant, so that any method can run that.
///
/// @param place among [QueryNode#within] the statement
public record SubqueryStage(int place, List<ResultColumn> columns) implements QueryStage {
    /// Of all values. Each step of planning copies them.
    public static final int CHARACTERS_MAX = 1 << 21;

    private static final int ROWS_MAX = 10_000;

    /// Whether a query's rows are few. A null would get a type as a constant.
    public static boolean isPossible(QueryNode query) {
        return query.kind() == QueryNode.Kind.SELECT_NODE
                && Trees.rowLimit(query).isPresent()
                && LimitedSelects.limit(query) <= ROWS_MAX
                && !TextValues.hasCollation(query)
                && QueryNode.within(query.node()).stream()
                        .flatMap(each -> each.items().stream())
                        .noneMatch(Expr::isNull);
    }

    /// @param columns of the subquery alone; none if it needs the statement around it
    public static Optional<SubqueryStage> of(int place, List<ResultColumn> columns) {
        boolean isExact = columns.stream().allMatch(each -> isExact(new SqlType(each.type())));
        return isExact && !columns.isEmpty()
                ? Optional.of(new SubqueryStage(place, columns))
                : Optional.empty();
    }

    private static boolean isExact(SqlType type) {
        var value = type.isList() ? type.element() : type;
        return TextValues.isExact(value)
                && (!type.isList() || value.isInteger() || value.isFractional());
    }

    /// A query of the subquery's rows as texts.
    public QueryNode texts(QueryNode statement) {
        var rows =
                RelationNode.subquery(
                        QueryNode.within(statement.node()).get(place).copy(), "__stage");
        var names = IntStream.range(0, columns.size()).mapToObj(i -> "__c" + i).toList();
        rows.nameColumns(names);
        return QueryNode.select(
                names.stream().map(name -> Expr.column(List.of(name)).cast("VARCHAR")).toList(),
                rows);
    }

    /// The rows are one constant, because planning takes time for each.
    @Override
    public QueryNode fill(QueryNode statement, List<List<@Nullable String>> rows, Binder binder) {
        var queries = QueryNode.within(statement.node());
        queries.forEach(each -> Trees.keepHeadings(each, Expr.Kind.SUBQUERY, binder));
        var lists =
                Expr.call(
                        "from_json",
                        Expr.ofText(JsonMapper.shared().writeValueAsString(rows)),
                        Expr.ofText("[[\"VARCHAR\"]]"));
        var row = Expr.call("unnest", lists);
        row.nameAs("__row");
        var items = new ArrayList<Expr>();
        for (var column : columns) {
            var text =
                    Expr.call(
                            "list_extract",
                            Expr.column(List.of("__row")),
                            Expr.ofInteger(items.size() + 1L));
            items.add(TextValues.read(text, new SqlType(column.type()), binder));
            items.getLast().nameAs(column.name());
        }
        var all = QueryNode.select(List.of(row), RelationNode.none());
        queries.get(place).become(QueryNode.select(items, RelationNode.subquery(all, "__stage")));
        return statement;
    }
}
