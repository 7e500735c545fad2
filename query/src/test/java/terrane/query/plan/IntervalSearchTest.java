package terrane.query.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.TimeRange;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

class IntervalSearchTest {
    private final Random random = new Random(Long.getLong("terrane.seed", 32));

    /// Rows are known by their places in the order of the result.
    private static final class Rows implements IntervalSearch.Source {
        final long[] times;
        final IntPredicate passes;
        final List<Integer> result = new ArrayList<>();
        List<TimeRange> stored = List.of(TimeRange.ALL);
        int queries;
        int reads;
        long rowsTested;
        long rowsSorted;

        Rows(long[] times, boolean isDescending, IntPredicate passes) {
            long[] sorted = LongStream.of(times).sorted().toArray();
            this.times = new long[times.length];
            Arrays.setAll(this.times, i -> sorted[isDescending ? times.length - 1 - i : i]);
            this.passes = passes;
        }

        IntStream within(TimeRange range) {
            queries++;
            return IntStream.range(0, times.length).filter(row -> range.contains(times[row]));
        }

        @Override
        public List<TimeRange> storedTimes() {
            return stored;
        }

        @Override
        public long[] sample(TimeRange range) {
            return within(range)
                    .limit(IntervalSearch.SAMPLE_ROWS)
                    .mapToLong(row -> times[row])
                    .toArray();
        }

        @Override
        public long count(TimeRange range) {
            return within(range).filter(passes).count();
        }

        @Override
        public long read(TimeRange range, long limit, long offset) {
            int[] all = within(range).toArray();
            reads++;
            rowsTested += all.length;
            rowsSorted += limit + offset;
            var found = IntStream.of(all).filter(passes).skip(offset).limit(limit).boxed().toList();
            result.addAll(found);
            return found.size();
        }
    }

    private static void search(
            Rows rows, TimeRange times, boolean isDescending, long limit, long offset)
            throws InterruptedException {
        IntervalSearch.run(
                rows, new IntervalSearch.Goal(times, isDescending, limit, offset, 1 << 16, 0));
    }

    private static long[] even(int count) {
        return LongStream.range(0, count).map(row -> row / 100 * 10_000).toArray();
    }

    private long[] anyTimes() {
        int count = random.nextInt(4) == 0 ? random.nextInt(9_000) : random.nextInt(150_000);
        var times =
                switch (random.nextInt(6)) {
                    case 0 -> LongStream.of(even(count));
                    case 1 -> random.longs(count);
                    case 2 -> random.longs(count, -2, 3);
                    case 3 -> random.longs(count).map(time -> time >> random.nextInt(64));
                    case 4 -> random.longs(count, 0, 9_000).map(time -> Long.MAX_VALUE - time);
                    default -> random.longs(count, 0, 9_000).map(time -> Long.MIN_VALUE + time);
                };
        return times.toArray();
    }

    @Test
    void theIntervalsTogetherGiveTheResultOfOneQuery() throws InterruptedException {
        for (int round = 0; round < 150; round++) {
            long[] times = anyTimes();
            boolean isDescending = random.nextBoolean();
            int every = 1 << random.nextInt(random.nextBoolean() ? 2 : 18);
            var rows = new Rows(times, isDescending, row -> row % every == every - 1);
            var range =
                    times.length == 0 || random.nextBoolean()
                            ? TimeRange.ALL
                            : new TimeRange(times[0], times[times.length - 1]);
            if (times.length > 1 && random.nextBoolean()) {
                // Wrong ones.
                rows.stored =
                        List.of(
                                new TimeRange(times[1], times[times.length / 2]),
                                new TimeRange(0, 6_000_000));
            }
            long limit = random.nextInt(1 << random.nextInt(17));
            long offset = random.nextInt(3) == 0 ? 0 : random.nextInt(2 + times.length / every);
            var expected =
                    rows.within(range).filter(rows.passes).skip(offset).limit(limit).toArray();

            search(rows, range, isDescending, limit, offset);

            assertThat(rows.result.stream().mapToInt(row -> row).toArray())
                    .as("round %d", round)
                    .isEqualTo(expected);
            assertThat(rows.reads).as("round %d", round).isPositive();
            assertThat(rows.queries).as("round %d", round).isLessThan(60);
        }
    }

    @Test
    void aSearchEndsSoonAlsoBehindARowOfTheFarFuture() throws InterruptedException {
        long[] times = even(2_000_000);
        times[0] = Long.MAX_VALUE / 2;
        var rows = new Rows(times, true, row -> row % 1_000 == 0);

        search(rows, TimeRange.ALL, true, 100, 0);

        assertThat(rows.result).hasSize(100);
        assertThat(rows.rowsTested).isLessThan(800_000);
    }

    @Test
    void aSearchThatFindsNothingTestsEachRowOnce() throws InterruptedException {
        var rows = new Rows(even(2_000_000), true, _ -> false);

        search(rows, TimeRange.ALL, true, 100, 0);

        assertThat(rows.rowsTested).isEqualTo(2_000_000);
        assertThat(rows.reads).isLessThanOrEqualTo(4);
    }

    @Test
    void aTableThatTheFirstIntervalWouldCoverIsReadAtOnce() throws InterruptedException {
        var rows = new Rows(even(100_000), true, _ -> true);
        rows.stored = List.of(new TimeRange(0, 10_000_000));

        IntervalSearch.run(rows, new IntervalSearch.Goal(TimeRange.ALL, true, 5, 0, 1 << 16, 9e6));

        assertThat(rows.queries).isOne();
    }

    @Test
    void theRowsOfALargeOffsetAreNotSorted() throws InterruptedException {
        var rows = new Rows(even(2_000_000), false, _ -> true);

        search(rows, TimeRange.ALL, false, 2, 1_500_000);

        assertThat(rows.result).containsExactly(1_500_000, 1_500_001);
        assertThat(rows.rowsSorted).isLessThan(5_000);
    }
}
