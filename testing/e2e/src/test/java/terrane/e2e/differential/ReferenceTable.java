package terrane.e2e.differential;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// What a table must contain: all rows that a query can see, in one map. Rows map the ids of their
/// columns to values; a column that is not there is null.
final class ReferenceTable {
    enum Merge {
        EVERY_ROW,
        LAST_ROW,
        LAST_NON_NULL
    }

    enum Role {
        TAG,
        TIME,
        FIELD
    }

    /// @param preset the default
    record ReferenceColumn(
            int id,
            String name,
            ReferenceType type,
            Role role,
            boolean isNullable,
            Optional<Object> preset) {
        String sqlName() {
            return '"' + name + '"';
        }

        /// Returns the column as CREATE TABLE and ADD COLUMN define it.
        String definition() {
            return sqlName()
                    + " "
                    + type.sql()
                    + (isNullable ? "" : " NOT NULL")
                    + preset.map(value -> " DEFAULT " + type.literal(value)).orElse("");
        }

        ReferenceColumn as(ReferenceType wider) {
            return new ReferenceColumn(id, name, wider, role, isNullable, preset);
        }

        ReferenceColumn renamed(String to) {
            return new ReferenceColumn(id, to, type, role, isNullable, preset);
        }

        ReferenceColumn presetTo(Optional<Object> value) {
            return new ReferenceColumn(id, name, type, role, isNullable, value);
        }
    }

    private final Merge merge;
    private final List<ReferenceColumn> columns;
    private Map<Object, Map<Integer, Object>> rows = new LinkedHashMap<>();
    private boolean hidesOldRows;

    ReferenceTable(Merge merge, List<ReferenceColumn> columns) {
        this.merge = merge;
        this.columns = new ArrayList<>(columns);
    }

    Merge merge() {
        return merge;
    }

    List<ReferenceColumn> columns() {
        return columns;
    }

    List<ReferenceColumn> columns(Role role) {
        return columns.stream().filter(column -> column.role() == role).toList();
    }

    ReferenceColumn time() {
        return columns(Role.TIME).getFirst();
    }

    Collection<Map<Integer, Object>> rows() {
        return rows.values();
    }

    /// Rows of the same key are merged; every row of a table in append mode has a key of its own.
    private Object key(Map<Integer, Object> row) {
        if (merge == Merge.EVERY_ROW) {
            return new Object();
        }
        var key = new ArrayList<@Nullable Object>();
        for (var column : columns) {
            if (column.role() != Role.FIELD) {
                key.add(row.get(column.id()));
            }
        }
        return key;
    }

    void write(Map<Integer, Object> row) {
        if (hidesOldRows && isOld(row)) {
            return;
        }
        var key = key(row);
        var merged = new HashMap<Integer, Object>();
        if (merge == Merge.LAST_NON_NULL) {
            merged.putAll(rows.getOrDefault(key, Map.of()));
        }
        merged.putAll(row);
        rows.put(key, merged);
    }

    /// Returns whether a `ttl` hides the row.
    private boolean isOld(Map<Integer, Object> row) {
        var time = (BigInteger) row.getOrDefault(time().id(), BigInteger.ZERO);
        return time.longValueExact() / time().type().unitsPerSecond()
                < ReferenceType.EPOCH_SECONDS / 2;
    }

    /// Hides all rows that are old, now and later.
    void hideOldRows() {
        hidesOldRows = true;
        rows.values().removeIf(this::isOld);
    }

    /// @return how many rows there were
    long delete(Predicate<Map<Integer, Object>> condition) {
        long before = rows.size();
        rows.values().removeIf(condition);
        return before - rows.size();
    }

    /// @param place index among the columns
    /// @param fillsRows whether rows that are there get the default
    void add(int place, ReferenceColumn column, boolean fillsRows) {
        columns.add(place, column);
        if (fillsRows) {
            column.preset()
                    .ifPresent(value -> rows.values().forEach(row -> row.put(column.id(), value)));
        }
        var before = rows.values();
        rows = new LinkedHashMap<>();
        before.forEach(row -> rows.put(key(row), row));
    }

    void drop(ReferenceColumn column) {
        columns.remove(column);
        rows.values().forEach(row -> row.remove(column.id()));
    }

    void replace(ReferenceColumn before, ReferenceColumn after) {
        columns.set(columns.indexOf(before), after);
    }

    /// Returns the rows as `SELECT *` does.
    List<List<String>> select(Predicate<Map<Integer, Object>> condition) {
        var result = new ArrayList<List<String>>();
        for (var row : rows.values()) {
            if (condition.test(row)) {
                result.add(columns.stream().map(column -> shown(column, row)).toList());
            }
        }
        return result;
    }

    static String shown(ReferenceColumn column, Map<Integer, Object> row) {
        var value = row.get(column.id());
        return value == null ? Answer.NULL : column.type().shown(value);
    }

    /// An aggregate of a column.
    ///
    /// @param column empty for `count(*)`
    record Aggregate(String function, Optional<ReferenceColumn> column) {
        String sql() {
            return function + "(" + column.map(ReferenceColumn::sqlName).orElse("*") + ")";
        }

        String of(List<Map<Integer, Object>> rows) {
            if (column.isEmpty()) {
                return Answer.number(BigDecimal.valueOf(rows.size()));
            }
            var type = column.get().type();
            var values = new ArrayList<Object>();
            for (var row : rows) {
                Optional.ofNullable(row.get(column.get().id())).ifPresent(values::add);
            }
            if (function.equals("count")) {
                return Answer.number(BigDecimal.valueOf(values.size()));
            }
            if (values.isEmpty()) {
                return Answer.NULL;
            }
            return switch (function) {
                case "min" -> type.shown(values.stream().min(type::compare).orElseThrow());
                case "max" -> type.shown(values.stream().max(type::compare).orElseThrow());
                case "sum" -> sum(type, values);
                case "avg" -> {
                    double sum = values.stream().mapToDouble(v -> ((Number) v).doubleValue()).sum();
                    yield Answer.number(BigDecimal.valueOf(sum / values.size()));
                }
                default -> throw new IllegalArgumentException(function);
            };
        }

        private static String sum(ReferenceType type, List<Object> values) {
            var sum = BigDecimal.ZERO;
            for (var value : values) {
                sum =
                        sum.add(
                                switch (value) {
                                    case BigInteger whole -> new BigDecimal(whole);
                                    case BigDecimal decimal -> decimal;
                                    default -> BigDecimal.valueOf((Double) value);
                                });
            }
            return type.scale() > 0
                    ? "'" + sum.setScale(type.scale()).toPlainString() + "'"
                    : Answer.number(sum);
        }
    }

    /// Returns whether a sum of the values is exact in 64-bit floating point, in any order.
    boolean hasExactSums(ReferenceColumn column) {
        return rows.values().stream()
                .map(row -> row.get(column.id()))
                .filter(value -> value != null)
                .mapToDouble(value -> ((Number) value).doubleValue())
                .allMatch(value -> Math.abs(value) < 1L << 30 && value * 4 == Math.rint(value * 4));
    }
}
