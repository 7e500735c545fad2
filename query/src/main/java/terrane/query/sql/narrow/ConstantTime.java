package terrane.query.sql.narrow;

import terrane.core.time.IsoTimeParser;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The value of an expression of time that reads no column, such as `now() - INTERVAL '1 day'`,
/// after the rules have rewritten it.
///
/// @param isExact if not, the value will be this time or any later one. That is all that is known
///   of `now()` before a query runs, and enough for a lower bound
record ConstantTime(Instant time, boolean isExact) {
    /// More than a clock is set back between planning and running.
    private static final Duration CLOCK_SLACK = Duration.ofMinutes(1);

    /// The most by which a later time can lead to an earlier result: at the end of a month, and
    /// where a zone changes its offset.
    private static final Duration CALENDAR_SLACK = Duration.ofDays(1);

    /// Where text is a time, the rules have converted it to this form, in UTC.
    private static final Pattern UTC_TEXT = Pattern.compile("[0-9 T:.-]{1,40}");

    private static final Map<String, ChronoUnit> PARTS =
            Map.of(
                    "second", ChronoUnit.SECONDS,
                    "minute", ChronoUnit.MINUTES,
                    "hour", ChronoUnit.HOURS,
                    "day", ChronoUnit.DAYS);

    /// @param now not later than the query will run
    /// @return empty if the expression has another form
    static Optional<ConstantTime> of(JsonNode node, Instant now) {
        try {
            return text(node).or(() -> computed(node, now));
        } catch (DateTimeException | ArithmeticException e) {
            return Optional.empty(); // DuckDB says what is wrong
        }
    }

    private static Optional<ConstantTime> text(JsonNode node) {
        return SqlNodes.text(node)
                .filter(text -> UTC_TEXT.matcher(text).matches())
                .flatMap(IsoTimeParser::parseInstant)
                .map(time -> new ConstantTime(time, true));
    }

    private static Optional<ConstantTime> computed(JsonNode node, Instant now) {
        if (SelectNames.isA(node, "CAST") && !node.has("try_cast")) {
            return of(node.path("child"), now).flatMap(time -> time.cast(node.path("type_expr")));
        }
        var first = argument(node, 0);
        var second = argument(node, 1);
        return switch (SelectNames.function(node) + ":" + node.path("arguments").size()) {
            case "now:0", "get_current_timestamp:0" ->
                    Optional.of(new ConstantTime(now.minus(CLOCK_SLACK), false));
            case "from_unixtime:1", "to_timestamp:1", "to_timestamp_seconds:1" ->
                    counted(first, ChronoUnit.SECONDS);
            case "to_timestamp_millis:1" -> counted(first, ChronoUnit.MILLIS);
            case "to_timestamp_micros:1" -> counted(first, ChronoUnit.MICROS);
            case "to_timestamp_nanos:1" -> counted(first, ChronoUnit.NANOS);
            case "+:2" -> sum(node, 1, Optional.of(ZoneOffset.UTC), now);
            case "-:2" -> sum(node, -1, Optional.of(ZoneOffset.UTC), now);
            case "__add_time:3" -> sum(node, 1, zone(argument(node, 2)), now);
            case "__subtract_time:3" -> sum(node, -1, zone(argument(node, 2)), now);
            case "__cut_nanos:1" -> computed(first, now).map(t -> t.truncated(ChronoUnit.MICROS));
            case "__with_nanos:2" -> // adds less than a microsecond, from the second time
                    computed(first, now).map(t -> new ConstantTime(t.time, false));
            case "__to_local:2" -> micros(first, now).flatMap(t -> zone(second).map(t::toLocal));
            case "__from_local:2" ->
                    micros(first, now).flatMap(t -> zone(second).map(t::fromLocal));
            case "date_trunc:2" ->
                    micros(second, now).flatMap(t -> SqlNodes.text(first).flatMap(t::truncated));
            default -> Optional.empty();
        };
    }

    private static JsonNode argument(JsonNode call, int index) {
        return call.path("arguments").path(index).path("expression");
    }

    private static Optional<ZoneId> zone(JsonNode node) {
        return SqlNodes.text(node).map(ZoneId::of);
    }

    private static Optional<ConstantTime> counted(JsonNode count, ChronoUnit unit) {
        return ConstantEvaluator.count(count)
                .map(value -> new ConstantTime(Instant.EPOCH.plus(value, unit), true));
    }

    /// An operand of a function, which DuckDB computes in microseconds.
    private static Optional<ConstantTime> micros(JsonNode node, Instant now) {
        return computed(node, now).map(time -> time.rounded(ChronoUnit.MICROS));
    }

    private static Optional<ConstantTime> sum(
            JsonNode call, int sign, Optional<ZoneId> zone, Instant now) {
        var interval =
                ConstantInterval.of(argument(call, 1))
                        .or(() -> days(argument(call, 0), argument(call, 1)));
        if (interval.isEmpty() || zone.isEmpty()) {
            return Optional.empty();
        }
        return micros(argument(call, 0), now)
                .map(time -> time.plus(interval.get().times(sign), zone.get()));
    }

    /// A number that is added to a day.
    private static Optional<ConstantInterval> days(JsonNode day, JsonNode number) {
        return ConstantEvaluator.count(number)
                .filter(_ ->
                        day.path("type_expr")
                                .path("type_name")
                                .asString("")
                                .equalsIgnoreCase("DATE"))
                .map(count -> new ConstantInterval(0, count, 0));
    }

    private Optional<ConstantTime> cast(JsonNode type) {
        return switch (type.path("type_name").asString("").toUpperCase(Locale.ROOT)) {
            case "TIMESTAMP_NS" -> Optional.of(this);
            case "TIMESTAMP",
                    "TIMESTAMP_US",
                    "DATETIME",
                    "TIMESTAMPTZ",
                    "TIMESTAMP WITH TIME ZONE" -> {
                boolean hasPrecision = !type.path("children").isEmpty();
                yield Optional.of(rounded(hasPrecision ? ChronoUnit.SECONDS : ChronoUnit.MICROS));
            }
            case "TIMESTAMP_MS" -> Optional.of(rounded(ChronoUnit.MILLIS));
            case "TIMESTAMP_S" -> Optional.of(rounded(ChronoUnit.SECONDS));
            case "DATE" -> Optional.of(rounded(ChronoUnit.MICROS).truncated(ChronoUnit.DAYS));
            default -> Optional.empty();
        };
    }

    /// Rounded in either direction.
    private ConstantTime rounded(ChronoUnit unit) {
        var cut = time.truncatedTo(unit);
        return new ConstantTime(cut, isExact && cut.equals(time));
    }

    private ConstantTime truncated(ChronoUnit unit) {
        return new ConstantTime(time.truncatedTo(unit), isExact);
    }

    private Optional<ConstantTime> truncated(String part) {
        var day = truncated(ChronoUnit.DAYS).dateTime();
        return switch (part) {
            case "week" -> Optional.of(at(day.with(DayOfWeek.MONDAY), false));
            case "month" -> Optional.of(at(day.withDayOfMonth(1), false));
            case "year" -> Optional.of(at(day.withDayOfYear(1), false));
            default -> Optional.ofNullable(PARTS.get(part)).map(this::truncated);
        };
    }

    private ConstantTime plus(ConstantInterval interval, ZoneId zone) {
        var day = this;
        if (interval.months() != 0 || interval.days() != 0) {
            var local = toLocal(zone).dateTime();
            var moved = local.plusMonths(interval.months());
            boolean isAtEndOfMonth =
                    interval.months() != 0
                            && moved.getDayOfMonth() == moved.toLocalDate().lengthOfMonth();
            day = at(moved.plusDays(interval.days()), isAtEndOfMonth).fromLocal(zone);
        }
        return new ConstantTime(day.time.plusSeconds(interval.seconds()), day.isExact);
    }

    private ConstantTime toLocal(ZoneId zone) {
        var local = LocalDateTime.ofInstant(time, zone);
        return at(local, zone.getRules().getTransition(local) != null);
    }

    /// A local time that the clocks skip or repeat is not taken as exact.
    private ConstantTime fromLocal(ZoneId zone) {
        var instant = dateTime().atZone(zone).toInstant();
        return zone.getRules().getTransition(dateTime()) == null
                ? new ConstantTime(instant, isExact)
                : new ConstantTime(instant.minus(CALENDAR_SLACK), false);
    }

    private LocalDateTime dateTime() {
        return LocalDateTime.ofInstant(time, ZoneOffset.UTC);
    }

    /// @param isIrregular whether a later time than this one could lead to an earlier result
    private ConstantTime at(LocalDateTime result, boolean isIrregular) {
        var instant = result.toInstant(ZoneOffset.UTC);
        return new ConstantTime(
                isIrregular && !isExact ? instant.minus(CALENDAR_SLACK) : instant, isExact);
    }
}
