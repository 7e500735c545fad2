package terrane.query.promql.cardinality;

import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;

import java.util.Map;

/// What a series in the reply to a [Fragment.Count] says (`docs/formats/rpc.md`). Its name is the
/// constant's, and its values are counts.
enum CountKind {
    /// The first and the last time.
    TIMES,
    /// Series, new series, ended series.
    METRIC,
    /// [LabelCounts].
    LABEL_OF_METRIC,
    /// The bytes of the name and the value, over all series.
    LABEL_BYTES,
    /// A [ValueSketch] of the values of a label in the period.
    VALUES,
    /// The series with one value of a label.
    PAIR;

    static final String METRIC_KEY = "metric";
    static final String LABEL_KEY = "label";
    static final String VALUE_KEY = "value";

    /// @param metric and the next two are empty where they do not apply
    RawSeries of(String metric, String label, String value, double... counts) {
        var labels =
                Map.of(Labels.NAME, name(), METRIC_KEY, metric, LABEL_KEY, label, VALUE_KEY, value);
        return new RawSeries(Labels.of(labels), new long[0], counts);
    }
}
