package terrane.query.sql.rewrite;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.tree.Expr;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Casts: GreptimeDB's names of types, times in all units and zones, and text that is no integer.
final class Casts {
    /// GreptimeDB's and Arrow's names of types, in lower case.
    private static final Map<String, String> TYPES =
            Map.ofEntries(
                    Map.entry("float64", "DOUBLE"),
                    Map.entry("float32", "FLOAT"),
                    Map.entry("utf8", "VARCHAR"),
                    Map.entry("largeutf8", "VARCHAR"),
                    Map.entry("utf8view", "VARCHAR"),
                    Map.entry("date32", "DATE"),
                    Map.entry("timestampsecond", "TIMESTAMP_S"),
                    Map.entry("timestampmillisecond", "TIMESTAMP_MS"),
                    Map.entry("timestampmicrosecond", "TIMESTAMP_US"),
                    Map.entry("timestampnanosecond", "TIMESTAMP_NS"));

    private static final Pattern ARROW_TIME =
            Pattern.compile(
                    "timestamp\\((s|ms|us|µs|ns|second|millisecond|microsecond|nano.*)\\b.*");

    /// A date and a time of day, which more follows.
    private static final String ZONED = "\\d[ T]\\s*\\d+:[\\d:.]+\\s*[-+A-Za-z]";

    private final Expr cast;
    private final Expr value;
    private final Site site;
    private final Times times;

    private Casts(Expr cast, Site site) {
        this.cast = cast;
        this.value = cast.child();
        this.site = site;
        this.times = new Times(site);
    }

    static Optional<Expr> apply(Expr cast, Site site) {
        if (cast.typeName().startsWith(QuerySyntax.RANGE)) {
            return Optional.empty();
        }
        // A value of another type is null.
        boolean isLenient = cast.child().function().equals("json_get") && !cast.isTryCast();
        var known = isLenient ? cast.lenient() : cast;
        String name = TYPES.get(cast.typeName().toLowerCase(Locale.ROOT));
        var named = name == null ? known : known.withType(name);
        return new Casts(named, site)
                .converted()
                .or(() -> Optional.of(named).filter(_ -> isLenient || name != null));
    }

    /// `arrow_cast(x, 'Timestamp(ms)')`.
    static Optional<Expr> arrowCast(Expr call, Site site) {
        var cast = call.argument(0).cast(arrowType(call.argument(1).text().orElse("")));
        return apply(cast, site).or(() -> Optional.of(cast));
    }

    /// `TRY(…)` takes no function that raises an error, so text with a fraction fails in the cast.
    static void failQuietly(Expr part, Site site) {
        part.operands().forEach(operand -> failQuietly(operand, site));
        if (part.function().equals("__whole")) {
            var sql = "CASE WHEN __has_fraction($1) THEN '' ELSE $1 END";
            site.replace(part, Template.fill(sql, part.arguments(), site));
        }
    }

    /// `to_timestamp_millis` and the like: of a number in their unit, of text, or of a time.
    static Rule toTimestamp(SqlType target) {
        return (call, site) -> {
            var value = call.argument(0);
            var type = site.type(value);
            if (type.isFractional()) {
                return Optional.of(Times.ofUnits(Expr.call("floor", value), target));
            }
            boolean isTime =
                    type.isTimestamp() || type.equals(SqlType.DATE) || TimeText.isDated(value);
            if (isTime) {
                var times = new Times(site);
                return Optional.of(times.as(times.instant(value), target));
            }
            if (!type.equals(SqlType.TEXT) || value.text().isPresent()) {
                return Optional.empty();
            }
            var counted = Times.ofUnits(value.tryCast("BIGINT"), target);
            var parsed = new Times(site).parsed(value, target, false);
            return Optional.of(Expr.call("__first_known", counted, parsed));
        };
    }

    private static String arrowType(String type) {
        String name = type.toLowerCase(Locale.ROOT).replace(" ", "");
        var time = ARROW_TIME.matcher(name);
        if (time.matches()) {
            return switch (time.group(1)) {
                case "s", "second" -> "TIMESTAMP_S";
                case "ms", "millisecond" -> "TIMESTAMP_MS";
                case "us", "µs", "microsecond" -> "TIMESTAMP_US";
                default -> "TIMESTAMP_NS";
            };
        }
        if (!name.matches("[a-z]+[0-9]*")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_QUERY,
                    "arrow_cast does not know the type %s; use CAST(… AS …)",
                    TerraneException.quoted(type));
        }
        return type;
    }

    private Optional<Expr> converted() {
        var target = site.target(cast);
        boolean isOfTime =
                target.isTimestamp() || target.equals(SqlType.DATE) || target.equals(SqlType.TIME);
        if (isOfTime && site.type(value).equals(SqlType.JSON)) {
            var ofText = cast.withChild(jsonText(value));
            return apply(ofText, site).or(() -> Optional.of(ofText));
        }
        if (NestedParts.isNested(target)) {
            return toNested(target);
        }
        if (target.isTimestamp()) {
            return toTime(target);
        }
        if (target.isInteger() || target.isFractional()) {
            return toNumber(target);
        }
        if (target.equals(SqlType.DATE) || target.equals(SqlType.TIME)) {
            return toPartOfTime(target);
        }
        if (target.equals(SqlType.INTERVAL)) {
            return value.text().flatMap(Intervals::fromIso).map(Expr::ofText).map(cast::withChild);
        }
        if (target.equals(SqlType.BLOB)) {
            return value.text()
                    .map(Casts::escaped)
                    .filter(text -> !value.text().equals(Optional.of(text)))
                    .map(Expr::ofText)
                    .map(cast::withChild);
        }
        return target.equals(SqlType.TEXT) ? with(times.readable(value)) : Optional.empty();
    }

    /// A value of JSON without its quotes.
    static Expr jsonText(Expr json) {
        return Expr.call("json_extract_string", json, Expr.ofText("$"));
    }

    /// Each part is cast as it would be alone.
    private Optional<Expr> toNested(SqlType target) {
        if (value.text().isPresent() || !NestedParts.areAlike(site.type(value), target)) {
            return Optional.empty();
        }
        String sql = cast.isTryCast() ? "TRY_CAST($1 AS %s)" : "CAST($1 AS %s)";
        return with(
                NestedParts.mapped(
                        value,
                        (part, each, place) ->
                                part.in(target)
                                        .map(type -> sql.formatted(type.name()))
                                        .map(text -> Template.fill(text, List.of(each), place))
                                        .flatMap(alone -> apply(alone, place))
                                        .orElse(each),
                        site));
    }

    /// DuckDB takes bytes beyond ASCII only as escapes.
    private static String escaped(String text) {
        var escaped = new StringBuilder();
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            escaped.append(each >= 0 ? Character.toString(each) : "\\x%02X".formatted(each));
        }
        return escaped.toString();
    }

    private Optional<Expr> with(Expr other) {
        return other.equals(value) ? Optional.empty() : Optional.of(cast.withChild(other));
    }

    private Optional<Expr> toTime(SqlType target) {
        if (value.text().isPresent()) {
            var time =
                    cast.isTryCast() ? TimeText.tryRead(value, site) : TimeText.read(value, site);
            return time.filter(_ -> TimeText.isMisread(value, site))
                    .map(instant -> constant(instant, target));
        }
        var source = site.type(value);
        if (source.isInteger()) {
            // A TIMESTAMP without more has milliseconds in GreptimeDB.
            boolean isPlain = !cast.typeName().contains("_");
            return Optional.of(Times.ofUnits(value, isPlain ? SqlType.MILLIS : target));
        }
        if (source.equals(SqlType.TEXT)) {
            return Optional.of(times.parsed(value, target, cast.isTryCast()));
        }
        if (source.equals(SqlType.DATE) && !times.isUtc()) {
            return with(times.midnight(value));
        }
        boolean isCut = source.isTimestamp() && source.unitsPerSecond() > target.unitsPerSecond();
        return isCut ? Optional.of(times.as(value, target)) : Optional.empty();
    }

    /// `TIMESTAMP '…'` and `TIMESTAMPTZ '…'` name no unit, and keep all of their digits.
    private Expr constant(Instant instant, SqlType target) {
        var cut = TimeText.cut(instant, target);
        boolean hasUnit = cast.typeName().contains("_");
        return hasUnit || cut.equals(instant)
                ? cast.withChild(TimeText.text(cut))
                : TimeText.exact(instant);
    }

    private Optional<Expr> toNumber(SqlType target) {
        if (value.text().isPresent()) {
            boolean isFraction = target.isInteger() && !isWhole(value.text().get());
            return isFraction ? with(wholeText()) : Optional.empty();
        }
        if (value.function().equals("json_get")) { // true is 1, and a fraction is cut
            var numeral = Expr.call("__json_numeral", value);
            return with(target.isInteger() ? Expr.call("__without_fraction", numeral) : numeral);
        }
        var source = site.type(value);
        if (source.isTimestamp()) {
            return with(times.units(value));
        }
        if (source.equals(SqlType.DATE)) {
            return with(Expr.operator(value, "-", Expr.ofText("1970-01-01").cast("DATE")));
        }
        return source.equals(SqlType.TEXT) && target.isInteger()
                ? with(wholeText())
                : Optional.empty();
    }

    /// DuckDB would round the number in the text.
    private Expr wholeText() {
        return Expr.call(cast.isTryCast() ? "__whole_or_null" : "__whole", value);
    }

    /// Whether text has no fraction, also because it is no number.
    static boolean isWhole(String text) {
        try {
            return new BigDecimal(text.strip()).stripTrailingZeros().scale() <= 0;
        } catch (NumberFormatException e) {
            return true;
        }
    }

    private Optional<Expr> toPartOfTime(SqlType target) {
        if (value.text().isPresent()) {
            return TimeText.hasZone(value) && !cast.isTryCast()
                    ? with(times.local(times.instant(value)))
                    : Optional.empty();
        }
        var source = site.type(value);
        if (source.isInteger() && target.equals(SqlType.DATE)) {
            var epoch = Expr.ofText("1970-01-01").cast("DATE");
            return Optional.of(Expr.operator(epoch, "+", value.cast("INTEGER")));
        }
        if (source.equals(SqlType.TEXT)) {
            var local = times.local(times.parsed(value, SqlType.MICROS, cast.isTryCast()));
            return Optional.of(
                    Template.fill(
                            "CASE WHEN regexp_matches($1, '%s') THEN $2 ELSE $3 END"
                                    .formatted(ZONED),
                            List.of(value, cast.withChild(local), cast),
                            site));
        }
        boolean isNative =
                !source.isTimestamp() || (times.isUtc() && source.equals(SqlType.MICROS));
        return isNative ? Optional.empty() : with(times.local(value).cast("TIMESTAMP"));
    }
}
