package terrane.metasrv.wal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.ClusterId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.wal.WalErrors;
import terrane.metasrv.procedure.MetasrvFixture;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;

/// What a leader does with the topics that its catalog names, while they are lost and after that.
class WalSetupTest {
    private static final WalPartition KNOWN = new WalPartition("wal", 0);
    private static final WalOffset FLUSHED = new WalOffset(700);

    private enum Reply {
        LOST,
        CANNOT_TELL,
        OWN
    }

    private static final class ScriptedTopics implements WalTopics {
        private final Queue<Reply> replies;
        private final List<Map<WalPartition, WalOffset>> checked = new ArrayList<>();
        private final List<Map<WalPartition, WalOffset>> pruned = new ArrayList<>();

        ScriptedTopics(Reply... replies) {
            this.replies = new ArrayDeque<>(List.of(replies));
        }

        @Override
        public List<WalPartition> prepare(ClusterId cluster) {
            throw new AssertionError("the topics are created again");
        }

        @Override
        public Optional<String> topicId(String topic) {
            return Optional.empty();
        }

        @Override
        public void check(ClusterId cluster, SortedMap<WalPartition, WalOffset> flushed) {
            checked.add(flushed);
            isOwn(cluster, KNOWN);
        }

        @Override
        public boolean isOwn(ClusterId cluster, WalPartition partition) {
            var reply = replies.remove();
            if (reply == Reply.LOST) {
                throw WalErrors.lost(partition.topic(), "it does not exist");
            }
            return reply == Reply.OWN;
        }

        @Override
        public void prune(SortedMap<WalPartition, WalOffset> floors) {
            pruned.add(floors);
        }

        @Override
        public void close() {}
    }

    private static MetasrvFixture flushedCluster() throws InterruptedException {
        var fixture = MetasrvFixture.create();
        fixture.store.commit(
                new Change.CommitFlushed(
                        List.of(new Change.FlushedTo(MetasrvFixture.REGION, FLUSHED))));
        return fixture;
    }

    @Test
    void lostTopicsAreCheckedUntilTheyAreBackAndNeverCreated() throws Exception {
        var fixture = flushedCluster();
        var topics = new ScriptedTopics(Reply.LOST, Reply.OWN);
        new WalSetup(fixture.store, topics, fixture.clock).run();
        assertThat(topics.checked).hasSize(2).containsOnly(Map.of(KNOWN, FLUSHED));
        assertThat(fixture.store.read(Catalog::walPartitions)).containsExactly(KNOWN);
    }

    @Test
    void topicIsPrunedOnlyOnceItIsKnownToBeTheClustersOwn() throws Exception {
        var fixture = flushedCluster();
        var topics = new ScriptedTopics(Reply.LOST, Reply.CANNOT_TELL, Reply.OWN);
        var pruner = new WalPruner(fixture.store, topics, fixture.clock);
        pruner.prune();
        pruner.prune();
        assertThat(topics.pruned).isEmpty();
        pruner.prune();
        assertThat(topics.pruned).containsExactly(Map.of(KNOWN, FLUSHED));
    }
}
