package terrane.engine.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Epoch;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.SystemClock;
import terrane.engine.storage.LocalObjectStore;
import terrane.engine.storage.ObjectStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/// What readers of manifests find while a first version lies in a bundle.
class ManifestBundleStoreTest {
    private static final RegionId REGION = Manifests.REGION.region();
    private static final Manifest FIRST =
            Manifests.initial().at(1, new Manifest.Writer(new Epoch(1), Manifests.A, 7));
    private static final String NAME = new ManifestBundle(REGION, REGION, 7).name();

    @TempDir Path folder;
    private ObjectStore store;

    @BeforeEach
    void open() throws InterruptedException {
        store = new LocalObjectStore(folder, Randomness.system());
    }

    private ManifestStore ofAnotherDatanode(RegionId region) {
        return new ManifestStore(
                        store,
                        Manifests.CLUSTER,
                        new RegionPaths(region),
                        new SystemClock(),
                        Randomness.system(),
                        Duration.ofSeconds(5))
                .with(new ManifestBundleStore(store));
    }

    @Test
    void commandsReadABundledRegionWithoutAChange() throws InterruptedException {
        assertThat(new ManifestBundleStore(store).tryCreate(List.of(FIRST), 7)).isTrue();

        assertThat(RegionPaths.findAll(store)).containsExactly(REGION);
        assertThat(StoredRegion.read(store, REGION).manifest()).isEqualTo(FIRST);
        assertThat(store.list("")).extracting(ObjectStore.ObjectInfo::name).containsExactly(NAME);
    }

    @Test
    void aBundleThatComesLateReplacesNothing() throws InterruptedException {
        var manifests = ofAnotherDatanode(REGION);
        manifests.claim(new Epoch(2), Manifests.B, Manifests::initial);
        var bundles = new ManifestBundleStore(store);
        assertThat(bundles.tryCreate(List.of(FIRST), 7)).isTrue();

        bundles.unpackSome(1);

        assertThat(manifests.latest().orElseThrow().writer().epoch()).isEqualTo(new Epoch(2));
        assertThat(store.list(ManifestBundle.FOLDER)).isEmpty();
    }

    @Test
    void aDamagedBundleStopsItsRegionsAndNoOthers() throws InterruptedException {
        store.create(NAME, new byte[] {1, 1, 3, 0, 0, 0});

        assertThatThrownBy(() ->
                        ofAnotherDatanode(REGION)
                                .claim(new Epoch(2), Manifests.B, Manifests::initial))
                .isInstanceOf(TerraneException.Corrupt.class)
                .hasMessageContaining(NAME);
        assertThat(RegionPaths.findAll(store)).containsExactly(REGION);
        assertThatThrownBy(() -> StoredRegion.read(store, REGION)).hasMessageContaining(NAME);
        assertThat(ofAnotherDatanode(REGION.table().next().region(0)).latest()).isEmpty();
    }

    @Test
    void everyFlippedBitIsNoticed() {
        byte[] bytes = ManifestBundleCodec.encode(List.of(FIRST, FIRST));
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            byte[] damaged = bytes.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThatThrownBy(() -> ManifestBundleCodec.decode(damaged))
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
    }

    @Test
    void bytesAreThoseOfTheGoldenFile() throws IOException {
        var hex =
                Files.readString(Path.of("src/test/resources/golden/manifest-bundle-1.hex"))
                        .strip();
        assertThat(HexFormat.of().formatHex(ManifestBundleCodec.encode(List.of(FIRST))))
                .isEqualTo(hex);
        assertThat(ManifestBundleCodec.decode(HexFormat.of().parseHex(hex))).containsExactly(FIRST);
    }
}
