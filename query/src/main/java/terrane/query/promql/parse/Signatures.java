package terrane.query.promql.parse;

import terrane.query.promql.PromExpr;
import terrane.query.promql.RollupFunction;
import terrane.query.promql.scalar.ValueFunctions;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Says what each function takes and returns, in letters: `s` scalar, `t` text, `v` instant vector,
/// `r` range vector.
final class Signatures {
    private Signatures() {}

    /// @param arguments a regular expression over the letters
    record Signature(String arguments, PromExpr.ValueType result) {
        boolean accepts(List<PromExpr> given) {
            return given.stream()
                    .map(each -> letter(each.type()))
                    .collect(Collectors.joining())
                    .matches(arguments);
        }

        String describe() {
            return arguments
                    .chars()
                    .mapToObj(letter ->
                            switch (letter) {
                                case 's' -> ", scalar";
                                case 't' -> ", string";
                                case 'v' -> ", instant vector";
                                case 'r' -> ", range vector";
                                case '?' -> " (optional)";
                                default -> "...";
                            })
                    .collect(Collectors.joining())
                    .replaceFirst(", ", "");
        }
    }

    private static String letter(PromExpr.ValueType type) {
        return switch (type) {
            case SCALAR -> "s";
            case STRING -> "t";
            case INSTANT_VECTOR -> "v";
            case RANGE_VECTOR -> "r";
        };
    }

    static Optional<Signature> aggregation(String name) {
        return switch (name) {
            case "sum", "avg", "count", "min", "max", "group", "stddev", "stdvar" -> vector("v");
            case "topk", "bottomk", "limitk", "limit_ratio", "quantile" -> vector("sv");
            case "count_values" -> vector("tv");
            default -> Optional.empty();
        };
    }

    static Optional<Signature> function(String name) {
        return switch (name) {
            case "time", "pi", "start", "end", "step", "range" -> scalar("");
            case "scalar" -> scalar("v");
            case "min_of", "max_of" -> scalar("ss");
            case "vector" -> vector("s");
            case "absent",
                    "sort",
                    "sort_desc",
                    "timestamp",
                    "histogram_avg",
                    "histogram_count",
                    "histogram_sum",
                    "histogram_stddev",
                    "histogram_stdvar" ->
                    vector("v");
            case "absent_over_time" -> vector("r");
            case "clamp" -> vector("vss");
            case "clamp_min", "clamp_max" -> vector("vs");
            case "round" -> vector("vs?");
            case "histogram_quantile" -> vector("sv");
            case "histogram_quantiles" -> vector("vts+");
            case "histogram_fraction" -> vector("ssv");
            case "label_replace" -> vector("vtttt");
            case "label_join" -> vector("vttt*");
            case "sort_by_label", "sort_by_label_desc" -> vector("vt*");
            case "info" -> vector("vv?");
            case "quantile_over_time" -> vector("sr");
            case "predict_linear" -> vector("rs");
            case "double_exponential_smoothing", "holt_winters" -> vector("rss");
            default ->
                    RollupFunction.named(name)
                            .flatMap(_ -> vector("r"))
                            .or(() -> ValueFunctions.math(name).flatMap(_ -> vector("v")))
                            .or(() -> ValueFunctions.calendar(name).flatMap(_ -> vector("v?")));
        };
    }

    private static Optional<Signature> vector(String arguments) {
        return Optional.of(new Signature(arguments, PromExpr.ValueType.INSTANT_VECTOR));
    }

    private static Optional<Signature> scalar(String arguments) {
        return Optional.of(new Signature(arguments, PromExpr.ValueType.SCALAR));
    }
}
