package terrane.query.sql.rewrite;

import terrane.core.time.IsoTimeParser;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/// Makes the conversions of times that all rules share. In DuckDB a time is an instant, written in
/// UTC. DuckDB's own conversions round nanoseconds and know no session's zone, so no rule leaves
/// one to it.
final class Times {
    private static final String WITH_NANOS = "__with_nanos";

    private final Site site;

    Times(Site site) {
        this.site = site;
    }

    boolean isUtc() {
        return site.zone().normalized().equals(ZoneOffset.UTC);
    }

    Expr zone() {
        return Expr.ofText(site.zone().getId());
    }

    /// A time without its nanoseconds; any other value as it is.
    Expr cut(Expr value) {
        if (value.function().equals(WITH_NANOS)) { // a chain of sums would grow by powers
            return value.argument(0);
        }
        return site.type(value).hasNanos() ? Expr.call("__cut_nanos", withoutZone(value)) : value;
    }

    /// The same instant as a type that DuckDB mixes with nanoseconds.
    Expr withoutZone(Expr time) {
        var type = site.type(time);
        return type.hasZone() ? time.cast(type.hasNanos() ? "TIMESTAMP_NS" : "TIMESTAMP") : time;
    }

    /// Gives a time that was computed from the [#cut] of another one that one's nanoseconds.
    Expr withNanosOf(Expr original, Expr computed) {
        if (original.function().equals(WITH_NANOS)) {
            return Expr.call(WITH_NANOS, computed, original.argument(1));
        }
        return site.type(original).hasNanos()
                ? Expr.call(WITH_NANOS, computed, withoutZone(original))
                : computed;
    }

    /// The operands of a difference without zones, if all are times. With one, as in `now() - ts`,
    /// DuckDB takes twenty times as long, and a scan does not compute it.
    List<Expr> ofDifference(List<Expr> operands) {
        return operands.stream().allMatch(each -> site.type(each).isTimestamp())
                ? operands.stream().map(this::withoutZone).toList()
                : operands;
    }

    /// A time for a constant that is text or for a day; any other value as it is.
    Expr instant(Expr value) {
        if (site.type(value).equals(SqlType.DATE)) {
            return midnight(value);
        }
        return TimeText.read(value, site).map(TimeText::exact).orElse(value);
    }

    /// When a day begins in the session's zone.
    Expr midnight(Expr day) {
        var constant =
                day.is(Kind.CAST)
                        ? day.child().text().flatMap(IsoTimeParser::parseDate)
                        : Optional.<LocalDate>empty();
        return constant.map(date -> TimeText.exact(date.atStartOfDay(site.zone()).toInstant()))
                .orElseGet(() -> fromLocal(day.cast("TIMESTAMP")));
    }

    /// What the session's clocks show at a time, in microseconds; any other value as it is.
    Expr local(Expr value) {
        if (!site.type(value).isTimestamp()) {
            return value;
        }
        if (isUtc()) {
            return cut(value);
        }
        var micros = cut(value);
        // The session's clocks may skip what those of another zone show.
        if (micros.function().equals("__from_local")
                && micros.argument(0).function().equals("timezone")
                && micros.argument(1).text().equals(zone().text())) {
            return micros.argument(0);
        }
        var time = micros.cast("TIMESTAMP");
        return offset().map(offset -> Expr.operator(time, "+", offset))
                .orElseGet(() -> Expr.call("__to_local", time, zone()));
    }

    /// The instant at which the session's clocks show a time in microseconds.
    Expr fromLocal(Expr local) {
        if (isUtc()) {
            return local;
        }
        return offset().map(offset -> Expr.operator(local, "-", offset))
                .orElseGet(() -> Expr.call("__from_local", local, zone()));
    }

    /// Of a zone that never changes it.
    private Optional<Expr> offset() {
        var rules = site.zone().getRules();
        long seconds = rules.getOffset(Instant.EPOCH).getTotalSeconds();
        return Optional.of(Expr.call("to_seconds", Expr.ofInteger(seconds)))
                .filter(_ -> rules.isFixedOffset());
    }

    /// A time as another type of time. It loses what the type cannot hold.
    Expr as(Expr time, SqlType target) {
        var source = site.type(time);
        if (!source.isTimestamp() || source.equals(target)) {
            return source.equals(target) ? time : time.cast(target.name());
        }
        if (target.unitsPerSecond() >= source.unitsPerSecond()) {
            return (source.hasZone() ? withoutZone(time) : time).cast(target.name());
        }
        var micros = cut(time).cast("TIMESTAMP");
        if (target.unitsPerSecond() == SqlType.MICROS.unitsPerSecond()) {
            return target.hasZone() ? micros.cast(target.name()) : cut(time);
        }
        String unit = target.equals(SqlType.SECONDS) ? "second" : "millisecond";
        return Expr.call("date_trunc", Expr.ofText(unit), micros).cast(target.name());
    }

    /// The time that an expression of type text names.
    Expr parsed(Expr text, SqlType target, boolean isTry) {
        var micros = Expr.call(isTry ? "__try_time" : "__time", text, zone());
        return as(
                target.hasNanos() ? Expr.call("__with_text_nanos", micros, text) : micros, target);
    }

    /// The time that a number of units since 1970 names.
    static Expr ofUnits(Expr integer, SqlType type) {
        String function =
                switch ((int) type.unitsPerSecond()) {
                    case 1 -> "to_timestamp_seconds";
                    case 1_000 -> "to_timestamp_millis";
                    case 1_000_000 -> "to_timestamp_micros";
                    default -> "to_timestamp_nanos";
                };
        return Expr.call(function, integer);
    }

    /// A time as a number of its units since 1970.
    Expr units(Expr time) {
        String function =
                switch ((int) site.type(time).unitsPerSecond()) {
                    case 1 -> "__epoch_s";
                    case 1_000 -> "epoch_ms";
                    case 1_000_000 -> "epoch_us";
                    default -> "epoch_ns";
                };
        return Expr.call(function, withoutZone(time));
    }

    /// What a cast to text needs of a value: a time is written as the session's clocks show it.
    Expr readable(Expr value) {
        if (isUtc() || !site.type(value).isTimestamp() || site.type(value).hasZone()) {
            return value;
        }
        return withNanosOf(value, local(value));
    }
}
