package terrane.query.sql.dialect;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The variables that clients of MySQL and PostgreSQL read and set, with the values of one session.
/// Terrane heeds only a few of them, which the frontend's session knows; it keeps the others, so
/// that a client reads what it has set.
public final class SessionVariables {
    /// The name of the session's user. Clients cannot set it.
    public static final String USER = "terrane.user";

    /// The number by which MySQL's `KILL` and PostgreSQL's cancel request name the connection.
    public static final String CONNECTION_ID = "terrane.connection_id";

    /// Whether the user may write to every table. Clients cannot set it.
    public static final String CAN_WRITE = "terrane.can_write";

    private static final SortedMap<String, String> MYSQL =
            read(
                    """
                    auto_increment_increment 1
                    autocommit 1
                    character_set_client utf8mb4
                    character_set_connection utf8mb4
                    character_set_database utf8mb4
                    character_set_results utf8mb4
                    character_set_server utf8mb4
                    collation_connection utf8mb4_bin
                    collation_database utf8mb4_bin
                    collation_server utf8mb4_bin
                    foreign_key_checks 0
                    group_concat_max_len 1024
                    init_connect
                    interactive_timeout 28800
                    license Apache-2.0
                    lower_case_table_names 0
                    max_allowed_packet 16777216
                    max_execution_time 0
                    net_buffer_length 16384
                    net_read_timeout 60
                    net_write_timeout 60
                    performance_schema 0
                    query_cache_size 0
                    query_cache_type OFF
                    session_track_schema 0
                    session_track_system_variables
                    sql_auto_is_null 0
                    sql_mode ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES
                    sql_quote_show_create 1
                    sql_notes 1
                    sql_safe_updates 0
                    sql_select_limit 18446744073709551615
                    system_time_zone UTC
                    time_zone UTC
                    transaction_isolation READ-UNCOMMITTED
                    transaction_read_only 0
                    tx_isolation READ-UNCOMMITTED
                    tx_read_only 0
                    unique_checks 0
                    version 8.4.0-terrane
                    version_comment Terrane
                    wait_timeout 28800
                    """);

    private static final SortedMap<String, String> POSTGRESQL =
            read(
                    """
                    application_name
                    bytea_output hex
                    client_encoding UTF8
                    client_min_messages notice
                    DateStyle ISO, MDY
                    default_transaction_isolation read uncommitted
                    default_transaction_read_only off
                    escape_string_warning on
                    extra_float_digits 1
                    idle_in_transaction_session_timeout 0
                    idle_session_timeout 0
                    in_hot_standby off
                    integer_datetimes on
                    IntervalStyle postgres
                    is_superuser off
                    jit off
                    lc_collate C
                    lc_ctype C
                    lock_timeout 0
                    max_identifier_length 255
                    max_index_keys 32
                    row_security off
                    search_path public
                    server_encoding UTF8
                    server_version 16.0
                    server_version_num 160000
                    session_authorization
                    standard_conforming_strings on
                    statement_timeout 0
                    synchronous_commit on
                    TimeZone UTC
                    transaction_isolation read uncommitted
                    transaction_read_only off
                    """);

    private final SortedMap<String, String> given = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private static SortedMap<String, String> read(String lines) {
        var values = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        lines.lines()
                .map(line -> line.split(" ", 2))
                .forEach(line -> values.put(line[0], line.length > 1 ? line[1] : ""));
        return Collections.unmodifiableSortedMap(values);
    }

    /// Whether MySQL or PostgreSQL has a variable of that name, in any case.
    public static boolean isKnown(String name) {
        return MYSQL.containsKey(name) || isPostgreSql(name);
    }

    public static boolean isPostgreSql(String name) {
        return POSTGRESQL.containsKey(name);
    }

    /// @param value empty for the default
    public void set(String name, Optional<String> value) {
        value.ifPresentOrElse(text -> given.put(name, text), () -> given.remove(name));
    }

    /// The value of `@@name`.
    public Optional<String> mySql(String name) {
        return value(name, MYSQL.get(name));
    }

    /// The value of `SHOW name` and `current_setting('name')`.
    public Optional<String> postgreSql(String name) {
        boolean isOwn = name.equals(USER) || name.equals(CAN_WRITE);
        return value(name, isOwn ? "" : POSTGRESQL.get(name));
    }

    private Optional<String> value(String name, @Nullable String initial) {
        return Optional.ofNullable(initial).map(value -> given.getOrDefault(name, value));
    }

    /// All of MySQL's.
    public Map<String, String> mySql() {
        return values(MYSQL);
    }

    /// All of PostgreSQL's.
    public Map<String, String> postgreSql() {
        return values(POSTGRESQL);
    }

    private SortedMap<String, String> values(SortedMap<String, String> initial) {
        var values = new TreeMap<>(initial);
        values.replaceAll((name, value) -> given.getOrDefault(name, value));
        return values;
    }
}
