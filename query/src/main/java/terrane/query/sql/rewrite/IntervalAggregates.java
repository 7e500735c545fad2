package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.Optional;
import java.util.stream.Stream;

/// `sum` and `avg` of intervals, from the sums of their months, days and microseconds. DuckDB has
/// no such sum, and its average is too large by up to a microsecond for each row.
final class IntervalAggregates {
    private static final String MICROS_PER_DAY = "86400000000";
    private static final String INTERVAL =
            "to_months((%s)::INTEGER) + to_days((%s)::INTEGER) + to_microseconds((%s)::BIGINT)";

    private IntervalAggregates() {}

    /// @return empty unless the argument is an interval
    static Optional<Expr> apply(Expr call, Site site) {
        var value = call.argument(0);
        if (value.has(Expr.Kind.STAR)
                || !site.binds(value)
                || !site.type(value).equals(SqlType.INTERVAL)) {
            return Optional.empty();
        }
        String months = total(call, "12 * date_part('year', %1$s) + date_part('month', %1$s)");
        String days = total(call, "date_part('day', %s)");
        String micros =
                "(%s - (30 * %s + %s) * %s)"
                        .formatted(total(call, "epoch_us(%s)"), months, days, MICROS_PER_DAY);
        if (call.function().equals("sum")) {
            return new Template(INTERVAL.formatted(months, days, micros)).apply(call, site);
        }
        String count = call.isDistinct() ? "count($1)" : "count(epoch_us($1))";
        // What a division leaves goes to the next smaller unit.
        String moreDays = "(%s + %s %% %s * 30)".formatted(days, months, count);
        String moreMicros =
                "(%s + %s %% %s * %s)".formatted(micros, moreDays, count, MICROS_PER_DAY);
        var shares = Stream.of(months, moreDays, moreMicros).map(total -> total + " // " + count);
        return new Template(INTERVAL.formatted(shares.toArray())).apply(call, site);
    }

    /// @param part of the interval that is put in. Distinct intervals may have equal parts
    private static String total(Expr call, String part) {
        return call.isDistinct()
                ? "list_sum(list_transform(list($1), lambda __e: %s))"
                        .formatted(part.formatted("__e"))
                : "sum(%s)".formatted(part.formatted("$1"));
    }
}
