package terrane.frontend.write.log;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.RegionBatch;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.query.value.TypedValue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Converts the rows of one table to the types of its columns, and decides which columns it must
/// get. A row that does not fit is left out, and adds no column. Changes nothing.
public final class LogBatch {
    /// Of one row, so that a single one cannot fill a table.
    private static final int FIELDS_MAX = 1_024;

    /// The metasrv's limit for a table.
    private static final int COLUMNS_MAX = 4_096;

    /// At least what a value takes in a record besides its text.
    private static final int CELL_BYTES = 32;

    private static final int NAME_CHARS_MAX = 255;
    private static final TypedValue NULL = new TypedValue.Null();

    /// A converted row, which takes memory only for the values that it has.
    ///
    /// @param places of its values in [#columns]
    record Converted(LogRow given, List<Integer> places, List<TypedValue> values, long sizeBytes) {}

    /// A column that the table has, or that rows ask for.
    private static final class Slot {
        Column column;

        /// Null if the table has the column.
        final @Nullable InferredType wanted;

        final boolean isInferred;

        /// In [#used]; negative until an accepted row has the column.
        int place = -1;

        /// The last row that has given it a value.
        @Nullable LogRow lastRow;

        /// The rows of a resource or a stream have the very same values, and share what these
        /// become.
        @Nullable Object lastValue;

        TypedValue lastTyped = NULL;

        Slot(Column column, @Nullable InferredType wanted, boolean isInferred) {
            this.column = column;
            this.wanted = wanted;
            this.isInferred = isInferred;
        }
    }

    private final Optional<TableSchema> schema;
    private final Optional<TerraneException> closed;
    private final Map<String, Column> existing = new HashMap<>();

    /// The columns of the table that need a value in each row, but for the time index.
    private final List<Column> required;

    /// By each spelling of their names, and by the folded one. DuckDB ignores case in names.
    private final Map<String, Slot> slots = new HashMap<>();

    /// The time index comes first.
    private final List<Slot> used = new ArrayList<>();

    private final List<Converted> rows = new ArrayList<>();
    private final Map<LogRow, TerraneException> refused = new LinkedHashMap<>();
    private int columnCount;

    /// @param schema empty if the table does not exist
    /// @param given each with a time
    public LogBatch(Optional<TableSchema> schema, List<LogRow> given) {
        this(schema, given, Optional.empty());
    }

    /// @param closed why the table takes no new columns, if it does not
    LogBatch(Optional<TableSchema> schema, List<LogRow> given, Optional<TerraneException> closed) {
        this.schema = schema;
        this.closed = closed;
        var columns = schema.map(TableSchema::columns).orElse(List.of());
        columns.forEach(column -> existing.put(folded(column.name()), column));
        required =
                columns.stream()
                        .filter(column -> !column.nullable() && column.defaultValue().isEmpty())
                        .filter(column -> !isTime(column))
                        .toList();
        convertAll(given);
        if (!refused.isEmpty() && !rows.isEmpty() && columnCount > columns.size()) {
            // The refused rows have had a say in the types of the new columns.
            convertAll(rows.stream().map(Converted::given).toList());
        }
    }

    private void convertAll(List<LogRow> given) {
        slots.clear();
        used.clear();
        rows.clear();
        var time = schema.map(TableSchema::timeIndex).orElseGet(() -> timeOf(given.getFirst()));
        var first = new Slot(time, null, false);
        slots.put(folded(time.name()), first);
        use(first);
        columnCount = Math.max(1, existing.size());
        given.stream().filter(row -> row.cells().size() <= FIELDS_MAX).forEach(this::plan);
        slots.values().forEach(LogBatch::chooseType);
        for (var row : given) {
            try {
                rows.add(convert(row));
            } catch (TerraneException.Rejected e) {
                refused.put(row, e);
            }
        }
    }

    private static boolean isTime(Column column) {
        return column.semantic() == Column.Semantic.TIMESTAMP;
    }

    private static Column timeOf(LogRow row) {
        return row.cells().stream()
                .map(LogRow.Cell::column)
                .filter(LogBatch::isTime)
                .findFirst()
                .orElseThrow();
    }

    static boolean isName(String name) {
        return !name.isBlank() && name.length() <= NAME_CHARS_MAX && name.indexOf(0) < 0;
    }

    /// Equal for names that [String#equalsIgnoreCase] calls equal.
    private static String folded(String name) {
        var folded = new StringBuilder(name.length());
        name.codePoints()
                .forEach(c ->
                        folded.appendCodePoint(Character.toLowerCase(Character.toUpperCase(c))));
        return folded.toString();
    }

    private void plan(LogRow row) {
        for (var cell : row.cells()) {
            if (!isTime(cell.column()) && isName(cell.column().name())) {
                var wanted = slot(cell.column(), cell.origin() != LogRow.Origin.DECLARED).wanted;
                if (wanted != null) {
                    wanted.add(cell);
                }
            }
        }
    }

    private Slot slot(Column wanted, boolean isInferred) {
        var slot = slots.get(wanted.name());
        if (slot != null) {
            return slot;
        }
        if (!isName(wanted.name())) {
            throw LogValues.invalid(
                    "the name of a field has 1 to 255 characters: name=%s",
                    TerraneException.quoted(wanted.name()));
        }
        slot =
                slots.computeIfAbsent(
                        folded(wanted.name()),
                        name -> {
                            var known = existing.get(name);
                            return known == null
                                    ? new Slot(wanted, new InferredType(wanted.type()), isInferred)
                                    : new Slot(
                                            known,
                                            null,
                                            SiblingColumn.isInferred(known, schema.orElseThrow()));
                        });
        slots.put(wanted.name(), slot);
        return slot;
    }

    private static void chooseType(Slot slot) {
        var column = slot.column;
        if (slot.wanted != null && !slot.wanted.type().equals(column.type())) {
            slot.column = new Column(1, column.name(), slot.wanted.type(), column.semantic(), true);
        }
    }

    private void use(Slot slot) {
        if (slot.place < 0) {
            slot.place = used.size();
            used.add(slot);
            columnCount += slot.wanted == null ? 0 : 1;
        }
    }

    /// The values of one row while it is converted.
    private record Draft(LogRow row, List<Slot> slots, List<TypedValue> values) {
        @SuppressWarnings("ReferenceEquality") // equal rows are different rows
        boolean has(Slot slot) {
            return slot.lastRow == row;
        }

        void add(Slot slot, TypedValue value) {
            if (has(slot)) {
                throw LogValues.invalid(
                        "a row has a field twice, perhaps in another case: name=%s",
                        TerraneException.quoted(slot.column.name()));
            }
            if (value instanceof TypedValue.Null && !slot.column.nullable()) {
                throw needsValue(slot.column);
            }
            slot.lastRow = row;
            slots.add(slot);
            values.add(value);
        }
    }

    private static TerraneException.Rejected needsValue(Column column) {
        return LogValues.invalid("column '%s' needs a value", column.name());
    }

    /// The row's time goes to the time index, whatever its name; a field of that name wins.
    private Converted convert(LogRow row) {
        int count = row.cells().size();
        if (count > FIELDS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a row has too many fields; keep some of them in JSON text: max=%d",
                    FIELDS_MAX);
        }
        var draft = new Draft(row, new ArrayList<>(count), new ArrayList<>(count));
        var index = used.getFirst();
        Object time = LogValues.NULL;
        for (var cell : row.cells()) {
            if (isTime(cell.column())) {
                time = cell.value();
                continue;
            }
            var slot = slot(cell.column(), false);
            if (slot.place != 0 || !cell.column().name().equals(row.timeField())) {
                add(draft, slot, cell);
            }
        }
        if (!draft.has(index)) {
            if (row.timeFault().isPresent()) {
                throw LogValues.invalid("%s", row.timeFault().get());
            }
            draft.add(index, convert(time, index.column));
        }
        return accept(draft);
    }

    @SuppressWarnings("ReferenceEquality") // to compare maps would take as long as to convert them
    private void add(Draft draft, Slot slot, LogRow.Cell cell) {
        var value = cell.value();
        boolean mayDiffer =
                slot.column.semantic() == Column.Semantic.FIELD
                        && (cell.origin() == LogRow.Origin.ATTRIBUTE
                                || (cell.origin() == LogRow.Origin.INFERRED && slot.isInferred));
        // Only a DOUBLE may take a value as declared that it does not take unchanged.
        if (value == slot.lastValue && !slot.column.type().equals(ColumnType.FLOAT64)) {
            draft.add(slot, slot.lastTyped);
            return;
        }
        var typed = mayDiffer ? unchanged(value, slot.column) : convert(value, slot.column);
        if (typed != null) {
            slot.lastValue = value;
            slot.lastTyped = typed;
            draft.add(slot, typed);
            return;
        }
        var sibling = slot(SiblingColumn.of(value).beside(slot.column), true);
        draft.add(slot, NULL);
        draft.add(sibling, convert(value, sibling.column));
    }

    /// @return null if the column cannot hold the value as it is
    private static @Nullable TypedValue unchanged(Object value, Column column) {
        if (column.type().equals(ColumnType.FLOAT64) && LogValues.isRoundedAsDouble(value)) {
            return null;
        }
        try {
            return LogValues.convert(value, column);
        } catch (TerraneException.Rejected _) {
            return null;
        }
    }

    private static TypedValue convert(Object value, Column column) {
        try {
            return LogValues.convert(value, column);
        } catch (TerraneException.Rejected e) {
            throw TerraneException.rejected(e.code(), "column '%s': %s", column.name(), e.text());
        }
    }

    /// Checks the row as a whole, and takes its new columns.
    private Converted accept(Draft draft) {
        for (var column : required) {
            if (!draft.has(slot(column, false))) {
                throw needsValue(column);
            }
        }
        long bytes = 0;
        for (var value : draft.values()) {
            bytes +=
                    CELL_BYTES + (value instanceof TypedValue.Bytes(byte[] text) ? text.length : 0);
        }
        if (bytes > RegionBatch.ROW_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a row is too large; shorten or split its texts: max_bytes=%d",
                    RegionBatch.ROW_BYTES_MAX);
        }
        checkRoom(draft);
        var places = new ArrayList<Integer>(draft.slots().size());
        for (var slot : draft.slots()) {
            use(slot);
            places.add(slot.place);
        }
        boolean isAsBefore = !rows.isEmpty() && rows.getLast().places().equals(places);
        return new Converted(
                draft.row(), isAsBefore ? rows.getLast().places() : places, draft.values(), bytes);
    }

    private void checkRoom(Draft draft) {
        int count = columnCount;
        for (var slot : draft.slots()) {
            if (slot.place >= 0 || slot.wanted == null) {
                continue;
            }
            if (closed.isPresent()) {
                throw TerraneException.rejected(
                        closed.get().code(),
                        "column '%s' cannot be added: %s",
                        slot.column.name(),
                        closed.get().text());
            }
            if (++count > COLUMNS_MAX) {
                throw TerraneException.rejected(
                        ErrorCode.TOO_LARGE,
                        "the table has no room for column '%s'; drop columns, or keep rare fields"
                                + " in JSON text: max=%d",
                        slot.column.name(),
                        COLUMNS_MAX);
            }
        }
    }

    /// The rows that are left out, each with the reason.
    public Map<LogRow, TerraneException> refused() {
        return refused;
    }

    List<Converted> converted() {
        return rows;
    }

    /// With a value for each of [#columns].
    public List<TypedValue[]> rows() {
        var all = new ArrayList<TypedValue[]>();
        for (var row : rows) {
            var values = new TypedValue[used.size()];
            Arrays.fill(values, NULL);
            for (int i = 0; i < row.places().size(); i++) {
                values[row.places().get(i)] = row.values().get(i);
            }
            all.add(values);
        }
        return all;
    }

    /// Those that the rows have, numbered as in a new table.
    public List<Column> columns() {
        var numbered = new ArrayList<Column>();
        for (var slot : used) {
            var column =
                    slot.wanted != null && slot.isInferred
                            ? SiblingColumn.markInferred(slot.column)
                            : slot.column;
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
}
