package terrane.query.sql.cut.time;

import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.time.CalendarField;
import terrane.core.time.CalendarSpans;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.time.ClockReader.Reading;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Finds fields of a calendar that give a function of a time one value, where the scan does not
/// compute it. A year has 1,440 texts of `%H:%M`, and half a million spans of a minute.
public final class CalendarKeys {
    private static final Pattern WHOLE_DATE =
            Pattern.compile("%Y([-/]?%m([-/]?%d)?)?|YYYY([-/]MM([-/]DD)?)?");

    private final Binder binder;
    private final Function<Expr, SqlType> types;
    private final ClockReader clocks;
    private final GrainFinder grains;

    private record Shown(Set<CalendarField> fields, Reading time) {
        /// Even days are spans, and so are their hours and minutes in any zone.
        boolean beatsSpans() {
            return !fields.contains(CalendarField.DATE)
                    || (fields.size() == 1 && !time.zone().getRules().isFixedOffset());
        }

        List<RowExpr> keys() {
            return fields.stream().map(time::get).toList();
        }
    }

    /// @param values builds an operand in its own type
    public CalendarKeys(
            FlatRelation relation,
            Binder binder,
            Function<Expr, SqlType> types,
            Function<Expr, RowExpr> values) {
        this.binder = binder;
        this.types = types;
        this.clocks = new ClockReader(binder, types, values);
        this.grains = new GrainFinder(relation, binder, types);
    }

    /// @param call resolved
    /// @return none if there are no such fields, or if spans would do as well
    public List<RowExpr> of(Expr call) {
        return shown(call)
                .filter(Shown::beatsSpans)
                .or(() -> ofLocalDays(call).filter(Shown::beatsSpans))
                .map(Shown::keys)
                .orElse(List.of());
    }

    /// As [#of], for a text that has another value for each value of these fields.
    public List<RowExpr> ofWholeDate(Expr call) {
        var format =
                call.arguments().isEmpty()
                        ? Optional.<String>empty()
                        : call.arguments().getLast().text();
        return format.filter(WHOLE_DATE.asMatchPredicate())
                .flatMap(_ -> shown(call))
                .map(Shown::keys)
                .orElse(List.of());
    }

    private Optional<Shown> shown(Expr call) {
        var all = call.arguments();
        return switch (call.function() + ":" + all.size()) {
            case "strftime:2" ->
                    binder.value(all.getLast())
                            .flatMap(ShownFields::ofStrftime)
                            .flatMap(fields -> shown(fields, clocks.of(cut(all.getFirst()))));
            case "__time_to_char:4" ->
                    binder.value(all.getLast())
                            .flatMap(ShownFields::ofToChar)
                            .flatMap(fields ->
                                    shown(
                                            fields,
                                            clocks.instant(
                                                    all.getFirst(), clocks.zone(all.get(2)))));
            case "dayname:1" -> shown(Set.of(CalendarField.ISODOW), clocks.of(all.getFirst()));
            case "monthname:1" -> shown(Set.of(CalendarField.MONTH), clocks.of(all.getFirst()));
            case "last_day:1" ->
                    shown(Set.of(CalendarField.MONTH_START), clocks.of(all.getFirst()));
            default ->
                    TextPrefix.of(call, types)
                            .filter(prefix -> prefix.unit().compareTo(ChronoUnit.MONTHS) >= 0)
                            .flatMap(prefix ->
                                    shown(
                                            Set.of(CalendarField.MONTH_START),
                                            clocks.of(cut(prefix.time()))));
        };
    }

    /// `strftime` does not round nanoseconds.
    private Expr cut(Expr time) {
        if (time.function().equals("__with_nanos")) {
            return time.argument(0);
        }
        return types.apply(time).equals(SqlType.NANOS) ? Expr.call("__cut_nanos", time) : time;
    }

    private static Optional<Shown> shown(Set<CalendarField> fields, Optional<Reading> time) {
        return time.map(reading -> new Shown(fields, reading));
    }

    /// For a bucket of whole days in a zone, whose spans are hours.
    private Optional<Shown> ofLocalDays(Expr call) {
        var inUtc = Trees.copy(call);
        var locals =
                Trees.parts(inUtc)
                        .filter(part ->
                                part.function().matches("__to_local|__local_nanos")
                                        && part.has(Kind.COLUMN_REF))
                        .toList();
        if (locals.size() != 1) {
            return Optional.empty();
        }
        var local = locals.getFirst();
        var time = Trees.copy(local.argument(0));
        var zone = clocks.zone(local.argument(1));
        boolean hasNanos = local.function().equals("__local_nanos");
        local.become(hasNanos ? Expr.call("epoch_ns", Trees.copy(time)) : Trees.copy(time));
        return grains.find(inUtc)
                .map(grain -> grain.spans(ColumnType.TIMESTAMP_SECOND))
                .filter(spans ->
                        spans.length() % ClockReader.DAY_SECONDS == 0
                                && spans.phase() % ClockReader.DAY_SECONDS == 0
                                && spans.since() == Long.MIN_VALUE)
                .flatMap(_ ->
                        shown(
                                Set.of(CalendarField.DATE),
                                clocks.instant(
                                        hasNanos ? Expr.call("__cut_nanos", time) : time, zone)));
    }

    /// The spans in each of which some keys together have another value.
    ///
    /// @param keys as the scan computes them
    public static Optional<CalendarSpans> spans(List<RowExpr> keys, Column time) {
        var read =
                keys.stream()
                        .map(CalendarKeys::unscaled)
                        .filter(RowExpr.Calendar.class::isInstance)
                        .map(RowExpr.Calendar.class::cast)
                        .filter(each -> each.time().equals(new RowExpr.Stored(time.id())))
                        .toList();
        var zones = read.stream().map(RowExpr.Calendar::zone).distinct().toList();
        var fields =
                ShownFields.joined(
                        read.stream().map(RowExpr.Calendar::field).collect(Collectors.toSet()));
        return fields.stream()
                .findFirst()
                .filter(CalendarSpans::hasSpans)
                .filter(_ -> read.size() == keys.size() && zones.size() == 1 && fields.size() == 1)
                .map(field ->
                        new CalendarSpans(field, time.type().unitsPerSecond(), zones.getFirst()));
    }

    /// A day that is given as a time is a product.
    private static RowExpr unscaled(RowExpr key) {
        return key instanceof RowExpr.Call(var operation, var operands)
                        && operation == RowExpr.Operation.MULTIPLY
                        && operands.getLast() instanceof RowExpr.WholeValue(long factor)
                        && factor > 0
                ? operands.getFirst()
                : key;
    }
}
