package terrane.wire.message;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.partition.PartitionExpr;
import terrane.core.repartition.CutChooser;
import terrane.core.repartition.RepartitionCodec;
import terrane.core.table.TableCodec;
import terrane.core.wal.InheritedKeys;
import terrane.wire.Reply;

import java.util.stream.Stream;

/// Encodes and decodes the messages of splits and merges: tags 210 to 229.
final class RepartitionMessageCodec {
    private RepartitionMessageCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(planning(), switching(), replies(), writes()).flatMap(types -> types);
    }

    private static Stream<MessageType<?>> planning() {
        return Stream.of(
                MessageType.request(
                        222,
                        FrontendRequest.Repartition.class,
                        Reply.Ack.class,
                        (out, m) -> {
                            CoreTypeCodec.procedure(out, m.procedure());
                            RepartitionCodec.order(out, m.order());
                            RepartitionCodec.limits(out, m.limits());
                        },
                        in ->
                                new FrontendRequest.Repartition(
                                        CoreTypeCodec.procedure(in),
                                        RepartitionCodec.order(in),
                                        RepartitionCodec.limits(in))),
                MessageType.request(
                        210,
                        Instruction.ProposeCut.class,
                        Instruction.ProposedCut.class,
                        (out, m) ->
                                lease(out, m.region(), m.epoch())
                                        .optional(m.range(), TableCodec::expr),
                        in ->
                                new Instruction.ProposeCut(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        in.optional(RepartitionMessageCodec::range))),
                MessageType.request(
                        211,
                        Instruction.ListInherited.class,
                        Instruction.InheritedReport.class,
                        (out, m) -> lease(out, m.region(), m.epoch()).bool(m.isUrgent()),
                        in ->
                                new Instruction.ListInherited(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        in.bool())),
                MessageType.request(
                        212,
                        Instruction.DeleteRetired.class,
                        Reply.Ack.class,
                        (out, m) -> CoreTypeCodec.region(out, m.region()),
                        in -> new Instruction.DeleteRetired(CoreTypeCodec.region(in))));
    }

    private static Stream<MessageType<?>> switching() {
        return Stream.of(
                MessageType.request(
                        213,
                        Instruction.ClaimInRepartition.class,
                        Instruction.ClaimReply.class,
                        (out, m) -> {
                            InstructionCodec.claim(out, m.claim());
                            RepartitionCodec.ancestry(out, m.ancestry());
                        },
                        in ->
                                new Instruction.ClaimInRepartition(
                                        InstructionCodec.claim(in), RepartitionCodec.ancestry(in))),
                MessageType.request(
                        214,
                        Instruction.Switch.class,
                        Reply.Ack.class,
                        (out, m) -> {
                            RepartitionCodec.ancestry(out, m.ancestry());
                            out.list(
                                    m.leases(), (o, each) -> lease(o, each.region(), each.epoch()));
                        },
                        in ->
                                new Instruction.Switch(
                                        RepartitionCodec.ancestry(in),
                                        in.list(each ->
                                                new DatanodeRequest.RegionEpoch(
                                                        CoreTypeCodec.region(each),
                                                        CoreTypeCodec.epoch(each))))),
                MessageType.request(
                        215,
                        Instruction.Seal.class,
                        Instruction.Sealed.class,
                        (out, m) -> lease(out, m.region(), m.epoch()),
                        in ->
                                new Instruction.Seal(
                                        CoreTypeCodec.region(in), CoreTypeCodec.epoch(in))),
                MessageType.request(
                        216,
                        Instruction.Inherit.class,
                        Instruction.Inherited.class,
                        (out, m) -> lease(out, m.region(), m.epoch()),
                        in ->
                                new Instruction.Inherit(
                                        CoreTypeCodec.region(in), CoreTypeCodec.epoch(in))));
    }

    private static Stream<MessageType<?>> replies() {
        return Stream.of(
                MessageType.request(
                        223,
                        Instruction.CountSeries.class,
                        Instruction.SeriesCounts.class,
                        (out, m) -> out.varint(m.seriesMin()),
                        in -> new Instruction.CountSeries(in.varint())),
                seriesCounts(),
                MessageType.reply(
                        217,
                        Instruction.ProposedCut.class,
                        (out, m) -> {
                            TableCodec.hash(out, m.cut().hash());
                            out.i64(m.cut().point())
                                    .i64(Double.doubleToRawLongBits(m.cut().smallerShare()));
                        },
                        in ->
                                new Instruction.ProposedCut(
                                        new CutChooser.Cut(
                                                TableCodec.hash(in),
                                                in.i64(),
                                                Double.longBitsToDouble(in.i64())))),
                MessageType.reply(
                        218,
                        Instruction.InheritedReport.class,
                        (out, m) -> {
                            out.list(m.folders(), CoreTypeCodec::region).varint(m.partialFiles());
                            CoreTypeCodec.duration(out, m.gracePeriod());
                            out.optional(m.obstacle(), ByteWriter::string);
                        },
                        in ->
                                new Instruction.InheritedReport(
                                        in.list(CoreTypeCodec::region),
                                        in.varint(),
                                        CoreTypeCodec.duration(in),
                                        in.optional(ByteReader::string))),
                MessageType.reply(
                        219,
                        Instruction.Sealed.class,
                        (out, m) -> out.varint(m.fileCount()).string(m.digest()),
                        in -> new Instruction.Sealed(in.varint(), in.string())),
                MessageType.reply(
                        220,
                        Instruction.Inherited.class,
                        (out, m) ->
                                out.list(m.digests(), ByteWriter::string).bool(m.matchesMemory()),
                        in -> new Instruction.Inherited(in.list(ByteReader::string), in.bool())));
    }

    private static Stream<MessageType<?>> writes() {
        return Stream.of(
                MessageType.request(
                        221,
                        RegionRequest.WriteRerouted.class,
                        RegionRequest.Written.class,
                        (out, m) -> {
                            WriteCodec.write(out, m.write());
                            out.list(
                                    m.attempts(),
                                    (o, attempt) -> {
                                        CoreTypeCodec.region(o, attempt.region());
                                        CoreTypeCodec.offset(o, attempt.since());
                                    });
                        },
                        in ->
                                new RegionRequest.WriteRerouted(
                                        WriteCodec.write(in),
                                        in.list(each ->
                                                new InheritedKeys.Attempt(
                                                        CoreTypeCodec.region(each),
                                                        CoreTypeCodec.offset(each))))));
    }

    private static ByteWriter lease(ByteWriter out, RegionId region, Epoch epoch) {
        CoreTypeCodec.region(out, region);
        CoreTypeCodec.epoch(out, epoch);
        return out;
    }

    private static PartitionExpr.HashRange range(ByteReader in) {
        if (TableCodec.expr(in) instanceof PartitionExpr.HashRange range) {
            return range;
        }
        throw in.corrupt("not a range of a hash");
    }

    private static MessageType<?> seriesCounts() {
        return MessageType.reply(
                224,
                Instruction.SeriesCounts.class,
                (out, m) ->
                        out.list(
                                m.regions(),
                                (o, count) -> {
                                    CoreTypeCodec.region(o, count.region());
                                    o.varint(count.series());
                                }),
                in ->
                        new Instruction.SeriesCounts(
                                in.list(each ->
                                        new Instruction.SeriesCount(
                                                CoreTypeCodec.region(each), each.varint()))));
    }
}
