package terrane.query.sql.cut.time;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Recognizes the functions that put the time index into buckets, as the rules have written them.
public final class GrainFinder {
    private static final long MICRO = 1_000;

    /// DuckDB's `time_bucket` counts from Monday, 3 January 2000.
    private static final long MONDAY = 946_857_600_000_000_000L;

    /// A longer one could lead back to the odd offsets that zones had before 1980.
    private static final Duration SHIFT_MAX = Duration.ofDays(31);

    /// Parts of a time, which are also the names of functions.
    private static final Map<Pattern, ChronoUnit> PARTS =
            Map.of(
                    Pattern.compile("seconds?|secs?|s"),
                    ChronoUnit.SECONDS,
                    Pattern.compile("minutes?|mins?|m"),
                    ChronoUnit.MINUTES,
                    Pattern.compile("hours?|hrs?|h"),
                    ChronoUnit.HOURS,
                    Pattern.compile(
                            "(day|week|month|quarter|year|decade)s?|d|w|y|dow|doy|isodow"
                                    + "|isoyear|dayof(week|month|year)|week(day|ofyear)"
                                    + "|yearweek|(day|month)name|last_day|century|millennium"),
                    ChronoUnit.DAYS);

    /// Patterns of `strftime` that show no part below a unit; the longest unit first.
    private static final String DATE_PATTERN = "[^%]|%-?[aAbBdjmuUVwWyYG%]";

    private static final List<Map.Entry<Pattern, ChronoUnit>> FORMATS =
            List.of(
                    Map.entry(Pattern.compile("(" + DATE_PATTERN + "){0,99}"), ChronoUnit.DAYS),
                    Map.entry(
                            Pattern.compile("(" + DATE_PATTERN + "|%-?[HIp]){0,99}"),
                            ChronoUnit.HOURS),
                    Map.entry(
                            Pattern.compile("(" + DATE_PATTERN + "|%-?[HIpM]){0,99}"),
                            ChronoUnit.MINUTES),
                    Map.entry(
                            Pattern.compile("(" + DATE_PATTERN + "|%-?[HIpMS]){0,99}"),
                            ChronoUnit.SECONDS));

    /// The keywords of `to_char` that show a part below a unit; the longest unit first. Text in
    /// quotes may look like one, which makes the spans finer than they need be.
    private static final List<Map.Entry<Pattern, ChronoUnit>> FINER_KEYWORDS =
            List.of(
                    Map.entry(
                            Pattern.compile("(?i)HH|[AP]\\.?M|MI|SS|MS|US|FF|TZ|OF"),
                            ChronoUnit.DAYS),
                    Map.entry(Pattern.compile("(?i)MI|SS|MS|US|FF|TZ|OF"), ChronoUnit.HOURS),
                    Map.entry(Pattern.compile("(?i)SS|MS|US|FF|TZ|OF"), ChronoUnit.MINUTES),
                    Map.entry(Pattern.compile("(?i)MS|US|FF"), ChronoUnit.SECONDS));

    private final FlatRelation relation;
    private final Binder binder;
    private final Function<Expr, SqlType> types;

    /// The time index in another form.
    ///
    /// @param zone if it is a local time
    /// @param grid before that, it was moved by whole spans of this, and alike within each
    private record View(Optional<ZoneId> zone, Optional<TimeGrain> grid, boolean hasNanos) {
        TimeGrain of(TimeGrain local) {
            var own = zone.map(local::in).orElse(local);
            return grid.map(own::and).orElse(own);
        }

        View withNanos(boolean has) {
            return new View(zone, grid, has);
        }

        View in(ZoneId local) {
            return new View(Optional.of(local), grid, false);
        }

        View moved(TimeGrain by) {
            return new View(zone, Optional.of(grid.map(by::and).orElse(by)), false);
        }
    }

    public GrainFinder(FlatRelation relation, Binder binder, Function<Expr, SqlType> types) {
        this.relation = relation;
        this.binder = binder;
        this.types = types;
    }

    /// @return empty if the outermost function of a resolved expression is no such function
    public Optional<TimeGrain> find(Expr expression) {
        try {
            if (expression.is(Kind.CAST) && expression.typeName().equalsIgnoreCase("DATE")) {
                return of(expression.child(), Optional.of(TimeGrain.of(ChronoUnit.DAYS)));
            }
            return expression.is(Kind.FUNCTION) ? call(expression) : Optional.empty();
        } catch (ArithmeticException | DateTimeException | NumberFormatException e) {
            return Optional.empty(); // too long, or wrong, which DuckDB will say
        }
    }

    private Optional<TimeGrain> call(Expr call) {
        var all = call.arguments();
        return switch (call.function() + ":" + all.size()) {
            case "date_trunc:2", "datetrunc:2", "date_part:2", "datepart:2" ->
                    of(all.get(1), binder.value(all.get(0)).flatMap(GrainFinder::part));
            case "date_diff:3", "datediff:3" -> crossings(all);
            case "date_bin:2" -> of(all.get(1), buckets(all.get(0), 0));
            case "time_bucket:2" -> of(all.get(1), buckets(all.get(0), MONDAY));
            case "date_bin:3", "__date_bin:3", "time_bucket:3" ->
                    of(
                            all.get(1),
                            origin(all.get(2)).flatMap(origin -> buckets(all.get(0), origin)));
            case "strftime:2" -> // it does not round nanoseconds
                    view(all.get(0))
                            .flatMap(view ->
                                    binder.value(all.get(1))
                                            .flatMap(GrainFinder::format)
                                            .map(view::of));
            case "__time_to_char:4" ->
                    of(
                            all.get(0),
                            binder.value(all.get(3))
                                    .flatMap(GrainFinder::keywords)
                                    .flatMap(local -> zone(all.get(2)).map(local::in)));
            case "left:2", "substr:3", "substring:3" ->
                    TextPrefix.of(call, types).flatMap(this::prefix);
            case "__offset:2" -> of(all.get(0), offsets(all.get(1)));
            case "__window_start:3" ->
                    find(all.get(0))
                            .flatMap(start -> of(all.get(1), offsets(all.get(2))).map(start::and));
            case "__span:3" -> span(all.get(0), all.get(1), all.get(2));
            default -> all.size() == 1 ? of(all.get(0), part(call.function())) : Optional.empty();
        };
    }

    /// A text does not round nanoseconds.
    private Optional<TimeGrain> prefix(TextPrefix prefix) {
        var unit = prefix.unit().isDateBased() ? ChronoUnit.DAYS : prefix.unit();
        return view(prefix.time()).map(view -> view.of(TimeGrain.of(unit)));
    }

    /// `date_diff` between the time and a constant counts the ends of a part.
    private Optional<TimeGrain> crossings(List<Expr> arguments) {
        var times = arguments.stream().skip(1).filter(each -> each.has(Kind.COLUMN_REF)).toList();
        return times.size() == 1 && arguments.stream().noneMatch(each -> each.has(Kind.SUBQUERY))
                ? of(times.getFirst(), arguments.getFirst().text().flatMap(GrainFinder::part))
                : Optional.empty();
    }

    /// DuckDB would round nanoseconds.
    Optional<TimeGrain> of(Expr time, Optional<TimeGrain> grain) {
        return grain.flatMap(
                own -> view(time).filter(view -> !view.hasNanos()).map(view -> view.of(own)));
    }

    private static Optional<TimeGrain> part(String name) {
        return PARTS.entrySet().stream()
                .filter(part -> part.getKey().matcher(TableReference.lower(name)).matches())
                .map(part -> TimeGrain.of(part.getValue()))
                .findFirst();
    }

    private static Optional<TimeGrain> format(String pattern) {
        return FORMATS.stream()
                .filter(format -> format.getKey().matcher(pattern).matches())
                .map(format -> TimeGrain.of(format.getValue()))
                .findFirst();
    }

    private static Optional<TimeGrain> keywords(String pattern) {
        return FINER_KEYWORDS.stream()
                .filter(finer -> !finer.getKey().matcher(pattern).find())
                .map(finer -> TimeGrain.of(finer.getValue()))
                .findFirst();
    }

    /// Within which a zone has one offset.
    private Optional<TimeGrain> offsets(Expr zone) {
        return zone(zone).map(TimeGrain.of(ChronoUnit.DAYS)::in);
    }

    private Optional<ZoneId> zone(Expr name) {
        return binder.value(name).map(ZoneId::of);
    }

    Optional<Long> number(Expr constant) {
        return constant.digits().or(() -> binder.value(constant)).map(Long::parseLong);
    }

    private Optional<Long> origin(Expr time) {
        return Optional.of(time)
                .filter(_ -> !relation.hasForeignName(time) && types.apply(time).isTimestamp())
                .flatMap(_ -> number(Expr.call("epoch_us", time.cast("TIMESTAMP"))))
                .map(micros -> Math.multiplyExact(micros, MICRO));
    }

    /// Months begin at midnight, or at the origin's time of day.
    private Optional<TimeGrain> buckets(Expr width, long origin) {
        var interval = width.cast("INTERVAL");
        var months = number(Expr.call("__months", interval));
        if (months.filter(count -> count != 0).isPresent()) {
            var days = TimeGrain.of(ChronoUnit.DAYS);
            return Optional.of(days.and(TimeGrain.of(days.length(), origin)));
        }
        return months.flatMap(_ -> number(Expr.call("epoch_us", interval)))
                .filter(micros -> micros > 0)
                .map(micros -> TimeGrain.of(Math.multiplyExact(micros, MICRO), origin));
    }

    private Optional<TimeGrain> span(Expr count, Expr length, Expr phase) {
        var all = count.arguments();
        long unit = count.function().equals("epoch_us") ? MICRO : 1;
        var grain =
                number(length)
                        .filter(each -> each > 0)
                        .flatMap(each ->
                                number(phase)
                                        .map(begin ->
                                                TimeGrain.of(
                                                        Math.multiplyExact(each, unit),
                                                        Math.multiplyExact(begin, unit))));
        return switch (count.function() + ":" + all.size()) {
            case "epoch_us:1" -> of(all.getFirst(), grain);
            case "epoch_ns:1" -> view(all.getFirst()).flatMap(view -> grain.map(view::of));
            case "__local_nanos:2" ->
                    view(all.getFirst())
                            .flatMap(view ->
                                    zone(all.getLast())
                                            .flatMap(zone ->
                                                    grain.map(each -> view.of(each.in(zone)))));
            default -> Optional.empty();
        };
    }

    private Optional<View> view(Expr time) {
        var stored =
                relation.stored(time)
                        .filter(column -> column.semantic() == Column.Semantic.TIMESTAMP);
        if (stored.isPresent()) {
            return Optional.of(
                    new View(
                            Optional.empty(),
                            Optional.empty(),
                            stored.get().type() == ColumnType.TIMESTAMP_NANOSECOND));
        }
        if (time.is(Kind.CAST) && time.typeName().equalsIgnoreCase(SqlType.NANOS.name())) {
            return view(time.child()).map(view -> view.withNanos(true));
        }
        if (time.is(Kind.CAST)) {
            boolean isMicros =
                    time.typeName().matches("(?i)TIMESTAMP(TZ| WITH TIME ZONE)?")
                            && !time.node().path("type_expr").has("children");
            return view(time.child()).filter(view -> isMicros && !view.hasNanos());
        }
        var all = time.arguments();
        return switch (time.function() + ":" + all.size()) {
            case "__cut_nanos:1" -> view(all.getFirst()).map(view -> view.withNanos(false));
            case "__to_local:2" ->
                    plain(all.getFirst()).flatMap(view -> zone(all.getLast()).map(view::in));
            case "timezone:2" ->
                    plain(all.getLast()).flatMap(view -> grid(all.getFirst()).map(view::moved));
            case "+:2", "-:2" ->
                    plain(all.getFirst())
                            .flatMap(view ->
                                    offset(all.getLast())
                                            .filter(_ -> time.function().equals("+"))
                                            .map(view::in)
                                            .or(() -> shift(all.getLast()).map(view::moved)));
            default -> Optional.empty();
        };
    }

    /// Whether it is the time index, at most in another unit or in a zone with one offset.
    boolean isEven(Expr time) {
        return view(time)
                .filter(view ->
                        view.grid().isEmpty()
                                && view.zone().stream()
                                        .allMatch(zone -> zone.getRules().isFixedOffset()))
                .isPresent();
    }

    private Optional<View> plain(Expr time) {
        return view(time).filter(view -> view.zone().isEmpty() && !view.hasNanos());
    }

    /// At most quarter hours, because DuckDB may know other changes of a zone than Java does.
    private Optional<TimeGrain> grid(Expr zone) {
        return offsets(zone).map(TimeGrain.of(Duration.ofMinutes(15).toNanos(), 0)::and);
    }

    /// The length of an interval without months.
    private Optional<TimeGrain> shift(Expr interval) {
        return Optional.of(interval)
                .filter(_ ->
                        !interval.has(Kind.COLUMN_REF)
                                && types.apply(interval).equals(SqlType.INTERVAL))
                .flatMap(_ -> number(Expr.call("__months", interval)))
                .filter(months -> months == 0)
                .flatMap(_ -> number(Expr.call("epoch_us", interval)))
                .map(micros -> Math.absExact(Math.multiplyExact(micros, MICRO)))
                .filter(nanos -> nanos > 0 && nanos <= SHIFT_MAX.toNanos())
                .map(nanos -> TimeGrain.of(nanos, 0));
    }

    /// The rules add the offset of a zone that has only one.
    private Optional<ZoneId> offset(Expr interval) {
        return interval.function().equals("to_seconds") && interval.arguments().size() == 1
                ? number(interval.argument(0))
                        .map(seconds -> ZoneOffset.ofTotalSeconds(Math.toIntExact(seconds)))
                : Optional.empty();
    }
}
