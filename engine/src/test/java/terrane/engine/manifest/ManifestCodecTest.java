package terrane.engine.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.PartitionRule;
import terrane.core.repartition.Ancestry;
import terrane.core.scan.TimeRange;
import terrane.core.wal.IdempotencyWindow;
import terrane.core.wal.InheritedKeys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

class ManifestCodecTest {
    @Test
    void everyFieldIsReadBack() {
        for (var manifest :
                new Manifest[] {Manifests.initial(), Manifests.full(), Manifests.withHold()}) {
            assertThat(ManifestCodec.decode(ManifestCodec.encode(manifest))).isEqualTo(manifest);
        }
    }

    @Test
    void encodedBytesNeverChange() throws IOException {
        assertThat(HexFormat.of().formatHex(ManifestCodec.encode(Manifests.withHold())))
                .isEqualTo(HexFormat.of().formatHex(golden(1)));
        assertThat(ManifestCodec.decode(golden(1))).isEqualTo(Manifests.withHold());
    }

    @Test
    void thinnedFilesHaveAFormOfTheirOwn() throws IOException {
        var plain = Manifests.withHold();
        var seen = FileThinning.NONE.withRules(0x1_0000_0000L);
        var files =
                List.of(
                        plain.files()
                                .getFirst()
                                .with(seen.and(300, new TimeRange(-3, 7_200_000), false)),
                        plain.files().getLast().with(seen),
                        Manifests.file("data/6-00000000000000cc.parquet"));
        var thinned =
                plain.withContent(
                        plain.schema(), plain.flushed(), plain.fenceEpoch(), files, plain.keys());
        assertThat(HexFormat.of().formatHex(ManifestCodec.encode(thinned)))
                .isEqualTo(HexFormat.of().formatHex(golden(3)));
        assertThat(ManifestCodec.decode(golden(3))).isEqualTo(thinned);
    }

    @Test
    void childrenOfASplitHaveAFormOfTheirOwn() throws IOException {
        var plain = Manifests.withHold();
        var parent = plain.region().table().region(plain.region().number() + 5);
        var halves = PartitionRule.hashed(new PartitionHash(1, false), 2);
        var children = List.of(plain.region(), parent.table().region(99));
        var ancestry =
                new Ancestry(
                        new ProcedureId(new UUID(1, 2)),
                        List.of(new Ancestry.Parent(parent, PartitionExpr.HashRange.ALL)),
                        children,
                        new PartitionRule(
                                List.of(),
                                halves.regions(),
                                1,
                                children.stream().map(RegionId::number).toList(),
                                List.of(99)));
        var keys =
                InheritedKeys.of(
                        List.of(
                                new InheritedKeys.Window(
                                        ancestry.parents().getFirst(),
                                        IdempotencyWindow.of(plain.keys()))),
                        List.of());
        var child =
                plain.withContent(
                                plain.schema(),
                                plain.flushed(),
                                plain.fenceEpoch(),
                                InheritedFiles.of(ancestry, List.of(plain.files())),
                                plain.keys())
                        .with(Lineage.pending(ancestry).with(keys).with(Lineage.Ending.ENDED));
        assertThat(child.files()).allMatch(Manifest.DataFile::isPartial);
        assertThat(HexFormat.of().formatHex(ManifestCodec.encode(child)))
                .isEqualTo(HexFormat.of().formatHex(golden(4)));
        assertThat(ManifestCodec.decode(golden(4))).isEqualTo(child);
    }

    @Test
    void deletionsHaveAFormOfTheirOwn() throws IOException {
        var deletions =
                List.of(
                        new Manifest.Deletion(new WalOffset(17), TimeRange.ALL),
                        new Manifest.Deletion(new WalOffset(900), new TimeRange(-3, 7_200_000)));
        var manifest = Manifests.withHold().withDeletions(deletions);
        assertThat(HexFormat.of().formatHex(ManifestCodec.encode(manifest)))
                .isEqualTo(HexFormat.of().formatHex(golden(5)));
        assertThat(ManifestCodec.decode(golden(5))).isEqualTo(manifest);
        var flushed = Manifests.withFile(manifest, "data/7-00000000000000cc.parquet");
        assertThat(flushed.deletions()).isEqualTo(deletions);
    }

    @Test
    void thinnedHistogramsHaveAFormOfTheirOwn() throws IOException {
        var plain = Manifests.withHold();
        var seen = FileThinning.NONE.withRules(7);
        var times = new TimeRange(-3, 7_200_000);
        var files =
                List.of(
                        plain.files().getFirst().with(seen.and(300, times, true)),
                        plain.files().getLast().with(seen.and(60, times, false)),
                        Manifests.file("data/6-00000000000000cc.parquet").with(seen));
        var thinned =
                plain.withContent(
                        plain.schema(), plain.flushed(), plain.fenceEpoch(), files, plain.keys());
        assertThat(HexFormat.of().formatHex(ManifestCodec.encode(thinned)))
                .isEqualTo(HexFormat.of().formatHex(golden(6)));
        assertThat(ManifestCodec.decode(golden(6))).isEqualTo(thinned);
        assertThat(FileThinning.ofMerged(files).lacksHistograms()).isTrue();
    }

    @Test
    void skippedRecordsAreStoredOnceAndInOrder() {
        var twice = Manifests.withSkippedRecords().withSkipped(new WalOffset(1_000_003));
        assertThat(twice.skipped())
                .containsExactly(new WalOffset(1_000_003), new WalOffset(1_000_007));
        var flushed = Manifests.withFile(twice, "data/7-00000000000000cc.parquet");
        assertThat(flushed.skipped()).as("after a flush").isEqualTo(twice.skipped());
    }

    @Test
    void regionSkipsALimitedNumberOfRecords() {
        var many = Manifests.full();
        for (int i = 0; i < 1_000; i++) {
            many = many.withSkipped(new WalOffset(i));
        }
        var full = many;
        assertThat(full.withSkipped(new WalOffset(3))).isEqualTo(full);
        assertThatThrownBy(() -> full.withSkipped(new WalOffset(1_000)))
                .isInstanceOf(TerraneException.Rejected.class);
    }

    @Test
    void holdsStayUntilTheyAreReleased() {
        var held = Manifests.withHold();
        assertThat(held.heldVersion(Manifests.SNAPSHOT)).hasValue(held.version());
        var flushed = Manifests.withFile(held, "data/7-00000000000000cc.parquet");
        assertThat(flushed.next(held.writer()).heldVersion(Manifests.SNAPSHOT))
                .hasValue(held.version());
        assertThat(flushed.withoutHold(Manifests.SNAPSHOT).holds()).isEmpty();
    }

    @Test
    void everyChangedBitIsDetected() {
        byte[] bytes = ManifestCodec.encode(Manifests.full());
        for (int bit = 0; bit < bytes.length * 8; bit++) {
            byte[] damaged = bytes.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertIsCorrupt(damaged);
        }
    }

    @Test
    void everyOtherLengthIsDetected() {
        byte[] bytes = ManifestCodec.encode(Manifests.full());
        for (int length = 0; length < bytes.length; length++) {
            assertIsCorrupt(Arrays.copyOf(bytes, length));
        }
        assertIsCorrupt(Arrays.copyOf(bytes, bytes.length + 1));
    }

    @Test
    void errorNamesANewerForm() {
        byte[] bytes = ManifestCodec.encode(Manifests.full());
        bytes[0] = 2;
        assertThatThrownBy(() -> ManifestCodec.decode(bytes))
                .hasMessageContaining("manifest has version 2, this program reads 1");
    }

    @Test
    void differentManifestsHaveDifferentDigests() {
        String digest = ManifestCodec.digest(Manifests.full());
        assertThat(digest).matches("[0-9a-f]{32}");
        assertThat(ManifestCodec.digest(Manifests.full())).isEqualTo(digest);
        assertThat(ManifestCodec.digest(Manifests.full().at(43, Manifests.full().writer())))
                .isNotEqualTo(digest);
    }

    private static void assertIsCorrupt(byte[] bytes) {
        assertThatThrownBy(() -> ManifestCodec.decode(bytes))
                .isInstanceOf(TerraneException.Corrupt.class)
                .extracting(e -> ((TerraneException) e).code())
                .isEqualTo(ErrorCode.CORRUPT_MANIFEST);
    }

    private static byte[] golden(int form) throws IOException {
        try (var stream =
                Objects.requireNonNull(
                        ManifestCodecTest.class.getResourceAsStream(
                                "/golden/manifest-%d.hex".formatted(form)))) {
            var text = new String(stream.readAllBytes(), StandardCharsets.US_ASCII);
            return HexFormat.of().parseHex(text.replaceAll("\\s", ""));
        }
    }
}
