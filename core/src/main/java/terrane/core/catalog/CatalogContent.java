package terrane.core.catalog;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.logical.LogicalEntry;
import terrane.core.catalog.logical.LogicalTableCodec;
import terrane.core.table.Table;
import terrane.core.table.TableCodec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What clients have defined in a cluster, as a frontend tells it to a backup or a restore.
///
/// @param tables those with regions, without dropped ones
/// @param objects without leases
public record CatalogContent(List<Table> tables, List<CatalogObject> objects) {
    private static final int FORM = 1;

    /// The logical tables follow the other objects, in the form of [LogicalTableCodec].
    private static final int FORM_WITH_MANY = 2;

    /// More than fit into a catalog below format level 4, whose programs do not know that form.
    private static final int MANY_BYTES = 6 << 20;

    public CatalogContent {
        tables = tables.stream().filter(table -> !table.name().isDropped()).toList();
        objects =
                objects.stream()
                        .filter(object -> !(object instanceof CatalogObject.GroupLease))
                        .toList();
    }

    public byte[] encode() {
        return encode(tables, objects::stream);
    }

    /// Encodes a content without holding all of its objects at once.
    ///
    /// @param objects is called several times
    public static byte[] encode(List<Table> tables, Supplier<Stream<CatalogObject>> objects) {
        var out = new ByteWriter();
        if (!areMany(objects.get())) {
            var content = new CatalogContent(tables, objects.get().toList());
            return content.write(out.u8(FORM)).toBytes();
        }
        var others = objects.get().filter(each -> !(each instanceof CatalogObject.LogicalTable));
        new CatalogContent(tables, others.toList()).write(out.u8(FORM_WITH_MANY));
        LogicalTableCodec.write(
                out, logical(objects.get()).map(table -> LogicalEntry.of(table, 0)).iterator());
        return out.toBytes();
    }

    private ByteWriter write(ByteWriter out) {
        return out.list(tables, TableCodec::table).list(objects, CatalogObjectCodec::object);
    }

    private static Stream<CatalogObject.LogicalTable> logical(Stream<CatalogObject> objects) {
        return objects.filter(CatalogObject.LogicalTable.class::isInstance)
                .map(CatalogObject.LogicalTable.class::cast);
    }

    private static boolean areMany(Stream<CatalogObject> objects) {
        var out = new ByteWriter();
        return logical(objects)
                .anyMatch(object -> {
                    CatalogObjectCodec.object(out, object);
                    return out.size() > MANY_BYTES;
                });
    }

    /// @throws terrane.core.TerraneException.Corrupt if the bytes are something else
    public static CatalogContent decode(byte[] bytes) {
        var in = new ByteReader(bytes);
        int form = in.version(FORM_WITH_MANY, "content of the catalog");
        var tables = in.list(TableCodec::table);
        var objects = new ArrayList<>(in.list(CatalogObjectCodec::object));
        if (form == FORM_WITH_MANY) {
            LogicalTableCodec.read(in, entry -> objects.add(entry.toTable()));
            objects.sort(Comparator.comparing(CatalogObject::key));
        }
        in.end("content of the catalog");
        return new CatalogContent(tables, objects);
    }
}
