package terrane.query.sql.band;

import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What some conditions say of two columns: one is later than the other by between so many seconds.
public record TimeBand(Expr own, Expr other, double least, double most) {
    /// More than the error of a time as a double, which conditions may have computed.
    public static final double MARGIN_SECONDS = 0.01;

    /// Says quickly of most other conditions that they have none.
    public static boolean mayBeIn(List<Expr> conditions) {
        return conditions.stream()
                .anyMatch(each -> columns(each).size() == 2 && isInequality(each));
    }

    private static boolean isInequality(Expr condition) {
        return Comparison.within(condition).stream().anyMatch(each -> !each.isEquality());
    }

    /// Those of conditions that must all hold, each seen from both of its columns. They hold only
    /// if DuckDB takes both for times or dates.
    public static List<TimeBand> within(List<Expr> conditions, Binder binder) {
        var reader = new LinearReader(binder);
        var byColumns = new LinkedHashMap<Set<List<String>>, List<Expr>>();
        for (var condition : conditions) {
            var columns = columns(condition);
            if (columns.size() == 2 && !Comparison.within(condition).isEmpty()) {
                byColumns.computeIfAbsent(columns, _ -> new ArrayList<>()).add(condition);
            }
        }
        // An equality is a key already.
        return byColumns.values().stream()
                .filter(some -> some.stream().allMatch(TimeBand::isInequality))
                .flatMap(some -> of(some, reader).stream())
                .flatMap(band -> Stream.of(band, band.flipped()))
                .toList();
    }

    private static Set<List<String>> columns(Expr condition) {
        return Trees.parts(condition)
                .filter(Trees::isName)
                .map(LinearReader::name)
                .collect(Collectors.toSet());
    }

    private static Optional<TimeBand> of(List<Expr> conditions, LinearReader reader) {
        var names = Trees.parts(conditions.getFirst()).filter(Trees::isName).toList();
        var own = LinearReader.name(names.getFirst());
        var other =
                names.stream()
                        .filter(name -> !LinearReader.name(name).equals(own))
                        .findFirst()
                        .orElseThrow();
        double least = Double.NEGATIVE_INFINITY;
        double most = Double.POSITIVE_INFINITY;
        for (var value : conditions.stream().flatMap(each -> atMostZero(each, reader)).toList()) {
            double factor = value.factors().getOrDefault(own, 0.0);
            if (factor + value.factors().getOrDefault(LinearReader.name(other), 0.0) != 0) {
                continue;
            }
            if (factor > 0) {
                most = Math.min(most, -value.least() / factor);
            } else if (factor < 0) {
                least = Math.max(least, -value.least() / factor);
            }
        }
        return Optional.of(
                        new TimeBand(Trees.copy(names.getFirst()), Trees.copy(other), least, most))
                .filter(band -> Double.isFinite(band.most - band.least) && band.least <= band.most);
    }

    /// The values of which a condition says that none is above zero.
    private static Stream<LinearValue> atMostZero(Expr condition, LinearReader reader) {
        return Comparison.within(condition).stream()
                .filter(Comparison::isUpper)
                .flatMap(each -> {
                    var signed = withoutAbs(each.subject());
                    var low = signed.orElse(each.subject());
                    return (signed.isPresent() ? Stream.of(1, -1) : Stream.of(1))
                            .flatMap(sign -> excess(low, sign, each.value(), reader).stream());
                });
    }

    /// The `x / 60` of `abs(x) / 60`.
    private static Optional<Expr> withoutAbs(Expr value) {
        var all = value.arguments();
        if (value.function().equals("abs") && all.size() == 1) {
            return Optional.of(all.getFirst());
        }
        boolean isScaled =
                value.function().matches("[*/]")
                        && all.size() == 2
                        && all.getLast()
                                .digits()
                                .or(all.getLast()::decimal)
                                .filter(number -> !number.startsWith("-"))
                                .isPresent();
        return isScaled
                ? withoutAbs(all.getFirst())
                        .map(x -> value.withArguments(List.of(x, all.getLast())))
                : Optional.empty();
    }

    /// By how much one value, with a sign, is greater than another.
    private static Optional<LinearValue> excess(
            Expr low, int sign, Expr high, LinearReader reader) {
        var left = reader.readBeside(low, reader.read(high));
        return left.flatMap(own ->
                reader.readBeside(high, left)
                        .filter(other -> other.unit() == own.unit())
                        .map(own.times(sign)::minus));
    }

    private TimeBand flipped() {
        return new TimeBand(/* own= */ other, /* other= */ own, -most, -least);
    }
}
