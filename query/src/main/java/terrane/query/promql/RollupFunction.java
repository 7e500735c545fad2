package terrane.query.promql;

import terrane.query.promql.PromExpr.Edges;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Computes one value from the samples of a window.
public enum RollupFunction {
    /// What an instant selector returns.
    SAMPLE,
    /// The time of that sample.
    SAMPLE_TIME,
    RATE,
    INCREASE,
    DELTA,
    IRATE,
    IDELTA,
    DERIV,
    PREDICT_LINEAR,
    DOUBLE_EXPONENTIAL_SMOOTHING,
    CHANGES,
    RESETS,
    AVG_OVER_TIME,
    SUM_OVER_TIME,
    COUNT_OVER_TIME,
    MIN_OVER_TIME,
    MAX_OVER_TIME,
    FIRST_OVER_TIME,
    LAST_OVER_TIME,
    PRESENT_OVER_TIME,
    STDDEV_OVER_TIME,
    STDVAR_OVER_TIME,
    QUANTILE_OVER_TIME,
    MAD_OVER_TIME,
    TS_OF_FIRST_OVER_TIME,
    TS_OF_LAST_OVER_TIME,
    TS_OF_MIN_OVER_TIME,
    TS_OF_MAX_OVER_TIME;

    private static final Map<String, RollupFunction> BY_NAME =
            Arrays.stream(values())
                    .filter(each -> !each.isInstant())
                    .collect(Collectors.toUnmodifiableMap(RollupFunction::label, each -> each));

    public static Optional<RollupFunction> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean isInstant() {
        return this == SAMPLE || this == SAMPLE_TIME;
    }

    boolean isNameDropped() {
        return this != SAMPLE && this != FIRST_OVER_TIME && this != LAST_OVER_TIME;
    }

    boolean canHave(Edges edges) {
        return edges == Edges.PLAIN
                || isInstant()
                || this == RATE
                || this == INCREASE
                || this == DELTA
                || (edges == Edges.ANCHORED && (this == CHANGES || this == RESETS));
    }
}
