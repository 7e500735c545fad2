package terrane.core.catalog;

import terrane.core.TableId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.catalog.CatalogObject.Database;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.CatalogObject.FlowOptions;
import terrane.core.catalog.CatalogObject.FlowProgress;
import terrane.core.catalog.CatalogObject.Query;
import terrane.core.catalog.CatalogObject.Replacement;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.catalog.CatalogObject.View;
import terrane.core.catalog.ObjectKey.Kind;
import terrane.core.table.TableCodec;
import terrane.core.table.TableSchema;

/// Encodes [CatalogObject]s, for the catalog and for messages.
public final class CatalogObjectCodec {
    private CatalogObjectCodec() {}

    public static void replacement(ByteWriter out, Replacement replacement) {
        key(out, replacement.key());
        out.optional(replacement.expected(), CatalogObjectCodec::object);
        out.optional(replacement.wanted(), CatalogObjectCodec::object);
    }

    public static Replacement replacement(ByteReader in) {
        return new Replacement(
                key(in),
                in.optional(CatalogObjectCodec::object),
                in.optional(CatalogObjectCodec::object));
    }

    public static void object(ByteWriter out, CatalogObject object) {
        key(out, object.key());
        switch (object) {
            case Database database -> TableCodec.options(out, database.options());
            case View view ->
                    query(out, view.query()).list(view.columns(), TableSchema::encodeColumn);
            case CatalogObject.LogicalTable table ->
                    out.i32(table.physical().value())
                            .string(table.dataId())
                            .list(table.labels(), ByteWriter::string);
            case CatalogObject.Document document -> {
                out.string(document.text()).optional(document.owner(), ByteWriter::string);
                CoreTypeCodec.instant(out, document.updated());
            }
            case CatalogObject.GroupLease lease -> out.uuid(lease.holder()).i64(lease.renewals());
            case Flow flow -> {
                options(query(out, flow.query()), flow.options());
                out.list(flow.sources(), TableCodec::name)
                        .optional(flow.owner(), ByteWriter::string);
                CoreTypeCodec.instant(out, flow.created());
                CoreTypeCodec.instant(out, flow.updated());
                progress(out, flow.progress());
            }
        }
    }

    public static CatalogObject object(ByteReader in) {
        var key = key(in);
        return switch (key.kind()) {
            case DATABASE -> new Database(key.shortName(), TableCodec.options(in));
            case VIEW -> new View(key.name(), query(in), in.list(TableSchema::decodeColumn));
            case TABLE ->
                    new CatalogObject.LogicalTable(
                            key.name(),
                            new TableId(in.i32()),
                            in.string(),
                            in.list(ByteReader::string));
            case PIPELINE, RULES ->
                    new CatalogObject.Document(
                            key,
                            in.string(),
                            in.optional(ByteReader::string),
                            CoreTypeCodec.instant(in));
            case LEASE -> new CatalogObject.GroupLease(key.name(), in.uuid(), in.i64());
            case FLOW ->
                    new Flow(
                            key.name(),
                            query(in),
                            options(in),
                            in.list(TableCodec::name),
                            in.optional(ByteReader::string),
                            CoreTypeCodec.instant(in),
                            CoreTypeCodec.instant(in),
                            progress(in));
        };
    }

    private static void key(ByteWriter out, ObjectKey key) {
        int tag =
                switch (key.kind()) {
                    case DATABASE -> 1;
                    case VIEW -> 2;
                    case FLOW -> 3;
                    case TABLE -> 4;
                    case PIPELINE -> 5;
                    case RULES -> 6;
                    case LEASE -> 7;
                };
        TableCodec.name(out.u8(tag), key.name());
    }

    private static ObjectKey key(ByteReader in) {
        var kind =
                switch (in.u8()) {
                    case 1 -> Kind.DATABASE;
                    case 2 -> Kind.VIEW;
                    case 3 -> Kind.FLOW;
                    case 4 -> Kind.TABLE;
                    case 5 -> Kind.PIPELINE;
                    case 6 -> Kind.RULES;
                    case 7 -> Kind.LEASE;
                    default -> throw in.corrupt("unknown kind of object");
                };
        return new ObjectKey(kind, TableCodec.name(in));
    }

    private static ByteWriter query(ByteWriter out, Query query) {
        return out.string(query.sql()).string(query.schema()).string(query.stored());
    }

    private static Query query(ByteReader in) {
        return new Query(in.string(), in.string(), in.string());
    }

    private static void options(ByteWriter out, FlowOptions options) {
        TableCodec.name(out, options.sink());
        CoreTypeCodec.duration(out, options.interval());
        out.optional(options.expireAfter(), CoreTypeCodec::duration).string(options.comment());
    }

    private static FlowOptions options(ByteReader in) {
        return new FlowOptions(
                TableCodec.name(in),
                CoreTypeCodec.duration(in),
                in.optional(CoreTypeCodec::duration),
                in.string());
    }

    private static void progress(ByteWriter out, FlowProgress progress) {
        out.optional(progress.lease(), ByteWriter::uuid);
        out.list(
                progress.offsets(),
                (o, each) -> {
                    CoreTypeCodec.region(o, each.region());
                    CoreTypeCodec.offset(o, each.offset());
                });
        out.optional(progress.lastRun(), CoreTypeCodec::instant);
        out.varint(progress.rowCount()).string(progress.error());
    }

    private static FlowProgress progress(ByteReader in) {
        return new FlowProgress(
                in.optional(ByteReader::uuid),
                in.list(each ->
                        new SourceOffset(CoreTypeCodec.region(each), CoreTypeCodec.offset(each))),
                in.optional(CoreTypeCodec::instant),
                in.varint(),
                in.string());
    }
}
