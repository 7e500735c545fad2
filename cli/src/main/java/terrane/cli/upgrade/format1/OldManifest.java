package terrane.cli.upgrade.format1;

import terrane.core.ClusterId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.wal.IdempotencyKey;
import terrane.core.wal.IdempotencyWindow;
import terrane.engine.manifest.Manifest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads a manifest version in format 1.
final class OldManifest {
    private OldManifest() {}

    /// @return empty if the bytes are damaged or of another format. The files of the result are
    ///   still those of format 1
    static Optional<Manifest> read(byte[] bytes) {
        try {
            return Optional.of(Checksummed.read(bytes, "manifest", OldManifest::manifest));
        } catch (TerraneException.Corrupt e) {
            return Optional.empty();
        }
    }

    private static Manifest manifest(ByteReader in) {
        // The release wrote form 2 only. Form 1 is that of format 2.
        if (in.u8() != 2) {
            throw in.corrupt("manifest of another form");
        }
        return new Manifest(
                new ClusterId(in.uuid()),
                CoreTypeCodec.region(in),
                in.varint(),
                new Manifest.Writer(
                        CoreTypeCodec.epoch(in), CoreTypeCodec.incarnation(in), in.i64()),
                CoreTypeCodec.partition(in),
                in.string(),
                OldTables.schema(in),
                CoreTypeCodec.offset(in),
                CoreTypeCodec.epoch(in),
                in.list(OldManifest::file),
                keys(in),
                in.list(CoreTypeCodec::offset),
                List.of());
    }

    private static Manifest.DataFile file(ByteReader in) {
        return new Manifest.DataFile(
                in.string(),
                in.varint(),
                in.varint(),
                in.signed(),
                in.signed(),
                CoreTypeCodec.offset(in),
                CoreTypeCodec.offset(in),
                in.varint32(),
                false);
    }

    private static IdempotencyWindow.Image keys(ByteReader in) {
        in.version(1, "key window");
        var floor = CoreTypeCodec.offset(in);
        var writers = in.list(CoreTypeCodec::incarnation);
        var entries = new ArrayList<IdempotencyWindow.Entry>();
        long offset = 0;
        for (int left = in.count(4); left > 0; left--) {
            offset += in.varint();
            int writer = in.varint32();
            if (writer >= writers.size() || offset < 0) {
                throw in.corrupt("entry of the key window");
            }
            var key = new IdempotencyKey(writers.get(writer), in.varint(), in.varint32());
            entries.add(new IdempotencyWindow.Entry(key, new WalOffset(offset)));
        }
        return new IdempotencyWindow.Image(floor, entries);
    }
}
