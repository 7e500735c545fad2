package terrane.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import terrane.cli.process.ExitCode;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.wal.IdempotencyWindow;
import terrane.engine.manifest.Lineage;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.manifest.RegionVerifier;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetWriter;
import terrane.engine.storage.LocalObjectStore;
import terrane.engine.storage.ObjectStore;

import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Runs the commands on a region in a folder, with one data file of two rows.
class StorageCommandTest {
    private static final RegionId REGION = new TableId(1087).region(0);
    private static final RegionPaths PATHS = new RegionPaths(REGION);
    private static final String FILE = RegionPaths.newFile(new Epoch(1), 7);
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

    @TempDir Path folder;

    @BeforeEach
    void fill() throws Exception {
        var local = folder.resolve("local.parquet");
        long sizeBytes = write(local);
        var file =
                new Manifest.DataFile(
                        FILE, sizeBytes, 2, 1000, 2000, offset(3), offset(3), 1, false);
        var manifest =
                new Manifest(
                        new ClusterId(new UUID(1, 2)),
                        REGION,
                        1,
                        new Manifest.Writer(new Epoch(1), new Incarnation(1, 2), 3),
                        new WalPartition("terrane-wal-0", 3),
                        "topic",
                        SCHEMA,
                        offset(4),
                        new Epoch(1),
                        List.of(file),
                        new IdempotencyWindow.Image(WalOffset.ZERO, List.of()),
                        List.of(),
                        List.of());
        try (var store = open()) {
            store.upload(PATHS.object(file), local);
            assertThat(
                            store.create(
                                    PATHS.object("manifest/%020d".formatted(1)),
                                    ManifestCodec.encode(manifest)))
                    .isEqualTo(ObjectStore.CreateResult.CREATED);
        }
    }

    private static WalOffset offset(long value) {
        return new WalOffset(value);
    }

    private static long write(Path local) throws IOException {
        int[] ends = {2};
        try (var writer = new ParquetWriter(local, SCHEMA, PageLayout.of(ends, 1))) {
            writer.begin(1);
            writer.append(new long[] {1000, 2000}, null, 0, 2);
            writer.end();
            writer.writeRuns(FileColumn.OFFSET.fieldId(), new long[] {3}, new int[1], ends);
            writer.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], ends);
            return writer.finish();
        }
    }

    private ObjectStore open() throws InterruptedException {
        return new LocalObjectStore(folder.resolve("storage"), Randomness.system());
    }

    private Path stored() {
        return folder.resolve("storage").resolve(PATHS.object(FILE));
    }

    /// The exit code of `terrane storage …`, or that of the exception that it prints.
    private int execute(String arguments) {
        var line = new CommandLine(new StorageCommand());
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setExecutionExceptionHandler((e, _, _) -> {
            if (e instanceof TerraneException failure) {
                return ExitCode.of(failure);
            }
            throw e;
        });
        var storage = " --set storage.local.folder=" + folder.resolve("storage");
        return line.execute((arguments + storage).split(" ", -1));
    }

    @Test
    void wholeRegionIsExitCodeZero() {
        assertThat(execute("inspect " + REGION)).isZero();
        assertThat(execute("inspect --output json " + REGION)).isZero();
        assertThat(execute("verify " + REGION)).isZero();
        assertThat(execute("verify --all")).isZero();
        assertThat(execute("verify --all --output json")).isZero();
    }

    @Test
    void damagedAndUnknownRegionsAreExitCodeOne() throws IOException {
        assertThat(execute("inspect 1")).isOne();
        assertThat(execute("verify 1")).isOne();
        byte[] content = Files.readAllBytes(stored());
        content[20] ^= 1;
        Files.write(stored(), content);
        assertThat(execute("verify " + REGION)).isOne();
        assertThat(execute("verify --all --output json")).isOne();
        assertThat(execute("inspect " + REGION)).isZero();
    }

    @Test
    void manifestAndFilesArePrinted() throws Exception {
        try (var store = open()) {
            store.create(PATHS.object(RegionPaths.newFile(new Epoch(1), 8)), new byte[5]);
            var region = StoredRegion.read(store, REGION);
            assertThat(StoragePrinter.text(region))
                    .contains("region      4668629450752 (table 1087)")
                    .contains("log         terrane-wal-0, partition 3")
                    .contains("ts TimestampMillisecond timestamp")
                    .contains(FILE)
                    .contains("1970-01-01 00:00:01.000 | 1970-01-01 00:00:02.000")
                    .contains("in no manifest: regions/1087/4668629450752/data/1-");
            var json = new ObjectMapper().readTree(StoragePrinter.json(region));
            assertThat(json.path("flushed_offset").asLong()).isEqualTo(4);
            assertThat(json.path("files").path(0).path("status").asString()).isEqualTo("stored");
            assertThat(json.path("orphaned").path(0).path("bytes").asInt()).isEqualTo(5);
        }
    }

    @Test
    void problemsArePrinted() throws Exception {
        Files.delete(stored());
        try (var store = open()) {
            var report = new RegionVerifier(store, (_, _, _) -> {}).verify(REGION);
            assertThat(StoragePrinter.text(report))
                    .startsWith(
                            "region 4668629450752 DAMAGED: manifest 1, files: 1, rows: 2, bytes: ")
                    .contains("  missing " + PATHS.object(FILE) + ": the manifest lists it");
            assertThat(StoragePrinter.summary(List.of(report)))
                    .isEqualTo("regions verified: 1, damaged: 1\n");
            var json = new ObjectMapper().readTree(StoragePrinter.json(List.of(report))).path(0);
            assertThat(json.path("ok").asBoolean()).isFalse();
            assertThat(json.path("problems").path(0).path("defect").asString())
                    .isEqualTo("missing");
        }
    }

    /// Stores a region that lists a file of a folder that is gone.
    private RegionId heirOfDeletedRegion(Lineage.Ending ending) throws InterruptedException {
        var heir = REGION.table().region(5);
        try (var store = open()) {
            var own = StoredRegion.read(store, REGION).manifest();
            var gone = new Manifest.Inheritance(REGION.table().region(3), 2);
            var file = own.files().getFirst();
            var inherited =
                    new Manifest.DataFile(
                            FILE,
                            file.sizeBytes(),
                            2,
                            1000,
                            2000,
                            WalOffset.ZERO,
                            WalOffset.ZERO,
                            1,
                            false,
                            file.thinning(),
                            Optional.of(gone));
            var manifest =
                    new Manifest(
                            own.cluster(),
                            heir,
                            1,
                            own.writer(),
                            own.wal(),
                            own.walTopicId(),
                            SCHEMA,
                            own.flushed(),
                            own.fenceEpoch(),
                            List.of(inherited),
                            own.keys(),
                            List.of(),
                            List.of(),
                            Lineage.NONE.with(ending),
                            List.of());
            assertThat(
                            store.create(
                                    new RegionPaths(heir).object("manifest/%020d".formatted(1)),
                                    ManifestCodec.encode(manifest)))
                    .isEqualTo(ObjectStore.CreateResult.CREATED);
        }
        return heir;
    }

    @Test
    void sealedRegionIsWholeWithoutTheFilesThatItHadInherited() throws Exception {
        var heir = heirOfDeletedRegion(Lineage.Ending.SEALED);

        assertThat(execute("verify --all")).isZero();
        try (var store = open()) {
            assertThat(StoragePrinter.text(StoredRegion.read(store, heir)))
                    .contains(
                            "sealed",
                            "released, a part inherited from region " + REGION.table().region(3));
        }
    }

    @Test
    void liveRegionIsDamagedWithoutAnInheritedFile() throws Exception {
        assertThat(execute("verify " + heirOfDeletedRegion(Lineage.Ending.NONE))).isEqualTo(1);
    }
}
