package terrane.cli.upgrade.format1;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.Catalog;
import terrane.engine.manifest.Manifest;
import terrane.engine.storage.ObjectStore;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// What a conversion keeps on shared storage.
///
///     conversion/source            the Raft log that is converted, and the metasrv that does it
///     conversion/catalog           the result; the conversion of the storage has ended
///     format-1/metasrvs/<id>       the Raft log of a metasrv that is frozen
///     format-1/regions/…           the objects that were in regions/…
///     format-1/regions/…/wal-<n>   a region's unflushed records below offset n
///
/// Everything in `format-1/` is old state. The two other objects stay, for a metasrv that is
/// converted late.
public record ConversionStore(ObjectStore store) {
    static final String REGIONS = "regions/";
    static final String OLD = "format-1/";

    private static final String SOURCE = "conversion/source";
    private static final String CATALOG = "conversion/catalog";
    private static final String LOGS = OLD + "metasrvs/";
    private static final int FORM = 1;
    private static final Pattern MANIFEST =
            Pattern.compile("regions/[0-9]+/[0-9]+/manifest/[0-9]{20}");

    /// The frozen log of a metasrv.
    record MemberLog(String member, OldRaftLog log) {
        private byte[] encode() {
            var out = new ByteWriter().u8(FORM).string(member);
            log.encode(out);
            return Checksummed.seal(out);
        }

        private static MemberLog decode(byte[] bytes) {
            return Checksummed.read(
                    bytes,
                    "copy of a Raft log",
                    in -> {
                        in.version(FORM, "copy of a Raft log");
                        return new MemberLog(in.string(), OldRaftLog.decode(in));
                    });
        }
    }

    /// Whether a conversion has begun to change regions and has not ended.
    public boolean isConverting() throws InterruptedException {
        return !store.list(SOURCE).isEmpty() && !isConverted();
    }

    public boolean isConverted() throws InterruptedException {
        return !store.list(CATALOG).isEmpty();
    }

    /// Whether a manifest is of format 1. Lists all regions, and reads one version.
    public boolean hasOldManifest() throws InterruptedException {
        return anyOldManifest().isPresent();
    }

    Optional<Manifest> anyOldManifest() throws InterruptedException {
        var name =
                store.list(REGIONS).stream()
                        .map(ObjectStore.ObjectInfo::name)
                        .filter(ConversionStore::isManifest)
                        .findFirst();
        return name.isEmpty()
                ? Optional.empty()
                : store.read(name.get()).flatMap(OldManifest::read);
    }

    static boolean isManifest(String object) {
        return MANIFEST.matcher(object).matches();
    }

    List<MemberLog> logs() throws InterruptedException {
        var logs = new ArrayList<MemberLog>();
        for (var object : store.list(LOGS)) {
            store.read(object.name()).map(MemberLog::decode).ifPresent(logs::add);
        }
        return logs;
    }

    /// Replaces what an earlier attempt has stored: the operator may have undone that one.
    void addLog(MemberLog log) throws InterruptedException {
        var name = LOGS + HexFormat.of().formatHex(log.member().getBytes(StandardCharsets.UTF_8));
        if (!Arrays.equals(create(name, log.encode()), log.encode())) {
            store.delete(name);
            create(name, log.encode());
        }
    }

    Optional<MemberLog> source() throws InterruptedException {
        return store.read(SOURCE).map(MemberLog::decode);
    }

    /// @return the source that counts: of several metasrvs that propose one, the first wins
    MemberLog proposeSource(MemberLog source) throws InterruptedException {
        return MemberLog.decode(create(SOURCE, source.encode()));
    }

    Optional<Catalog> catalog() throws InterruptedException {
        return store.read(CATALOG).map(ConversionStore::decodeCatalog);
    }

    /// @return the catalog that counts
    Catalog finish(Catalog catalog) throws InterruptedException {
        var out = new ByteWriter();
        catalog.encode(out);
        return decodeCatalog(create(CATALOG, Checksummed.seal(out)));
    }

    private static Catalog decodeCatalog(byte[] bytes) {
        return Checksummed.read(bytes, CATALOG, Catalog::decode);
    }

    /// @return the content that the object has afterwards
    private byte[] create(String name, byte[] content) throws InterruptedException {
        var _ = store.create(name, content); // whatever the outcome is, reading tells it
        return store.read(name)
                .orElseThrow(() ->
                        TerraneException.unavailable(
                                ErrorCode.STORAGE_UNAVAILABLE,
                                "cannot write to the shared storage; check storage.*, and run"
                                        + " 'terrane upgrade' again: name=%s",
                                name));
    }

    /// Moves an object of `regions/` to the old state. Safe to repeat.
    void moveAside(String object) throws InterruptedException {
        if (store.copy(object, OLD + object)) {
            store.delete(object);
        }
    }
}
