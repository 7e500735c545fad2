package terrane.query.sql.limit;

import terrane.core.scan.TimeRange;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.TimeBounds;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A sort key that is the time index, or stays near it, as its bucket or its epoch does.
///
/// Conditions on the key itself divide the rows among intervals, so it need not grow with the time,
/// and no bucket is cut.
///
/// @param written over the relation of its SELECT
/// @param resolved the same over the table
/// @param form of the constants with which it is compared; empty for the time index itself
record TimeKey(Expr written, Expr resolved, TimeBounds bounds, Optional<Form> form) {
    /// Times in nanoseconds reach a little further.
    private static final long SECONDS_MAX = 9_000_000_000L;

    /// Any time that all forms can express, in seconds.
    private static final long EXAMPLE = 1_600_000_000;

    /// A key with a larger shift would gain nothing.
    private static final long SHIFT_SECONDS_MAX = 400 * 86_400;

    /// The functions of such keys that give null only for null.
    private static final Pattern TOTAL =
            Pattern.compile(
                    "[-+]|trunc|date_?(trunc|part)|(__)?date_bin|time_bucket|epoch(_[mu]s)?"
                        + "|__epoch_s|__(cut|with)_nanos|__(to|from)_local|__(add|subtract)_time"
                        + "|to_(second|minute|hour|day|week|month|year)s");

    /// A time comes first, because an integer can stand for one too.
    enum Form {
        TIME,
        SECONDS,
        MILLIS,
        MICROS;

        JsonNode constant(long seconds) {
            return switch (this) {
                case TIME -> {
                    var text = Instant.ofEpochSecond(seconds).toString();
                    yield SqlNodes.cast(
                            SqlNodes.text(text.replace('T', ' ').replace("Z", "")), "TIMESTAMP");
                }
                case SECONDS -> SqlNodes.integer(seconds);
                case MILLIS -> SqlNodes.integer(seconds * 1_000);
                case MICROS -> SqlNodes.integer(seconds * 1_000_000);
            };
        }
    }

    /// @return empty if it is no such key
    static Optional<TimeKey> of(Expr written, Expr resolved, TimeBounds bounds) {
        if (bounds.isTimeIndex().test(resolved.node())) {
            return Optional.of(new TimeKey(written, resolved, bounds, Optional.empty()));
        }
        if (!Trees.parts(resolved).allMatch(part -> makesNoNull(part, bounds))) {
            return Optional.empty();
        }
        return Stream.of(Form.values())
                .map(form -> new TimeKey(written, resolved, bounds, Optional.of(form)))
                .filter(TimeKey::isNearTime)
                .findFirst();
    }

    /// A row whose key is null would meet the conditions of no interval.
    private static boolean makesNoNull(Expr part, TimeBounds bounds) {
        return bounds.isTimeIndex().test(part.node())
                || (part.is(Expr.Kind.CONSTANT) && !part.isNull())
                || (part.is(Expr.Kind.CAST) && !part.node().has("try_cast"))
                || (part.is(Expr.Kind.FUNCTION) && TOTAL.matcher(part.function()).matches());
    }

    private boolean isNearTime() {
        var times = timesOfExample();
        return !times.isEmpty()
                && times.from() > (EXAMPLE - SHIFT_SECONDS_MAX) * unitsPerSecond()
                && times.to() < (EXAMPLE + SHIFT_SECONDS_MAX) * unitsPerSecond();
    }

    private TimeRange timesOfExample() {
        return timesOf(
                conditions(resolved, OptionalLong.of(EXAMPLE), OptionalLong.of(EXAMPLE + 1)));
    }

    /// How far apart the times of rows with one key can be, in the unit of the time index.
    long width() {
        if (form.isEmpty()) {
            return 0;
        }
        var times = timesOfExample();
        return times.to() - times.from();
    }

    /// Keeps a SELECT to the rows whose keys lie in an interval.
    ///
    /// @param all has the interval. Keys beyond its ends belong to the first and the last interval
    /// @return the times that the scan must read, and no others
    TimeRange narrow(QueryNode select, TimeRange interval, TimeRange all) {
        if (form.isEmpty() || all.isEmpty()) {
            return interval;
        }
        var from = interval.from() > all.from() ? seconds(interval.from()) : OptionalLong.empty();
        var before = interval.to() < all.to() ? seconds(interval.to() + 1) : OptionalLong.empty();
        conditions(written, from, before).forEach(each -> Trees.addCondition(select, each));
        return TimeBounds.common(Stream.of(all, timesOf(conditions(resolved, from, before))));
    }

    private OptionalLong seconds(long time) {
        long least = form.orElseThrow() == Form.TIME ? -SECONDS_MAX : 0;
        return OptionalLong.of(Math.clamp(time / unitsPerSecond(), least, SECONDS_MAX));
    }

    private List<Expr> conditions(Expr key, OptionalLong from, OptionalLong before) {
        var conditions = new ArrayList<Expr>();
        from.ifPresent(seconds -> conditions.add(Expr.of(SqlNodes.not(isBefore(key, seconds)))));
        before.ifPresent(seconds -> conditions.add(Expr.of(isBefore(key, seconds))));
        return conditions;
    }

    private ObjectNode isBefore(Expr key, long seconds) {
        return SqlNodes.isLess(Trees.copy(key).node(), form.orElseThrow().constant(seconds));
    }

    private TimeRange timesOf(List<Expr> conditions) {
        return TimeBounds.common(conditions.stream().map(each -> bounds.of(each.node())));
    }

    private long unitsPerSecond() {
        return bounds.timeIndex().type().unitsPerSecond();
    }
}
