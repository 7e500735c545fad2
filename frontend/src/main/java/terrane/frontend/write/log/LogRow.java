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
    record Cell(Column column, Object value, Origin origin) {}

    /// Where the type of a cell comes from.
    enum Origin {
        /// A protocol or a pipeline has chosen it.
        DECLARED,
        /// It follows from the value.
        INFERRED,
        /// It follows from the value, and so did the type of the column in every table.
        ATTRIBUTE
    }

    /// What tells a row that is sent again from an equal one that is new.
    ///
    /// @param isUnique whether equal rows with this id are one also within a request
    record Identity(String id, boolean isUnique) {}

    private final String table;
    private final List<Cell> cells = new ArrayList<>();
    private Optional<Identity> identity = Optional.empty();
    private String timeField = "";
    private Optional<String> timeFault = Optional.empty();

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
        cells.add(new Cell(column, value == null ? LogValues.NULL : value, Origin.DECLARED));
        return this;
    }

    /// Adds a field whose type follows from its value.
    public LogRow add(String name, Object value) {
        cells.add(new Cell(field(name, LogValues.typeOf(value)), value, Origin.INFERRED));
        return this;
    }

    /// As [#add(String, Object)], but the value gets a [SiblingColumn] in any table that needs one.
    public LogRow addAttribute(String name, Object value) {
        cells.add(new Cell(field(name, LogValues.typeOf(value)), value, Origin.ATTRIBUTE));
        return this;
    }

    /// Says that a row with this id and the same values is the same row, whenever it comes.
    public LogRow identify(String id) {
        identity = Optional.of(new Identity(id, true));
        return this;
    }

    /// As [#identify], but equal rows of one request are all stored.
    public LogRow identifyAcrossRequests(String id) {
        identity = Optional.of(new Identity(id, false));
        return this;
    }

    /// Says that the row's time was read from this field. A time index of that name gets the time,
    /// not the field's value.
    public LogRow timeFrom(String field) {
        timeField = field;
        return this;
    }

    /// Says why the row's time must not be used. The row is refused unless one of its fields is
    /// named like the time index.
    public LogRow distrustTime(String reason) {
        timeFault = Optional.of(reason);
        return this;
    }

    Optional<Identity> identity() {
        return identity;
    }

    String timeField() {
        return timeField;
    }

    Optional<String> timeFault() {
        return timeFault;
    }

    public String table() {
        return table;
    }

    List<Cell> cells() {
        return cells;
    }
}
