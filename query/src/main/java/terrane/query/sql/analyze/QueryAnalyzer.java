package terrane.query.sql.analyze;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.plan.TableLookup;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.query.sql.tree.FromClause;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Walks through the tree of a query once. It finds the tables that the query reads (a common table
/// expression hides a table of the same name, as in SQL), collects the names of columns, rejects
/// functions that queries may not use, and calls [PredicatePushdown] for each SELECT.
public final class QueryAnalyzer {
    /// Functions that stand for a table and read nothing but their arguments.
    private static final Set<String> TABLE_FUNCTIONS =
            Set.of(
                    "range",
                    "generate_series",
                    "unnest",
                    "repeat",
                    "json_each",
                    "json_tree",
                    "pg_timezone_names");

    /// Scalar functions that wait, write, tell about the process, or could reach another statement.
    private static final Set<String> REFUSED_FUNCTIONS =
            Set.of(
                    "pg_sleep",
                    "sleep_ms",
                    "__quantile_of_ranks",
                    "__float_quantile_of_ranks",
                    "__centered_quantile_of_ranks",
                    "__discrete_quantile_of_ranks",
                    "__wide_quantile_of_ranks",
                    "write_log",
                    "getenv",
                    "getvariable",
                    "current_setting",
                    "current_query",
                    "json_serialize_sql",
                    "json_deserialize_sql",
                    "json_serialize_plan",
                    "json_execute_serialized_sql",
                    "nextval",
                    "currval",
                    "setval");

    private final TableLookup tables;
    private final String schema;
    private final Instant now;
    private final List<TableReference> mentions = new ArrayList<>();
    private final List<ObjectNode> columnReferences = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private final Set<String> rows = new HashSet<>();

    /// The relations that a planned query may read; empty for a query with the names of tables.
    private Optional<Set<String>> relations = Optional.empty();

    private boolean everyColumn;
    private boolean hasCommonTables;

    public QueryAnalyzer(TableLookup tables, String schema, Instant now) {
        this.tables = tables;
        this.schema = schema;
        this.now = now;
    }

    /// Checks a query whose tables `SelectPlanner` has replaced by relations.
    static void check(JsonNode tree, Set<String> relations) {
        var walk = new QueryAnalyzer(TableLookup.of(List.of()), "", Instant.EPOCH);
        walk.relations = Optional.of(relations);
        walk.walk(tree.path("statements"), Set.of());
    }

    public List<TableReference> mentions() {
        return mentions;
    }

    public List<Table> storedTables() {
        return mentions.stream()
                .flatMap(mention ->
                        mention.source instanceof TableReference.Source.Stored(var table)
                                ? Stream.of(table)
                                : Stream.empty())
                .distinct()
                .toList();
    }

    /// References to columns, for those that name their table by more than its alias.
    public List<ObjectNode> columnReferences() {
        return columnReferences;
    }

    /// Whatever may be the name of a column, in lower case.
    public Set<String> names() {
        return names;
    }

    /// Whether something in the query may speak of any column.
    public boolean everyColumn() {
        return everyColumn;
    }

    /// Whether the query has a common table expression.
    public boolean hasCommonTables() {
        return hasCommonTables;
    }

    /// @param hidden names of common table expressions that are in scope, in lower case
    public void walk(JsonNode node, Set<String> hidden) {
        if (node.isArray()) {
            node.forEach(child -> walk(child, hidden));
        } else if (node instanceof ObjectNode object) {
            object(object, hidden);
        }
    }

    private void object(ObjectNode node, Set<String> hidden) {
        if (node.has("cte_map")) {
            query(node, hidden);
            return;
        }
        String type = node.path("type").asString("");
        if (type.equals("PIVOT")) {
            pivot(node, hidden);
            return;
        }
        switch (node.path("class").asString("")) {
            case "" -> relation(node, type, hidden);
            case "FUNCTION", "WINDOW" -> checkFunction(node);
            case "COLUMN_REF" -> column(node);
            case "POSITIONAL_REFERENCE" -> everyColumn = true;
            default -> {}
        }
        children(node, hidden);
    }

    /// It passes on the columns of its source that it does not name. A subquery there has chosen
    /// its own.
    private void pivot(ObjectNode node, Set<String> hidden) {
        int first = mentions.size();
        children(node, hidden);
        new FromClause(node.path("source"), mentions.subList(first, mentions.size()))
                .mentions()
                .forEach(mention -> mention.allColumns = true);
    }

    private void children(ObjectNode node, Set<String> hidden) {
        node.properties().forEach(field -> walk(field.getValue(), hidden));
    }

    private void column(ObjectNode node) {
        columnReferences.add(node);
        var parts = node.path("column_names");
        parts.forEach(part -> name(part.asString("")));
        if (parts.size() == 1) {
            rows.add(TableReference.lower(parts.path(0).asString("")));
        }
    }

    /// Whether the query may use rows of the table whole, by the table's name in place of a column.
    public boolean wholeRow(String alias) {
        return rows.contains(TableReference.lower(alias));
    }

    private void name(String name) {
        names.add(TableReference.lower(name));
    }

    /// A SELECT, a union of several, or a recursive one, with its common table expressions.
    private void query(ObjectNode node, Set<String> outer) {
        var hidden = new HashSet<>(outer);
        if (node.path("type").asString("").equals("RECURSIVE_CTE_NODE")) {
            hidden.add(TableReference.lower(node.path("cte_name").asString("")));
        }
        for (var cte : node.path("cte_map").path("map")) {
            hasCommonTables = true;
            walk(cte.path("value"), hidden);
            hidden.add(TableReference.lower(cte.path("key").asString("")));
        }
        int first = mentions.size();
        var from = node.path("from_table");
        walk(from, hidden);
        var own = new FromClause(from, mentions.subList(first, mentions.size()));
        node.properties().stream()
                .filter(field -> !field.getKey().equals("cte_map"))
                .filter(field -> !field.getKey().equals("from_table"))
                .forEach(field -> walk(field.getValue(), hidden));
        if (stars(node)) {
            own.mentions().forEach(mention -> mention.allColumns = true);
        }
        if (relations.isEmpty()) {
            PredicatePushdown.push(node, own, now);
        }
    }

    /// Whether an expression of this SELECT, not of one within, has a star.
    private static boolean stars(ObjectNode select) {
        return select.properties().stream()
                .filter(field -> !field.getKey().equals("cte_map"))
                .anyMatch(field -> star(field.getValue()));
    }

    private static boolean star(JsonNode node) {
        if (node.path("class").asString("").equals("STAR")) {
            return true;
        }
        if (node.has("cte_map")) {
            return false;
        }
        return node.valueStream().anyMatch(QueryAnalyzer::star);
    }

    private void relation(ObjectNode node, String type, Set<String> hidden) {
        switch (type) {
            case "BASE_TABLE" -> table(node, hidden);
            case "JOIN" -> {
                node.path("using_columns").forEach(part -> name(part.asString("")));
                everyColumn |= node.path("ref_type").asString("").equals("NATURAL");
            }
            case "TABLE_FUNCTION" -> {
                String function = function(node.path("function"));
                if (!TABLE_FUNCTIONS.contains(function)) {
                    throw refused("the table function " + function);
                }
            }
            case "SHOW_REF", "COLUMN_DATA", "DELIM_GET", "CTE", "BOUND_TABLE_REF" ->
                    throw refused("a " + type);
            default -> {}
        }
    }

    private static void checkFunction(ObjectNode node) {
        String function = function(node);
        if (REFUSED_FUNCTIONS.contains(function)) {
            throw refused("the function " + function);
        }
    }

    private static String function(JsonNode node) {
        return TableReference.lower(node.path("function_name").asString(""));
    }

    private static TerraneException refused(String what) {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "%s is not allowed: queries read tables, not files or settings",
                what);
    }

    private void table(ObjectNode node, Set<String> hidden) {
        var path = new ArrayList<String>();
        node.path("qualified_name").path("path").forEach(part -> path.add(part.asString("")));
        if (path.size() == 1 && hidden.contains(TableReference.lower(path.getFirst()))) {
            return;
        }
        if (relations.isPresent()) {
            boolean isKnown = path.size() == 3 && relations.get().contains(path.getLast());
            if (!isKnown || !path.subList(0, 2).equals(List.of("temp", "main"))) {
                throw refused("the table " + TerraneException.quoted(String.join(".", path)));
            }
            return;
        }
        var name = TableReference.tableName(path, schema);
        mentions.add(new TableReference(node, List.copyOf(path), source(name)));
    }

    private TableReference.Source source(TableName name) {
        if (InformationSchemaTable.isVirtual(name.schema())) {
            return InformationSchemaTable.of(name)
                    .map(TableReference.Source.Virtual::new)
                    .orElseThrow(() -> notFound(name));
        }
        return tables.tql(name)
                .<TableReference.Source>map(TableReference.Source.Tql::new)
                .or(() -> tables.table(name).map(TableReference.Source.Stored::new))
                .orElseThrow(() -> notFound(name));
    }

    private TerraneException notFound(TableName name) {
        return SimilarNames.tableNotFound(name, tables);
    }
}
