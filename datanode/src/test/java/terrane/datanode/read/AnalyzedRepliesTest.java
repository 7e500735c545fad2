package terrane.datanode.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Incarnation;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Aggregate;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.datanode.maintenance.FlushFixture;
import terrane.datanode.region.TwoNodes;
import terrane.wire.Reply;
import terrane.wire.message.RegionRequest;
import terrane.wire.message.RegionRequest.ReadRequest;
import terrane.wire.message.RegionRequest.ReadStatistics;
import terrane.wire.message.RegionRequest.RegionStatistics;
import terrane.wire.message.RegionRequest.ScanChunk;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A datanode reports what it has read for a query, whichever way it reads.
class AnalyzedRepliesTest {
    private static final TimeRange TIMES = new TimeRange(2, 4);
    private static final ScanRequest ROWS =
            new ScanRequest(List.of(1, 2), TIMES, List.of(), ScanRequest.NO_LIMIT);

    @TempDir Path folder;
    private FlushFixture fixture;
    private Incarnation leader;

    @BeforeEach
    void fill() throws Exception {
        fixture = new FlushFixture(folder);
        leader = fixture.leader.node.incarnation();
        fixture.leader.write(1, 1);
        fixture.flush();
        fixture.leader.write(1, 2);
        fixture.leader.write(1, 3);
        fixture.flush();
        fixture.leader.write(1, 4);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private ReadStatistics analyze(ReadRequest request) throws InterruptedException {
        var replies = new ArrayList<Reply>();
        fixture.requests.read(new RegionRequest.Analyze(request), replies::add);
        var statistics = (ReadStatistics) replies.removeLast();
        assertThat(replies).isNotEmpty().allMatch(ScanChunk.class::isInstance);
        assertThat(statistics.opening()).isPositive();
        assertThat(statistics.reading()).isPositive();
        return statistics;
    }

    @Test
    void oldFileIsSkipped() throws Exception {
        var count =
                new AggregateRequest(
                        TIMES, List.of(), 0, List.of(), List.of(new Aggregate(Function.SUM, 2)), 0);
        var region = new RegionRequest.LedRegion(TwoNodes.REGION, FlushFixture.EPOCH);
        var relation = new RegionRequest.Relation("t", List.of(region), ROWS);
        for (var request :
                List.of(
                        new RegionRequest.Aggregate(
                                TwoNodes.REGION, FlushFixture.EPOCH, leader, count),
                        new RegionRequest.SelectRows(
                                TwoNodes.REGION,
                                FlushFixture.EPOCH,
                                leader,
                                new RowRequest(ROWS, new Selection.All())),
                        new RegionRequest.SelectRows(
                                TwoNodes.REGION,
                                FlushFixture.EPOCH,
                                leader,
                                new RowRequest(ROWS, new Selection.ByTime(true))),
                        new RegionRequest.Query(
                                leader,
                                "SELECT max(v) FROM temp.main.t",
                                List.of(relation),
                                true,
                                Duration.ofSeconds(10)),
                        new RegionRequest.Scan(
                                TwoNodes.REGION, FlushFixture.EPOCH, leader, ROWS))) {
            assertThat(analyze(request).regions())
                    .as(request.toString())
                    .containsExactly(new RegionStatistics(TwoNodes.REGION, 1, 1, 3, 1));
        }
    }

    /// The first and last time and the number of rows are known without reading any.
    @Test
    void countNeedsNoRows() throws Exception {
        var count =
                new AggregateRequest(
                        TimeRange.ALL,
                        List.of(),
                        0,
                        List.of(),
                        List.of(new Aggregate(Function.COUNT, 1)),
                        0);
        var request =
                new RegionRequest.Aggregate(TwoNodes.REGION, FlushFixture.EPOCH, leader, count);
        assertThat(analyze(request).regions())
                .containsExactly(new RegionStatistics(TwoNodes.REGION, 2, 0, 0, 4));
    }
}
