package terrane.frontend.write.log;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.core.table.TableSchema;
import terrane.frontend.write.TableRows;
import terrane.query.value.InsertRows;
import terrane.query.value.TypedValue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Converts the rows of one table to the types of its columns, and decides which columns it must
/// get. Changes nothing.
public final class LogBatch {
    /// Of one request. A table may have four times as many.
    private static final int COLUMNS_MAX = 1_024;

    /// Each row takes memory for every column, also for those that only other rows have.
    private static final long CELLS_MAX = HeapLimit.of(1L << 30, 8) / 16;

    private static final int NAME_CHARS_MAX = 255;
    private static final TypedValue NULL = new TypedValue.Null();

    private final Optional<TableSchema> schema;

    /// The time index comes first.
    private final List<Column> columns = new ArrayList<>();

    /// The place of a column by each spelling of its name. DuckDB ignores case in names.
    private final Map<String, Integer> places = new HashMap<>();

    private final List<TypedValue[]> rows = new ArrayList<>();
    private final Map<LogRow, String> refused = new LinkedHashMap<>();

    /// @param schema empty if the table does not exist
    /// @param given each with a time
    public LogBatch(Optional<TableSchema> schema, List<LogRow> given) {
        this.schema = schema;
        var time = schema.map(TableSchema::timeIndex).orElseGet(() -> timeOf(given.getFirst()));
        columns.add(time);
        places.put(time.name().toLowerCase(Locale.ROOT), 0);
        for (var row : given) {
            row.cells().stream()
                    .filter(cell -> !isTime(cell) && isName(cell.column().name()))
                    .forEach(cell -> plan(cell.column()));
        }
        if ((long) given.size() * columns.size() > CELLS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a request has too many rows for so many columns; send fewer: rows=%d"
                            + " columns=%d",
                    given.size(),
                    columns.size());
        }
        for (var row : given) {
            try {
                rows.add(convert(row));
            } catch (TerraneException.Rejected e) {
                refused.put(row, e.text());
            }
        }
    }

    private static boolean isTime(LogRow.Cell cell) {
        return cell.column().semantic() == Column.Semantic.TIMESTAMP;
    }

    private static Column timeOf(LogRow row) {
        return row.cells().stream().filter(LogBatch::isTime).findFirst().orElseThrow().column();
    }

    private static boolean isName(String name) {
        return !name.isBlank() && name.length() <= NAME_CHARS_MAX && name.indexOf(0) < 0;
    }

    private void plan(Column wanted) {
        var place = places.get(wanted.name());
        if (place == null) {
            place =
                    places.computeIfAbsent(
                            wanted.name().toLowerCase(Locale.ROOT), _ -> add(wanted));
            places.put(wanted.name(), place);
        }
        var planned = columns.get(place);
        if (place > 0
                && !planned.type().equals(wanted.type())
                && existing(planned.name()).isEmpty()) {
            boolean areNumbers = isNumber(planned) && isNumber(wanted);
            var common = areNumbers ? ColumnType.FLOAT64 : ColumnType.STRING;
            columns.set(place, new Column(1, planned.name(), common, planned.semantic(), true));
        }
    }

    private static boolean isNumber(Column column) {
        return column.type().equals(ColumnType.INT64) || column.type().equals(ColumnType.FLOAT64);
    }

    private int add(Column wanted) {
        if (columns.size() == COLUMNS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a request has too many different fields; keep some of them in JSON: max=%d",
                    COLUMNS_MAX);
        }
        columns.add(existing(wanted.name()).orElse(wanted));
        return columns.size() - 1;
    }

    private Optional<Column> existing(String name) {
        return schema.flatMap(known -> known.column(name).or(() -> known.namesake(name)));
    }

    /// The row's time goes to the time index, whatever its name; a field of that name wins.
    private TypedValue[] convert(LogRow row) {
        var values = new TypedValue[columns.size()];
        Object time = LogValues.NULL;
        for (var cell : row.cells()) {
            if (isTime(cell)) {
                time = cell.value();
                continue;
            }
            var name = cell.column().name();
            var place = places.get(name);
            if (place == null || values[place] != null) {
                throw LogValues.invalid(
                        place == null
                                ? "the name of a field has 1 to 255 characters: name=%s"
                                : "a row has a field twice, perhaps in another case: name=%s",
                        TerraneException.quoted(name));
            }
            values[place] = convert(cell.value(), columns.get(place));
        }
        values[0] = values[0] == null ? convert(time, columns.getFirst()) : values[0];
        for (int i = 0; i < values.length; i++) {
            values[i] = values[i] == null ? NULL : values[i];
            if (values[i] instanceof TypedValue.Null && !columns.get(i).nullable()) {
                throw LogValues.invalid("column '%s' needs a value", columns.get(i).name());
            }
        }
        return values;
    }

    private static TypedValue convert(Object value, Column column) {
        try {
            return LogValues.convert(value, column);
        } catch (TerraneException.Rejected e) {
            throw TerraneException.rejected(e.code(), "column '%s': %s", column.name(), e.text());
        }
    }

    /// The rows that are left out, each with the reason.
    public Map<LogRow, String> refused() {
        return refused;
    }

    public List<TypedValue[]> rows() {
        return rows;
    }

    /// Those that the rows have, numbered as in a new table.
    public List<Column> columns() {
        var numbered = new ArrayList<Column>();
        for (var column : columns) {
            numbered.add(
                    new Column(
                            numbered.size() + 1,
                            column.name(),
                            column.type(),
                            column.semantic(),
                            column.nullable(),
                            Optional.empty(),
                            Optional.empty(),
                            column.attributes()));
        }
        return numbered;
    }

    /// @param table has all of [#columns]
    TableRows bind(Table table, Instant now) {
        var names = columns.stream().map(Column::name).toList();
        var bound = InsertRows.columns(table.name(), names, names.size(), table.schema());
        return new TableRows(
                table,
                InsertRows.batches(
                        table.schema(),
                        bound,
                        rows.size(),
                        now,
                        (index, from, to) ->
                                InsertRows.column(
                                        bound.get(index), row -> rows.get(row)[index], from, to)));
    }
}
