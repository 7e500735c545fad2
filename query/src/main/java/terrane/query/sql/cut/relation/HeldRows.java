package terrane.query.sql.cut.relation;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;

import java.util.function.Predicate;
import java.util.stream.Stream;

/// Guesses whether the frontend's DuckDB would hold about all rows that it gets for a statement. It
/// keeps a whole result in memory, whereas that of a datanode streams it.
public final class HeldRows {
    private static final long LIMIT_MAX = 1 << 20;

    private HeldRows() {}

    /// @param isTag tests the name of a column
    public static boolean areMany(
            QueryNode root, Predicate<String> isTag, FunctionKinds functions) {
        boolean hasWindows =
                QueryNode.within(root.node()).stream()
                        .flatMap(query -> Trees.results(query).stream())
                        .anyMatch(result -> result.has(Expr.Kind.WINDOW));
        boolean isSmall =
                root.kind() == QueryNode.Kind.SELECT_NODE
                        && (Trees.rowLimit(root).filter(count -> count <= LIMIT_MAX).isPresent()
                                || (Trees.isAggregating(root, functions)
                                        && keys(root, functions)
                                                .allMatch(key ->
                                                        key.is(Expr.Kind.COLUMN_REF)
                                                                && isTag.test(
                                                                        key.path().getLast()))));
        return hasWindows || !isSmall;
    }

    private static Stream<Expr> keys(QueryNode select, FunctionKinds functions) {
        return select.isGroupedByAll()
                ? select.items().stream().filter(item -> !Trees.hasAggregate(item, functions))
                : select.groups().stream().map(key -> Trees.itemAt(select, key).orElse(key));
    }
}
