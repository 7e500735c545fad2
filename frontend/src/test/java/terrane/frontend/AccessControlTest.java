package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.core.access.Privilege.ADMIN;
import static terrane.core.access.Privilege.DEFINE;
import static terrane.core.access.Privilege.OPERATE;
import static terrane.core.access.Privilege.READ;
import static terrane.core.access.Privilege.WRITE;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.Address;
import terrane.core.Randomness;
import terrane.core.access.Audience;
import terrane.core.access.Privilege;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.wire.tls.CertificateAuthority;
import terrane.wire.tls.NodeTls;
import terrane.wire.tls.TlsContexts;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Sends every kind of statement to every path, as users with each of the privileges.
class AccessControlTest {
    /// What each statement needs; those with several privileges need all of them. `cpu` and `mem`
    /// are tables.
    private static final Map<String, Set<Privilege>> NEEDS = needs();

    @TempDir Path folder;

    private final FakeCluster cluster = new FakeCluster();
    private final HttpClient client = HttpClient.newHttpClient();
    private FrontendServer server;

    private static Map<String, Set<Privilege>> needs() {
        var needs = new LinkedHashMap<String, Set<Privilege>>();
        needs.put("SELECT 1", Set.of());
        needs.put("USE public", Set.of());
        needs.put("SET time_zone = 'UTC'", Set.of());
        needs.put("SHOW TABLES", Set.of());
        needs.put("SHOW DATABASES", Set.of());
        needs.put("SHOW USERS", Set.of());
        needs.put("SHOW TOKENS", Set.of());
        needs.put("SHOW GRANTS", Set.of());
        needs.put("SHOW PROCESSLIST", Set.of());
        needs.put("KILL '77'", Set.of());
        needs.put("EXPLAIN SELECT * FROM cpu", Set.of(READ));
        needs.put("EXPLAIN SELECT host, max(usage) FROM cpu GROUP BY host", Set.of(READ));
        needs.put("EXPLAIN SELECT 1 WHERE 1 IN (SELECT usage FROM cpu)", Set.of(READ));
        needs.put("EXPLAIN WITH t AS (TQL EVAL cpu) SELECT * FROM t", Set.of(READ));
        needs.put("TQL EXPLAIN cpu", Set.of(READ));
        needs.put("DESCRIBE cpu", Set.of(READ));
        needs.put("SHOW CREATE TABLE cpu", Set.of(READ));
        needs.put("INSERT INTO cpu (host, greptime_timestamp) VALUES ('a', 1)", Set.of(WRITE));
        needs.put("INSERT INTO cpu (greptime_timestamp) VALUES (1 + 0)", Set.of(WRITE));
        needs.put(
                "INSERT INTO cpu (greptime_timestamp) VALUES ((SELECT count(*) FROM cpu))",
                Set.of(READ, WRITE));
        needs.put(
                "INSERT INTO cpu (host, greptime_timestamp) SELECT host, 1 FROM cpu",
                Set.of(READ, WRITE));
        needs.put("DELETE FROM cpu WHERE host = 'a'", Set.of(READ, WRITE));
        needs.put("TRUNCATE cpu", Set.of(WRITE));
        needs.put("CREATE TABLE IF NOT EXISTS x (ts TIMESTAMP TIME INDEX)", Set.of(DEFINE));
        needs.put("ALTER TABLE cpu ADD COLUMN new DOUBLE", Set.of(DEFINE));
        needs.put("ALTER TABLE nowhere RENAME cpu2", Set.of(DEFINE));
        needs.put("DROP TABLE IF EXISTS x", Set.of(DEFINE));
        needs.put("UNDROP TABLE nowhere", Set.of(DEFINE));
        needs.put("CREATE TABLE y CLONE cpu", Set.of(READ, DEFINE));
        needs.put("CREATE TABLE IF NOT EXISTS z LIKE cpu", Set.of(READ, DEFINE));
        needs.put("CREATE SNAPSHOT monday ON cpu", Set.of(OPERATE));
        needs.put("SHOW SNAPSHOTS", Set.of(OPERATE));
        needs.put("DROP SNAPSHOT IF EXISTS monday", Set.of(OPERATE));
        needs.put("ADMIN flush_table('cpu')", Set.of(OPERATE));
        needs.put("ADMIN migrate_region(4398046511104, 1, 2)", Set.of(OPERATE));
        needs.put("CREATE USER IF NOT EXISTS eve PASSWORD 'x'", Set.of(ADMIN));
        needs.put("ALTER USER eve PASSWORD 'x'", Set.of(ADMIN));
        needs.put("GRANT READ ON cpu TO eve", Set.of(ADMIN));
        needs.put("REVOKE READ ON cpu FROM eve", Set.of(ADMIN));
        needs.put("DROP TOKEN t FOR eve", Set.of(ADMIN));
        needs.put("CREATE TOKEN t FOR eve", Set.of(ADMIN));
        needs.put("DROP USER IF EXISTS eve", Set.of(ADMIN));
        addNeedsOfPrepared(needs);
        addNeedsOfObjects(needs);
        return needs;
    }

    private static void addNeedsOfPrepared(Map<String, Set<Privilege>> needs) {
        needs.put("PREPARE s AS DELETE FROM cpu", Set.of());
        needs.put("PREPARE s AS TRUNCATE cpu; EXECUTE s", Set.of(WRITE));
        needs.put("PREPARE s FROM 'EXPLAIN SELECT * FROM cpu'; EXECUTE s", Set.of(READ));
        needs.put("SET @n = (SELECT count(*) FROM cpu)", Set.of(READ));
    }

    private static void addNeedsOfObjects(Map<String, Set<Privilege>> needs) {
        needs.put("CREATE DATABASE IF NOT EXISTS d", Set.of(DEFINE));
        needs.put("ALTER DATABASE d SET ttl = '1d'", Set.of(DEFINE));
        needs.put("SHOW CREATE DATABASE public", Set.of(READ));
        needs.put("DROP DATABASE IF EXISTS d", Set.of(DEFINE));
        needs.put("CREATE OR REPLACE VIEW v AS SELECT * FROM cpu", Set.of(READ, DEFINE));
        needs.put("CREATE FLOW f SINK TO mem AS SELECT host FROM cpu", Set.of(READ, WRITE, DEFINE));
        needs.put("ADMIN flush_flow('f')", Set.of(DEFINE));
        needs.put("COMMENT ON FLOW f IS 'x'", Set.of(DEFINE));
        needs.put("COPY (SELECT 1) TO 'x'", Set.of(OPERATE));
        needs.put("CREATE TABLE IF NOT EXISTS w AS SELECT now() AS ts", Set.of(DEFINE, WRITE));
        needs.put("COPY DATABASE public TO 'x/'", Set.of(OPERATE));
        needs.put("ALTER TABLE nowhere MERGE PARTITION (host < 'm', host >= 'm')", Set.of(DEFINE));
        needs.put("ADMIN split_region(7)", Set.of(OPERATE));
        needs.put("COPY cpu FROM 'x'", Set.of(OPERATE, WRITE));
    }

    private FrontendConfig config() {
        return FrontendConfig.of(
                new Address("127.0.0.1", 0),
                List.of(FakeCluster.METASRV),
                new DuckDatabase.Limits(folder.resolve("spill"), 64 << 20, 2));
    }

    @BeforeEach
    void start() throws Exception {
        server =
                new FrontendServer(
                        config(), cluster, () -> {}, new SystemClock(), Randomness.system());
        assertThat(server.awaitReady(Duration.ofSeconds(10))).isTrue();
        assertThat(write("", "cpu,host=a usage=1 7\nmem,host=a used=1 7").statusCode())
                .isEqualTo(204);
        assertThat(sql("", "CREATE USER admin PASSWORD 'admin'").statusCode()).isEqualTo(200);
    }

    @AfterEach
    void stop() {
        server.close();
        client.close();
    }

    private static String basic(String user, String password) {
        var pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    private HttpResponse<String> send(String login, String path, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        request.uri(URI.create("http://127.0.0.1:%d%s".formatted(server.port(), path)));
        if (!login.isEmpty()) {
            request.header("Authorization", login);
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private HttpResponse<String> write(String login, String lines)
            throws IOException, InterruptedException {
        return send(login, "/write", HttpRequest.newBuilder().POST(BodyPublishers.ofString(lines)));
    }

    private HttpResponse<String> sql(String login, String sql)
            throws IOException, InterruptedException {
        var form = "sql=" + URLEncoder.encode(sql, StandardCharsets.UTF_8);
        return send(
                login,
                "/v1/sql",
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString(form)));
    }

    private void admin(String sql) throws IOException, InterruptedException {
        var reply = sql(basic("admin", "admin"), sql);
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
    }

    /// Creates a user who has the privileges, and returns the login.
    private String user(Set<Privilege> privileges) throws IOException, InterruptedException {
        var name = "with" + String.join("_", privileges.stream().map(Privilege::name).toList());
        var user = name.toLowerCase(Locale.ROOT);
        admin("CREATE USER %s PASSWORD '%s'".formatted(user, user));
        for (var privilege : privileges) {
            admin("GRANT %s ON * TO %s".formatted(privilege, user));
        }
        return basic(user, user);
    }

    @Test
    void everyKindOfStatementIsTried() {
        var tried =
                NEEDS.keySet().stream()
                        .flatMap(sql -> StatementParser.parse(sql).stream())
                        .<Class<?>>map(Statement::getClass)
                        .distinct();
        assertThat(tried)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Statement.class, Statement.OfObject.class)
                                .<Class<?>>flatMap(type -> Stream.of(type.getPermittedSubclasses()))
                                .filter(Class::isRecord)
                                .toList());
    }

    @Test
    void everyStatementNeedsItsPrivilegesAndNoOthers() throws Exception {
        for (var missing : Privilege.values()) {
            var all = EnumSet.complementOf(EnumSet.of(missing));
            var without = user(all);
            var only = user(Set.of(missing));
            for (var need : NEEDS.entrySet()) {
                var needed = need.getValue();
                var one = sql(only, need.getKey());
                boolean isEnough = Set.of(missing).containsAll(needed);
                assertThat(one.statusCode() == 403)
                        .as("%s, only %s: %s", need.getKey(), missing, one.body())
                        .isEqualTo(!isEnough);
                if (needed.contains(missing)) {
                    assertThat(sql(without, need.getKey()).statusCode())
                            .as("%s without %s", need.getKey(), missing)
                            .isEqualTo(403);
                }
            }
        }
    }

    @Test
    void everyPathButThoseForEverybodyNeedsALogin() throws Exception {
        assertThat(server.http().routes()).hasSizeGreaterThan(10);
        for (var route : server.http().routes()) {
            var request =
                    HttpRequest.newBuilder()
                            .method(route.method(), BodyPublishers.ofString("cpu usage=2 8"));
            int expected = route.audience() == Audience.EVERYBODY ? 200 : 401;
            var path = route.path().replace("{name}", "job");
            var reply = send("", path + "?sql=SELECT%201&q=x", request);
            assertThat(reply.statusCode() == 204 ? 200 : reply.statusCode())
                    .as("%s", route)
                    .isEqualTo(expected);
            if (expected == 401) {
                assertThat(reply.headers().firstValue("WWW-Authenticate")).isPresent();
                assertThat(reply.body()).contains(route.method().equals("HEAD") ? "" : "TRN-070");
                var wrong =
                        HttpRequest.newBuilder().method(route.method(), BodyPublishers.noBody());
                assertThat(send("Bearer wrong", path, wrong).statusCode()).isEqualTo(401);
            }
        }
    }

    /// The user may write to one table, and nothing more.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    POST | /v1/ingest?table=other | {}
                    POST | /v1/loki/api/v1/push | {"streams": [{"values": [["1", "a"]]}]}
                    POST | /v1/elasticsearch/other/_bulk | {"index": {}};{}
                    POST | /v1/logs | {"resourceLogs": [{"scopeLogs": [{"logRecords": [{}]}]}]}
                    GET | /v1/jaeger/api/services | {}
                    GET | /v1/jaeger/api/traces/1 | {}
                    POST | /v1/pipelines/p | version: 2
                    GET | /v1/pipelines/p | {}
                    GET | /v1/pipelines | {}
                    POST | /v1/pipelines/_dryrun?pipeline_name=p | {}
                    PUT | /v1/prometheus/rules/r | groups: []
                    GET | /v1/prometheus/rules/r | {}
                    DELETE | /v1/prometheus/rules/r | {}
                    GET | /v1/prometheus/api/v1/rules | {}
                    GET | /v1/prometheus/api/v1/alerts | {}
                    """)
    void logsTracesAndRulesNeedPrivileges(String method, String path, String body)
            throws Exception {
        admin("CREATE USER agent PASSWORD 'agent'; GRANT WRITE ON cpu TO agent");
        var request =
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/json")
                        .method(method, BodyPublishers.ofString(body.replace(';', '\n')));
        var reply = send(basic("agent", "agent"), path, request);
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(403);
    }

    @Test
    void linesNeedThePrivilegeToWriteEachTable() throws Exception {
        admin("CREATE USER agent PASSWORD 'agent'");
        admin("GRANT WRITE ON cpu TO agent");
        admin("GRANT WRITE ON TABLE disk TO agent");
        var agent = basic("agent", "agent");
        assertThat(write(agent, "cpu,host=a usage=2 8").statusCode()).isEqualTo(204);
        assertThat(write(agent, "cpu,host=a more=2 8").statusCode()).isEqualTo(204);
        assertThat(write(agent, "disk,host=a free=2 8").statusCode()).isEqualTo(204);
        for (var lines :
                List.of(
                        "mem,host=a used=2 8",
                        "net,host=a used=2 8",
                        "cpu,host=a usage=2 8\nmem,host=a used=2 8",
                        "cpu,host=a usage=2 8\nnet,host=a used=2 8")) {
            var refused = write(agent, lines);
            // After 403 Telegraf would send the points that were written again and again.
            assertThat(refused.statusCode()).as(lines).isEqualTo(lines.contains("cpu") ? 400 : 403);
            assertThat(refused.body()).contains("TRN-071", "GRANT WRITE ON TABLE");
        }
        assertThat(cluster.table("net")).isEmpty();
        assertThat(sql(agent, "SELECT * FROM cpu").statusCode()).isEqualTo(403);
    }

    @Test
    void clientsOfInfluxDbLogInAsTheyAreUsedTo() throws Exception {
        admin("CREATE USER agent PASSWORD 'agent'");
        admin("GRANT WRITE ON * TO agent");
        var token = sql(basic("agent", "agent"), "CREATE TOKEN telegraf FOR agent").body();
        var secret = token.replaceAll("(?s).*(terrane_[\\w-]+).*", "$1");
        for (var login :
                List.of(
                        "Token " + secret,
                        "Bearer " + secret,
                        "Token agent:agent",
                        basic("agent", secret))) {
            assertThat(write(login, "cpu,host=a usage=2 8").statusCode()).isEqualTo(204);
        }
        var points = HttpRequest.newBuilder().POST(BodyPublishers.ofString("cpu usage=2 8"));
        assertThat(send("", "/write?u=agent&p=agent", points).statusCode()).isEqualTo(204);
        admin("DROP TOKEN telegraf FOR agent");
        assertThat(write("Token " + secret, "cpu,host=a usage=2 8").statusCode()).isEqualTo(401);
        assertThat(sql(basic("admin", "admin"), "SHOW TOKENS").body()).doesNotContain("telegraf");
    }

    @Test
    void informationSchemaShowsOnlyWhatAUserMayRead() throws Exception {
        admin("CREATE USER ann PASSWORD 'ann'");
        admin("GRANT READ ON cpu TO ann");
        var ann = basic("ann", "ann");
        for (var query :
                List.of(
                        "SHOW TABLES",
                        "SELECT table_name FROM information_schema.tables",
                        "SELECT table_name FROM information_schema.columns",
                        "SELECT table_name FROM information_schema.partitions",
                        "SELECT table_name FROM information_schema.region_peers")) {
            assertThat(sql(ann, query).body()).as(query).contains("cpu").doesNotContain("mem");
            assertThat(sql(basic("admin", "admin"), query).body()).contains("cpu", "mem");
        }
        assertThat(sql(ann, "SELECT * FROM mem JOIN cpu USING (host)").body())
                .contains("GRANT READ ON TABLE mem TO ann");
        assertThat(sql(ann, "SHOW USERS").body()).contains("ann").doesNotContain("admin");
        assertThat(sql(ann, "SHOW GRANTS").body()).contains("READ", "TABLE cpu");
    }

    @Test
    void usersChangeTheirOwnPasswordsAndNoOthers() throws Exception {
        admin("CREATE USER ann PASSWORD 'ann'");
        var ann = basic("ann", "ann");
        assertThat(sql(ann, "ALTER USER admin PASSWORD 'x'").statusCode()).isEqualTo(403);
        assertThat(sql(ann, "ALTER USER ann PASSWORD 'new'").statusCode()).isEqualTo(200);
        assertThat(sql(ann, "SELECT 1").statusCode()).isEqualTo(401);
        assertThat(sql(basic("ann", "new"), "SELECT 1").statusCode()).isEqualTo(200);
        admin("DROP USER ann");
        assertThat(sql(basic("ann", "new"), "SELECT 1").statusCode()).isEqualTo(401);
    }

    @Test
    void noReplyShowsAPasswordOrAVerifier() throws Exception {
        for (var sql :
                List.of(
                        "CREATE USER ann PASSWORD 'hunter2'",
                        "CREATE USER ann PASSWORD 'hunter2'",
                        "CREATE USER bob PASSWORD hunter2",
                        "SHOW USERS",
                        "SHOW FULL PROCESSLIST",
                        "SELECT * FROM greptime_private.slow_queries")) {
            assertThat(sql(basic("admin", "admin"), sql).body())
                    .as(sql)
                    .doesNotContain("hunter2", "SCRAM");
        }
        for (var login : List.of(basic("ann", "hunter3"), "Token hunter3", "hunter3")) {
            assertThat(sql(login, "SELECT 1").body()).contains("TRN-070").doesNotContain("hunter3");
        }
    }

    @Test
    void changesAndFailedLoginsAreWrittenDownWithoutSecrets() throws Exception {
        admin("CREATE USER ann PASSWORD 'hunter2'; GRANT READ, WRITE ON cpu TO ann");
        var ann = basic("ann", "hunter2");
        assertThat(sql(ann, "DROP TABLE cpu").statusCode()).isEqualTo(403);
        assertThat(sql(basic("ann", "hunter3"), "SELECT 1").statusCode()).isEqualTo(401);
        var query = "SELECT user, action, result FROM information_schema.events";
        assertThat(sql(basic("admin", "admin"), query).body())
                .contains(
                        "[\"admin\",\"CREATE USER ann\",\"done\"]",
                        "[\"admin\",\"GRANT READ, WRITE ON TABLE cpu TO ann\",\"done\"]",
                        "[\"ann\",\"DROP TABLE cpu\",\"TRN-071\"]",
                        "[\"ann\",\"LOGIN\",\"TRN-070\"]")
                .doesNotContain("hunter");
        assertThat(sql(ann, query).body()).contains("DROP TABLE cpu").doesNotContain("admin");
    }

    @Test
    void frontendWithACertificateSpeaksHttps() throws Exception {
        var authority = CertificateAuthority.open(folder.resolve("certs"));
        var issued = authority.issue(List.of("localhost", "127.0.0.1"));
        var clock = new SystemClock();
        var plain = config();
        var config =
                new FrontendConfig(
                        plain.bind(),
                        plain.ports(),
                        plain.advertised(),
                        Optional.of(NodeTls.of(issued.certificate(), issued.key(), clock)),
                        plain.protection(),
                        plain.browsers(),
                        plain.metasrvs(),
                        new DuckDatabase.Limits(folder.resolve("secure"), 64 << 20, 2),
                        Optional.empty(),
                        plain.writes(),
                        plain.queryTimeout(),
                        plain.slowQuery(),
                        plain.hasDirectScan(),
                        FrontendConfig.Monitoring.NONE,
                        plain.drain());
        try (var secure =
                        new FrontendServer(config, cluster, () -> {}, clock, Randomness.system());
                var https =
                        HttpClient.newBuilder()
                                .sslContext(TlsContexts.ofClient(authority.certificate()))
                                .build()) {
            assertThat(secure.awaitReady(Duration.ofSeconds(10))).isTrue();
            var url = "://localhost:%d/health".formatted(secure.port());
            var request = HttpRequest.newBuilder(URI.create("https" + url)).build();
            assertThat(https.send(request, BodyHandlers.ofString()).body()).contains("pass");
            var unsafe = HttpRequest.newBuilder(URI.create("http" + url)).build();
            assertThatThrownBy(() -> https.send(unsafe, BodyHandlers.ofString()))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void privilegesOnADatabaseOrAViewReachNoOtherTable() throws Exception {
        admin(
                "CREATE DATABASE own; CREATE DATABASE secret; CREATE VIEW own.v AS SELECT * FROM"
                    + " cpu; CREATE USER ann PASSWORD 'ann'; GRANT READ, WRITE ON DATABASE own TO"
                    + " ann");
        var ann = basic("ann", "ann");
        var line = HttpRequest.newBuilder().POST(BodyPublishers.ofString("cpu,host=a usage=1 7"));
        for (int parser = 0; parser < 2; parser++) {
            assertThat(send(ann, "/write?db=own", line.copy()).statusCode()).isEqualTo(204);
            assertThat(send(ann, "/write?db=public", line.copy()).statusCode()).isEqualTo(403);
        }
        assertThat(sql(ann, "SELECT * FROM own.v").statusCode()).isEqualTo(403);
        assertThat(sql(ann, "SHOW DATABASES").body()).contains("own").doesNotContain("secret");
    }
}
