package terrane.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import terrane.core.PeerId;
import terrane.core.balance.BalancePolicy;
import terrane.core.partition.PartitionRule;
import terrane.core.table.MergeMode;
import terrane.sim.history.History;
import terrane.sim.history.HistoryChecker;
import terrane.sim.world.RunFolder;
import terrane.sim.world.World;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;

/// A table of one region keeps most of a datanode busy, and later has almost nothing to do. The
/// limits are the defaults, but for `merge_after`.
class ResizingTest {
    private static final String TABLE = "growing";
    private static final Duration TIMEOUT = Duration.ofMinutes(45);
    private static final int HOSTS = 64;

    private final World world = new World(1);
    private final History history = new History();
    private Duration pause = Duration.ofMillis(250);
    private boolean isStopping;
    private boolean hasRead;

    @BeforeAll
    static void quiet() {
        Logger.getLogger("").setLevel(Level.OFF);
    }

    @Test
    void aBusyTableSpreadsOverAllDatanodesAndShrinksWhenItIsQuiet() {
        try (var folder = new RunFolder();
                var cluster = new SimCluster(world, SimCluster.Shape.BUSY, folder.path())) {
            var clients = new FrontendClient(cluster);
            clients.process().spawn("client", () -> write(cluster, clients));
            await(cluster, leaders -> leaders.size() == 1);
            turnOn(cluster);
            await(
                    cluster,
                    leaders -> Set.copyOf(leaders).size() == SimCluster.Shape.BUSY.datanodes());
            pause = Duration.ofMinutes(1);
            await(cluster, leaders -> leaders.size() == 1);
            isStopping = true;
            assertThat(world.run(() -> hasRead, TIMEOUT)).isTrue();
            var result = HistoryChecker.check(history, Map.of(TABLE, MergeMode.APPEND));
            assertThat(result.violations()).isEmpty();
            assertThat(result.acknowledgedRows()).isGreaterThan(1_000);
            assertThat(world.failures()).isEmpty();
        }
    }

    private void await(SimCluster cluster, Predicate<List<PeerId>> condition) {
        long deadline = world.nowNanos() + TIMEOUT.toNanos();
        while (!condition.test(leaders(cluster)) || cluster.findUnsettled().isPresent()) {
            assertThat(world.failures()).isEmpty();
            assertThat(world.nowNanos()).as("leaders: %s", leaders(cluster)).isLessThan(deadline);
            world.run(Duration.ofSeconds(1));
        }
    }

    private static List<PeerId> leaders(SimCluster cluster) {
        return cluster.catalog(catalog ->
                        catalog.regions().stream()
                                .map(region -> region.leadership().leaseHolder().peer())
                                .toList())
                .orElse(List.of());
    }

    private static void turnOn(SimCluster cluster) {
        var host = cluster.metasrvLeader().orElseThrow();
        var driver = host.leading().orElseThrow().balanceDriver();
        Objects.requireNonNull(host.process())
                .spawn(
                        "mode",
                        () -> {
                            try {
                                driver.change(policy -> policy.withMode(BalancePolicy.Mode.ON));
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
    }

    private void write(SimCluster cluster, FrontendClient clients) {
        try {
            var client = new SimClient(0, cluster, clients, history);
            var usual = TestTables.busy(TABLE);
            var options = new TreeMap<>(Map.of("merge_after", "1m"));
            client.retryUntilDone(parts ->
                    parts.changer()
                            .create(
                                    new FrontendRequest.CreateTable(
                                            usual.name(),
                                            usual.schema(),
                                            PartitionRule.SINGLE,
                                            options,
                                            true)));
            for (long serial = 0; !isStopping; serial++) {
                client.write(TABLE, List.of(TestTables.row(TABLE, "h" + serial % HOSTS, serial)));
                client.pause(pause);
            }
            hasRead = client.read(TABLE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
