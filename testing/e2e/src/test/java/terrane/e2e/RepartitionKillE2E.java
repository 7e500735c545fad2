package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.ClusterInvariants;
import terrane.e2e.cluster.FaultCluster;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.LoadTables;

import tools.jackson.databind.json.JsonMapper;

import java.util.List;

/// Kills a process while a region splits or two merge under load: no acknowledged row is lost or
/// doubled, and no request fails.
@ExtendWith(FaultCluster.class)
class RepartitionKillE2E {
    private static final List<String> STATES =
            List.of("Gathering", "Opening", "Switching", "Settling", "Spreading");

    /// Most states last some milliseconds, so the test may not see one. Then it tries the next
    /// split or merge.
    private static final int ATTEMPTS_MAX = 60;

    private static final String SPLIT =
            "SPLIT PARTITION (host < 'm') INTO (host < 'a-2', host >= 'a-2' AND host < 'm')";
    private static final String MERGE =
            "REPARTITION (host < 'a-2', host >= 'a-2' AND host < 'm') INTO (host < 'm')";

    @Test
    void datanodeAndMetasrvMayDieBehindTheSwitch(TestCluster cluster) throws Exception {
        try (var load = Load.start(cluster, "repartition-kill")) {
            killIn(cluster, LoadTables.LOG, "Settling", true);
            load.awaitProgress();
            killIn(cluster, LoadTables.GAUGE, "Settling", false);
            load.finishAndCheck();
        }
    }

    @Tag("soak")
    @Test
    void datanodeAndMetasrvMayDieInEveryState(TestCluster cluster) throws Exception {
        try (var load = Load.start(cluster, "repartition-kills")) {
            for (var state : STATES) {
                for (boolean isDatanode : new boolean[] {true, true, false, false}) {
                    killIn(cluster, LoadTables.LOG, state, isDatanode);
                    load.awaitProgress();
                }
                load.check();
            }
            load.finishAndCheck();
            cluster.killAllAndRestart();
            load.finishAndCheck();
        }
    }

    /// Splits and merges in turn, until it has seen the state.
    private static void killIn(TestCluster cluster, String table, String state, boolean isDatanode)
            throws Exception {
        var admin = new Admin(cluster);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            var route = admin.route(table);
            int leader = cluster.metasrvLeader();
            var victim =
                    isDatanode
                            ? cluster.datanode(route.getFirst().leader().orElseThrow())
                            : cluster.metasrv(leader);
            var begun =
                    cluster.sql(
                            "ALTER TABLE %s %s WITH (wait = false)"
                                    .formatted(table, route.size() == 2 ? SPLIT : MERGE));
            var id =
                    JsonMapper.shared()
                            .readTree(begun)
                            .findValue("rows")
                            .path(0)
                            .path(0)
                            .asString();
            boolean isSeen = watch(cluster, cluster.metasrvHttp().get(leader), id, state);
            if (isSeen) {
                victim.kill();
                cluster.restart(victim);
            }
            var ended = admin.awaitEnd(id);
            // Only a kill before the switch may roll it back.
            if (!isSeen || STATES.indexOf(state) >= STATES.indexOf("Switching")) {
                assertThat(ended.path("status").asString()).as("%s", ended).isEqualTo("Done");
            }
            // It is null if the parents and the children were not compared.
            assertThat(ended.required("agreed").toString()).as("%s", ended).isIn("true", "null");
            ClusterInvariants.check(cluster);
            if (isSeen) {
                return;
            }
        }
        throw new AssertionError("never seen: " + state);
    }

    /// Asks without a pause until the procedure is in the state, or behind it.
    private static boolean watch(TestCluster cluster, String metasrv, String id, String state)
            throws Exception {
        while (true) {
            var reply =
                    cluster.calls()
                            .get(
                                    "http://%s/admin/procedure?procedure_id=%s"
                                            .formatted(metasrv, id));
            int now =
                    STATES.indexOf(
                            JsonMapper.shared().readTree(reply.body()).path("stage").asString(""));
            if (now < 0 || now >= STATES.indexOf(state)) {
                return now == STATES.indexOf(state);
            }
        }
    }
}
