package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What users do with a table before, while and after its regions split and merge.
@ExtendWith(SharedCluster.class)
class RepartitionE2E {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String COLUMNS =
            " (host STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX, v BIGINT)";

    private final TestCluster cluster;
    private final Admin admin;

    RepartitionE2E(TestCluster cluster) {
        this.cluster = cluster;
        this.admin = new Admin(cluster);
    }

    private String rows(String sql) throws Exception {
        return JsonMapper.shared()
                .readTree(cluster.sql(sql))
                .findValues("rows")
                .getLast()
                .toString();
    }

    private void assertRefused(String sql, String reason) {
        assertThatThrownBy(() -> cluster.sql(sql)).hasMessageContaining(reason);
    }

    /// A row for each of 100 hosts.
    private void write(String table, long time, int value) throws Exception {
        cluster.sql(
                "INSERT INTO %s (host, ts, v) SELECT 'h' || range, %d, %d FROM range(100)"
                        .formatted(table, time, value));
    }

    private void assertTotals(String table, int count, int sum) throws Exception {
        assertThat(rows("SELECT count(*) FROM " + table)).isEqualTo("[[%d]]".formatted(count));
        assertThat(rows("SELECT sum(v)::BIGINT FROM " + table)).isEqualTo("[[%d]]".formatted(sum));
    }

    private String region(String table, int place) {
        return admin.route(table).get(place).region();
    }

    private void complete(String call) throws Exception {
        var ended =
                admin.awaitEnd(
                        JsonMapper.shared()
                                .readTree(rows("ADMIN " + call))
                                .path(0)
                                .path(0)
                                .asString());
        assertThat(ended.path("status").asString()).as("%s", ended).isEqualTo("Done");
        assertThat(ended.path("agreed").asBoolean(false)).as("%s", ended).isTrue();
    }

    private void split(String table, int place) throws Exception {
        complete("split_region(%s)".formatted(region(table, place)));
    }

    private void merge(String table, int place) throws Exception {
        complete("merge_regions(%s, %s)".formatted(region(table, place), region(table, place + 1)));
    }

    @Test
    void statementsChangeARuleOfComparisons() throws Exception {
        cluster.sql("CREATE TABLE ranged" + COLUMNS);
        write("ranged", 1, 1);
        cluster.sql("ALTER TABLE ranged PARTITION ON COLUMNS (host) (host < 'h5', host >= 'h5')");
        write("ranged", 2, 1);
        var split =
                "ALTER TABLE ranged SPLIT PARTITION (host < 'h5') INTO (host < 'h2', host >= 'h2'"
                        + " AND host < 'h5')";
        cluster.sql(split + " WITH (dry_run = true)");
        assertRefused(split + " WITH (max_pause = '1ns')", "max_pause");
        assertRefused(
                "ALTER TABLE ranged SPLIT PARTITION (host < 'h5') INTO (host < 'h2', host >= 'h3'"
                        + " AND host < 'h5')",
                "TRN-");
        assertRefused("ADMIN split_region(%s)".formatted(region("ranged", 0)), "SPLIT PARTITION");
        assertThat(admin.route("ranged")).hasSize(2);
        cluster.sql(split);
        assertThat(admin.route("ranged")).hasSize(3);
        cluster.sql("DELETE FROM ranged WHERE host = 'h3'");
        cluster.sql(
                "ALTER TABLE ranged MERGE PARTITION (host >= 'h2' AND host < 'h5', host >= 'h5')");
        assertTotals("ranged", 198, 198);
        var again =
                JsonMapper.shared()
                        .readTree(rows("SHOW CREATE TABLE ranged"))
                        .path(0)
                        .path(1)
                        .asString();
        cluster.sql(again.replace("ranged", "ranged_again"));
        assertThat(admin.route("ranged_again")).hasSize(2);
    }

    @Test
    void aRepetitionUnderItsKeyDoublesNothingAndLosesNothing() throws Exception {
        cluster.sql("CREATE TABLE keyed" + COLUMNS + " WITH (append_mode = true)");
        var insert =
                IntStream.range(0, 100)
                        .mapToObj("('h%d', 1, 1)"::formatted)
                        .collect(Collectors.joining(", ", "INSERT INTO keyed VALUES ", ""));
        for (int step = 0; step < 5; step++) {
            for (int key = 0; key <= step; key++) {
                var reply =
                        cluster.calls()
                                .sql(
                                        cluster.frontendHttp(),
                                        insert,
                                        Map.of("Idempotency-Key", "keyed-" + key));
                assertThat(reply.body()).contains("\"affectedrows\":100");
            }
            assertTotals("keyed", 100 * (step + 1), 100 * (step + 1));
            if (step < 2) {
                split("keyed", step);
            } else if (step < 4) {
                merge("keyed", 0);
            }
        }
    }

    @Test
    void aKeyHoldsAcrossChangesOfTheHash() throws Exception {
        cluster.sql("CREATE TABLE rehashed" + COLUMNS + " WITH (append_mode = true)");
        var insert =
                IntStream.range(0, 100)
                        .mapToObj("('h%d', 1, 1)"::formatted)
                        .collect(Collectors.joining(", ", "INSERT INTO rehashed VALUES ", ""));
        var rules =
                List.of(
                        "BATCH PARTITIONS 1",
                        "HASH (host) PARTITIONS 3",
                        "HASH (host) PARTITIONS 2",
                        "HASH (host) PARTITIONS 1",
                        "HASH PARTITIONS 3");
        for (int step = 0; step < rules.size(); step++) {
            cluster.sql("ALTER TABLE rehashed PARTITION BY " + rules.get(step));
            for (int key = 0; key <= step; key++) {
                var headers = Map.of("Idempotency-Key", "rehashed-" + key);
                assertThat(cluster.calls().sql(cluster.frontendHttp(), insert, headers).body())
                        .contains("\"affectedrows\":100");
            }
            assertTotals("rehashed", 100 * (step + 1), 100 * (step + 1));
        }
    }

    @Test
    void aRepeatedTruncateKeepsLaterRowsUnderAnotherHash() throws Exception {
        cluster.sql("CREATE TABLE emptied" + COLUMNS + " PARTITION BY HASH (host) PARTITIONS 2");
        var key = Map.of("Idempotency-Key", "emptied");
        var calls = cluster.calls();
        assertThat(calls.sql(cluster.frontendHttp(), "TRUNCATE emptied", key).isSuccess()).isTrue();
        cluster.sql("INSERT INTO emptied SELECT 'h' || i, epoch_ms(1), 1 FROM range(100) AS r(i)");
        cluster.sql("ALTER TABLE emptied PARTITION BY HASH (host) PARTITIONS 1");
        cluster.sql("ALTER TABLE emptied PARTITION BY HASH PARTITIONS 2");
        assertThat(calls.sql(cluster.frontendHttp(), "TRUNCATE emptied", key).isSuccess()).isTrue();
        assertTotals("emptied", 100, 100);
    }

    /// Its rows get their time on arrival, so only the key tells a repetition.
    @Test
    void aLogWithoutTagsSpreadsByBatch() throws Exception {
        spreadByBatch("untagged", "");
    }

    @Tag("soak")
    @Test
    void aLogOfOneSeriesSpreadsByBatch() throws Exception {
        spreadByBatch("one_job", "PRIMARY KEY");
    }

    private void spreadByBatch(String table, String key) throws Exception {
        cluster.sql(
                ("CREATE TABLE %1$s (job STRING %2$s, ts TIMESTAMP DEFAULT now() TIME INDEX, v INT)"
                                + " WITH (append_mode = true); CREATE FLOW %1$s_flow SINK TO"
                                + " %1$s_sums EVAL INTERVAL '1h' AS SELECT date_bin('1 day', ts) AS"
                                + " day, sum(v) AS total FROM %1$s GROUP BY day")
                        .formatted(table, key));
        for (int step = 0; step < 5; step++) {
            int requests = 20 * (step + 1);
            for (int request = 0; request < requests; request++) {
                var reply =
                        cluster.calls()
                                .sql(
                                        cluster.frontendHttp(),
                                        "INSERT INTO %s (job, v) VALUES ('a', 1), ('a', 2)"
                                                .formatted(table),
                                        Map.of("Idempotency-Key", table + request));
                assertThat(reply.isSuccess()).as(reply.body()).isTrue();
            }
            assertTotals(table, 2 * requests, 3 * requests);
            var sum =
                    "ADMIN flush_flow('%1$s_flow'); SELECT sum(total)::BIGINT FROM %1$s_sums"
                            .formatted(table);
            assertThat(rows(sum)).isEqualTo("[[%d]]".formatted(3 * requests));
            if (step == 1) {
                awaitRows(
                        ("SELECT count(*) FROM information_schema.region_statistics WHERE"
                                        + " region_rows > 0 AND region_id IN (%s, %s)")
                                .formatted(region(table, 0), region(table, 1)),
                        "[[2]]");
            }
            if (step == 2) {
                merge(table, 0);
            } else if (step < 4) {
                split(table, step == 1 ? 1 : 0);
            }
        }
        assertThat(rows("SHOW CREATE TABLE " + table)).contains("PARTITION BY BATCH PARTITIONS 3");
        cluster.sql("DROP FLOW %1$s_flow; CREATE TABLE %1$s_copy CLONE %1$s".formatted(table));
        assertTotals(table + "_copy", 200, 300);
    }

    @Test
    void aShippersRepetitionOfDocumentsWithIdsDoublesNothing() throws Exception {
        cluster.sql(
                "CREATE TABLE resent (host STRING PRIMARY KEY, greptime_timestamp TIMESTAMP(9)"
                        + " TIME INDEX, v BIGINT) WITH (append_mode = true)");
        var bulk =
                IntStream.range(0, 100)
                        .mapToObj(i ->
"""
{"create": {"_index": "resent", "_id": "%d"}}
{"@timestamp": "2026-01-01T00:00:00Z", "host": "h%d", "v": 1}
"""
                                        .formatted(i, i))
                        .collect(Collectors.joining());
        for (int step = 0; step < 3; step++) {
            var reply =
                    cluster.calls()
                            .post(
                                    "http://" + cluster.frontendHttp() + "/v1/elasticsearch/_bulk",
                                    bulk,
                                    Map.of("Content-Type", "application/x-ndjson"));
            assertThat(reply.body()).contains("\"errors\":false");
            assertTotals("resent", 100, 100);
            split("resent", 0);
        }
    }

    @Test
    void snapshotsClonesAndBackupsHoldTheirRowsOnce() throws Exception {
        cluster.sql("CREATE TABLE kept" + COLUMNS);
        write("kept", 1, 1);
        cluster.sql("CREATE SNAPSHOT before_split ON kept");
        split("kept", 0);
        write("kept", 2, 2);
        cluster.sql(
                "CREATE TABLE kept_old CLONE kept AT SNAPSHOT before_split; CREATE TABLE kept_now"
                        + " CLONE kept");
        var backups = TestCluster.emptyFolder("repartition-backups").toString();
        backup("run", backups, "--table", "kept");
        merge("kept", 0);
        backup("restore", backups, "--table", "kept", "--as", "kept_restored");
        assertTotals("kept_old", 100, 100);
        for (var table : List.of("kept", "kept_now", "kept_restored")) {
            assertTotals(table, 200, 300);
            write(table, 2, 3);
            split(table, 0);
            assertTotals(table, 200, 400);
        }
        cluster.sql("DROP SNAPSHOT before_split; DROP TABLE kept; UNDROP TABLE kept");
        assertTotals("kept", 200, 400);
    }

    private void backup(String... arguments) throws Exception {
        var words = new ArrayList<>(List.of("backup"));
        words.addAll(List.of(arguments));
        words.addAll(List.of("--frontend", cluster.frontendHttp()));
        cluster.storageSettings().forEach(setting -> words.addAll(List.of("--set", setting)));
        Cli.run(words);
    }

    @Test
    void flowsNewTagsAndTheTtlGoOn() throws Exception {
        cluster.sql(
                "CREATE TABLE source"
                        + COLUMNS
                        + "; CREATE FLOW across SINK TO across_sums EVAL INTERVAL '300ms' AS SELECT"
                        + " date_bin('1 hour', ts) AS hour, sum(v) AS total FROM source GROUP BY"
                        + " hour");
        write("source", 1, 1);
        awaitRows("SELECT sum(total)::BIGINT FROM across_sums", "[[100]]");
        write("source", 2, 1);
        split("source", 0);
        awaitRows("SELECT sum(total)::BIGINT FROM across_sums", "[[200]]");
        cluster.sql(
                "DELETE FROM source WHERE ts = 1; ALTER TABLE source ADD COLUMN rack STRING PRIMARY"
                        + " KEY");
        write("source", 2, 3);
        merge("source", 0);
        awaitRows("SELECT sum(total)::BIGINT FROM across_sums", "[[300]]");
        cluster.sql("DROP FLOW across");
        write("source", System.currentTimeMillis(), 5);
        split("source", 0);
        cluster.sql("ALTER TABLE source SET ttl = '1d'");
        assertTotals("source", 100, 500);
    }

    @Test
    void aFlowComputesOnlyWhatHasChangedAroundRepartitions() throws Exception {
        cluster.sql(
                "CREATE TABLE history"
                        + COLUMNS
                        + "; CREATE FLOW kept SINK TO kept_sums EVAL INTERVAL '1h' AS SELECT"
                        + " date_bin('1 day', ts) AS day, sum(v) AS total FROM history GROUP BY"
                        + " day");
        long month = Duration.ofDays(30).toMillis();
        for (int i = 0; i < 4; i++) {
            write("history", i * month, 1);
        }
        var run = "ADMIN flush_flow('kept')";
        var totals = "SELECT total::BIGINT FROM kept_sums ORDER BY day";
        assertThat(rows("ADMIN flush_table('history'); " + run)).isEqualTo("[[4]]");
        split("history", 0);
        assertThat(rows(run)).isEqualTo("[[0]]");

        write("history", 4 * month, 2);
        cluster.sql("DELETE FROM history WHERE ts = " + month);
        merge("history", 0);
        write("history", 5 * month, 3);
        split("history", 0);
        write("history", 6 * month, 4);
        assertThat(rows(run)).isEqualTo("[[3]]");
        assertThat(rows(totals)).isEqualTo("[[100],[100],[100],[200],[300],[400]]");

        cluster.sql("TRUNCATE TABLE history");
        write("history", 7 * month, 5);
        merge("history", 0);
        assertThat(rows(run + "; " + totals)).isEqualTo("[[500]]");
        cluster.sql("DROP FLOW kept");
    }

    private void awaitRows(String sql, String expected) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(rows(sql)).isEqualTo(expected));
    }

    @Test
    void aDatabaseGivesNewTablesItsPartitions() throws Exception {
        cluster.sql("CREATE DATABASE spread WITH (partitions = 3, partition_by = 'host')");
        var reply =
                cluster.calls()
                        .post(
                                "http://" + cluster.frontendHttp() + "/v1/influxdb/write?db=spread",
                                "written,host=a,rack=r v=1\nwritten,host=b,rack=r v=2",
                                Map.of());
        assertThat(reply.isSuccess()).as(reply.body()).isTrue();
        cluster.sql(
                "CREATE TABLE spread.own"
                        + COLUMNS
                        + " PARTITION BY HASH PARTITIONS 2; CREATE TABLE spread.plain (ts TIMESTAMP"
                        + " TIME INDEX); CREATE TABLE spread.log (ts TIMESTAMP TIME INDEX) WITH"
                        + " (append_mode = true)");
        assertThat(
                        rows(
                                "SELECT table_name, count(*) FROM information_schema.partitions"
                                        + " WHERE table_schema = 'spread' GROUP BY 1 ORDER BY 1"))
                .isEqualTo("[[\"log\",3],[\"own\",2],[\"plain\",1],[\"written\",3]]");
        assertThat(rows("SHOW CREATE TABLE spread.written")).containsPattern("HASH \\(\\W*host");
        assertThat(rows("SELECT v FROM spread.written WHERE host = 'b'")).isEqualTo("[[2.0]]");
        assertRefused("ALTER DATABASE spread SET partitions = 0", "from 1 to 1024");
        assertRefused("ALTER TABLE spread.own SET partitions = 4", "options of a database");
        assertRefused("ALTER TABLE spread.own SET split_load = '0.1'", "'25%'");
        cluster.sql(
                "ALTER TABLE spread.own SET max_regions = 4, merge_after = '7d'; ALTER TABLE"
                        + " spread.own UNSET max_regions; DROP DATABASE spread");
    }

    @Test
    void aTableThatGrowsHasOneTopicOnEachDatanode() throws Exception {
        cluster.sql("CREATE TABLE grown" + COLUMNS);
        write("grown", 1, 1);
        cluster.sql("ALTER TABLE grown PARTITION BY HASH (host) PARTITIONS 5");
        for (int place = 0; place < 4; place++) {
            split("grown", 2 * place);
        }
        write("grown", 2, 1);
        assertTotals("grown", 200, 200);

        var metasrv = cluster.metasrvHttp().get(cluster.metasrvLeader());
        var topics = cluster.calls().get("http://" + metasrv + "/admin/wal/topics");
        var topicOfRegion = new HashMap<String, String>();
        for (var topic : JsonMapper.shared().readTree(topics.body()).path("topics")) {
            topic.path("region_ids")
                    .forEach(
                            id -> topicOfRegion.put(id.asString(), topic.path("topic").asString()));
        }
        var regions = admin.route("grown");
        assertThat(regions.stream().map(each -> topicOfRegion.get(each.region())).distinct())
                .hasSize(TestCluster.DATANODES);
        assertThat(
                        regions.stream()
                                .map(each -> each.leader() + topicOfRegion.get(each.region()))
                                .distinct())
                .hasSize(TestCluster.DATANODES);
    }

    @Test
    void aRegionChangesToATopicThatWasAdded() throws Exception {
        cluster.sql("CREATE TABLE relogged" + COLUMNS);
        write("relogged", 1, 1);
        var root = "http://" + cluster.metasrvHttp().get(cluster.metasrvLeader()) + "/admin/";
        int count =
                JsonMapper.shared()
                        .readTree(cluster.calls().get(root + "wal/topics").body())
                        .path("topics")
                        .size();
        assertThat(
                        cluster.calls()
                                .post(root + "wal/topics?count=" + (count - 1), "", Map.of())
                                .body())
                .contains("none can be removed");
        var added =
                JsonMapper.shared()
                        .readTree(
                                cluster.calls()
                                        .post(
                                                root + "wal/topics?count=" + (count + 1),
                                                "",
                                                Map.of())
                                        .body())
                        .path("topics")
                        .path(count);
        var changed =
                cluster.calls()
                        .post(
                                root
                                        + "region/change-wal?wait=true&region_id=%s&topic=%s"
                                                .formatted(
                                                        region("relogged", 0),
                                                        added.path("topic").asString()),
                                "",
                                Map.of());
        assertThat(changed.body()).contains("Done");
        write("relogged", 1, 2);
        admin.moveDuring("relogged", _ -> assertTotals("relogged", 100, 200));
        assertThat(
                        JsonMapper.shared()
                                .readTree(cluster.calls().get(root + "wal/topics").body())
                                .path("topics")
                                .path(count)
                                .path("regions")
                                .asInt())
                .isEqualTo(1);
    }
}
