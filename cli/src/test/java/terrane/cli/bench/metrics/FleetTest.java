package terrane.cli.bench.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.HashSet;
import java.util.stream.IntStream;

/// The fleet of `terrane bench metrics` is what its help says.
class FleetTest {
    private final Fleet fleet = new Fleet(HostSeries.all(), 25, 200, 10, Instant.EPOCH);

    @Test
    void hostHasFiveHundredSeriesWhoseLabelsLeaveRoomForItsOwn() {
        assertThat(fleet.series().stream().map(HostSeries::labels).distinct()).hasSize(500);
        assertThat(fleet.series().stream().flatMap(each -> each.labels().toMap().keySet().stream()))
                .allMatch(name -> name.compareTo("instance") < 0 || name.compareTo("location") > 0);
    }

    @Test
    void countersNeverFall() {
        for (var series : fleet.series()) {
            if (series.labels().value("__name__").endsWith("_total")) {
                long seed = fleet.series().indexOf(series);
                assertThat(IntStream.range(0, 50).mapToObj(i -> series.value(seed, i))).isSorted();
            }
        }
    }

    @Test
    void histogramsAreValidAndNeverReset() {
        var series = HostSeries.read("histogram-series.txt");
        assertThat(series).hasSize(25);
        for (int scrape = 1; scrape < 200; scrape++) {
            var histogram = series.getLast().histogram(7, scrape).checked(true);
            assertThat(histogram.isResetSince(series.getLast().histogram(7, scrape - 1))).isFalse();
        }
    }

    @Test
    void churnReplacesItsShareOfTheHosts() {
        var hosts = new HashSet<Long>();
        for (int scrape = 0; scrape < fleet.scrapes(); scrape++) {
            for (int place = 0; place < fleet.hosts(); place++) {
                hosts.add(fleet.host(place, scrape));
            }
        }
        assertThat(hosts).hasSize(25 + 47); // 19 times two and a half
        assertThat(fleet.allSeries()).isEqualTo(500L * hosts.size());
    }
}
