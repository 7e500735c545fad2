package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;

/// The functions that read or make what clocks and calendars show, which is that of the session's
/// zone.
final class LocalTimes {
    private LocalTimes() {}

    /// A function such as `hour`, whose arguments at these positions are local times.
    static Rule takesLocal(int... positions) {
        return converting(LocalTimes::local, positions);
    }

    /// A function whose arguments at these positions are instants in microseconds.
    static Rule takesInstants(int... positions) {
        return converting(LocalTimes::instant, positions);
    }

    private static Expr local(Expr value, Site site) {
        var times = new Times(site);
        return times.local(value.text().isPresent() ? times.instant(value) : value);
    }

    private static Expr instant(Expr value, Site site) {
        var times = new Times(site);
        boolean isNative = times.isUtc() && site.type(value).equals(SqlType.DATE);
        return isNative ? value : times.cut(times.instant(value));
    }

    private static Rule converting(BiFunction<Expr, Site, Expr> conversion, int... positions) {
        return (call, site) -> {
            var arguments = new ArrayList<>(call.arguments());
            for (int position : positions) {
                arguments.set(position, conversion.apply(arguments.get(position), site));
            }
            return arguments.equals(call.arguments())
                    ? Optional.empty()
                    : Optional.of(call.withCall(call.function(), arguments));
        };
    }

    /// A function that returns a local time, such as `make_timestamp`.
    static Optional<Expr> returnsLocal(Expr call, Site site) {
        var times = new Times(site);
        if (times.isUtc() || !site.type(call).isTimestamp()) {
            return Optional.empty();
        }
        var type = site.type(call);
        if (type.hasZone() && !call.function().equals("make_timestamptz")) {
            return Optional.empty(); // its text had an offset
        }
        var local = times.cut(times.withoutZone(call));
        return Optional.of(times.as(times.withNanosOf(call, times.fromLocal(local)), type));
    }

    /// Each way to read the clock becomes this call, for which a `StatementTime` has the value.
    static Optional<Expr> now(Expr call, Site site) {
        return Optional.of(Expr.call("now")).filter(_ -> !call.is(Expr.Kind.WINDOW));
    }

    /// `localtimestamp` and `current_time`.
    static Rule nowAs(String type) {
        return (call, site) -> now(call, site).map(now -> now.cast(type));
    }

    /// `current_date` and `localtime`.
    static Rule ofNow(String type) {
        return (call, site) -> {
            var local = now(call, site).map(new Times(site)::local);
            return local.map(
                    time -> (type.equals("TIME") ? time.cast("TIMESTAMP") : time).cast(type));
        };
    }

    /// `date_part(part, time)`, which is also `extract`.
    static Optional<Expr> part(Expr call, Site site) {
        var time = call.argument(1);
        var times = new Times(site);
        String part = site.binder().value(call.argument(0)).orElse("").toLowerCase(Locale.ROOT);
        if (part.startsWith("timezone") && !times.isUtc() && site.type(time).isTimestamp()) {
            return Optional.of(offsetPart(part, time, site));
        }
        if (part.matches("nanoseconds?")) {
            return Optional.of(Expr.call("nanosecond", time));
        }
        return (part.equals("epoch") ? takesInstants(1) : takesLocal(1)).apply(call, site);
    }

    /// `timezone(time)`, `timezone_hour` and `timezone_minute`.
    static Optional<Expr> offset(Expr call, Site site) {
        var time = call.argument(0);
        return new Times(site).isUtc() || !site.type(time).isTimestamp()
                ? Optional.empty()
                : Optional.of(offsetPart(call.function(), time, site));
    }

    private static Expr offsetPart(String part, Expr time, Site site) {
        var times = new Times(site);
        var seconds = Expr.call("__offset", times.cut(time), times.zone());
        var minutes = Expr.operator(seconds, "//", Expr.ofInteger(60));
        return switch (part) {
            case "timezone_hour" -> Expr.operator(minutes, "//", Expr.ofInteger(60));
            case "timezone_minute" -> Expr.operator(minutes, "%", Expr.ofInteger(60));
            default -> seconds;
        };
    }

    /// `date_diff(part, from, to)` counts days by the calendar, and hours as they pass.
    static Optional<Expr> difference(Expr call, Site site) {
        boolean isWithinDay = TimeBuckets.isWithinDay(call.argument(0), site);
        var converted = (isWithinDay ? takesInstants(1, 2) : takesLocal(1, 2)).apply(call, site);
        // With a zone, DuckDB counts weeks and whole months otherwise.
        if (!isWithinDay && !call.argument(0).text().orElse("").matches("(?i)d|days?")) {
            return converted;
        }
        var own = converted.orElse(call).arguments().subList(1, 3);
        var both = new Times(site).ofDifference(own);
        return both.equals(own)
                ? converted
                : Optional.of(
                        call.withCall(
                                call.function(),
                                List.of(call.argument(0), both.getFirst(), both.getLast())));
    }

    /// `age(time)` counts from today's midnight.
    static Optional<Expr> age(Expr call, Site site) {
        var times = new Times(site);
        var today = times.local(Expr.call("now")).cast("DATE").cast("TIMESTAMP");
        return Optional.of(Expr.call("age", today, local(call.argument(0), site)));
    }

    /// `time AT TIME ZONE zone`, as in PostgreSQL: a TIMESTAMPTZ becomes the time that shows what
    /// the zone's clocks show, and any other time is read as what they show. `AT TIME ZONE 'UTC'`
    /// only makes a TIMESTAMPTZ.
    static Optional<Expr> atTimeZone(Expr call, Site site) {
        var zone = call.argument(0);
        var times = new Times(site);
        var time = times.instant(call.argument(1));
        var type = site.type(time);
        if (!type.isTimestamp()) {
            return Optional.empty();
        }
        var micros = times.as(times.cut(time), SqlType.ZONED);
        if (type.hasZone()) {
            var shown = times.fromLocal(Expr.call("timezone", zone, micros));
            return Optional.of(times.withNanosOf(time, shown));
        }
        boolean isUtc = zone.text().filter("UTC"::equalsIgnoreCase).isPresent();
        return Optional.of(
                isUtc ? micros : Expr.call("timezone", zone, times.local(time).cast("TIMESTAMP")));
    }

    /// DuckDB's `epoch_ms` rounds a time, and makes one of an integer.
    static Optional<Expr> epochMillis(Expr call, Site site) {
        var time = instant(call.argument(0), site);
        return site.type(time).isTimestamp()
                ? Optional.of(Expr.call("epoch_ms", new Times(site).as(time, SqlType.MILLIS)))
                : Optional.empty();
    }

    /// `to_unixtime` takes numbers too, also as text.
    static Optional<Expr> unixTime(Expr call, Site site) {
        var value = call.argument(0);
        if (site.type(value).equals(SqlType.TEXT) && !TimeText.isDated(value)) {
            var time = new Times(site).parsed(value, SqlType.MICROS, true);
            var seconds = Expr.call("__epoch_s", time);
            return Optional.of(Expr.call("__first_known", value.tryCast("BIGINT"), seconds));
        }
        var time =
                TimeText.isDated(value) && TimeText.tryRead(value, site).isEmpty()
                        ? value
                        : instant(value, site);
        return site.type(time).isTimestamp()
                ? Optional.of(Expr.call("__epoch_s", time))
                : Optional.empty();
    }

    /// `from_unixtime`. Grafana writes its range of time so, and regions can only apply a constant.
    /// A zone as second argument does not change the instant.
    static Optional<Expr> fromUnixTime(Expr call, Site site) {
        return call.argument(0)
                .digits()
                .filter(digits -> digits.length() <= 10)
                .map(digits ->
                        TimeText.typed(TimeText.ofUnits(digits, SqlType.SECONDS), SqlType.SECONDS))
                .or(() -> Casts.toTimestamp(SqlType.SECONDS).apply(call, site))
                .or(() -> Optional.of(Expr.call("from_unixtime", call.argument(0))));
    }

    /// `to_timestamp` of a number is DuckDB's.
    static Optional<Expr> toTimestamp(Expr call, Site site) {
        var value = call.argument(0);
        var type = site.type(value);
        if (!type.isTimestamp() && !type.equals(SqlType.DATE) && !type.equals(SqlType.TEXT)) {
            return Optional.empty();
        }
        var cast = value.cast("TIMESTAMP");
        return type.isTimestamp()
                ? Optional.of(value)
                : Casts.apply(cast, site).or(() -> Optional.of(cast));
    }

    /// `concat`, `||` and `printf` write times as a cast to text does.
    static Optional<Expr> concatenation(Expr call, Site site) {
        var times = new Times(site);
        var arguments = call.arguments().stream().map(times::readable).toList();
        return arguments.equals(call.arguments())
                ? Optional.empty()
                : Optional.of(call.withArguments(arguments));
    }
}
