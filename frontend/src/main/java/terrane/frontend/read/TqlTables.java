package terrane.frontend.read;

import terrane.core.TableId;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.partition.PartitionRule;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.query.plan.TableLookup;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.parse.TqlQuery;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Lets a query read the result of each `TQL EVAL` in it as a table. The columns follow from the
/// catalog, so that clients can ask for them before the query runs.
final class TqlTables implements TableLookup {
    /// No database can have this name.
    private static final String SCHEMA = "(tql)";

    private final MetricCatalog catalog;
    private final Map<TableName, Table> results = new HashMap<>();

    TqlTables(TableLookup tables, String schema) {
        this.catalog = new MetricCatalog(tables, schema);
    }

    /// The query that fills a table, if it is one of these.
    static Optional<TqlQuery> query(Table table) {
        return Optional.of(table.options())
                .filter(_ -> table.name().schema().equals(SCHEMA))
                .map(options ->
                        new TqlQuery(
                                options.getOrDefault("bounds", ""),
                                options.getOrDefault("promql", ""),
                                ""));
    }

    /// @return plain SQL, which reads tables of this lookup
    String rewrite(String sql) {
        return TqlQuery.replaceAll(
                sql,
                query -> {
                    var name = TableName.of(SCHEMA, "tql_" + results.size());
                    var options =
                            new TreeMap<>(
                                    Map.of("bounds", query.bounds(), "promql", query.promql()));
                    results.put(
                            name,
                            new Table(
                                    new TableId(0),
                                    name,
                                    new TableSchema(
                                            1, new TqlColumns(catalog).of(query), MergeMode.APPEND),
                                    PartitionRule.SINGLE,
                                    options));
                    return "SELECT * FROM \"%s\".%s".formatted(SCHEMA, name.table());
                });
    }

    @Override
    public Optional<Table> table(TableName name) {
        return Optional.ofNullable(results.get(name)).or(() -> catalog.tables().table(name));
    }

    @Override
    public List<Table> all() {
        return catalog.tables().all();
    }

    @Override
    public List<CatalogObject> objects() {
        return catalog.tables().objects();
    }

    @Override
    public Optional<CatalogObject> object(ObjectKey key) {
        return catalog.tables().object(key);
    }

    @Override
    public Dialect dialect() {
        return catalog.tables().dialect();
    }
}
