package terrane.core.recovery;

import terrane.core.ClusterId;
import terrane.core.TableId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.RecoveryChanges;

import java.time.Instant;

/// The catalog of one moment, as shared storage keeps it.
///
/// @param version of the catalog
/// @param nextTable the id that its next table would have got
/// @param taken by the wall clock of its writer; for people
/// @param content the encoded catalog; empty if `mode` is [CopyMode#OFF]
public record CatalogCopy(
        ClusterId cluster,
        long version,
        TableId nextTable,
        Instant taken,
        CopyMode mode,
        byte[] content) {

    /// Call this while the catalog does not change. It must have a cluster id.
    public static CatalogCopy of(Catalog catalog, CopyMode mode, Instant taken) {
        byte[] content =
                switch (mode) {
                    case ALL -> encode(catalog);
                    case WITHOUT_USERS -> withoutUsers(catalog);
                    case OFF -> new byte[0];
                };
        return new CatalogCopy(
                catalog.cluster().orElseThrow(),
                catalog.version(),
                RecoveryChanges.nextTable(catalog),
                taken,
                mode,
                content);
    }

    private static byte[] encode(Catalog catalog) {
        var out = new ByteWriter();
        catalog.encode(out);
        return out.toBytes();
    }

    private static byte[] withoutUsers(Catalog catalog) {
        var out = new ByteWriter();
        catalog.encodeWithoutUsers(out);
        return out.toBytes();
    }

    public boolean hasCatalog() {
        return mode != CopyMode.OFF;
    }

    /// Decodes the content anew with each call.
    public Catalog catalog() {
        var in = new ByteReader(content);
        var catalog = Catalog.decode(in);
        in.end("copy of the catalog");
        return catalog;
    }

    public Era era() {
        return Era.of(version);
    }
}
