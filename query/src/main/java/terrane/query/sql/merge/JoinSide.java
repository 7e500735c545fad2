package terrane.query.sql.merge;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.execute.QueryDescriber;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// One side of a join, and the values that a merge needs of each of its rows.
public final class JoinSide {
    private final RelationNode relation;
    private final FromColumns columns;
    private final QueryDescriber describer;
    private final List<Expr> values = new ArrayList<>();

    /// @throws terrane.query.plan.OtherQueryException if it cannot be computed by itself
    JoinSide(RelationNode relation, QueryDescriber describer) {
        unless(
                RelationNode.tablesWithin(relation.node()).stream()
                        .allMatch(table -> table.path().size() > 1),
                "a side reads a common table expression");
        this.relation = RelationNode.of(relation.node().deepCopy());
        this.describer = describer;
        this.columns = columnsOf(relation, describer);
    }

    static FromColumns columnsOf(RelationNode from, QueryDescriber describer) {
        var columns = FromColumns.of(from, leaf -> names(leaf, describer));
        unless(columns.isPresent(), "a relation needs the columns of another");
        return columns.orElseThrow();
    }

    private static Optional<List<String>> names(RelationNode leaf, QueryDescriber describer) {
        var all = describer.columns(QueryNode.allOf(leaf).copy());
        return Optional.of(all.stream().map(ResultColumn::name).toList())
                .filter(names -> !names.isEmpty());
    }

    /// About how many rows of fetched relations pass through a relation in their order.
    ///
    /// @param fetched gives the rows of a table, by its name
    public static long orderedRows(RelationNode relation, ToLongFunction<String> fetched) {
        return switch (relation.kind()) {
            case BASE_TABLE -> fetched.applyAsLong(relation.path().getLast());
            case JOIN ->
                    Math.max(
                            orderedRows(relation.left(), fetched),
                            orderedRows(relation.right(), fetched));
            case SUBQUERY ->
                    keepsOrder(relation.query())
                            ? orderedRows(relation.query().from(), fetched)
                            : 0;
            case EMPTY, EXPRESSION_LIST, PIVOT, TABLE_FUNCTION -> 0;
        };
    }

    private static boolean keepsOrder(QueryNode query) {
        return query.kind() == QueryNode.Kind.SELECT_NODE
                && !query.hasGroups()
                && !query.node().has("modifiers")
                && Trees.results(query).stream().noneMatch(each -> each.has(Expr.Kind.WINDOW));
    }

    FromColumns columns() {
        return columns;
    }

    /// Whether an expression has names, and all are of this side.
    boolean computes(Expr expression) {
        return Trees.parts(expression).anyMatch(Trees::isName)
                && columns.qualify(expression).isPresent();
    }

    /// @param expression one that it [#computes]
    /// @return its place among the values
    int add(Expr expression) {
        var value = columns.qualify(expression).orElseThrow();
        if (!values.contains(value)) {
            values.add(value);
        }
        return values.indexOf(value);
    }

    /// DuckDB's names for the types of some expressions.
    List<String> types(List<Expr> expressions) {
        var found = describer.columns(select(expressions));
        unless(found.size() == expressions.size(), "DuckDB refuses a side by itself");
        return found.stream().map(ResultColumn::type).toList();
    }

    /// Those of the values.
    public List<String> types() {
        return types(values);
    }

    /// One that selects the values.
    public QueryNode query() {
        return select(values);
    }

    private QueryNode select(List<Expr> items) {
        return QueryNode.select(Trees.named(items, "__value_").toList(), relation).copy();
    }

    /// A table, and the names of the values in it.
    public record Stored(String table, List<String> columns) {}

    /// @return empty if DuckDB must compute the values
    public Optional<Stored> stored() {
        return stored(relation, values);
    }

    /// Looks through subqueries that only choose and rename columns, as those of logical tables do.
    private static Optional<Stored> stored(RelationNode from, List<Expr> wanted) {
        if (from.node().has("sample")
                || !from.columnNames().isEmpty()
                || !wanted.stream().allMatch(value -> isColumnOf(from, value))) {
            return Optional.empty();
        }
        var names = wanted.stream().map(value -> value.path().getLast()).toList();
        if (from.kind() == RelationNode.Kind.BASE_TABLE) {
            return Optional.of(new Stored(from.path().getLast(), names));
        }
        if (from.kind() != RelationNode.Kind.SUBQUERY || !onlyRenames(from.query())) {
            return Optional.empty();
        }
        var items = names.stream().flatMap(name -> item(from.query(), name).stream()).toList();
        return items.size() == names.size() ? stored(from.query().from(), items) : Optional.empty();
    }

    /// A name with another relation's before it would be a field of a structure.
    private static boolean isColumnOf(RelationNode from, Expr value) {
        return Trees.isName(value)
                && (value.path().size() == 1
                        || value.path().get(value.path().size() - 2).equalsIgnoreCase(from.name()));
    }

    private static boolean onlyRenames(QueryNode query) {
        return keepsOrder(query)
                && query.commonTables().isEmpty()
                && query.conditions().stream().allMatch(Trees::isTrue)
                && Stream.of("qualify", "sample").noneMatch(query.node()::has)
                && query.items().stream()
                        .allMatch(item -> Trees.isName(item) || item.is(Expr.Kind.CONSTANT));
    }

    /// @return empty unless just one has the name
    private static Optional<Expr> item(QueryNode query, String name) {
        var found =
                query.items().stream()
                        .filter(item ->
                                item.alias()
                                        .orElseGet(() ->
                                                Trees.isName(item) ? item.path().getLast() : "")
                                        .equalsIgnoreCase(name))
                        .toList();
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }
}
