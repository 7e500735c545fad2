package terrane.query.promql.scalar;

/// Computes each float of a series from its sample and some scalars. A region does so before it
/// aggregates or sends its series.
public sealed interface ValueOperation
        permits ScalarOperation, FunctionOperation, HistogramOperation {
    /// Replaces the floats of some steps, and leaves those that are absent.
    void apply(double[] values, int from, int to);

    /// Whether the values that remain stay as they are, with the name of their metric.
    boolean isFilter();

    /// For EXPLAIN.
    String describe(String operand);
}
