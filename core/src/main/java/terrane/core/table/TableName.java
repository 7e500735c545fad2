package terrane.core.table;

import terrane.core.TableId;

/// Catalog, schema and table, as users write them; compared as they stand.
public record TableName(String catalog, String schema, String table)
        implements Comparable<TableName> {
    public static final String CATALOG = "greptime";
    public static final String SCHEMA = "public";

    /// The schema of dropped tables that are still kept. Clients cannot create tables there.
    public static final String DROPPED = "dropped";

    /// A table of the default catalog and schema.
    public static TableName of(String table) {
        return new TableName(CATALOG, SCHEMA, table);
    }

    public static TableName of(String schema, String table) {
        return new TableName(CATALOG, schema, table);
    }

    /// The name of a table while it is kept after its drop. The id makes it unique.
    public TableName whileDropped(TableId id) {
        return new TableName(catalog, DROPPED, table + "_" + id);
    }

    public boolean isDropped() {
        return schema.equals(DROPPED);
    }

    @Override
    public int compareTo(TableName other) {
        int byCatalog = catalog.compareTo(other.catalog);
        int bySchema = byCatalog != 0 ? byCatalog : schema.compareTo(other.schema);
        return bySchema != 0 ? bySchema : table.compareTo(other.table);
    }

    @Override
    public String toString() {
        return catalog + "." + schema + "." + table;
    }
}
