package terrane.query.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.scan.TimeRange;

import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class CellSearchTest {
    private static final long PRESENT = Instant.parse("2026-05-17T10:11:12Z").getEpochSecond();

    private final CellSearch search = new CellSearch(Instant.ofEpochSecond(PRESENT));

    /// @return how many rounds it took
    private static int run(CellSearch search, List<TimeRange> wanted) {
        int rounds = 0;
        for (; !search.cells().isEmpty(); rounds++) {
            search.take(
                    search.cells().stream()
                            .filter(cell -> wanted.stream().anyMatch(cell::overlaps))
                            .map(TimeRange::from)
                            .collect(Collectors.toSet()));
        }
        return rounds;
    }

    @Test
    void theLastMinutesTakeOneRound() {
        assertThat(run(search, List.of(new TimeRange(PRESENT - 300, Long.MAX_VALUE)))).isOne();
        assertThat(search.ranges()).hasSize(2);
        assertThat(search.ranges().getLast().from()).isBetween(PRESENT - 340, PRESENT - 300);
    }

    @Test
    void timesBeyondTheSearchStay() {
        var _ = run(search, List.of());

        assertThat(search.ranges()).hasSize(2);
        assertThat(search.ranges().getFirst().contains(Long.MIN_VALUE)).isTrue();
        assertThat(search.ranges().getLast().contains(Long.MAX_VALUE)).isTrue();
    }

    @Test
    void rangesHaveAllWantedTimesAndFewOthers() {
        var random = new Random(1);
        for (int round = 0; round < 300; round++) {
            var wanted =
                    Stream.generate(
                                    () -> {
                                        long from =
                                                PRESENT
                                                        + 9_999
                                                        - random.nextLong(1L << random.nextInt(32));
                                        return new TimeRange(
                                                from,
                                                from + random.nextLong(1L << random.nextInt(28)));
                                    })
                            .limit(1 + random.nextInt(3))
                            .toList();
            var own = new CellSearch(Instant.ofEpochSecond(PRESENT));

            assertThat(run(own, wanted)).isLessThanOrEqualTo(6);

            var found = own.ranges();
            for (var range : wanted) {
                assertThat(found).anyMatch(each -> each.intersection(range).equals(range));
            }
            for (int i = 1; i < found.size(); i++) {
                assertThat(found.get(i).from()).isGreaterThan(found.get(i - 1).to() + 1);
            }
            for (var range : found.subList(1, found.size() - 1)) {
                assertThat(wanted)
                        .anyMatch(new TimeRange(range.from(), range.from() + 3_600)::overlaps);
                assertThat(wanted)
                        .anyMatch(new TimeRange(range.to() - 3_600, range.to())::overlaps);
            }
        }
    }
}
