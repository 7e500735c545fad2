package terrane.query.sql.system.choice;

import java.util.Map;

/// What a column of a system view says about the one table that a row describes.
enum KeyRole {
    DATABASE,
    DATABASE_OID,
    NAME,

    /// The name of the table, or that of its primary key.
    RELATION_NAME,

    /// The OID of the table, or that of its primary key.
    OID,

    /// Always 0, which is the OID of nothing.
    NO_OID,

    /// Always null.
    NO_NAME;

    /// Each row of these views follows from one table alone, or from one database.
    ///
    /// @param view with its schema
    /// @return its key columns; none for another view
    static Map<String, KeyRole> of(String view) {
        return switch (view) {
            case "information_schema.tables" ->
                    Map.of("table_schema", DATABASE, "table_name", NAME, "table_id", OID);
            case "information_schema.columns",
                    "information_schema.views",
                    "information_schema.partitions",
                    "information_schema.metric_statistics",
                    "information_schema.label_statistics" ->
                    Map.of("table_schema", DATABASE, "table_name", NAME);
            case "information_schema.statistics" ->
                    Map.of("table_schema", DATABASE, "index_schema", DATABASE, "table_name", NAME);
            case "information_schema.key_column_usage" ->
                    Map.of(
                            "table_schema",
                            DATABASE,
                            "constraint_schema",
                            DATABASE,
                            "table_name",
                            NAME,
                            "referenced_table_schema",
                            NO_NAME,
                            "referenced_table_name",
                            NO_NAME);
            case "information_schema.table_constraints" ->
                    Map.of(
                            "table_schema",
                            DATABASE,
                            "constraint_schema",
                            DATABASE,
                            "table_name",
                            NAME);
            case "information_schema.schemata" -> Map.of("schema_name", DATABASE);
            case "pg_catalog.pg_namespace" -> Map.of("oid", DATABASE_OID, "nspname", DATABASE);
            case "pg_catalog.pg_class" ->
                    Map.of(
                            "oid",
                            OID,
                            "relname",
                            RELATION_NAME,
                            "relnamespace",
                            DATABASE_OID,
                            "reltoastrelid",
                            NO_OID);
            case "pg_catalog.pg_attribute" -> Map.of("attrelid", OID);
            case "pg_catalog.pg_attrdef" -> Map.of("adrelid", OID);
            case "pg_catalog.pg_description" -> Map.of("objoid", OID);
            case "pg_catalog.pg_index" -> Map.of("indexrelid", OID, "indrelid", OID);
            case "pg_catalog.pg_constraint" ->
                    Map.of(
                            "oid",
                            OID,
                            "conrelid",
                            OID,
                            "conindid",
                            OID,
                            "conname",
                            RELATION_NAME,
                            "connamespace",
                            DATABASE_OID,
                            "confrelid",
                            NO_OID,
                            "contypid",
                            NO_OID);
            case "pg_catalog.pg_tables", "pg_catalog.pg_indexes" ->
                    Map.of("schemaname", DATABASE, "tablename", NAME);
            case "pg_catalog.pg_stat_user_tables" ->
                    Map.of("relid", OID, "schemaname", DATABASE, "relname", NAME);
            case "pg_catalog.pg_type" -> Map.of("typrelid", NO_OID);
            default -> Map.of();
        };
    }
}
