package terrane.query.sql.system;

import static terrane.core.table.ColumnType.BOOLEAN;
import static terrane.core.table.ColumnType.FLOAT64;
import static terrane.core.table.ColumnType.INT64;
import static terrane.core.table.ColumnType.STRING;
import static terrane.core.table.ColumnType.TIMESTAMP_MILLISECOND;
import static terrane.core.table.ColumnType.TIMESTAMP_NANOSECOND;
import static terrane.core.table.ColumnType.UINT32;
import static terrane.core.table.ColumnType.UINT64;

import terrane.core.table.ColumnType;
import terrane.core.table.TableName;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The tables that are not stored and their columns: first those of GreptimeDB that apply to
/// Terrane, then Terrane's own. [InformationSchemaSource] provides rows with the same order of
/// columns.
public enum InformationSchemaTable {
    TABLES(
            "tables",
            column("table_catalog", STRING),
            column("table_schema", STRING),
            column("table_name", STRING),
            column("table_type", STRING),
            column("table_id", UINT64),
            column("engine", STRING),
            column("create_options", STRING),
            column("region_count", UINT64),
            column("table_comment", STRING),
            column("create_time", TIMESTAMP_MILLISECOND)),

    /// Tables without their columns. This and the next two serve `pg_catalog`, and are not listed.
    RELATIONS(
            "terrane_relations",
            column("table_schema", STRING),
            column("table_name", STRING),
            column("table_oid", INT64),
            column("is_view", BOOLEAN),
            column("column_count", INT64),
            column("key_positions", STRING)),

    /// The names of the columns of each primary key, as an array of JSON.
    KEY_COLUMNS(
            "terrane_key_columns",
            column("table_schema", STRING),
            column("table_name", STRING),
            column("table_oid", INT64),
            column("key_names", STRING)),

    /// Only the columns that have a comment or a default; place 0 is the table.
    REMARKS(
            "terrane_remarks",
            column("table_oid", INT64),
            column("place", INT64),
            column("description", STRING),
            column("column_default", STRING)),
    TABLE_SEMANTICS(
            "table_semantics",
            column("table_catalog", STRING),
            column("table_schema", STRING),
            column("table_name", STRING),
            column("table_id", UINT32),
            column("signal_type", STRING),
            column("source", STRING),
            column("source_version", STRING),
            column("pipeline", STRING),
            column("metadata_quality", STRING),
            column("semantic_options", STRING)),
    COLUMNS(
            "columns",
            column("table_catalog", STRING),
            column("table_schema", STRING),
            column("table_name", STRING),
            column("column_name", STRING),
            column("ordinal_position", INT64),
            column("data_type", STRING),
            column("greptime_data_type", STRING),
            column("semantic_type", STRING),
            column("is_nullable", STRING),
            column("column_key", STRING),
            column("column_default", STRING),
            column("column_comment", STRING),
            column("indexes", STRING)),
    SCHEMATA("schemata", column("schema_name", STRING), column("options", STRING)),
    VIEWS(
            "views",
            column("table_catalog", STRING),
            column("table_schema", STRING),
            column("table_name", STRING),
            column("view_definition", STRING)),
    FLOWS(
            "flows",
            column("flow_name", STRING),
            column("table_catalog", STRING),
            column("table_schema", STRING),
            column("flow_definition", STRING),
            column("comment", STRING),
            column("expire_after", INT64),
            column("sink_table_name", STRING),
            column("source_table_names", STRING),
            column("created_time", TIMESTAMP_MILLISECOND),
            column("updated_time", TIMESTAMP_MILLISECOND),
            column("last_execution_time", TIMESTAMP_MILLISECOND),
            column("state_size", UINT64),
            column("status", STRING),
            column("last_rows", INT64),
            column("last_error", STRING)),
    PARTITIONS(
            "partitions",
            column("table_catalog", STRING),
            column("table_schema", STRING),
            column("table_name", STRING),
            column("partition_name", STRING),
            column("partition_ordinal_position", INT64),
            column("partition_method", STRING),
            column("partition_expression", STRING),
            column("partition_description", STRING),
            column("greptime_partition_id", UINT64),
            column("create_time", TIMESTAMP_MILLISECOND)),
    REGION_PEERS(
            "region_peers",
            column("table_catalog", STRING),
            column("table_schema", STRING),
            column("table_name", STRING),
            column("region_id", UINT64),
            column("peer_id", UINT64),
            column("peer_addr", STRING),
            column("is_leader", STRING),
            column("status", STRING),
            column("down_seconds", INT64)),
    REGION_STATISTICS(
            "region_statistics",
            column("region_id", UINT64),
            column("table_id", UINT32),
            column("region_number", UINT32),
            column("region_rows", UINT64),
            column("written_bytes_since_open", UINT64),
            column("disk_size", UINT64),
            column("memtable_size", UINT64),
            column("manifest_size", UINT64),
            column("sst_size", UINT64),
            column("sst_num", UINT64),
            column("index_size", UINT64),
            column("engine", STRING),
            column("region_role", STRING)),
    CLUSTER_INFO(
            "cluster_info",
            column("peer_id", INT64),
            column("peer_type", STRING),
            column("peer_addr", STRING),
            column("http_addr", STRING),
            column("version", STRING),
            column("start_time", TIMESTAMP_MILLISECOND),
            column("last_seen", TIMESTAMP_MILLISECOND),
            column("node_status", STRING),
            column("is_leader", STRING),
            column("regions", INT64)),
    MAINTENANCE(
            "maintenance",
            column("id", STRING),
            column("owner", STRING),
            column("reason", STRING),
            column("failover", STRING),
            column("start_time", TIMESTAMP_MILLISECOND),
            column("seconds_left", INT64)),
    PROCEDURE_INFO(
            "procedure_info",
            column("procedure_id", STRING),
            column("procedure_type", STRING),
            column("start_time", TIMESTAMP_MILLISECOND),
            column("end_time", TIMESTAMP_MILLISECOND),
            column("status", STRING),
            column("error", STRING),
            column("stage", STRING),
            column("region_id", UINT64),
            column("lag_records", INT64)),
    REGION_MIGRATIONS(
            "region_migrations",
            column("procedure_id", STRING),
            column("procedure_type", STRING),
            column("region_id", UINT64),
            column("source_peer_id", UINT64),
            column("target_peer_id", UINT64),
            column("start_time", TIMESTAMP_MILLISECOND),
            column("end_time", TIMESTAMP_MILLISECOND),
            column("status", STRING),
            column("error", STRING),
            column("stage", STRING),
            column("stages", STRING),
            column("lag_records", INT64),
            column("predicted_gap_ms", FLOAT64),
            column("write_gap_ms", FLOAT64),
            column("certificate", STRING),
            column("certificate_agreed", BOOLEAN)),
    BALANCE_PLAN(
            "balance_plan",
            column("plan_id", STRING),
            column("region_id", UINT64),
            column("source_peer_id", UINT64),
            column("target_peer_id", UINT64),
            column("moves", STRING),
            column("verdict", STRING),
            column("reason", STRING)),
    PROCESS_LIST(
            "process_list",
            column("id", STRING),
            column("catalog", STRING),
            column("schemas", STRING),
            column("query", STRING),
            column("client", STRING),
            column("frontend", STRING),
            column("start_timestamp", TIMESTAMP_MILLISECOND),
            column("elapsed_time", INT64),
            column("user", STRING)),
    EVENTS(
            "events",
            column("time", TIMESTAMP_MILLISECOND),
            column("user", STRING),
            column("client", STRING),
            column("action", STRING),
            column("result", STRING)),
    REFUSED_ROWS(
            "refused_rows",
            column("time", TIMESTAMP_MILLISECOND),
            column("protocol", STRING),
            column("table_schema", STRING),
            column("table_name", STRING),
            column("reason", STRING),
            column("excerpt", STRING),
            column("row_count", INT64),
            column("user", STRING),
            column("client", STRING),
            column("frontend", STRING)),

    METRIC_STATISTICS(
            "metric_statistics",
            column("table_schema", STRING),
            column("table_name", STRING),
            column("series", INT64),
            column("new_series", INT64),
            column("ended_series", INT64)),
    LABEL_STATISTICS(
            "label_statistics",
            column("table_schema", STRING),
            column("table_name", STRING),
            column("label_name", STRING),
            column("series", INT64),
            column("label_values", INT64),
            column("new_values", INT64)),
    /// The only table of [#PRIVATE_SCHEMA].
    SLOW_QUERIES(
            "slow_queries",
            column("cost", UINT64),
            column("threshold", UINT64),
            column("query", STRING),
            column("is_promql", BOOLEAN),
            column("timestamp", TIMESTAMP_NANOSECOND),
            column("promql_range", UINT64),
            column("promql_step", UINT64),
            column("promql_start", TIMESTAMP_MILLISECOND),
            column("promql_end", TIMESTAMP_MILLISECOND));

    public static final String SCHEMA = "information_schema";

    /// Where GreptimeDB keeps what it writes itself.
    public static final String PRIVATE_SCHEMA = "greptime_private";

    /// A column, by name and type.
    public record VirtualColumn(String name, ColumnType type) {}

    private final String table;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable, its type does not say so
    private final List<VirtualColumn> columns;

    InformationSchemaTable(String table, VirtualColumn... columns) {
        this.table = table;
        this.columns = List.of(columns);
    }

    /// Its name, without the schema.
    public String table() {
        return table;
    }

    public List<VirtualColumn> columns() {
        return columns;
    }

    public String schema() {
        return this == SLOW_QUERIES ? PRIVATE_SCHEMA : SCHEMA;
    }

    /// Whether a schema has such tables and no others.
    ///
    /// @param schema in any case
    public static boolean isVirtual(String schema) {
        return schema.equalsIgnoreCase(SCHEMA) || schema.equalsIgnoreCase(PRIVATE_SCHEMA);
    }

    /// Whether it is a schema that only Terrane writes, with these tables or with views over them.
    ///
    /// @param schema in any case
    public static boolean isSystem(String schema) {
        return isVirtual(schema) || schema.equalsIgnoreCase(SystemCatalog.POSTGRESQL);
    }

    /// The names of all tables and views of a system schema, in order.
    public static Stream<String> names(String schema) {
        var tables =
                Arrays.stream(values())
                        .filter(table ->
                                !table.table.startsWith("terrane_")
                                        && table.schema().equals(schema))
                        .map(InformationSchemaTable::table);
        return Stream.concat(tables, SystemCatalog.views(schema)).distinct().sorted();
    }

    /// @param name in any case
    public static Optional<InformationSchemaTable> of(TableName name) {
        return Arrays.stream(values())
                .filter(virtual -> virtual.schema().equalsIgnoreCase(name.schema()))
                .filter(virtual -> virtual.table.equalsIgnoreCase(name.table()))
                .findFirst();
    }

    private static VirtualColumn column(String name, ColumnType type) {
        return new VirtualColumn(name, type);
    }
}
