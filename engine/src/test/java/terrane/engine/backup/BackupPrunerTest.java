package terrane.engine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ClusterId;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;
import terrane.engine.backup.BackupLock.Kind;
import terrane.engine.backup.BackupStore.StoredFile;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.storage.LocalObjectStore;
import terrane.engine.storage.ObjectStore;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

class BackupPrunerTest {
    private static final Instant NOW = SampleBackups.TIME;
    private static final ClusterId OTHER = new ClusterId(new UUID(9, 9));

    @TempDir private Path folder;
    private ObjectStore store;
    private BackupStore backups;

    @BeforeEach
    void open() throws InterruptedException {
        store = new LocalObjectStore(folder, Randomness.system());
        backups = new BackupStore(store);
    }

    private static DataFile file(int number) {
        return SampleBackups.file(number, 0, number, false);
    }

    private String put(ClusterId cluster, int number) throws InterruptedException {
        var name = new StoredFile(cluster, SampleBackups.CPU.region(0), file(number)).name();
        store.create(name, new byte[1]);
        return name;
    }

    private void add(String name, int days, boolean isWhole, int... numbers) throws Exception {
        for (int number : numbers) {
            put(SampleBackups.CLUSTER, number);
        }
        var files = Arrays.stream(numbers).mapToObj(BackupPrunerTest::file).toList();
        backups.add(
                new Backup(
                        SampleBackups.CLUSTER,
                        name,
                        NOW.minus(Duration.ofDays(days)),
                        BackupStoreTest.backup(name, files).tables(),
                        Optional.of(new Backup.Definitions(isWhole, List.of(), Optional.empty()))));
    }

    private void age(String prefix) throws Exception {
        for (var object : store.list(prefix)) {
            Files.setLastModifiedTime(folder.resolve(object.name()), FileTime.fromMillis(0));
        }
    }

    private BackupLock lock(Kind kind) throws InterruptedException {
        return BackupLock.take(store, kind, new SystemClock(), Randomness.system());
    }

    private BackupPruner.Plan prune(int keep) throws InterruptedException {
        try (var lock = lock(Kind.PRUNE)) {
            var pruner = new BackupPruner(store);
            var rule = new BackupPruner.Rule(SampleBackups.CLUSTER, Duration.ofDays(30), keep);
            var plan = pruner.plan(backups.list(), rule, NOW, Optional.of(lock));
            pruner.delete(plan, lock, (_, _) -> {});
            return plan;
        }
    }

    @Test
    void onlyFilesThatNoBackupNeedsAreDeleted() throws Exception {
        add("a", 40, true, 1, 2);
        add("b", 20, true, 2, 3);
        add("c", 10, true, 4);
        put(SampleBackups.CLUSTER, 5); // of a backup that was interrupted long ago
        var foreign = put(OTHER, 1);
        backups.add(new Backup(OTHER, "0", Instant.EPOCH, List.of()));
        age("files/");
        var recent = put(SampleBackups.CLUSTER, 6);
        assertThat(prune(1).files()).hasSize(2);
        assertThat(backups.names()).containsExactly("0", "b", "c");
        new BackupStore(store)
                .checkPresent(backups.list().stream().flatMap(b -> b.tables().stream()).toList());
        assertThat(store.list("files/"))
                .extracting(ObjectStore.ObjectInfo::name)
                .hasSize(5)
                .contains(foreign, recent);
        assertThat(store.list("locks/")).isEmpty();
    }

    @Test
    void lastBackupAndLastWholeOneStayWhateverTheirAge() throws Exception {
        add("a", 90, true, 1);
        add("b", 80, true, 2);
        add("c", 70, false, 3);
        add("d", 60, false, 4);
        assertThat(prune(1).kept()).extracting(Backup::name).containsExactly("b", "d");
        assertThat(prune(0).kept()).isEmpty();
        assertThat(store.list("files/")).isEmpty();
    }

    @Test
    void backupAndPruneSeeEachOther() throws Exception {
        try (var prune = lock(Kind.PRUNE)) {
            try (var run = lock(Kind.RUN)) {
                assertThat(run.seesOther(Kind.PRUNE)).isTrue();
                assertThat(run.seesOther(Kind.RUN)).isFalse();
                assertThat(prune.seesOther(Kind.RUN)).isTrue();
            }
            assertThat(prune.seesOther(Kind.RUN)).isFalse();
        }
    }

    @Test
    void backupThatStoodStillLosesItsLockAndNoticesIt() throws Exception {
        try (var run = lock(Kind.RUN)) {
            age("locks/");
            try (var prune = lock(Kind.PRUNE)) {
                assertThat(prune.seesOther(Kind.RUN)).isFalse();
            }
            assertThatThrownBy(run::check).isInstanceOf(TerraneException.Unavailable.class);
        }
    }
}
