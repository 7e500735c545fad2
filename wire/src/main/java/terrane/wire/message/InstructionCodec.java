package terrane.wire.message;

import terrane.core.Epoch;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.table.TableSchema;
import terrane.core.wal.UnflushedSum;
import terrane.wire.Reply;

import java.util.stream.Stream;

/// Encodes and decodes [Instruction]s and their replies: tags 10 to 39 and 120 to 129.
final class InstructionCodec {
    private InstructionCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                        following(),
                        hot(),
                        handingOver(),
                        leading(),
                        maintenance(),
                        snapshots(),
                        replies())
                .flatMap(types -> types);
    }

    private static Stream<MessageType<?>> following() {
        return Stream.of(
                MessageType.request(
                        10,
                        Instruction.SendHeartbeat.class,
                        Reply.Ack.class,
                        (out, m) -> {},
                        in -> new Instruction.SendHeartbeat()),
                MessageType.request(
                        11,
                        Instruction.OpenFollower.class,
                        Instruction.Progress.class,
                        (out, m) -> {
                            CoreTypeCodec.procedure(out, m.procedure());
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.partition(out, m.wal());
                            m.schema().encode(out);
                        },
                        in ->
                                new Instruction.OpenFollower(
                                        CoreTypeCodec.procedure(in),
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.partition(in),
                                        TableSchema.decode(in))),
                MessageType.request(
                        12,
                        Instruction.AwaitApplied.class,
                        Instruction.Progress.class,
                        (out, m) -> {
                            CoreTypeCodec.procedure(out, m.procedure());
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.offset(out, m.offset());
                            out.varint(m.manifestVersion());
                            CoreTypeCodec.duration(out, m.timeout());
                        },
                        in ->
                                new Instruction.AwaitApplied(
                                        CoreTypeCodec.procedure(in),
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.offset(in),
                                        in.varint(),
                                        CoreTypeCodec.duration(in))),
                MessageType.request(
                        20,
                        Instruction.Close.class,
                        Reply.Ack.class,
                        (out, m) -> step(out, m.procedure(), m.region(), m.epoch()),
                        in -> step(in, Instruction.Close::new)),
                MessageType.request(
                        23,
                        Instruction.Drop.class,
                        Reply.Ack.class,
                        (out, m) -> CoreTypeCodec.region(out, m.region()),
                        in -> new Instruction.Drop(CoreTypeCodec.region(in))));
    }

    private static Stream<MessageType<?>> hot() {
        return Stream.of(
                MessageType.request(
                        24,
                        Instruction.Follow.class,
                        Instruction.FollowReply.class,
                        (out, m) -> out.list(m.regions(), InstructionCodec::hot),
                        in -> new Instruction.Follow(in.list(InstructionCodec::hot))),
                MessageType.request(
                        27,
                        Instruction.GetRecentReads.class,
                        Instruction.RecentReads.class,
                        (out, m) -> step(out, m.procedure(), m.region(), m.epoch()),
                        in -> step(in, Instruction.GetRecentReads::new)),
                MessageType.request(
                        28,
                        Instruction.PrefetchFiles.class,
                        Reply.Ack.class,
                        (out, m) -> {
                            CoreTypeCodec.procedure(out, m.procedure());
                            CoreTypeCodec.region(out, m.region());
                            out.list(m.files(), ByteWriter::string);
                        },
                        in ->
                                new Instruction.PrefetchFiles(
                                        CoreTypeCodec.procedure(in),
                                        CoreTypeCodec.region(in),
                                        in.list(ByteReader::string))),
                MessageType.request(
                        29,
                        Instruction.WarmCaches.class,
                        Reply.Ack.class,
                        InstructionCodec::warmCaches,
                        in -> warmCaches(in)));
    }

    private static Stream<MessageType<?>> handingOver() {
        return Stream.of(
                MessageType.request(
                        13,
                        Instruction.GetPosition.class,
                        Instruction.Position.class,
                        (out, m) -> step(out, m.procedure(), m.region(), m.epoch()),
                        in -> step(in, Instruction.GetPosition::new)),
                MessageType.request(
                        14,
                        Instruction.Freeze.class,
                        Instruction.Position.class,
                        (out, m) -> step(out, m.procedure(), m.region(), m.epoch()),
                        in -> step(in, Instruction.Freeze::new)),
                MessageType.request(
                        15,
                        Instruction.Thaw.class,
                        Reply.Ack.class,
                        (out, m) -> step(out, m.procedure(), m.region(), m.epoch()),
                        in -> step(in, Instruction.Thaw::new)),
                MessageType.request(
                        16,
                        Instruction.PrepareToLead.class,
                        Reply.Ack.class,
                        (out, m) -> step(out, m.procedure(), m.region(), m.epoch()),
                        in -> step(in, Instruction.PrepareToLead::new)),
                MessageType.request(
                        17,
                        Instruction.HandOver.class,
                        Instruction.HandedOver.class,
                        (out, m) -> {
                            step(out, m.procedure(), m.region(), m.epoch());
                            CoreTypeCodec.hint(out, m.successor());
                        },
                        in ->
                                new Instruction.HandOver(
                                        CoreTypeCodec.procedure(in),
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.hint(in))));
    }

    private static Stream<MessageType<?>> leading() {
        return Stream.of(
                MessageType.request(
                        18,
                        Instruction.AwaitLead.class,
                        Instruction.Leading.class,
                        (out, m) -> {
                            step(out, m.procedure(), m.region(), m.epoch());
                            CoreTypeCodec.duration(out, m.timeout());
                        },
                        in ->
                                new Instruction.AwaitLead(
                                        CoreTypeCodec.procedure(in),
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.duration(in))),
                MessageType.request(
                        25,
                        Instruction.Claim.class,
                        Instruction.ClaimReply.class,
                        InstructionCodec::claim,
                        InstructionCodec::claim),
                MessageType.request(
                        21,
                        Instruction.Alter.class,
                        Reply.Ack.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            m.schema().encode(out);
                        },
                        in ->
                                new Instruction.Alter(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        TableSchema.decode(in))));
    }

    private static Stream<MessageType<?>> maintenance() {
        return Stream.of(
                MessageType.request(
                        22,
                        Instruction.Flush.class,
                        Instruction.Position.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                        },
                        in ->
                                new Instruction.Flush(
                                        CoreTypeCodec.region(in), CoreTypeCodec.epoch(in))),
                MessageType.request(
                        26,
                        Instruction.Compact.class,
                        Instruction.Position.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                        },
                        in ->
                                new Instruction.Compact(
                                        CoreTypeCodec.region(in), CoreTypeCodec.epoch(in))));
    }

    private static Stream<MessageType<?>> snapshots() {
        return Stream.of(
                MessageType.request(
                        120,
                        Instruction.Hold.class,
                        Instruction.Held.class,
                        (out, m) -> step(out, m.snapshot(), m.region(), m.epoch()),
                        in -> step(in, Instruction.Hold::new)),
                MessageType.request(
                        121,
                        Instruction.Release.class,
                        Reply.Ack.class,
                        (out, m) -> step(out, m.snapshot(), m.region(), m.epoch()),
                        in -> step(in, Instruction.Release::new)),
                MessageType.reply(
                        122,
                        Instruction.Held.class,
                        (out, m) ->
                                out.varint(m.manifestVersion())
                                        .varint(m.rowCount())
                                        .varint(m.sizeBytes()),
                        in -> new Instruction.Held(in.varint(), in.varint(), in.varint())),
                MessageType.reply(
                        123,
                        Instruction.Copying.class,
                        (out, m) -> {
                            CoreTypeCodec.epoch(out, m.epoch());
                            out.varint(m.copied()).varint(m.files());
                        },
                        in ->
                                new Instruction.Copying(
                                        CoreTypeCodec.epoch(in), in.varint(), in.varint())));
    }

    private static Stream<MessageType<?>> replies() {
        return Stream.of(
                MessageType.reply(
                        30,
                        Instruction.Progress.class,
                        InstructionCodec::progress,
                        in -> progress(in)),
                MessageType.reply(
                        35,
                        Instruction.FollowReply.class,
                        (out, m) ->
                                out.list(
                                        m.regions(),
                                        (o, hot) -> {
                                            CoreTypeCodec.region(o, hot.region());
                                            progress(o, hot.progress());
                                        }),
                        in ->
                                new Instruction.FollowReply(
                                        in.list(each ->
                                                new Instruction.RegionProgress(
                                                        CoreTypeCodec.region(each),
                                                        progress(each))))),
                MessageType.reply(
                        31,
                        Instruction.Position.class,
                        InstructionCodec::position,
                        in -> position(in)),
                MessageType.reply(
                        39,
                        Instruction.RecentReads.class,
                        InstructionCodec::recentReads,
                        in -> recentReads(in)),
                MessageType.reply(
                        32,
                        Instruction.HandedOver.class,
                        InstructionCodec::handedOver,
                        in -> handedOver(in)),
                MessageType.reply(
                        37, Instruction.Leading.class, InstructionCodec::led, in -> led(in)),
                MessageType.reply(
                        34,
                        Instruction.Replaying.class,
                        (out, m) -> {
                            CoreTypeCodec.epoch(out, m.epoch());
                            CoreTypeCodec.offset(out, m.applied());
                            CoreTypeCodec.offset(out, m.end());
                        },
                        in ->
                                new Instruction.Replaying(
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.offset(in),
                                        CoreTypeCodec.offset(in))),
                MessageType.reply(
                        36,
                        Instruction.FoundUnreadableRecord.class,
                        InstructionCodec::poisoned,
                        in -> poisoned(in)));
    }

    private static void position(ByteWriter out, Instruction.Position position) {
        CoreTypeCodec.offset(out, position.applied());
        CoreTypeCodec.offset(out, position.flushed());
        out.varint(position.manifestVersion());
        CoreTypeCodec.duration(out, position.appendLatency());
    }

    private static Instruction.Position position(ByteReader in) {
        return new Instruction.Position(
                CoreTypeCodec.offset(in),
                CoreTypeCodec.offset(in),
                in.varint(),
                CoreTypeCodec.duration(in));
    }

    private static void hot(ByteWriter out, Instruction.FollowedRegion hot) {
        CoreTypeCodec.region(out, hot.region());
        CoreTypeCodec.partition(out, hot.wal());
        CoreTypeCodec.offset(out, hot.flushed());
    }

    private static Instruction.FollowedRegion hot(ByteReader in) {
        return new Instruction.FollowedRegion(
                CoreTypeCodec.region(in), CoreTypeCodec.partition(in), CoreTypeCodec.offset(in));
    }

    private static void progress(ByteWriter out, Instruction.Progress m) {
        CoreTypeCodec.offset(out, m.applied());
        CoreTypeCodec.offset(out, m.end());
        out.varint(m.manifestVersion()).varint(m.recordsPerSecond());
    }

    private static Instruction.Progress progress(ByteReader in) {
        return new Instruction.Progress(
                CoreTypeCodec.offset(in), CoreTypeCodec.offset(in), in.varint(), in.varint());
    }

    private static void poisoned(ByteWriter out, Instruction.FoundUnreadableRecord m) {
        CoreTypeCodec.epoch(out, m.epoch());
        CoreTypeCodec.offset(out, m.offset());
        out.bool(m.canSkip()).string(m.reason());
    }

    private static Instruction.FoundUnreadableRecord poisoned(ByteReader in) {
        return new Instruction.FoundUnreadableRecord(
                CoreTypeCodec.epoch(in), CoreTypeCodec.offset(in), in.bool(), in.string());
    }

    private static void handedOver(ByteWriter out, Instruction.HandedOver m) {
        CoreTypeCodec.epoch(out, m.epoch());
        CoreTypeCodec.offset(out, m.fence());
        out.varint(m.manifestVersion()).string(m.manifestDigest());
        m.unflushed().encode(out);
        CoreTypeCodec.duration(out, m.stopToFence());
    }

    private static Instruction.HandedOver handedOver(ByteReader in) {
        return new Instruction.HandedOver(
                CoreTypeCodec.epoch(in),
                CoreTypeCodec.offset(in),
                in.varint(),
                in.string(),
                UnflushedSum.decode(in),
                CoreTypeCodec.duration(in));
    }

    private static void led(ByteWriter out, Instruction.Leading m) {
        CoreTypeCodec.node(out, m.leader());
        CoreTypeCodec.epoch(out, m.epoch());
        CoreTypeCodec.offset(out, m.fence());
        out.varint(m.manifestVersion()).string(m.manifestDigest());
        m.unflushed().encode(out);
        out.optional(m.agreed(), ByteWriter::bool).varint(m.skipped());
    }

    private static Instruction.Leading led(ByteReader in) {
        return new Instruction.Leading(
                CoreTypeCodec.node(in),
                CoreTypeCodec.epoch(in),
                CoreTypeCodec.offset(in),
                in.varint(),
                in.string(),
                UnflushedSum.decode(in),
                in.optional(ByteReader::bool),
                in.varint());
    }

    /// Creates an instruction that has only a procedure, a region and an epoch.
    private interface Step<M> {
        M create(ProcedureId procedure, RegionId region, Epoch epoch);
    }

    private static void step(ByteWriter out, ProcedureId procedure, RegionId region, Epoch epoch) {
        CoreTypeCodec.procedure(out, procedure);
        CoreTypeCodec.region(out, region);
        CoreTypeCodec.epoch(out, epoch);
    }

    private static <M> M step(ByteReader in, Step<M> step) {
        return step.create(
                CoreTypeCodec.procedure(in), CoreTypeCodec.region(in), CoreTypeCodec.epoch(in));
    }

    private static void recentReads(ByteWriter out, Instruction.RecentReads m) {
        out.list(m.files(), ByteWriter::string).list(m.queries(), ByteWriter::bytes);
    }

    private static Instruction.RecentReads recentReads(ByteReader in) {
        return new Instruction.RecentReads(in.list(ByteReader::string), in.list(ByteReader::bytes));
    }

    private static void warmCaches(ByteWriter out, Instruction.WarmCaches m) {
        CoreTypeCodec.procedure(out, m.procedure());
        CoreTypeCodec.region(out, m.region());
        out.list(m.queries(), ByteWriter::bytes);
        CoreTypeCodec.duration(out, m.timeout());
    }

    private static Instruction.WarmCaches warmCaches(ByteReader in) {
        return new Instruction.WarmCaches(
                CoreTypeCodec.procedure(in),
                CoreTypeCodec.region(in),
                in.list(ByteReader::bytes),
                CoreTypeCodec.duration(in));
    }

    static void claim(ByteWriter out, Instruction.Claim m) {
        step(out, m.procedure(), m.region(), m.epoch());
        CoreTypeCodec.partition(out, m.wal());
        m.schema().encode(out);
        out.optional(m.skip(), CoreTypeCodec::offset);
        out.optional(
                m.origin(),
                (o, origin) -> o.string(origin.folder()).varint(origin.manifestVersion()));
    }

    static Instruction.Claim claim(ByteReader in) {
        return new Instruction.Claim(
                CoreTypeCodec.procedure(in),
                CoreTypeCodec.region(in),
                CoreTypeCodec.epoch(in),
                CoreTypeCodec.partition(in),
                TableSchema.decode(in),
                in.optional(CoreTypeCodec::offset),
                in.optional(each -> new Instruction.Origin(each.string(), each.varint())));
    }
}
