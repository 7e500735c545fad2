package terrane.datanode.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.scan.Predicate;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.datanode.maintenance.FlushFixture;
import terrane.datanode.region.TwoNodes;
import terrane.wire.message.RegionRequest;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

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
}
