package terrane.query.sql.cut.relation;

import terrane.core.table.Column;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// The columns of a SELECT's result, with its stars written out.
///
/// @param names distinct in any case, unless it is [#withRepeats]
/// @param values in the same order; they may be parts of the tree
public record Projection(
        QueryNode select, FromColumns from, List<String> names, List<Expr> values) {
    /// @param scans by their relations
    /// @return empty if a column is not known
    public static Optional<Projection> of(
            QueryNode select, Map<String, TableScan> scans, Binder binder) {
        return withRepeats(select, scans, binder).filter(Projection::hasDistinctNames);
    }

    /// The same, also if two columns have one name.
    public static Optional<Projection> withRepeats(
            QueryNode select, Map<String, TableScan> scans, Binder binder) {
        if (select.kind() != QueryNode.Kind.SELECT_NODE || !select.commonTables().isEmpty()) {
            return Optional.empty();
        }
        return FromColumns.of(select.from(), leaf -> names(leaf, scans, binder))
                .flatMap(from -> of(select, from, binder));
    }

    private static Optional<Projection> of(QueryNode select, FromColumns from, Binder binder) {
        var names = new ArrayList<String>();
        var values = new ArrayList<Expr>();
        for (var item : select.items()) {
            if (item.isPlainStar() && !item.isColumnsStar() && !from.of(item).isEmpty()) {
                from.of(item).forEach(entry -> names.add(entry.name()));
                from.of(item).forEach(entry -> values.add(entry.reference()));
            } else if (item.has(Kind.STAR)
                    || Trees.parts(item).anyMatch(Projection::mayBeSeveral)) {
                return Optional.empty();
            } else {
                names.add(Trees.heading(item, binder));
                values.add(item);
            }
        }
        return Optional.of(new Projection(select, from, names, values));
    }

    public boolean hasDistinctNames() {
        return names.stream().map(TableReference::lower).distinct().count() == names.size();
    }

    /// Each field of a structure becomes a column.
    private static boolean mayBeSeveral(Expr part) {
        return part.function().matches("unnest|unlist");
    }

    /// Of the columns of a relation that is no join.
    public static Optional<List<String>> names(
            RelationNode leaf, Map<String, TableScan> scans, Binder binder) {
        if (!leaf.columnNames().isEmpty()) {
            return Optional.empty();
        }
        return switch (leaf.kind()) {
            case BASE_TABLE ->
                    FlatRelation.scanOf(leaf, scans)
                            .map(scan -> scan.table().schema().columns())
                            .map(columns -> columns.stream().map(Column::name).toList());
            case SUBQUERY ->
                    branches(leaf.query()).stream()
                            .findFirst()
                            .flatMap(first -> of(first, scans, binder))
                            .map(Projection::names);
            case EMPTY, EXPRESSION_LIST, JOIN, PIVOT, TABLE_FUNCTION -> Optional.empty();
        };
    }

    /// The SELECTs whose rows a query combines by the positions of their columns; itself if it is
    /// one. None if it does more than that.
    public static List<QueryNode> branches(QueryNode query) {
        if (query.kind() == QueryNode.Kind.SELECT_NODE) {
            return List.of(query);
        }
        var parts = query.branches().stream().map(Projection::branches).toList();
        boolean isPlain =
                !query.isUnionByName()
                        && query.commonTables().isEmpty()
                        && !query.node().has("modifiers")
                        && parts.stream().noneMatch(List::isEmpty);
        return isPlain ? parts.stream().flatMap(List::stream).toList() : List.of();
    }

    public Optional<Integer> place(String name) {
        return IntStream.range(0, names.size())
                .boxed()
                .filter(i -> names.get(i).equalsIgnoreCase(name))
                .findFirst();
    }

    /// The value of a column, with the fullest names.
    ///
    /// @return empty unless it reads a row of the FROM clause, and nothing else
    public Optional<Expr> valueAt(int place, CutScope scope) {
        return from.qualify(values.get(place))
                .filter(value -> Trees.isStable(value, scope.functions()))
                .filter(value -> value.has(Kind.COLUMN_REF));
    }
}
