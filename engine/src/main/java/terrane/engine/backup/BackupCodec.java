package terrane.engine.backup;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessCodec;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.catalog.CatalogObjectCodec;
import terrane.core.table.TableCodec;
import terrane.engine.manifest.ManifestCodec;

import java.util.Optional;
import java.util.zip.CRC32C;

/// Encodes the index of a backup as `docs/formats/backups.md` describes it.
final class BackupCodec {
    private static final int FORM_OF_TABLES = 1;
    private static final int FORM = 2;
    private static final int CHECKSUM_BYTES = 4;

    private BackupCodec() {}

    static byte[] encode(Backup backup) {
        var out = new ByteWriter(1024);
        out.u8(backup.definitions().isPresent() ? FORM : FORM_OF_TABLES);
        out.uuid(backup.cluster().value()).string(backup.name());
        CoreTypeCodec.instant(out, backup.taken());
        out.list(
                backup.tables(),
                (o, table) -> {
                    TableCodec.table(o, table.table());
                    o.list(
                            table.regions(),
                            (each, manifest) -> each.bytes(ManifestCodec.encode(manifest)));
                });
        backup.definitions().ifPresent(definitions -> definitions(out, definitions));
        out.i32(checksum(out.toBytes(), out.size()));
        return out.toBytes();
    }

    private static void definitions(ByteWriter out, Backup.Definitions definitions) {
        out.bool(definitions.isWhole()).list(definitions.objects(), CatalogObjectCodec::object);
        out.optional(definitions.users(), (o, users) -> o.list(users, AccessCodec::user));
    }

    private static Backup.Definitions definitions(ByteReader in) {
        return new Backup.Definitions(
                in.bool(),
                in.list(CatalogObjectCodec::object),
                in.optional(each -> each.list(AccessCodec::user)));
    }

    /// @throws TerraneException.Rejected if a later release has written the index
    /// @throws terrane.core.TerraneException.Corrupt if the bytes are damaged
    static Backup decode(byte[] bytes) {
        int length = bytes.length - CHECKSUM_BYTES;
        if (length < 1) {
            throw new ByteReader(bytes).corrupt("index of a backup is shorter than its checksum");
        }
        var in = new ByteReader(bytes, 0, length);
        if (checksum(bytes, length) != new ByteReader(bytes, length, CHECKSUM_BYTES).i32()) {
            throw in.corrupt("index of a backup does not match its checksum");
        }
        if (Byte.toUnsignedInt(bytes[0]) > FORM) {
            throw TerraneException.rejected(
                    ErrorCode.FORMAT_TOO_NEW,
                    "a later release has written a backup in this store; use that release: form=%d"
                            + " form_max=%d",
                    Byte.toUnsignedInt(bytes[0]),
                    FORM);
        }
        int form = in.version(FORM, "index of a backup");
        var backup =
                new Backup(
                        new ClusterId(in.uuid()),
                        in.string(),
                        CoreTypeCodec.instant(in),
                        in.list(each ->
                                new Backup.TableBackup(
                                        TableCodec.table(each),
                                        each.list(o -> ManifestCodec.decode(o.bytes())))),
                        form == FORM_OF_TABLES ? Optional.empty() : Optional.of(definitions(in)));
        in.end("index of a backup");
        return backup;
    }

    private static int checksum(byte[] bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
