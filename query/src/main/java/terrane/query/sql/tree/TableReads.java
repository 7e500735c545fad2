package terrane.query.sql.tree;

import tools.jackson.databind.JsonNode;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// How often a run of a query reads its tables.
public final class TableReads {
    /// How often each name stands in a FROM clause.
    private final Map<String, Long> mentions;

    private final Map<String, List<QueryNode.CommonTable>> commonTables;
    private final Set<String> once = new HashSet<>();
    private final boolean hasSeveral;

    private TableReads(JsonNode tree) {
        this.mentions =
                RelationNode.tablesWithin(tree).stream()
                        .collect(Collectors.groupingBy(TableReads::name, Collectors.counting()));
        this.commonTables =
                QueryNode.within(tree).stream()
                        .flatMap(query -> query.commonTables().stream())
                        .collect(Collectors.groupingBy(table -> lower(table.name())));
        this.hasSeveral =
                tree.findParents("type").stream().anyMatch(part -> is(part, "JOIN"))
                        || tree.findValue("subquery_type") != null;
    }

    public static TableReads of(JsonNode tree) {
        var reads = new TableReads(tree);
        reads.visit(QueryNode.root(tree).node());
        return reads;
    }

    private static boolean is(JsonNode part, String type) {
        return part.path("type").isString() && part.path("type").asString().equals(type);
    }

    private static String name(RelationNode table) {
        return lower(table.path().getLast());
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /// Leaves out expressions, which DuckDB may copy with their subqueries, and recursions.
    private void visit(JsonNode part) {
        if (part.has("class") || part.has("cte_name")) {
            return;
        }
        if (is(part, "BASE_TABLE")) {
            visitTable(name(RelationNode.of(part)));
        } else if (part.isArray()) {
            part.forEach(this::visit);
        } else {
            part.propertyStream()
                    .filter(field -> !field.getKey().equals("cte_map"))
                    .forEach(field -> visit(field.getValue()));
        }
    }

    private void visitTable(String name) {
        var defined = commonTables.getOrDefault(name, List.of());
        if (mentions.getOrDefault(name, 0L) == 1 && once.add(name) && defined.size() == 1) {
            visit(defined.getFirst().query().node());
        }
    }

    public boolean isRead(String table) {
        return mentions.containsKey(lower(table));
    }

    /// False if that is not certain.
    public boolean isReadOnce(String table) {
        return once.contains(lower(table));
    }

    /// Whether the query has a join, or a subquery that may become one.
    public boolean hasSeveral() {
        return hasSeveral;
    }
}
