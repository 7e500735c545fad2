package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// `sum` and `avg` of intervals, from the sums of their months, days and microseconds. DuckDB has
/// no such sum, and its average is too large by up to a microsecond for each row. Also their
/// percentiles.
final class IntervalAggregates {
    private static final String MICROS_PER_DAY = "86400000000";
    private static final String INTERVAL =
            "to_months((%s)::INTEGER) + to_days((%s)::INTEGER) + to_microseconds((%s)::BIGINT)";

    private IntervalAggregates() {}

    /// @return empty unless the argument is an interval, and in PIVOT
    static Optional<Expr> apply(Expr call, Site site) {
        if (site.isInPivot() || !hasType(call.argument(0), SqlType.INTERVAL, site)) {
            return Optional.empty();
        }
        boolean isSum = call.function().equals("sum");
        // Distinct intervals may have equal parts.
        String sql =
                call.isDistinct()
                        ? ofList("list($1)", isSum)
                        : formula(
                                part -> "sum(%s)".formatted(part.formatted("$1")),
                                "count(epoch_us($1))",
                                isSum);
        return new Template(sql).apply(call, site);
    }

    /// `list_avg`, and `list_aggregate` with the name of an average.
    ///
    /// @return empty unless the first argument is a list of intervals
    static Optional<Expr> listAverage(Expr call, Site site) {
        boolean isAverage =
                call.arguments().size() == 1
                        || call.argument(1)
                                .text()
                                .filter(name -> name.matches("(?i)avg|mean"))
                                .isPresent();
        return isAverage && hasType(call.argument(0), new SqlType("INTERVAL[]"), site)
                ? new Template(ofList("$1", false)).apply(call, site)
                : Optional.empty();
    }

    /// `quantile_cont`, which DuckDB lacks for intervals. A month counts as 30 days, and a half is
    /// rounded up, as in `median`.
    ///
    /// @return empty unless its values are intervals
    static Optional<Expr> percentile(Expr call, Site site) {
        var orders = call.node().path("order_bys").path("orders");
        int count = call.arguments().size();
        if (site.isInPivot() || count == 0 || (count == 1 && orders.size() != 1)) {
            return Optional.empty();
        }
        var value = count == 1 ? Expr.of(orders.path(0).path("expression")) : call.argument(0);
        if (!hasType(value, SqlType.INTERVAL, site)) {
            return Optional.empty();
        }
        boolean isList = site.type(call.arguments().getLast()).name().endsWith("]");
        site.replace(value, Expr.call("epoch_us", Expr.of(value.node().deepCopy())));
        String interval = "make_timestamp(floor(%s + 0.5)::BIGINT) - make_timestamp(0)";
        return Optional.of(
                Template.fill(
                        isList
                                ? "list_transform($1, lambda __e: %s)"
                                        .formatted(interval.formatted("__e"))
                                : interval.formatted("$1"),
                        List.of(Expr.of(call.unnamed().deepCopy())),
                        site));
    }

    private static boolean hasType(Expr value, SqlType type, Site site) {
        return site.binds(value) && site.type(value).equals(type);
    }

    /// Names the list once.
    private static String ofList(String list, boolean isSum) {
        String value =
                formula(
                        part ->
                                "list_sum(list_transform(__l, lambda __e: %s))"
                                        .formatted(part.formatted("__e")),
                        "list_count(__l)",
                        isSum);
        return "list_transform([%s], lambda __l: %s)[1]".formatted(list, value);
    }

    /// @param total gives the sum of a part of the intervals; `%s` in a part is the interval
    private static String formula(UnaryOperator<String> total, String count, boolean isSum) {
        String months = total.apply("12 * date_part('year', %1$s) + date_part('month', %1$s)");
        String days = total.apply("date_part('day', %s)");
        String micros =
                "(%s - (30 * %s + %s) * %s)"
                        .formatted(total.apply("epoch_us(%s)"), months, days, MICROS_PER_DAY);
        if (isSum) {
            return INTERVAL.formatted(months, days, micros);
        }
        // What a division leaves goes to the next smaller unit.
        String moreDays = "(%s + %s %% %s * 30)".formatted(days, months, count);
        String moreMicros =
                "(%s + %s %% %s * %s)".formatted(micros, moreDays, count, MICROS_PER_DAY);
        var shares = Stream.of(months, moreDays, moreMicros).map(sum -> sum + " // " + count);
        return INTERVAL.formatted(shares.toArray());
    }
}
