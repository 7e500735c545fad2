package terrane.metasrv.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static terrane.metasrv.procedure.MetasrvFixture.FIRST;
import static terrane.metasrv.procedure.MetasrvFixture.SECOND;
import static terrane.metasrv.procedure.MetasrvFixture.THIRD;

import static java.util.function.Predicate.not;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.catalog.Change;
import terrane.core.catalog.Leadership.Led;
import terrane.core.migration.MigrationPlan.Limits;
import terrane.core.partition.PartitionRule;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.procedure.FakeDatanodes;
import terrane.metasrv.procedure.MetasrvFixture;
import terrane.metasrv.procedure.ProcedureManager;
import terrane.wire.message.Instruction;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Tests which datanode follows a region, and which takes it over.
class FollowerAllocatorTest {
    private MetasrvFixture fixture;
    private ProcedureManager procedures;
    private FollowerAllocator followerAllocator;

    @BeforeEach
    void createFixture() throws InterruptedException {
        fixture = MetasrvFixture.create();
        fixture.createTable("mem", PartitionRule.SINGLE, new TreeMap<>(Map.of("followers", "1")));
        procedures = fixture.procedures();
        followerAllocator = procedures.followers();
    }

    @AfterEach
    void close() {
        procedures.close();
    }

    private static RegionId followed() {
        return new TableId(MetasrvFixture.REGION.table().value() + 1).region(0);
    }

    /// Empty while a failover or a migration changes the leader.
    private Optional<Node> leader() {
        var region = fixture.store.read(catalog -> catalog.region(followed())).orElseThrow();
        return region.leadership() instanceof Led led
                ? Optional.of(led.leader())
                : Optional.empty();
    }

    private Node follower() throws InterruptedException {
        followerAllocator.checkOnce();
        return followerAllocator.findFollower(followed(), Optional.empty()).orElseThrow();
    }

    @Test
    void regionIsFollowedByOneNodeThatDoesNotLeadIt() throws InterruptedException {
        assertThat(follower()).isIn(SECOND, THIRD);
        assertThat(followerAllocator.all()).hasSize(1);
        assertThat(followerAllocator.all().getFirst().region()).isEqualTo(followed());
        assertThat(followerAllocator.all().getFirst().caughtUp()).isTrue();
        assertThat(followerAllocator.addresses()).containsOnlyKeys(followed());
    }

    @Test
    void tableWithoutTheOptionIsNotFollowed() throws InterruptedException {
        follower();
        assertThat(followerAllocator.findFollower(MetasrvFixture.REGION, Optional.empty()))
                .isEmpty();
    }

    @Test
    void anyLeaderOfTheMetasrvChoosesTheSameFollower() throws InterruptedException {
        var first = follower();
        try (var others = fixture.procedures()) {
            others.followers().checkOnce();
            assertThat(others.followers().findFollower(followed(), Optional.empty()))
                    .contains(first);
        }
    }

    @Test
    void followerTakesOverWhenTheLeaderDies() throws InterruptedException {
        var follower = follower();
        procedures.start();
        fixture.nodes.kill(FIRST);
        await().until(() -> leader().filter(not(FIRST::equals)).isPresent() && fixture.isSettled());
        assertThat(leader()).contains(follower);
        await().until(() -> !follower().equals(follower));
    }

    @Test
    void followerThatDiesIsReplaced() throws InterruptedException {
        var follower = follower();
        fixture.nodes.kill(follower);
        assertThat(followerAllocator.findFollower(followed(), Optional.empty()))
                .as("a dead follower")
                .isEmpty();
        procedures.start();
        await().until(() ->
                followerAllocator.findFollower(followed(), Optional.empty()).isPresent());
        assertThat(follower()).isNotEqualTo(follower).isNotEqualTo(FIRST);
    }

    @Test
    void regionThatMovesOntoItsFollowerIsFollowedByAnother() throws InterruptedException {
        var follower = follower();
        var move =
                new RegionMigrationManager.Move(
                        followed(),
                        FIRST.peer(),
                        follower.peer(),
                        Limits.DEFAULT,
                        Optional.empty());
        var id = fixture.migrationManager(procedures).submit(move).orElseThrow();
        assertThat(follower()).as("during the migration").isEqualTo(follower);
        procedures.migrations().run(id);
        assertThat(leader()).contains(follower);
        assertThat(follower()).isNotEqualTo(follower);
    }

    @Test
    void droppedTableIsForgotten() throws InterruptedException {
        follower();
        fixture.store.commit(new Change.DropTable(fixture.id(), followed().table(), Instant.EPOCH));
        followerAllocator.checkOnce();
        assertThat(followerAllocator.all()).isEmpty();
        assertThat(followerAllocator.findFollower(followed(), Optional.empty())).isEmpty();
    }

    @Test
    void nodeLearnsWhichOffsetsAreFlushed() throws InterruptedException {
        follower();
        var follow =
                fixture.nodes.sent().stream()
                        .map(FakeDatanodes.Sent::instruction)
                        .filter(Instruction.Follow.class::isInstance)
                        .map(Instruction.Follow.class::cast)
                        .findFirst()
                        .orElseThrow();
        var region = fixture.store.read(catalog -> catalog.region(followed())).orElseThrow();
        assertThat(follow.regions())
                .containsExactly(
                        new Instruction.FollowedRegion(followed(), region.wal(), region.flushed()));
    }
}
