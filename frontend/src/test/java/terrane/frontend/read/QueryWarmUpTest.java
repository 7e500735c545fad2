package terrane.frontend.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.execute.SelectExecutor;

import java.nio.file.Path;

class QueryWarmUpTest {
    @Test
    void theWarmUpSucceedsAndReleasesItsMemory(@TempDir Path folder) throws InterruptedException {
        var clock = new SystemClock();
        var limits = new DuckDatabase.Limits(folder, 64L << 20, 1);
        try (var database = DuckDatabase.open(limits, clock)) {
            QueryWarmUp.perform(database, clock);

            assertThat(new SelectExecutor(database).allocator().getAllocatedMemory()).isZero();
        }
    }
}
