package terrane.query.promql;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.histogram.HistogramCodec;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableCodec;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.PromExpr.Grouping;
import terrane.query.promql.scalar.FunctionOperation;
import terrane.query.promql.scalar.HistogramOperation;
import terrane.query.promql.scalar.ScalarOperation;
import terrane.query.promql.scalar.ValueOperation;

import java.util.Arrays;
import java.util.List;

/// Encodes fragments and their results (`docs/formats/rpc.md`).
public final class FragmentCodec {
    private static final int FORM = 1;
    private static final int PART_BYTES = 1 << 18;

    /// A longer series is sent in pieces.
    private static final int PIECE_SAMPLES = 1 << 16;

    /// A piece without values whose place is one of these adds something to the last series. Only a
    /// region that has read native histograms sends them.
    private static final int HISTOGRAM = 1;

    private static final int ANNOTATIONS = 2;

    private FragmentCodec() {}

    public static byte[] encode(Fragment fragment) {
        var out = new ByteWriter().u8(FORM);
        switch (fragment.source()) {
            case Fragment.Source.Physical(var metrics) ->
                    TableCodec.options(out.bool(true), metrics);
            case Fragment.Source.Ordinary(var tags, var fixed) ->
                    out.bool(false).list(tags, ByteWriter::string).string(fixed.toJson());
        }
        out.list(
                fragment.matchers(),
                (to, each) ->
                        to.string(each.name())
                                .bool(each.isRegex())
                                .bool(each.isNegated())
                                .string(each.value()));
        switch (fragment.task()) {
            case Fragment.Listing(var times, var only, boolean hasValues, int limit) ->
                    out.u8(1)
                            .signed(times.from())
                            .signed(times.to())
                            .string(only)
                            .bool(hasValues)
                            .varint(limit);
            case Fragment.Samples(var times) -> out.u8(2).signed(times.from()).signed(times.to());
            case Fragment.Count(var times, long since) ->
                    out.u8(5).signed(times.from()).signed(times.to()).signed(since);
            case Fragment.Values(var rollup, var operations) ->
                    computed(out, List.of(3, 6, 8), rollup, operations);
            case Fragment.Groups(var rollup, var operations, var accumulator, var grouping) ->
                    grouping(
                            computed(out, List.of(4, 7, 9), rollup, operations)
                                    .string(accumulator.name()),
                            grouping);
            case Fragment.Top top ->
                    grouping(
                                    anyOperations(
                                            rollup(out.u8(10), top.rollup()), top.operations()),
                                    top.grouping())
                            .varint(top.count())
                            .signed(top.sign())
                            .bool(top.prefersLastLabels());
        }
        return out.toBytes();
    }

    public static Fragment decode(byte[] bytes) {
        var in = new ByteReader(bytes);
        in.version(FORM, "fragment");
        Fragment.Source source =
                in.bool()
                        ? new Fragment.Source.Physical(TableCodec.options(in))
                        : new Fragment.Source.Ordinary(
                                in.list(ByteReader::string), Labels.ofJson(in.string()));
        var matchers =
                in.list(each ->
                        new LabelMatcher(each.string(), each.bool(), each.bool(), each.string()));
        Fragment.Task task =
                switch (in.u8()) {
                    case 1 ->
                            new Fragment.Listing(
                                    new TimeRange(in.signed(), in.signed()),
                                    in.string(),
                                    in.bool(),
                                    in.varint32());
                    case 2 -> new Fragment.Samples(new TimeRange(in.signed(), in.signed()));
                    case 3 -> new Fragment.Values(rollup(in), List.of());
                    case 4 -> groups(in, rollup(in), List.of());
                    case 5 ->
                            new Fragment.Count(
                                    new TimeRange(in.signed(), in.signed()), in.signed());
                    case 6 -> {
                        var rollup = rollup(in);
                        yield new Fragment.Values(rollup, operations(in, rollup));
                    }
                    case 7 -> {
                        var rollup = rollup(in);
                        yield groups(in, rollup, operations(in, rollup));
                    }
                    case 8 -> {
                        var rollup = rollup(in);
                        yield new Fragment.Values(rollup, anyOperations(in, rollup));
                    }
                    case 9 -> {
                        var rollup = rollup(in);
                        yield groups(in, rollup, anyOperations(in, rollup));
                    }
                    case 10 -> top(in, rollup(in));
                    default -> throw in.corrupt("unknown task");
                };
        in.end("fragment");
        return new Fragment(source, matchers, task);
    }

    private static Fragment.Groups groups(
            ByteReader in, Rollup rollup, List<ValueOperation> operations) {
        return new Fragment.Groups(
                rollup, operations, named(in, Accumulator.values()), grouping(in));
    }

    private static Fragment.Top top(ByteReader in, Rollup rollup) {
        var operations = anyOperations(in, rollup);
        var top =
                new Fragment.Top(
                        rollup,
                        operations,
                        grouping(in),
                        in.varint32(),
                        Long.signum(in.signed()),
                        in.bool());
        if (top.count() < 1) {
            throw in.corrupt("number of top samples");
        }
        return top;
    }

    private static ByteWriter grouping(ByteWriter out, Grouping grouping) {
        return out.bool(grouping.isWithout()).list(grouping.labels(), ByteWriter::string);
    }

    private static Grouping grouping(ByteReader in) {
        return new Grouping(in.bool(), in.list(ByteReader::string));
    }

    /// Takes the oldest form of a task that can hold it.
    ///
    /// @param tasks its numbers without operations, with operators, and with functions too
    private static ByteWriter computed(
            ByteWriter out, List<Integer> tasks, Rollup rollup, List<ValueOperation> operations) {
        if (operations.isEmpty()) {
            return rollup(out.u8(tasks.get(0)), rollup);
        }
        return operations.stream().allMatch(ScalarOperation.class::isInstance)
                ? rollup(out.u8(tasks.get(1)), rollup)
                        .list(operations, (to, each) -> operation(to, (ScalarOperation) each))
                : anyOperations(rollup(out.u8(tasks.get(2)), rollup), operations);
    }

    private static ByteWriter anyOperations(ByteWriter out, List<ValueOperation> operations) {
        return out.list(
                operations,
                (to, each) -> {
                    switch (each) {
                        case ScalarOperation operator -> operation(to.bool(false), operator);
                        case FunctionOperation(var name, var scalars) ->
                                function(to, name, scalars);
                        case HistogramOperation(var name, var scalars) ->
                                function(to, name, scalars);
                    }
                });
    }

    private static List<ValueOperation> anyOperations(ByteReader in, Rollup rollup) {
        return in.list(each -> each.bool() ? function(each, rollup) : operation(each, rollup));
    }

    private static ValueOperation function(ByteReader in, Rollup rollup) {
        var name = in.string();
        var scalars = in.list(FragmentCodec::doubles);
        var ofHistograms = new HistogramOperation(name, scalars);
        if (ofHistograms.isValid(rollup.ends().count())) {
            return ofHistograms;
        }
        var function = new FunctionOperation(name, scalars);
        if (!function.isValid(rollup.ends().count())) {
            throw in.corrupt("function of values");
        }
        return function;
    }

    private static void function(ByteWriter out, String name, List<double[]> scalars) {
        out.bool(true).string(name).list(scalars, FragmentCodec::doubles);
    }

    private static void operation(ByteWriter out, ScalarOperation operation) {
        out.string(operation.operator().name()).bool(operation.isBool());
        doubles(out.bool(operation.isLeftScalar()), operation.scalar());
    }

    private static List<ValueOperation> operations(ByteReader in, Rollup rollup) {
        return in.list(each -> operation(each, rollup));
    }

    private static ValueOperation operation(ByteReader in, Rollup rollup) {
        var operator = named(in, PromOperator.values());
        var operation = new ScalarOperation(operator, in.bool(), in.bool(), doubles(in));
        int length = operation.scalar().length;
        if (!operator.hasValue() || (length != 1 && length != rollup.ends().count())) {
            throw in.corrupt("operation with a scalar");
        }
        return operation;
    }

    private static ByteWriter rollup(ByteWriter out, Rollup rollup) {
        var ends = rollup.ends();
        out.string(rollup.function().name())
                .signed(ends.start())
                .varint(ends.interval())
                .varint(ends.count());
        return out.varint(rollup.range())
                .varint(rollup.lookback())
                .string(rollup.edges().name())
                .list(rollup.parameters(), FragmentCodec::doubles);
    }

    private static Rollup rollup(ByteReader in) {
        return new Rollup(
                named(in, RollupFunction.values()),
                new Steps(in.signed(), in.varint(), in.varint32()),
                in.varint(),
                in.varint(),
                named(in, Edges.values()),
                in.list(FragmentCodec::doubles));
    }

    private static <T extends Enum<T>> T named(ByteReader in, T[] all) {
        var name = in.string();
        for (var each : all) {
            if (each.name().equals(name)) {
                return each;
            }
        }
        throw in.corrupt("unknown name " + name);
    }

    private static void doubles(ByteWriter out, double[] values) {
        out.varint(values.length).doubles(values, values.length);
    }

    private static double[] doubles(ByteReader in) {
        double[] values = new double[in.count(Double.BYTES)];
        in.doubles(values.length, values, 0);
        return values;
    }

    /// Sends a part of a result.
    public interface PartSink {
        void send(byte[] part) throws InterruptedException;
    }

    public static void send(List<RawSeries> result, PartSink parts) throws InterruptedException {
        long bytes = 0;
        for (var series : result) {
            bytes +=
                    series.labels().sizeBytes()
                            + 8L * (series.values().length + series.times().length);
        }
        var out = new ByteWriter((int) Math.min(bytes + 64, PART_BYTES + PART_BYTES / 16));
        for (var series : result) {
            int length = series.values().length;
            for (int from = 0; from == 0 || from < length; from += PIECE_SAMPLES) {
                out = withRoom(out, parts);
                piece(out, series, from, Math.min(length, from + PIECE_SAMPLES));
            }
            for (int place = 0; series.hasHistograms() && place < length; place++) {
                out = withRoom(out, parts);
                histogram(out, series, place);
            }
            if (!series.annotations().isEmpty()) {
                out.varint(ANNOTATIONS).varint(0).list(series.annotations(), ByteWriter::string);
            }
        }
        parts.send(out.toBytes());
    }

    private static ByteWriter withRoom(ByteWriter out, PartSink parts) throws InterruptedException {
        if (out.size() < PART_BYTES) {
            return out;
        }
        parts.send(out.toBytes());
        return new ByteWriter(out.size());
    }

    private static void histogram(ByteWriter out, RawSeries series, int place) {
        var histogram = series.histogram(place);
        if (histogram != null) {
            boolean isRepeated = series.histograms().isRepeated(place);
            out.varint(HISTOGRAM).varint(0).varint(place).bool(isRepeated);
            if (!isRepeated) {
                HistogramCodec.write(out, histogram);
            }
        }
    }

    private static void piece(ByteWriter out, RawSeries series, int from, int to) {
        out.varint(from).varint(to - from);
        if (from == 0) {
            out.string(series.labels().toJson())
                    .varint(series.times().length)
                    .varint(series.values().length);
        }
        out.doubles(
                from == 0 ? series.values() : Arrays.copyOfRange(series.values(), from, to),
                to - from);
        if (series.times().length > 0) {
            out.longs(Arrays.copyOfRange(series.times(), from, to), to - from);
        }
    }

    /// @param result has the parts before this one
    public static void receive(byte[] part, List<RawSeries> result, QueryMemory memory) {
        var in = new ByteReader(part);
        var reader = new Labels.Reader(memory::share);
        while (in.remaining() > 0) {
            int from = in.varint32();
            int count = in.count(Double.BYTES);
            if (from > 0 && count == 0) {
                receiveMore(in, from, result, memory);
                continue;
            }
            if (from == 0) {
                var labels = reader.read(in.string(), "");
                int times = in.varint32();
                int values = in.varint32();
                memory.add(labels.sizeBytes() + 8L * times + 8L * values);
                result.add(new RawSeries(labels, new long[times], new double[values]));
            }
            var series = result.getLast();
            in.doubles(count, series.values(), from);
            if (series.times().length > 0) {
                System.arraycopy(in.longs(count), 0, series.times(), from, count);
            }
        }
    }

    private static void receiveMore(
            ByteReader in, int kind, List<RawSeries> result, QueryMemory memory) {
        var series = result.getLast();
        switch (kind) {
            case HISTOGRAM -> {
                int place = in.varint32();
                var histogram = in.bool() ? series.histogram(place - 1) : HistogramCodec.read(in);
                memory.add(series.histograms().set(place, histogram));
            }
            case ANNOTATIONS ->
                    result.set(
                            result.size() - 1, series.withAnnotations(in.list(ByteReader::string)));
            default -> throw in.corrupt("unknown piece " + kind);
        }
    }
}
