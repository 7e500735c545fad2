package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.DOUBLE;
import static org.duckdb.DuckDBColumnType.UBIGINT;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.Percentile;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.DoubleStream;

/// Combines what regions have computed of a variance, a mode or a percentile. As in
/// [SketchFunctions], a list goes as text.
public final class PartialFunctions {
    /// How many numbers each part of a [#covariance] has.
    public static final int COVARIANCE_PARTS = 4;

    private static final int WHOLE_DIGITS_MAX = 18;

    private PartialFunctions() {}

    static void register(Connection c) throws SQLException {
        new Signature("__covariance_of_text", DOUBLE, VARCHAR, DOUBLE)
                .register(c, row -> inRange(covariance(numbers(row.text(0)), row.real(1))));
        new Signature("__mode_of_text", UBIGINT, VARCHAR).register(c, row -> mode(row.text(0)));
        for (var method : List.of(Percentile.Method.CONTINUOUS, Percentile.Method.DISCRETE)) {
            register(
                    c,
                    method,
                    "quantile_of_text",
                    text -> {
                        var counts = counts(numbers(text));
                        return new SortedValues(total(counts), rank -> at(counts, rank));
                    });
        }
    }

    /// Of a function that takes a text with values, the fraction, and for a discrete percentile its
    /// decimal. A negative fraction counts from the greatest value.
    public static String name(Percentile.Method method, String suffix) {
        return switch (method) {
            case CONTINUOUS -> "__" + suffix;
            case FLOAT -> "__float_" + suffix;
            case CENTERED -> "__centered_" + suffix;
            case DISCRETE -> "__discrete_" + suffix;
        };
    }

    static void register(
            Connection c,
            Percentile.Method method,
            String suffix,
            Function<String, SortedValues> reader)
            throws SQLException {
        boolean isDiscrete = method == Percentile.Method.DISCRETE;
        var signature =
                isDiscrete
                        ? new Signature(name(method, suffix), DOUBLE, VARCHAR, DOUBLE, VARCHAR)
                        : new Signature(name(method, suffix), DOUBLE, VARCHAR, DOUBLE);
        signature.register(
                c,
                row -> {
                    try {
                        var values = reader.apply(row.text(0)).forFraction(row.real(1));
                        return new Percentile(
                                        method,
                                        Math.abs(row.real(1)),
                                        isDiscrete ? row.text(2) : "")
                                .of(values.total(), values.byRank());
                    } catch (ArithmeticException _) {
                        throw Arguments.refused(
                                "a value may have lost digits"); // the next method answers
                    }
                });
    }

    /// @param text the hash of a value and a number of rows, and so on. A value may come several
    ///   times
    /// @return the hash with the most rows
    private static long mode(String text) {
        String[] parts = text.split(",", -1);
        var counts = new LinkedHashMap<String, Long>();
        for (int i = 0; i + 1 < parts.length; i += 2) {
            counts.merge(parts[i], Long.parseLong(parts[i + 1]), Long::sum);
        }
        return Long.parseUnsignedLong(
                Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey());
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
    /// @return NaN if it is out of range
    public static @Nullable Double covariance(double[] parts, double less) {
        double count = 0;
        double x = 0;
        double y = 0;
        double products = 0;
        for (int i = 0; i < parts.length; i += COVARIANCE_PARTS) {
            double share = parts[i] / (count + parts[i]);
            products += parts[i + 3] + count * share * (parts[i + 1] - x) * (parts[i + 2] - y);
            x += share * (parts[i + 1] - x);
            y += share * (parts[i + 2] - y);
            count += parts[i];
        }
        if (!Double.isFinite(products)) {
            return Double.NaN;
        }
        return count > less ? products / (count - less) : null;
    }

    private static @Nullable Double inRange(@Nullable Double covariance) {
        if (covariance != null && covariance.isNaN()) {
            throw Arguments.refused("a variance is out of range");
        }
        return covariance;
    }

    /// @param parts of each a value, and how often it occurs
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
