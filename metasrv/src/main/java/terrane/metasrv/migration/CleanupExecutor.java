package terrane.metasrv.migration;

import terrane.core.Node;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.Leadership.Led;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.Instruction;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Cleans up after a migration: thaws the manifest, closes the replicas that do not lead, and
/// unpins the log. It removes the pin last, so a pin means that there may be something left to
/// clean up.
public final class CleanupExecutor {
    private static final System.Logger LOG = System.getLogger(CleanupExecutor.class.getName());
    private static final Duration INSTRUCTION_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final NodeHealth nodeHealth;
    private final Clock clock;

    public CleanupExecutor(
            CatalogStore store, Mailbox mailbox, NodeHealth nodeHealth, Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.nodeHealth = nodeHealth;
        this.clock = clock;
    }

    /// @param others the nodes that took part and do not lead; they close their replicas
    private record Participants(Led leader, List<Node> others) {}

    /// Blocks until it is done, or the nodes that have to do something are lost.
    void cleanUp(Migrating migration) throws InterruptedException {
        if (!store.read(catalog -> catalog.pinned(migration.id()))) {
            return;
        }
        var participants = store.read(catalog -> participants(catalog, migration));
        // If the region has no leader, another procedure runs for it. The manifest is thawed when
        // that procedure makes a datanode the leader.
        if (participants.isPresent()) {
            var led = participants.get().leader();
            var region = migration.plan().region();
            send(led.leader(), new Instruction.Thaw(migration.id(), region, led.epoch()));
            for (var node : participants.get().others()) {
                send(node, new Instruction.Close(migration.id(), region, led.epoch()));
            }
        }
        store.commit(new Change.Unpin(migration.id()));
    }

    private static Optional<Participants> participants(Catalog catalog, Migrating migration) {
        var region = catalog.region(migration.plan().region());
        if (region.isEmpty() || !(region.get().leadership() instanceof Led led)) {
            return Optional.empty();
        }
        var others =
                Stream.concat(
                                migration.plan().source().stream(),
                                Stream.of(migration.plan().target()))
                        .flatMap(peer -> catalog.node(peer).stream())
                        .map(record -> record.node())
                        .filter(node -> !node.equals(led.leader()))
                        .toList();
        return Optional.of(new Participants(led, others));
    }

    /// Sends the instruction until the node has carried it out or refused it, or is lost.
    private void send(Node node, Instruction<?> instruction) throws InterruptedException {
        while (nodeHealth.lossReason(node).isEmpty()) {
            try {
                mailbox.send(node, instruction, INSTRUCTION_TIMEOUT);
                return;
            } catch (TerraneException.Unavailable | TerraneException.Uncertain e) {
                clock.sleep(RETRY_DELAY);
            } catch (TerraneException e) {
                LOG.log(
                        Level.INFO,
                        "nothing to clean up node={0} instruction={1} {2}",
                        node,
                        instruction,
                        e.text());
                return;
            }
        }
    }
}
