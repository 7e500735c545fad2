package terrane.query.plan;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Finds the sort keys near a far OFFSET or LIMIT by counting rows in ever narrower ranges of them.
/// Only the rows from there on, or up to there, are then sorted.
public final class KeysetSearch {
    /// To sort so many more rows takes about as long as to count once more.
    public static final int SPARE_ROWS = 2_048;

    /// So many first rows are found faster than their keys.
    public static final int SORTED_ROWS_MAX = 1 << 15;

    /// The values of one key from the least to the greatest, as texts. Both are null for the rows
    /// without a value.
    public record KeyRange(@Nullable String least, @Nullable String most) {
        public boolean isOneValue() {
            return Objects.equals(least, most);
        }
    }

    /// Rows that follow each other in the order.
    ///
    /// @param ranges of the first keys. All but the last are one value
    /// @param before how many rows come earlier
    public record Run(List<KeyRange> ranges, long before, long count) {}

    /// The rows of a run whose key lies in a range.
    ///
    /// @param before how many rows of that run come earlier
    public record Bucket(KeyRange range, long before, long count) {}

    /// The rows that a part of the result is taken from. Empty ranges leave a side open.
    ///
    /// @param from of the run with which they begin
    /// @param isBehind whether they begin behind that run instead
    /// @param through of the run with which they end
    public record Span(List<KeyRange> from, boolean isBehind, List<KeyRange> through) {}

    public record Goal(int keyCount, long limit, long offset) {}

    /// Runs queries over the rows of the SELECT.
    public interface Source {
        long count() throws InterruptedException;

        /// Divides a run by one key.
        ///
        /// @param round how often it was divided by this key before. From some round on, each
        ///   bucket is one value
        /// @param row counts from the run's first one
        /// @return the bucket with that row; empty if the run has fewer now
        Optional<Bucket> divide(List<KeyRange> run, int key, int round, long row)
                throws InterruptedException;

        /// Adds rows to the result.
        ///
        /// @return how many
        long read(Span span, long limit, long offset) throws InterruptedException;
    }

    private KeysetSearch() {}

    /// Calls [Source#read] at least once.
    public static void run(Source source, Goal goal) throws InterruptedException {
        var all = new Run(List.of(), 0, source.count());
        if (all.count() <= Math.max(goal.offset(), SORTED_ROWS_MAX)) {
            boolean isBeyond = goal.offset() >= all.count();
            var _ =
                    source.read(
                            new Span(List.of(), false, List.of()),
                            isBeyond ? 0 : goal.limit(),
                            isBeyond ? 0 : goal.offset());
            return;
        }
        var first =
                narrow(
                        source,
                        goal,
                        all,
                        goal.offset(),
                        run -> goal.offset() - run.before() <= SPARE_ROWS);
        long end = goal.offset() + goal.limit();
        var last =
                goal.limit() <= 4 * SPARE_ROWS
                        ? all
                        : narrow(
                                source,
                                goal,
                                all,
                                end - 1,
                                run -> run.before() + run.count() - end <= goal.limit() / 2);
        var span = new Span(first.ranges(), false, last.ranges());
        long found = source.read(span, goal.limit(), goal.offset() - first.before());
        if (found < goal.limit() && !last.ranges().isEmpty()) {
            // Rows have gone since they were counted.
            var _ = source.read(new Span(last.ranges(), true, List.of()), goal.limit() - found, 0);
        }
    }

    /// A run that has some row.
    private static Run narrow(
            Source source, Goal goal, Run all, long row, java.util.function.Predicate<Run> isNarrow)
            throws InterruptedException {
        var run = all;
        int key = 0;
        int round = 0;
        while (key < goal.keyCount() && !isNarrow.test(run)) {
            var bucket = source.divide(run.ranges(), key, round++, row - run.before()).orElse(null);
            if (bucket == null) {
                break;
            }
            var ranges = new ArrayList<>(run.ranges().subList(0, key));
            ranges.add(bucket.range());
            run = new Run(ranges, run.before() + bucket.before(), bucket.count());
            if (bucket.range().isOneValue()) {
                key++;
                round = 0;
            }
        }
        return run;
    }
}
