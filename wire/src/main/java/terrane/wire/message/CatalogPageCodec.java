package terrane.wire.message;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.catalog.logical.LogicalTablePage;
import terrane.core.table.TableCodec;
import terrane.wire.message.FrontendRequest.CatalogPage;
import terrane.wire.message.FrontendRequest.WatchCatalogPage;

import java.util.stream.Stream;

/// Encodes and decodes the messages that carry the catalog in pages: tags 165 and 166.
final class CatalogPageCodec {
    private CatalogPageCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                MessageType.request(
                        165,
                        WatchCatalogPage.class,
                        CatalogPage.class,
                        CatalogPageCodec::request,
                        CatalogPageCodec::request),
                MessageType.reply(
                        166, CatalogPage.class, CatalogPageCodec::reply, CatalogPageCodec::reply));
    }

    private static void request(ByteWriter out, WatchCatalogPage m) {
        out.varint(m.version()).varint(m.logicalSince()).optional(m.after(), TableCodec::name);
        CoreTypeCodec.duration(out, m.timeout());
    }

    private static WatchCatalogPage request(ByteReader in) {
        return new WatchCatalogPage(
                in.varint(),
                in.varint(),
                in.optional(TableCodec::name),
                CoreTypeCodec.duration(in));
    }

    private static void reply(ByteWriter out, CatalogPage m) {
        var page = m.logicalTables();
        out.varint(m.version())
                .bool(page.isComplete())
                .list(page.dropped(), TableCodec::name)
                .bytes(page.changed())
                .optional(page.last(), TableCodec::name)
                .optional(m.others(), FrontendRequestCodec::changes);
    }

    private static CatalogPage reply(ByteReader in) {
        return new CatalogPage(
                in.varint(),
                new LogicalTablePage(
                        in.bool(),
                        in.list(TableCodec::name),
                        in.bytes(),
                        in.optional(TableCodec::name)),
                in.optional(FrontendRequestCodec::changes));
    }
}
