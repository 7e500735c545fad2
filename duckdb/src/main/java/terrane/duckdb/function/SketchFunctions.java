package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.DOUBLE;
import static org.duckdb.DuckDBColumnType.INTEGER;
import static org.duckdb.DuckDBColumnType.UBIGINT;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/// Makes, merges and reads the states of sketches, for the macros in `aggregates.sql`. The driver
/// has no aggregates in Java. So one of DuckDB's aggregates reduces a group first, and these
/// functions get its result as text. States are in base 64.
final class SketchFunctions {
    private SketchFunctions() {}

    static void register(Connection c) throws SQLException {
        new Signature("__hll_token", INTEGER, VARCHAR)
                .register(c, row -> DistinctSketch.token(row.text(0)));
        new Signature("__hll_of_tokens", VARCHAR, VARCHAR)
                .register(c, row -> text(ofTokens(row.text(0)).encode()));
        new Signature("__hll_of_states", VARCHAR, VARCHAR)
                .register(c, row -> text(ofStates(row.text(0)).encode()));
        new Signature("__hll_count", UBIGINT, VARCHAR)
                .register(c, row -> ofStates(row.text(0)).count());
        new Signature("__uddsketch_step", DOUBLE, DOUBLE)
                .register(c, row -> QuantileSketch.step(row.real(0)));
        new Signature("__uddsketch_of_keys", VARCHAR, DOUBLE, DOUBLE, VARCHAR)
                .register(c, SketchFunctions::ofKeys);
        new Signature("__uddsketch_of_states", VARCHAR, DOUBLE, DOUBLE, VARCHAR)
                .register(c, SketchFunctions::merged);
        new Signature("__uddsketch_calc", DOUBLE, DOUBLE, VARCHAR)
                .register(c, SketchFunctions::quantile);
    }

    /// Of a list or a map as DuckDB prints it, or of texts with commas between them.
    private static List<String> items(String all) {
        boolean hasBrackets = all.length() > 1 && (all.startsWith("[") || all.startsWith("{"));
        return Stream.of((hasBrackets ? all.substring(1, all.length() - 1) : all).split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private static String text(byte[] state) {
        return Base64.getEncoder().encodeToString(state);
    }

    private static DistinctSketch ofTokens(String tokens) {
        var sketch = new DistinctSketch();
        for (String token : items(tokens)) {
            if (!token.equals("NULL")) {
                sketch.add(Integer.parseInt(token));
            }
        }
        return sketch;
    }

    private static DistinctSketch ofStates(String states) {
        var sketch = new DistinctSketch();
        items(states).forEach(state -> sketch.merge(Base64.getDecoder().decode(state)));
        return sketch;
    }

    private static QuantileSketch empty(Arguments row) {
        int buckets = row.integer(0, "the number of buckets", 1, QuantileSketch.BUCKETS_MAX);
        return new QuantileSketch(buckets, row.real(1));
    }

    /// Reads a histogram such as `{7=2, 9=1}`.
    private static String ofKeys(Arguments row) {
        var sketch = empty(row);
        for (String bucket : items(row.text(2))) {
            int sign = bucket.indexOf('=');
            sketch.add(
                    Long.parseLong(bucket, 0, sign, 10),
                    Long.parseLong(bucket, sign + 1, bucket.length(), 10));
        }
        return text(sketch.encode());
    }

    private static String merged(Arguments row) {
        var sketch = empty(row);
        for (String state : items(row.text(2))) {
            sketch.merge(QuantileSketch.decode(Base64.getDecoder().decode(state)));
        }
        return text(sketch.encode());
    }

    private static @Nullable Double quantile(Arguments row) {
        var value =
                QuantileSketch.decode(Base64.getDecoder().decode(row.text(1)))
                        .quantile(row.real(0));
        return value.isPresent() ? value.getAsDouble() : null;
    }
}
