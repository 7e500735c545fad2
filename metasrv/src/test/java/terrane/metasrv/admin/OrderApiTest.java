package terrane.metasrv.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.Randomness;
import terrane.core.Readiness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.access.Authenticator;
import terrane.core.access.Protection;
import terrane.core.table.TableRoute;
import terrane.metasrv.frontend.ClusterInfo;
import terrane.metasrv.frontend.QuarantineReporter;
import terrane.metasrv.heartbeat.RegionLoads;
import terrane.metasrv.live.LiveFeed;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.placement.BalanceDriver;
import terrane.metasrv.placement.DrainManager;
import terrane.metasrv.placement.MaintenanceManager;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.metasrv.repartition.RepartitionManager;
import terrane.wire.message.NodeReport;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/// The requests about drains and maintenance modes, and the documents that answer them.
class OrderApiTest {
    private MetasrvFixture fixture;
    private ProcedureManager procedures;
    private AdminApi api;
    private LiveDocument live;
    private LiveFeed feed;

    private record Status(DrainManager drainManager, MaintenanceManager maintenanceManager)
            implements MetasrvStatus {
        @Override
        public Optional<RegionMigrationManager> migrations() {
            return Optional.empty();
        }

        @Override
        public Optional<RepartitionManager> repartitions() {
            return Optional.empty();
        }

        @Override
        public Optional<DrainManager> drains() {
            return Optional.of(drainManager);
        }

        @Override
        public Optional<MaintenanceManager> maintenance() {
            return Optional.of(maintenanceManager);
        }

        @Override
        public List<ClusterInfo.DatanodeInfo> datanodes() {
            return List.of();
        }

        @Override
        public Map<RegionId, TableRoute.Leader> followers() {
            return Map.of();
        }

        @Override
        public Optional<QuarantineReporter> quarantineReporter() {
            return Optional.empty();
        }

        @Override
        public Optional<BalanceDriver> balanceDriver() {
            return Optional.empty();
        }

        @Override
        public List<NodeReport> nodes() {
            return List.of();
        }

        @Override
        public String metrics() {
            return "";
        }

        @Override
        public Address http() {
            return new Address("127.0.0.1", 3002);
        }
    }

    @BeforeEach
    void createApi() throws InterruptedException {
        fixture = MetasrvFixture.create();
        procedures = fixture.procedures();
        var drains =
                new DrainManager(
                        fixture.store,
                        fixture.nodes,
                        fixture.migrationManager(procedures),
                        new RegionLoads(),
                        fixture.ledger,
                        fixture.clock);
        var maintenance =
                new MaintenanceManager(fixture.store, fixture.clock, () -> 0x1_0000_00ffL);
        var login =
                new AdminLogin(
                        Protection.of(new Address("127.0.0.1", 0)),
                        new Authenticator(fixture.clock, Randomness.system()),
                        fixture.clock,
                        Randomness.system());
        var status = new Status(drains, maintenance);
        live = new LiveDocument(fixture.store, status, fixture.clock);
        feed = new LiveFeed(live, Optional.empty(), fixture.clock);
        var format = new FormatUpgrade(fixture.store, status, _ -> Optional.empty(), fixture.clock);
        api = new AdminApi(fixture.store, login, status, feed, format, Readiness.ALWAYS);
    }

    @AfterEach
    void close() {
        feed.close();
        procedures.close();
    }

    private AdminResponse send(String method, String path, Map<String, String> params)
            throws InterruptedException {
        return api.answer(
                AdminEndpoint.of(path).orElseThrow(),
                new AdminRequest(method, path, path, params, Map.of()),
                "127.0.0.1");
    }

    private String post(String path, Map<String, String> params) throws InterruptedException {
        var response = send("POST", path, params);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    @Test
    void drainReportsEachRegionAndWhatItWaitsFor() throws InterruptedException {
        assertThat(post("/admin/drain", Map.of("peer_id", "1", "owner", "ann")))
                .startsWith("{\"peer_id\":1,\"state\":\"DRAINING\",\"owner\":\"ann\"")
                .contains("\"regions_left\":1", "\"expected_ms\":null")
                .contains("{\"region_id\":4398046511104,\"waits_for\":\"its turn: 16 regions move");
        assertThat(send("GET", "/admin/drains", Map.of()).body())
                .startsWith("{\"drains\":[{\"peer_id\":1,");
        assertThat(post("/admin/undrain", Map.of("peer_id", "1")))
                .startsWith("{\"peer_id\":1,\"state\":\"RETURNING\"");
    }

    @Test
    void onlyAPostChangesSomething() throws InterruptedException {
        int before = fixture.store.changes().size();
        for (var path :
                List.of(
                        "/admin/drain",
                        "/admin/undrain",
                        "/admin/node/remove",
                        "/admin/maintenance/begin",
                        "/admin/maintenance/end",
                        "/admin/maintenance/enable",
                        "/admin/maintenance/disable")) {
            var answer = send("GET", path, Map.of("peer_id", "1", "owner", "ann", "id", "1"));
            assertThat(answer.status()).as(path).isEqualTo(405);
        }
        assertThat(fixture.store.changes()).hasSize(before);
    }

    @Test
    void maintenanceHasAnOwnerAndAnEnd() throws InterruptedException {
        assertThatThrownBy(() -> post("/admin/maintenance/begin", Map.of()))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("owner is missing (example: owner=ann)");
        var order = Map.of("owner", "ann", "for", "30m", "no_failover", "true");
        assertThat(post("/admin/maintenance/begin", order)).isEqualTo("{\"id\":\"000000ff\"}");
        assertThat(send("GET", "/admin/maintenance", Map.of()).body())
                .startsWith("{\"enabled\":true,\"maintenance\":[{\"id\":\"000000ff\"")
                .contains("\"owner\":\"ann\"", "\"failover\":false", "\"seconds_left\":1")
                .doesNotContain("\"seconds_left\":1800000");
        assertThat(post("/admin/maintenance/end", Map.of("id", "000000ff")))
                .isEqualTo("{\"enabled\":false,\"maintenance\":[]}");
    }

    @Test
    void greptimeDbsRequestsWork() throws InterruptedException {
        assertThat(post("/admin/maintenance/enable", Map.of())).isEqualTo("{\"enabled\":true}");
        assertThat(post("/admin/maintenance/enable", Map.of())).isEqualTo("{\"enabled\":true}");
        assertThat(send("GET", "/admin/maintenance/status", Map.of()).body())
                .startsWith("{\"enabled\":true,\"maintenance\":[{\"id\":\"api\"");
        assertThat(post("/admin/maintenance/disable", Map.of())).isEqualTo("{\"enabled\":false}");
    }

    @Test
    void consoleShowsDrainsAndMaintenance() throws InterruptedException {
        post("/admin/drain", Map.of("peer_id", "1", "owner", "ann", "reason", "new disk"));
        post("/admin/maintenance/begin", Map.of("owner", "bob", "for", "30m"));
        var state = live.state(_ -> OptionalDouble.empty());
        assertThat(state.at("/drains/1").toString())
                .startsWith(
                        "{\"state\":\"DRAINING\",\"owner\":\"ann\",\"reason\":\"new"
                                + " disk\",\"regions_left\":1")
                .contains("{\"region_id\":\"4398046511104\",\"waits_for\":\"its turn");
        assertThat(state.at("/maintenance/000000ff").toString())
                .startsWith(
                        "{\"owner\":\"bob\",\"reason\":\"\",\"failover\":true,\"seconds_left\":1");
    }
}
