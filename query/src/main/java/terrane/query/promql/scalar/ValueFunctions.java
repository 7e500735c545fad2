package terrane.query.promql.scalar;

import static terrane.core.scan.SampleSink.ABSENT;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToIntFunction;

/// The functions that compute each value from one value.
public final class ValueFunctions {
    private static final double LN_2 = Math.log(2);

    private ValueFunctions() {}

    public static Optional<DoubleUnaryOperator> math(String name) {
        DoubleUnaryOperator function =
                switch (name) {
                    case "abs" -> Math::abs;
                    case "ceil" -> Math::ceil;
                    case "floor" -> Math::floor;
                    case "exp" -> Math::exp;
                    case "sqrt" -> Math::sqrt;
                    case "log10" -> Math::log10;
                    case "sin" -> Math::sin;
                    case "cos" -> Math::cos;
                    case "tan" -> Math::tan;
                    case "asin" -> Math::asin;
                    case "acos" -> Math::acos;
                    case "atan" -> Math::atan;
                    case "sinh" -> Math::sinh;
                    case "cosh" -> Math::cosh;
                    case "tanh" -> Math::tanh;
                    case "ln" -> Math::log;
                    case "sgn" -> Math::signum;
                    case "deg" -> Math::toDegrees;
                    case "rad" -> Math::toRadians;
                    // Exact for powers of two.
                    case "log2" ->
                            x ->
                                    Math.getExponent(x)
                                            + Math.log(Math.scalb(x, -Math.getExponent(x))) / LN_2;
                    case "asinh" ->
                            x ->
                                    Math.copySign(
                                            Math.abs(x) > 1e9
                                                    ? Math.log(Math.abs(x)) + LN_2
                                                    : Math.log1p(
                                                            Math.abs(x)
                                                                    + x
                                                                            * x
                                                                            / (1
                                                                                    + Math.hypot(
                                                                                            1, x))),
                                            x);
                    case "acosh" ->
                            x ->
                                    x < 1
                                            ? Double.NaN
                                            : x > 1e9
                                                    ? Math.log(x) + LN_2
                                                    : Math.log(x + Math.sqrt(x * x - 1));
                    case "atanh" -> x -> (Math.log1p(x) - Math.log1p(-x)) / 2;
                    default -> null;
                };
        return Optional.ofNullable(function);
    }

    /// @return takes seconds since 1970
    public static Optional<DoubleUnaryOperator> calendar(String name) {
        ToIntFunction<LocalDateTime> part =
                switch (name) {
                    case "minute" -> LocalDateTime::getMinute;
                    case "hour" -> LocalDateTime::getHour;
                    case "day_of_week" -> time -> time.getDayOfWeek().getValue() % 7;
                    case "day_of_month" -> LocalDateTime::getDayOfMonth;
                    case "day_of_year" -> LocalDateTime::getDayOfYear;
                    case "days_in_month" -> time -> time.toLocalDate().lengthOfMonth();
                    case "month" -> LocalDateTime::getMonthValue;
                    case "year" -> LocalDateTime::getYear;
                    default -> null;
                };
        return Optional.ofNullable(part)
                .map(known ->
                        seconds ->
                                Math.abs(seconds) < 1e16
                                        ? known.applyAsInt(
                                                LocalDateTime.ofEpochSecond(
                                                        (long) seconds, 0, ZoneOffset.UTC))
                                        : Double.NaN);
    }

    public static double round(double value, double nearest) {
        double inverse = 1 / nearest;
        return Math.floor(value * inverse + 0.5) / inverse;
    }

    public static double clamp(double value, double min, double max) {
        return max < min ? ABSENT : Math.max(min, Math.min(max, value));
    }
}
