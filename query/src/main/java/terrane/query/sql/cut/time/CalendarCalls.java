package terrane.query.sql.cut.time;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.RowExpr.WholeValue;
import terrane.core.time.CalendarField;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.math.Rounding;
import terrane.query.sql.cut.time.ClockReader.Reading;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Turns what DuckDB reads from clocks and calendars into [RowExpr.Calendar]s.
public final class CalendarCalls {
    private static final List<String> DAYS =
            List.of("Monday Tuesday Wednesday Thursday Friday Saturday Sunday".split(" "));

    private static final List<String> MONTHS =
            List.of(
                    ("January February March April May June July August September October"
                                    + " November December")
                            .split(" "));

    private final Function<Expr, SqlType> types;
    private final ClockReader clocks;

    /// @param type in which the scan holds it; the expression may have a wider one
    public record Value(RowExpr number, SqlType type) {}

    /// The name of a day or month.
    ///
    /// @param number its place among the names, from 1
    public record Name(RowExpr number, List<String> names) {
        /// Null if the name is.
        public RowExpr isOneOf(List<String> texts) {
            return texts.stream()
                    .map(text -> names.indexOf(text) + 1)
                    .distinct()
                    .map(this::is)
                    .reduce(Operation.OR::of)
                    .orElseGet(() -> is(0));
        }

        private RowExpr is(int place) {
            return Operation.EQUAL.of(number, new WholeValue(place));
        }
    }

    /// @param values builds an operand in its own type
    public CalendarCalls(
            Binder binder, Function<Expr, SqlType> types, Function<Expr, RowExpr> values) {
        this.types = types;
        this.clocks = new ClockReader(binder, types, values);
    }

    /// @return empty if the outermost part of a resolved expression is no such function or cast
    public Optional<Value> of(Expr expression) {
        if (expression.is(Kind.CAST)) {
            return cast(expression.child(), types.apply(expression));
        }
        var all = expression.arguments();
        return switch (expression.function() + ":" + all.size()) {
            case "date_part:2", "datepart:2" -> part(unit(all.getFirst()), all.getLast());
            case "date_trunc:2", "datetrunc:2" -> start(unit(all.getFirst()), all.getLast());
            case "__to_local:2", "timezone:2" ->
                    clocks.local(expression).map(time -> new Value(time.micros(), SqlType.MICROS));
            default ->
                    all.size() == 1
                            ? part(expression.function(), all.getFirst())
                            : Optional.empty();
        };
    }

    /// @return empty if it is no call of `dayname` or `monthname`
    public Optional<Name> name(Expr call) {
        boolean isDay = call.function().equals("dayname");
        return (isDay || call.function().equals("monthname")) && call.arguments().size() == 1
                ? part(isDay ? "isodow" : "month", call.argument(0))
                        .map(part -> new Name(part.number(), isDay ? DAYS : MONTHS))
                : Optional.empty();
    }

    private static String unit(Expr name) {
        return TableReference.lower(name.text().orElse(""));
    }

    private Optional<Value> cast(Expr time, SqlType target) {
        if (target.equals(SqlType.DATE)) {
            return start("day", time);
        }
        if (!target.equals(SqlType.TIME) || !types.apply(time).equals(SqlType.MICROS)) {
            return Optional.empty();
        }
        return clocks.of(time)
                .map(reading -> {
                    var midnight =
                            ClockReader.times(
                                    reading.get(CalendarField.DATE),
                                    ClockReader.DAY_SECONDS * ClockReader.MICROS);
                    return new Value(
                            Operation.SUBTRACT.of(reading.micros(), midnight), SqlType.TIME);
                });
    }

    private Optional<Value> start(String unit, Expr time) {
        var field =
                switch (unit.replaceFirst("s$", "")) {
                    case "day" -> CalendarField.DATE;
                    case "week" -> CalendarField.WEEK_START;
                    case "month" -> CalendarField.MONTH_START;
                    case "quarter" -> CalendarField.QUARTER_START;
                    case "year" -> CalendarField.YEAR_START;
                    default -> null;
                };
        return Optional.ofNullable(field)
                .flatMap(
                        each -> clocks.of(time).map(own -> new Value(own.get(each), SqlType.DATE)));
    }

    private Optional<Value> part(String name, Expr time) {
        return form(name)
                .flatMap(form -> clocks.of(time).map(form))
                .map(number -> new Value(number, SqlType.BIGINT));
    }

    private static Optional<Function<Reading, RowExpr>> form(String part) {
        return Optional.ofNullable(
                switch (part) {
                    case "second", "seconds" -> field(CalendarField.SECOND);
                    case "minute", "minutes" -> field(CalendarField.MINUTE);
                    case "hour", "hours" -> field(CalendarField.HOUR);
                    case "day", "days", "dayofmonth" -> field(CalendarField.DAY);
                    case "isodow" -> field(CalendarField.ISODOW);
                    case "doy", "dayofyear" -> field(CalendarField.DAY_OF_YEAR);
                    case "week", "weeks", "weekofyear" -> field(CalendarField.WEEK);
                    case "month", "months" -> field(CalendarField.MONTH);
                    case "year", "years" -> field(CalendarField.YEAR);
                    case "isoyear" -> field(CalendarField.ISOYEAR);
                    case "dow", "dayofweek", "weekday" -> CalendarCalls::fromSunday;
                    case "quarter", "quarters" -> CalendarCalls::quarter;
                    case "yearweek" -> CalendarCalls::yearAndWeek;
                    default -> null;
                });
    }

    private static Function<Reading, RowExpr> field(CalendarField field) {
        return reading -> reading.get(field);
    }

    private static RowExpr fromSunday(Reading reading) {
        return Operation.REMAINDER.of(reading.get(CalendarField.ISODOW), new WholeValue(7));
    }

    private static RowExpr quarter(Reading reading) {
        return Rounding.truncate(
                Operation.ADD.of(reading.get(CalendarField.MONTH), new WholeValue(2)), 3);
    }

    private static RowExpr yearAndWeek(Reading reading) {
        return Operation.ADD.of(
                ClockReader.times(reading.get(CalendarField.ISOYEAR), 100),
                reading.get(CalendarField.WEEK));
    }
}
