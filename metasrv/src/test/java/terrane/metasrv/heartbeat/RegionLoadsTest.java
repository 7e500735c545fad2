package terrane.metasrv.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.wire.message.DatanodeRequest.CpuUsage;
import terrane.wire.message.DatanodeRequest.Measurement;
import terrane.wire.message.DatanodeRequest.RegionWork;

import java.time.Duration;
import java.util.List;
import java.util.Set;

class RegionLoadsTest {
    private static final RegionId FIRST = new RegionId(1);
    private static final RegionId SECOND = new RegionId(2);

    private final RegionLoads loads = new RegionLoads();

    private void report(long peer, long process, RegionWork... regions) {
        loads.add(
                new RegionLoads.NodeMeasurement(
                        new Node(new PeerId(peer), new Incarnation(1, peer)),
                        "host",
                        new Measurement(
                                Duration.ofSeconds(10),
                                new CpuUsage(process, 4, Duration.ofSeconds(20)),
                                0,
                                List.of(regions))));
    }

    private static RegionWork work(RegionId region, long written, long scanned) {
        return new RegionWork(region, written, scanned, 0, 0, 0, 0, 0);
    }

    private double load(RegionId region) {
        return loads.region(region).orElseThrow().average().recent();
    }

    @Test
    void regionsShareTheProcessorTimeOfTheirDatanodeByTheirWork() {
        report(1, 7, work(FIRST, 300, 0), work(SECOND, 0, 10_000));
        assertThat(load(FIRST)).isCloseTo(1.5, within(1e-9));
        assertThat(load(SECOND)).isCloseTo(0.5, within(1e-9));
    }

    @Test
    void datanodesOfOneProcessShareItsProcessorTime() {
        report(1, 7, work(FIRST, 300, 0));
        report(2, 7, work(SECOND, 100, 0));
        assertThat(load(SECOND)).isCloseTo(0.5, within(1e-9));
        report(3, 8, work(new RegionId(3), 100, 0));
        assertThat(load(new RegionId(3))).isCloseTo(2, within(1e-9));
    }

    @Test
    void regionWithoutWorkHasNoLoad() {
        report(1, 7, work(FIRST, 0, 0));
        assertThat(load(FIRST)).isZero();
        loads.forget(Set.of(FIRST));
        assertThat(loads.region(FIRST)).isEmpty();
    }
}
