package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.datanode.DatanodeConfig.FlushLimits;
import terrane.datanode.replica.RegionReplica;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// Shows when a region is due for a flush because of its age or its distance in the log.
class FlushDeadlinesTest {
    private static final FlushLimits LIMITS = new FlushLimits(Duration.ofSeconds(800), 1_000);

    @TempDir private Path folder;
    private FlushFixture node;
    private RegionReplica replica;

    @BeforeEach
    void open() throws Exception {
        node = new FlushFixture(folder);
        replica = node.leader.replica;
    }

    @AfterEach
    void close() {
        node.close();
    }

    /// Looks once a second, as the flusher does.
    ///
    /// @return the second at which the region is due; -1 if it is not within an hour
    private static long dueAt(FlushDeadlines deadlines, RegionReplica region, long fromSecond) {
        for (long second = fromSecond; second < fromSecond + 3_600; second++) {
            long nanos = Duration.ofSeconds(second).toNanos();
            if (!deadlines.findDue(List.of(region), Map.of(), nanos).isEmpty()) {
                return second;
            }
        }
        return -1;
    }

    @Test
    void theAgeCountsFromTheFirstUnflushedRow() throws Exception {
        var deadlines = new FlushDeadlines(LIMITS, 0);
        assertThat(dueAt(deadlines, replica, 0)).isEqualTo(-1);
        node.leader.write(1, 1);
        long first = dueAt(deadlines, replica, 3_600);
        assertThat(first - 3_600).isBetween(399L, 600L);
        node.flush();
        node.leader.write(1, 2);
        assertThat(dueAt(deadlines, replica, first + 1) - first).isBetween(400L, 601L);
    }

    @Test
    void aRegionStaysDueWhileItsFlushFails() throws Exception {
        var deadlines = new FlushDeadlines(LIMITS, 0);
        node.leader.write(1, 1);
        long due = dueAt(deadlines, replica, 0);
        node.flushWithLostReply(2);
        assertThat(dueAt(deadlines, replica, due + 1)).isEqualTo(due + 1);
    }

    @Test
    void theWaitsOfAllLeadersTogetherStayBelowTheAge() throws Exception {
        node.leader.write(1, 1);
        long waited = dueAt(new FlushDeadlines(LIMITS, 0), replica, 0);
        for (int epoch = 2; epoch < 20; epoch++) {
            replica.close();
            replica = node.nodes.claims(epoch, epoch).replica;
            long due = dueAt(new FlushDeadlines(LIMITS, 0), replica, 0);
            assertThat(due).isNotNegative();
            waited += due;
        }
        assertThat(waited).isLessThan(LIMITS.age().toSeconds());

        node.flusher.flushIfDue(replica, new Epoch(19)); // as before a handover
        assertThat(replica.data().manifest().files()).hasSize(1);
        replica.close();
    }

    @Test
    void recordsOfOtherRegionsMakeARegionDue() throws Exception {
        var deadlines = new FlushDeadlines(LIMITS, 0);
        var wal = replica.identity().wal();
        var far = Map.of(wal, new WalOffset(1_000));
        assertThat(deadlines.findDue(List.of(replica), far, 0)).isEmpty();
        node.leader.write(1, 1);
        assertThat(deadlines.findDue(List.of(replica), Map.of(wal, new WalOffset(499)), 0))
                .isEmpty();
        assertThat(deadlines.findDue(List.of(replica), far, 0)).containsExactly(replica);
    }

    @Test
    void tablesAndTheRegionsOfOneTableAreSpreadEvenly() {
        for (int shift : new int[] {0, 32}) {
            var byTenth =
                    LongStream.range(0, 1_000)
                            .mapToObj(i -> new RegionId((1_024L << 32) + (i << shift)))
                            .collect(
                                    Collectors.groupingBy(
                                            id -> (int) (FlushDeadlines.fraction(id) * 10),
                                            Collectors.counting()));
            assertThat(byTenth.values()).hasSize(10).allMatch(count -> count > 80 && count < 120);
        }
    }

    @Test
    void limitsOutOfRangeAreRefusedWithTheNameOfTheirSetting() {
        assertThatThrownBy(() -> new FlushLimits(Duration.ZERO, 1))
                .hasMessageContaining("datanode.region.flush.age");
        assertThatThrownBy(() -> new FlushLimits(Duration.ofMinutes(1), 0))
                .hasMessageContaining("datanode.region.flush.records");
    }
}
