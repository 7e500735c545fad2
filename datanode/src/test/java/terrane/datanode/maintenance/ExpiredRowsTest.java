package terrane.datanode.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.datanode.maintenance.FlushFixture.EPOCH;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.table.TableSchema;
import terrane.engine.manifest.Manifest;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/// The background removes expired rows. The key of a row is its time.
class ExpiredRowsTest {
    @TempDir private Path folder;
    private FlushFixture node;
    private Instant now;

    @BeforeEach
    void open() throws Exception {
        node = new FlushFixture(folder, 16 << 20);
        now = node.nodes.clock.now();
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void setTtl(String ttl) throws InterruptedException {
        var old = node.leader.replica.data().schema();
        var schema =
                new TableSchema(old.version() + 1, old.columns(), old.mergeMode())
                        .withOptions(new TreeMap<>(Map.of(TableSchema.TTL, ttl)));
        node.leader.replica.alter(EPOCH, schema, Duration.ofMinutes(1));
    }

    /// A row every day, from 400 to 200 days ago, in files of several weeks.
    private void writeOldWeeks() throws InterruptedException {
        for (int day = 400; day > 200; day--) {
            node.leader.write(1, now.minus(Duration.ofDays(day)).toEpochMilli());
            if (day % 16 == 9) {
                node.flush();
            }
        }
        node.flush();
        node.compactor.compactDue();
    }

    private Manifest.DataFile widest() {
        return Collections.max(
                node.leader.replica.data().files(),
                Comparator.comparingLong(Manifest.DataFile::rowCount));
    }

    /// Lets all but the last rows of a file expire.
    private void expireAllBut(Manifest.DataFile file, int rows) throws InterruptedException {
        long hours = Duration.between(Instant.ofEpochMilli(file.maxTime()), now).toHours();
        setTtl(hours + 24L * rows - 12 + "h");
    }

    @Test
    void wideFileIsRewrittenWhenHalfOfItHasExpired() throws Exception {
        writeOldWeeks();
        var file = widest();
        assertThat(file.rowCount()).isGreaterThan(20);

        expireAllBut(file, (int) file.rowCount() - 5);
        node.compactor.compactDue();
        assertThat(node.named()).contains(file.name());

        expireAllBut(file, 3);
        node.compactor.compactDue();
        assertThat(node.leader.replica.data().files())
                .filteredOn(each -> each.maxTime() == file.maxTime())
                .extracting(Manifest.DataFile::rowCount)
                .containsExactly(3L);
        assertThat(node.spill).isEmptyDirectory();
    }

    @Test
    void rowsStayIfTheTtlIsRaisedDuringTheRewrite() throws Exception {
        writeOldWeeks();
        var file = widest();
        expireAllBut(file, 3);
        node.duringMerge = () -> setTtl("1000d");
        node.compactor.compactDue();
        assertThat(node.named()).contains(file.name());
        assertThat(node.leader.replica.data().rowCount()).isEqualTo(200);
    }
}
