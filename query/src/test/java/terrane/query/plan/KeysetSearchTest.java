package terrane.query.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.query.plan.KeysetSearch.KeyRange;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

class KeysetSearchTest {
    private static final int ROWS = 200_000;

    /// The rows are their own keys. Buckets have 10,000 of them at first, and then 100.
    private static final class Table implements KeysetSearch.Source {
        final BitSet rows = new BitSet();
        final List<Integer> result = new ArrayList<>();
        Runnable afterCount = () -> {};
        Runnable beforeRead = () -> {};
        long sorted;

        Table() {
            rows.set(0, ROWS);
        }

        static int least(List<KeyRange> run) {
            return run.isEmpty()
                    ? 0
                    : Integer.parseInt(Objects.requireNonNull(run.getFirst().least()));
        }

        static int most(List<KeyRange> run) {
            return run.isEmpty()
                    ? ROWS
                    : Integer.parseInt(Objects.requireNonNull(run.getFirst().most()));
        }

        IntStream between(int least, int most) {
            return rows.stream().filter(key -> key >= least && key <= most);
        }

        @Override
        public long count() {
            long count = rows.cardinality();
            afterCount.run();
            return count;
        }

        @Override
        public Optional<KeysetSearch.Bucket> divide(
                List<KeyRange> run, int key, int round, long row) {
            int width = round == 0 ? 10_000 : 100;
            return between(least(run), most(run))
                    .skip(row)
                    .map(found -> found - found % width)
                    .mapToObj(first ->
                            new KeysetSearch.Bucket(
                                    new KeyRange("" + first, "" + (first + width - 1)),
                                    between(least(run), first - 1).count(),
                                    between(first, first + width - 1).count()))
                    .findFirst();
        }

        @Override
        public long read(KeysetSearch.Span span, long limit, long offset) {
            beforeRead.run();
            int least = span.isBehind() ? most(span.from()) + 1 : least(span.from());
            var found =
                    between(least, most(span.through())).skip(offset).limit(limit).boxed().toList();
            sorted += limit + offset;
            result.addAll(found);
            return found.size();
        }

        List<Integer> page(long limit, long offset) throws InterruptedException {
            KeysetSearch.run(this, new KeysetSearch.Goal(1, limit, offset));
            return result;
        }
    }

    private final Table table = new Table();

    @Test
    void aFarPageSortsFewRows() throws InterruptedException {
        assertThat(table.page(2, 159_999)).containsExactly(159_999, 160_000);
        assertThat(table.sorted).isLessThan(KeysetSearch.SPARE_ROWS);
    }

    @Test
    void aPageBehindTheLastRowSortsNone() throws InterruptedException {
        assertThat(table.page(10, ROWS)).isEmpty();
        assertThat(table.sorted).isZero();
    }

    @Test
    void laterRowsMakeUpForThoseDeletedSinceTheCounts() throws InterruptedException {
        table.beforeRead = () -> table.rows.clear(30_000, 45_000);

        assertThat(table.page(40_000, 20_000))
                .isEqualTo(
                        IntStream.concat(
                                        IntStream.range(20_000, 30_000),
                                        IntStream.range(45_000, 75_000))
                                .boxed()
                                .toList());
    }

    @Test
    void theSearchEndsIfItsRowIsGone() throws InterruptedException {
        table.afterCount = () -> table.rows.clear(100, ROWS);

        assertThat(table.page(10, 150_000)).isEmpty();
    }
}
