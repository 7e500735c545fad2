package terrane.sim.cluster;

import terrane.core.ClusterId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.recovery.CatalogCopy;
import terrane.engine.recovery.CatalogRecovery;
import terrane.engine.recovery.RecoverySite;
import terrane.engine.recovery.WalRecovery;
import terrane.sim.log.SimBroker;
import terrane.sim.log.SimWal;
import terrane.sim.storage.SimObjectStore;
import terrane.sim.world.SimProcess;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs `terrane recover` below its command line, each time in a new process. It kills some runs at
/// any moment, and repeats a command until it has succeeded. Its methods run the world.
final class RecoveryOperator {
    private static final int ATTEMPTS_MAX = 50;
    private static final int INTERRUPTED_PERCENT = 50;

    /// A command takes about this long.
    private static final Duration INTERRUPT_DELAY = Duration.ofMillis(80);

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(2);

    private final SimCluster cluster;
    private long runs;
    private String lastFailure = "";

    RecoveryOperator(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Returns why a command has failed last.
    String lastFailure() {
        return lastFailure;
    }

    private interface Command<T> {
        T run(RecoverySite site) throws InterruptedException;
    }

    /// Returns what the command gives the folder of one metasrv; empty if it never succeeds.
    Optional<CatalogCopy> recoverCatalog() {
        return repeat(
                cluster.broker(),
                site -> {
                    var recovery = new CatalogRecovery(site);
                    return recovery.store(recovery.plan(Optional.empty()));
                });
    }

    /// @param kafka the one that the operator's settings name
    /// @return whether the command has succeeded
    boolean recoverWal(SimBroker kafka) {
        return repeat(
                        kafka,
                        site -> {
                            var recovery = new WalRecovery(site);
                            recovery.carryOut(recovery.plan());
                            return true;
                        })
                .isPresent();
    }

    private <T> Optional<T> repeat(SimBroker kafka, Command<T> command) {
        var world = cluster.world();
        var results = new ArrayList<T>();
        for (int i = 0; i < ATTEMPTS_MAX && results.isEmpty() && world.failures().isEmpty(); i++) {
            var process = new SimProcess(world, "operator", 98_000 + runs++);
            process.spawn("recover", () -> run(process, kafka, command, results));
            if (world.random().percent(INTERRUPTED_PERCENT)) {
                world.after(world.random().between(Duration.ZERO, INTERRUPT_DELAY), process::kill);
            }
            world.run(() -> process.isDead() || !results.isEmpty(), COMMAND_TIMEOUT);
            process.kill();
        }
        return results.stream().findFirst();
    }

    private <T> void run(SimProcess process, SimBroker kafka, Command<T> command, List<T> results) {
        var world = cluster.world();
        var site =
                new RecoverySite(
                        new SimObjectStore(cluster.storage(), process),
                        new SimWal(kafka, process, COMMAND_TIMEOUT),
                        new Topics(kafka, process),
                        process.clock(),
                        world.random(),
                        _ -> {});
        try {
            results.add(command.run(site));
        } catch (TerraneException e) {
            lastFailure = e.text();
            world.trace().log(world.nowNanos(), "recover fails: " + lastFailure);
            world.after(0, process::kill);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private record Topics(SimBroker kafka, SimProcess process) implements RecoverySite.Topics {
        private static final Duration DELAY = Duration.ofMillis(2);

        @Override
        public Optional<String> id(String topic) throws InterruptedException {
            process.clock().sleep(DELAY);
            return kafka.topicId(topic);
        }

        @Override
        public List<String> configured(ClusterId cluster) {
            return List.of();
        }

        @Override
        public void create(ClusterId cluster, List<String> topics) throws InterruptedException {
            for (var topic : topics) {
                process.clock().sleep(DELAY);
                kafka.create(new WalPartition(topic, 0));
            }
        }
    }
}
