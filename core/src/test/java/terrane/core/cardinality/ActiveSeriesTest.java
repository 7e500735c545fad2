package terrane.core.cardinality;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.Optional;
import java.util.Random;

class ActiveSeriesTest {
    private static final SeriesCount ANY = SeriesCount.UNLIMITED;

    private final ActiveSeries series = new ActiveSeries(-5);

    private void at(long minute) {
        series.advance(Duration.ofMinutes(minute).toNanos());
    }

    private Optional<SeriesLimit> admit(
            String metric, String labels, SeriesCount metricMax, SeriesCount regionMax) {
        return series.admit(metric, SeriesHash.of(labels), metricMax, regionMax);
    }

    @Test
    void hashesNeverChange() {
        assertThat(SeriesHash.of("{\"job\":\"api\"}")).isEqualTo(-4_911_267_781_563_998_958L);
    }

    @Test
    void eachLimitRefusesOnlyNewSeries() {
        var one = new SeriesCount(1, 9);
        var oneNew = new SeriesCount(9, 1);
        assertThat(admit("a", "1", one, one)).isEmpty();
        assertThat(admit("a", "2", one, ANY)).contains(SeriesLimit.METRIC_SERIES);
        assertThat(admit("b", "1", one, one)).contains(SeriesLimit.DATABASE_SERIES);
        assertThat(admit("a", "2", oneNew, ANY)).contains(SeriesLimit.METRIC_NEW_SERIES);
        assertThat(admit("b", "1", oneNew, oneNew)).contains(SeriesLimit.DATABASE_NEW_SERIES);
        assertThat(admit("a", "1", SeriesCount.NONE, SeriesCount.NONE)).isEmpty();
        assertThat(series.count()).isEqualTo(new SeriesCount(1, 1));
        at(1);
        assertThat(admit("a", "2", oneNew, oneNew)).isEmpty();
    }

    @Test
    void storedSeriesOfAnIdleRegionAreKnownButTakeNoRoom() {
        series.restore("a", SeriesHash.of("old"), Duration.ofDays(3));
        series.restore("a", SeriesHash.of("ending"), Duration.ofMinutes(55));
        series.restore("a", SeriesHash.of("ahead"), Duration.ofDays(-1));
        assertThat(series.count()).isEqualTo(new SeriesCount(2, 0));
        at(16);
        assertThat(series.count()).isEqualTo(new SeriesCount(1, 0));
        assertThat(admit("a", "old", SeriesCount.NONE, SeriesCount.NONE)).isEmpty();
        assertThat(series.count()).isEqualTo(new SeriesCount(2, 0));
    }

    @Test
    void activeAreTheSeriesOfTheLastSeventyMinutes() {
        var random = new Random(1);
        var lastMinutes = new HashMap<Integer, Integer>();
        var max = new SeriesCount(3_000, LimitValue.UNLIMITED);
        for (int minute = 0; minute < 400; minute += 1 + random.nextInt(3)) {
            at(minute);
            int oldest = minute - 70;
            lastMinutes.values().removeIf(last -> last < oldest);
            for (int i = random.nextInt(400); i > 0; i--) {
                int number = 20 * minute + random.nextInt(4_000);
                boolean passes =
                        lastMinutes.containsKey(number) || lastMinutes.size() < max.active();
                assertThat(admit("m" + number % 3, "" + number / 3, ANY, max).isEmpty())
                        .isEqualTo(passes);
                if (passes) {
                    lastMinutes.put(number, minute);
                }
            }
            assertThat(series.count().active()).isEqualTo(lastMinutes.size());
        }
        at(500);
        assertThat(series.sizeBytes()).isZero();
    }
}
