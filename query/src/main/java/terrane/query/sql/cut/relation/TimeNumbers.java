package terrane.query.sql.cut.relation;

import terrane.core.table.Column;
import terrane.query.plan.TimeValue;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

/// The numbers by which DuckDB tells the times of a joined relation: see [TimeValue].
public final class TimeNumbers {
    private TimeNumbers() {}

    /// Whether DuckDB compares values of a type with a time index without rounding.
    public static boolean isExact(Column time, SqlType type) {
        boolean hasNanos = type.hasNanos() || SqlType.of(time.type()).hasNanos();
        return type.equals(SqlType.DATE) || (type.isTimestamp() && !(type.hasZone() && hasNanos));
    }

    public static Expr of(Expr value, SqlType type) {
        return Expr.call(type.hasNanos() ? "epoch_ns" : "epoch_us", Trees.copy(value));
    }

    /// That of a bound that does not exist.
    public static Expr none() {
        return Expr.call("nullif", Expr.ofInteger(0), Expr.ofInteger(0));
    }

    public static TimeValue value(SqlType type, long addedSeconds) {
        return new TimeValue(
                (type.hasNanos() ? SqlType.NANOS : SqlType.MICROS).unitsPerSecond(), addedSeconds);
    }
}
