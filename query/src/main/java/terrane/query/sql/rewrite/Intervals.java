package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.guard.EqualIntervals;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/// Reads intervals that are constant.
final class Intervals {
    private static final Pattern ISO =
            Pattern.compile(
                    "(?i)(-?)P(?:(\\d+)Y)?(?:(\\d+)M)?(?:(\\d+)W)?(?:(\\d+)D)?"
                            + "(?:T(?:(\\d+)H)?(?:(\\d+)M)?(?:([\\d.]+)S)?)?");

    private static final Map<String, Parts> CONSTRUCTORS =
            Map.of(
                    "to_years", new Parts(true, false, false),
                    "to_quarters", new Parts(true, false, false),
                    "to_months", new Parts(true, false, false),
                    "to_weeks", new Parts(false, true, false),
                    "to_days", new Parts(false, true, false),
                    "to_hours", new Parts(false, false, true),
                    "to_minutes", new Parts(false, false, true),
                    "to_seconds", new Parts(false, false, true),
                    "to_milliseconds", new Parts(false, false, true),
                    "to_microseconds", new Parts(false, false, true));

    private Intervals() {}

    /// Which parts of an interval may be other than zero.
    record Parts(boolean hasMonths, boolean hasDays, boolean hasTime) {}

    static Parts parts(Expr written, Site site) {
        var interval = EqualIntervals.original(written);
        var constructed = CONSTRUCTORS.get(interval.function());
        if (constructed != null) {
            return constructed;
        }
        return site.binder()
                .value(interval.cast("INTERVAL")) // such as `1 year 2 months 3 days 04:00:00`
                .map(text ->
                        new Parts(
                                text.contains("year") || text.contains("mon"),
                                text.contains("day"),
                                text.contains(":") && !text.equals("00:00:00")))
                .orElse(new Parts(true, true, true));
    }

    /// Text as an interval; any other value as it is.
    static Expr of(Expr value) {
        return value.text()
                .map(text -> Expr.ofText(fromIso(text).orElse(text)).cast("INTERVAL"))
                .orElse(value);
    }

    /// Writes `P1DT12H` as `1 days 12 hours`.
    static Optional<String> fromIso(String text) {
        var match = ISO.matcher(text);
        if (!match.matches()) {
            return Optional.empty();
        }
        var units = List.of("years", "months", "weeks", "days", "hours", "minutes", "seconds");
        var parts = new StringJoiner(" ");
        for (int i = 0; i < units.size(); i++) {
            if (match.group(i + 2) != null) {
                parts.add(match.group(1) + match.group(i + 2) + " " + units.get(i));
            }
        }
        return Optional.of(parts.toString()).filter(written -> !written.isEmpty());
    }
}
