package terrane.frontend.write.log;

import org.jspecify.annotations.Nullable;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.parse.ColumnAttributes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One row for a table that may not exist yet, or may lack some of its columns.
public final class LogRow {
    /// The name of the time index, where nothing gives it another one.
    public static final String TIME = "greptime_timestamp";

    /// @param column as it is created if the table lacks it; its id means nothing
    /// @param value a text, number, boolean, [Instant], list or map
    record Cell(Column column, Object value) {}

    private final String table;
    private final List<Cell> cells = new ArrayList<>();

    public LogRow(String table) {
        this.table = table;
    }

    public static Column field(String name, ColumnType type) {
        return new Column(1, name, type, Column.Semantic.FIELD, true);
    }

    public static Column tag(String name) {
        return new Column(1, name, ColumnType.STRING, Column.Semantic.TAG, true);
    }

    public static Column time(String name, ColumnType type) {
        return new Column(1, name, type, Column.Semantic.TIMESTAMP, false);
    }

    /// @param index see [ColumnAttributes#ofIndex]
    public static Column indexed(Column column, String index) {
        return new Column(
                1,
                column.name(),
                column.type(),
                column.semantic(),
                column.nullable(),
                Optional.empty(),
                Optional.empty(),
                ColumnAttributes.ofIndex(index));
    }

    /// A null makes the table have the column, and nothing more.
    public LogRow add(Column column, @Nullable Object value) {
        cells.add(new Cell(column, value == null ? LogValues.NULL : value));
        return this;
    }

    /// Adds a field whose type follows from its value.
    public LogRow add(String name, Object value) {
        return add(field(name, LogValues.typeOf(value)), value);
    }

    public String table() {
        return table;
    }

    List<Cell> cells() {
        return cells;
    }
}
