package terrane.query.sql.range;

import org.jspecify.annotations.NullMarked;

import terrane.core.table.ColumnType;
import terrane.query.value.SqlValue;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;

/// Says where the slots of a RANGE query begin, as SQL.
///
/// The SQL computes with integers: microseconds, or nanoseconds if the result has them. DuckDB's
/// casts between timestamps round, and would move a row into the next slot.
@NullMarked
final class SlotGrid {
    private static final List<ColumnType> UNITS =
            List.of(
                    ColumnType.TIMESTAMP_SECOND,
                    ColumnType.TIMESTAMP_MILLISECOND,
                    ColumnType.TIMESTAMP_MICROSECOND,
                    ColumnType.TIMESTAMP_NANOSECOND);

    /// Earlier offsets are mostly local mean times, with odd seconds. They alone are no reason to
    /// convert every row to local time.
    private static final Instant STANDARD_TIMES = Instant.parse("1920-01-01T00:00:00Z");

    /// How the slots follow a zone whose offset changes.
    private enum Mode {
        /// All steps are equally long.
        UNIFORM,
        /// As [#UNIFORM], but the offset at the time of a row says where its slot begins. An hour
        /// that the clocks repeat has slots of its own.
        OFFSET,
        /// Steps and ranges are measured on the zone's clocks, so a day may have 23 or 25 hours.
        LOCAL
    }

    private final ZoneId zone;
    private final Mode mode;
    private final ColumnType type;
    private final long step;

    /// Where the first slot after the epoch begins.
    private final long phase;

    /// @param timeType of the time index
    SlotGrid(Duration step, SlotOrigin origin, ZoneId zone, ColumnType timeType) {
        this.zone = zone;
        this.mode = origin.local().isPresent() ? mode(step, zone) : Mode.UNIFORM;
        var begin = mode == Mode.UNIFORM ? origin.instant() : origin.local().orElseThrow();
        var sinceEpoch = Duration.between(Instant.EPOCH, begin);
        this.type =
                UNITS.stream()
                        .filter(unit -> unit.unitsPerSecond() >= timeType.unitsPerSecond())
                        .filter(unit -> divides(tick(unit), step))
                        .filter(unit -> divides(tick(unit), sinceEpoch))
                        .findFirst()
                        .orElseThrow();
        this.step = count(step);
        var length = RangeDurations.nanos(step);
        var rest = RangeDurations.nanos(sinceEpoch).remainder(length);
        this.phase = count(RangeDurations.duration(rest.add(length).remainder(length)));
    }

    /// From one value of a type of timestamp to the next.
    static Duration tick(ColumnType unit) {
        return Duration.ofSeconds(1).dividedBy(unit.unitsPerSecond());
    }

    private static Mode mode(Duration step, ZoneId zone) {
        var rules = zone.getRules();
        var yearly = rules.getTransitionRules();
        var changes =
                Stream.concat(
                        rules.getTransitions().stream()
                                .filter(change -> change.getInstant().isAfter(STANDARD_TIMES)),
                        yearly.stream().map(rule -> rule.createTransition(2100)));
        if (changes.allMatch(change -> divides(step, change.getDuration()))) {
            return Mode.UNIFORM;
        }
        var saving =
                yearly.isEmpty()
                        ? Duration.ofHours(1)
                        : yearly.getFirst().createTransition(2100).getDuration().abs();
        if (divides(step, saving)) {
            return Mode.OFFSET;
        }
        var day = Duration.ofDays(1);
        boolean hasMidnight = divides(step, day) || divides(day, step);
        return hasMidnight && step.compareTo(saving) > 0 ? Mode.LOCAL : Mode.UNIFORM;
    }

    private static boolean divides(Duration part, Duration whole) {
        return RangeDurations.nanos(whole).remainder(RangeDurations.nanos(part)).signum() == 0;
    }

    private boolean hasNanos() {
        return type.equals(ColumnType.TIMESTAMP_NANOSECOND);
    }

    /// A duration in the unit of the SQL, rounded up: it is the end of a slot, which is exclusive.
    long count(Duration duration) {
        var count =
                RangeDurations.nanos(duration)
                        .movePointLeft(hasNanos() ? 0 : 3)
                        .setScale(0, RoundingMode.CEILING);
        if (count.compareTo(BigDecimal.valueOf(Long.MAX_VALUE / 4)) > 0) {
            throw RangeRewriter.refused(
                    "with nanoseconds, a duration of RANGE and ALIGN is at most 70 years");
        }
        return count.longValueExact();
    }

    /// From one slot to the next, in the unit of the SQL.
    long step() {
        return step;
    }

    /// The number that stands for the beginning of a row's slot.
    ///
    /// @param time of the row
    /// @param shift how many slots before the row's latest one the slot lies
    String slot(String time, String shift) {
        String slot = "%s - %s * %d".formatted(span(time, step), shift, step);
        if (mode != Mode.OFFSET) {
            return slot;
        }
        return hasNanos()
                ? "%s - __offset(__cut_nanos(%s), %s) * 1000000000"
                        .formatted(slot, time, zoneName())
                : "%s - __offset(%s, %s) * 1000000".formatted(slot, time, zoneName());
    }

    /// Whether the row lies less than a range behind the beginning of that slot. The condition
    /// changes only from one span of time to the next, so that regions can reduce each span.
    String isWithin(String time, String shift, long range) {
        long length = BigInteger.valueOf(step).gcd(BigInteger.valueOf(range)).longValueExact();
        return "%s - %s + %s * %d < %d"
                .formatted(span(time, length), span(time, step), shift, step, range);
    }

    /// @param length divides the step
    private String span(String time, long length) {
        String local = hasNanos() ? "__local_nanos(%s, %s)" : "epoch_us(__to_local(%s, %s))";
        String position = mode == Mode.UNIFORM ? count(time) : local.formatted(time, zoneName());
        return "__span(%s, %d, %d)".formatted(position, length, phase % length);
    }

    private String zoneName() {
        return new SqlValue.Text(zone.getId()).text();
    }

    /// The time that a [#slot] stands for. Its unit is that of the time index, or a finer one if
    /// the slots begin between two of its values.
    String time(String slot) {
        String count = mode == Mode.LOCAL ? fromLocal(slot) : slot;
        return hasNanos()
                ? "make_timestamp_ns(%s)".formatted(count)
                : "make_timestamp(%s)::%s".formatted(count, type.duckType());
    }

    private String count(String time) {
        return (hasNanos() ? "epoch_ns(%s)" : "epoch_us(%s)").formatted(time);
    }

    /// The macro converts a TIMESTAMP, which has microseconds.
    private String fromLocal(String count) {
        String rest = "(%s %% 1000 + 1000) %% 1000".formatted(count);
        String micros = hasNanos() ? "(%s - %s) // 1000".formatted(count, rest) : count;
        String converted =
                "epoch_us(__from_local(make_timestamp(%s), %s))".formatted(micros, zoneName());
        return hasNanos() ? "(%s * 1000 + %s)".formatted(converted, rest) : converted;
    }
}
