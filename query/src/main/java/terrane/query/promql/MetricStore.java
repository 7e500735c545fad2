package terrane.query.promql;

import terrane.core.FormatLevel;

import java.util.List;

/// Where a query finds its series.
public interface MetricStore {
    /// Has each region with such series carry a task out.
    ///
    /// @param memory counts the result
    /// @return the results of all regions, in no order
    List<RawSeries> read(List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
            throws InterruptedException;

    /// Whether a task for these series may have [Fragment.Task#operations], or be a [Fragment.Top].
    ///
    /// @param level that of the forms which the task needs
    default boolean computes(List<LabelMatcher> matchers, FormatLevel level)
            throws InterruptedException {
        return false;
    }

    /// As [#computes], for a task with a [Fragment.Task#histogramOperation].
    default boolean computesHistograms(List<LabelMatcher> matchers) throws InterruptedException {
        return false;
    }

    /// Whether [#read] only notes what it is asked for, and finds no series.
    default boolean isDryRun() {
        return false;
    }
}
