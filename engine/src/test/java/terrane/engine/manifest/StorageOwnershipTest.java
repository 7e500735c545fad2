package terrane.engine.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageCheck;
import terrane.engine.storage.StorageConfig;
import terrane.engine.storage.StorageMark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;

class StorageOwnershipTest {
    private static final ClusterId OURS = new ClusterId(new UUID(70, 1));
    private static final ClusterId THEIRS = new ClusterId(new UUID(70, 2));

    private ObjectStore store;

    @BeforeEach
    void open(@TempDir Path folder) throws InterruptedException {
        store = ObjectStore.open(new StorageConfig.Folder(folder));
    }

    private static void assertRefused(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        TerraneException.Rejected.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    /// Stores a manifest as a release without marks did, and returns its cluster.
    private ClusterId storeManifest() throws IOException, InterruptedException {
        try (var in =
                Objects.requireNonNull(getClass().getResourceAsStream("/golden/manifest-1.hex"))) {
            var text = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
            var bytes = HexFormat.of().parseHex(text.replaceAll("\\s", ""));
            var manifest = ManifestCodec.decode(bytes);
            store.create(new RegionPaths(manifest.region()).manifest(manifest.version()), bytes);
            return manifest.cluster();
        }
    }

    @Test
    void clusterIsFoundedOnlyOnAStorageThatNoneHasUsed() throws Exception {
        StorageCheck.checkFitness(store, Randomness.system());
        StorageOwnership.checkUnused(store);

        store.create("probe/of-an-older-release", new byte[1]);
        assertRefused(ErrorCode.CATALOG_LOST, () -> StorageOwnership.checkUnused(store));
        store.delete("probe/of-an-older-release");

        new StorageMark(THEIRS, FormatLevel.CURRENT).write(store);
        assertRefused(ErrorCode.CATALOG_LOST, () -> StorageOwnership.checkUnused(store));
    }

    @Test
    void storageWithoutAMarkBelongsToTheClusterOfItsManifests() throws Exception {
        var owner = storeManifest();
        assertRefused(ErrorCode.CATALOG_LOST, () -> StorageOwnership.checkUnused(store));
        assertRefused(
                ErrorCode.FOREIGN_STORAGE,
                () -> StorageOwnership.check(store, OURS, FormatLevel.RELEASE_2, false));
        assertThat(StorageOwnership.check(store, owner, FormatLevel.CURRENT, true)).isEmpty();
    }

    @Test
    void firstMarkStays() throws Exception {
        var mark = new StorageMark(THEIRS, FormatLevel.RELEASE_2);
        mark.write(store);
        assertRefused(
                ErrorCode.FOREIGN_STORAGE,
                () -> new StorageMark(OURS, FormatLevel.CURRENT).write(store));
        assertRefused(ErrorCode.FOREIGN_STORAGE, () -> StorageMark.check(store, OURS));
        assertThat(StorageMark.read(store)).contains(mark);
    }

    @Test
    void clusterWithTablesDoesNotTakeAnEmptyStorageForItsOwn() throws Exception {
        assertThat(StorageOwnership.check(store, OURS, FormatLevel.CURRENT, false)).isEmpty();
        assertRefused(
                ErrorCode.FOREIGN_STORAGE,
                () -> StorageOwnership.check(store, OURS, FormatLevel.CURRENT, true));
    }

    @Test
    void storageOfALaterReleaseIsNamedAsSuch() throws Exception {
        new StorageMark(OURS, FormatLevel.CURRENT).write(store);
        new StorageMark(OURS, new FormatLevel(FormatLevel.CURRENT.number() + 10)).write(store);
        assertRefused(ErrorCode.FORMAT_TOO_NEW, () -> StorageMark.check(store, OURS));
        assertRefused(ErrorCode.FORMAT_TOO_NEW, () -> StorageOwnership.checkUnused(store));
    }
}
