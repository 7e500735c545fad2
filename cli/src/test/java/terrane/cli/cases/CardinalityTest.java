package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;

@ExtendWith(CaseCluster.Shared.class)
class CardinalityTest {
    private static HttpResponse<String> status(CaseSession session, String form)
            throws IOException, InterruptedException {
        return session.post(
                "/v1/prometheus/api/v1/status/tsdb",
                "application/x-www-form-urlencoded",
                form.getBytes(StandardCharsets.UTF_8));
    }

    private static String data(CaseSession session, String form, String field)
            throws IOException, InterruptedException {
        return CaseSession.JSON
                .readTree(status(session, form).body())
                .get("data")
                .get(field)
                .toString()
                .replace("\"", "");
    }

    @Test
    void statusCountsTheSeriesOfAPeriod(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("tsdb_status")) {
            assertThat(data(session, "", "seriesCountByMetricName")).isEqualTo("[]");
            var prometheus = new PromCommands(session);
            prometheus.load("LOAD EVERY 30m up{job=\"api\",pod=\"a\"} 1x4");
            prometheus.load("LOAD EVERY 30m up{job=\"api\",pod=\"ended\"} 1 1");
            session.execute("ADMIN flush_table('up')");
            prometheus.load("LOAD EVERY 30m up{job=\"api\",pod=\"new\"} _ _ _ 1");
            prometheus.load("LOAD EVERY 30m load{job=\"db\"} 1x4");

            assertThat(data(session, "end=7200", "headStats"))
                    .isEqualTo(
                            "{numSeries:3,numLabelPairs:6,chunkCount:0,minTime:3600000,"
                                    + "maxTime:7200000,numNewSeries:1,numEndedSeries:1}");
            assertThat(data(session, "end=7200", "seriesCountByMetricName"))
                    .isEqualTo("[{name:up,value:2},{name:load,value:1}]");
            assertThat(data(session, "end=7200&limit=2", "seriesCountByLabelValuePair"))
                    .isEqualTo("[{name:__name__=up,value:2},{name:job=api,value:2}]");
            assertThat(data(session, "end=7200", "newValueCountByLabelName"))
                    .isEqualTo("[{name:pod,value:1}]");
            assertThat(data(session, "start=0&match[]={pod=~\"e.*|a\"}", "seriesCountByMetricName"))
                    .isEqualTo("[{name:up,value:2}]");
            for (var bad :
                    List.of(
                            "limit=0",
                            "limit=x",
                            "limit=10001",
                            "start=2&end=1",
                            "match[]=up&match[]=load",
                            "match[]=1")) {
                assertThat(status(session, bad).statusCode()).as(bad).isEqualTo(400);
            }

            session.execute("DELETE FROM up WHERE pod = 'a'");
            session.execute("DROP TABLE \"load\"");
            assertThat(data(session, "end=7200", "seriesCountByMetricName"))
                    .isEqualTo("[{name:up,value:1}]");
        }
    }

    @Test
    void tablesCountTheLastHour(CaseCluster cluster) throws IOException, InterruptedException {
        try (var session = cluster.open("series_tables")) {
            new PromCommands(session).load("LOAD EVERY 1m up{job=\"api\",pod=\"old\"} 1");
            session.execute(
                    """
                    INSERT INTO up (job, pod, greptime_timestamp, greptime_value) VALUES
                    ('api', 'a', now() - INTERVAL '90 minutes', 1), ('api', 'a', now(), 1),
                    ('api', 'b', now(), 1), ('api', 'c', now() - INTERVAL '90 minutes', 1)
                    """);
            var query = "SELECT * FROM information_schema.%s WHERE table_schema = 'series_tables'";
            assertThat(session.run(query.formatted("metric_statistics")).rows())
                    .containsExactly("| series_tables | up | 2 | 1 | 1 |");
            assertThat(session.run(query.formatted("label_statistics")).rows())
                    .containsExactlyInAnyOrder(
                            "| series_tables | up | job | 2 | 1 | 0 |",
                            "| series_tables | up | pod | 2 | 2 | 1 |");
        }
    }
}
