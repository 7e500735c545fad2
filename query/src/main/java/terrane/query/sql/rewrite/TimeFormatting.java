package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `date_format`, `to_char` and `strftime`, which write a time as the session's clocks show it.
/// DuckDB's `strftime` writes most fields; this class joins the others to them.
final class TimeFormatting {
    private static final Pattern FIELD =
            Pattern.compile("%(?:\\.[369]?f|[369]f|:z|-?.)", Pattern.DOTALL);

    /// Fields that DuckDB calls differently.
    private static final Map<String, String> SPELLINGS =
            Map.ofEntries(
                    Map.entry("%F", "%Y-%m-%d"),
                    Map.entry("%T", "%H:%M:%S"),
                    Map.entry("%R", "%H:%M"),
                    Map.entry("%D", "%m/%d/%y"),
                    Map.entry("%r", "%I:%M:%S %p"),
                    Map.entry("%h", "%b"),
                    Map.entry("%t", "\t"),
                    Map.entry("%3f", "%g"),
                    Map.entry("%6f", "%f"),
                    Map.entry("%.3f", ".%g"),
                    Map.entry("%.6f", ".%f"));

    /// Fields that it lacks or gets wrong, over the local time, the nanoseconds within its
    /// microsecond, and the offset in seconds.
    private static final Map<String, String> COMPUTED =
            Map.ofEntries(
                    Map.entry("%n", "__nine_digits($1, $2)"),
                    Map.entry("%9f", "__nine_digits($1, $2)"),
                    Map.entry("%.9f", "'.' || __nine_digits($1, $2)"),
                    Map.entry("%.f", "__fraction($1, $2)"),
                    Map.entry("%z", "__offset_text($3, '')"),
                    Map.entry(
                            "%+",
                            "strftime($1, '%Y-%m-%dT%H:%M:%S') || __fraction($1, $2)"
                                    + " || __offset_text($3, ':')"),
                    Map.entry("%:z", "__offset_text($3, ':')"),
                    Map.entry("%Z", "CASE WHEN $3 = 0 THEN 'UTC' ELSE __offset_text($3, ':') END"),
                    Map.entry("%s", "(__epoch_s($1) - $3)::VARCHAR"),
                    Map.entry("%e", "lpad(strftime($1, '%-d'), 2, ' ')"),
                    Map.entry("%k", "lpad(strftime($1, '%-H'), 2, ' ')"),
                    Map.entry("%l", "lpad(strftime($1, '%-I'), 2, ' ')"),
                    Map.entry("%P", "lower(strftime($1, '%p'))"));

    private TimeFormatting() {}

    static Optional<Expr> dateFormat(Expr call, Site site) {
        return format(call.argument(0), call.argument(1), site);
    }

    /// DuckDB takes its arguments in either order.
    static Optional<Expr> strftime(Expr call, Site site) {
        if (new Times(site).isUtc()) {
            return Optional.empty();
        }
        return site.type(call.argument(1)).isTimestamp()
                ? format(call.argument(1), call.argument(0), site)
                : dateFormat(call, site);
    }

    /// A pattern without `%` is one of PostgreSQL's.
    static Optional<Expr> toChar(Expr call, Site site) {
        var value = call.argument(0);
        var pattern = call.argument(1);
        var times = new Times(site);
        var type = site.type(value);
        if (type.isInteger() || type.isFractional()) {
            return Optional.of(Expr.call("__pg_number_text", value.cast("VARCHAR"), pattern));
        }
        if (site.binder().value(pattern).filter(text -> text.contains("%")).isPresent()) {
            return dateFormat(call, site)
                    .or(() -> Optional.of(Expr.call("date_format", value, pattern)));
        }
        if (type.equals(SqlType.INTERVAL) || type.equals(SqlType.TIME)) {
            var interval =
                    type.equals(SqlType.TIME) ? value.cast("VARCHAR").cast("INTERVAL") : value;
            return Optional.of(Expr.call("__interval_to_char", interval, pattern));
        }
        var time = times.instant(value);
        var micros = times.cut(time).cast("TIMESTAMP");
        return Optional.of(
                Expr.call("__time_to_char", micros, nanos(time, site), times.zone(), pattern));
    }

    static String inDuckSpelling(String pattern) {
        return FIELD.matcher(pattern)
                .replaceAll(field ->
                        Matcher.quoteReplacement(
                                SPELLINGS.getOrDefault(field.group(), field.group())));
    }

    /// DuckDB refuses an empty pattern.
    private static Expr strftime(Expr local, String pattern) {
        var text = Expr.ofText(pattern);
        return pattern.isEmpty() ? text : Expr.call("strftime", local, text);
    }

    private static Expr nanos(Expr time, Site site) {
        return site.type(time).hasNanos()
                ? Expr.call("__nanos", new Times(site).withoutZone(time))
                : Expr.ofInteger(0);
    }

    private static Optional<Expr> format(Expr value, Expr patternArgument, Site site) {
        var times = new Times(site);
        var time = times.instant(value);
        var pattern = site.binder().value(patternArgument);
        if (!site.type(time).isTimestamp() || pattern.isEmpty()) {
            return Optional.empty();
        }
        boolean isDay = site.type(value).equals(SqlType.DATE);
        var local = isDay ? value.cast("TIMESTAMP") : times.local(time);
        var offset = Expr.call("__offset", times.cut(time), times.zone());
        var inputs = List.of(local, nanos(time, site), offset);
        var pieces = new ArrayList<Expr>();
        var plain = new StringBuilder();
        var field = FIELD.matcher(pattern.get());
        int end = 0;
        for (; field.find(); end = field.end()) {
            plain.append(pattern.get(), end, field.start());
            String template = COMPUTED.get(field.group());
            if (template == null) {
                plain.append(SPELLINGS.getOrDefault(field.group(), field.group()));
                continue;
            }
            pieces.add(strftime(local, plain.toString()));
            pieces.add(Template.fill(template, inputs, site));
            plain.setLength(0);
        }
        plain.append(pattern.get().substring(end));
        pieces.add(strftime(local, plain.toString()));
        return pieces.stream().reduce((left, right) -> Expr.operator(left, "||", right));
    }
}
