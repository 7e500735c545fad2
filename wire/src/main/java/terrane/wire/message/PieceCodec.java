package terrane.wire.message;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.scan.MathFunction;
import terrane.core.scan.Percentile;
import terrane.core.scan.Periods;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Partial;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.PieceRequest.SortKey;
import terrane.core.scan.PieceRequest.Ties;
import terrane.core.scan.PieceRequest.TimeSpans;
import terrane.core.scan.RowExpr;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.table.ColumnType;
import terrane.core.time.CalendarField;
import terrane.core.time.CalendarSpans;
import terrane.core.time.CalendarZone;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Encodes and decodes [RegionRequest.Compute]: tag 200.
final class PieceCodec {
    /// More than a frontend makes, and little enough for the stack.
    private static final int DEPTH_MAX = 1_000;

    /// In the place of a shape's tag: windows follow, and then the shape.
    private static final int WINDOWS = 5;

    /// The same, with labels behind the windows.
    private static final int LABEL_WINDOWS = 10;

    /// The same, with labels and then buckets behind the windows.
    private static final int BUCKET_WINDOWS = 13;

    /// Before the windows or the shape: see [PieceRequest#mayBeCutAgain].
    private static final int REFUSABLE = 14;

    /// In the place of a shape's tag: a period follows, and then the first rows of groups.
    private static final int TOP_OF_PERIODS = 15;

    private static final int TOP_OF_COMPUTED = 16;

    /// Before all of these: the [PieceRequest#labels] follow.
    private static final int LABELS = 17;

    /// In the place of a function's kind: its sorting follows, and then the function.
    private static final int SORTED = 255;

    private PieceCodec() {}

    static Stream<MessageType<?>> all() {
        return Stream.of(
                MessageType.request(
                        200,
                        RegionRequest.Compute.class,
                        RegionRequest.ScanChunk.class,
                        (out, m) -> {
                            CoreTypeCodec.region(out, m.region());
                            CoreTypeCodec.epoch(out, m.epoch());
                            CoreTypeCodec.incarnation(out, m.leader());
                            out.list(m.pieces(), PieceCodec::piece);
                        },
                        in ->
                                new RegionRequest.Compute(
                                        CoreTypeCodec.region(in),
                                        CoreTypeCodec.epoch(in),
                                        CoreTypeCodec.incarnation(in),
                                        in.list(PieceCodec::piece))));
    }

    private static void piece(ByteWriter out, PieceRequest piece) {
        RegionRequestCodec.spec(out, piece.rows());
        out.list(piece.filters(), PieceCodec::expression);
        if (!piece.labels().isEmpty()) {
            out.u8(LABELS).list(piece.labels(), ByteWriter::string);
        }
        if (piece.mayBeCutAgain()) {
            out.u8(REFUSABLE);
        }
        piece.windows().ifPresent(windows -> windows(out, windows));
        shape(out, piece.shape());
    }

    private static void shape(ByteWriter out, Shape shape) {
        switch (shape) {
            case Shape.Grouped(var keys, var spans, var partials) -> {
                out.u8(1).list(keys, PieceCodec::expression);
                out.optional(spans, PieceCodec::spans);
                out.list(
                        partials,
                        (o, p) ->
                                constant(o, p.reduction())
                                        .list(p.operands(), PieceCodec::expression));
            }
            case Shape.Top top -> top(out.u8(top.ties() == Ties.ANY ? 2 : 6), top);
            case Shape.TopOfGroups groups when !groups.computed().isEmpty() -> {
                if (groups.computed().size() == 1
                        && groups.computed().getFirst() instanceof RowExpr.Period period) {
                    period(out.u8(TOP_OF_PERIODS), period);
                } else {
                    out.u8(TOP_OF_COMPUTED).list(groups.computed(), PieceCodec::expression);
                }
                shape(out, groups.withComputed(List.of()));
            }
            case Shape.TopOfGroups(var tagIds, var spans, var top, var labels, _)
                    when !labels.isEmpty() -> {
                out.u8(top.ties() == Ties.ANY ? 11 : 12)
                        .list(tagIds, (o, id) -> o.varint(id))
                        .optional(spans, PieceCodec::spans);
                top(out, top);
                out.list(labels, ByteWriter::string);
            }
            case Shape.TopOfGroups(var tagIds, var spans, var top, _, _) -> {
                boolean hasTies = top.ties() != Ties.ANY;
                if (spans.isPresent()) {
                    spans(out.u8(hasTies ? 9 : 8), spans.get());
                } else {
                    out.u8(hasTies ? 7 : 4);
                }
                top(out.list(tagIds, (o, id) -> o.varint(id)), top);
            }
            case Shape.Filtered _ -> out.u8(3);
        }
    }

    private static PieceRequest piece(ByteReader in) {
        var rows = RegionRequestCodec.spec(in);
        var filters = expressions(in, 0);
        int first = in.u8();
        List<String> labels = List.of();
        if (first == LABELS) {
            labels = in.list(ByteReader::string);
            first = in.u8();
        }
        int tag = first == REFUSABLE ? in.u8() : first;
        var windows = windows(in, tag);
        return new PieceRequest(
                rows,
                filters,
                shape(in, windows.isPresent() ? in.u8() : tag),
                windows,
                first == REFUSABLE,
                labels);
    }

    private static Optional<Windows> windows(ByteReader in, int tag) {
        if (tag != WINDOWS && tag != LABEL_WINDOWS && tag != BUCKET_WINDOWS) {
            return Optional.empty();
        }
        return Optional.of(
                new Windows(
                        in.list(ByteReader::varint32),
                        expressions(in, 0),
                        in.list(PieceCodec::function),
                        in.bool(),
                        tag == WINDOWS ? List.of() : in.list(ByteReader::string),
                        tag == BUCKET_WINDOWS ? Optional.of(buckets(in)) : Optional.empty()));
    }

    private static WindowBuckets buckets(ByteReader in) {
        long length = in.signed();
        var spans =
                length == 0
                        ? new CalendarSpans(
                                constant(in, CalendarField.values()), in.signed(), zone(in))
                        : new TimeSpans(length, in.signed(), in.signed());
        return new WindowBuckets(spans, constant(in, WindowBuckets.Kept.values()));
    }

    /// Spans of a calendar have the length 0.
    private static void buckets(ByteWriter out, WindowBuckets buckets) {
        if (buckets.spans() instanceof CalendarSpans(var start, long unitsPerSecond, var zone)) {
            zone(constant(out.signed(0), start).signed(unitsPerSecond), zone);
        } else {
            spans(out, (TimeSpans) buckets.spans());
        }
        constant(out, buckets.kept());
    }

    private static void zone(ByteWriter out, CalendarZone zone) {
        out.string(zone.id()).signed(zone.rulesHash());
    }

    private static CalendarZone zone(ByteReader in) {
        return new CalendarZone(in.string(), (int) in.signed());
    }

    private static void windows(ByteWriter out, Windows windows) {
        int withoutBuckets = windows.labels().isEmpty() ? WINDOWS : LABEL_WINDOWS;
        int tag = windows.buckets().isPresent() ? BUCKET_WINDOWS : withoutBuckets;
        out.u8(tag)
                .list(windows.tagIds(), (o, id) -> o.varint(id))
                .list(windows.filters(), PieceCodec::expression)
                .list(windows.functions(), PieceCodec::function)
                .bool(windows.isReported());
        if (tag != WINDOWS) {
            out.list(windows.labels(), ByteWriter::string);
        }
        windows.buckets().ifPresent(buckets -> buckets(out, buckets));
    }

    private static void function(ByteWriter out, Windows.Function function) {
        if (function.sorts()) {
            out.u8(SORTED)
                    .list(function.sorting().keys(), PieceCodec::expression)
                    .list(function.sorting().order(), PieceCodec::sortKey);
        }
        expression(constant(out, function.kind()), function.operand());
        var frame = function.frame();
        function.type()
                .encode(out.bool(frame.isByTime()).signed(frame.first()).signed(frame.last()));
        function.percentile()
                .ifPresent(each ->
                        constant(out, each.method())
                                .i64(Double.doubleToRawLongBits(each.fraction()))
                                .string(each.decimal()));
        function.second().ifPresent(each -> expression(out, each));
    }

    private static Windows.Function function(ByteReader in) {
        int first = in.u8();
        var sorting =
                first == SORTED
                        ? new Windows.Sorting(expressions(in, 0), in.list(PieceCodec::sortKey))
                        : Windows.Sorting.BY_TIME;
        var kind = constant(in, first == SORTED ? in.u8() : first, Windows.Kind.values());
        return new Windows.Function(
                kind,
                expression(in, 0),
                new Windows.Frame(in.bool(), in.signed(), in.signed()),
                ColumnType.decode(in),
                kind == Windows.Kind.PERCENTILE ? Optional.of(percentile(in)) : Optional.empty(),
                kind == Windows.Kind.JOINT_SPREAD
                        ? Optional.of(expression(in, 0))
                        : Optional.empty(),
                sorting);
    }

    private static Percentile percentile(ByteReader in) {
        return new Percentile(
                constant(in, Percentile.Method.values()),
                Double.longBitsToDouble(in.i64()),
                in.string());
    }

    private static Shape shape(ByteReader in, int tag) {
        return switch (tag) {
            case 1 ->
                    new Shape.Grouped(
                            expressions(in, 0),
                            in.optional(PieceCodec::spans),
                            in.list(p ->
                                    new Partial(
                                            constant(p, PieceRequest.Reduction.values()),
                                            expressions(p, 0))));
            case 2, 6 -> top(in, tag == 6);
            case 3 -> new Shape.Filtered();
            case 4, 7 -> new Shape.TopOfGroups(in.list(ByteReader::varint32), top(in, tag == 7));
            case 8, 9 -> {
                var spans = Optional.of(spans(in));
                yield new Shape.TopOfGroups(
                        in.list(ByteReader::varint32), spans, top(in, tag == 9));
            }
            case 11, 12 ->
                    new Shape.TopOfGroups(
                            in.list(ByteReader::varint32),
                            in.optional(PieceCodec::spans),
                            top(in, tag == 12),
                            in.list(ByteReader::string));
            case TOP_OF_PERIODS, TOP_OF_COMPUTED -> {
                List<RowExpr> computed =
                        tag == TOP_OF_PERIODS ? List.of(period(in, 0)) : expressions(in, 0);
                int next = in.u8();
                if (next >= TOP_OF_PERIODS
                        || !(shape(in, next) instanceof Shape.TopOfGroups groups)) {
                    throw in.corrupt("keys before the shape " + next);
                }
                yield groups.withComputed(computed);
            }
            default -> throw in.corrupt("unknown shape " + tag);
        };
    }

    private static void period(ByteWriter out, RowExpr.Period period) {
        period.periods()
                .encode(out.list(period.keys(), PieceCodec::expression).varint(period.timeId()));
    }

    private static RowExpr.Period period(ByteReader in, int depth) {
        return new RowExpr.Period(expressions(in, depth + 1), in.varint32(), Periods.decode(in));
    }

    private static void spans(ByteWriter out, TimeSpans spans) {
        out.signed(spans.length()).signed(spans.phase()).signed(spans.since());
    }

    private static TimeSpans spans(ByteReader in) {
        return new TimeSpans(in.signed(), in.signed(), in.signed());
    }

    private static void top(ByteWriter out, Shape.Top top) {
        out.list(top.keys(), PieceCodec::sortKey).varint(top.count());
        if (top.ties() != Ties.ANY) {
            constant(out, top.ties());
        }
    }

    private static Shape.Top top(ByteReader in, boolean hasTies) {
        return new Shape.Top(
                in.list(PieceCodec::sortKey),
                in.varint32(),
                hasTies ? constant(in, Ties.values()) : Ties.ANY);
    }

    private static SortKey sortKey(ByteReader in) {
        return new SortKey(expression(in, 0), in.bool(), in.bool());
    }

    private static void sortKey(ByteWriter out, SortKey key) {
        expression(out, key.value());
        out.bool(key.isDescending()).bool(key.hasNullsFirst());
    }

    private static void expression(ByteWriter out, RowExpr expression) {
        switch (expression) {
            case RowExpr.Call(var operation, var operands) ->
                    constant(out.u8(1), operation).list(operands, PieceCodec::expression);
            case RowExpr.Narrowed(var value, long least, long most) -> {
                expression(out.u8(2), value);
                out.signed(least).signed(most);
            }
            case RowExpr.TextTest(int id, var relation, var texts) ->
                    constant(out.u8(3).varint(id), relation).list(texts, ByteWriter::string);
            case RowExpr.Stored(int id) -> out.u8(4).varint(id);
            case RowExpr.Given(int index) -> out.u8(5).varint(index);
            case RowExpr.NullValue(boolean isReal) -> out.u8(6).bool(isReal);
            case RowExpr.RealValue(double value) ->
                    out.u8(7).i64(Double.doubleToRawLongBits(value));
            case RowExpr.WholeValue(long value) -> out.u8(8).signed(value);
            case RowExpr.TextLength(int id) -> out.u8(11).varint(id);
            case RowExpr.MathCall(var function, var operands) ->
                    constant(out.u8(12), function).list(operands, PieceCodec::expression);
            case RowExpr.Lookup(var keys, boolean isReal, var hashes, var values) ->
                    out.u8(14)
                            .list(keys, PieceCodec::expression)
                            .bool(isReal)
                            .list(hashes, ByteWriter::i64)
                            .list(values, ByteWriter::i64);
            case RowExpr.Period period -> period(out.u8(15), period);
            case RowExpr.Calendar(var field, var time, long unitsPerSecond, var zone) -> {
                expression(constant(out.u8(16), field), time);
                zone(out.signed(unitsPerSecond), zone);
            }
            case RowExpr.Draw(int timeId) -> out.u8(13).varint(timeId);
            case RowExpr.Label(var name) -> out.u8(9).string(name);
            case RowExpr.LabelTest(var label, var relation, var texts) ->
                    constant(out.u8(10).string(label.name()), relation)
                            .list(texts, ByteWriter::string);
        }
    }

    private static RowExpr expression(ByteReader in, int depth) {
        if (depth > DEPTH_MAX) {
            throw in.corrupt("an expression is deeper than " + DEPTH_MAX);
        }
        int tag = in.u8();
        return switch (tag) {
            case 1 ->
                    new RowExpr.Call(
                            constant(in, RowExpr.Operation.values()), expressions(in, depth + 1));
            case 2 -> new RowExpr.Narrowed(expression(in, depth + 1), in.signed(), in.signed());
            case 3 ->
                    new RowExpr.TextTest(
                            in.varint32(),
                            constant(in, RowExpr.TextRelation.values()),
                            in.list(ByteReader::string));
            case 4 -> new RowExpr.Stored(in.varint32());
            case 5 -> new RowExpr.Given(in.varint32());
            case 6 -> new RowExpr.NullValue(in.bool());
            case 7 -> new RowExpr.RealValue(Double.longBitsToDouble(in.i64()));
            case 8 -> new RowExpr.WholeValue(in.signed());
            case 9 -> new RowExpr.Label(in.string());
            case 10 ->
                    new RowExpr.LabelTest(
                            new RowExpr.Label(in.string()),
                            constant(in, RowExpr.TextRelation.values()),
                            in.list(ByteReader::string));
            case 11 -> new RowExpr.TextLength(in.varint32());
            case 12 ->
                    new RowExpr.MathCall(
                            constant(in, MathFunction.values()), expressions(in, depth + 1));
            case 13 -> new RowExpr.Draw(in.varint32());
            case 14 ->
                    new RowExpr.Lookup(
                            expressions(in, depth + 1),
                            in.bool(),
                            in.list(ByteReader::i64),
                            in.list(ByteReader::i64));
            case 15 -> period(in, depth);
            case 16 ->
                    new RowExpr.Calendar(
                            constant(in, CalendarField.values()),
                            expression(in, depth + 1),
                            in.signed(),
                            zone(in));
            default -> throw in.corrupt("unknown expression " + tag);
        };
    }

    private static List<RowExpr> expressions(ByteReader in, int depth) {
        return in.list(each -> expression(each, depth));
    }

    @SuppressWarnings("EnumOrdinal") // PieceCodecTest fixes the order of each enum
    private static ByteWriter constant(ByteWriter out, Enum<?> constant) {
        return out.u8(constant.ordinal());
    }

    private static <E> E constant(ByteReader in, E[] all) {
        return constant(in, in.u8(), all);
    }

    private static <E> E constant(ByteReader in, int number, E[] all) {
        if (number >= all.length) {
            throw in.corrupt("unknown constant " + number);
        }
        return all[number];
    }
}
