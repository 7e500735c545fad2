package terrane.query.propose;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.query.sql.parse.CreateTablePrinter;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// What the user has said about a new table. Columns are named as in the file or as in the table.
///
/// @param types in SQL, by the name of their column
public record TableWishes(
        Optional<String> time,
        Optional<List<String>> tags,
        Map<String, String> types,
        boolean keepsLast) {
    public static final TableWishes NONE =
            new TableWishes(Optional.empty(), Optional.empty(), Map.of(), false);

    /// The name that a column of a file gets: in lower case, and with `_` for blanks.
    public static String columnName(String inFile) {
        return inFile.strip().toLowerCase(Locale.ROOT).replaceAll("[\\s\\p{Z}]+", "_");
    }

    /// Returns the table's name for a column of `--columns`.
    public static String inTable(String given, TableSchema schema) {
        var proposed = columnName(given);
        return schema.column(given).isEmpty() && schema.column(proposed).isPresent()
                ? proposed
                : given;
    }

    /// Splits a list such as that of `--tags`.
    public static List<String> listed(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s*,\\s*", -1));
    }

    /// The type that `--type` gives a column, as a column that has it.
    Optional<Column> type(String column) {
        return types.entrySet().stream()
                .filter(given -> columnName(given.getKey()).equals(columnName(column)))
                .map(given -> parseType(given.getValue()))
                .findFirst();
    }

    private static Column parseType(String type) {
        try {
            if (type.matches("[\\w ]+(\\([\\d, ]+\\))?")
                    && StatementParser.parse(
                                            "CREATE TABLE t (c %s, ts TIMESTAMP TIME INDEX)"
                                                    .formatted(type))
                                    .getFirst()
                            instanceof Statement.CreateTable table) {
                return table.schema().column("c").orElseThrow();
            }
        } catch (TerraneException.Rejected e) {
            throw notAType(type, e);
        }
        throw notAType(type, new IllegalArgumentException(type));
    }

    private static TerraneException notAType(String type, Exception cause) {
        return new TerraneException.Rejected(
                ErrorCode.INVALID_ARGUMENT,
                ("--type needs a type such as STRING, BIGINT, DOUBLE, DECIMAL(10,2), BOOLEAN, DATE,"
                                + " TIMESTAMP(3) or JSON, not %s")
                        .formatted(TerraneException.quoted(type)),
                cause);
    }

    static String sql(Column typed) {
        return typed.attributes().containsKey(Column.VECTOR)
                ? typed.typeLabel().toUpperCase(Locale.ROOT)
                : CreateTablePrinter.type(typed.type());
    }

    /// A repeated command finds its table, and has the same flags. Others would be ignored.
    public void checkExisting(String table, TableSchema schema) {
        var index = schema.timeIndex().name();
        if (time.isPresent() && !columnName(time.get()).equals(columnName(index))) {
            throw exists(table, "--time", "the time index " + index);
        }
        var own = schema.tags().stream().map(Column::name).toList();
        if (tags.isPresent() && !names(tags.get()).equals(names(own))) {
            throw exists(table, "--tags", "the tags " + own);
        }
        if (keepsLast && schema.mergeMode() == MergeMode.APPEND) {
            throw exists(table, "--keep-last", "append mode");
        }
        for (var name : types.keySet()) {
            var wanted = sql(type(name).orElseThrow());
            if (schema.columns().stream()
                    .filter(column -> columnName(column.name()).equals(columnName(name)))
                    .noneMatch(column -> sql(column).equals(wanted))) {
                throw exists(table, "--type", "no column %s of type %s".formatted(name, wanted));
            }
        }
    }

    private static Set<String> names(List<String> given) {
        return given.stream().map(TableWishes::columnName).collect(Collectors.toSet());
    }

    private static TerraneException exists(String table, String flag, String what) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s is for a new table, and %s exists with %s; leave it out, or name another table"
                        + " with --table. --columns renames the columns of a file",
                flag,
                table,
                what);
    }
}
