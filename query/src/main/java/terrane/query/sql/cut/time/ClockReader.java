package terrane.query.sql.cut.time;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.RowExpr.WholeValue;
import terrane.core.time.CalendarField;
import terrane.core.time.CalendarZone;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.math.Rounding;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Takes a day or a time apart into an instant and a zone. It knows the forms in which the rules
/// write local times.
final class ClockReader {
    static final long MICROS = 1_000_000;
    static final long DAY_SECONDS = 86_400;

    /// From then on, zones only repeat their last rules.
    private static final Instant LAST_COMPARED = Instant.parse("2100-01-01T00:00:00Z");

    private final Binder binder;
    private final Function<Expr, SqlType> types;
    private final Function<Expr, RowExpr> values;

    /// An instant, and the zone whose clocks are read.
    record Reading(RowExpr time, long unitsPerSecond, ZoneId zone) {
        RowExpr get(CalendarField field) {
            return new RowExpr.Calendar(field, time, unitsPerSecond, CalendarZone.of(zone));
        }

        /// The local time.
        RowExpr micros() {
            var micros =
                    unitsPerSecond > MICROS
                            ? Rounding.floor(time, unitsPerSecond / MICROS)
                            : times(time, MICROS / unitsPerSecond);
            return zone.normalized().equals(ZoneOffset.UTC)
                    ? micros
                    : Operation.ADD.of(micros, times(get(CalendarField.OFFSET), MICROS));
        }
    }

    /// @param values builds an operand in its own type
    ClockReader(Binder binder, Function<Expr, SqlType> types, Function<Expr, RowExpr> values) {
        this.binder = binder;
        this.types = types;
        this.values = values;
    }

    static RowExpr times(RowExpr whole, long factor) {
        return factor == 1 ? whole : Operation.MULTIPLY.of(whole, new WholeValue(factor));
    }

    /// @return empty if it is neither a day nor a time, or if DuckDB would round its nanoseconds
    Optional<Reading> of(Expr time) {
        if (types.apply(time).equals(SqlType.DATE)) {
            return Optional.of(
                    new Reading(times(values.apply(time), DAY_SECONDS), 1, ZoneOffset.UTC));
        }
        if (isWidened(time)) {
            return of(time.child());
        }
        return local(time).or(() -> instant(time, Optional.of(ZoneOffset.UTC)));
    }

    private boolean isWithoutNanos(Expr time) {
        var type = types.apply(time);
        return type.isTimestamp() && !type.hasNanos();
    }

    private boolean isWidened(Expr time) {
        return time.is(Kind.CAST)
                && List.of(SqlType.MICROS, SqlType.ZONED).contains(types.apply(time))
                && isWithoutNanos(time.child());
    }

    /// Leaves out the conversions to microseconds, which would need each row's time.
    Optional<Reading> instant(Expr time, Optional<ZoneId> zone) {
        if (isWidened(time)) {
            return instant(time.child(), zone);
        }
        var own = time.function().equals("__cut_nanos") ? time.argument(0) : time;
        return zone.filter(_ -> isWithoutNanos(time) && types.apply(own).isTimestamp())
                .map(each ->
                        new Reading(values.apply(own), types.apply(own).unitsPerSecond(), each));
    }

    /// @return empty unless the call makes a local time of an instant
    Optional<Reading> local(Expr call) {
        var all = call.arguments();
        return switch (call.function() + ":" + all.size()) {
            case "__to_local:2" -> instant(all.getFirst(), zone(all.getLast()));
            case "+:2" -> instant(all.getFirst(), offset(all.getLast(), 1));
            case "-:2" -> instant(all.getFirst(), offset(all.getLast(), -1));
            case "timezone:2" ->
                    instant(
                            all.getLast(),
                            zone(all.getFirst())
                                    .filter(zone ->
                                            types.apply(all.getLast()).equals(SqlType.ZONED)
                                                    && isKnownAlike(zone, all.getFirst())));
            default -> Optional.empty();
        };
    }

    /// @return empty also for a wrong name, which DuckDB will say
    Optional<ZoneId> zone(Expr name) {
        try {
            return binder.value(name).map(ZoneId::of);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /// A short shift is as a zone with one offset, and the rules write such a zone so.
    private Optional<ZoneId> offset(Expr interval, int sign) {
        return Optional.of(interval)
                .filter(_ ->
                        binder.isConstant(interval)
                                && types.apply(interval).equals(SqlType.INTERVAL))
                .flatMap(_ -> binder.value(Expr.call("__months", interval)))
                .filter("0"::equals)
                .flatMap(_ -> binder.value(Expr.call("epoch_us", interval)))
                .map(Long::parseLong)
                .filter(micros ->
                        micros % MICROS == 0
                                && Math.abs(micros / MICROS) <= ZoneOffset.MAX.getTotalSeconds())
                .map(micros -> ZoneOffset.ofTotalSeconds(sign * (int) (micros / MICROS)));
    }

    /// `AT TIME ZONE` goes by DuckDB's own rules of zones, which may be newer or older than Java's.
    private boolean isKnownAlike(ZoneId zone, Expr name) {
        var rules = zone.getRules();
        var changes =
                Stream.iterate(
                                rules.nextTransition(Instant.ofEpochSecond(Integer.MIN_VALUE * 4L)),
                                change ->
                                        change != null
                                                && change.getInstant().isBefore(LAST_COMPARED),
                                change -> rules.nextTransition(change.getInstant()))
                        .map(ZoneOffsetTransition::toEpochSecond)
                        .flatMap(second -> Stream.of(second - 1, second));
        var test = Expr.call("__is_known_alike", name, Expr.ofText(changes.toList().toString()));
        return binder.value(test).equals(Optional.of("true"));
    }
}
