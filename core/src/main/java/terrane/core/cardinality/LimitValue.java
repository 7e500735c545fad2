package terrane.core.cardinality;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.Map;
import java.util.TreeMap;

/// The value of a [SeriesLimit] in one database, such as `100000, http_requests_total = 500000`.
///
/// @param ofMetrics the exceptions, by name
public record LimitValue(long general, Map<String, Long> ofMetrics) {
    public static final long UNLIMITED = Long.MAX_VALUE;

    /// @param options of the database
    public static LimitValue of(SeriesLimit limit, Map<String, String> options) {
        var text = options.get(limit.option());
        return text == null ? new LimitValue(limit.byDefault(), Map.of()) : parse(limit, text);
    }

    /// @throws TerraneException.Rejected if the option cannot have this text
    public static LimitValue parse(SeriesLimit limit, String text) {
        var numbers = new TreeMap<String, Long>();
        for (var part : text.split(",", -1)) {
            int equals = part.lastIndexOf('=');
            var metric = part.substring(0, Math.max(0, equals)).strip();
            var number = part.substring(equals + 1).strip();
            boolean isUnlimited = number.equalsIgnoreCase("unlimited");
            if ((!isUnlimited && !number.matches("[1-9][0-9]{0,17}"))
                    || (equals >= 0 && (!limit.isPerMetric() || !metric.matches("[^\\s{}\"=*]+")))
                    || numbers.put(metric, isUnlimited ? UNLIMITED : Long.parseLong(number))
                            != null) {
                throw invalid(limit, text);
            }
        }
        var general = numbers.remove("");
        return new LimitValue(general == null ? limit.byDefault() : general, numbers);
    }

    private static TerraneException invalid(SeriesLimit limit, String text) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "option '%s' is %s, expected a number above 0 or 'unlimited'%s",
                limit.option(),
                TerraneException.quoted(text),
                limit.isPerMetric()
                        ? ", and at most one for each metric by its name, as in '100000, up = 500'"
                        : "");
    }

    public long forMetric(String name) {
        return ofMetrics.getOrDefault(name, general);
    }
}
