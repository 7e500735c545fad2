package terrane.cli.cases;

import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.NativeHistogram;
import terrane.core.histogram.NativeHistogram.ResetHint;
import terrane.query.promql.PromValues;

import tools.jackson.databind.JsonNode;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the native histograms of a LOAD, and writes those of an answer.
final class CaseHistograms {
    private static final Pattern PROGRESSION =
            Pattern.compile("\\{\\{(.*?)}}(?:(?:\\+\\{\\{(.*)}})?x(\\d+))?");
    private static final Pattern FIELD = Pattern.compile("(\\w+):(?:\\[(.*?)]|(\\S+))");

    private CaseHistograms() {}

    /// @param word `{{…}}`, `{{…}}x3` or `{{…}}+{{…}}x3`
    static Stream<NativeHistogram> read(String word) {
        var parts = PromCommands.match(PROGRESSION, word);
        var first = histogram(parts.group(1));
        return Stream.iterate(
                        first,
                        last ->
                                parts.group(2) == null
                                        ? last
                                        : last.plus(histogram(parts.group(2))))
                .limit(parts.group(3) == null ? 1 : Long.parseLong(parts.group(3)) + 1);
    }

    private static NativeHistogram histogram(String text) {
        var fields = new HashMap<String, String>();
        for (var field = FIELD.matcher(text); field.find(); ) {
            fields.put(field.group(1), field.group(field.group(2) == null ? 3 : 2));
        }
        double[] bounds = numbers(fields, "bounds");
        var positive =
                HistogramBuckets.of((int) number(fields, "offset"), numbers(fields, "buckets"));
        var negative = HistogramBuckets.of(0, numbers(fields, "negative"));
        double zeroCount = number(fields, "zero");
        var hint = fields.containsKey("hint") ? fields.remove("hint") : "unknown";
        var histogram =
                new NativeHistogram(
                        bounds.length > 0 ? NativeHistogram.CUSTOM : (int) number(fields, "schema"),
                        number(fields, "threshold"),
                        zeroCount,
                        number(fields, "nans") + zeroCount + positive.total() + negative.total(),
                        number(fields, "sum"),
                        positive,
                        negative,
                        bounds,
                        ResetHint.valueOf(hint.toUpperCase(Locale.ROOT)));
        if (!fields.isEmpty()) {
            throw new IllegalArgumentException("unknown fields of a histogram: " + fields);
        }
        return histogram;
    }

    /// Takes a field out.
    private static double[] numbers(Map<String, String> fields, String name) {
        return Stream.ofNullable(fields.remove(name))
                .flatMap(text -> Arrays.stream(text.split(" ", -1)))
                .mapToDouble(Double::parseDouble)
                .toArray();
    }

    private static double number(Map<String, String> fields, String name) {
        return Arrays.stream(numbers(fields, name)).sum();
    }

    /// @param histogram as the API has it
    static String show(JsonNode histogram) {
        var text = new StringBuilder("count:").append(rounded(histogram.get("count")));
        text.append(" sum:").append(rounded(histogram.get("sum")));
        for (var bucket : histogram.path("buckets")) {
            int rule = bucket.get(0).asInt();
            text.append(
                    " %s%s,%s%s:%s"
                            .formatted(
                                    "([([".charAt(rule),
                                    rounded(bucket.get(1)),
                                    rounded(bucket.get(2)),
                                    "]))]".charAt(rule),
                                    rounded(bucket.get(3))));
        }
        return text.toString();
    }

    private static String rounded(JsonNode number) {
        double value = PromValues.number(number.asString()).orElseThrow();
        return PromValues.format(
                Double.isFinite(value)
                        ? new BigDecimal(value, new MathContext(6)).doubleValue()
                        : value);
    }
}
