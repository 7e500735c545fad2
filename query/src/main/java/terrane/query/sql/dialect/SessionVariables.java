package terrane.query.sql.dialect;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    /// Whether PostgreSQL's clients get all times as `timestamptz`.
    public static final String ZONED_TIMES = "zoned_times";

    /// Whether PostgreSQL's clients get lists and intervals with these types, and not as text.
    public static final String NATIVE_TYPES = "native_types";

    /// Whether the columns of results have the names that PostgreSQL or MySQL gives them.
    public static final String NATIVE_NAMES = "native_names";

    /// Terrane's own variables, which are `on` or `off`.
    public static final List<String> SWITCHES = List.of(NATIVE_NAMES, NATIVE_TYPES, ZONED_TIMES);

    /// Which replicas answer queries.
    public static final String READ_PREFERENCE = "read_preference";

    /// For how many milliseconds a write may be missing from a follower's answer.
    public static final String MAX_STALENESS = "max_staleness";

    /// Variables of every protocol that the lists of MySQL's and PostgreSQL's leave out.
    private static final SortedMap<String, String> UNLISTED =
            read(READ_PREFERENCE + " leader\n" + MAX_STALENESS + " 0");

    /// A row of `pg_cursors`.
    public record OpenCursor(String name, String query, boolean isHeld, boolean isBinary) {}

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
                    native_names off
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
                    default_table_access_method heap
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
                    native_names off
                    native_types off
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
                    zoned_times off
                    """);

    private final SortedMap<String, String> given = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    private Set<String> switchedOn = Set.of();
    private List<OpenCursor> cursors = List.of();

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
        return POSTGRESQL.containsKey(name) || UNLISTED.containsKey(name);
    }

    /// @param value empty for the default
    /// @throws TerraneException.Rejected if one of the [#SWITCHES] is neither on nor off
    public void set(String name, Optional<String> value) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (SWITCHES.contains(lower)) {
            boolean isOn =
                    value.map(text -> parseSwitch(lower, text)).orElse(switchedOn.contains(lower));
            given.put(lower, isOn ? "on" : "off");
            return;
        }
        value.ifPresentOrElse(text -> given.put(name, text), () -> given.remove(name));
    }

    private static boolean parseSwitch(String name, String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1" -> true;
            case "off", "false", "no", "0" -> false;
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "%s cannot be %s; write on or off",
                            name,
                            TerraneException.quoted(value));
        };
    }

    /// Makes `on` the value and the default of these [#SWITCHES].
    public void switchOn(Set<String> names) {
        switchedOn = names;
        names.forEach(name -> set(name, Optional.empty()));
    }

    /// @param name one of the [#SWITCHES]
    public boolean isOn(String name) {
        return "on".equals(given.get(name));
    }

    public List<OpenCursor> cursors() {
        return cursors;
    }

    public void setCursors(List<OpenCursor> open) {
        cursors = open;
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
        return Optional.ofNullable(initial)
                .or(() -> Optional.ofNullable(UNLISTED.get(name)))
                .map(value -> given.getOrDefault(name, value));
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
