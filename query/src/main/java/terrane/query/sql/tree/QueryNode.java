package terrane.query.sql.tree;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.dialect.QuerySyntax;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A query in a tree: a SELECT, a set operation, or the recursion of a common table expression. It
/// is a view: a change of it changes the tree.
public record QueryNode(ObjectNode node) {
    private static final String ZONE = "terrane_zone";

    /// ALIGN's step, origin and filling, which come before its keys.
    private static final int ALIGN_SETTINGS = 3;

    public enum Kind {
        SELECT_NODE,
        SET_OPERATION_NODE,
        RECURSIVE_CTE_NODE
    }

    /// One entry of WITH.
    public record CommonTable(String name, List<String> columnNames, QueryNode query) {}

    public static QueryNode of(JsonNode node) {
        return new QueryNode((ObjectNode) node);
    }

    /// The query of a tree that [SqlAst] has read.
    public static QueryNode root(JsonNode tree) {
        return of(tree.path("statements").path(0).path("node"));
    }

    /// Whether a tree that [SqlAst] has read has `$1` or `?`.
    public static boolean hasParameters(JsonNode tree) {
        return tree.path("statements").path(0).has("named_param_map");
    }

    /// All in a part of a tree, also those within others.
    public static List<QueryNode> within(JsonNode part) {
        var inner = part.valueStream().flatMap(child -> within(child).stream());
        return (part.has("cte_map") ? Stream.concat(Stream.of(of(part)), inner) : inner).toList();
    }

    public static QueryNode select(List<Expr> items, RelationNode from) {
        return of(SqlNodes.select(items.stream().map(Expr::node).toList(), from.node()));
    }

    /// `SELECT * FROM relation`.
    public static QueryNode allOf(RelationNode from) {
        var star = from.node().objectNode().put("class", "STAR").put("type", "STAR");
        return select(List.of(Expr.of(star)), from);
    }

    /// `SELECT * REPLACE (value AS column) FROM relation`.
    public static QueryNode replacing(String column, Expr value, RelationNode from) {
        var query = allOf(from);
        var replacements = query.items().getFirst().node().putArray("replace_list");
        replacements.addObject().put("key", column).set("value", value.unnamed());
        return query;
    }

    /// @throws TerraneException.Rejected if DuckDB has a kind that Terrane does not know
    public Kind kind() {
        String name = node.path("type").asString("");
        try {
            return Kind.valueOf(name);
        } catch (IllegalArgumentException e) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "this kind of query is not supported: %s", name);
        }
    }

    /// Whether both stand in the same place of the tree.
    public boolean isAt(QueryNode other) {
        return TreeNotes.isSame(node, other.node);
    }

    public QueryNode copy() {
        return of(node.deepCopy());
    }

    public void become(QueryNode other) {
        var fields = other.node().deepCopy();
        node.removeAll().setAll(fields);
    }

    /// The zone of a view's query, if it has its own.
    public Optional<ZoneId> zone() {
        return node.has(ZONE)
                ? Optional.of(ZoneId.of(node.path(ZONE).asString()))
                : Optional.empty();
    }

    public void keepZone(ZoneId zone) {
        node.put(ZONE, zone.getId());
    }

    public List<CommonTable> commonTables() {
        return node.path("cte_map")
                .path("map")
                .valueStream()
                .map(entry ->
                        new CommonTable(
                                entry.path("key").asString(""),
                                names(entry.path("value").path("aliases")),
                                of(entry.path("value").path("query_node"))))
                .toList();
    }

    static List<String> names(JsonNode array) {
        return array.valueStream().map(name -> name.asString("")).toList();
    }

    /// The queries of a set operation; of a recursion, the first and the repeated one.
    public List<QueryNode> branches() {
        var branches =
                node.has("children")
                        ? node.path("children").valueStream()
                        : Stream.of(node.path("left"), node.path("right"));
        return branches.map(QueryNode::of).toList();
    }

    public boolean isUnionByName() {
        return node.path("setop_type").asString("").equals("UNION_BY_NAME");
    }

    /// A recursion as its repeated query sees it.
    public CommonTable recursion() {
        var names = names(node.path("aliases"));
        return new CommonTable(node.path("cte_name").asString(""), names, branches().getFirst());
    }

    public List<Expr> items() {
        return Expr.within(node.path("select_list"));
    }

    public void addItem(Expr item) {
        node.withArray("select_list").add(item.node());
    }

    public void replaceItems(List<Expr> items) {
        var list = node.putArray("select_list");
        items.forEach(item -> list.add(item.node()));
    }

    public RelationNode from() {
        return RelationNode.of(node.path("from_table"));
    }

    /// Those of WHERE and QUALIFY.
    public List<Expr> conditions() {
        return Stream.of("where_clause", "qualify")
                .flatMap(clause -> Expr.within(node.path(clause)).stream())
                .toList();
    }

    public List<Expr> having() {
        return Expr.within(node.path("having"));
    }

    /// Those of GROUP BY, or of ALIGN's BY.
    public List<Expr> groups() {
        var groups = Expr.within(node.path("group_expressions"));
        if (!isRange()) {
            return groups;
        }
        return groups.getFirst().arguments().stream()
                .skip(ALIGN_SETTINGS)
                .flatMap(by -> by.arguments().stream())
                .toList();
    }

    public boolean isGroupedByAll() {
        return node.path("aggregate_handling").asString("").equals("FORCE_AGGREGATES");
    }

    /// Whether it has an ALIGN clause.
    public boolean isRange() {
        var first = node.path("group_expressions").path(0);
        return first.path("function_name").asString("").equals(QuerySyntax.ALIGN);
    }

    /// Those of DISTINCT ON, ORDER BY, LIMIT and OFFSET.
    public List<Expr> modifiers() {
        return Expr.within(node.path("modifiers"));
    }

    public boolean isOrdered() {
        return hasModifier("ORDER_MODIFIER");
    }

    /// Whether it joins rows by GROUP BY or DISTINCT.
    public boolean hasGroups() {
        return hasModifier("DISTINCT_MODIFIER")
                || isGroupedByAll()
                || Stream.of("group_expressions", "group_sets", "having").anyMatch(node::has);
    }

    private boolean hasModifier(String type) {
        return node.path("modifiers")
                .valueStream()
                .anyMatch(modifier -> modifier.path("type").asString("").equals(type));
    }
}
