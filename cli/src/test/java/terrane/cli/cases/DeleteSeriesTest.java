package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.core.time.SystemClock;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/// What `delete-series.sql` cannot see: the label APIs, the audit log, and a move.
@ExtendWith(CaseCluster.Shared.class)
class DeleteSeriesTest {
    private static String ask(CaseSession session, String path, String form)
            throws IOException, InterruptedException {
        var reply =
                session.post(
                        "/v1/prometheus/api/v1/" + path,
                        "application/x-www-form-urlencoded",
                        form.getBytes(StandardCharsets.UTF_8));
        assertThat(reply.statusCode())
                .as(reply.body())
                .isEqualTo(path.startsWith("admin") ? 204 : 200);
        return reply.body();
    }

    private static void assertListed(CaseSession session, String... jobs)
            throws IOException, InterruptedException {
        for (var form : new String[] {"", "match[]=up"}) {
            var values = CaseSession.JSON.readTree(ask(session, "label/job/values", form));
            assertThat(values.get("data").valueStream().map(each -> each.asString()))
                    .containsExactly(jobs);
        }
        assertThat(ask(session, "series", "match[]=up")).contains(jobs).doesNotContain("rare");
        assertThat(ask(session, "labels", "match[]=up")).contains("job").doesNotContain("rare");
    }

    @Test
    void deletedSeriesAreNotListedUntilTheyComeBack(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("deleted_listing")) {
            var prometheus = new PromCommands(session);
            // Over three days, so that the deletes lie in wider files than the samples.
            prometheus.load("LOAD EVERY 1h up{job=\"api\",z=\"1\"} 1x72");
            prometheus.load("LOAD EVERY 1h up{job=\"api\",rare=\"1\"} 1x72");
            prometheus.load("LOAD EVERY 1h up{job=\"gone\"} _ 1x60");
            prometheus.load("LOAD EVERY 1h up{job=\"half\"} 1x72");
            session.execute("ADMIN flush_table('up')");

            session.execute("DELETE FROM up WHERE rare = '1'");
            assertListed(session, "api", "gone", "half");
            ask(session, "admin/tsdb/delete_series", "match[]={job=\"gone\"}");
            ask(session, "admin/tsdb/delete_series", "match[]={job=\"half\"}&start=1");
            assertListed(session, "api", "half");

            ask(session, "admin/tsdb/clean_tombstones", "");
            assertListed(session, "api", "half");
            assertThat(session.run("SELECT count(*) FROM up").rows()).containsExactly("| 74 |");

            prometheus.load("LOAD EVERY 1h up{job=\"gone\"} _ 1");
            assertListed(session, "api", "gone", "half");
            var events =
                    "SELECT action FROM information_schema.events WHERE action LIKE '%listing%'";
            assertThat(session.run(events).rows())
                    .contains(
                            "| DELETE SERIES IN deleted_listing: {job=\"gone\"} |",
                            "| CLEAN TOMBSTONES IN deleted_listing |");
        }
    }

    @Test
    void listingsAndCountsAgreeWithQueriesAfterEachOfManyDeletes(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("deleted_among_many")) {
            for (var metric : List.of("up", "down")) {
                new PromCommands(session)
                        .load("LOAD EVERY 1m " + metric + "{job=\"j0\",pod=\"p0\",z=\"0\"} 1");
                session.execute(
                        "INSERT INTO "
                                + metric
                                + " (job, pod, z, greptime_timestamp, greptime_value)"
                                + " SELECT 'j' || i % 5, 'p' || i % 30, nullif(i // 30, 7)::STRING,"
                                + " to_timestamp(0), 1 FROM range(3000) r(i)");
            }
            var deletes =
                    List.of(
                            "up{pod='p0',z='0'}",
                            "up{pod='p0'}",
                            "{pod='p0'}",
                            "{job='j1'}",
                            "down{z=~'1.*'}",
                            "{z='11'}",
                            "down",
                            "{z!=''}");
            for (int i = 0; i < deletes.size(); i++) {
                if (i % 3 == 0) {
                    session.execute("ADMIN flush_table('up')");
                }
                ask(session, "admin/tsdb/delete_series", "match[]=" + deletes.get(i));
                assertListsWhatIsLeft(session, "{job!=''}");
                assertListsWhatIsLeft(session, "up{job=~'j0|j1'}");
            }
        }
    }

    private static List<String> sortedTexts(Collection<JsonNode> series) {
        return series.stream()
                .map(each ->
                        each.propertyStream().map(Object::toString).sorted().toList().toString())
                .sorted()
                .toList();
    }

    private static void assertListsWhatIsLeft(CaseSession session, String selector)
            throws IOException, InterruptedException {
        var left =
                CaseSession.JSON
                        .readTree(ask(session, "query", "time=1&query=" + selector))
                        .at("/data/result");
        for (var label : List.of("__name__", "job", "pod", "z")) {
            var listed =
                    CaseSession.JSON.readTree(
                            ask(session, "label/" + label + "/values", "match[]=" + selector));
            assertThat(listed.get("data").valueStream().map(each -> each.asString()))
                    .as("%s of %s", label, selector)
                    .containsExactlyInAnyOrderElementsOf(
                            Set.copyOf(left.findValuesAsString(label)));
        }
        var series =
                CaseSession.JSON
                        .readTree(ask(session, "series", "match[]=" + selector))
                        .get("data");
        assertThat(sortedTexts(series.values())).isEqualTo(sortedTexts(left.findValues("metric")));
        var names =
                CaseSession.JSON
                        .readTree(ask(session, "labels", "match[]=" + selector))
                        .get("data");
        assertThat(names.valueStream().map(each -> each.asString()))
                .hasSameElementsAs(
                        series.valueStream()
                                .flatMap(each -> each.propertyNames().stream())
                                .distinct()
                                .toList());
        assertThat(ask(session, "status/tsdb", "end=1&match[]=" + selector))
                .contains("\"numSeries\":" + left.size() + ",");
    }

    @Test
    void deletesAndThinningSurviveAMove(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("deleted_and_moved")) {
            var prometheus = new PromCommands(session);
            prometheus.load("LOAD EVERY 1m up{job=\"api\"} 0+1x60");
            prometheus.load("LOAD EVERY 1m up{job=\"gone\"} 0+1x60");
            session.execute("ADMIN flush_table('up')");
            session.execute("ALTER TABLE greptime_physical_table SET downsample = '1h after 1d'");
            awaitRow(session, "SELECT count(*) FROM up", "| 6 |");
            ask(session, "admin/tsdb/delete_series", "match[]={job=\"gone\"}");

            var leader =
                    "SELECT region_id, peer_id FROM information_schema.region_peers JOIN"
                        + " information_schema.partitions p ON greptime_partition_id = region_id"
                        + " WHERE p.table_schema = 'deleted_and_moved' AND is_leader = 'Yes'";
            var cells = Answer.cells(session.run(leader).rows().getFirst());
            var region = cells.get(1);
            int from = Integer.parseInt(cells.get(2));
            session.execute("ADMIN migrate_region(%s, %d, %d)".formatted(region, from, 3 - from));
            awaitRow(session, leader, "| %s | %d |".formatted(region, 3 - from));

            assertListed(session, "api");
            assertThat(prometheus.query("PROMQL AT 30m increase(up[2m])").rows())
                    .containsExactly("| {job=\"api\"} | 2 |");
        }
    }

    static void awaitRow(CaseSession session, String query, String row)
            throws IOException, InterruptedException {
        var clock = new SystemClock();
        long deadline = clock.nanosAfter(Duration.ofMinutes(2));
        while (!session.run(query).rows().contains(row) && !clock.passed(deadline)) {
            clock.sleep(Duration.ofMillis(100));
        }
        assertThat(session.run(query).rows()).containsExactly(row);
    }
}
