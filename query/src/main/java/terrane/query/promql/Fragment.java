package terrane.query.promql;

import terrane.core.scan.TimeRange;
import terrane.core.time.Durations;
import terrane.query.promql.PromExpr.Grouping;
import terrane.query.promql.scalar.HistogramOperation;
import terrane.query.promql.scalar.ValueOperation;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;

/// The part of a query that a region computes. A series lies in one region, because tables are
/// partitioned by tags.
///
/// @param source how tags become labels
public record Fragment(Source source, List<LabelMatcher> matchers, Task task) {
    public sealed interface Source {
        /// A physical table, whose tags are the data id and the labels.
        ///
        /// @param metrics the names of the wanted logical tables, by their data ids
        record Physical(SortedMap<String, String> metrics) implements Source {}

        /// An ordinary table. A null is a missing sample there, not a stale marker.
        ///
        /// @param fixed what all series have
        record Ordinary(List<String> tags, Labels fixed) implements Source {}
    }

    /// What to return of the series that match, as [RawSeries].
    public sealed interface Task {
        TimeRange times();

        default boolean needsSamples() {
            return !(this instanceof Listing);
        }

        /// What is applied to the results of a function, in this order. From format level 8 on, and
        /// for a selector with native histograms only behind a [#histogramOperation].
        default List<ValueOperation> operations() {
            return List.of();
        }

        /// The first of the operations, if it makes floats of histograms. From format level 15 on.
        default Optional<HistogramOperation> histogramOperation() {
            return !operations().isEmpty()
                            && operations().getFirst() instanceof HistogramOperation first
                    ? Optional.of(first)
                    : Optional.empty();
        }

        /// For EXPLAIN.
        default String describe() {
            return switch (this) {
                case Listing _ -> "labels";
                case Samples _ -> "samples";
                case Count _ -> "counts of series";
                case Values(var rollup, var operations) -> describe(rollup, operations);
                case Top top ->
                        "%s(%d) %s (%s) of %s"
                                .formatted(
                                        top.sign() == 0
                                                ? "limitk"
                                                : top.sign() < 0 ? "topk" : "bottomk",
                                        top.count(),
                                        top.grouping().isWithout() ? "without" : "by",
                                        String.join(", ", top.grouping().labels()),
                                        describe(top.rollup(), top.operations()));
                case Groups groups ->
                        "%s %s (%s) of %s"
                                .formatted(
                                        groups.accumulator().name().toLowerCase(Locale.ROOT),
                                        groups.grouping().isWithout() ? "without" : "by",
                                        String.join(", ", groups.grouping().labels()),
                                        describe(groups.rollup(), groups.operations()));
            };
        }

        private static String describe(Rollup rollup, List<ValueOperation> operations) {
            var text = rollup.function().label();
            if (rollup.range() != 0) {
                text += "[" + Durations.format(Duration.ofMillis(rollup.range())) + "]";
            }
            for (var operation : operations) {
                text = operation.describe(text);
            }
            return text;
        }
    }

    /// Distinct labels, without a look at samples.
    ///
    /// @param only the one label that is wanted; empty for all
    /// @param hasValues if not, each label has its name as its value
    /// @param limit how many at most
    public record Listing(TimeRange times, String only, boolean hasValues, int limit)
            implements Task {}

    /// The samples as they are, with stale markers.
    public record Samples(TimeRange times) implements Task {}

    /// Counts the series of a physical table and the values of their labels, in a period and in the
    /// one before it. From format level 6 on.
    ///
    /// @param times both periods
    /// @param since where the second begins
    public record Count(TimeRange times, long since) implements Task {}

    /// One value for each step, without times.
    public record Values(Rollup rollup, List<ValueOperation> operations) implements Task {
        @Override
        public TimeRange times() {
            return rollup.times();
        }
    }

    /// As [Values], but at each step only the first samples of each group. From format level 10 on,
    /// and only of floats.
    ///
    /// @param count how many; at least 1
    /// @param sign -1 for the greatest, 1 for the least, 0 for any
    /// @param prefersLastLabels which of two series with equal values comes first
    public record Top(
            Rollup rollup,
            List<ValueOperation> operations,
            Grouping grouping,
            int count,
            int sign,
            boolean prefersLastLabels)
            implements Task {
        @Override
        public TimeRange times() {
            return rollup.times();
        }
    }

    /// The state of each group in place of values.
    public record Groups(
            Rollup rollup,
            List<ValueOperation> operations,
            Accumulator accumulator,
            Grouping grouping)
            implements Task {
        @Override
        public TimeRange times() {
            return rollup.times();
        }
    }
}
