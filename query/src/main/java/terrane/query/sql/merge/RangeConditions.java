package terrane.query.sql.merge;

import terrane.query.plan.MergeJoin;
import terrane.query.plan.MergeJoin.Match;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.band.ExactShift;
import terrane.query.sql.band.TimeBand;
import terrane.query.sql.tree.Expr;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the conditions of a join by which a time of its right side lies in a range that each left
/// row has. The merge adds constant intervals itself, so no side passes through DuckDB for these. A
/// method that finds one adds its columns to the sides.
record RangeConditions(JoinSide left, JoinSide right, Binder binder) {
    /// Their nanoseconds fit into 64 bits.
    private static final double BAND_SECONDS_MAX = 1e9;

    /// @param tested the conditions that then hold
    record Found(MergeJoin.Key time, MergeJoin.Range range, List<Expr> tested) {}

    /// `match` holds between the right value, and the left one with so many seconds more.
    private record Bound(Expr left, Expr right, Match match, BigDecimal seconds) {
        boolean isLower() {
            return match == Match.AT_OR_AFTER || match == Match.AFTER;
        }

        boolean isUpper() {
            return match == Match.AT_OR_BEFORE || match == Match.BEFORE;
        }
    }

    /// @param pair one that DuckDB compares as times
    /// @return empty unless it is an equality with an interval
    Optional<Found> ofEquality(ComparedPair pair) {
        if (pair.match() != Match.EQUAL || pair.matchesNull()) {
            return Optional.empty();
        }
        var bound = bound(pair);
        return bound.seconds().signum() == 0
                ? Optional.empty()
                : between(bound, bound, pair.written().stream().toList());
    }

    /// Takes a lower and an upper bound of one right time. Two by one left value are mostly
    /// nearest.
    ///
    /// @param pairs those that DuckDB compares as times
    Optional<Found> ofBounds(List<ComparedPair> pairs) {
        return ofBounds(pairs, true).or(() -> ofBounds(pairs, false));
    }

    private Optional<Found> ofBounds(List<ComparedPair> pairs, boolean needsOneValue) {
        for (var first : pairs) {
            for (var second : pairs) {
                var lower = bound(first);
                var upper = bound(second);
                if (!lower.isLower()
                        || !upper.isUpper()
                        || !areSame(lower.right(), upper.right(), right)
                        || (needsOneValue && !areSame(lower.left(), upper.left(), left))) {
                    continue;
                }
                boolean isOne =
                        first.written().isPresent()
                                && second.written().filter(first.written().get()::isAt).isPresent();
                var tested =
                        Stream.of(first, second)
                                .filter(pair -> isOne || !pair.isHalf())
                                .flatMap(pair -> pair.written().stream());
                var found = between(lower, upper, tested.toList());
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private static boolean areSame(Expr one, Expr other, JoinSide side) {
        return side.columns().qualify(one).equals(side.columns().qualify(other));
    }

    /// A range with at least the partners; the conditions stay, and choose among them.
    Optional<Found> covering(List<Expr> conditions) {
        return TimeBand.within(conditions, binder).stream()
                .filter(band -> right.computes(band.own()) && left.computes(band.other()))
                .filter(band ->
                        Math.max(Math.abs(band.least()), Math.abs(band.most())) < BAND_SECONDS_MAX)
                .findFirst()
                .flatMap(band ->
                        between(
                                edge(
                                        band,
                                        Match.AT_OR_AFTER,
                                        band.least() - TimeBand.MARGIN_SECONDS),
                                edge(
                                        band,
                                        Match.AT_OR_BEFORE,
                                        band.most() + TimeBand.MARGIN_SECONDS),
                                List.of()));
    }

    private static Bound edge(TimeBand band, Match match, double seconds) {
        return new Bound(band.other(), band.own(), match, BigDecimal.valueOf(seconds));
    }

    private Bound bound(ComparedPair pair) {
        var own = shift(pair.left(), left);
        var other = shift(pair.right(), right);
        var seconds = BigDecimal.valueOf(own.micros() - other.micros(), 6);
        return new Bound(own.column(), other.column(), pair.match(), seconds);
    }

    /// Any other value counts as a column.
    private ExactShift shift(Expr value, JoinSide side) {
        return ExactShift.of(value, binder)
                .filter(shift -> {
                    var type = new SqlType(type(shift.column(), side));
                    return type.isTimestamp() && !(shift.roundsNanos() && type.hasNanos());
                })
                .orElseGet(() -> new ExactShift(value, 0, false));
    }

    private static String type(Expr value, JoinSide side) {
        return side.types(List.of(value)).getFirst();
    }

    private Optional<Found> between(Bound lower, Bound upper, List<Expr> tested) {
        return ComparedPair.commonType(type(lower.left(), left), type(upper.left(), left))
                .flatMap(own -> ComparedPair.commonType(own, type(lower.right(), right)))
                .map(SqlType::new)
                .filter(SqlType::isTimestamp)
                .map(type -> {
                    var first = end(lower, type, true);
                    var time =
                            new MergeJoin.Key(
                                    first.place(), add(lower.right(), right, type), false);
                    return new Found(
                            time, new MergeJoin.Range(first, end(upper, type, false)), tested);
                });
    }

    private MergeJoin.End end(Bound bound, SqlType type, boolean isFirst) {
        boolean isOpen = bound.match() == Match.BEFORE || bound.match() == Match.AFTER;
        var units = bound.seconds().multiply(BigDecimal.valueOf(type.unitsPerSecond()));
        var rounding = isFirst != isOpen ? RoundingMode.CEILING : RoundingMode.FLOOR;
        return new MergeJoin.End(
                add(bound.left(), left, type),
                units.setScale(0, rounding).longValueExact(),
                isOpen);
    }

    private static int add(Expr value, JoinSide side, SqlType type) {
        return side.add(type(value, side).equals(type.name()) ? value : value.cast(type.name()));
    }
}
