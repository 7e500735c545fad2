package terrane.query.sql.system;

import terrane.query.plan.TableLookup;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.system.choice.TableChooser;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// What the names in one query mean in the system schemas.
final class SystemNames implements TableChooser.Surroundings {
    private final String database;
    private final TableLookup tables;
    private final Set<String> commonTables;
    private final Map<String, Long> oids = new HashMap<>();

    SystemNames(JsonNode tree, String database, TableLookup tables) {
        this.database = database;
        this.tables = tables;
        this.commonTables =
                tree.findValues("cte_map").stream()
                        .flatMap(ctes -> ctes.path("map").valueStream())
                        .map(cte -> TableReference.lower(cte.path("key").asString("")))
                        .collect(Collectors.toSet());
    }

    /// False for most queries of stored tables.
    boolean hasSystemName(JsonNode tree) {
        var named = RelationNode.tablesWithin(tree);
        return named.isEmpty()
                || named.stream()
                        .map(this::viewName)
                        .anyMatch(name ->
                                name.startsWith(InformationSchemaTable.SCHEMA)
                                        || name.startsWith(SystemCatalog.POSTGRESQL));
    }

    @Override
    public String database() {
        return database;
    }

    /// PostgreSQL looks into its catalog first.
    @Override
    public String viewName(RelationNode table) {
        var path = table.path().stream().map(TableReference::lower).toList();
        if (path.size() > 1) {
            return path.get(path.size() - 2) + "." + path.getLast();
        }
        String name = path.isEmpty() ? "" : path.getFirst();
        if (commonTables.contains(name)) {
            return "";
        }
        return (name.startsWith("pg_") ? SystemCatalog.POSTGRESQL : database) + "." + name;
    }

    @Override
    public List<String> emptyColumns(String view) {
        return SystemCatalog.emptyColumns(view);
    }

    @Override
    public long oid(String name) {
        return oids.computeIfAbsent(name, _ -> SystemCatalog.oid(name, database, tables));
    }

    @Override
    public Set<String> storedNames() {
        return tables.all().stream().map(table -> table.name().table()).collect(Collectors.toSet());
    }
}
