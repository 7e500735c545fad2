package terrane.core.catalog;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.Table;
import terrane.core.table.TableCodec;

import java.util.List;

/// What clients have defined in a cluster, as a frontend tells it to a backup or a restore.
///
/// @param tables those with regions, without dropped ones
/// @param objects without leases
public record CatalogContent(List<Table> tables, List<CatalogObject> objects) {
    private static final int FORM = 1;

    public CatalogContent {
        tables = tables.stream().filter(table -> !table.name().isDropped()).toList();
        objects =
                objects.stream()
                        .filter(object -> !(object instanceof CatalogObject.GroupLease))
                        .toList();
    }

    public byte[] encode() {
        var out = new ByteWriter();
        out.u8(FORM).list(tables, TableCodec::table).list(objects, CatalogObjectCodec::object);
        return out.toBytes();
    }

    /// @throws terrane.core.TerraneException.Corrupt if the bytes are something else
    public static CatalogContent decode(byte[] bytes) {
        var in = new ByteReader(bytes);
        in.version(FORM, "content of the catalog");
        var content =
                new CatalogContent(in.list(TableCodec::table), in.list(CatalogObjectCodec::object));
        in.end("content of the catalog");
        return content;
    }
}
