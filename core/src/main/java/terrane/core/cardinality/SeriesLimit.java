package terrane.core.cardinality;

import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;

/// The options of a database that limit its series.
public enum SeriesLimit {
    METRIC_SERIES(1, "max_series_per_metric", 10_000_000),
    DATABASE_SERIES(2, "max_series", 50_000_000),
    METRIC_NEW_SERIES(3, "max_new_series_per_metric", 5_000_000),
    DATABASE_NEW_SERIES(4, "max_new_series", 20_000_000);

    private final int tag;
    private final String option;
    private final long byDefault;

    SeriesLimit(int tag, String option, long byDefault) {
        this.tag = tag;
        this.option = option;
        this.byDefault = byDefault;
    }

    public static Optional<SeriesLimit> named(String option) {
        return Arrays.stream(values()).filter(each -> each.option.equals(option)).findFirst();
    }

    /// @return empty for 0, which stands for a series that no limit refuses
    public static Optional<SeriesLimit> ofTag(int tag) {
        return Arrays.stream(values()).filter(each -> each.tag == tag).findFirst();
    }

    public static boolean isAnyIn(Collection<String> options) {
        return Arrays.stream(values()).anyMatch(each -> options.contains(each.option));
    }

    /// Its number in messages.
    public byte tag() {
        return (byte) tag;
    }

    public String option() {
        return option;
    }

    long byDefault() {
        return byDefault;
    }

    public boolean isPerMetric() {
        return this == METRIC_SERIES || this == METRIC_NEW_SERIES;
    }

    /// Whether it limits the new series of a minute, not the active ones.
    public boolean isRate() {
        return this == METRIC_NEW_SERIES || this == DATABASE_NEW_SERIES;
    }
}
