package terrane.metasrv.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.catalog.Change;
import terrane.metasrv.raft.LoneCatalogStore;

import java.time.Duration;

/// One thread calls, so that no two calls share a round. The clock moves only when the thread
/// waits.
class QuorumRoundsTest {
    private final ManualClock clock = new ManualClock();
    private final LoneCatalogStore store = new LoneCatalogStore(clock);
    private final QuorumRounds rounds = new QuorumRounds(store, clock);

    /// @return how long the calls waited
    private Duration call(int calls, Duration pause) throws InterruptedException {
        long waited = 0;
        for (int i = 0; i < calls; i++) {
            long before = clock.nanos();
            rounds.awaitRound(false);
            waited += clock.nanos() - before;
            clock.pass(pause);
        }
        return Duration.ofNanos(waited);
    }

    @Test
    void fewCallsWaitForNothingButTheirRound() throws InterruptedException {
        assertThat(call(50, Duration.ofMillis(20))).isZero();
        assertThat(store.changes()).filteredOn(Change.Noop.class::isInstance).hasSize(50);
    }

    /// Makes as many calls as a large cluster does in a moment.
    private void becomeBusy() throws InterruptedException {
        assertThat(call(499, Duration.ZERO)).isZero();
    }

    @Test
    void roundsHaveAnIntervalWhileManyCall() throws InterruptedException {
        becomeBusy();

        assertThat(call(2, Duration.ZERO)).isEqualTo(Duration.ofMillis(400));

        call(20, Duration.ofMillis(20));
        assertThat(call(50, Duration.ofMillis(20))).as("after the calls became few").isZero();
    }

    @Test
    void urgentCallWaitsLessWhileManyCall() throws InterruptedException {
        becomeBusy();
        long before = clock.nanos();

        rounds.awaitRound(true);

        assertThat(Duration.ofNanos(clock.nanos() - before)).isEqualTo(Duration.ofMillis(30));
        assertThat(call(1, Duration.ZERO)).as("the next call").isEqualTo(Duration.ofMillis(200));
    }
}
