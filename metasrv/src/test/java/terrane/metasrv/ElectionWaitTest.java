package terrane.metasrv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

import terrane.core.Address;
import terrane.core.time.SystemClock;
import terrane.core.time.Threads;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.metasrv.raft.LoneCatalogStore;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/// Shows how long a datanode waits at a metasrv that does not lead.
class ElectionWaitTest {
    private static final Duration LONG_LEASE = Duration.ofHours(1);
    private static final Member OTHER = Member.parse("member", "2:other:3001:3002:3003");

    private final SystemClock clock = new SystemClock();
    private final LoneCatalogStore store = new LoneCatalogStore(clock);

    ElectionWaitTest() {
        store.leads(false);
    }

    /// Returns when the datanode waits, and a check has not ended that.
    private static Future<Optional<Address>> waitAt(ElectionWait wait) {
        var answer = new FutureTask<>(wait::await);
        var thread = Threads.virtual("datanode", answer);
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        wait.check(false);
        assertThat(answer.isDone()).isFalse();
        return answer;
    }

    @Test
    void datanodesLearnTheWinnerOfTheElection() throws Exception {
        var wait = new ElectionWait(store, LONG_LEASE, clock);
        var first = waitAt(wait);
        var second = waitAt(wait);
        await("one check of the leader for both").until(() -> store.leaderChecks() == 1);

        store.follows(OTHER);
        wait.check(false);

        assertThat(first.get()).contains(OTHER.rpc());
        assertThat(second.get()).contains(OTHER.rpc());
    }

    @Test
    void winnerAnswersItself() throws Exception {
        var wait = new ElectionWait(store, LONG_LEASE, clock);
        var answer = waitAt(wait);

        wait.check(true);

        assertThat(answer.get()).isEmpty();
    }

    @Test
    void nobodyWaitsAtAMetasrvThatHasJustLostItsLeadership() throws Exception {
        var wait = new ElectionWait(store, LONG_LEASE, clock);
        wait.check(true);
        wait.check(false);

        assertThat(wait.await()).isEmpty();
    }

    @Test
    void waitingEndsWithoutALeader() throws Exception {
        assertThat(new ElectionWait(store, Duration.ofMillis(20), clock).await()).isEmpty();
    }
}
