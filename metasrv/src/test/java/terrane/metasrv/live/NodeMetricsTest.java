package terrane.metasrv.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

import terrane.core.RegionId;
import terrane.core.TableId;

import java.util.List;
import java.util.Map;

class NodeMetricsTest {
    private static final long SECOND = 1_000_000_000L;

    private final NodeMetrics node = new NodeMetrics();

    private void add(long seconds, String text) {
        node.add(seconds * SECOND, MetricsText.parse(text, List.of("")));
    }

    @Test
    void textOfPrometheusIsReadWithItsLabels() {
        var text =
                """
                # HELP a_total what it is
                a_total 12.5
                b{area="heap",id="G1 Eden Space"} 7.0
                c_bucket{le="+Inf"} +Inf
                broken line
                blank_is_missing
                unwanted_total 3
                """;
        assertThat(MetricsText.parse(text, List.of("a_", "b", "c_")))
                .isEqualTo(
                        Map.of(
                                "a_total", 12.5,
                                "b{area=\"heap\",id=\"G1 Eden Space\"}", 7.0,
                                "c_bucket{le=\"+Inf\"}", Double.POSITIVE_INFINITY));
    }

    @Test
    void rateIsTheMeanOfTenSeconds() {
        add(0, "rows_total 1000");
        assertThat(node.rate("rows_total")).isEmpty();
        for (int seconds = 2; seconds <= 20; seconds += 2) {
            add(seconds, "rows_total " + (1_000 + (seconds > 10 ? (seconds - 10) * 50 : 0)));
        }
        assertThat(node.rate("rows_total")).hasValue(50);
        assertThat(node.rate("other")).isEmpty();
    }

    @Test
    void nodeThatHasStartedAgainHasNoRateUntilItsCounterGrows() {
        add(0, "rows_total 1000");
        add(2, "rows_total 10");
        assertThat(node.rate("rows_total")).isEmpty();
        add(4, "rows_total 30");
        assertThat(node.rate("rows_total")).hasValue(10);
    }

    @Test
    void regionThatHasJustArrivedHasTheRateOfItsTimeHere() {
        add(0, "x 1");
        add(8, "terrane_region_written_rows_total{region_id=\"4398046511104\"} 100");
        add(10, "terrane_region_written_rows_total{region_id=\"4398046511104\"} 500");
        assertThat(node.regionRates()).isEqualTo(Map.of(new RegionId(4_398_046_511_104L), 200.0));
    }

    @Test
    void historyGetsTheBusiestRegionsOfAllNodes() {
        var table = TableId.FIRST;
        var rates =
                List.of(
                        Map.of(table.region(0), 1.0, table.region(1), 7.0),
                        Map.of(table.region(2), 2.0, table.region(3), 9.0));

        assertThat(ClusterMetrics.busiest(rates, 2))
                .isEqualTo(Map.of(table.region(1), 7.0, table.region(3), 9.0));
    }

    @Test
    void quantilesCountOnlyTheCallsOfTheWindow() {
        add(0, "w_bucket{le=\"0.01\"} 900\nw_bucket{le=\"0.1\"} 900\nw_bucket{le=\"+Inf\"} 900");
        assertThat(node.quantileMillis("w", 0.5)).isEmpty();
        add(2, "w_bucket{le=\"0.01\"} 950\nw_bucket{le=\"0.1\"} 1000\nw_bucket{le=\"+Inf\"} 1000");
        assertThat(node.quantileMillis("w", 0.5).orElseThrow()).isCloseTo(10, within(0.001));
        assertThat(node.quantileMillis("w", 0.75).orElseThrow()).isCloseTo(55, within(0.001));
    }
}
