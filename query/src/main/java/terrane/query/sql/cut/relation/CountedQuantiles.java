package terrane.query.sql.cut.relation;

import terrane.core.Quoting;
import terrane.core.scan.Percentile;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.duckdb.function.PartialFunctions;
import terrane.duckdb.function.RankFunctions;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Computes percentiles from rows that each have a value, and how often it occurs.
///
/// @param discrete the type of the result, if that is one of the values
/// @param centered the type of the result of `approx_quantile`
/// @param isFloat whether the values are FLOAT
/// @param isList whether the result is a list, with an element for each fraction
public record CountedQuantiles(
        Optional<SqlType> discrete,
        Optional<SqlType> centered,
        boolean isFloat,
        List<Fraction> fractions,
        boolean isList) {
    /// Each takes a pass over the counts.
    private static final int FRACTIONS_MAX = 16;

    /// The results of `approx_quantile` that a cast of a double gives.
    private static final String CENTERED_TYPES = "DOUBLE|FLOAT|TINYINT|SMALLINT|INTEGER|BIGINT";

    /// @param decimal its digits if it is a DECIMAL; otherwise empty
    public record Fraction(double value, String decimal) {}

    /// @param function `median`, `approx_quantile`, or one of DuckDB's exact quantiles
    /// @param type of the values
    /// @param fractionType of the fraction, or of the list of them
    /// @return empty if DuckDB must compute it from all rows
    public static Optional<CountedQuantiles> of(
            String function, SqlType type, Expr fraction, SqlType fractionType, Binder binder) {
        boolean isList = fractionType.isList();
        boolean isDecimal = fractionType.name().startsWith("DECIMAL");
        var written = isList ? elements(fraction, binder) : List.of(fraction);
        var centered =
                Optional.of(function)
                        .filter("approx_quantile"::equals)
                        .map(name -> Expr.call(name, Expr.column(List.of("a0")), fraction))
                        .map(call -> binder.type(call, List.of(type)).innermost());
        var fractions = new ArrayList<Fraction>();
        for (var each : written) {
            binder.value((centered.isEmpty() ? each : each.cast("FLOAT")).cast("DOUBLE"))
                    .map(PartialFunctions::parse)
                    .filter(value -> value >= 0 && value <= 1)
                    .map(value ->
                            new Fraction(value, isDecimal ? binder.value(each).orElse("") : ""))
                    .ifPresent(fractions::add);
        }
        boolean isPossible =
                (type.isInteger() || type.name().matches("DOUBLE|FLOAT"))
                        && centered.stream().allMatch(each -> each.name().matches(CENTERED_TYPES))
                        && !fractions.isEmpty()
                        && fractions.size() == written.size()
                        && fractions.size() <= FRACTIONS_MAX;
        var discrete = Optional.of(type).filter(_ -> function.matches("quantile(_disc)?"));
        return Optional.of(
                        new CountedQuantiles(
                                discrete, centered, type.name().equals("FLOAT"), fractions, isList))
                .filter(_ -> isPossible);
    }

    /// @return none unless it is constant and short
    private static List<Expr> elements(Expr list, Binder binder) {
        if (list.function().equals("list_value")) {
            return list.arguments();
        }
        int count = binder.value(Expr.call("len", list)).map(Integer::parseInt).orElse(0);
        return IntStream.rangeClosed(1, count > FRACTIONS_MAX ? 0 : count)
                .mapToObj(i -> Expr.call("list_extract", list, Expr.ofInteger(i)))
                .toList();
    }

    /// The same percentiles of the values in descending order, but not for [#sql(Function)]. Their
    /// fractions are negative, as in DuckDB.
    public CountedQuantiles descending() {
        var reversed =
                fractions.stream()
                        .map(each ->
                                each.value() == 0
                                        ? new Fraction(1, "")
                                        : new Fraction(-each.value(), each.decimal()))
                        .toList();
        return new CountedQuantiles(discrete, centered, isFloat, reversed, isList);
    }

    /// Whether only [#sql(String)] can compute it.
    public boolean needsBuckets() {
        return isFloat || centered.isPresent();
    }

    /// What the buckets count of a double: `approx_quantile` leaves out NaN and the infinities.
    public RowExpr counted(RowExpr value) {
        return centered.isEmpty() ? value : finite(value);
    }

    /// Null in the places of NaN and the infinities.
    public static RowExpr finite(RowExpr value) {
        var infinity = new RowExpr.RealValue(Double.POSITIVE_INFINITY);
        var isFinite = Operation.LESS.of(Operation.ABS.of(value), infinity);
        return Operation.IF.of(isFinite, value, new RowExpr.NullValue(true));
    }

    /// The aggregate, in DuckDB's SQL.
    public String sql(String value, String count) {
        String counts =
                ("string_agg(%1$s::VARCHAR || ',' || %2$s::VARCHAR, ',')"
                                + " FILTER (%1$s IS NOT NULL AND %2$s > 0)")
                        .formatted(value, count);
        return all(counts, "quantile_of_text");
    }

    /// The same over a column of `ValueBuckets`.
    public String sql(String buckets) {
        return all("string_agg(%s, ',')".formatted(buckets), RankFunctions.SUFFIX);
    }

    private String all(String counts, String suffix) {
        return sql(
                _ -> counts,
                each -> typed(call(PartialFunctions.name(each.method(), suffix), counts, each)));
    }

    private String call(String function, String counts, Percentile percentile) {
        return "%s(%s, '%s'::DOUBLE%s)"
                .formatted(
                        function,
                        counts,
                        percentile.fraction(),
                        discrete.isEmpty() ? "" : ", " + Quoting.text(percentile.decimal()));
    }

    /// As [#sql(String)], for buckets of decimals without their points.
    ///
    /// @param isWide whether they have more than 18 digits
    /// @param restore gives the decimal for such an integer
    public String sqlOfDecimals(String buckets, boolean isWide, UnaryOperator<String> restore) {
        String counts = "string_agg(%s, ',')".formatted(buckets);
        var method = discrete.isPresent() ? Percentile.Method.DISCRETE : Percentile.Method.FLOAT;
        String function =
                isWide && discrete.isEmpty()
                        ? RankFunctions.WIDE
                        : PartialFunctions.name(method, RankFunctions.SUFFIX);
        return sql(
                _ -> counts,
                each -> restore.apply("trunc(%s)::BIGINT".formatted(call(function, counts, each))));
    }

    /// The same over columns that have each percentile as a double.
    public String sql(Function<Percentile, String> columns) {
        return sql(columns, columns.andThen(this::typed));
    }

    /// @param present is null if there are no values
    private String sql(Function<Percentile, String> present, Function<Percentile, String> values) {
        var percentiles = fractions.stream().map(this::percentile).toList();
        String all = percentiles.stream().map(values).collect(Collectors.joining(", "));
        return isList
                ? "CASE WHEN %s IS NOT NULL THEN [%s] END"
                        .formatted(present.apply(percentiles.getFirst()), all)
                : all;
    }

    private Percentile percentile(Fraction fraction) {
        if (discrete.isPresent()) {
            return new Percentile(Percentile.Method.DISCRETE, fraction.value(), fraction.decimal());
        }
        var exact = isFloat ? Percentile.Method.FLOAT : Percentile.Method.CONTINUOUS;
        return new Percentile(
                centered.isPresent() ? Percentile.Method.CENTERED : exact, fraction.value(), "");
    }

    private String typed(String real) {
        if (centered.filter(type -> type.name().equals("BIGINT")).isPresent()) {
            // The greatest integers are too large as doubles.
            return "CASE WHEN %1$s >= 2 ^ 63 THEN 9223372036854775807 ELSE %1$s::BIGINT END"
                    .formatted(real);
        }
        return centered.or(() -> discrete)
                .map(SqlType::name)
                .or(() -> Optional.of("FLOAT").filter(_ -> isFloat))
                .map(type -> "CAST(%s AS %s)".formatted(real, type))
                .orElse(real);
    }
}
