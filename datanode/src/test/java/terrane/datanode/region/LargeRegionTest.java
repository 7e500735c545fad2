package terrane.datanode.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.datanode.maintenance.FlushFixture;
import terrane.engine.manifest.Manifest;
import terrane.wire.message.RegionRequest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A region whose files are larger together than the datanode's cache.
class LargeRegionTest {
    private static final int FILES = 8;

    /// One file has about 700 bytes.
    private static final long CACHE_BYTES = 1_000;

    @TempDir Path folder;
    private FlushFixture fixture;

    @BeforeEach
    void fill() throws Exception {
        fixture = new FlushFixture(folder, CACHE_BYTES);
        for (int key = 1; key <= FILES; key++) {
            fixture.leader.write(1, key);
            fixture.flush();
        }
        fixture.leader.write(1, FILES + 1);
        var manifest = fixture.leader.replica.data().manifest();
        long sizeBytes = manifest.files().stream().mapToLong(Manifest.DataFile::sizeBytes).sum();
        assertThat(sizeBytes).isGreaterThan(3 * CACHE_BYTES);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private long scannedRows(List<Integer> columns, long limit) throws InterruptedException {
        return fixture.scan(new ScanRequest(columns, TimeRange.ALL, List.of(), limit));
    }

    @Test
    void everyRowIsScanned() throws InterruptedException {
        assertThat(scannedRows(List.of(1, 2), ScanRequest.NO_LIMIT)).isEqualTo(FILES + 1);
        assertThat(scannedRows(List.of(), ScanRequest.NO_LIMIT)).isEqualTo(FILES + 1);
        assertThat(scannedRows(List.of(2), 3)).isEqualTo(3);
    }

    /// The frontend then scans the region.
    @Test
    void queryOfMoreThanFitsIsRefused() {
        var spec = new ScanRequest(List.of(1, 2), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
        var region = new RegionRequest.LedRegion(TwoNodes.REGION, FlushFixture.EPOCH);
        var query =
                new RegionRequest.Query(
                        fixture.leader.node.incarnation(),
                        "SELECT count(*) FROM temp.main.t",
                        List.of(new RegionRequest.Relation("t", List.of(region), spec)),
                        true,
                        Duration.ofSeconds(10));
        assertThatThrownBy(() -> fixture.requests.read(query, _ -> {}))
                .isInstanceOf(TerraneException.Rejected.class)
                .extracting(e -> ((TerraneException) e).code())
                .isEqualTo(ErrorCode.TOO_LARGE);
    }

    @Test
    void filesAreCompacted() throws InterruptedException {
        fixture.compactor.compactDue();
        assertThat(fixture.compacted).hasPositiveValue();
        assertThat(scannedRows(List.of(1), ScanRequest.NO_LIMIT)).isEqualTo(FILES + 1);
    }
}
