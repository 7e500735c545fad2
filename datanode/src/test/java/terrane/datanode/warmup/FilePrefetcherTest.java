package terrane.datanode.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.datanode.maintenance.FlushFixture;
import terrane.datanode.region.TwoNodes;
import terrane.engine.storage.FileCache;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

class FilePrefetcherTest {
    @TempDir Path folder;
    private FlushFixture fixture;

    @BeforeEach
    void fill() throws Exception {
        fixture = new FlushFixture(folder);
        for (int key = 1; key <= 4; key++) {
            fixture.leader.write(1, key);
            fixture.flush();
        }
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void read(long time) throws InterruptedException {
        var times = new TimeRange(time, time);
        assertThat(fixture.scan(new ScanRequest(List.of(1), times, List.of(), 9))).isOne();
    }

    @Test
    void targetGetsTheFilesThatQueriesReadLast() throws Exception {
        var source = new FilePrefetcher(fixture.regions, fixture.cache, fixture.engine);
        assertThat(source.recentFiles(TwoNodes.REGION)).as("flushed, never read").isEmpty();
        read(2);
        read(4);
        read(2);
        var recent = source.recentFiles(TwoNodes.REGION);
        assertThat(recent).containsExactly(fixture.named().get(1), fixture.named().get(3));

        try (var cache = new FileCache(fixture.nodes.store, folder.resolve("target"), 1 << 20, 0);
                var target = new FilePrefetcher(fixture.regions, cache, fixture.engine)) {
            var names = Stream.concat(Stream.of("data/replaced"), recent.stream()).toList();
            target.prefetch(fixture.leader.replica, names);
            await().untilAsserted(() -> {
                assertThat(target.recentFiles(TwoNodes.REGION)).hasSize(2);
                assertThat(cache.usage().pinnedBytes()).isZero();
                assertThat(fixture.prepared).isEqualTo(recent);
            });
            assertThat(target.recentFiles(TwoNodes.REGION))
                    .containsExactlyInAnyOrderElementsOf(recent);
            assertThat(cache.usage().misses()).isEqualTo(2);
        }
    }

    @Test
    void indexesAreReadAgainAfterARestart() throws Exception {
        read(3);
        try (var prefetcher = new FilePrefetcher(fixture.regions, fixture.cache, fixture.engine)) {
            prefetcher.prepareRecent(fixture.leader.replica);
            await().untilAsserted(() ->
                    assertThat(fixture.prepared).containsExactly(fixture.named().get(2)));
        }
    }
}
