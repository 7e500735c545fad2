package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.DOUBLE;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import terrane.core.TerraneException;
import terrane.core.histogram.HistogramCodec;
import terrane.core.histogram.NativeHistogram;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Base64;
import java.util.StringJoiner;

/// Reads the native histograms of metrics, for the macros in `aggregates.sql`, which pass them in
/// base 64.
final class NativeHistogramFunctions {
    private NativeHistogramFunctions() {}

    static void register(Connection c) throws SQLException {
        new Signature("__histogram_count", DOUBLE, VARCHAR).register(c, row -> read(row).count());
        new Signature("__histogram_sum", DOUBLE, VARCHAR).register(c, row -> read(row).sum());
        new Signature("__histogram_buckets", VARCHAR, VARCHAR)
                .register(c, row -> buckets(read(row)));
    }

    private static NativeHistogram read(Arguments row) {
        try {
            return HistogramCodec.decode(Base64.getDecoder().decode(row.text(0)));
        } catch (TerraneException e) {
            throw new BadArgumentException(
                    "the value is no native histogram; pass the column greptime_histogram");
        }
    }

    /// A JSON array of those that are not empty, in ascending order.
    private static String buckets(NativeHistogram histogram) {
        var json = new StringJoiner(",", "[", "]");
        double zero = histogram.zeroThreshold();
        var negative = histogram.negative();
        for (int i = negative.size() - 1; i >= 0; i--) {
            int index = negative.index(i);
            double upper = Math.max(zero, histogram.upperBound(index - 1));
            json.add(bucket(-histogram.upperBound(index), -upper, negative.count(i)));
        }
        if (histogram.zeroCount() != 0) {
            json.add(bucket(0 - zero, zero, histogram.zeroCount()));
        }
        var positive = histogram.positive();
        for (int i = 0; i < positive.size(); i++) {
            int index = positive.index(i);
            double lower = histogram.upperBound(index - 1);
            json.add(
                    bucket(
                            histogram.isCustom() ? lower : Math.max(zero, lower),
                            histogram.upperBound(index),
                            positive.count(i)));
        }
        return json.toString();
    }

    private static String bucket(double lower, double upper, double count) {
        return "{\"lower\":%s,\"upper\":%s,\"count\":%s}"
                .formatted(number(lower), number(upper), number(count));
    }

    private static String number(double value) {
        return Double.isFinite(value) ? Double.toString(value) : "\"" + value + '"';
    }
}
