package terrane.query.sql.system;

import static java.util.Map.entry;

import terrane.core.table.TableName;

import java.util.Locale;
import java.util.Map;

/// The columns of `information_schema` that DESCRIBE shows as NOT NULL.
public final class RequiredColumns {
    private static final String NAME = "table_catalog|table_schema|table_name";
    private static final String ALL = ".*";

    /// For each table a regular expression.
    private static final Map<String, String> COLUMNS =
            Map.ofEntries(
                    entry("character_sets", ALL),
                    entry("check_constraints", ALL),
                    entry("cluster_info", "peer_id|peer_type"),
                    entry("collation_character_set_applicability", ALL),
                    entry("collations", ALL),
                    entry("column_privileges", ALL),
                    entry("column_statistics", ALL),
                    entry(
                            "columns",
                            NAME
                                    + "|column_name|ordinal_position|column_key|extra|privileges"
                                    + "|generation_expression|.*_type|is_nullable"),
                    entry("engines", ALL),
                    entry("global_status", ALL),
                    entry(
                            "key_column_usage",
                            NAME + "|constraint_.*|real_.*|column_name|ordinal_position"),
                    entry("optimizer_trace", ALL),
                    entry("partitions", NAME + "|partition_name"),
                    entry("procedure_info", "procedure_id|procedure_type|status"),
                    entry("referential_constraints", ALL),
                    entry("region_peers", NAME + "|region_id"),
                    entry("region_statistics", "region_id|table_id|region_number"),
                    entry("schemata", ".*_name"),
                    entry("session_status", ALL),
                    entry(
                            "statistics",
                            NAME
                                    + "|non_unique|index_.*|seq_in_index|column_name|nullable"
                                    + "|comment|is_visible"),
                    entry("table_constraints", ALL),
                    entry("table_semantics", NAME + "|table_id"),
                    entry("tables", NAME + "|table_type"),
                    entry("views", NAME + "|view_definition"));

    private RequiredColumns() {}

    public static boolean has(TableName table, String column) {
        var names = COLUMNS.get(table.table().toLowerCase(Locale.ROOT));
        return table.schema().equalsIgnoreCase(InformationSchemaTable.SCHEMA)
                && names != null
                && column.matches(names);
    }
}
