package terrane.metasrv.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.metasrv.heartbeat.HeartbeatFixture.ALICE;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/// The clock moves only when the thread waits.
class HeartbeatQueueTest {
    private final ManualClock clock = new ManualClock();
    private final HeartbeatQueue queue = new HeartbeatQueue(clock);

    private void offer(boolean asksForOtherLeases) {
        long version = asksForOtherLeases ? 2 : 1;
        var heartbeat = HeartbeatFixture.heartbeat(ALICE, 1, 1, version, List.of(), List.of());
        assertThat(queue.offer(heartbeat, _ -> {})).isTrue();
    }

    /// @return how long the heartbeats waited, each alone in the queue
    private Duration renew(int heartbeats, Duration pause) throws InterruptedException {
        long waited = 0;
        for (int i = 0; i < heartbeats; i++) {
            long before = clock.nanos();
            offer(false);
            assertThat(queue.take()).hasSize(1);
            waited += clock.nanos() - before;
            clock.pass(pause);
        }
        return Duration.ofNanos(waited);
    }

    @Test
    void fewHeartbeatsDoNotWait() throws InterruptedException {
        assertThat(renew(50, Duration.ofMillis(20))).isZero();
    }

    /// Sends as many heartbeats as a large cluster does in a moment.
    private void becomeBusy() throws InterruptedException {
        assertThat(renew(499, Duration.ZERO)).isZero();
    }

    @Test
    void roundsHaveAnIntervalWhileManyCome() throws InterruptedException {
        becomeBusy();
        assertThat(renew(2, Duration.ZERO)).isEqualTo(Duration.ofMillis(400));

        renew(20, Duration.ofMillis(20));
        assertThat(renew(50, Duration.ofMillis(20))).as("after they became few").isZero();
    }

    @Test
    void urgentHeartbeatWaitsLessAndTakesTheOthersWithIt() throws InterruptedException {
        becomeBusy();
        long before = clock.nanos();
        offer(false);
        offer(true);
        offer(false);

        assertThat(queue.take()).hasSize(3);
        assertThat(Duration.ofNanos(clock.nanos() - before)).isEqualTo(Duration.ofMillis(30));
        assertThat(renew(1, Duration.ZERO)).as("the next one").isEqualTo(Duration.ofMillis(200));
    }
}
