package terrane.metasrv.frontend;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionChecker;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.wire.message.FrontendRequest.CreateTable;

import java.util.HashSet;

/// Checks the schema of a new table, and the columns that are added to a table.
final class SchemaRules {
    /// As many as the widest tables have that metrics collectors create.
    static final int COLUMNS_MAX = 4_096;

    private static final int NAME_CHARS_MAX = 255;

    private SchemaRules() {}

    /// @throws TerraneException.Rejected if a name, a column or the partition rule is invalid
    static void check(CreateTable request) {
        var name = request.name();
        checkName("catalog", name.catalog());
        checkName("schema", name.schema());
        checkName("table", name.table());
        checkColumns(request.schema());
        PartitionChecker.validate(request.partitions(), request.schema());
    }

    static void checkName(String what, String name) {
        if (name.isBlank() || name.length() > NAME_CHARS_MAX) {
            throw rejected(
                    "%s name must have 1 to %d characters: '%s'", what, NAME_CHARS_MAX, name);
        }
    }

    private static void checkColumns(TableSchema schema) {
        if (schema.columns().size() > COLUMNS_MAX) {
            throw rejected(
                    "a table can have at most %d columns, not %d",
                    COLUMNS_MAX, schema.columns().size());
        }
        if (schema.version() != 1) {
            throw rejected(
                    "the schema of a new table must have version 1, not %d", schema.version());
        }
        var names = new HashSet<String>();
        var ids = new HashSet<Integer>();
        for (var column : schema.columns()) {
            checkName("column", column.name());
            if (!names.add(column.name())) {
                throw rejected("column '%s' is named twice", column.name());
            }
            requireDistinctName(schema, column.name());
            checkTag(column);
            if (!ids.add(column.id())) {
                throw rejected("two columns have the id %d", column.id());
            }
        }
        checkTimeIndex(schema);
    }

    /// A file is sorted by the bytes of its tags, which must be in the order of the values.
    private static void checkTag(Column column) {
        var type = column.type();
        if (column.semantic() == Column.Semantic.TAG
                && (type == ColumnType.JSON || type.isWideDecimal())) {
            throw rejected(
                    "column '%s' of type %s cannot be in the primary key; choose a string, a"
                            + " number or a DECIMAL of up to 18 digits",
                    column.name(), type.label());
        }
    }

    private static void checkTimeIndex(TableSchema schema) {
        var indexes =
                schema.columns().stream()
                        .filter(column -> column.semantic() == Column.Semantic.TIMESTAMP)
                        .toList();
        if (indexes.size() != 1) {
            throw rejected(
                    "a table must have exactly one time index, not %d (example: ts TIMESTAMP(3)"
                            + " TIME INDEX)",
                    indexes.size());
        }
        var index = indexes.getFirst();
        if (!index.type().isTimestamp() || index.nullable()) {
            throw rejected("time index '%s' must be a TIMESTAMP that is NOT NULL", index.name());
        }
    }

    /// @param schema without the column, which has no id yet
    /// @throws TerraneException.Rejected if the table cannot have the column
    static void checkNewColumn(TableSchema schema, Column column) {
        checkColumnName(schema, column.name());
        if (column.semantic() == Column.Semantic.TIMESTAMP) {
            throw rejected(
                    "a table has only one time index; add column '%s' without TIME INDEX",
                    column.name());
        }
        checkTag(column);
    }

    /// @param schema has the other columns
    static void checkColumnName(TableSchema schema, String name) {
        checkName("column", name);
        requireDistinctName(schema, name);
    }

    private static void requireDistinctName(TableSchema schema, String name) {
        var namesake = schema.namesake(name);
        if (namesake.isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.COLUMN_EXISTS,
                    "column '%s' differs from column '%s' in case alone; choose another name",
                    name,
                    namesake.get().name());
        }
    }

    private static TerraneException.Rejected rejected(String format, Object... args) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, args);
    }
}
