package terrane.frontend.read;

import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.plan.TableLookup;
import terrane.query.plan.TqlRelation;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.parse.TqlQuery;
import terrane.query.sql.system.choice.TableDirectory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Gives each `TQL EVAL` of a query a name, under which the planner finds it beside the tables.
final class TqlTables implements TableLookup {
    /// No database can have this name.
    private static final String SCHEMA = "(tql)";

    private final MetricCatalog catalog;
    private final Map<TableName, TqlRelation> relations = new HashMap<>();

    TqlTables(TableLookup tables, String schema) {
        this.catalog = new MetricCatalog(tables, schema);
    }

    /// @return plain SQL, which reads relations of this lookup
    String rewrite(String sql) {
        return TqlQuery.replaceAll(
                sql,
                query -> {
                    var name = TableName.of(SCHEMA, "tql_" + relations.size());
                    relations.put(name, new TqlRelation(query, new TqlColumns(catalog).of(query)));
                    return "SELECT * FROM \"%s\".%s".formatted(SCHEMA, name.table());
                });
    }

    @Override
    public Optional<TqlRelation> tql(TableName name) {
        return Optional.ofNullable(relations.get(name));
    }

    @Override
    public Optional<Table> table(TableName name) {
        return catalog.tables().table(name);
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
    public <T extends CatalogObject> Stream<T> objects(Class<T> kind) {
        return catalog.tables().objects(kind);
    }

    @Override
    public Optional<CatalogObject> object(ObjectKey key) {
        return catalog.tables().object(key);
    }

    @Override
    public Dialect dialect() {
        return catalog.tables().dialect();
    }

    @Override
    public Stream<CatalogObject.LogicalTable> logicalIn(String schema, List<String> prefixes) {
        return catalog.tables().logicalIn(schema, prefixes);
    }

    @Override
    public TableDirectory directory() {
        return catalog.tables().directory();
    }
}
