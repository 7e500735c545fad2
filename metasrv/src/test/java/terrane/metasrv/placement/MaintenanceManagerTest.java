package terrane.metasrv.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;

import org.junit.jupiter.api.Test;

import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.catalog.Change;
import terrane.core.catalog.Maintenance;
import terrane.metasrv.heartbeat.ManualClock;
import terrane.metasrv.placement.MaintenanceManager.Order;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.raft.LoneCatalogStore;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

class MaintenanceManagerTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ManualClock clock = new ManualClock();
    private final LoneCatalogStore store = new LoneCatalogStore(clock);
    private MaintenanceManager manager = new MaintenanceManager(store, clock, () -> 7);

    private static Order order(String id, String owner, Duration time) {
        return new Order(Optional.of(id), owner, "new kernel", time, true);
    }

    private List<Duration> left() {
        return manager.modes().stream().map(Maintenance::left).toList();
    }

    @Test
    void modeEndsByItself() throws InterruptedException {
        manager.begin(order("a", "ann", HOUR));
        assertThat(left()).containsExactly(HOUR);
        clock.pass(Duration.ofMinutes(59));
        assertThat(left()).containsExactly(Duration.ofMinutes(1));
        clock.pass(Duration.ofMinutes(1));
        assertThat(left()).isEmpty();
        manager.saveTimeLeft(false);
        var saved = store.read(catalog -> List.copyOf(catalog.maintenance()));
        assertThat(saved).isEmpty();
    }

    /// What a leader has not saved is lost with it.
    @Test
    void changeOfTheLeaderCanOnlyMakeItLonger() throws InterruptedException {
        manager.begin(order("a", "ann", HOUR));
        left();
        clock.pass(Duration.ofMinutes(20));
        manager.saveTimeLeft(true);
        clock.pass(Duration.ofSeconds(50));
        manager = new MaintenanceManager(store, clock, () -> 7);
        assertThat(left()).containsExactly(Duration.ofMinutes(40));
    }

    @Test
    void modesOverlapAndAreRenewed() throws InterruptedException {
        manager.begin(order("a", "ann", HOUR));
        manager.begin(order("b", "bob", HOUR.multipliedBy(2)));
        left();
        clock.pass(Duration.ofMinutes(30));
        manager.begin(order("a", "ann", HOUR));
        assertThat(left()).containsExactly(HOUR, Duration.ofMinutes(90));
        assertThat(manager.end("a")).isTrue();
        assertThat(manager.end("a")).isFalse();
        assertThat(left()).containsExactly(Duration.ofMinutes(90));
    }

    @Test
    void ownerAndAnEndAreRequired() {
        assertThatThrownBy(() -> manager.begin(order("a", " ", HOUR)))
                .hasMessageContaining("owner is missing");
        assertThatThrownBy(() -> manager.begin(order("a", "ann", Duration.ofDays(2))))
                .hasMessageContaining("at most 1d");
    }

    @Test
    void regionsWaitForTheirDatanodeWhileFailoversAreStopped() throws InterruptedException {
        var fixture = MetasrvFixture.create();
        try (var procedures = fixture.procedures()) {
            var maintenance = new MaintenanceManager(fixture.store, fixture.clock, () -> 7);
            maintenance.begin(new Order(Optional.empty(), "ann", "", HOUR, false));
            var next = new Node(FIRST.peer(), new Incarnation(1, 2));
            fixture.nodes.kill(FIRST);
            fixture.register(next, Optional.of(FIRST)); // its storage is not proven yet
            procedures.start();
            procedures.checkLeaders();
            assertThat(fixture.led().leader()).isEqualTo(FIRST);

            fixture.store.commit(new Change.StorageProven(next));
            await().until(() -> fixture.isSettled(led -> led.leader().equals(next)));
        }
    }
}
