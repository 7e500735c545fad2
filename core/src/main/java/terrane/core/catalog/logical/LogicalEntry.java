package terrane.core.catalog.logical;

import org.jspecify.annotations.Nullable;

import terrane.core.TableId;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.table.TableName;

import java.util.HexFormat;
import java.util.List;

/// A logical table in little memory.
///
/// @param idPrefix the digits of a data id that consists of them and the table's name
/// @param otherId any other data id, such as that of a table that was renamed
/// @param changedAt the catalog's version
public record LogicalEntry(
        Group group, String table, int idPrefix, @Nullable String otherId, long changedAt) {
    private static final int PREFIX_CHARS = 8;

    /// What a string takes besides its characters, with the reference to it.
    private static final int STRING_BYTES = 48;

    /// What many logical tables have in common.
    public record Group(String catalog, String schema, TableId physical, List<String> labels) {
        long sizeBytes() {
            long bytes = 256L + catalog.length() + schema.length();
            for (var label : labels) {
                bytes += STRING_BYTES + label.length();
            }
            return bytes;
        }
    }

    public static LogicalEntry of(LogicalTable table, long changedAt) {
        var name = table.name();
        var group = new Group(name.catalog(), name.schema(), table.physical(), table.labels());
        var id = table.dataId();
        boolean hasDigits =
                id.length() > PREFIX_CHARS
                        && id.chars().limit(PREFIX_CHARS).allMatch(HexFormat::isHexDigit);
        int prefix = hasDigits ? HexFormat.fromHexDigits(id, 0, PREFIX_CHARS) : 0;
        return id.equals(dataId(prefix, name.table()))
                ? new LogicalEntry(group, name.table(), prefix, null, changedAt)
                : new LogicalEntry(group, name.table(), 0, id, changedAt);
    }

    private static String dataId(int prefix, String table) {
        return HexFormat.of().toHexDigits(prefix) + ":" + table;
    }

    public TableName name() {
        return new TableName(group.catalog, group.schema, table);
    }

    public LogicalTable toTable() {
        return new LogicalTable(
                name(),
                group.physical,
                otherId == null ? dataId(idPrefix, table) : otherId,
                group.labels);
    }

    /// As [TableName#compareTo].
    int compareTo(TableName name) {
        int byCatalog = group.catalog.compareTo(name.catalog());
        int bySchema = byCatalog != 0 ? byCatalog : group.schema.compareTo(name.schema());
        return bySchema != 0 ? bySchema : table.compareTo(name.table());
    }

    /// About what it takes in memory, without its group.
    long sizeBytes() {
        return 40L
                + STRING_BYTES
                + table.length()
                + (otherId == null ? 0 : STRING_BYTES + otherId.length());
    }
}
