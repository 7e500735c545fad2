package terrane.query.sql.tree;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// What stands in a FROM clause. It is a view: a change of it changes the tree.
public record RelationNode(ObjectNode node) {
    public enum Kind {
        BASE_TABLE,
        EMPTY,
        EXPRESSION_LIST,
        JOIN,
        PIVOT,
        SUBQUERY,
        TABLE_FUNCTION
    }

    public static RelationNode of(JsonNode node) {
        return new RelationNode((ObjectNode) node);
    }

    public static RelationNode none() {
        return of(SqlNodes.noRelation());
    }

    public static RelationNode subquery(QueryNode query, String alias) {
        return of(SqlNodes.subquery(query.node(), alias));
    }

    /// `left, right`; the right one sees the columns of the left one.
    public static RelationNode product(RelationNode left, RelationNode right) {
        var join = left.node().objectNode().put("type", "JOIN");
        join.put("join_type", "INNER").put("ref_type", "CROSS");
        return of(join.set("left", left.node()).set("right", right.node()));
    }

    /// Those in a part of a tree that name a table or a common table expression.
    public static List<RelationNode> tablesWithin(JsonNode part) {
        return part.findParents("table_name").stream()
                .filter(node -> node.path("type").asString("").equals("BASE_TABLE"))
                .map(RelationNode::of)
                .toList();
    }

    /// @throws TerraneException.Rejected if DuckDB has a kind that Terrane does not know
    public Kind kind() {
        String name = node.path("type").asString("");
        try {
            return Kind.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "this kind of relation is not supported: %s", name);
        }
    }

    /// Whether both stand in the same place of the tree.
    public boolean isAt(RelationNode other) {
        return TreeNotes.isSame(node, other.node);
    }

    /// By which the query may speak of it; empty if it has none.
    public String name() {
        String own =
                switch (kind()) {
                    case BASE_TABLE -> path().getLast();
                    case TABLE_FUNCTION -> function().function();
                    case EMPTY, EXPRESSION_LIST, JOIN, PIVOT, SUBQUERY -> "";
                };
        return node.path("alias").asString(own);
    }

    public void nameAs(String alias) {
        node.put("alias", alias);
    }

    /// Itself and, if it is a join, what it joins, from the left.
    public Stream<RelationNode> withParts() {
        return kind() == Kind.JOIN
                ? Stream.concat(
                        Stream.of(this),
                        Stream.of(left(), right()).flatMap(RelationNode::withParts))
                : Stream.of(this);
    }

    /// The names in `t(a, b)`.
    public List<String> columnNames() {
        return QueryNode.names(node.path("column_name_alias"));
    }

    public void nameColumns(List<String> names) {
        var array = node.putArray("column_name_alias");
        names.forEach(array::add);
    }

    /// The parts of a table's name.
    public List<String> path() {
        return SqlNodes.tablePath(node);
    }

    /// Makes a table's name that of a temporary one, which no common table expression can hide.
    public void readTemporary(String table) {
        node.put("table_name", table);
        node.putObject("qualified_name").putArray("path").add("temp").add("main").add(table);
    }

    /// One of `temp.main`.
    public static RelationNode temporary(String table) {
        var relation = of(SqlNodes.noRelation().put("type", "BASE_TABLE"));
        relation.readTemporary(table);
        return relation;
    }

    public QueryNode query() {
        return QueryNode.of(node.path("subquery").path("node"));
    }

    /// Puts a query in its place, under the same names.
    public void become(QueryNode query) {
        var other = subquery(query, name()).node();
        node.retain("column_name_alias", "sample").setAll(other);
    }

    public Expr function() {
        return Expr.of(node.path("function"));
    }

    /// Calls another table function, under the same name.
    public void callInstead(Expr call) {
        node.put("alias", name()).set("function", call.unnamed());
    }

    /// The rows of VALUES.
    public List<List<Expr>> rows() {
        return node.path("values").valueStream().map(Expr::within).toList();
    }

    public RelationNode left() {
        return of(node.path("left"));
    }

    public RelationNode right() {
        return of(node.path("right"));
    }

    /// That of ON, if there is one.
    public List<Expr> conditions() {
        return Expr.within(node.path("condition"));
    }

    public List<String> usingColumns() {
        return QueryNode.names(node.path("using_columns"));
    }

    public boolean isNatural() {
        return node.path("ref_type").asString("").equals("NATURAL");
    }

    /// Whether it is a join with USING or NATURAL.
    public boolean hasKeys() {
        return isNatural() || node.has("using_columns");
    }

    public boolean isAsOf() {
        return node.path("ref_type").asString("").equals("ASOF");
    }

    /// Puts ON in the place of USING or NATURAL.
    public void joinOn(Expr condition) {
        if (isNatural()) {
            node.put("ref_type", "REGULAR");
        }
        node.remove("using_columns");
        node.set("condition", condition.node());
    }

    /// Puts USING in the place of NATURAL.
    public void joinUsing(List<String> keys) {
        var array = node.put("ref_type", "REGULAR").putArray("using_columns");
        keys.forEach(array::add);
    }

    /// `INNER`, `LEFT`, `RIGHT`, `FULL`, `SEMI` or `ANTI`.
    public String joinType() {
        return node.path("join_type").asString("INNER");
    }

    /// Whether a join returns only the columns of its left side.
    public boolean isFilteringJoin() {
        return Set.of("SEMI", "ANTI").contains(joinType());
    }

    public RelationNode pivotSource() {
        return of(node.path("source"));
    }

    public List<Expr> pivotAggregates() {
        return Expr.within(node.path("aggregates"));
    }

    /// The expressions whose values a PIVOT turns into columns.
    public List<Expr> pivotKeys() {
        return pivotParts("pivot_expressions");
    }

    /// How many combinations of values a PIVOT lists.
    public long pivotValueCount() {
        return node.path("pivots")
                .valueStream()
                .mapToLong(clause -> clause.path("entries").size())
                .reduce(1, (one, other) -> Math.min(Integer.MAX_VALUE, one * other));
    }

    /// Whether DuckDB computes a PIVOT with a FILTER for each value. With more, it groups by them.
    public boolean isPivotByFilters() {
        return pivotValueCount() <= 20;
    }

    /// The expressions that an UNPIVOT turns into rows.
    public List<Expr> unpivoted() {
        return node.has("unpivot_names") ? pivotParts("entries") : List.of();
    }

    private List<Expr> pivotParts(String field) {
        return node.path("pivots")
                .valueStream()
                .flatMap(pivot -> Expr.within(pivot.path(field)).stream())
                .toList();
    }
}
