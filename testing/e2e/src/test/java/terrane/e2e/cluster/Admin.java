package terrane.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Calls the admin API of the metasrv leader.
public final class Admin {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration END_TIMEOUT = Duration.ofMinutes(2);

    private final TestCluster cluster;

    public Admin(TestCluster cluster) {
        this.cluster = cluster;
    }

    /// One region of a table's route.
    ///
    /// @param leader peer id of the leader; empty while there is none
    public record RegionAt(String region, Optional<Integer> leader, boolean handingOver) {}

    /// Returns the regions of a table in their order.
    public List<RegionAt> route(String table) {
        var regions = new ArrayList<RegionAt>();
        var path = "/admin/route?catalog=greptime&schema=public&format=json&table=" + table;
        for (var each : get(path).path("region_routes")) {
            var leader = each.path("leader_peer").path("id");
            regions.add(
                    new RegionAt(
                            each.path("region").path("id").asString(),
                            leader.isNumber() ? Optional.of(leader.asInt()) : Optional.empty(),
                            each.has("leader_state")));
        }
        return regions;
    }

    /// Begins a migration; empty if the region is on the target already.
    ///
    /// @param request id that makes a retry harmless
    public Optional<String> migrate(String region, int from, int to, String request) {
        var peers = "&from_peer_id=%d&to_peer_id=%d".formatted(from, to);
        var path = "/admin/region-migration?replay_timeout=60s&region_id=" + region;
        var id = get(path + peers + "&request_id=" + request).path("procedure_id");
        return id.isString() ? Optional.of(id.asString()) : Optional.empty();
    }

    /// What a client does while a region moves.
    public interface Round {
        void run(int number) throws Exception;
    }

    /// Moves the first region of a table, and runs rounds before, during and after the move.
    ///
    /// @return the number of rounds
    public int moveDuring(String table, Round round) throws Exception {
        var region = route(table).getFirst();
        int source = region.leader().orElseThrow();
        int rounds = 0;
        round.run(rounds++);
        var move =
                migrate(
                                region.region(),
                                source,
                                (source + 1) % TestCluster.DATANODES,
                                UUID.randomUUID().toString())
                        .orElseThrow();
        do {
            round.run(rounds++);
        } while (procedure(move).path("status").asString().equals("Running"));
        assertThat(awaitEnd(move).path("status").asString()).isEqualTo("Done");
        round.run(rounds++);
        return rounds;
    }

    public JsonNode procedure(String id) {
        return get("/admin/procedure?procedure_id=" + id);
    }

    /// Returns all procedures, newest first.
    public List<JsonNode> procedures() {
        var procedures = new ArrayList<JsonNode>();
        get("/admin/procedures").path("procedures").forEach(procedures::add);
        return procedures;
    }

    /// Waits, across changes of the metasrv leader, until the procedure has ended.
    public JsonNode awaitEnd(String id) {
        return await("procedure " + id + " ends")
                .atMost(END_TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> procedure(id),
                        procedure -> !procedure.path("status").asString().equals("Running"));
    }

    /// Waits until the procedure has left this stage, or the time is over.
    ///
    /// @return the stage that it is in then
    public String stageAfter(String id, String stage, Duration atMost) {
        long end = System.nanoTime() + atMost.toNanos();
        return await("the stage after " + stage + " of procedure " + id)
                .atMost(END_TIMEOUT)
                .pollInterval(Duration.ofMillis(5))
                .until(
                        () -> procedure(id).path("stage").asString(),
                        now -> !now.equals(stage) || System.nanoTime() - end > 0);
    }

    /// Sends a request to the metasrv leader, and retries while leaders change. Every request here
    /// can be repeated safely.
    private JsonNode get(String path) {
        return await("an answer to " + path)
                .atMost(END_TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> getOnce(path), answer -> true);
    }

    private JsonNode getOnce(String path) throws IOException, InterruptedException {
        var leader = cluster.metasrvHttp().get(cluster.metasrvLeader());
        var answer = cluster.calls().get("http://" + leader + path);
        boolean unknown = answer.status() == 500 && answer.body().contains("TRN-040");
        if (answer.status() == 503 || unknown) {
            throw new IOException(answer.body());
        }
        assertThat(answer.status()).as("%s: %s", path, answer.body()).isEqualTo(200);
        return JSON.readTree(answer.body());
    }
}
