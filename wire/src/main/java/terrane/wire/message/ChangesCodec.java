package terrane.wire.message;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.scan.TimeRange;
import terrane.wire.message.RegionRequest.ChangedTimes;
import terrane.wire.message.RegionRequest.InheritedChanges;
import terrane.wire.message.RegionRequest.ListChanges;
import terrane.wire.message.RegionRequest.ListInheritedChanges;

import java.util.stream.Stream;

/// Encodes and decodes the messages by which flows learn what has changed: tags 134, 135, 240 and
/// 241.
final class ChangesCodec {
    private ChangesCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                MessageType.request(
                        134,
                        ListChanges.class,
                        ChangedTimes.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            CoreTypeCodec.offset(out, m.since());
                        },
                        in ->
                                new ListChanges(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.offset(in))),
                MessageType.reply(
                        135, ChangedTimes.class, ChangesCodec::writeTimes, ChangesCodec::readTimes),
                MessageType.request(
                        240,
                        ListInheritedChanges.class,
                        InheritedChanges.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            out.list(m.since(), ChangesCodec::writeOffset);
                        },
                        in ->
                                new ListInheritedChanges(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        in.list(ChangesCodec::readOffset))),
                MessageType.reply(
                        241,
                        InheritedChanges.class,
                        (out, m) -> out.optional(m.changes(), ChangesCodec::writeTimes),
                        in -> new InheritedChanges(in.optional(ChangesCodec::readTimes))));
    }

    private static void writeTimes(ByteWriter out, ChangedTimes changes) {
        out.list(changes.times(), (to, times) -> to.signed(times.from()).signed(times.to()));
        CoreTypeCodec.offset(out, changes.applied());
    }

    private static ChangedTimes readTimes(ByteReader in) {
        return new ChangedTimes(
                in.list(each -> new TimeRange(each.signed(), each.signed())),
                CoreTypeCodec.offset(in));
    }

    private static void writeOffset(ByteWriter out, SourceOffset offset) {
        CoreTypeCodec.region(out, offset.region());
        CoreTypeCodec.offset(out, offset.offset());
    }

    private static SourceOffset readOffset(ByteReader in) {
        return new SourceOffset(CoreTypeCodec.region(in), CoreTypeCodec.offset(in));
    }
}
