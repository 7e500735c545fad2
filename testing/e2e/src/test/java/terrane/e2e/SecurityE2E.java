package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;

import io.greptime.models.DataType;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

import terrane.core.bytes.ByteWriter;
import terrane.core.http.ConsoleCookie;
import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.frontend.protocol.prometheus.RemoteWrite;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;
import terrane.wire.tls.CertificateAuthority;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/// Strangers and thieves at a cluster whose clients log in and whose nodes show certificates.
/// `AccessControlTest` and `AdminServerTest` send every statement to every path, with and without
/// each privilege.
class SecurityE2E {
    private static final String PASSWORD = "first-of-all-3141";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static Path folder;
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        folder = TestCluster.emptyFolder("security-files");
        var password = Files.writeString(folder.resolve("password"), PASSWORD);
        var plan = ClusterPlan.usual("security", new StorageChoice.LocalFolder());
        var certificate = nodeOf("ours");
        for (var role : List.of("metasrv", "datanode", "frontend")) {
            plan = plan.with(role, "security=users").with(role, certificate);
        }
        cluster = TestCluster.start(plan.with("metasrv", "security.admin.password=@" + password));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    /// Settings of a node whose certificate is from this authority.
    private static String[] nodeOf(String name) throws InterruptedException {
        var authority = CertificateAuthority.open(folder.resolve(name));
        var issued = authority.issue(List.of("node"));
        return new String[] {
            "tls.nodes.authority=" + authority.certificate().toAbsolutePath(),
            "tls.nodes.certificate=" + issued.certificate().toAbsolutePath(),
            "tls.nodes.key=" + issued.key().toAbsolutePath()
        };
    }

    // ------------------------------------------------------------ requests

    private static HttpResponse<String> send(
            String node, String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("http://" + node + path))
                        .timeout(TIMEOUT)
                        .method(method, BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return CLIENT.send(request.build(), BodyHandlers.ofString());
    }

    private static String basic(String user, String password) {
        var pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    private static HttpResponse<String> sql(String login, String sql)
            throws IOException, InterruptedException {
        return send(
                cluster.frontendHttp(),
                "POST",
                "/v1/sql",
                "sql=" + HttpCalls.encoded(sql),
                "Authorization",
                login,
                "Content-Type",
                "application/x-www-form-urlencoded");
    }

    private static String admin(String sql) throws IOException, InterruptedException {
        var reply = sql(basic("admin", PASSWORD), sql);
        assertThat(reply.statusCode()).as("%s: %s", sql, reply.body()).isEqualTo(200);
        return reply.body();
    }

    private static String operator(String name) throws IOException, InterruptedException {
        var password = name + "-secret-2718";
        admin("CREATE USER %s PASSWORD '%s'; GRANT ALL ON * TO %s".formatted(name, password, name));
        return password;
    }

    /// A login in the console.
    ///
    /// @param cookie as a thief has it
    private record Session(String cookie) {
        private static final String PLACE = "http-4000";

        static Session begin(String user, String password) throws Exception {
            var reply =
                    send(
                            cluster.frontendHttp(),
                            "POST",
                            "/admin/login",
                            "",
                            "Authorization",
                            basic(user, password),
                            ConsoleCookie.HEADER,
                            PLACE);
            assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
            var cookie = reply.headers().firstValue("Set-Cookie").orElseThrow();
            assertThat(cookie).contains("HttpOnly", "SameSite=Strict", "Max-Age=43200");
            return new Session(cookie.substring(0, cookie.indexOf(';')));
        }

        private int status(String node) throws IOException, InterruptedException {
            return send(
                            node,
                            "GET",
                            "/admin/members",
                            "",
                            "Cookie",
                            cookie,
                            ConsoleCookie.HEADER,
                            PLACE)
                    .statusCode();
        }

        /// On the frontend and on every metasrv.
        void awaitStatus(int expected) {
            var nodes = new ArrayList<>(cluster.metasrvHttp());
            nodes.add(cluster.frontendHttp());
            for (var node : nodes) {
                await(node + " answers " + expected)
                        .atMost(TIMEOUT)
                        .until(() -> status(node) == expected);
            }
        }
    }

    // ------------------------------------------------------------ people

    @Test
    void stolenCookieIsWorthlessAfterANewPasswordALogoutOrTheEndOfTheUser() throws Exception {
        var password = operator("ann");
        var stolen = Session.begin("ann", password);
        stolen.awaitStatus(200);
        var withoutHeader =
                send(
                        cluster.frontendHttp(),
                        "GET",
                        "/admin/members",
                        "",
                        "Cookie",
                        stolen.cookie());
        assertThat(withoutHeader.statusCode()).isEqualTo(401);
        var token = sql(basic("ann", password), "CREATE TOKEN agent FOR ann").body();
        admin("ALTER USER ann PASSWORD 'another-secret-2718'");
        stolen.awaitStatus(401);
        assertThat(sql("Bearer " + secret(token), "SELECT 1").statusCode())
                .as("tokens of programs outlive passwords")
                .isEqualTo(200);

        var ended = Session.begin("ann", "another-secret-2718");
        var other = Session.begin("ann", "another-secret-2718");
        ended.awaitStatus(200);
        var logout =
                send(
                        cluster.frontendHttp(),
                        "POST",
                        "/admin/logout",
                        "",
                        "Cookie",
                        ended.cookie(),
                        ConsoleCookie.HEADER,
                        Session.PLACE);
        assertThat(logout.headers().firstValue("Set-Cookie").orElseThrow()).contains("Max-Age=0");
        ended.awaitStatus(401);
        other.awaitStatus(200);
        admin("DROP USER ann");
        other.awaitStatus(401);
    }

    private static String secret(String reply) {
        return reply.replaceAll("(?s).*(terrane_[\\w-]+).*", "$1");
    }

    @Test
    void tokenEndsByItselfAndWhenItIsDropped() throws Exception {
        var login = basic("bob", operator("bob"));
        var brief = secret(sql(login, "CREATE TOKEN brief FOR bob TTL '2s'").body());
        var kept = secret(sql(login, "CREATE TOKEN kept FOR bob").body());
        assertThat(sql("Bearer " + brief, "SELECT 1").statusCode()).isEqualTo(200);
        await("the token expires")
                .atMost(TIMEOUT)
                .until(() -> sql("Bearer " + brief, "SELECT 1").statusCode() == 401);
        assertThat(sql("Bearer " + kept, "SELECT 1").statusCode()).isEqualTo(200);
        admin("DROP TOKEN kept FOR bob");
        assertThat(sql("Bearer " + kept, "SELECT 1").statusCode()).isEqualTo(401);
    }

    @Test
    void guesserMustWaitAndOthersNeedNot() throws Exception {
        var password = operator("eve");
        for (var node : List.of(cluster.frontendHttp(), cluster.metasrvHttp().getFirst())) {
            var guess = basic("eve", "guessed");
            HttpResponse<String> reply;
            int attempts = 0;
            do {
                reply = send(node, "GET", "/admin/members", "", "Authorization", guess);
                attempts++;
            } while (reply.statusCode() == 401 && attempts < 10);
            assertThat(reply.statusCode()).as(reply.body()).isEqualTo(429);
            assertThat(attempts).isGreaterThan(3);
            var right =
                    send(
                            node,
                            "GET",
                            "/admin/members",
                            "",
                            "Authorization",
                            basic("eve", password));
            assertThat(right.statusCode()).as("the right password must wait, too").isEqualTo(429);
            var other = basic("admin", PASSWORD);
            assertThat(send(node, "GET", "/admin/members", "", "Authorization", other).statusCode())
                    .isEqualTo(200);
        }
    }

    private static int writeSample(String login, String metric) throws Exception {
        var labels = Labels.of(Map.of(Labels.NAME, metric, "of_" + metric, "x"));
        var series = RemoteWrite.encode(new RawSeries(labels, new long[1], new double[1]));
        var exemplar = new ByteWriter().u8(3 << 3).varint(4_102_444_800_000L); // has not expired
        var both = new ByteWriter().raw(series, 0, series.length);
        both.u8(ProtoMessage.sizedTag(3)).bytes(exemplar.toBytes());
        var body = new ByteWriter().u8(ProtoMessage.sizedTag(1)).bytes(both.toBytes()).toBytes();
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://"
                                                + cluster.frontendHttp()
                                                + "/v1/prometheus/write"))
                        .timeout(TIMEOUT)
                        .header("Authorization", login)
                        .POST(BodyPublishers.ofByteArray(Snappy.compress(body)));
        return CLIENT.send(request.build(), BodyHandlers.discarding()).statusCode();
    }

    private static HttpResponse<String> prometheus(String login, String path) throws Exception {
        return send(
                cluster.frontendHttp(),
                "GET",
                "/v1/prometheus/api/v1/" + path,
                "",
                "Authorization",
                login);
    }

    @Test
    void metricsOfOnePhysicalTableHaveTheirOwnPrivileges() throws Exception {
        admin("CREATE USER sam PASSWORD 'sam-2718'; GRANT READ, WRITE ON TABLE mine TO sam");
        var sam = basic("sam", "sam-2718");
        assertThat(writeSample(basic("admin", PASSWORD), "hidden")).isEqualTo(204);
        assertThat(writeSample(sam, "mine")).isEqualTo(204);
        assertThat(writeSample(sam, "hidden")).isEqualTo(403);
        assertThat(prometheus(sam, "query?query=hidden").statusCode()).isEqualTo(403);
        assertThat(sql(sam, "SELECT * FROM greptime_physical_table").statusCode()).isEqualTo(403);
        assertThat(sql(sam, "SELECT * FROM __exemplars").statusCode()).isEqualTo(403);
        assertThat(sql(sam, "SELECT * FROM mine").body()).contains("of_mine");
        var all = HttpCalls.encoded("{__name__=~'.+'}");
        for (var path :
                List.of(
                        "query?time=0&query=" + all,
                        "query_exemplars?query=" + all,
                        "series?match%5B%5D=" + all,
                        "labels",
                        "label/__name__/values")) {
            assertThat(prometheus(sam, path).body())
                    .as(path)
                    .contains("mine")
                    .doesNotContain("hidden");
        }
    }

    // ------------------------------------------------------------ web pages

    /// Everything that a page can make a browser send without asking the server first.
    private static String attack(String node) {
        return """
        <!doctype html><title>waits</title>
        <img src="http://%1$s/v1/sql?sql=DROP%%20TABLE%%20wanted">
        <img src="http://%1$s/admin/region-migration?region_id=1&from_peer_id=0&to_peer_id=1">
        <iframe name="hidden"></iframe>
        <form id="form" method="post" target="hidden" action="http://%1$s/v1/sql">
          <input name="sql" value="DROP TABLE wanted"></form>
        <script>
          document.getElementById("form").submit();
          const usual = {method: "POST", mode: "no-cors", credentials: "include"};
          const send = (path, options) =>
            fetch("http://%1$s" + path, {...usual, ...options}).catch(() => 0);
          Promise.all([
            send("/v1/sql", {body: new URLSearchParams({sql: "DROP TABLE wanted"})}),
            send("/write", {body: "planted x=1"}),
            send("/admin/drain?peer_id=0"),
            send("/admin/drain?peer_id=0", {mode: "cors", headers: {"X-Terrane-Console": "x"}}),
          ]).then(() => setTimeout(() => document.title = "sent", 500));
        </script>
        """
                .formatted(node);
    }

    /// The browser is logged in to the console. One page is on another site, one on another port of
    /// the console's host, which gets its cookies, and one re-points its own name to the frontend.
    @Test
    void pagesOfOtherSitesChangeNothing() throws Exception {
        admin("CREATE TABLE wanted (ts TIMESTAMP TIME INDEX, x DOUBLE)");
        var node = cluster.frontendHttp();
        var port = node.substring(node.indexOf(':') + 1);
        var pages =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        pages.createContext(
                "/",
                exchange -> {
                    byte[] page = attack(node).getBytes(StandardCharsets.UTF_8);
                    exchange.getResponseHeaders().add("Content-Type", "text/html");
                    exchange.sendResponseHeaders(200, page.length);
                    exchange.getResponseBody().write(page);
                    exchange.close();
                });
        pages.start();
        try (var browser = new ConsoleBrowser("--host-resolver-rules=MAP *.example 127.0.0.1")) {
            var console = browser.open(node, "cluster");
            console.getByLabel("User").fill("admin");
            console.getByLabel("Password").fill(PASSWORD);
            console.keyboard().press("Enter");
            console.locator(".tile").first().waitFor();
            for (var host : List.of("evil.example", "127.0.0.1")) {
                var page = console.context().newPage();
                page.navigate("http://%s:%d/".formatted(host, pages.getAddress().getPort()));
                page.waitForCondition(() -> page.title().equals("sent"));
            }
            var rebound = console.context().newPage();
            var url = "http://evil.example:" + port + "/v1/sql?sql=SELECT%201";
            var reply = Objects.requireNonNull(rebound.navigate(url));
            assertThat(reply.status()).isEqualTo(403);
            assertThat(reply.text()).contains("http.hosts");
        } finally {
            pages.stop(0);
        }
        assertThat(admin("SHOW TABLES")).contains("wanted").doesNotContain("planted");
        var drains =
                send(node, "GET", "/admin/drains", "", "Authorization", basic("admin", PASSWORD));
        assertThat(drains.body()).isEqualTo("{\"drains\":[]}");
    }

    // ------------------------------------------------------------ nodes

    @Tag("soak")
    @Test
    void nodesWithoutACertificateOfTheClusterStayOutside() throws Exception {
        var nothing =
                new String[] {"tls.nodes.authority=", "tls.nodes.certificate=", "tls.nodes.key="};
        try (var stranger = cluster.addDatanode(7, nodeOf("theirs"));
                var plain = cluster.addDatanode(8, nothing);
                var friend = cluster.addDatanode(9, nodeOf("ours"))) {
            var nodes =
                    "SELECT peer_id FROM information_schema.cluster_info WHERE peer_type ="
                            + " 'DATANODE'";
            await("the friend joins")
                    .atMost(TIMEOUT)
                    .until(() -> friend.output().contains("ready: "));
            assertThat(admin(nodes)).contains("[9]").doesNotContain("[7]", "[8]");
            assertThat(List.of(stranger, plain))
                    .allSatisfy(node -> assertThat(node.output()).doesNotContain("ready: "));
        }
    }

    // ------------------------------------------------------------ secrets

    @Test
    void secretsAreNeitherInLogsNorInProcessListsNorInReplies() throws Exception {
        var password = operator("carl");
        var session = Session.begin("carl", password);
        var token = secret(sql(basic("carl", password), "CREATE TOKEN agent FOR carl").body());
        var replies = new ArrayList<String>();
        for (var statement :
                List.of(
                        "CREATE USER carl PASSWORD '" + password + "'",
                        "ALTER USER carl PASSWORD '" + password + "' nonsense",
                        "SELECT '" + password + "' FROM nowhere WHERE x = '" + token + "'",
                        "SHOW USERS; SHOW TOKENS; SHOW GRANTS; SHOW PROCESSLIST",
                        "SELECT * FROM information_schema.events")) {
            var reply = sql(basic("admin", PASSWORD), statement);
            assertThat(reply.statusCode()).isLessThan(500);
            // An error may quote the query that it is about, to the client who has sent it.
            if (!statement.contains("nowhere")) {
                replies.add(reply.body());
            }
        }
        var nodes = new ArrayList<>(cluster.metasrvHttp());
        nodes.add(cluster.frontendHttp());
        for (var node : nodes) {
            for (var path :
                    List.of(
                            "/config",
                            "/metrics",
                            "/admin/members?u=carl&p=" + password,
                            "/admin/undrain?peer_id=7&u=carl&p=" + password)) {
                replies.add(send(node, "POST", path, "", "Authorization", "Odd " + token).body());
                var login = basic("carl", password);
                replies.add(send(node, "GET", path, "", "Authorization", login).body());
                replies.add(send(node, "POST", path, "").body());
            }
        }
        var secrets =
                List.of(
                        PASSWORD,
                        password,
                        token,
                        session.cookie().substring(session.cookie().indexOf('=') + 1),
                        basic("carl", password).substring("Basic ".length()));
        assertThat(replies).allSatisfy(reply -> assertThat(reply).doesNotContain(secrets));
        for (var node : cluster.children()) {
            assertThat(node.output()).as(node.name()).contains("ready").doesNotContain(secrets);
            var command = Files.readString(Path.of("/proc/" + node.pid(), "cmdline"));
            assertThat(command).as(node.name()).contains("terrane").doesNotContain(secrets);
        }
    }

    @ParameterizedTest
    @EnumSource(DriversE2E.JdbcDriver.class)
    void driversNeedAPasswordOrATokenAndPrivileges(DriversE2E.JdbcDriver driver) throws Exception {
        var user = driver.name().toLowerCase(Locale.ROOT);
        var token =
                secret(
                        admin(
                                "CREATE USER %s PASSWORD 'right'; CREATE TOKEN t FOR %s"
                                        .formatted(user, user)));
        assertThatThrownBy(() -> driver.connect(cluster, user, "wrong").close())
                .hasStackTraceContaining("TRN-070");
        assertThatThrownBy(() -> driver.connect(cluster, "not_" + user, "").close())
                .hasStackTraceContaining("TRN-070");
        for (var password : List.of("right", token)) {
            try (var connection = driver.connect(cluster, user, password);
                    var statement = connection.createStatement()) {
                assertThat(statement.executeQuery("SELECT 1").next()).isTrue();
                assertThatThrownBy(() -> statement.executeUpdate("CREATE DATABASE mine"))
                        .hasStackTraceContaining("TRN-071");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"wrong,TRN-070", "right,TRN-071"})
    void ingesterNeedsAPasswordAndThePrivilegeToWrite(String password, String code)
            throws Exception {
        admin("CREATE USER IF NOT EXISTS ingester PASSWORD 'right'");
        var ingester = IngesterE2E.connect(cluster, "ingester", password);
        assertThatThrownBy(() ->
                        ingester.write(IngesterE2E.row("refused", 1, DataType.Bool, true)).get())
                .hasStackTraceContaining(code);
        ingester.shutdownGracefully();
    }
}
