package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// `date_trunc` and `date_bin`. They go by UTC, unless their last argument names a zone. The bucket
/// of a day begins at the session's midnight, as the day does.
final class TimeBuckets {
    private static final Pattern WITHIN_DAY =
            Pattern.compile(
                    "(?i)(micro|milli|u|m)?sec(ond)?s?|[um]?s|m|min(ute)?s?|h|hours?|hrs?|epoch");

    private TimeBuckets() {}

    /// Whether a part of a time, such as `'hour'`, is known to be shorter than a day.
    static boolean isWithinDay(Expr part, Site site) {
        return site.binder()
                .value(part)
                .filter(name -> WITHIN_DAY.matcher(name).matches())
                .isPresent();
    }

    /// `date_trunc(part, time[, zone])`.
    static Optional<Expr> truncate(Expr call, Site site) {
        var part = call.argument(0);
        var value = call.argument(1);
        var times = new Times(site);
        boolean isDay = site.type(value).equals(SqlType.DATE);
        if (isDay && call.arguments().size() == 2) {
            // In a comparison, DuckDB would take the end of a date's first hour for that date.
            return isWithinDay(part, site)
                    ? Optional.of(times.fromLocal(value.cast("TIMESTAMP")))
                    : Optional.of(times.fromLocal(call)).filter(_ -> !times.isUtc());
        }
        var time = times.instant(value);
        if (site.type(time).hasNanos() && part.text().orElse("").matches("(?i)nanoseconds?")) {
            return Optional.of(time);
        }
        if (call.arguments().size() == 2) {
            var cut = times.cut(time);
            return cut.equals(value)
                    ? Optional.empty()
                    : Optional.of(Expr.call("date_trunc", part, cut));
        }
        var zone = call.argument(2);
        var start = Expr.call("date_trunc", part, isDay ? value : local(times.cut(time), zone));
        return Optional.of(window(start, times.cut(time), isWithinDay(part, site), zone));
    }

    /// `date_bin(width, time[, origin][, zone])`.
    static Optional<Expr> bin(Expr call, Site site) {
        var arguments = new ArrayList<>(call.arguments());
        boolean hasZone =
                arguments.size() == 4 || (arguments.size() == 3 && isZone(arguments.get(2), site));
        var zone = hasZone ? Optional.of(arguments.removeLast()) : Optional.<Expr>empty();
        var times = new Times(site);
        boolean isDay = site.type(arguments.get(1)).equals(SqlType.DATE);
        if (isDay && zone.isEmpty() && !times.isUtc()) {
            zone = Optional.of(times.zone());
        }
        var width = arguments.getFirst();
        var time = times.cut(times.instant(arguments.get(1)));
        var origin = arguments.stream().skip(2).map(each -> origin(each, site)).findFirst();
        if (zone.isEmpty()) {
            return Optional.of(bucket(width, time, origin, site))
                    .filter(each -> !each.isSameCall(call));
        }
        var name = zone.get();
        var local = isDay ? arguments.get(1) : local(time, name);
        var start = bucket(width, local, origin.map(each -> local(each, name)), site);
        var parts = Intervals.parts(width, site);
        return Optional.of(window(start, time, !parts.hasDays() && !parts.hasMonths(), name));
    }

    /// DuckDB's `time_bucket(width, time[, origin or offset or zone])`.
    static Optional<Expr> timeBucket(Expr call, Site site) {
        if (site.type(call.argument(1)).equals(SqlType.DATE)) {
            return Optional.empty();
        }
        if (call.arguments().size() == 2) {
            return LocalTimes.takesInstants(1).apply(call, site);
        }
        if (!site.type(call.argument(2)).equals(SqlType.TEXT)
                || TimeText.isDated(call.argument(2))) {
            return LocalTimes.takesInstants(1, 2).apply(call, site);
        }
        var times = new Times(site);
        var time = times.as(times.instant(call.argument(1)), SqlType.ZONED);
        return Optional.of(call.withArguments(List.of(call.argument(0), time, call.argument(2))));
    }

    /// Text that does not begin with a date cannot be an origin.
    private static boolean isZone(Expr argument, Site site) {
        return site.type(argument).equals(SqlType.TEXT)
                && site.binder()
                        .value(argument)
                        .filter(text ->
                                !TimeText.isDated(Expr.ofText(text)) && !text.equals("epoch"))
                        .isPresent();
    }

    private static Expr origin(Expr value, Site site) {
        var times = new Times(site);
        boolean isColumn = site.type(value).equals(SqlType.TEXT) && value.text().isEmpty();
        return isColumn
                ? times.parsed(value, SqlType.MICROS, false)
                : times.cut(times.instant(value));
    }

    /// DuckDB's buckets of months ignore the day and time of their origin.
    private static Expr bucket(Expr width, Expr time, Optional<Expr> origin, Site site) {
        if (origin.isEmpty()) {
            return Expr.call("date_bin", width, time);
        }
        boolean hasMonths = Intervals.parts(width, site).hasMonths();
        return Expr.call(hasMonths ? "__date_bin" : "date_bin", width, time, origin.get());
    }

    private static Expr local(Expr time, Expr zone) {
        return Expr.call("__to_local", time, zone);
    }

    private static Expr window(Expr localStart, Expr time, boolean isWithinDay, Expr zone) {
        return isWithinDay
                ? Expr.call("__window_start", localStart, time, zone)
                : Expr.call("__day_start", localStart, zone);
    }
}
