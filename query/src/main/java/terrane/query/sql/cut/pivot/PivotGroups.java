package terrane.query.sql.cut.pivot;

import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Gives a PIVOT a source that is grouped by all its keys already, so that it has one row for each
/// cell.
///
/// @param keys the columns by which its rows are grouped
record PivotGroups(RelationNode pivot, List<Expr> keys, CutScope scope) {
    private static final String COUNTS = "count(_star)?";
    private static final String NULL_WITHOUT_ROWS =
            "sum|avg|mean|min|max|median|(approx_)?quantile(_cont|_disc)?|first|last|any_value"
                    + "|arg_(min|max)|(min|max)_by|variance|(stddev|var)(_pop|_samp)?";

    /// @param columns those of the PIVOT
    Optional<QueryNode> select(List<ResultColumn> columns) {
        var aggregates = pivot.pivotAggregates();
        if (!aggregates.stream()
                .map(Expr::function)
                .allMatch(name -> name.matches(COUNTS) || name.matches(NULL_WITHOUT_ROWS))) {
            return Optional.empty();
        }
        var cells = overCells();
        var names = IntStream.range(0, columns.size()).mapToObj(i -> "__column_" + i).toList();
        cells.nameAs("__pivot");
        cells.nameColumns(names);
        var items = new ArrayList<Expr>();
        for (int i = 0; i < columns.size(); i++) {
            boolean isCount =
                    i >= keys.size()
                            && aggregates
                                    .get((i - keys.size()) % aggregates.size())
                                    .function()
                                    .matches(COUNTS);
            var column = Expr.column(List.of(names.get(i)));
            items.add(isCount ? orZero(column) : column);
            items.getLast().nameAs(columns.get(i).name());
        }
        return Optional.of(QueryNode.select(items, cells));
    }

    private Expr orZero(Expr count) {
        return Trees.replaceNames(scope.binder().parse("coalesce(n, 0)"), _ -> Optional.of(count))
                .orElseThrow();
    }

    /// The PIVOT over the groups. It tells values apart by their texts.
    private RelationNode overCells() {
        var copy = RelationNode.of(pivot.node().deepCopy());
        var texts = copy.pivotKeys().stream().map(key -> scope.cast(key, "VARCHAR")).toList();
        var named =
                Stream.concat(
                        Trees.named(texts, "__key_"),
                        Trees.named(copy.pivotAggregates(), "__cell_"));
        var groups =
                QueryNode.select(Stream.concat(keys.stream(), named).toList(), pivot.pivotSource());
        Trees.groupBy(groups, Stream.concat(keys.stream(), texts.stream()).toList());
        copy.node().set("source", RelationNode.subquery(groups.copy(), "__cells").node());
        var ownKeys = copy.pivotKeys();
        for (int i = 0; i < ownKeys.size(); i++) {
            ownKeys.get(i).become(Expr.column(List.of("__key_" + i)));
        }
        var aggregates = copy.pivotAggregates();
        for (int i = 0; i < aggregates.size(); i++) {
            aggregates.get(i).become(Expr.call("first", Expr.column(List.of("__cell_" + i))));
        }
        return copy;
    }
}
