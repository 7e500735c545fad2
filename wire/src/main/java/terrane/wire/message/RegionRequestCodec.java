package terrane.wire.message;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Aggregate;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TextFormat;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableCodec;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;

/// Encodes and decodes [RegionRequest]s and their replies: tags 40 to 59.
final class RegionRequestCodec {
    private RegionRequestCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                        WriteCodec.all(),
                        scans(),
                        textsAndSeries(),
                        queries(),
                        ChangesCodec.all(),
                        replies())
                .flatMap(types -> types);
    }

    private static Stream<MessageType<?>> scans() {
        return Stream.of(
                MessageType.request(
                        41,
                        RegionRequest.Scan.class,
                        RegionRequest.ScanChunk.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            CoreTypeCodec.incarnation(out, m.leader());
                            spec(out, m.spec());
                        },
                        in ->
                                new RegionRequest.Scan(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.incarnation(in),
                                        spec(in))),
                MessageType.request(
                        44,
                        RegionRequest.Aggregate.class,
                        RegionRequest.ScanChunk.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            CoreTypeCodec.incarnation(out, m.leader());
                            aggregate(out, m.request());
                        },
                        in ->
                                new RegionRequest.Aggregate(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.incarnation(in),
                                        aggregate(in))),
                MessageType.request(
                        45,
                        RegionRequest.SelectRows.class,
                        RegionRequest.ScanChunk.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            CoreTypeCodec.incarnation(out, m.leader());
                            spec(out, m.request().rows());
                            selection(out, m.request().selection());
                        },
                        in ->
                                new RegionRequest.SelectRows(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.incarnation(in),
                                        new RowRequest(spec(in), selection(in)))));
    }

    private static Stream<MessageType<?>> textsAndSeries() {
        return Stream.of(
                MessageType.request(
                        136,
                        RegionRequest.Evaluate.class,
                        RegionRequest.ScanChunk.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            CoreTypeCodec.incarnation(out, m.leader());
                            spec(out, m.rows());
                            out.bytes(m.fragment());
                        },
                        in ->
                                new RegionRequest.Evaluate(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.incarnation(in),
                                        spec(in),
                                        in.bytes())),
                MessageType.request(
                        48,
                        RegionRequest.SelectText.class,
                        RegionRequest.TextChunk.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            CoreTypeCodec.incarnation(out, m.leader());
                            spec(out, m.request().rows());
                            selection(out, m.request().selection());
                            out.u8(m.format().tag());
                        },
                        in ->
                                new RegionRequest.SelectText(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.incarnation(in),
                                        new RowRequest(spec(in), selection(in)),
                                        format(in))));
    }

    private static TextFormat format(ByteReader in) {
        int tag = in.u8();
        return Arrays.stream(TextFormat.values())
                .filter(format -> format.tag() == tag)
                .findFirst()
                .orElseThrow(() -> in.corrupt("unknown text format: tag=" + tag));
    }

    private static Stream<MessageType<?>> queries() {
        return Stream.of(
                MessageType.request(
                        43,
                        RegionRequest.Query.class,
                        RegionRequest.ScanChunk.class,
                        RegionRequestCodec::query,
                        in -> query(in)),
                MessageType.request(
                        46,
                        RegionRequest.Analyze.class,
                        RegionRequest.AnalyzeReply.class,
                        (out, m) -> MessageCodec.encode(out, m.request()),
                        in ->
                                new RegionRequest.Analyze(
                                        MessageCodec.decode(in, RegionRequest.ReadRequest.class))),
                MessageType.request(
                        175,
                        RegionRequest.AnalyzeFetches.class,
                        RegionRequest.AnalyzeReply.class,
                        (out, m) -> MessageCodec.encode(out, m.request()),
                        in ->
                                new RegionRequest.AnalyzeFetches(
                                        MessageCodec.decode(in, RegionRequest.ReadRequest.class))),
                MessageType.request(
                        42,
                        RegionRequest.Describe.class,
                        RegionRequest.Described.class,
                        (out, m) -> CoreTypeCodec.region(out, m.region()),
                        in -> new RegionRequest.Describe(CoreTypeCodec.region(in))));
    }

    private static Stream<MessageType<?>> replies() {
        return Stream.of(
                MessageType.reply(
                        51,
                        RegionRequest.ScanChunk.class,
                        (out, m) -> out.varint(m.rowCount()).last(ByteBuffer.wrap(m.arrow())),
                        in -> new RegionRequest.ScanChunk(in.varint(), in.bytes())),
                MessageType.reply(
                        54,
                        RegionRequest.TextChunk.class,
                        (out, m) -> out.varint(m.rowCount()).last(m.text()),
                        in -> new RegionRequest.TextChunk(in.varint(), in.sharedBytes())),
                MessageType.reply(
                        53,
                        RegionRequest.ReadStatistics.class,
                        (out, m) -> {
                            out.list(m.regions(), RegionRequestCodec::statistics);
                            CoreTypeCodec.duration(out, m.opening());
                            CoreTypeCodec.duration(out, m.reading());
                            CoreTypeCodec.duration(out, m.sending());
                        },
                        in ->
                                new RegionRequest.ReadStatistics(
                                        in.list(RegionRequestCodec::statistics),
                                        CoreTypeCodec.duration(in),
                                        CoreTypeCodec.duration(in),
                                        CoreTypeCodec.duration(in))),
                fetchStatistics(),
                MessageType.reply(
                        52,
                        RegionRequest.Described.class,
                        (out, m) -> {
                            CoreTypeCodec.epoch(out, m.epoch());
                            out.bool(m.leads());
                            CoreTypeCodec.offset(out, m.applied());
                            out.optional(m.hint(), CoreTypeCodec::hint);
                        },
                        in ->
                                new RegionRequest.Described(
                                        CoreTypeCodec.epoch(in),
                                        in.bool(),
                                        CoreTypeCodec.offset(in),
                                        in.optional(CoreTypeCodec::hint))));
    }

    private static MessageType<?> fetchStatistics() {
        return MessageType.reply(
                176,
                RegionRequest.FetchStatistics.class,
                (out, m) -> out.varint(m.requests()).varint(m.bytes()),
                in -> new RegionRequest.FetchStatistics(in.varint(), in.varint()));
    }

    private static void query(ByteWriter out, RegionRequest.Query m) {
        CoreTypeCodec.incarnation(out, m.leader());
        out.string(m.sql());
        out.list(
                m.relations(),
                (o, relation) -> {
                    o.string(relation.name());
                    o.list(
                            relation.regions(),
                            (each, led) -> {
                                CoreTypeCodec.region(each, led.region());
                                CoreTypeCodec.epoch(each, led.epoch());
                            });
                    spec(o, relation.spec());
                });
        out.bool(m.isReadOnce());
        CoreTypeCodec.duration(out, m.timeout());
    }

    private static RegionRequest.Query query(ByteReader in) {
        return new RegionRequest.Query(
                CoreTypeCodec.incarnation(in),
                in.string(),
                in.list(RegionRequestCodec::relation),
                in.bool(),
                CoreTypeCodec.duration(in));
    }

    private static RegionRequest.Relation relation(ByteReader in) {
        return new RegionRequest.Relation(
                in.string(),
                in.list(each ->
                        new RegionRequest.LedRegion(
                                CoreTypeCodec.region(each), CoreTypeCodec.epoch(each))),
                spec(in));
    }

    private static void statistics(ByteWriter out, RegionRequest.RegionStatistics region) {
        CoreTypeCodec.region(out, region.region());
        out.varint(region.filesRead()).varint(region.filesSkipped());
        out.varint(region.rowsRead()).varint(region.rowsSkipped());
    }

    private static RegionRequest.RegionStatistics statistics(ByteReader in) {
        return new RegionRequest.RegionStatistics(
                CoreTypeCodec.region(in), in.varint32(), in.varint32(), in.varint(), in.varint());
    }

    static void spec(ByteWriter out, ScanRequest spec) {
        out.list(spec.columnIds(), (o, id) -> o.varint(id));
        out.signed(spec.times().from()).signed(spec.times().to());
        out.list(spec.predicates(), RegionRequestCodec::predicate).varint(spec.limit());
    }

    static ScanRequest spec(ByteReader in) {
        return new ScanRequest(
                in.list(ByteReader::varint32),
                new TimeRange(in.signed(), in.signed()),
                in.list(RegionRequestCodec::predicate),
                in.varint());
    }

    private static void selection(ByteWriter out, Selection selection) {
        switch (selection) {
            case Selection.All _ -> out.u8(1);
            case Selection.ByTime(boolean isDescending) -> out.u8(2).bool(isDescending);
            case Selection.Last(var tagIds) -> out.u8(3).list(tagIds, (o, id) -> o.varint(id));
        }
    }

    private static Selection selection(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new Selection.All();
            case 2 -> new Selection.ByTime(in.bool());
            case 3 -> new Selection.Last(in.list(ByteReader::varint32));
            default -> throw in.corrupt("unknown selection " + tag);
        };
    }

    private static void aggregate(ByteWriter out, AggregateRequest request) {
        out.signed(request.times().from()).signed(request.times().to());
        out.list(request.conditions(), RegionRequestCodec::predicate);
        out.signed(request.bucketLength());
        out.list(request.tagIds(), (o, id) -> o.varint(id));
        out.list(
                request.aggregates(),
                (o, each) -> o.u8(tag(each.function())).varint(each.columnId()));
        out.varint(request.newestGroups());
    }

    private static AggregateRequest aggregate(ByteReader in) {
        return new AggregateRequest(
                new TimeRange(in.signed(), in.signed()),
                in.list(RegionRequestCodec::predicate),
                in.signed(),
                in.list(ByteReader::varint32),
                in.list(each -> new Aggregate(function(each), each.varint32())),
                in.varint());
    }

    private static int tag(Function function) {
        return switch (function) {
            case COUNT -> 1;
            case SUM -> 2;
            case MIN -> 3;
            case MAX -> 4;
            case FIRST -> 5;
            case LAST -> 6;
            case FIRST_TIME -> 7;
            case LAST_TIME -> 8;
        };
    }

    private static Function function(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> Function.COUNT;
            case 2 -> Function.SUM;
            case 3 -> Function.MIN;
            case 4 -> Function.MAX;
            case 5 -> Function.FIRST;
            case 6 -> Function.LAST;
            case 7 -> Function.FIRST_TIME;
            case 8 -> Function.LAST_TIME;
            default -> throw in.corrupt("unknown function " + tag);
        };
    }

    private static void predicate(ByteWriter out, Predicate predicate) {
        switch (predicate) {
            case Predicate.Compare(int column, var operator, var value) -> {
                out.u8(1).varint(column);
                TableCodec.operator(out, operator);
                TableCodec.literal(out, value);
            }
            case Predicate.In(int column, var values) ->
                    out.u8(2).varint(column).list(values, TableCodec::literal);
            case Predicate.IsNull(int column, boolean negated) ->
                    out.u8(3).varint(column).bool(negated);
            case Predicate.HasTerm(int column, var terms) ->
                    out.u8(4).varint(column).list(terms, ByteWriter::string);
            case Predicate.InShare(int column, var share) ->
                    TableCodec.expr(out.u8(5).varint(column), share);
        }
    }

    private static Predicate predicate(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 ->
                    new Predicate.Compare(
                            in.varint32(), TableCodec.operator(in), TableCodec.literal(in));
            case 2 -> new Predicate.In(in.varint32(), in.list(TableCodec::literal));
            case 3 -> new Predicate.IsNull(in.varint32(), in.bool());
            case 4 -> new Predicate.HasTerm(in.varint32(), in.list(ByteReader::string));
            case 5 -> new Predicate.InShare(in.varint32(), TableCodec.expr(in));
            default -> throw in.corrupt("unknown predicate " + tag);
        };
    }
}
