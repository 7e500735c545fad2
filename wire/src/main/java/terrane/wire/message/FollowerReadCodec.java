package terrane.wire.message;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.wire.Reply;
import terrane.wire.message.RegionRequest.AwaitPositions;
import terrane.wire.message.RegionRequest.FollowerRead;
import terrane.wire.message.RegionRequest.FollowerTextRead;
import terrane.wire.message.RegionRequest.GetReadPosition;
import terrane.wire.message.RegionRequest.ReadPosition;
import terrane.wire.message.RegionRequest.ReadPositions;

import java.util.stream.Stream;

/// Encodes and decodes the messages of reads from followers: tags 230 to 239.
final class FollowerReadCodec {
    private FollowerReadCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                MessageType.request(
                        230,
                        GetReadPosition.class,
                        ReadPosition.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                        },
                        in ->
                                new GetReadPosition(
                                        CoreTypeCodec.region(in), CoreTypeCodec.epoch(in))),
                MessageType.reply(
                        231,
                        ReadPosition.class,
                        FollowerReadCodec::writePosition,
                        FollowerReadCodec::readPosition),
                MessageType.request(
                        232,
                        AwaitPositions.class,
                        Reply.Ack.class,
                        (out, m) -> positions(out, m.positions()),
                        in -> new AwaitPositions(positions(in))),
                MessageType.request(
                        233,
                        FollowerRead.class,
                        RegionRequest.AnalyzeReply.class,
                        (out, m) -> MessageCodec.encode(positions(out, m.positions()), m.request()),
                        in ->
                                new FollowerRead(
                                        positions(in),
                                        MessageCodec.decode(in, RegionRequest.ChunkRequest.class))),
                MessageType.request(
                        234,
                        FollowerTextRead.class,
                        RegionRequest.TextChunk.class,
                        (out, m) -> MessageCodec.encode(positions(out, m.positions()), m.request()),
                        in ->
                                new FollowerTextRead(
                                        positions(in),
                                        MessageCodec.decode(in, RegionRequest.SelectText.class))));
    }

    private static ByteWriter positions(ByteWriter out, ReadPositions positions) {
        return out.list(positions.regions(), FollowerReadCodec::writePosition)
                .bool(positions.isExact());
    }

    private static ReadPositions positions(ByteReader in) {
        return new ReadPositions(in.list(FollowerReadCodec::readPosition), in.bool());
    }

    private static void writePosition(ByteWriter out, ReadPosition position) {
        CoreTypeCodec.region(out, position.region());
        CoreTypeCodec.offset(out, position.applied());
        out.i64(position.manifestVersion()).i32(position.schemaVersion());
    }

    private static ReadPosition readPosition(ByteReader in) {
        return new ReadPosition(
                CoreTypeCodec.region(in), CoreTypeCodec.offset(in), in.i64(), in.i32());
    }
}
