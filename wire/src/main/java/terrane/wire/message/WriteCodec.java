package terrane.wire.message;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.rows.NumberedBatch;
import terrane.core.wal.IdempotencyKey;
import terrane.wire.message.RegionRequest.SeriesOutcome;
import terrane.wire.message.RegionRequest.Write;
import terrane.wire.message.RegionRequest.WriteAll;
import terrane.wire.message.RegionRequest.WriteOutcome;
import terrane.wire.message.RegionRequest.WriteSeries;
import terrane.wire.message.RegionRequest.Written;
import terrane.wire.message.RegionRequest.WrittenAll;
import terrane.wire.message.RegionRequest.WrittenSeries;

import java.util.stream.Stream;

/// Encodes and decodes writes and their replies: tags 40, 50, and 245 to 251 but 249.
final class WriteCodec {
    private WriteCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                MessageType.request(
                        40, Write.class, Written.class, WriteCodec::write, in -> write(in)),
                MessageType.reply(50, Written.class, WriteCodec::written, in -> written(in)),
                MessageType.request(
                        245,
                        WriteAll.class,
                        WrittenAll.class,
                        (out, m) -> out.list(m.writes(), WriteCodec::write),
                        in -> new WriteAll(in.list(WriteCodec::write))),
                MessageType.request(
                        247,
                        RegionRequest.GetOffsets.class,
                        RegionRequest.Offsets.class,
                        (out, m) -> out.list(m.regions(), CoreTypeCodec::region),
                        in -> new RegionRequest.GetOffsets(in.list(CoreTypeCodec::region))),
                MessageType.reply(
                        248,
                        RegionRequest.Offsets.class,
                        (out, m) -> out.list(m.applied(), CoreTypeCodec::offset),
                        in -> new RegionRequest.Offsets(in.list(CoreTypeCodec::offset))),
                MessageType.reply(
                        246,
                        WrittenAll.class,
                        (out, m) -> out.list(m.outcomes(), WriteCodec::outcome),
                        in -> new WrittenAll(in.list(WriteCodec::outcome))),
                MessageType.request(
                        250,
                        WriteSeries.class,
                        WrittenSeries.class,
                        (out, m) -> out.list(m.writes(), WriteCodec::write),
                        in -> new WriteSeries(in.list(WriteCodec::write))),
                MessageType.reply(
                        251,
                        WrittenSeries.class,
                        (out, m) -> out.list(m.outcomes(), WriteCodec::series),
                        in -> new WrittenSeries(in.list(WriteCodec::series))));
    }

    private static void outcome(ByteWriter out, WriteOutcome m) {
        out.optional(m.written(), WriteCodec::written).bool(m.isUnknown());
    }

    private static WriteOutcome outcome(ByteReader in) {
        return new WriteOutcome(in.optional(WriteCodec::written), in.bool());
    }

    private static void series(ByteWriter out, SeriesOutcome m) {
        outcome(out, m.outcome());
        out.varint(m.dictionary()).varint(m.numbers().length);
        long last = 0;
        for (int number : m.numbers()) {
            out.signed(number - last);
            last = number;
        }
    }

    private static SeriesOutcome series(ByteReader in) {
        var outcome = outcome(in);
        long dictionary = in.varint();
        int[] numbers = new int[in.count(1)];
        long last = 0;
        for (int i = 0; i < numbers.length; i++) {
            last += in.signed();
            if (last < 0 || last >= NumberedBatch.NUMBERS_MAX) {
                throw in.corrupt("series number " + last);
            }
            numbers[i] = (int) last;
        }
        return new SeriesOutcome(outcome, dictionary, numbers);
    }

    static void write(ByteWriter out, Write m) {
        CoreTypeCodec.region(out, m.region());
        CoreTypeCodec.epoch(out, m.epoch());
        CoreTypeCodec.incarnation(out, m.leader());
        out.optional(m.key(), WriteCodec::key).optional(m.since(), CoreTypeCodec::offset);
        out.varint(m.schemaVersion()).bytes(m.batch());
    }

    static Write write(ByteReader in) {
        return new Write(
                CoreTypeCodec.region(in),
                CoreTypeCodec.epoch(in),
                CoreTypeCodec.incarnation(in),
                in.optional(WriteCodec::key),
                in.optional(CoreTypeCodec::offset),
                in.varint32(),
                in.bytes());
    }

    private static void key(ByteWriter out, IdempotencyKey key) {
        CoreTypeCodec.incarnation(out, key.writer());
        out.i64(key.sequence()).varint(key.part());
    }

    private static IdempotencyKey key(ByteReader in) {
        return new IdempotencyKey(CoreTypeCodec.incarnation(in), in.i64(), in.varint32());
    }

    private static void written(ByteWriter out, Written m) {
        CoreTypeCodec.offset(out, m.offset());
        CoreTypeCodec.offset(out, m.end());
        out.optional(m.successor(), CoreTypeCodec::hint);
    }

    private static Written written(ByteReader in) {
        return new Written(
                CoreTypeCodec.offset(in),
                CoreTypeCodec.offset(in),
                in.optional(CoreTypeCodec::hint));
    }
}
