package terrane.query.sql.analyze;

import terrane.core.Quoting;
import terrane.query.sql.tree.Expr;

import java.util.regex.Pattern;

/// Keeps the intervals of a result right. Arrow counts their hours in nanoseconds, which overflow
/// silently beyond 292 years, as in a sum of many durations.
final class LongIntervals {
    private static final Pattern OF_HOURS =
            Pattern.compile("to_(hours|minutes|(milli|micro)?seconds)");

    private LongIntervals() {}

    /// Whether an item may compute one. A difference of times has days, and a constant beside a
    /// column mostly shifts a time or makes buckets.
    static boolean mayBeIn(Expr item) {
        return item.has(Expr.Kind.COLUMN_REF) ? isScaled(item) : hasInterval(item);
    }

    private static boolean isScaled(Expr part) {
        boolean scales =
                makesInterval(part) || part.function().equals("*") || part.function().equals("/");
        return (scales && part.has(Expr.Kind.COLUMN_REF) && hasInterval(part))
                || part.operands().stream().anyMatch(LongIntervals::isScaled);
    }

    private static boolean hasInterval(Expr part) {
        return makesInterval(part) || part.operands().stream().anyMatch(LongIntervals::hasInterval);
    }

    private static boolean makesInterval(Expr part) {
        return part.is(Expr.Kind.CAST)
                ? part.typeName().equalsIgnoreCase("INTERVAL")
                : OF_HOURS.matcher(part.function()).matches();
    }

    /// An equal interval, with days in the place of too many hours.
    static Expr withDays(String column, Binder binder) {
        return binder.parse(
                """
                CASE WHEN abs(hour(%1$s)) < 2562047 THEN %1$s
                ELSE %1$s - to_hours(hour(%1$s) // 24 * 24)
                  + to_days((hour(%1$s) // 24)::INTEGER) END
                """
                        .formatted(Quoting.name(column)));
    }
}
