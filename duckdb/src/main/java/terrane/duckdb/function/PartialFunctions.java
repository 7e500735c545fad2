package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.DOUBLE;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;
import java.util.stream.DoubleStream;

/// Combines what regions have computed of a variance or a percentile. As in [SketchFunctions], a
/// list goes as text.
public final class PartialFunctions {
    private static final int WHOLE_DIGITS_MAX = 18;

    private PartialFunctions() {}

    static void register(Connection c) throws SQLException {
        new Signature("__covariance_of_text", DOUBLE, VARCHAR, DOUBLE)
                .register(c, row -> covariance(numbers(row.text(0)), row.real(1)));
        new Signature("__quantile_of_text", DOUBLE, VARCHAR, DOUBLE)
                .register(c, row -> quantile(numbers(row.text(0)), row.real(1)));
        new Signature("__discrete_quantile_of_text", DOUBLE, VARCHAR, DOUBLE, VARCHAR)
                .register(
                        c, row -> discreteQuantile(numbers(row.text(0)), row.real(1), row.text(2)));
    }

    private static double[] numbers(String list) {
        var numbers = DoubleStream.builder();
        int from = 0;
        boolean isWhole = true;
        for (int at = 0; at <= list.length(); at++) {
            char next = at < list.length() ? list.charAt(at) : ',';
            if (next != ',' && next != ' ' && next != '[' && next != ']') {
                isWhole &= next >= '0' && next <= '9' && at - from < WHOLE_DIGITS_MAX;
                continue;
            }
            if (at > from) {
                numbers.add(
                        isWhole
                                ? (double) Long.parseLong(list, from, at, 10)
                                : parse(list.substring(from, at)));
            }
            from = at + 1;
            isWhole = true;
        }
        return numbers.build().toArray();
    }

    /// Reads a DOUBLE as DuckDB writes it.
    public static double parse(String text) {
        return switch (text) {
            case "inf" -> Double.POSITIVE_INFINITY;
            case "-inf" -> Double.NEGATIVE_INFINITY;
            case "nan", "-nan" -> Double.NaN;
            default -> Double.parseDouble(text);
        };
    }

    /// @param parts of each a count above 0, two means, and the sum of the products of the
    ///   deviations from them
    /// @param less 1 for a sample, 0 for a population
    private static @Nullable Double covariance(double[] parts, double less) {
        double count = 0;
        double x = 0;
        double y = 0;
        double products = 0;
        for (int i = 0; i < parts.length; i += 4) {
            double share = parts[i] / (count + parts[i]);
            products += parts[i + 3] + count * share * (parts[i + 1] - x) * (parts[i + 2] - y);
            x += share * (parts[i + 1] - x);
            y += share * (parts[i + 2] - y);
            count += parts[i];
        }
        if (!Double.isFinite(products)) {
            throw Arguments.refused("a variance is out of range");
        }
        return count > less ? products / (count - less) : null;
    }

    /// Interpolates as `quantile_cont` does.
    ///
    /// @param parts of each a value, and how often it occurs
    private static double quantile(double[] parts, double fraction) {
        var counts = counts(parts);
        return quantile(total(counts), rank -> at(counts, rank), fraction);
    }

    /// @param values by their ranks, from 0
    static double quantile(long total, LongToDoubleFunction values, double fraction) {
        double rank = (double) (total - 1) * fraction;
        double low = values.applyAsDouble((long) Math.floor(rank));
        double share = rank - Math.floor(rank);
        return share == 0
                ? low
                : low * (1 - share) + values.applyAsDouble((long) Math.ceil(rank)) * share;
    }

    /// DuckDB interpolates floats otherwise, which shows in the last digit and beside an infinity.
    static double floatQuantile(long total, LongToDoubleFunction values, double fraction) {
        double rank = (double) (total - 1) * fraction;
        double low = values.applyAsDouble((long) Math.floor(rank));
        double share = rank - Math.floor(rank);
        return share == 0
                ? low
                : low + (values.applyAsDouble((long) Math.ceil(rank)) - low) * share;
    }

    /// Each value stands at the centre of its share. That is what the digest of `approx_quantile`
    /// gives for few values, and estimates for many.
    static double centeredQuantile(long total, LongToDoubleFunction values, double fraction) {
        double rank = Math.clamp((double) total * fraction - 0.5, 0, (double) (total - 1));
        double low = values.applyAsDouble((long) Math.floor(rank));
        double high = values.applyAsDouble((long) Math.ceil(rank));
        double share = rank - Math.floor(rank);
        return Math.max(low, Math.min(high, low * (1 - share) + high * share));
    }

    /// Chooses a value as `quantile_disc` does.
    ///
    /// @param decimal the fraction once more if it is a DECIMAL, which is not rounded; else empty
    private static double discreteQuantile(double[] parts, double fraction, String decimal) {
        var counts = counts(parts);
        return discreteQuantile(total(counts), rank -> at(counts, rank), fraction, decimal);
    }

    static double discreteQuantile(
            long total, LongToDoubleFunction values, double fraction, String decimal) {
        long above =
                decimal.isEmpty()
                        ? (long) Math.floor((double) total - (double) total * fraction)
                        : BigDecimal.ONE
                                .subtract(new BigDecimal(decimal))
                                .multiply(BigDecimal.valueOf(total))
                                .longValue();
        double value = values.applyAsDouble(Math.max(1, total - above) - 1);
        if (Double.isFinite(value) && Math.abs(value) >= 0x1p53) {
            throw Arguments.refused("a value may have lost digits"); // the next method answers
        }
        return value;
    }

    private static NavigableMap<Double, Long> counts(double[] parts) {
        var counts = new TreeMap<Double, Long>();
        for (int i = 0; i < parts.length; i += 2) {
            counts.merge(parts[i], (long) parts[i + 1], Long::sum);
        }
        return counts;
    }

    private static long total(NavigableMap<Double, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    private static double at(NavigableMap<Double, Long> counts, long rank) {
        long before = 0;
        for (var entry : counts.entrySet()) {
            before += entry.getValue();
            if (before > rank) {
                return entry.getKey();
            }
        }
        return counts.lastKey();
    }
}
