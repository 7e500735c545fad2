package terrane.query.sql.band;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A value that is a sum of multiples of some times, and of a number between two bounds. Times and
/// intervals count in seconds.
///
/// @param factors by the name of a column, in lower case
record LinearValue(Unit unit, Map<List<String>, Double> factors, double least, double most) {
    enum Unit {
        TIME,
        INTERVAL,
        NUMBER
    }

    static LinearValue constant(Unit unit, double value) {
        return new LinearValue(unit, Map.of(), value, value);
    }

    boolean isConstant() {
        return factors.isEmpty();
    }

    LinearValue as(Unit other) {
        return new LinearValue(other, factors, least, most);
    }

    /// After a rounding by up to so much.
    LinearValue within(double error) {
        return new LinearValue(unit, factors, least - error, most + error);
    }

    LinearValue times(double factor) {
        var scaled = new HashMap<>(factors);
        scaled.replaceAll((_, own) -> own * factor);
        return new LinearValue(
                unit,
                scaled,
                Math.min(least * factor, most * factor),
                Math.max(least * factor, most * factor));
    }

    /// Has the unit of this one.
    LinearValue plus(LinearValue other) {
        var sum = new HashMap<>(factors);
        other.factors.forEach((name, factor) -> sum.merge(name, factor, Double::sum));
        return new LinearValue(unit, sum, least + other.least, most + other.most);
    }

    LinearValue minus(LinearValue other) {
        return plus(other.times(-1));
    }
}
