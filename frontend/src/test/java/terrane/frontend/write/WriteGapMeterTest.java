package terrane.frontend.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.TableId;
import terrane.frontend.write.WriteGapMeter.Gap;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Plays writes around a change of leader, with times in milliseconds.
class WriteGapMeterTest {
    private final List<Gap> told = new ArrayList<>();
    private final WriteGapMeter meter = new WriteGapMeter(TableId.FIRST.region(0), told::add);

    private static long at(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    private void acknowledge(WriteGapMeter.Sent sent, long epoch, long millis) {
        meter.acknowledged(sent, new Epoch(epoch), true, at(millis));
    }

    @Test
    void worstWriteThatWasCaughtIsToldOnce() {
        acknowledge(meter.sent(at(0)), 1, 1);
        var first = meter.sent(at(2));
        var second = meter.sent(at(3));
        var late = meter.sent(at(4));
        acknowledge(first, 2, 8);
        acknowledge(late, 2, 9);
        var after = meter.sent(at(9));
        assertThat(told).isEmpty();
        acknowledge(second, 2, 12);
        acknowledge(after, 2, 40);
        assertThat(told)
                .containsExactly(
                        new Gap(TableId.FIRST.region(0), new Epoch(2), Duration.ofMillis(9), 3));
    }

    @Test
    void writeUnderTheOldEpochThatWasNotHeldIsNoPartOfTheGap() {
        acknowledge(meter.sent(at(0)), 1, 1);
        var slow = meter.sent(at(1));
        var caught = meter.sent(at(2));
        acknowledge(caught, 2, 5);
        acknowledge(slow, 1, 90);
        assertThat(told).extracting(Gap::longest).containsExactly(Duration.ofMillis(3));
        assertThat(told).extracting(Gap::writes).containsExactly(1L);
    }

    @Test
    void firstEpochThatIsSeenIsNoChange() {
        acknowledge(meter.sent(at(0)), 5, 1);
        assertThat(told).isEmpty();
    }

    @Test
    void regionThatNobodyWroteToHasNoGap() {
        acknowledge(meter.sent(at(0)), 1, 1);
        acknowledge(meter.sent(at(60_000)), 2, 60_005);
        assertThat(told).isEmpty();
    }

    @Test
    void rareWriteThatWasRedirectedHasWaited() {
        acknowledge(meter.sent(at(0)), 1, 1);
        meter.acknowledged(meter.sent(at(60_000)), new Epoch(2), false, at(60_030));
        assertThat(told).extracting(Gap::longest).containsExactly(Duration.ofMillis(30));
    }

    @Test
    void writeThatFailsIsNotWaitedFor() {
        acknowledge(meter.sent(at(0)), 1, 1);
        var caught = meter.sent(at(1));
        var failing = meter.sent(at(2));
        acknowledge(caught, 2, 5);
        meter.failed(failing);
        assertThat(told).extracting(Gap::writes).containsExactly(1L);
    }

    @Test
    void slowWriterIsToldBeforeItsNextWrite() {
        acknowledge(meter.sent(at(0)), 1, 4);
        assertThat(meter.interim(new Epoch(1), at(100))).isEmpty();
        assertThat(meter.interim(new Epoch(2), at(9_000)).map(Gap::longest))
                .contains(Duration.ZERO);
        assertThat(meter.interim(new Epoch(2), at(9_100))).isEmpty();
        acknowledge(meter.sent(at(10_000)), 2, 10_007);
        assertThat(told).extracting(Gap::longest).containsExactly(Duration.ofMillis(7));
    }

    @Test
    void writeLongAfterTheChangeLeavesItsGapAlone() {
        acknowledge(meter.sent(at(0)), 1, 4);
        assertThat(meter.interim(new Epoch(2), at(1_000))).isPresent();
        acknowledge(meter.sent(at(15_000)), 2, 15_900);
        assertThat(told).isEmpty();
        assertThat(meter.interim(new Epoch(3), at(90_000))).isEmpty();
    }

    @Test
    void writeThatStillWaitsIsToldMeanwhile() {
        acknowledge(meter.sent(at(0)), 1, 4);
        var waiting = meter.sent(at(60_000));
        assertThat(meter.interim(new Epoch(2), at(71_000)).map(Gap::longest))
                .contains(Duration.ofSeconds(11));
        meter.acknowledged(waiting, new Epoch(2), false, at(71_600));
        assertThat(told).extracting(Gap::longest).containsExactly(Duration.ofMillis(11_600));
    }

    @Test
    void writeThatTheOldLeaderHeldDuringTheHandoverCounts() {
        acknowledge(meter.sent(at(0)), 1, 4);
        var held = meter.sent(at(1_000));
        meter.held(held, at(12_600));
        acknowledge(held, 1, 12_600);
        acknowledge(meter.sent(at(14_000)), 2, 14_005);
        acknowledge(meter.sent(at(15_000)), 3, 15_006);
        assertThat(told)
                .extracting(Gap::longest)
                .containsExactly(Duration.ofMillis(11_600), Duration.ofMillis(6));
    }

    @Test
    void writeThatTimedOutCountsOnlyIfAChangeEndedTheOutage() {
        acknowledge(meter.sent(at(0)), 1, 4);
        timeOut(1_000, 41_000);
        acknowledge(meter.sent(at(41_000)), 1, 41_004);
        timeOut(42_000, 72_000);
        meter.acknowledged(meter.sent(at(72_000)), new Epoch(2), false, at(73_000));
        assertThat(told).extracting(Gap::longest).containsExactly(Duration.ofSeconds(30));
    }

    private void timeOut(long sentMillis, long millis) {
        var sent = meter.sent(at(sentMillis));
        meter.held(sent, at(millis));
        meter.failed(sent);
    }

    @Test
    void firstWriteOfAFrontendCountsIfItWaitedForTheLeader() {
        meter.acknowledged(meter.sent(at(0)), new Epoch(4), false, at(6_000));
        assertThat(told).extracting(Gap::longest).containsExactly(Duration.ofSeconds(6));
    }

    @Test
    void changesFollowEachOther() {
        acknowledge(meter.sent(at(0)), 1, 1);
        var stuck = meter.sent(at(1));
        acknowledge(meter.sent(at(2)), 2, 5);
        acknowledge(meter.sent(at(6)), 3, 9);
        acknowledge(stuck, 3, 20);
        assertThat(told).extracting(Gap::epoch).containsExactly(new Epoch(2), new Epoch(3));
        assertThat(told)
                .extracting(Gap::longest)
                .containsExactly(Duration.ofMillis(3), Duration.ofMillis(19));
    }
}
