package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// `+` and `-` of times, `date_add` and `date_sub`. Days and months go by the session's calendar,
/// nanoseconds stay, and a day stays a day unless hours are added.
final class TimeArithmetic {
    private static final Pattern SPAN = Pattern.compile("[0-9]+ ?[a-zA-Z][a-zA-Z0-9 ]*");

    private final Site site;
    private final Times times;
    private final String operator;

    private TimeArithmetic(String operator, Site site) {
        this.site = site;
        this.times = new Times(site);
        this.operator = operator;
    }

    static Rule operator(String operator) {
        return (call, site) ->
                new TimeArithmetic(operator, site)
                        .apply(call.argument(0), call.argument(1))
                        .filter(result -> !result.isSameCall(call));
    }

    /// The result has the type of the time.
    static Rule function(String operator) {
        return (call, site) -> {
            var arithmetic = new TimeArithmetic(operator, site);
            var time = call.argument(0);
            var interval = Intervals.of(call.argument(1));
            var sum =
                    arithmetic
                            .apply(time, interval)
                            .orElse(Expr.operator(time, operator, interval));
            var type = site.type(time);
            if (type.equals(SqlType.DATE)) {
                return Optional.of(Expr.operator(time, operator, interval).cast("DATE"));
            }
            return Optional.of(type.isTimestamp() ? arithmetic.times.as(sum, type) : sum);
        };
    }

    private Optional<Expr> apply(Expr left, Expr right) {
        var first = site.type(left);
        if (first.isInteger() || first.isFractional()) {
            return Optional.empty();
        }
        boolean isSpan = right.text().filter(text -> SPAN.matcher(text).matches()).isPresent();
        var second = isSpan ? SqlType.INTERVAL : site.type(right);
        if (second.equals(SqlType.INTERVAL)) {
            return shifted(left, Intervals.of(right));
        }
        if (operator.equals("-")) {
            boolean hasTime = first.isTimestamp() || second.isTimestamp();
            if (!hasTime) {
                return Optional.empty();
            }
            var both = times.ofDifference(List.of(operand(left), operand(right)));
            return Optional.of(Expr.operator(both.getFirst(), "-", both.getLast()));
        }
        if (first.equals(SqlType.INTERVAL)) {
            return shifted(right, left);
        }
        var both = List.of(first, second);
        return both.contains(SqlType.DATE) && both.contains(SqlType.TIME)
                ? Optional.of(times.fromLocal(Expr.operator(left, "+", right)))
                : Optional.empty();
    }

    private Expr operand(Expr time) {
        return times.cut(times.instant(time));
    }

    private Optional<Expr> shifted(Expr value, Expr interval) {
        boolean isDay = site.type(value).equals(SqlType.DATE);
        if (isDay && !Intervals.parts(interval, site).hasTime()) {
            return Optional.of(Expr.operator(value, operator, interval).cast("DATE"));
        }
        var time = times.instant(value);
        if (!site.type(time).isTimestamp()) {
            return Optional.empty();
        }
        var start = times.cut(time);
        if (!needsCalendar(interval)) {
            return Optional.of(times.withNanosOf(time, Expr.operator(start, operator, interval)));
        }
        String function = operator.equals("+") ? "__add_time" : "__subtract_time";
        var end = times.withNanosOf(time, Expr.call(function, start, interval, times.zone()));
        return Optional.of(site.type(time).equals(SqlType.ZONED) ? end.cast("TIMESTAMPTZ") : end);
    }

    private boolean needsCalendar(Expr interval) {
        if (times.isUtc()) {
            return false;
        }
        var parts = Intervals.parts(interval, site);
        return parts.hasMonths() || (parts.hasDays() && !site.zone().getRules().isFixedOffset());
    }

    /// Keeps a frame such as `RANGE INTERVAL '1 hour' PRECEDING` exact over nanoseconds.
    static void convertFrame(Expr window, Site site) {
        var offsets = window.rangeOffsets();
        if (offsets.isEmpty() || window.windowOrders().size() != 1) {
            return;
        }
        var time = window.windowOrders().getFirst();
        if (!site.type(time).hasNanos()) {
            return;
        }
        var times = new Times(site);
        if (offsets.stream().allMatch(offset -> hasFixedLength(offset, site))) {
            site.replace(time, times.units(time));
            offsets.forEach(
                    each -> site.replace(each, Expr.call("epoch_ns", each.cast("INTERVAL"))));
        } else {
            site.replace(time, times.cut(time));
        }
    }

    /// Whether it is a constant without months, and so short that its nanoseconds cannot overflow.
    private static boolean hasFixedLength(Expr offset, Site site) {
        boolean isInterval =
                offset.text().isPresent() || site.type(offset).equals(SqlType.INTERVAL);
        var test =
                "date_part('year', $1) = 0 AND date_part('month', $1) = 0 AND abs(epoch($1)) < 1e9";
        return isInterval
                && site.binder()
                        .value(Template.fill(test, List.of(offset.cast("INTERVAL")), site))
                        .filter("true"::equals)
                        .isPresent();
    }
}
