package terrane.query.sql.conflict;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// `ON CONFLICT`, `ON DUPLICATE KEY UPDATE` or `INSERT IGNORE`.
///
/// @param key the columns that it names as the key, if it does
/// @param updates by column; the other columns keep their stored values
public record ConflictClause(Optional<List<String>> key, Map<String, Update> updates) {
    /// What a column of a stored row becomes.
    public enum Update {
        NEW,
        NEW_UNLESS_NULL,
        STORED
    }

    /// @param named the columns for which the INSERT has values
    /// @param mayBeNull whether some row may have NULL for a named column
    /// @throws TerraneException.Rejected unless a plain INSERT does the same
    public void check(Table table, List<Column> named, Predicate<Column> mayBeNull) {
        var schema = table.schema();
        for (var name : updates.keySet()) {
            if (schema.column(name).isEmpty()) {
                throw TerraneException.rejected(
                        ErrorCode.COLUMN_NOT_FOUND,
                        "table '%s' has no column '%s'",
                        table.name().table(),
                        name);
            }
        }
        key.ifPresent(names -> checkKey(table, names));
        if (schema.mergeMode() == MergeMode.APPEND) {
            return; // no row conflicts with another one
        }
        var fields =
                schema.columns().stream()
                        .filter(column -> column.semantic() == Column.Semantic.FIELD)
                        .toList();
        boolean isMerged = schema.mergeMode() == MergeMode.LAST_NON_NULL;
        for (var field : fields) {
            boolean isNull = !named.contains(field) && field.defaultValue().isEmpty();
            boolean isNeverNull =
                    !field.nullable() || (named.contains(field) && !mayBeNull.test(field));
            boolean isSame =
                    switch (updates.getOrDefault(field.name(), Update.STORED)) {
                        case NEW -> !isMerged || isNeverNull;
                        case NEW_UNLESS_NULL -> isMerged || isNeverNull;
                        case STORED -> isMerged && isNull;
                    };
            if (!isSame) {
                throw differs(table, field, isMerged);
            }
        }
    }

    private static void checkKey(Table table, List<String> names) {
        if (table.schema().mergeMode() == MergeMode.APPEND) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "table '%s' is in append mode, where rows have no key and all are kept; leave"
                            + " ON CONFLICT out",
                    table.name().table());
        }
        var key =
                table.schema().columns().stream()
                        .filter(column -> column.semantic() != Column.Semantic.FIELD)
                        .map(Column::name)
                        .toList();
        if (!Set.copyOf(names).equals(Set.copyOf(key))) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "the key of a row is its tags and its time; write ON CONFLICT (%s)",
                    key.stream().map(Quoting::name).collect(Collectors.joining(", ")));
        }
    }

    private TerraneException differs(Table table, Column field, boolean isMerged) {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "%s, because INSERT into table '%s' replaces %s of a row with the same key; leave"
                        + " the clause out for that, or %s",
                updates.values().stream().allMatch(update -> update == Update.STORED)
                        ? "stored rows cannot be kept"
                        : "column '%s' cannot be updated so".formatted(field.name()),
                table.name().table(),
                isMerged ? "the fields, except by NULL," : "all fields",
                isMerged
                        ? "set each inserted field to coalesce(its new value, its stored value)"
                        : "set every field to its new value. A table with merge_mode ="
                                + " 'last_non_null' keeps the fields that an INSERT leaves out");
    }
}
