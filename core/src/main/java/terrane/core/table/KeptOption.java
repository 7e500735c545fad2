package terrane.core.table;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Table options that Terrane only keeps and shows: descriptions, and those by which GreptimeDB
/// tunes its storage. No result depends on them.
///
/// @param names a regular expression
/// @param values a regular expression
/// @param expected describes `values` in an error message
public record KeptOption(Pattern names, Pattern values, String expected) {
    /// The beginning of the options that say what the rows of a table are.
    public static final String SEMANTIC = "greptime.semantic.";

    private static final String ANY = "(?s).*";

    /// The first that has a name counts.
    private static final List<KeptOption> ALL =
            List.of(
                    of(
                            "max_row_group_row_count|repartition\\.partition\\.num\\.hint",
                            " *0*[1-9][0-9]{0,8} *",
                            "an integer above 0"),
                    of(
                            "(compaction|memtable|index)\\.[a-z0-9_.]*_(num|count)",
                            "[0-9]{1,18}",
                            "an integer"),
                    of(
                            "auto_flush_interval",
                            "(?=.*[1-9])([0-9]{1,9} ?(ms|[smhd]|(sec|second|min|minute|hour|day)s?)"
                                    + " ?){1,8}",
                            "a time above 0, such as '5m'"),
                    of("preserve_row_sequence", "(?i)true|false", "'true' or 'false'"),
                    of(
                            "greptime\\.semantic\\.signal_type",
                            "metric|log|trace|event|unknown",
                            "'metric', 'log', 'trace', 'event' or 'unknown'"),
                    of(
                            "greptime\\.semantic\\.(source|source_version|pipeline"
                                    + "|(metric|log|trace|entity)\\.[a-z0-9_.]+)",
                            ANY,
                            ""),
                    of(
                            "comment|sst_format|skip_wal|wal_options|write_buffer_size"
                                    + "|table_data_model|former_ttl|primary_key_encoding"
                                    + "|repartition\\.column\\.hint|experimental_[a-z_]+_encoding"
                                    + "|(compaction|memtable|index)\\.[a-z0-9_.]+",
                            ANY,
                            ""));

    private static KeptOption of(String names, String values, String expected) {
        return new KeptOption(Pattern.compile(names), Pattern.compile(values), expected);
    }

    /// @param name in lower case
    public static Optional<KeptOption> named(String name) {
        return ALL.stream().filter(option -> option.names.matcher(name).matches()).findFirst();
    }

    /// Whether a new table takes this option from its database.
    public static boolean isInherited(String name) {
        return name.matches("sst_format|skip_wal|memtable\\..*");
    }

    public boolean canBe(String value) {
        return values.matcher(value).matches();
    }
}
