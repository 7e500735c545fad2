package terrane.metasrv.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.Secret;
import terrane.core.WalOffset;
import terrane.core.access.AccessScope;
import terrane.core.access.Audience;
import terrane.core.access.Authenticator;
import terrane.core.access.Grant;
import terrane.core.access.PasswordVerifier;
import terrane.core.access.Privilege;
import terrane.core.access.Protection;
import terrane.core.access.UserChange;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.NodeRecord;
import terrane.core.formation.FolderState;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Literal;
import terrane.core.table.TableRoute;
import terrane.core.time.SystemClock;
import terrane.metasrv.frontend.ClusterInfo;
import terrane.metasrv.frontend.QuarantineReporter;
import terrane.metasrv.heartbeat.DatanodeRegistry;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.placement.BalanceDriver;
import terrane.metasrv.placement.DrainManager;
import terrane.metasrv.placement.MaintenanceManager;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.metasrv.repartition.RepartitionManager;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.NodeReport;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/// Sends the documented requests over real HTTP. Compares responses byte for byte where their bytes
/// are documented, and checks that every refusal has the right status and message and changes
/// nothing.
class AdminServerTest {
    private static final String ROUTE =
            "{\"type\":\"physical\",\"region_routes\":[{\"region\":{\"id\":4398046511104,"
                    + "\"name\":\"\","
                    + "\"partition\":{\"column_list\":[],\"value_list\":[\"\\\"MaxValue\\\"\"]},"
                    + "\"attrs\":{}},\"leader_peer\":{\"id\":1,\"addr\":\"datanode:4101\"},"
                    + "\"follower_peers\":[{\"id\":2,\"addr\":\"datanode:4102\"}]}],"
                    + "\"version\":2}";
    private static final String MOVE =
            "/admin/region-migration?region_id=4398046511104&from_peer_id=1&to_peer_id=2";

    private final HttpClient client = HttpClient.newHttpClient();
    private MetasrvFixture fixture;
    private ProcedureManager procedures;
    private AdminServer server;

    private record FakeStatus(
            Optional<RegionMigrationManager> migrations,
            Optional<DrainManager> drains,
            Optional<MaintenanceManager> maintenance)
            implements MetasrvStatus {
        @Override
        public Optional<RepartitionManager> repartitions() {
            return Optional.empty();
        }

        FakeStatus(Optional<RegionMigrationManager> migrations) {
            this(migrations, Optional.empty(), Optional.empty()); // see [OrderApiTest]
        }

        @Override
        public Optional<QuarantineReporter> quarantineReporter() {
            return Optional.empty(); // see [QuarantineTest]
        }

        @Override
        public Optional<BalanceDriver> balanceDriver() {
            return Optional.empty(); // see [BalanceApiTest]
        }

        @Override
        public Map<RegionId, TableRoute.Leader> followers() {
            return Map.of(
                    MetasrvFixture.REGION,
                    new TableRoute.Leader(MetasrvFixture.SECOND, new Address("datanode", 4102)));
        }

        @Override
        public List<NodeReport> nodes() {
            var here = new Address("127.0.0.1", 1);
            return List.of(
                    new NodeReport(
                            "DATANODE",
                            Optional.of(FIRST),
                            FIRST.peer().value(),
                            here,
                            here,
                            true,
                            false,
                            Optional.of("0.1.0"),
                            Optional.empty(),
                            Optional.empty(),
                            1,
                            Optional.empty()));
        }

        @Override
        public List<ClusterInfo.DatanodeInfo> datanodes() {
            var record =
                    new NodeRecord(
                            FIRST,
                            new Address("datanode", 4101),
                            new Address("datanode", 5101),
                            "0.1.0",
                            Instant.ofEpochMilli(1_000),
                            true,
                            false,
                            List.of());
            var heartbeat =
                    new DatanodeRegistry.LastHeartbeat(
                            FIRST,
                            Instant.ofEpochMilli(1_677_049_348_651L),
                            new DatanodeRequest.Load(3, 2_048, Optional.empty()));
            var region = new RegionId(4_398_046_511_104L);
            var files =
                    new DatanodeRequest.FlushedRegion(
                            region, new WalOffset(77), 4_096, 500, List.of());
            return List.of(
                    new ClusterInfo.DatanodeInfo(
                            record,
                            heartbeat,
                            List.of(
                                    new ClusterInfo.LedRegion(region, false, Optional.of(files)),
                                    new ClusterInfo.LedRegion(
                                            new RegionId(region.value() + 1),
                                            true,
                                            Optional.empty()))));
        }

        @Override
        public String metrics() {
            return "up 1\n";
        }

        @Override
        public Address http() {
            return new Address("10.244.0.157", 3002);
        }
    }

    /// The same catalog on a metasrv that does not lead.
    private record Follower(CatalogStore store, Optional<Member> leader) implements CatalogStore {
        @Override
        public void close() {
            store.close();
        }

        @Override
        public ChangeResult commit(Change change) throws InterruptedException {
            return store.commit(change);
        }

        @Override
        public <T> T read(Function<Catalog, T> reader) {
            return store.read(reader);
        }

        @Override
        public boolean awaitChange(long version, Duration timeout) throws InterruptedException {
            return store.awaitChange(version, timeout);
        }

        @Override
        public List<Member> members() {
            return store.members();
        }

        @Override
        public OptionalLong leadingTerm() {
            return OptionalLong.empty();
        }
    }

    @BeforeEach
    void serve() throws InterruptedException {
        fixture = MetasrvFixture.create();
        procedures = fixture.procedures();
        procedures.start();
        server =
                serve(
                        fixture.store,
                        new FakeStatus(Optional.of(fixture.migrationManager(procedures))));
    }

    private static AdminServer serve(CatalogStore store, MetasrvStatus status) {
        var server = starting(FolderState.Formed.UNKNOWN);
        server.serve(store, status, new SystemClock());
        return server;
    }

    @Test
    void aPortInUseEndsTheStart() {
        assertThatThrownBy(() -> starting(FolderState.Formed.UNKNOWN, server.port()))
                .hasMessageContaining("cannot listen for HTTP at 127.0.0.1:" + server.port());
    }

    private static AdminServer starting(FolderState state) {
        return starting(state, 0);
    }

    private static AdminServer starting(FolderState state, int port) {
        var bind = new Address("127.0.0.1", port);
        var browsers = new BrowserRequestCheck(bind, List.of(), List.of());
        var clock = new SystemClock();
        var login =
                new AdminLogin(
                        Protection.of(bind),
                        new Authenticator(clock, Randomness.system()),
                        clock,
                        Randomness.system());
        return new AdminServer(bind, Optional.empty(), browsers, login, "1", () -> state);
    }

    @AfterEach
    void close() {
        server.close();
        procedures.close();
        client.shutdownNow();
    }

    private HttpResponse<String> send(AdminServer to, String method, String path, String... headers)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to.port() + path))
                        .method(method, BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(server, "GET", path);
    }

    private void assertRefused(String path, int status, String... words)
            throws IOException, InterruptedException {
        int before = fixture.store.changes().size();
        var answer = get(path);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        assertThat(answer.body()).startsWith("{\"error\":{\"code\":\"TRN-").contains(words);
        assertThat(fixture.store.changes()).as("a refusal changes nothing").hasSize(before);
    }

    @Test
    void startingMetasrvAnswersOnlyRequestsForTheStateOfItsFolder() throws Exception {
        var blank = new FolderState.Blank(new UUID(1, 2));
        var formed =
                new FolderState.Formed(
                        new TreeMap<>(Map.of("0", new UUID(3, 4), "1", new UUID(5, 6))));
        for (var state : List.of(blank, formed, FolderState.Formed.UNKNOWN)) {
            try (var starts = starting(state);
                    var others = new FormationClient(Optional.empty())) {
                var here = new Address("127.0.0.1", starts.port());
                assertThat(others.folderState(new Member("1", here, here, here))).contains(state);
                assertThat(others.folderState(new Member("2", here, here, here)))
                        .as("the reply of another metasrv")
                        .isEmpty();
                assertThat(send(starts, "GET", "/health").statusCode()).isEqualTo(503);
                assertThat(send(starts, "GET", "/ready").statusCode()).isEqualTo(503);
                assertThat(send(starts, "GET", "/admin/members").body()).contains("TRN-032");
                assertThat(send(starts, "POST", "/admin/formation").statusCode()).isEqualTo(405);
            }
        }
        assertThat(get("/admin/formation").body())
                .startsWith("{\"metasrv\":\"1\",\"formed\":{},\"format_level\":");
    }

    @Test
    void malformedFormationDocumentIsIgnored() throws Exception {
        for (var text :
                List.of(
                        "",
                        "OK",
                        "[]",
                        "{\"metasrv\":\"1\"}",
                        "{\"metasrv\":\"1\",\"folder\":\"x\"}",
                        "{\"metasrv\":\"1\",\"formed\":{\"0\":7}}")) {
            assertThat(FormationDocument.parse("1", text)).as(text).isEmpty();
        }
        try (var others = new FormationClient(Optional.empty())) {
            var nowhere = new Address("127.0.0.1", 1);
            assertThat(others.folderState(new Member("1", nowhere, nowhere, nowhere))).isEmpty();
        }
    }

    @Test
    void healthAndLeaderAreText() throws IOException, InterruptedException {
        assertThat(get("/admin/health").body()).isEqualTo("OK");
        assertThat(get("/ready").body()).isEqualTo("OK");
        var leader = get("/admin/leader");
        assertThat(leader.body()).isEqualTo("10.244.0.157:3002");
        assertThat(leader.headers().firstValue("content-type").orElse("")).startsWith("text/plain");
        assertThat(leader.headers().firstValue("cache-control")).contains("no-store");
        assertThat(get("/metrics").body()).isEqualTo("up 1\n");
    }

    private static String basic(String user) {
        var pair = (user + ":" + user).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    private void alter(UserChange change) throws InterruptedException {
        assertThat(fixture.store.commit(new Change.AlterUsers(change)))
                .isInstanceOf(ChangeResult.Done.class);
    }

    private void createUser(String name) throws InterruptedException {
        var password = PasswordVerifier.of(new Secret(name), new byte[16]);
        alter(new UserChange.Create(name, Optional.of(password), false));
    }

    @Test
    void everyEndpointNeedsItsPrivilegeOnceThereAreUsers() throws Exception {
        createUser("admin");
        for (var privilege : Privilege.values()) {
            createUser("only_" + privilege);
            var grant = new Grant(privilege, new AccessScope.Everything());
            alter(new UserChange.AddGrants("only_" + privilege, List.of(grant)));
        }
        for (var endpoint : AdminEndpoint.values()) {
            boolean isOpen = endpoint.audience() == Audience.EVERYBODY;
            var stranger = send(server, "GET", endpoint.path());
            assertThat(stranger.statusCode() == 401).as(endpoint.path()).isEqualTo(!isOpen);
            for (var privilege : Privilege.values()) {
                boolean isAllowed =
                        endpoint.audience().privilege().map(privilege::equals).orElse(true);
                if (isAllowed && endpoint == AdminEndpoint.LIVE) {
                    continue; // the stream has no end
                }
                var login = basic("only_" + privilege);
                var reply = send(server, "GET", endpoint.path(), "Authorization", login);
                assertThat(reply.statusCode() == 403)
                        .as("%s with %s: %s", endpoint.path(), privilege, reply.body())
                        .isEqualTo(!isAllowed);
            }
        }
        try (var follower =
                serve(
                        new Follower(fixture.store, Optional.of(member(server))),
                        new FakeStatus(Optional.empty()))) {
            assertThat(send(follower, "GET", "/admin/members").statusCode()).isEqualTo(401);
            assertThat(
                            send(follower, "GET", "/admin/members", "Authorization", basic("admin"))
                                    .statusCode())
                    .as("the login is forwarded to the leader")
                    .isEqualTo(200);
        }
    }

    private static Member member(AdminServer leader) {
        var address = new Address("127.0.0.1", leader.port());
        return new Member("1", address, address, address);
    }

    /// Ids are texts, because JavaScript would round them.
    @Test
    void viewersGetTheWholeStateAndThenItsChanges() throws Exception {
        var uri = URI.create("http://127.0.0.1:" + server.port() + "/admin/live");
        var answer = client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofInputStream());
        assertThat(answer.headers().firstValue("content-type")).contains("text/event-stream");
        try (var events = new BufferedReader(new InputStreamReader(answer.body(), UTF_8))) {
            assertThat(events.readLine()).isEqualTo("event: state");
            assertThat(events.readLine())
                    .contains("\"datanode 1\":{\"kind\":\"DATANODE\",\"id\":\"1\"")
                    .contains(
                            "\"4398046511104\":{\"database\":\"public\","
                                    + "\"table\":\"cpu\",\"number\":0,\"peer\":\"1\"")
                    .contains("\"follower\":\"2\"")
                    .doesNotContain("null");
            assertThat(events.readLine()).isEmpty();
            fixture.createTable("later", PartitionRule.SINGLE);
            var change = events.lines().filter(line -> line.contains("later")).findFirst();
            assertThat(change.orElseThrow()).doesNotContain("\"cpu\"");
        }
    }

    @Test
    void historyHasNoPointsOfTheFuture() throws IOException, InterruptedException {
        assertThat(get("/admin/history?since=99999999999999").body())
                .isEqualTo("{\"interval_ms\":10000,\"times\":[],\"series\":{}}");
        assertRefused("/admin/history?since=x", 400, "since is malformed");
    }

    @Test
    void routeIsTheDocumentedStringByteForByte() throws IOException, InterruptedException {
        String quoted = "\"" + ROUTE.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
        assertThat(get("/admin/route?table_id=1024").body()).isEqualTo(quoted);
        assertThat(get("/admin/route?region_id=4398046511104").body()).isEqualTo(quoted);
        assertThat(get("/admin/route?catalog=greptime&schema=public&table=cpu").body())
                .isEqualTo(quoted);
        assertThat(get("/admin/route?table_id=1024&format=json").body()).isEqualTo(ROUTE);
    }

    @Test
    void routeShowsPartitionRules() throws IOException, InterruptedException {
        var low = new PartitionExpr.Comparison("host", Operator.LT, new Literal.Text("h"));
        var high = new PartitionExpr.Comparison("host", Operator.GT_EQ, new Literal.Text("h"));
        fixture.createTable("cut", new PartitionRule(List.of("host"), List.of(low, high)));
        assertThat(get("/admin/route?table=cut&format=json").body())
                .contains(
                        "\"partition\":{\"column_list\":[\"host\"],\"value_list\":[\"{\\\"Expr\\\":"
                            + "{\\\"lhs\\\":{\\\"Column\\\":\\\"host\\\"},\\\"op\\\":\\\"Lt\\\","
                            + "\\\"rhs\\\":{\\\"Value\\\":{\\\"String\\\":\\\"h\\\"}}}}\"]}");
    }

    @Test
    void unknownTablesAreNotFound() throws IOException, InterruptedException {
        assertRefused("/admin/route", 400, "table_id is missing", "table_id=1087");
        assertRefused("/admin/route?table_id=x", 400, "table_id is malformed");
        assertRefused("/admin/route?table_id=7", 404, "no such table: 7");
        assertRefused("/admin/route?table=nix", 404, "greptime.public.nix");
        assertRefused("/admin/route?table_id=1024&format=xml", 400, "format");
    }

    @Test
    void malformedOffsetIsRefusedWithAnExample() throws IOException, InterruptedException {
        for (var offset : List.of("x", "-3", "%D9%A1", "9999999999999999999")) {
            var call = "/admin/region/skip?region_id=4398046511104&offset=" + offset;
            var answer = send(server, "POST", call);
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
            assertThat(answer.body()).contains("TRN-001", "offset is malformed", "example: 1087");
        }
    }

    @Test
    void requestThatHelidonRefusesGetsOurErrorDocument() throws IOException {
        // Without the body: the server closes the connection, and a client that still writes fails.
        var large = "POST /admin/x HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100000\r\n\r\n";
        assertThat(raw(large))
                .startsWith("HTTP/1.1 413")
                .contains("TRN-001", "was not carried out");
    }

    @Test
    void migrationRequestReturnsAtOnceAndTheMigrationContinues()
            throws IOException, InterruptedException {
        var answer = get(MOVE + "&replay_timeout=1h30m10s");
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body()).matches("\\{\"procedure_id\":\"[0-9a-f-]{36}\"}");
        assertThat(answer.headers().firstValue("cache-control")).contains("no-store");
        String id = answer.body().substring(17, 53);
        org.awaitility.Awaitility.await()
                .untilAsserted(() ->
                        assertThat(get("/admin/procedure?procedure_id=" + id).body())
                                .startsWith("{\"status\":\"Done\",\"error\":null")
                                .contains("\"write_gap_ms\":null", "\"agreed\":true"));
        assertThat(get("/admin/procedures").body()).contains(id);
        assertThat(get("/admin/route?table_id=1024&format=json").body())
                .contains("\"id\":2,\"addr\":\"datanode:4102\"")
                .contains("\"version\":4");
    }

    @Test
    void requestWithWaitReturnsTheResult() throws IOException, InterruptedException {
        assertThat(get(MOVE + "&replay_timeout=5m&wait=true").body())
                .startsWith("{\"status\":\"Done\"")
                .contains("\"predicted_gap_ms\":3.000", "\"name\":\"HandingOver\"");
        assertThat(get(MOVE + "&replay_timeout=5m").body()).isEqualTo("{\"procedure_id\":null}");
    }

    @Test
    void dryRunChangesNoRoute() throws IOException, InterruptedException {
        assertThat(get(MOVE + "&replay_timeout=5m&wait=true&dry_run=true").body())
                .startsWith("{\"status\":\"Done\"");
        assertThat(get("/admin/route?table_id=1024&format=json").body()).isEqualTo(ROUTE);
    }

    @Test
    void postTakesAForm() throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + server.port()
                                                + "/admin/region-migration"))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(
                                BodyPublishers.ofString(
                                        MOVE.substring(MOVE.indexOf('?') + 1)
                                                + "&replay_timeout=5m"))
                        .build();
        assertThat(client.send(request, BodyHandlers.ofString()).body())
                .startsWith("{\"procedure_id\":\"");
    }

    @Test
    void everyParameterIsRequiredAndChecked() throws IOException, InterruptedException {
        String path = "/admin/region-migration?";
        assertRefused(path, 400, "region_id is missing", "region_id=4668629450752");
        assertRefused(path + "region_id=1", 400, "from_peer_id is missing", "from_peer_id=2");
        assertRefused(path + "region_id=1&from_peer_id=1", 400, "to_peer_id is missing");
        assertRefused(MOVE, 400, "replay_timeout is missing", "replay_timeout=5m");
        assertRefused(MOVE + "&replay_timeout=300", 400, "replay_timeout", "no unit");
        assertRefused(MOVE + "&replay_timeout=0s", 400, "replay_timeout", "longer than zero");
        assertRefused(MOVE + "&replay_timeout=5m&max_pause=50", 400, "max_pause=5m");
        assertRefused(MOVE + "&replay_timeout=5m&dry_run=yes", 400, "dry_run=true");
        assertRefused(path + "region_id=-1", 400, "region_id is malformed");
    }

    @Test
    void numbersAreAsciiDigitsAndNothingElse() throws IOException, InterruptedException {
        var forms = List.of("%D9%A1", "1%D9%A1", "+1", "%2B1", "-0", "1L", "0x1", "1_0", "1%00");
        for (var number : forms) {
            assertRefused("/admin/route?table_id=" + number, 400, "table_id is malformed");
            assertRefused("/admin/route?region_id=" + number, 400, "region_id is malformed");
            var region = "/admin/region-migration?replay_timeout=5m&region_id=";
            assertRefused(region + number, 400, "region_id is malformed", "4398046511104");
            var from = region + "4398046511104&from_peer_id=";
            assertRefused(from + number, 400, "from_peer_id is malformed", "example: 1");
            assertRefused(from + "1&to_peer_id=" + number, 400, "to_peer_id is malformed");
            var timeout = MOVE + "&replay_timeout=" + number + "m";
            assertRefused(timeout, 400, "replay_timeout is not a duration", "replay_timeout=5m");
            assertRefused(MOVE + "&replay_timeout=5m&max_pause=" + number + "s", 400, "max_pause");
        }
        assertRefused("/admin/route?table_id=%D9%A1", 400, "'\\\\u0661'");
        assertRefused("/admin/route?table_id=", 400, "table_id is malformed: ''");
        assertRefused(MOVE + "&replay_timeout=", 400, "replay_timeout is missing");
        assertRefused(MOVE + "&replay_timeout=5m&max_pause=", 400, "max_pause", "empty");
        assertRefused(MOVE + "&replay_timeout=5m&dry_run=", 400, "dry_run=true");
    }

    @Test
    void refusalsHaveTheirStatus() throws IOException, InterruptedException {
        String region = "/admin/region-migration?region_id=4398046511104&replay_timeout=5m";
        assertRefused(region + "&from_peer_id=1&to_peer_id=1", 400, "TRN-020");
        assertRefused(region + "&from_peer_id=1&to_peer_id=8", 404, "TRN-015", "peer_id=8");
        assertRefused(region + "&from_peer_id=3&to_peer_id=2", 409, "TRN-021", "leader_peer_id=1");
        assertRefused(
                "/admin/region-migration?region_id=7&from_peer_id=1&to_peer_id=2&replay_timeout=5m",
                404,
                "TRN-014");
        fixture.nodes.kill(SECOND);
        assertRefused(region + "&from_peer_id=1&to_peer_id=2", 409, "TRN-022", "not alive");
    }

    @Test
    void migratingRegionIsRefusedWithItsProcedure() throws IOException, InterruptedException {
        fixture.nodes.lag(1_000_000);
        String id = get(MOVE + "&replay_timeout=5m").body().substring(17, 53);
        var again = get(MOVE + "&replay_timeout=5m");
        assertThat(again.statusCode()).isEqualTo(409);
        assertThat(again.body()).contains("TRN-023", id);
        var cancelled = send(server, "POST", "/admin/procedure/cancel?procedure_id=" + id);
        assertThat(cancelled.body())
                .startsWith("{\"status\":\"Cancelled\",\"error\":\"cancelled\"");
        var late = send(server, "POST", "/admin/procedure/cancel?procedure_id=" + id);
        assertThat(late.statusCode()).isEqualTo(409);
        assertThat(late.body()).contains("TRN-025", "too late to cancel");
    }

    @Test
    void unknownProceduresAndPathsAreNotFound() throws IOException, InterruptedException {
        assertRefused("/admin/procedure", 400, "procedure_id is missing");
        assertRefused("/admin/procedure?procedure_id=x", 400, "procedure_id is malformed");
        String unknown = "538b7476-9f79-4e50-aa9c-b1de90710839";
        assertRefused("/admin/procedure?procedure_id=" + unknown, 404, "TRN-016");
        assertRefused("/admin/rebalance", 404, "/admin/region-migration");
        assertRefused("/admin/procedure/cancel?procedure_id=" + unknown, 405, "use POST");
    }

    @Test
    void anotherSitesRequestsAreRefused() throws IOException, InterruptedException {
        String path = MOVE + "&replay_timeout=5m";
        for (String site : List.of("cross-site", "same-site")) {
            var answer = send(server, "GET", path, "Sec-Fetch-Site", site);
            assertThat(answer.statusCode()).isEqualTo(403);
        }
        var foreign = send(server, "GET", path, "Origin", "http://evil.example");
        assertThat(foreign.statusCode()).isEqualTo(403);
        assertThat(foreign.body()).contains("TRN-026", "evil.example");
        assertThat(unfinished()).isZero();
        String own = "http://127.0.0.1:" + server.port();
        assertThat(send(server, "GET", "/admin/procedures", "Origin", own).statusCode())
                .isEqualTo(200);
    }

    @Test
    void pageWhoseHostNameNowPointsToThisServerIsRefused() throws IOException {
        var own = "Origin: http://evil.example:3002\r\nSec-Fetch-Site: same-origin\r\n";
        for (var method : List.of("GET", "POST")) {
            var request =
                    "%s %s&replay_timeout=5m HTTP/1.1\r\nHost: evil.example:3002\r\n%s\r\n"
                            .formatted(method, MOVE, own);
            assertThat(raw(request))
                    .startsWith("HTTP/1.1 403")
                    .contains("TRN-026", "'evil.example:3002'", "http.hosts");
        }
        assertThat(unfinished()).isZero();
    }

    @Test
    void formThatIsMalformedOrCutOffIsRefused() throws IOException {
        var head =
                "POST /admin/region-migration HTTP/1.1\r\nHost: localhost\r\nContent-Type: %s\r\n"
                        .formatted("application/x-www-form-urlencoded");
        var next = "GET /admin/leader HTTP/1.1\r\nHost: localhost\r\n\r\n";
        for (var body :
                List.of(
                        "Transfer-Encoding: chunked\r\n\r\nzz\r\n0\r\n\r\n" + next,
                        "Transfer-Encoding: chunked\r\n\r\n9\r\nregion",
                        "Transfer-Encoding: chunked\r\n\r\n10001\r\n" + "a".repeat(0x10001),
                        "Content-Length: 9\r\n\r\nregion")) {
            assertThat(raw(head + body))
                    .startsWith("HTTP/1.1 400")
                    .contains("TRN-001", "cut off")
                    .containsOnlyOnce("HTTP/1.1");
        }
    }

    /// Sends bytes that no HTTP library would send, and returns all responses.
    private String raw(String requests) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void heartbeatsAndLeasesHaveTheirKnownForm() throws IOException, InterruptedException {
        assertThat(get("/admin/heartbeat?addr=datanode:4101").body())
                .isEqualTo(
                        "[[{\"timestamp_millis\":1677049348651,\"id\":1,\"addr\":\"datanode:4101\","
                                + "\"region_num\":2,\"region_stats\":["
                                + "{\"id\":4398046511104,\"role\":\"Leader\",\"num_rows\":500,"
                                + "\"sst_size\":4096,\"flushed_entry_id\":77},"
                                + "{\"id\":4398046511105,\"role\":\"DowngradingLeader\"}],"
                                + "\"copies\":3,\"memtable_size\":2048,\"node_epoch\":1000}]]");
        assertThat(get("/admin/heartbeat?addr=nobody:1").body()).isEqualTo("[]");
        assertThat(get("/admin/node-lease").body())
                .isEqualTo(
                        "[{\"name\":{\"node_id\":1},\"human_time\":\"2023-02-22 07:02:28+0000\","
                                + "\"lease\":{\"timestamp_millis\":1677049348651,"
                                + "\"node_addr\":\"datanode:4101\"}}]");
    }

    @Test
    void metasrvThatDoesNotLeadForwardsRequests() throws IOException, InterruptedException {
        var http = new Address("127.0.0.1", server.port());
        var member = new CatalogStore.Member("1", http, http, http);
        try (var other =
                serve(
                        new Follower(fixture.store, Optional.of(member)),
                        new FakeStatus(Optional.empty()))) {
            assertThat(send(other, "GET", "/admin/leader").body()).isEqualTo(http.toString());
            assertThat(send(other, "GET", MOVE + "&replay_timeout=5m&wait=true").body())
                    .startsWith("{\"status\":\"Done\"");
            var refused = send(other, "GET", MOVE);
            assertThat(refused.statusCode()).isEqualTo(400);
            assertThat(refused.body()).contains("replay_timeout is missing");
            var again = send(other, "GET", "/admin/procedures", "Terrane-Forwarded", "1");
            assertThat(again.statusCode()).isEqualTo(503);
        }
    }

    @Test
    void errorNamesTheReasonIfThereIsNoLeader() throws IOException, InterruptedException {
        try (var alone =
                serve(
                        new Follower(fixture.store, Optional.empty()),
                        new FakeStatus(Optional.empty()))) {
            assertThat(send(alone, "GET", "/admin/health").body()).isEqualTo("OK");
            assertThat(send(alone, "GET", "/ready").statusCode()).isEqualTo(503);
            for (String path : List.of("/admin/leader", "/admin/procedures")) {
                var answer = send(alone, "GET", path);
                assertThat(answer.statusCode()).isEqualTo(503);
                assertThat(answer.body()).contains("TRN-031", "no metasrv leads");
            }
        }
    }

    @Test
    void proceduresOfTablesAreListedToo() throws IOException, InterruptedException {
        assertThat(get("/admin/procedures").body()).contains("\"kind\":\"region_creation\"");
        assertThat(unfinished()).isZero();
    }

    private long unfinished() {
        return fixture.store.read(
                catalog -> catalog.procedures().stream().filter(p -> !p.finished()).count());
    }
}
