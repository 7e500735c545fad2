package terrane.e2e;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Child;
import terrane.e2e.cluster.ClusterInvariants;
import terrane.e2e.cluster.FaultCluster;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.e2e.load.Mover;
import terrane.sim.history.Allowance;
import terrane.sim.history.ClientError.Kind;
import terrane.sim.history.Span;

import java.time.Duration;
import java.util.Set;

/// Kills each role while a region moves under load, then restarts and then kills all of them at
/// once: no acknowledged row is lost or doubled, no truncated one comes back, and the cluster
/// recovers by itself. [FaultTableE2E] kills processes in a certain state of a migration.
@ExtendWith(FaultCluster.class)
class KillE2E {
    /// After a role is ready again, clients may still get errors for a while.
    private static final Duration AFTER = Duration.ofSeconds(20);

    /// [FaultTableE2E] has the other roles.
    @Test
    void frontendMayDieDuringAMigrationAndEverythingAtOnce(TestCluster cluster) throws Exception {
        try (var load = Load.start(cluster, "kill-all")) {
            load.addTruncates();
            load.awaitProgress();
            long began = System.nanoTime();
            killDuringMigration(cluster, new Mover(cluster), 3, _ -> cluster.frontend());
            allow(load, began, Set.of(Kind.CONNECTION));
            load.finishAndCheck();
            cluster.killAllAndRestart();
            load.finishAndCheck();
        }
    }

    @Tag("soak")
    @Test
    void everyRoleMayDieDuringAMigrationAndEverythingMayRestart(TestCluster cluster)
            throws Exception {
        try (var load = Load.start(cluster, "kill")) {
            load.addTruncates();
            var mover = new Mover(cluster);
            killDuringMigration(cluster, mover, 2, _ -> cluster.metasrv(cluster.metasrvLeader()));

            pauseDuringMigration(cluster, mover, 1);

            // There is one frontend and one broker, so clients may notice when one of them is down.
            long began = System.nanoTime();
            killDuringMigration(cluster, mover, 3, _ -> cluster.frontend());
            allow(load, began, Set.of(Kind.CONNECTION));
            began = System.nanoTime();
            killDuringMigration(cluster, mover, 0, _ -> cluster.broker());
            allow(load, began, Set.of(Kind.UNAVAILABLE, Kind.UNKNOWN));

            load.finishAndCheck();

            cluster.restartAll();
            load.finishAndCheck();
            cluster.killAllAndRestart();
            load.finishAndCheck();
        }
    }

    private interface Victim {
        Child of(Mover.Move move);
    }

    /// The migration need not succeed, but it must end, and the region must be served.
    private static void killDuringMigration(
            TestCluster cluster, Mover mover, int region, Victim victim) throws Exception {
        var move = mover.begin(region);
        var child = victim.of(move);
        child.kill();
        cluster.restart(child);
        mover.awaitEnd(move);
        ClusterInvariants.check(cluster);
    }

    /// Stops a leader for longer than its lease, and lets it continue.
    private static void pauseDuringMigration(TestCluster cluster, Mover mover, int region)
            throws Exception {
        var move = mover.begin(region);
        var source = cluster.datanode(move.source());
        source.pause();
        try {
            mover.awaitEnd(move);
        } finally {
            source.resume();
        }
        ClusterInvariants.check(cluster);
    }

    private static void allow(Load load, long began, Set<Kind> kinds) {
        long until = System.nanoTime() + AFTER.toNanos();
        load.history().allow(new Allowance(new Span(began, until), kinds));
    }
}
