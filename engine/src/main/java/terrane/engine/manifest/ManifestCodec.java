package terrane.engine.manifest;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.core.wal.IdempotencyWindow;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/// Encodes and decodes a [Manifest] as `docs/formats/manifest-file.md` describes it: a form number,
/// the fields, and a CRC-32C over both.
public final class ManifestCodec {
    private static final int FORM_WITHOUT_THINNING = 1;

    /// Only for a manifest that needs it. Files are thinned by options that need format level 4.
    /// Form 2 was that of format level 1.
    private static final int FORM = 3;

    /// Only for a manifest that a repartition has touched, which needs format level 7.
    private static final int FORM_WITH_LINEAGE = 4;

    /// Only for a manifest with deletions, which needs format level 8.
    private static final int FORM_WITH_DELETIONS = 5;

    /// Only for a manifest with thinned histograms, which needs format level 18.
    private static final int FORM_WITH_HISTOGRAMS = 6;

    private static final long DAY_SECONDS = 86_400;
    private static final int CHECKSUM_BYTES = 4;
    private static final int DIGEST_BYTES = 16;

    private ManifestCodec() {}

    public static byte[] encode(Manifest manifest) {
        var out = new ByteWriter(1024);
        int form = lowestForm(manifest);
        boolean hasLineage = form >= FORM_WITH_LINEAGE;
        boolean hasThinning = form >= FORM;
        out.u8(form);
        out.uuid(manifest.cluster().value());
        CoreTypeCodec.region(out, manifest.region());
        out.varint(manifest.version());
        writer(out, manifest.writer());
        CoreTypeCodec.partition(out, manifest.wal());
        out.string(manifest.walTopicId());
        manifest.schema().encode(out);
        CoreTypeCodec.offset(out, manifest.flushed());
        CoreTypeCodec.epoch(out, manifest.fenceEpoch());
        out.list(
                manifest.files(),
                (o, file) -> {
                    file(o, file);
                    if (hasThinning) {
                        thinning(o, file.thinning(), form);
                    }
                    if (hasLineage) {
                        o.optional(file.inheritance(), ManifestCodec::inheritance);
                    }
                });
        manifest.keys().encode(out);
        out.list(manifest.skipped(), CoreTypeCodec::offset);
        out.list(
                manifest.holds(),
                (o, hold) -> {
                    CoreTypeCodec.procedure(o, hold.snapshot());
                    o.varint(hold.version());
                });
        if (hasLineage) {
            manifest.lineage().encode(out);
        }
        if (form >= FORM_WITH_DELETIONS) {
            out.list(manifest.deletions(), ManifestCodec::deletion);
        }
        out.i32(checksum(out.toBytes(), out.size()));
        return out.toBytes();
    }

    /// Each form has the fields of the lower ones.
    private static int lowestForm(Manifest manifest) {
        if (manifest.lacksHistograms()) {
            return FORM_WITH_HISTOGRAMS;
        }
        if (!manifest.deletions().isEmpty()) {
            return FORM_WITH_DELETIONS;
        }
        if (!manifest.lineage().equals(Lineage.NONE)) {
            return FORM_WITH_LINEAGE;
        }
        return manifest.hasThinning() ? FORM : FORM_WITHOUT_THINNING;
    }

    /// @throws TerraneException.Corrupt with code CORRUPT_MANIFEST if the bytes are damaged or come
    ///   from a newer version of Terrane
    public static Manifest decode(byte[] bytes) {
        try {
            return decodeChecked(bytes);
        } catch (TerraneException.Corrupt e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_MANIFEST, "manifest cannot be read: " + e.text(), e);
        }
    }

    /// Returns the first 128 bits of the SHA-256 of the encoded manifest, in hexadecimal. Two nodes
    /// compare it to find out whether they have the same manifest.
    public static String digest(Manifest manifest) {
        return digest(encode(manifest));
    }

    /// As [#digest], of the files and keys alone.
    public static String contentDigest(Manifest manifest) {
        var out = new ByteWriter(1024).list(manifest.files(), ManifestCodec::file);
        manifest.keys().encode(out);
        return digest(out.toBytes());
    }

    private static String digest(byte[] bytes) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
            return HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static Manifest decodeChecked(byte[] bytes) {
        int length = bytes.length - CHECKSUM_BYTES;
        if (length < 1) {
            throw new ByteReader(bytes).corrupt("shorter than its checksum");
        }
        // Check the form first: a newer one may have another checksum.
        int form = Byte.toUnsignedInt(bytes[0]);
        if (form != FORM_WITHOUT_THINNING && (form < FORM || form > FORM_WITH_HISTOGRAMS)) {
            throw new ByteReader(bytes)
                    .corrupt(
                            "manifest has version %d, this program reads %d and %d to %d"
                                    .formatted(
                                            form,
                                            FORM_WITHOUT_THINNING,
                                            FORM,
                                            FORM_WITH_HISTOGRAMS));
        }
        int expected = new ByteReader(bytes, length, CHECKSUM_BYTES).i32();
        if (checksum(bytes, length) != expected) {
            throw new ByteReader(bytes).corrupt("checksum does not match");
        }
        var in = new ByteReader(bytes, 0, length);
        var manifest = fields(in, in.u8());
        in.end("manifest");
        return manifest;
    }

    private static Manifest fields(ByteReader in, int form) {
        return new Manifest(
                new ClusterId(in.uuid()),
                CoreTypeCodec.region(in),
                in.varint(),
                new Manifest.Writer(
                        CoreTypeCodec.epoch(in), CoreTypeCodec.incarnation(in), in.i64()),
                CoreTypeCodec.partition(in),
                in.string(),
                TableSchema.decode(in),
                CoreTypeCodec.offset(in),
                CoreTypeCodec.epoch(in),
                in.list(each -> file(each, form)),
                IdempotencyWindow.Image.decode(in),
                in.list(CoreTypeCodec::offset),
                in.list(each -> new Manifest.Hold(CoreTypeCodec.procedure(each), each.varint())),
                form >= FORM_WITH_LINEAGE ? Lineage.decode(in) : Lineage.NONE,
                form >= FORM_WITH_DELETIONS ? in.list(ManifestCodec::deletion) : List.of());
    }

    private static void deletion(ByteWriter out, Manifest.Deletion deletion) {
        CoreTypeCodec.offset(out, deletion.offset());
        out.signed(deletion.times().from()).signed(deletion.times().to());
    }

    private static Manifest.Deletion deletion(ByteReader in) {
        return new Manifest.Deletion(
                CoreTypeCodec.offset(in), new TimeRange(in.signed(), in.signed()));
    }

    private static Manifest.DataFile file(ByteReader in, int form) {
        var file = form == FORM_WITHOUT_THINNING ? file(in) : file(in).with(thinning(in, form));
        return form >= FORM_WITH_LINEAGE
                ? in.optional(ManifestCodec::inheritance)
                        .map(from -> file.inherited(from, file.lastOffset()))
                        .orElse(file)
                : file;
    }

    private static void inheritance(ByteWriter out, Manifest.Inheritance inheritance) {
        CoreTypeCodec.region(out, inheritance.folder());
        out.varint(inheritance.parts());
    }

    private static Manifest.Inheritance inheritance(ByteReader in) {
        var inheritance = new Manifest.Inheritance(CoreTypeCodec.region(in), in.varint32());
        if (inheritance.parts() < 1) {
            throw in.corrupt("parts of an inherited file");
        }
        return inheritance;
    }

    private static void writer(ByteWriter out, Manifest.Writer writer) {
        CoreTypeCodec.epoch(out, writer.epoch());
        CoreTypeCodec.incarnation(out, writer.incarnation());
        out.i64(writer.nonce());
    }

    private static void file(ByteWriter out, Manifest.DataFile file) {
        RegionPaths.encodeFile(out, file.name());
        out.varint(file.sizeBytes()).varint(file.rowCount());
        out.signed(file.minTime()).signed(file.maxTime() - file.minTime());
        CoreTypeCodec.offset(out, file.firstOffset());
        out.varint(file.lastOffset().minus(file.firstOffset()));
        out.varint(file.schemaVersion()).bool(file.hasState());
    }

    private static Manifest.DataFile file(ByteReader in) {
        var name = RegionPaths.decodeFile(in);
        long sizeBytes = in.varint();
        long rowCount = in.varint();
        long minTime = in.signed();
        long maxTime = minTime + in.signed();
        var firstOffset = CoreTypeCodec.offset(in);
        long lastOffset = firstOffset.value() + in.varint();
        if (lastOffset < 0) {
            throw in.corrupt("offsets of a data file");
        }
        return new Manifest.DataFile(
                name,
                sizeBytes,
                rowCount,
                minTime,
                maxTime,
                firstOffset,
                new WalOffset(lastOffset),
                in.varint32(),
                in.bool());
    }

    private static void thinning(ByteWriter out, FileThinning thinning, int form) {
        out.varint(thinning.rules()).varint(thinning.intervalSeconds());
        if (thinning.intervalSeconds() > 0) {
            out.signed(thinning.times().from()).signed(thinning.times().to());
            if (form >= FORM_WITH_HISTOGRAMS) {
                out.bool(thinning.lacksHistograms());
            }
        }
    }

    private static FileThinning thinning(ByteReader in, int form) {
        var applied = FileThinning.NONE.withRules(in.varint());
        long seconds = in.varint();
        if (seconds == 0) {
            return applied;
        }
        if (seconds < 0 || DAY_SECONDS % seconds != 0) {
            throw in.corrupt("interval of a thinned file");
        }
        var times = new TimeRange(in.signed(), in.signed());
        return applied.and(seconds, times, form >= FORM_WITH_HISTOGRAMS && in.bool());
    }

    private static int checksum(byte[] bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
