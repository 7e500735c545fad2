package terrane.engine.manifest;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;

import java.util.List;

/// Encodes and decodes the first manifest versions of many regions, as
/// `docs/formats/manifest-file.md` describes it.
public final class ManifestBundleCodec {
    private static final int FORM = 1;

    private ManifestBundleCodec() {}

    public static byte[] encode(List<Manifest> manifests) {
        return new ByteWriter(1024)
                .u8(FORM)
                .list(manifests, (out, manifest) -> out.bytes(ManifestCodec.encode(manifest)))
                .toBytes();
    }

    /// @throws terrane.core.TerraneException.Corrupt if the bytes are damaged or of a newer form
    public static List<Manifest> decode(byte[] bytes) {
        var in = new ByteReader(bytes);
        in.version(FORM, "bundle of manifests");
        List<Manifest> manifests = in.list(each -> ManifestCodec.decode(each.bytes()));
        in.end("bundle of manifests");
        if (manifests.stream().anyMatch(manifest -> manifest.version() != 1)) {
            throw in.corrupt("a manifest is not the first of its region");
        }
        return manifests;
    }
}
