package terrane.metasrv.failover;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;

import org.junit.jupiter.api.Test;

import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.lease.LeaseTerms;
import terrane.core.lease.PhiAccrualFailureDetector;
import terrane.metasrv.heartbeat.ManualClock;

import java.time.Duration;

/// Datanodes that miss heartbeats are suspected, unless this process could not receive them.
class FailureDetectorTest {
    private static final LeaseTerms TERMS = new LeaseTerms(Duration.ofSeconds(3));
    private static final Duration TICK = Duration.ofMillis(100);

    private final ManualClock clock = new ManualClock();
    private final FailureDetector failureDetector =
            new FailureDetector(PhiAccrualFailureDetector.Parameters.DEFAULT, TERMS, clock);

    /// Ticks as often as [RegionSupervisor] does.
    ///
    /// @param heartbeats whether heartbeats of the first node arrive meanwhile
    private void pass(Duration duration, boolean heartbeats) {
        for (long ticks = 0; ticks < duration.dividedBy(TICK); ticks++) {
            clock.pass(TICK);
            failureDetector.tick();
            if (heartbeats && ticks % 5 == 0) {
                failureDetector.recordHeartbeat(FIRST);
            }
        }
    }

    @Test
    void nodeThatIsSilentForALeaseIsSuspected() {
        pass(Duration.ofMinutes(1), true);
        assertThat(failureDetector.isSuspected(FIRST)).isFalse();
        pass(Duration.ofSeconds(1), false);
        assertThat(failureDetector.isSuspected(FIRST)).isFalse();
        pass(Duration.ofSeconds(2), false);
        assertThat(failureDetector.isSuspected(FIRST)).isTrue();
        failureDetector.recordHeartbeat(FIRST);
        assertThat(failureDetector.isSuspected(FIRST)).isFalse();
    }

    @Test
    void nodeWithoutAnyHeartbeatIsSuspectedALeaseAfterTheFirstQuestion() {
        pass(Duration.ofMinutes(1), false);
        assertThat(failureDetector.isSuspected(SECOND)).isFalse();
        pass(Duration.ofSeconds(3), false);
        assertThat(failureDetector.isSuspected(SECOND)).isTrue();
    }

    @Test
    void sleepOfThisMachineDoesNotCountAsSilence() {
        pass(Duration.ofMinutes(1), true);
        clock.pass(Duration.ofHours(8));
        assertThat(failureDetector.isSuspected(FIRST)).isFalse();
        pass(Duration.ofSeconds(1), false);
        assertThat(failureDetector.isSuspected(FIRST)).isFalse();
        pass(Duration.ofSeconds(2), false);
        assertThat(failureDetector.isSuspected(FIRST)).isTrue();
    }

    @Test
    void silenceBeforeASleepStillCounts() {
        pass(Duration.ofMinutes(1), true);
        pass(Duration.ofSeconds(3), false);
        clock.pass(Duration.ofHours(8));
        assertThat(failureDetector.isSuspected(FIRST)).isTrue();
    }

    @Test
    void restartedNodeIsNotSuspected() {
        pass(Duration.ofMinutes(1), true);
        pass(Duration.ofSeconds(5), false);
        assertThat(failureDetector.isSuspected(FIRST)).isTrue();
        var again = new Node(FIRST.peer(), new Incarnation(9, 9));
        failureDetector.recordHeartbeat(again);
        assertThat(failureDetector.isSuspected(again)).isFalse();
        assertThat(failureDetector.phi()).containsOnlyKeys(FIRST.peer());
    }
}
