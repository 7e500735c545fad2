package terrane.query.sql.cut.time;

import terrane.core.table.Column;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Recognizes the expressions that only rise, or only fall, with the time index, as the rules have
/// written them. Their values at two times enclose those of all times between, from the year 1000
/// to 9999.
final class MonotoneTime {
    /// The last days of a long month lead to one day of a short one.
    private static final long MONTHS_SLACK = Duration.ofDays(8).toSeconds();

    /// Parts of a time that begin again in each longer one.
    private static final Map<String, String> PERIODS =
            Map.of("quarter", "year", "month", "year", "day", "month", "hour", "day");

    /// The beginnings of ISO 8601, with any punctuation.
    private static final Pattern FORMAT = format("[-/:. T_]", "%Y", "%m", "%d", "%H", "%M", "%S");

    /// `to_char` reads `DDTHH24` as the ordinal of the day, and shows no hour.
    private static final Pattern KEYWORDS =
            format("[-/:. _]", "YYYY", "MM", "DD", "HH24", "MI", "SS");

    private final FlatRelation relation;
    private final CutScope scope;
    private final Function<Expr, SqlType> types;

    /// @param slackSeconds the two times must lie so much further apart, because the value may step
    ///   back a little, as a local time does
    /// @param guards must each have one value at both times
    record Form(long slackSeconds, List<Expr> guards) {
        private Form wider(long seconds) {
            return new Form(slackSeconds + seconds, guards);
        }

        private Form within(Expr guard) {
            return new Form(
                    slackSeconds, Stream.concat(guards.stream(), Stream.of(guard)).toList());
        }
    }

    MonotoneTime(FlatRelation relation, CutScope scope, Function<Expr, SqlType> types) {
        this.relation = relation;
        this.scope = scope;
        this.types = types;
    }

    private static Pattern format(String separator, String... fields) {
        String rest = "";
        for (var field : List.of(fields).reversed()) {
            rest = "(%s%s?%s)?".formatted(field, separator, rest);
        }
        return Pattern.compile(rest);
    }

    /// Whether an expression has one value in a statement, and needs no table for it.
    boolean isConstant(Expr expression) {
        return Trees.isStable(expression, scope.functions())
                && Stream.of(Kind.COLUMN_REF, Kind.LAMBDA, Kind.COLLATE).noneMatch(expression::has);
    }

    /// @return empty if a resolved expression has another form
    Optional<Form> of(Expr value) {
        if (value.is(Kind.COLUMN_REF)) {
            return relation.stored(value)
                    .filter(column -> column.semantic() == Column.Semantic.TIMESTAMP)
                    .map(_ -> new Form(0, List.of()));
        }
        if (value.is(Kind.CAST)) {
            return of(value.child()).filter(_ -> !value.isTryCast() && keepsOrder(value));
        }
        if (!value.is(Kind.FUNCTION) || value.hasNamedArgument() || value.receiver().size() > 1) {
            return Optional.empty();
        }
        var all = value.arguments();
        var varying = all.stream().filter(each -> !isConstant(each)).toList();
        if (varying.size() == 2 && addsNanos(value)) {
            return of(all.getFirst()).flatMap(form -> ofTime(value, 0, form.wider(1)));
        }
        if (varying.size() != 1) {
            return Optional.empty();
        }
        int place = all.indexOf(varying.getFirst());
        return of(all.get(place)).flatMap(form -> call(value, place, form));
    }

    /// Whether the second argument only gives the first its nanoseconds back.
    private boolean addsNanos(Expr call) {
        return call.function().equals("__with_nanos")
                ? of(call.argument(1)).isPresent()
                : call.function().equals("__time_to_char")
                        && !call.argument(1).has(Kind.SUBQUERY)
                        && relation.storedIn(call).size() == 1
                        && !relation.hasForeignName(call)
                        && call.argument(1).function().equals("__nanos");
    }

    private boolean keepsOrder(Expr cast) {
        var from = types.apply(cast.child());
        var to = types.apply(cast);
        return isTime(from)
                ? isTime(to) || to.equals(SqlType.TEXT)
                : isNumber(from) && isNumber(to);
    }

    private static boolean isTime(SqlType type) {
        return type.isTimestamp() || type.equals(SqlType.DATE);
    }

    private static boolean isNumber(SqlType type) {
        return type.isInteger() || type.isFractional();
    }

    /// @param place of the one argument that is no constant
    /// @param form of that argument
    private Optional<Form> call(Expr call, int place, Form form) {
        var type = types.apply(call.argument(place));
        if (isTime(type)) {
            return ofTime(call, place, form);
        }
        if (isNumber(type)) {
            return ofNumber(call, place, form).filter(_ -> isNumber(types.apply(call)));
        }
        boolean keepsOrder =
                type.equals(SqlType.INTERVAL)
                        ? part(call).equals("epoch")
                        : type.equals(SqlType.TEXT) && isPrefix(call);
        return Optional.of(form).filter(_ -> keepsOrder);
    }

    private static boolean isPrefix(Expr call) {
        var digits = call.arguments().stream().skip(1).map(Expr::digits).toList();
        return digits.stream().allMatch(each -> each.filter(n -> n.matches("[0-9]+")).isPresent())
                && switch (call.function() + ":" + digits.size()) {
                    case "left:1" -> true;
                    case "substr:2", "substring:2" -> digits.getFirst().equals(Optional.of("1"));
                    default -> false;
                };
    }

    private static Optional<Form> ofNumber(Expr call, int place, Form form) {
        return switch (call.function()) {
            case "+", "-", "*" -> Optional.of(form);
            case "/", "//", "floor", "ceil", "ceiling", "round", "trunc" ->
                    Optional.of(form).filter(_ -> place == 0);
            case "abs" -> Optional.of(form.within(Expr.call("sign", call.argument(0))));
            default -> Optional.empty();
        };
    }

    private Optional<Form> ofTime(Expr call, int place, Form form) {
        var all = call.arguments();
        return switch (call.function() + ":" + all.size() + ":" + place) {
            case "__cut_nanos:1:0",
                    "__with_nanos:2:0",
                    "date_trunc:2:1",
                    "datetrunc:2:1",
                    "date_bin:2:1",
                    "date_bin:3:1",
                    "__date_bin:3:1",
                    "time_bucket:2:1",
                    "date_diff:3:1",
                    "date_diff:3:2",
                    "datediff:3:1",
                    "datediff:3:2" ->
                    Optional.of(form);
            case "age:2:0", "age:2:1" -> Optional.of(form.wider(MONTHS_SLACK));
            case "+:2:0", "+:2:1", "-:2:0", "-:2:1" -> shifted(all.get(1 - place), form);
            case "__add_time:3:0", "__subtract_time:3:0" ->
                    shifted(all.get(1), form).flatMap(moved -> local(all.get(2), moved));
            case "__to_local:2:0", "__from_local:2:0", "__day_start:2:0" -> local(all.get(1), form);
            case "timezone:2:1" -> local(all.getFirst(), form);
            case "strftime:2:0" -> Optional.of(form).filter(_ -> matches(FORMAT, all.get(1)));
            case "__time_to_char:4:0" ->
                    local(all.get(2), form).filter(_ -> matches(KEYWORDS, all.get(3)));
            default -> ofPart(part(call), all.get(place), form);
        };
    }

    private static Optional<Form> ofPart(String part, Expr time, Form form) {
        if (part.matches("year|isoyear|yearweek|epoch(_[mun]s)?|__epoch_s|unix_timestamp")) {
            return Optional.of(form);
        }
        if (part.equals("week")) {
            return Optional.of(form.within(Expr.call("isoyear", time)));
        }
        return Optional.ofNullable(PERIODS.get(part))
                .map(period -> form.within(Expr.call("date_trunc", Expr.ofText(period), time)));
    }

    /// What `date_part` or a function of one argument takes of it.
    private static String part(Expr call) {
        var all = call.arguments();
        if (all.size() == 2 && call.function().matches("date_?part")) {
            return TableReference.lower(all.getFirst().text().orElse(""));
        }
        return all.size() == 1 ? call.function() : "";
    }

    private boolean matches(Pattern format, Expr text) {
        return fixed(text).filter(format.asMatchPredicate()).isPresent();
    }

    private Optional<String> fixed(Expr constant) {
        return Trees.isFixed(constant, scope.functions())
                ? scope.binder().value(constant)
                : Optional.empty();
    }

    /// @param other what is added to a time, or subtracted from it, or it from that
    private Optional<Form> shifted(Expr other, Form form) {
        var type = types.apply(other);
        if (!type.equals(SqlType.INTERVAL)) {
            return Optional.of(form).filter(_ -> isTime(type) || type.isInteger());
        }
        boolean hasNoMonths = fixed(Expr.call("__months", other)).equals(Optional.of("0"));
        return Optional.of(hasNoMonths ? form : form.wider(MONTHS_SLACK));
    }

    /// The slack is twice the greatest change of the offset, since a bucket may have taken half.
    private Optional<Form> local(Expr zone, Form form) {
        try {
            return fixed(zone).map(name -> form.wider(2 * greatestChange(ZoneId.of(name))));
        } catch (DateTimeException e) {
            return Optional.empty(); // DuckDB says what is wrong
        }
    }

    private static long greatestChange(ZoneId zone) {
        var rules = zone.getRules();
        return Stream.concat(
                        rules.getTransitions().stream(),
                        rules.getTransitionRules().stream().map(rule -> rule.createTransition(0)))
                .mapToLong(change -> change.getDuration().abs().toSeconds())
                .max()
                .orElse(0);
    }
}
