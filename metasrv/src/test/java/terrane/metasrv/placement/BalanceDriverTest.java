package terrane.metasrv.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.REGION;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;
import static terrane.metasrv.procedure.MetasrvFixture.THIRD;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.balance.BalancePolicy.Mode;
import terrane.core.balance.Verdict;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.migration.MigrationPlan;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

class BalanceDriverTest {
    private BalanceFixture fixture;
    private BalanceDriver driver;

    @BeforeEach
    void createFixture() throws InterruptedException {
        fixture = new BalanceFixture();
        driver = fixture.driver;
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void regionsSpreadByThemselvesIfTheModeIsOn() throws InterruptedException {
        driver.change(policy -> policy.withMode(Mode.ON));
        driver.runRound();
        await().until(() -> fixture.isSettled() && Set.copyOf(fixture.leaders()).size() == 3);
        assertThat(fixture.leaders()).containsExactlyInAnyOrder(FIRST, SECOND, THIRD);
        var causes =
                fixture.metasrv.store.read(catalog ->
                        catalog.procedures().stream()
                                .map(procedure -> ((Migrating) procedure).plan())
                                .filter(plan -> plan.cause() == MigrationPlan.Cause.BALANCED)
                                .toList());
        assertThat(causes)
                .hasSize(2)
                .allMatch(plan -> plan.limits().maxPause().orElseThrow().toMillis() == 100);
    }

    @Test
    void nothingMovesInTheOtherModes() throws InterruptedException {
        for (var mode : List.of(Mode.OFF, Mode.ADVISE)) {
            driver.change(policy -> policy.withMode(mode));
            driver.runRound();
            assertThat(fixture.isSettled()).isTrue();
            assertThat(fixture.leaders()).containsOnly(FIRST);
        }
    }

    @Test
    void planIsCarriedOutOnceAndItsRegionsRestAfterwards() throws InterruptedException {
        var plan = driver.plan();
        assertThat(plan.moves()).hasSize(2);
        assertThat(driver.run(plan.id())).hasSize(2);
        assertThatThrownBy(() -> driver.run(plan.id()))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("regions have moved since this plan");
        await().until(fixture::isSettled);
        var moved = plan.moves().getFirst();
        assertThat(driver.explain(moved.region()).get(moved.source()))
                .isInstanceOfSatisfying(
                        Verdict.Resting.class,
                        resting ->
                                assertThat(resting.left())
                                        .isBetween(Duration.ofMinutes(28), Duration.ofMinutes(30)));
    }

    @Test
    void unknownPlanAndRegionAreRefused() {
        assertThatThrownBy(() -> driver.run("x"))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("there is no such plan");
        assertThatThrownBy(() -> driver.explain(new RegionId(7)))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("no such region");
    }

    @Test
    void downAndPinnedDatanodesAreExplained() throws InterruptedException {
        fixture.metasrv.nodes.kill(THIRD);
        driver.change(policy -> policy.withPin(REGION, new TreeSet<>(Set.of(FIRST.peer()))));
        var verdicts = driver.explain(REGION);
        assertThat(verdicts.get(FIRST.peer())).isInstanceOf(Verdict.LeadsAlready.class);
        assertThat(verdicts.get(SECOND.peer())).isInstanceOf(Verdict.Pinned.class);
        assertThat(verdicts.get(THIRD.peer())).isInstanceOf(Verdict.NodeDown.class);
    }
}
