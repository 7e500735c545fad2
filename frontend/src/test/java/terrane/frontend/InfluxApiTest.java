package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.frontend.FakeFrontend.json;

import com.github.luben.zstd.Zstd;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.rows.RegionBatch;
import terrane.query.text.Packing;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What senders of line protocol get from a frontend, on the paths of each version of InfluxDB.
class InfluxApiTest {
    private static final String TIME = "greptime_timestamp";

    private final FakeCluster cluster = new FakeCluster();
    private FakeFrontend frontend;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        frontend = new FakeFrontend(cluster, folder);
        assertThat(frontend.post("/write", "a,host=x v=1.5 1").statusCode()).isEqualTo(204);
    }

    @AfterEach
    void stop() {
        frontend.close();
    }

    private static String fields(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> prefix + i + "=1")
                .collect(Collectors.joining(","));
    }

    @Test
    void eachKindOfBadPointCostsOnlyItselfAndCreatesNothing() throws Exception {
        frontend.sql(
                "CREATE VIEW seen AS SELECT * FROM a; CREATE TABLE strict (ts TIMESTAMP TIME INDEX,"
                        + " k STRING NOT NULL PRIMARY KEY, n TINYINT NOT NULL, f FLOAT)");
        var bad =
                List.of(
                        "a new=1,v=1i",
                        "a new=1,v=",
                        "a new=\"open",
                        "a new=\"two\nlines v=1\n\" never",
                        "a,v=tag new=1",
                        "a new=1,host=\"field\"",
                        "a new=1,V=1",
                        "a new=1," + TIME + "=1",
                        "a new=1 9223372036854775807",
                        "a new=\"ÿ\"",
                        "aÿ v=1",
                        "fresh,x=1 x=1",
                        "fresh x=1,X=1",
                        "fresh " + fields("f", 1_025),
                        "fresh s=\"" + "x".repeat(RegionBatch.ROW_BYTES_MAX) + "\"",
                        "a new=\"" + "x".repeat(RegionBatch.ROW_BYTES_MAX) + "\"",
                        "seen v=1",
                        "strict,k=a n=300i,new=1",
                        "strict,k=a n=1i,f=1e300",
                        "strict,k=a f=1",
                        "strict n=1i",
                        "no fields");
        for (var line : bad) {
            long before = frontend.rowCount("a");
            var body = "a v=2 2\n" + line + "\na v=3 3\n";
            var reply =
                    frontend.post("/write?precision=s", body.getBytes(StandardCharsets.ISO_8859_1));
            assertThat(reply.statusCode()).as("%.40s", line).isEqualTo(400);
            assertThat(json(reply).path("error").asString())
                    .startsWith("partial write: ")
                    .contains("(line 2")
                    .endsWith(" dropped=1");
            assertThat(frontend.rowCount("a")).as("%.40s", line).isEqualTo(before + 2);

            var whole =
                    frontend.post(
                            "/v1/influxdb/write?precision=s",
                            ("other v=1\n" + body).getBytes(StandardCharsets.ISO_8859_1));
            assertThat(whole.body()).as("%.40s", line).contains("nothing was written");
            assertThat(frontend.rowCount("a")).isEqualTo(before + 2);
        }
        assertThat(frontend.sql("SHOW TABLES")).isEqualTo("[[\"a\"],[\"seen\"],[\"strict\"]]");
        assertThat(frontend.columns("a")).containsExactly("host", TIME, "v");
        assertThat(frontend.columns("strict")).containsExactly("ts", "k", "n", "f");
        assertThat(frontend.rowCount("strict")).isZero();
    }

    @Test
    void firstGoodPointDecidesTheTypeOfANewColumn() throws Exception {
        var reply = frontend.post("/write", "b v=true,w= 1\nb v=1i 2\nb v=1.5,u=1 3\nb v=2i 4");
        assertThat(json(reply).path("error").asString())
                .contains(
                        "unable to parse 'b v=true,w= 1': field has no value",
                        "field type conflict: input field \"v\" on measurement \"b\" is type float,"
                                + " already exists as type integer")
                .endsWith("dropped=2");
        assertThat(frontend.columns("b")).containsExactly(TIME, "v");
        assertThat(frontend.rowCount("b")).isEqualTo(2);
    }

    @Test
    void fullTableTakesPointsWithoutNewColumns() throws Exception {
        for (var prefix : List.of("p", "q", "r", "s")) {
            assertThat(frontend.post("/write", "a " + fields(prefix, 1_023)).statusCode())
                    .isEqualTo(204);
        }
        var reply = frontend.post("/write", "a x=1,y=1\na last=1\na z=1\na v=1");
        assertThat(reply.body()).contains("at most 4096 columns", "dropped=2");
        assertThat(frontend.columns("a")).hasSize(4_096).endsWith("last");
    }

    @Test
    void eachVersionRepliesInItsOwnWay() throws Exception {
        var lines = "a v=1i\na v=2";
        var second = frontend.post("/api/v2/write?bucket=public", lines);
        assertThat(second.statusCode()).isEqualTo(422);
        assertThat(json(second).path("code").asString()).isEqualTo("unprocessable entity");
        assertThat(json(second).path("message").asString()).contains("partial write", "dropped=1");
        assertThat(frontend.post("/api/v2/write", "a v=1i").statusCode()).isEqualTo(400);

        var third = frontend.post("/api/v3/write_lp?db=public&no_sync=true", lines);
        assertThat(third.statusCode()).isEqualTo(400);
        assertThat(json(third).path("error").asString())
                .isEqualTo("partial write of line protocol occurred");
        assertThat(json(third).at("/data/0/original_line").asString()).isEqualTo("a v=1i");
        assertThat(frontend.rowCount("a")).isEqualTo(3);

        var whole = frontend.post("/api/v3/write_lp?db=public&accept_partial=false", "\n" + lines);
        assertThat(json(whole).path("error").asString())
                .isEqualTo("parsing failed for write_lp endpoint");
        assertThat(json(whole).at("/data/line_number").asInt()).isEqualTo(2);
        assertThat(frontend.rowCount("a")).isEqualTo(3);
    }

    @Test
    void parameterOverridesTheDefaultOfThePathAndOfAKey() throws Exception {
        var lines = "a v=1i 5\na v=2 6";
        frontend.post("/write", lines, "Idempotency-Key", "1");
        frontend.post("/write?accept_partial=false", lines);
        frontend.post("/v1/influxdb/api/v2/write", lines);
        assertThat(frontend.post("/write?accept_partial=maybe", lines).body())
                .contains("true or false");
        assertThat(frontend.rowCount("a")).isEqualTo(1);
        frontend.post("/v1/influxdb/write?accept_partial=true", lines);
        frontend.post("/write?accept_partial=true", lines, "Idempotency-Key", "2");
        frontend.post("/write?accept_partial=true", lines, "Idempotency-Key", "2");
        assertThat(frontend.rowCount("a")).isEqualTo(3);
    }

    @Test
    void onlyAMissingDatabaseHasTheWordsAfterWhichTelegrafRepeats() throws Exception {
        var missing = frontend.post("/write?db=nowhere", "a v=1");
        assertThat(missing.statusCode()).isEqualTo(404);
        assertThat(json(missing).path("error").asString()).startsWith("database not found");
        assertThat(frontend.post("/write", "a s=\"database not found\",v=").body())
                .contains("unable to parse")
                .doesNotContain("database not found");
    }

    @Test
    void textArrivesAsPeopleSaveAndPackIt() throws Exception {
        var text = "\uFEFFa,host=é v=1\r\na v=2 2\r\uFEFFa v=3 3\n";
        byte[] plain = text.getBytes(StandardCharsets.UTF_8);
        var replies =
                List.of(
                        frontend.post("/write", plain),
                        frontend.post("/write", text.getBytes(StandardCharsets.UTF_16LE)),
                        frontend.post("/write", Zstd.compress(plain)),
                        frontend.post("/write", packed(plain, Packing.BZIP2)),
                        frontend.post("/write", packed(plain, Packing.XZ)),
                        frontend.post("/write", Zstd.compress(plain), "Content-Encoding", "zstd"),
                        frontend.post(
                                "/write",
                                text.replace("\uFEFF", "").getBytes(StandardCharsets.ISO_8859_1),
                                "Content-Type",
                                "text/plain; charset=iso-8859-1"));
        assertThat(replies).allMatch(reply -> reply.statusCode() == 204);
        assertThat(frontend.rowCount("a")).isEqualTo(1 + 3 * replies.size());
        assertThat(frontend.sql("SHOW TABLES")).isEqualTo("[[\"a\"]]");
    }

    private static byte[] packed(byte[] plain, Packing packing) throws Exception {
        var bytes = new ByteArrayOutputStream();
        try (var out = packing.pack(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    @Test
    void databasesAreCreatedAndListedInInfluxQl() throws Exception {
        assertThat(frontend.form("/query", "q", "CREATE DATABASE \"My-db\"").body())
                .isEqualTo("{\"results\":[{\"statement_id\":0}]}");
        var both = "create database Week with duration 1w replication 1 name rp; show databases;";
        assertThat(json(frontend.form("/query", "q", both)).at("/results/1/series/0/values"))
                .hasToString("[[\"My-db\"],[\"Week\"],[\"public\"]]");
        assertThat(frontend.sql("SHOW CREATE DATABASE \"Week\"")).contains("ttl");
        assertThat(frontend.get("/query?q=CREATE+DATABASE+Week+WITH+DURATION+7d").body())
                .doesNotContain("error");
        assertThat(frontend.get("/query?q=CREATE+DATABASE+Week+WITH+DURATION+1d").body())
                .contains("conflicts");
        var hostile = frontend.form("/query", "q", "CREATE DATABASE \"x\\\"; DROP TABLE a\"");
        assertThat(json(hostile).at("/results/0/error").asString()).contains("x\"; DROP TABLE a");
        assertThat(frontend.form("/query", "q", "CREATE DATABASE my-db").statusCode())
                .isEqualTo(400);
        assertThat(frontend.get("/query?q=SELECT+1").body()).contains("InfluxQL", "/v1/sql");
        assertThat(frontend.post("/api/v2/query", "buckets()").body()).contains("Flux", "/v1/sql");

        frontend.post("/api/v3/write_lp?db=never", "bad");
        assertThat(frontend.post("/api/v3/write_lp?db=third", "m v=1").statusCode()).isEqualTo(204);
        assertThat(frontend.sql("SHOW DATABASES")).contains("third").doesNotContain("never");
    }

    @Test
    void usersWriteAndSeeWhatTheyMay() throws Exception {
        frontend.sql("CREATE USER admin PASSWORD 'admin'");
        frontend.logIn("admin");
        frontend.sql("CREATE USER ann PASSWORD 'ann'; GRANT READ, WRITE ON TABLE a TO ann");
        frontend.logIn("ann");
        var lines = "secret v=1\na v=1i 7\na v=1i 8\na v=1";
        assertThat(frontend.post("/write", lines).body()).contains("dropped=3");
        assertThat(frontend.rowCount("a")).isEqualTo(2);
        assertThat(frontend.post("/write", "secret v=1").statusCode()).isEqualTo(403);
        assertThat(frontend.form("/query", "q", "CREATE DATABASE d").statusCode()).isEqualTo(403);
        assertThat(frontend.post("/api/v3/write_lp?db=d", "m v=1").statusCode()).isEqualTo(404);

        var query =
                "SELECT table_name, excerpt, row_count, \"user\" FROM"
                        + " information_schema.refused_rows ORDER BY 1";
        assertThat(frontend.sql(query)).isEqualTo("[[\"a\",\"a v=1i 7\",2,\"ann\"]]");
        frontend.logIn("admin");
        assertThat(frontend.sql(query)).contains("[\"secret\",\"secret v=1\",2,\"ann\"]");
        assertThat(frontend.get("/metrics").body())
                .contains("terrane_frontend_rows_refused_total{protocol=\"influxdb\"} 5.0");
    }
}
