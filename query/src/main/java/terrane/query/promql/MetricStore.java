package terrane.query.promql;

import java.util.List;

/// Where a query finds its series.
public interface MetricStore {
    /// Has each region with such series carry a task out.
    ///
    /// @param memory counts the result
    /// @return the results of all regions, in no order
    List<RawSeries> read(List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
            throws InterruptedException;

    /// Whether a task for these series may have [Fragment.Task#operations].
    default boolean takesOperations(List<LabelMatcher> matchers) throws InterruptedException {
        return false;
    }
}
