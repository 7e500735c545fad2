package terrane.query.sql.band;

import terrane.duckdb.function.PartialFunctions;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.band.LinearValue.Unit;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.ShiftedTime;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Reads expressions as [LinearValue]s, after the rules have rewritten them. It takes each column
/// for a time or a date, which its caller must have DuckDB confirm.
record LinearReader(Binder binder) {
    private static final double MICROSECOND = 1e-6;

    /// Their lengths in seconds.
    private static final Map<String, Double> PARTS =
            Map.of(
                    "microsecond", MICROSECOND,
                    "millisecond", 1e-3,
                    "second", 1.0,
                    "minute", 60.0,
                    "hour", 3_600.0,
                    "day", 86_400.0);

    /// Null for an interval whose length depends on its use: one with months, or with two signs.
    private static final String SECONDS =
            "CASE WHEN date_part('year', x) = 0 AND date_part('month', x) = 0"
                    + " AND date_part('day', x) * (epoch(x) - 86400 * date_part('day', x)) >= 0"
                    + " THEN epoch(x) END";

    static List<String> name(Expr column) {
        return column.path().stream().map(part -> part.toLowerCase(Locale.ROOT)).toList();
    }

    /// As [#read], where a bare text is an interval if it is compared with one. Not bare digits:
    /// the difference of two dates is a number.
    Optional<LinearValue> readBeside(Expr value, Optional<LinearValue> other) {
        boolean isInterval =
                value.text().filter(text -> text.matches("(?s).*[:a-zA-Z].*")).isPresent()
                        && other.filter(each -> each.unit() == Unit.INTERVAL).isPresent();
        return isInterval ? interval(value.cast("INTERVAL")) : read(value);
    }

    Optional<LinearValue> read(Expr value) {
        if (binder.isConstant(value)) {
            return constant(value);
        }
        if (value.is(Kind.CAST)) {
            return cast(value).or(() -> shifted(value));
        }
        return (value.hasNamedArgument() ? Optional.<LinearValue>empty() : call(value))
                .or(() -> shifted(value));
    }

    /// A column itself, or what stays near it.
    private static Optional<LinearValue> shifted(Expr value) {
        return ShiftedTime.of(value.node())
                .map(each ->
                        new LinearValue(
                                Unit.TIME,
                                Map.of(name(Expr.of(each.column())), 1.0),
                                (double) each.least(),
                                (double) each.most()));
    }

    private Optional<LinearValue> constant(Expr value) {
        var type = binder.type(value, List.of());
        if (type.equals(SqlType.INTERVAL)) {
            return interval(value);
        }
        return type.isInteger() || type.isFractional()
                ? number(value.cast("DOUBLE"), Unit.NUMBER)
                : Optional.empty();
    }

    private Optional<LinearValue> interval(Expr value) {
        return Trees.replaceNames(binder.parse(SECONDS), _ -> Optional.of(value))
                .flatMap(seconds -> number(seconds, Unit.INTERVAL));
    }

    private Optional<LinearValue> number(Expr real, Unit unit) {
        return binder.value(real)
                .map(PartialFunctions::parse)
                .filter(Double::isFinite)
                .map(each -> LinearValue.constant(unit, each));
    }

    private Optional<LinearValue> cast(Expr cast) {
        return switch (cast.typeName().toUpperCase(Locale.ROOT)) {
            case "DOUBLE" -> read(cast.child(), Unit.NUMBER);
            case "BIGINT", "INTEGER" -> read(cast.child(), Unit.NUMBER).map(each -> each.within(1));
            default -> Optional.empty();
        };
    }

    private Optional<LinearValue> read(Expr value, Unit unit) {
        return read(value).filter(each -> each.unit() == unit);
    }

    private Optional<LinearValue> call(Expr call) {
        var all = call.arguments();
        return switch (call.function() + ":" + all.size()) {
            case "__cut_nanos:1", "__with_nanos:2" ->
                    read(all.getFirst(), Unit.TIME).map(each -> each.within(MICROSECOND));
            case "+:2" -> sum(all, 1);
            case "-:2" -> sum(all, -1);
            case "*:2" -> scaled(all.getFirst(), all.getLast(), false);
            case "/:2" -> scaled(all.getFirst(), all.getLast(), true);
            case "//:2" -> scaled(all.getFirst(), all.getLast(), true).map(each -> each.within(1));
            case "epoch:1" -> epoch(all.getFirst(), 1);
            case "date_part:2" ->
                    part(all.getFirst())
                            .filter("epoch"::equals)
                            .flatMap(_ -> epoch(all.getLast(), 1));
            case "__epoch_s:1" -> wholeEpoch(all.getFirst(), 1);
            case "epoch_ms:1" -> wholeEpoch(all.getFirst(), 1e3);
            case "epoch_us:1" -> wholeEpoch(all.getFirst(), 1e6);
            case "epoch_ns:1" -> wholeEpoch(all.getFirst(), 1e9);
            case "date_diff:3", "datediff:3", "date_sub:3" ->
                    part(all.getFirst())
                            .map(PARTS::get)
                            .flatMap(length -> parts(all.get(1), all.getLast(), length));
            default -> Optional.empty();
        };
    }

    private static Optional<String> part(Expr name) {
        return name.text().map(text -> text.toLowerCase(Locale.ROOT).replaceFirst("s$", ""));
    }

    private Optional<LinearValue> sum(List<Expr> operands, int sign) {
        var left = read(operands.getFirst()).orElse(null);
        var right = read(operands.getLast()).orElse(null);
        if (left == null || right == null) {
            return Optional.empty();
        }
        var sum = left.plus(right.times(sign));
        if (left.unit() == Unit.TIME && right.unit() == Unit.TIME) {
            return Optional.of(sum.as(Unit.INTERVAL)).filter(_ -> sign < 0);
        }
        var needed = left.unit() == Unit.TIME ? Unit.INTERVAL : Unit.NUMBER;
        return Optional.of(sum).filter(_ -> left.unit() != Unit.INTERVAL && right.unit() == needed);
    }

    private Optional<LinearValue> scaled(Expr value, Expr by, boolean isDivision) {
        return read(by, Unit.NUMBER)
                .filter(each -> each.isConstant() && each.most() != 0)
                .map(each -> isDivision ? 1 / each.most() : each.most())
                .flatMap(factor -> read(value, Unit.NUMBER).map(each -> each.times(factor)));
    }

    private Optional<LinearValue> epoch(Expr value, double unitsPerSecond) {
        return read(value)
                .filter(each -> each.unit() != Unit.NUMBER)
                .map(each -> each.within(MICROSECOND).times(unitsPerSecond).as(Unit.NUMBER));
    }

    private Optional<LinearValue> wholeEpoch(Expr value, double unitsPerSecond) {
        return epoch(value, unitsPerSecond).map(each -> each.within(1));
    }

    private Optional<LinearValue> parts(Expr from, Expr to, double length) {
        return sum(List.of(to, from), -1)
                .filter(each -> each.unit() == Unit.INTERVAL)
                .map(each -> each.times(1 / length).within(1).as(Unit.NUMBER));
    }
}
