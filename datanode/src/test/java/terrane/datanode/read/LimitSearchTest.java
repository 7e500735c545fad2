package terrane.datanode.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.scan.AggregateGroups;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.datanode.maintenance.FlushFixture;
import terrane.datanode.region.TwoNodes;
import terrane.wire.message.RegionRequest;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// A query with a LIMIT fetches few of 30 files, each of which has the row of one time.
class LimitSearchTest {
    @TempDir Path folder;
    private FlushFixture fixture;

    @BeforeEach
    void fill() throws Exception {
        fixture = new FlushFixture(folder);
        for (int time = 1; time <= 30; time++) {
            fixture.leader.write(1, time);
            fixture.flush();
        }
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static ScanRequest rows(long limit, Predicate... conditions) {
        return new ScanRequest(List.of(1, 2), TimeRange.ALL, List.of(conditions), limit);
    }

    private List<String> select(ScanRequest rows, boolean isDescending) throws Exception {
        var parts = new ArrayList<String>();
        var request = new RowRequest(rows, new RowRequest.Selection.ByTime(isDescending));
        fixture.requests.read(
                new RegionRequest.SelectRows(
                        TwoNodes.REGION,
                        FlushFixture.EPOCH,
                        fixture.leader.node.incarnation(),
                        request),
                reply ->
                        parts.add(
                                HexFormat.of()
                                        .formatHex(((RegionRequest.ScanChunk) reply).arrow())));
        return parts;
    }

    private void check(ScanRequest rows, boolean isDescending, int files) throws Exception {
        assertThat(fixture.scan(rows(ScanRequest.NO_LIMIT))).isPositive();
        var warm = select(rows, isDescending);
        fixture.cache.evictUnused();
        assertThat(select(rows, isDescending)).isEqualTo(warm);
        assertThat(fixture.cache.usage().files()).isEqualTo(files);
    }

    @Test
    void onlyTheFilesAtOneEndAreFetched() throws Exception {
        check(rows(1), true, 1);
        check(rows(1), false, 1);
        check(rows(4), true, 5);
        check(rows(6), false, 21);
        check(rows(99), true, 30);
        check(rows(1, new Predicate.IsNull(2, false)), true, 30);

        fixture.cache.evictUnused();
        assertThat(fixture.scan(rows(3))).isEqualTo(3);
        assertThat(fixture.cache.usage().files()).isEqualTo(5);

        fixture.leader.write(1, 31);
        check(rows(2), true, 1);
    }

    /// The replies to a query that has to fetch so many files.
    private List<byte[]> cold(RegionRequest<?> query, int files) throws Exception {
        fixture.cache.evictUnused();
        var parts = new ArrayList<byte[]>();
        fixture.requests.read(query, reply -> parts.add(((RegionRequest.ScanChunk) reply).arrow()));
        assertThat(fixture.cache.usage().files()).isEqualTo(files);
        return parts;
    }

    /// The times of the rows of a piece whose filter passes those before 28, and names no range.
    private List<Long> piece(PieceRequest.Shape shape, long limit, int files) throws Exception {
        int timeId = 1;
        var size = RowExpr.Operation.ABS.of(new RowExpr.Stored(timeId));
        var filter = RowExpr.Operation.LESS.of(size, new RowExpr.WholeValue(28));
        var piece =
                new PieceRequest(
                        new ScanRequest(List.of(timeId), TimeRange.ALL, List.of(), limit),
                        List.of(filter),
                        shape);
        var query =
                new RegionRequest.Compute(
                        TwoNodes.REGION,
                        FlushFixture.EPOCH,
                        fixture.leader.node.incarnation(),
                        List.of(piece));
        var times = new ArrayList<Long>();
        try (var allocator = new RootAllocator();
                var reader =
                        new ArrowStreamReader(
                                new ByteArrayInputStream(cold(query, files).getFirst()),
                                allocator)) {
            while (reader.loadNextBatch()) {
                var vector = (TimeStampVector) reader.getVectorSchemaRoot().getVector(0);
                IntStream.range(0, vector.getValueCount())
                        .forEach(row -> times.add(vector.get(row)));
            }
        }
        return times;
    }

    @Test
    void piecesWithALimitFetchUntilEnoughRowsPassTheirFilter() throws Exception {
        var newest = new PieceRequest.SortKey(new RowExpr.Stored(1), true, false);
        var other =
                new PieceRequest.SortKey(
                        RowExpr.Operation.ABS.of(new RowExpr.Stored(1)), true, false);

        assertThat(piece(new PieceRequest.Shape.Top(List.of(newest), 2), ScanRequest.NO_LIMIT, 5))
                .contains(27L, 26L);
        assertThat(piece(new PieceRequest.Shape.Top(List.of(newest), 3), ScanRequest.NO_LIMIT, 21))
                .contains(27L, 26L, 25L);
        assertThat(piece(new PieceRequest.Shape.Top(List.of(other), 1), ScanRequest.NO_LIMIT, 30))
                .contains(27L);
        assertThat(piece(new PieceRequest.Shape.Filtered(), 1, 1)).containsExactly(1L);
    }

    @Test
    void newestSpansOfTimeAreFetchedWhole() throws Exception {
        var count = new AggregateRequest.Aggregate(AggregateRequest.Function.COUNT, 2);
        var request =
                new AggregateRequest(TimeRange.ALL, List.of(), 4, List.of(), List.of(count), 2);
        var query =
                new RegionRequest.Aggregate(
                        TwoNodes.REGION,
                        FlushFixture.EPOCH,
                        fixture.leader.node.incarnation(),
                        request);

        var counts = new TreeMap<Long, Long>();
        for (byte[] part : cold(query, 7)) {
            var groups = AggregateGroups.of(part);
            IntStream.range(0, groups.size())
                    .forEach(i -> counts.put(groups.buckets()[i], groups.counts()[0][i]));
        }

        assertThat(counts).isEqualTo(Map.of(6L, 4L, 7L, 3L));
    }
}
