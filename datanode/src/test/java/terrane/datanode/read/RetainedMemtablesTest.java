package terrane.datanode.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.datanode.maintenance.FlushFixture;
import terrane.datanode.region.TwoNodes;
import terrane.wire.Reply;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.ReplySink;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

class RetainedMemtablesTest {
    private final List<String> aborted = new ArrayList<>();

    @TempDir Path folder;
    private FlushFixture fixture;
    private long key;

    /// Of a memtable with one row.
    private long bytes;

    @BeforeEach
    void write() throws Exception {
        fixture = new FlushFixture(folder);
        fixture.leader.write(1, ++key);
        bytes = fixture.leader.replica.data().memoryBytes();
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void flushAndWrite() throws InterruptedException {
        fixture.flush();
        fixture.leader.write(1, ++key);
    }

    private RetainedMemtables.Read begin(RetainedMemtables retained, String name) {
        var read =
                retained.begin(
                        new ReplySink() {
                            @Override
                            public void send(Reply reply) {}

                            @Override
                            public void abort(TerraneException.Unavailable cause) {
                                assertThat(cause.code()).isEqualTo(ErrorCode.OUT_OF_MEMORY);
                                aborted.add(name);
                            }
                        });
        read.add(fixture.leader.replica.data().view().memtables());
        return read;
    }

    private static long count(RetainedMemtables retained) {
        retained.enforceLimit();
        return retained.bytes();
    }

    @Test
    void rowsCountFromTheirFlushUntilTheirLastReadEnds() throws InterruptedException {
        var retained = new RetainedMemtables(bytes, 0);
        var first = begin(retained, "first");
        var second = begin(retained, "second");
        assertThat(count(retained)).isZero();

        flushAndWrite();
        assertThat(count(retained)).isEqualTo(bytes);
        first.close();
        assertThat(count(retained)).isEqualTo(bytes);
        second.close();
        assertThat(count(retained)).isZero();
        assertThat(aborted).isEmpty();
    }

    @Test
    void rowsOfAClosedRegionCount() {
        var retained = new RetainedMemtables(bytes, 0);
        try (var _ = begin(retained, "read")) {
            fixture.leader.replica.data().close();

            assertThat(count(retained)).isEqualTo(bytes);
        }
    }

    @Test
    void theOldestReadsAreAbortedAboveTheLimit() throws InterruptedException {
        var retained = new RetainedMemtables(5 * bytes / 2, 0);
        for (var name : List.of("a", "b", "c", "d")) {
            var _ = begin(retained, name);
            flushAndWrite();
        }
        var _ = begin(retained, "of unflushed rows");

        assertThat(count(retained)).isEqualTo(2 * bytes);
        assertThat(aborted).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void readsOfOneMemtableGoOnHoweverLargeItIs() throws InterruptedException {
        var retained = new RetainedMemtables(1, 0);
        try (var _ = begin(retained, "first");
                var _ = begin(retained, "second")) {
            flushAndWrite();

            assertThat(count(retained)).isEqualTo(bytes);
            assertThat(aborted).isEmpty();
        }
    }

    @Test
    void aScanOfAFrontendCountsUntilItEnds() throws InterruptedException {
        var retained = fixture.writeBuffers.retained();
        var rows = new ScanRequest(List.of(1), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
        var scan =
                new RegionRequest.Scan(
                        TwoNodes.REGION,
                        FlushFixture.EPOCH,
                        fixture.leader.node.incarnation(),
                        rows);
        var counts = new ArrayList<Long>();

        fixture.requests.read(
                scan,
                _ -> {
                    flushAndWrite();
                    counts.add(count(retained));
                });

        assertThat(counts).containsExactly(bytes);
        assertThat(count(retained)).isZero();
    }
}
