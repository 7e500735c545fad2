package terrane.frontend.write.cardinality;

import terrane.core.TerraneException;
import terrane.core.cardinality.LimitValue;
import terrane.core.cardinality.SeriesCount;
import terrane.core.cardinality.SeriesLimit;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// The limits on the series of one database.
///
/// @param isStrict whether a user has set one. The defaults give way where they would hold a write
///   up
record DatabaseLimits(String database, Map<SeriesLimit, LimitValue> values, boolean isStrict) {
    static DatabaseLimits of(String database, Map<String, String> options) {
        var values = new EnumMap<SeriesLimit, LimitValue>(SeriesLimit.class);
        for (var limit : SeriesLimit.values()) {
            values.put(limit, LimitValue.of(limit, options));
        }
        return new DatabaseLimits(database, values, SeriesLimit.isAnyIn(options.keySet()));
    }

    private long value(SeriesLimit limit, String metric) {
        return Objects.requireNonNull(values.get(limit)).forMetric(metric);
    }

    SeriesCount ofDatabase() {
        return new SeriesCount(
                value(SeriesLimit.DATABASE_SERIES, ""), value(SeriesLimit.DATABASE_NEW_SERIES, ""));
    }

    SeriesCount ofMetric(String metric) {
        return new SeriesCount(
                value(SeriesLimit.METRIC_SERIES, metric),
                value(SeriesLimit.METRIC_NEW_SERIES, metric));
    }

    /// For the sender of a series that a limit refuses.
    String refusal(SeriesLimit limit, String metric) {
        return ("%s has too many %s, so new ones are refused; drop the label that makes them (see"
                        + " information_schema.label_statistics), or raise the limit with ALTER"
                        + " DATABASE … SET: database=%s %s=%d")
                .formatted(
                        limit.isPerMetric()
                                ? "metric " + TerraneException.quoted(metric)
                                : "the database",
                        limit.isRate() ? "new series in this minute" : "active series",
                        database,
                        limit.option(),
                        value(limit, metric));
    }
}
