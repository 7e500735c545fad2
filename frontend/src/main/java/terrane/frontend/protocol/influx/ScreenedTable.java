package terrane.frontend.protocol.influx;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.RegionBatch;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;
import terrane.core.table.IntegerRange;
import terrane.core.table.Table;
import terrane.frontend.protocol.influx.RefusedLines.Reason;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Decides which points of a request a table takes. The first accepted point with a new column
/// decides its type; a refused point leaves no trace. Not thread-safe.
final class ScreenedTable {
    /// The metasrv's limit.
    private static final int TABLE_COLUMNS_MAX = 4_096;

    /// More than a batch of one row needs for its header, and for each value besides its text.
    private static final int ROW_BYTES = 128;

    private static final int VALUE_BYTES = 32;

    /// A tag or a field of a point.
    ///
    /// @param bits an integer, the bits of a double, or the length of a text
    record Value(String name, ValueKind kind, long bits) {}

    private final String measurement;
    private final boolean isLogical;
    private final Optional<Reason> unchangeable;
    private final Map<String, Column> columns = new HashMap<>();
    private final Map<String, String> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final List<String> required = new ArrayList<>();

    /// By the accepted points.
    private final Set<String> named = new HashSet<>();

    /// @param table empty if it must be created
    /// @param failure why it could not be created or extended
    ScreenedTable(String measurement, Optional<Table> table, Optional<TerraneException> failure) {
        this.measurement = measurement;
        this.isLogical = table.filter(Table::isLogical).isPresent();
        this.unchangeable = failure.map(e -> new Reason(measurement, e.code(), e.text()));
        if (table.isPresent()) {
            table.get().schema().columns().forEach(this::add);
        } else {
            var type = ColumnType.TIMESTAMP_NANOSECOND;
            add(new Column(1, PointsBinder.TIME_COLUMN, type, Semantic.TIMESTAMP, false));
        }
    }

    private void add(Column column) {
        columns.put(column.name(), column);
        anyCase.put(column.name(), column.name());
        if (!column.nullable() && column.semantic() != Semantic.TIMESTAMP) {
            required.add(column.name());
        }
    }

    /// Takes a point with its new columns, or says why not.
    Optional<Reason> take(List<Value> point) {
        var names = new HashSet<String>();
        var added = new TreeMap<String, Value>(String.CASE_INSENSITIVE_ORDER);
        for (var value : point) {
            if (!names.add(value.name())) {
                return refusal(
                        ErrorCode.TYPE_MISMATCH,
                        "'%s' stands twice in one line; a tag and a field need different names",
                        value.name());
            }
            var column = columns.get(value.name());
            var reason = column == null ? checkNew(value, added) : check(value, column);
            if (reason.isPresent()) {
                return reason;
            }
        }
        var reason = checkColumns(names, added.size()).or(() -> checkSize(point));
        if (reason.isEmpty()) {
            named.addAll(names);
            for (var value : added.values()) {
                add(
                        new Column(
                                1,
                                value.name(),
                                value.kind().type(),
                                value.kind().semantic(),
                                true));
            }
        }
        return reason;
    }

    private Optional<Reason> checkNew(Value value, Map<String, Value> added) {
        var inLine = added.putIfAbsent(value.name(), value);
        var namesake = inLine == null ? anyCase.get(value.name()) : inLine.name();
        if (namesake != null) {
            return refusal(
                    ErrorCode.COLUMN_EXISTS,
                    "'%s' differs from column '%s' in case alone; rename one of them",
                    value.name(),
                    namesake);
        }
        if (value.name().isBlank()) {
            return refusal(ErrorCode.INVALID_ARGUMENT, "a name has only blanks; rename it");
        }
        if (isLogical && value.kind() != ValueKind.TAG) {
            return refusal(
                    ErrorCode.INVALID_ARGUMENT,
                    "table '%s' is a logical one, which gets no more fields; leave out '%s'",
                    measurement,
                    value.name());
        }
        return unchangeable;
    }

    private Optional<Reason> check(Value value, Column column) {
        if (column.semantic() == Semantic.TIMESTAMP) {
            return refusal(
                    ErrorCode.TYPE_MISMATCH,
                    "'%s' is the time of the point and cannot be %s",
                    value.name(),
                    value.kind().words());
        }
        if (!PointsBinder.fits(value.kind(), column)) {
            // Programs and people search for these words of InfluxDB.
            return refusal(
                    ErrorCode.TYPE_MISMATCH,
                    "field type conflict: input %s \"%s\" on measurement \"%s\" is type %s,"
                            + " already exists as type %s",
                    value.kind() == ValueKind.TAG ? "tag" : "field",
                    value.name(),
                    measurement,
                    typeName(value.kind()),
                    typeName(column));
        }
        return isInRange(value, column.type())
                ? Optional.empty()
                : refusal(
                        ErrorCode.TYPE_MISMATCH,
                        "a value is beyond column '%s' of type %s",
                        column.name(),
                        column.type().label());
    }

    private static boolean isInRange(Value value, ColumnType type) {
        return type == value.kind().type()
                || (value.kind() == ValueKind.FLOAT
                        ? !Float.isInfinite((float) Double.longBitsToDouble(value.bits()))
                        : IntegerRange.of(type).contains(value.bits()));
    }

    private static String typeName(ValueKind kind) {
        return switch (kind) {
            case TAG -> "tag";
            case FLOAT -> "float";
            case INTEGER -> "integer";
            case UNSIGNED -> "unsigned";
            case BOOLEAN -> "boolean";
            case TEXT -> "string";
        };
    }

    private static String typeName(Column column) {
        for (var kind : ValueKind.values()) {
            if (PointsBinder.fits(kind, column)) {
                return typeName(kind);
            }
        }
        return column.typeLabel() + (column.semantic() == Semantic.TAG ? " tag" : "");
    }

    private Optional<Reason> checkColumns(Set<String> names, int addedCount) {
        for (var name : required) {
            if (!names.contains(name)) {
                return refusal(
                        ErrorCode.TYPE_MISMATCH,
                        "column '%s' of table '%s' is NOT NULL; give it a value",
                        name,
                        measurement);
            }
        }
        if (addedCount > 0 && columns.size() + addedCount > TABLE_COLUMNS_MAX) {
            return refusal(
                    ErrorCode.INVALID_ARGUMENT,
                    "a table can have at most %d columns; drop some of '%s', or send no new ones",
                    TABLE_COLUMNS_MAX,
                    measurement);
        }
        long more = names.stream().filter(name -> !named.contains(name)).count();
        return named.size() + more <= PointsBuilder.COLUMNS_MAX
                ? Optional.empty()
                : refusal(
                        ErrorCode.TOO_LARGE,
                        "measurement has more than %d tags and fields in one request",
                        PointsBuilder.COLUMNS_MAX);
    }

    private Optional<Reason> checkSize(List<Value> point) {
        long bytes = ROW_BYTES;
        for (var value : point) {
            bytes += VALUE_BYTES + (value.kind().type() == ColumnType.STRING ? value.bits() : 0);
        }
        return bytes <= RegionBatch.ROW_BYTES_MAX
                ? Optional.empty()
                : refusal(
                        ErrorCode.TOO_LARGE,
                        "a row of table '%s' is too large; at most %d bytes are possible",
                        measurement,
                        RegionBatch.ROW_BYTES_MAX);
    }

    private Optional<Reason> refusal(ErrorCode code, String format, Object... arguments) {
        return Optional.of(new Reason(measurement, code, format.formatted(arguments)));
    }
}
