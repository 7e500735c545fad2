package terrane.wire.message;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.table.TableCodec;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest.ListRefusedRows;
import terrane.wire.message.FrontendRequest.RefusedRowsList;
import terrane.wire.message.FrontendRequest.ReportRefusedRows;

import java.util.stream.Stream;

/// Encodes and decodes the messages about refused rows: tags 152 to 154.
final class RefusedRowsCodec {
    private RefusedRowsCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                MessageType.request(
                        152,
                        ReportRefusedRows.class,
                        Reply.Ack.class,
                        (out, m) -> out.list(m.entries(), RefusedRowsCodec::entry),
                        in -> new ReportRefusedRows(in.list(RefusedRowsCodec::entry))),
                MessageType.request(
                        153,
                        ListRefusedRows.class,
                        RefusedRowsList.class,
                        (out, m) -> {},
                        in -> new ListRefusedRows()),
                MessageType.reply(
                        154,
                        RefusedRowsList.class,
                        (out, m) -> out.list(m.entries(), RefusedRowsCodec::entry),
                        in -> new RefusedRowsList(in.list(RefusedRowsCodec::entry))));
    }

    private static void entry(ByteWriter out, RefusedRowsReport m) {
        CoreTypeCodec.instant(out, m.at());
        out.string(m.protocol());
        TableCodec.name(out, m.table());
        out.string(m.reason()).string(m.excerpt()).varint(m.count()).string(m.client());
        out.optional(m.user(), ByteWriter::string);
        CoreTypeCodec.address(out, m.frontend());
    }

    private static RefusedRowsReport entry(ByteReader in) {
        return new RefusedRowsReport(
                CoreTypeCodec.instant(in),
                in.string(),
                TableCodec.name(in),
                in.string(),
                in.string(),
                in.varint(),
                in.string(),
                in.optional(ByteReader::string),
                CoreTypeCodec.address(in));
    }
}
