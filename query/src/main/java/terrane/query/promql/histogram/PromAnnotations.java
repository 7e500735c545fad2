package terrane.query.promql.histogram;

import terrane.core.histogram.NativeHistogram;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The warnings and infos of a query, in Prometheus' words. For one thread.
public final class PromAnnotations {
    private static final String WARNING = "PromQL warning: ";
    private static final String INFO = "PromQL info: ";

    /// Of each kind in an answer, as in Prometheus.
    private static final int SHOWN_MAX = 10;

    /// Of each kind. A text may have a label's value, so each series could bring its own.
    private static final int KEPT_MAX = 100;

    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<String> infos = new LinkedHashSet<>();

    /// Says that the result probably is not what the user wants.
    public void warn(String text) {
        add(WARNING + text);
    }

    public void inform(String text) {
        add(INFO + text);
    }

    /// @param annotation one of [#all]
    public void add(String annotation) {
        var kind = annotation.startsWith(WARNING) ? warnings : infos;
        if (kind.size() < KEPT_MAX) {
            kind.add(annotation);
        }
    }

    /// The end of a text that names a metric, if the series has a name.
    public static String forMetric(String name) {
        return name.isEmpty() ? "" : " for metric name \"" + name + '"';
    }

    /// Warns of a quantile that gives no value of the observations.
    public void checkQuantiles(double[] quantiles) {
        Arrays.stream(quantiles)
                .filter(quantile -> !(quantile >= 0 && quantile <= 1))
                .findFirst()
                .ifPresent(quantile ->
                        warn(
                                "quantile value should be between 0 and 1, got "
                                        + HistogramText.number(quantile)));
    }

    /// Warns of a float that is no bucket of a classic histogram.
    public void warnOfBound(String bound, String where) {
        warn(
                "bucket label \"le\" is missing or has a malformed value of \"%s\"%s"
                        .formatted(bound, where));
    }

    /// @param result a fraction or a quantile
    public void informOfNanObservations(boolean isFraction, double result, String where) {
        inform(
                (isFraction
                                ? "input to histogram_fraction has NaN observations, which are"
                                        + " excluded from all fractions"
                                : "input to histogram_quantile has NaN observations, result is "
                                        + (Double.isNaN(result) ? "NaN" : "skewed higher"))
                        + where);
    }

    /// @param aggregation one that takes only floats
    public void ignoreHistogram(String aggregation) {
        inform("ignored histogram in " + aggregation + " aggregation");
    }

    /// Tells if two histograms lose bounds when they are combined.
    ///
    /// @param operation such as `addition`
    void checkBounds(NativeHistogram one, NativeHistogram other, String operation) {
        if (!Arrays.equals(one.bounds(), other.bounds())) {
            inform("mismatched custom buckets were reconciled during " + operation);
        }
    }

    void warnOfMixedSchemas(String where) {
        warn(
                "vector contains a mix of histograms with exponential and custom buckets schemas"
                        + where);
    }

    void warnOfMixedSamples(String where) {
        warn("encountered a mix of histograms and floats" + where);
    }

    public List<String> all() {
        var all = new ArrayList<>(warnings);
        all.addAll(infos);
        return all;
    }

    public List<String> warnings() {
        return shown(warnings, "warning");
    }

    public List<String> infos() {
        return shown(infos, "info");
    }

    private static List<String> shown(Collection<String> all, String kind) {
        var shown = new ArrayList<>(all.stream().limit(SHOWN_MAX).toList());
        if (all.size() > SHOWN_MAX) {
            shown.add("%d more %s annotations omitted".formatted(all.size() - SHOWN_MAX, kind));
        }
        return shown;
    }
}
