package terrane.frontend.write.series;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.TableId;
import terrane.frontend.SleepClock;
import terrane.frontend.write.series.SeriesNumberCache.Hits;
import terrane.frontend.write.series.SeriesNumberCache.Scope;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

class SeriesNumberCacheTest {
    private static final int PLACES = 1 << 14;

    private final SleepClock clock = new SleepClock();
    private final SeriesNumberCache cache = new SeriesNumberCache(clock, 7, 16 * PLACES);

    private static Scope scope(long dictionary) {
        return new Scope("public", 0, new TableId(1_024).region(0), new Epoch(1), dictionary);
    }

    private Fingerprints series(String database, int from, int count) {
        var rows = cache.newFingerprints(database, count);
        for (int i = from; i < from + count; i++) {
            byte[] key = ("series " + i).getBytes(StandardCharsets.UTF_8);
            rows.add(key, 0, key.length);
        }
        return rows;
    }

    /// Series `i` gets the number `i`.
    private void learn(long dictionary, int from, int count) {
        cache.learn(
                series("public", from, count),
                new Hits(
                        scope(dictionary),
                        IntStream.range(0, count).toArray(),
                        IntStream.range(from, from + count).toArray()));
    }

    private int known(int from, int count) {
        int found = 0;
        for (var hits : cache.find(series("public", from, count))) {
            assertThat(hits.numbers())
                    .isEqualTo(Arrays.stream(hits.rows()).map(row -> from + row).toArray());
            found += hits.rows().length;
        }
        return found;
    }

    @Test
    void aSeriesHasItsLatestNumberInItsOwnDatabase() {
        learn(1, 0, 5_000);
        learn(2, 4_000, 2_000);

        assertThat(known(0, 50_000)).isEqualTo(6_000);
        assertThat(cache.find(series("public", 3_999, 2)))
                .extracting(Hits::scope)
                .containsExactly(scope(1), scope(2));
        assertThat(cache.find(series("other", 0, 5_000))).isEmpty();
        cache.forget(scope(2));
        assertThat(known(0, 50_000)).isEqualTo(4_000);
    }

    @Test
    void aFullCacheKeepsWhatItHasUntilThatEnds() {
        learn(1, 0, 10 * PLACES);
        assertThat(known(0, 10 * PLACES)).isEqualTo(PLACES * 3 / 4);

        clock.sleep(SeriesNumberCache.LIFETIME);
        assertThat(known(0, 10 * PLACES)).isZero();
        for (int scrape = 0; scrape < 4; scrape++) {
            learn(1, 1_000_000, PLACES / 2);
        }
        assertThat(known(1_000_000, PLACES / 2)).isEqualTo(PLACES / 2);
    }

    @Test
    void idsThatAreUsedAgainDoNotReviveOldNumbers() {
        for (int i = 0; i < SeriesNumberCache.GENERATIONS_MAX + 2; i++) {
            learn(i, i, 1);
        }

        assertThat(known(0, 2 * SeriesNumberCache.GENERATIONS_MAX)).isEqualTo(2);
    }
}
