package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;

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

    /// The region merges the rows of series with deletes: first those of one job, then all.
    @Test
    void countsFromTimesAloneEqualThoseOfMergedRows(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("tsdb_presence")) {
            new PromCommands(session).load("LOAD EVERY 1m up{job=\"a\",pod=\"0\"} 1");

            for (int part = 0; part < 3; part++) {
                session.execute("ADMIN flush_table('up')");
                session.execute(
                        ("INSERT INTO up (job, pod, greptime_timestamp, greptime_value) SELECT 'j'"
                             + " || i %% 3, 'p' || i %% 6000, to_timestamp(%d + i * 7919 %% 3001),"
                             + " 1 FROM range(%d) r(i)")
                                .formatted(2_000 * part, 15_000 - 5_000 * part));
            }
            var random = new Random(1);
            var replies = new LinkedHashMap<String, String>();
            for (int i = 0; i < 12; i++) {
                int start = random.nextInt(6_000);
                var selector = i % 2 == 0 ? "up" : "{job=\"j1\",pod=~\"p1.*\"}";
                var form =
                        "start=%d&end=%d&match[]=%s"
                                .formatted(start, start + 100 + random.nextInt(3_000), selector);
                replies.put(form, status(session, form).body());
            }
            for (var job : List.of("j1", "%")) {
                session.execute(
                        "INSERT INTO up (job, pod, greptime_timestamp, greptime_value) SELECT job,"
                                + " pod, greptime_timestamp + INTERVAL '1 millisecond', -1 FROM up"
                                + " WHERE job LIKE '"
                                + job
                                + "'");
                session.execute("DELETE FROM up WHERE greptime_value < 0");
                for (var reply : replies.entrySet()) {
                    assertThat(reply.getValue()).contains("job=j1");
                    assertThat(status(session, reply.getKey()).body())
                            .as(reply.getKey())
                            .isEqualTo(reply.getValue());
                }
                session.execute("ADMIN flush_table('up')");
            }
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

            new PromCommands(session).load("LOAD EVERY 1m down{job=\"api\"} 1");
            session.execute(
                    "INSERT INTO down (job, greptime_timestamp, greptime_value) VALUES ('api',"
                            + " now(), 1)");
            var ofOne = "(" + query + " AND table_name = '%s')";
            assertThat(
                            session.run(
                                            "SELECT m.series, l.series FROM %s m, %s l"
                                                    .formatted(
                                                            ofOne.formatted(
                                                                    "metric_statistics", "up"),
                                                            ofOne.formatted(
                                                                    "label_statistics", "down")))
                                    .rows())
                    .containsExactly("| 2 | 1 |");
        }
    }

    @Test
    void aSplitWithinAMetricChangesNoCount(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("tsdb_split")) {
            for (int metric = 0; metric < 40; metric++) {
                new PromCommands(session)
                        .load("LOAD EVERY 1m m%d{job=\"a\",pod=\"0\"} 1".formatted(metric));
            }
            session.execute(
                    "INSERT INTO m0 (job, pod, greptime_timestamp, greptime_value) SELECT 'j' || i"
                            + " % 7, 'p' || i % 5000, to_timestamp(i), 1 FROM range(6000) r(i)");
            var form = "start=3000&end=6000";
            var before = status(session, form).body();
            assertThat(data(session, form, "newValueCountByLabelName"))
                    .isEqualTo("[{name:pod,value:2000}]");

            var regions =
                    "SELECT region_id FROM information_schema.region_peers WHERE table_schema ="
                            + " database() AND table_name = 'greptime_physical_table'";
            session.execute(
                    "ADMIN split_region(%s)"
                            .formatted(
                                    Answer.cells(session.run(regions).rows().getFirst()).get(1)));
            DeleteSeriesTest.awaitRow(session, "SELECT count(*) FROM (" + regions + ")", "| 2 |");
            assertThat(session.run("EXPLAIN ANALYZE SELECT sum(greptime_value) FROM m0").rows())
                    .as("both regions have a part, and one of them may be moving")
                    .filteredOn(row -> !row.contains("not used, because"))
                    .hasSize(3);
            assertThat(status(session, form).body()).isEqualTo(before);
        }
    }
}
