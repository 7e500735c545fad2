package terrane.engine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.Incarnation;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.partition.PartitionRule;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.time.SystemClock;
import terrane.core.wal.IdempotencyWindow;
import terrane.engine.manifest.FileThinning;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.manifest.RegionCopy;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.manifest.RegionVerifier;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetWriter;
import terrane.engine.storage.MemoryObjectStore;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageMark;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;

class BackupStoreTest {
    private static final RegionId REGION = new TableId(1087).region(0);
    private static final RegionPaths PATHS = new RegionPaths(REGION);
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    1,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false)),
                    MergeMode.LAST_ROW);
    private static final Table TABLE =
            new Table(REGION.table(), TableName.of("cpu"), SCHEMA, PartitionRule.SINGLE);

    /// The versions of the rows are offsets of a long log.
    private static final long OFFSET = 5_000_000_000L;

    @TempDir private Path folder;
    private final MemoryObjectStore cluster = new MemoryObjectStore();
    private final MemoryObjectStore store = new MemoryObjectStore();
    private final BackupStore backups = new BackupStore(store);
    private Path work;

    @BeforeEach
    void createFolder() throws IOException {
        work = Files.createDirectory(folder.resolve("work"));
    }

    @Test
    void backupsThatBeginInOneSecondGetNamesOfTheirOwn() throws Exception {
        var some = SampleBackups.whole();
        var stored = new ArrayList<Backup>();
        for (int millis = 0; millis < 3; millis++) {
            var taken = Instant.EPOCH.plusMillis(millis);
            stored.add(
                    backups.addUnderFreeName(
                            new Backup(
                                    some.cluster(),
                                    BackupStore.nameAt(taken),
                                    taken,
                                    some.tables(),
                                    some.definitions())));
        }

        assertThat(backups.names())
                .containsExactly("19700101T000000Z", "19700101T000001Z", "19700101T000002Z");
        assertThat(backups.list()).isEqualTo(stored);
    }

    /// Writes a file with rows at two times.
    private DataFile write(long number, long minTime, long offset) throws Exception {
        var local = folder.resolve("file-" + number);
        int[] ends = {2};
        try (var writer = new ParquetWriter(local, SCHEMA, PageLayout.of(ends, 1))) {
            writer.begin(1);
            writer.append(new long[] {minTime, minTime + 1000}, null, 0, 2);
            writer.end();
            writer.writeRuns(FileColumn.OFFSET.fieldId(), new long[] {offset}, new int[1], ends);
            writer.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], ends);
            writer.finish();
        }
        var file =
                new DataFile(
                        RegionPaths.newFile(new Epoch(3), number),
                        Files.size(local),
                        2,
                        minTime,
                        minTime + 1000,
                        new WalOffset(offset),
                        new WalOffset(offset),
                        1,
                        false);
        cluster.upload(PATHS.object(file), local);
        return file;
    }

    static Manifest manifest(List<DataFile> files) {
        return new Manifest(
                new ClusterId(new UUID(1, 2)),
                REGION,
                12,
                new Manifest.Writer(new Epoch(3), new Incarnation(1, 2), 3),
                new WalPartition("terrane-wal-0", 3),
                "topic",
                SCHEMA,
                new WalOffset(OFFSET + 100),
                new Epoch(3),
                files,
                new IdempotencyWindow.Image(WalOffset.ZERO, List.of()),
                List.of(),
                List.of());
    }

    static Backup backup(String name, List<DataFile> files) {
        return new Backup(
                new ClusterId(new UUID(1, 2)),
                name,
                Instant.ofEpochMilli(1_780_000_000_123L),
                List.of(new Backup.TableBackup(TABLE, List.of(manifest(files)))));
    }

    private BackupStore.Copied copy(List<DataFile> files) throws InterruptedException {
        return backups.copy(cluster, List.of(manifest(files)), work, (_, _) -> {});
    }

    @Test
    void secondBackupCopiesOnlyNewFiles() throws Exception {
        var first = write(1, 1_000, OFFSET);
        assertThat(copy(List.of(first)).files()).isEqualTo(1);
        backups.add(backup("monday", List.of(first)));
        var second = write(2, 1_000, OFFSET + 1);
        assertThat(copy(List.of(first, second)))
                .isEqualTo(new BackupStore.Copied(1, second.sizeBytes()));
        backups.add(backup("tuesday", List.of(first, second)));
        assertThat(backups.list()).extracting(Backup::name).containsExactly("monday", "tuesday");
        assertThat(backups.list()).extracting(Backup::rowCount).containsExactly(2L, 4L);
        assertThat(work).isEmptyDirectory();
    }

    @Test
    void backupIsWrittenOnce() throws Exception {
        backups.add(backup("monday", List.of()));
        backups.add(backup("monday", List.of())); // the same again, after a lost reply
        var other = backup("monday", List.of(write(1, 1_000, OFFSET)));
        assertThatThrownBy(() -> backups.add(other)).isInstanceOf(TerraneException.Rejected.class);
    }

    @Test
    void damagedAndMissingFilesAreFound() throws Exception {
        var files = List.of(write(1, 1_000, OFFSET), write(2, 1_000, OFFSET + 1));
        copy(files);
        var backup = backup("monday", files);
        assertThat(backups.verify(backup, (_, _) -> {})).isEmpty();
        var objects = store.list("files/").stream().map(ObjectStore.ObjectInfo::name).toList();
        byte[] damaged = store.read(objects.get(0)).orElseThrow();
        damaged[20] ^= 1;
        store.delete(objects.get(0));
        store.create(objects.get(0), damaged);
        store.delete(objects.get(1));
        assertThat(backups.verify(backup, (_, _) -> {}))
                .extracting(BackupStore.Problem::object)
                .containsExactlyElementsOf(objects);
    }

    /// The restored files are taken over by a new region, as its first leader does it.
    @Test
    void restoredRegionHasTheSameRowsInTheSameOrderOfVersions() throws Exception {
        var files =
                List.of(
                        write(1, 1_000, OFFSET),
                        write(2, 1_000, OFFSET + 1),
                        write(3, 900_000_000, OFFSET + 2));
        copy(files);
        var other = new MemoryObjectStore();
        new TableRestorer(backups, other, work, new SplittableRandom(1)::nextLong)
                .restore(backup("monday", files).tables().getFirst(), "restores/7/", (_, _) -> {});
        assertThat(work).isEmptyDirectory();
        var region = new TableId(2000).region(0);
        var copy = RegionCopy.open(other, new SystemClock(), "restores/7/0/", 1, region);
        assertThat(copy.run(Duration.ofMinutes(1)).isDone()).isTrue();
        assertThat(copy.files())
                .extracting(file -> file.lastOffset().value())
                .containsExactly(0L, 1L, 0L);
        for (var file : copy.files()) {
            var object = new RegionPaths(region).object(file);
            assertThat(RegionVerifier.findDamage(other, object, file, SCHEMA, _ -> {})).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 4", "true, 18"})
    void thinnedFileIsRestoredAsSuchIfTheClusterCanReadThat(boolean lacksHistograms, int level)
            throws Exception {
        var thinning = new FileThinning(7, 300, new TimeRange(1_000, 2_000), lacksHistograms);
        var files = List.of(write(1, 1_000, OFFSET).with(thinning));
        copy(files);
        backups.add(backup("monday", files));
        var table = backups.list().getFirst().tables().getFirst();
        var other = new MemoryObjectStore();
        var restorer = new TableRestorer(backups, other, work, new SplittableRandom(1)::nextLong);
        assertThatThrownBy(() -> restorer.restore(table, "restores/7/", (_, _) -> {}))
                .hasMessageContaining("terrane upgrade");

        var cluster = new ClusterId(new UUID(3, 4));
        new StorageMark(cluster, new FormatLevel(level - 1)).write(other);
        assertThatThrownBy(() -> restorer.restore(table, "restores/7/", (_, _) -> {}))
                .hasMessageContaining("format level " + level);

        new StorageMark(cluster, new FormatLevel(level)).write(other);
        restorer.restore(table, "restores/7/", (_, _) -> {});
        var region = new TableId(2000).region(0);
        assertThat(RegionCopy.open(other, new SystemClock(), "restores/7/0/", 1, region).files())
                .extracting(DataFile::thinning)
                .containsExactly(thinning);
    }

    @Test
    void indexOfTheFirstFormStaysReadable() throws IOException {
        var file =
                new DataFile(
                        RegionPaths.newFile(new Epoch(3), 1),
                        4096,
                        100,
                        -5,
                        1_700_000_000_000L,
                        new WalOffset(3),
                        new WalOffset(99),
                        1,
                        false);
        var backup = backup("20261222T050000Z", List.of(file));
        assertThat(HexFormat.of().formatHex(BackupCodec.encode(backup)))
                .isEqualTo(HexFormat.of().formatHex(golden()));
        assertThat(BackupCodec.decode(golden())).isEqualTo(backup);
        byte[] damaged = golden();
        damaged[30] ^= 1;
        assertThatThrownBy(() -> BackupCodec.decode(damaged))
                .isInstanceOf(TerraneException.Corrupt.class);
    }

    private static byte[] golden() throws IOException {
        try (InputStream stream =
                Objects.requireNonNull(
                        BackupStoreTest.class.getResourceAsStream("/golden/backup-1.hex"))) {
            var text = new String(stream.readAllBytes(), StandardCharsets.US_ASCII);
            return HexFormat.of().parseHex(text.replaceAll("\\s", ""));
        }
    }
}
