package terrane.query.plan;

import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.system.choice.TableDirectory;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the tables that exist. The catalog may change between two calls.
public interface TableLookup {
    Optional<Table> table(TableName name);

    /// A table that has regions of its own.
    default Optional<Table> stored(TableName name) {
        return table(name).filter(table -> !table.isLogical());
    }

    /// All that have regions of their own, of all schemas, in order of their names.
    List<Table> all();

    /// Those of a database: the ones with regions, and then the logical ones.
    default Stream<TableName> names(String schema) {
        return Stream.concat(
                all().stream().map(Table::name).filter(name -> name.schema().equals(schema)),
                logicalIn(schema, List.of("")).map(CatalogObject.LogicalTable::name));
    }

    /// Those of one database whose names begin with one of some texts, in order.
    ///
    /// @param prefixes sorted; none begins with another
    default Stream<CatalogObject.LogicalTable> logicalIn(String schema, List<String> prefixes) {
        return objects(CatalogObject.LogicalTable.class)
                .filter(each ->
                        each.name().schema().equals(schema)
                                && prefixes.stream().anyMatch(each.name().table()::startsWith));
    }

    default TableDirectory directory() {
        return TableDirectory.of(
                objects(CatalogObject.View.class).map(CatalogObject.View::name).toList(),
                objects(CatalogObject.LogicalTable.class).toList(),
                CatalogObject.LogicalTable::name);
    }

    /// In order of their keys. There may be a million, so prefer [#objects(Class)].
    default List<CatalogObject> objects() {
        return List.of(CatalogObject.PUBLIC);
    }

    default <T extends CatalogObject> Stream<T> objects(Class<T> kind) {
        return objects().stream().filter(kind::isInstance).map(kind::cast);
    }

    default Optional<CatalogObject> object(ObjectKey key) {
        return objects().stream().filter(object -> object.key().equals(key)).findFirst();
    }

    default Optional<CatalogObject.View> view(TableName name) {
        return object(ObjectKey.view(name)).map(CatalogObject.View.class::cast);
    }

    /// The `TQL EVAL` of the query at hand that has got this name.
    default Optional<TqlRelation> tql(TableName name) {
        return Optional.empty();
    }

    /// The rules of SQL that the cluster has chosen.
    default Dialect dialect() {
        return object(CatalogObject.PUBLIC.key()).orElse(null)
                        instanceof CatalogObject.Database database
                ? Dialect.of(database.options())
                : Dialect.DEFAULT;
    }

    /// A fixed list of tables.
    static TableLookup of(List<Table> tables) {
        var list = List.copyOf(tables);
        return new TableLookup() {
            @Override
            public Optional<Table> table(TableName name) {
                return list.stream().filter(table -> table.name().equals(name)).findFirst();
            }

            @Override
            public List<Table> all() {
                return list;
            }
        };
    }
}
