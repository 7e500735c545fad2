package terrane.query.sql.range;

import org.jspecify.annotations.NullMarked;

import terrane.core.TerraneException;
import terrane.core.time.IsoTimeParser;
import terrane.query.sql.narrow.ConstantEvaluator;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Optional;

/// A time at which a slot begins: that of `ALIGN … TO`, or else midnight of 1 January 1970.
///
/// @param local the same time on the session's clocks, written as if they showed UTC; empty if the
///   query names an instant, whose slots ignore the zone
@NullMarked
record SlotOrigin(Instant instant, Optional<Instant> local) {
    /// About 30,000 years.
    private static final BigDecimal SHIFT_MAX = BigDecimal.TEN.pow(21);

    /// @param node what stands behind TO; an empty text without TO
    /// @param now what `NOW` means
    /// @throws TerraneException.Rejected if it is no constant time
    static SlotOrigin of(JsonNode node, ZoneId zone, Instant now) {
        if (SqlNodes.text(node).filter(String::isEmpty).isPresent()) {
            return new SlotOrigin(
                    LocalDate.EPOCH.atStartOfDay(zone).toInstant(), Optional.of(Instant.EPOCH));
        }
        var millis = ConstantEvaluator.count(node);
        if (millis.isPresent()) {
            return at(Instant.ofEpochMilli(millis.get()));
        }
        try {
            return time(node, zone, now)
                    .orElseGet(() -> at(Instant.EPOCH).plus(length(node, zone, now)));
        } catch (TerraneException.Rejected e) {
            throw new TerraneException.Rejected(
                    e.code(),
                    "ALIGN … TO takes NOW or a time such as '2026-01-31', perhaps plus or minus an"
                            + " interval",
                    e);
        }
    }

    private static SlotOrigin at(Instant instant) {
        return new SlotOrigin(instant, Optional.empty());
    }

    private SlotOrigin plus(BigDecimal nanos) {
        if (nanos.abs().compareTo(SHIFT_MAX) > 0) {
            throw RangeRewriter.refused("the interval is too long");
        }
        var shift = RangeDurations.duration(nanos);
        return new SlotOrigin(instant.plus(shift), local.map(time -> time.plus(shift)));
    }

    /// @return empty if the expression is no time
    private static Optional<SlotOrigin> time(JsonNode node, ZoneId zone, Instant now) {
        if (isNow(node)) {
            return Optional.of(at(now));
        }
        if (SelectNames.isA(node, "CAST")) {
            String type = RangeDurations.type(node);
            var child = node.path("child");
            boolean isDate =
                    type.equals("DATE")
                            && SqlNodes.text(child).flatMap(IsoTimeParser::parseDate).isPresent();
            return isDate || type.startsWith("TIMESTAMP")
                    ? time(child, zone, now)
                    : Optional.empty();
        }
        var first = RangeDurations.argument(node, 0);
        var second = RangeDurations.argument(node, 1);
        return switch (SelectNames.function(node) + node.path("arguments").size()) {
            case "+2" ->
                    time(first, zone, now)
                            .map(time -> time.plus(length(second, zone, now)))
                            .or(() ->
                                    time(second, zone, now)
                                            .map(time -> time.plus(length(first, zone, now))));
            case "-2" ->
                    time(first, zone, now)
                            .filter(_ -> time(second, zone, now).isEmpty())
                            .map(time -> time.plus(length(second, zone, now).negate()));
            default -> SqlNodes.text(node).flatMap(text -> parse(text, zone));
        };
    }

    private static boolean isNow(JsonNode node) {
        String name =
                SqlNodes.text(node)
                        .orElse(
                                SelectNames.function(node)
                                        + node.path("column_names").path(0).asString(""));
        return name.toLowerCase(Locale.ROOT).matches("now|(get_)?current_timestamp");
    }

    private static Optional<SlotOrigin> parse(String text, ZoneId zone) {
        var asUtc = IsoTimeParser.parseInstant(text, ZoneOffset.UTC);
        boolean hasZone = asUtc.equals(IsoTimeParser.parseInstant(text, ZoneOffset.MAX));
        return IsoTimeParser.parseInstant(text, zone)
                .map(instant -> new SlotOrigin(instant, asUtc.filter(_ -> !hasZone)));
    }

    /// An interval, or the difference of two times, in nanoseconds.
    private static BigDecimal length(JsonNode node, ZoneId zone, Instant now) {
        if (SelectNames.function(node).equals("-")) {
            var end = time(RangeDurations.argument(node, 0), zone, now);
            var begin = end.flatMap(_ -> time(RangeDurations.argument(node, 1), zone, now));
            if (end.isPresent() && begin.isPresent()) {
                return RangeDurations.nanos(
                        Duration.between(begin.get().instant(), end.get().instant()));
            }
        }
        return RangeDurations.nanos(node);
    }
}
