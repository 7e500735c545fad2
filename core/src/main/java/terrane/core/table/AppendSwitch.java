package terrane.core.table;

import terrane.core.FormatLevel;

/// What the roles agree on while a table that merges its rows changes to append mode (decision
/// 0065). In append mode no reader merges versions or applies deletes, so the files must have none
/// left before the mode changes.
public final class AppendSwitch {
    /// The option of a table that is being prepared, with an id of the attempt. The leaders of its
    /// regions refuse deletes, and merge all overlapping files when they are told to compact.
    public static final String PREPARING = "append_mode.preparing";

    /// Setting this to the value of [#PREPARING] changes the mode. It is never stored.
    public static final String PREPARED = "append_mode.prepared";

    private static final String MARK = "+append";

    /// What a datanode tells the metasrv as its version. Older ones ignore [#PREPARING].
    public static final String DATANODE_VERSION =
            FormatLevel.PROGRAM_VERSION.replace("+format.", MARK + "+format.");

    private AppendSwitch() {}

    public static boolean isPreparing(TableSchema schema) {
        return schema.options().containsKey(PREPARING);
    }

    /// Whether a datanode of this version obeys [#PREPARING].
    public static boolean isKnownTo(String version) {
        return version.contains(MARK);
    }
}
