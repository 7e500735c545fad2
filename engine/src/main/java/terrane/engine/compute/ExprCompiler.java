package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.memory.WorkerMemory;
import terrane.core.rows.Dictionary;
import terrane.core.rows.TagBytes;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.core.time.CalendarCursor;
import terrane.engine.flat.FlatRequest;
import terrane.engine.flat.SpanNumbers;
import terrane.engine.group.LookupTable;
import terrane.engine.index.LabelText;
import terrane.engine.math.MathLibrary;
import terrane.engine.series.SeriesRequest;
import terrane.engine.statistics.ExprRanges;
import terrane.engine.statistics.RowGroup;
import terrane.engine.statistics.ValueRange;
import terrane.engine.text.ByteSearch;
import terrane.engine.text.TextFunction;
import terrane.engine.text.TextMatcher;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Makes [CompiledExpr]s. Those of one compiler load each column once for a block, and compute each
/// call once.
final class ExprCompiler {
    /// Of the distinct texts of a column by which rows are grouped.
    private static final long TEXT_BYTES_MAX = HeapLimit.of(64L << 20, 64);

    private final SeriesRequest request;
    private final Map<Integer, CompiledExpr> columns = new HashMap<>();

    private final Map<RowExpr, CompiledExpr> calls = new HashMap<>();

    /// Keeps the values of a call for its other uses in a block, unless a row has failed that did
    /// not count: it may count for them.
    private static final class Shared implements CompiledExpr.Step {
        private final CompiledExpr call;
        private @Nullable RowVector values;
        private long serial;

        Shared(CompiledExpr call) {
            this.call = call;
        }

        @Override
        public RowVector apply(RowBlock block) throws IOException {
            if (values != null && serial == block.serial()) {
                return values;
            }
            long failures = block.failureCount();
            var computed = call.of(block);
            values = block.failureCount() == failures ? computed : null;
            serial = block.serial();
            return computed;
        }
    }

    ExprCompiler(SeriesRequest request) {
        this.request = request;
    }

    Column column(int id) {
        return request.schema().column(id).orElseThrow();
    }

    ValueRange range(RowExpr expression, RowGroup group) {
        return new ExprRanges(request.schema(), group).of(expression);
    }

    int timeId() {
        return request.schema().timeIndex().id();
    }

    /// The spans by which a block is cut into stretches. None for a flat source, whose times do not
    /// ascend.
    Optional<PieceRequest.TimeSpans> stretches(Optional<PieceRequest.TimeSpans> spans) {
        return spans.filter(_ -> !FlatRequest.isFlat(request));
    }

    /// Those keys of groups that may differ within such a stretch.
    List<CompiledExpr> rowKeys(Stream<RowExpr> keys, Optional<PieceRequest.TimeSpans> spans) {
        var ofTimes = spans.filter(_ -> FlatRequest.isFlat(request)).map(this::spanNumbers);
        return Stream.concat(
                        keys.filter(key -> !readsOnlyTags(key)).map(this::compile),
                        ofTimes.stream())
                .toList();
    }

    private CompiledExpr spanNumbers(PieceRequest.TimeSpans spans) {
        check(spans.length() > 0, spans);
        var times = compile(new RowExpr.Stored(request.columns().get(FlatRequest.TIME).id()));
        var numbers = new SpanNumbers(spans, WorkerMemory.BYTES_MAX);
        var out = new RowVector(false);
        return new CompiledExpr(
                false,
                block -> {
                    if (!numbers.find(
                            times.of(block).longs(),
                            out.begin(block.count()).longs(),
                            block.count())) {
                        throw PieceWorker.tooLarge("groups");
                    }
                    return out.measure();
                });
    }

    /// The place of a column in runs.
    int place(int id) {
        return request.place(id);
    }

    /// Whether an expression has one value for each series.
    boolean readsOnlyTags(RowExpr expression) {
        return expression.columnIds().allMatch(id -> column(id).semantic() == Column.Semantic.TAG);
    }

    /// @throws TerraneException.Rejected if its operands do not fit
    CompiledExpr compile(RowExpr expression) {
        return switch (expression) {
            case RowExpr.Stored(int id) ->
                    columns.computeIfAbsent(id, _ -> stored(column(id), new Dictionary()));
            case RowExpr.TextTest test -> {
                check(column(test.columnId()).type().isText(), expression);
                yield load(column(test.columnId()), TextMatcher.of(test));
            }
            case RowExpr.TextLength(int id) -> {
                check(column(id).type().isText(), expression);
                TextFunction length = ByteSearch::countCharacters;
                yield load(column(id), length);
            }
            case RowExpr.Label label -> load(label, numbering(new Dictionary()));
            case RowExpr.LabelTest test -> load(test.label(), TextMatcher.of(test));
            case RowExpr.WholeValue(long value) -> constant(false, value);
            case RowExpr.RealValue(double value) ->
                    constant(true, Double.doubleToRawLongBits(value));
            case RowExpr.NullValue(boolean isReal) -> {
                var vector = new RowVector(isReal);
                yield new CompiledExpr(isReal, block -> vector.nulls(block.count()));
            }
            case RowExpr.Narrowed(var value, long least, long most) -> {
                var operand = compile(value);
                check(!operand.isReal(), expression);
                yield new CompiledExpr(
                        false, block -> WholeLoops.narrowed(operand.of(block), least, most, block));
            }
            case RowExpr.Call call -> shared(call, () -> call(call));
            case RowExpr.MathCall call -> shared(call, () -> call(call));
            case RowExpr.Lookup lookup -> shared(lookup, () -> lookUp(lookup));
            case RowExpr.Period period -> shared(period, () -> period(period));
            case RowExpr.Calendar calendar -> shared(calendar, () -> calendar(calendar));
            case RowExpr.Draw _ -> {
                var random = new SplittableRandom(Randomness.system().nextLong());
                var out = new RowVector(true);
                yield new CompiledExpr(true, block -> RealLoops.draw(random, out, block.count()));
            }
            case RowExpr.Given _ -> throw refused(expression);
        };
    }

    /// As [#compile], but a text gives a number that is the same for every compiler.
    CompiledExpr hashed(RowExpr key) {
        ToLongFunction<byte[]> hash = RowExpr.Lookup::number;
        if (key instanceof RowExpr.Label label) {
            return load(label, hash);
        }
        return key instanceof RowExpr.Stored(int id)
                        && column(id).type().physical() == ColumnType.Physical.BYTES
                ? load(column(id), hash)
                : compile(key);
    }

    /// A function of the texts of a column, or of the digits of an integer.
    CompiledExpr ofText(RowExpr value, TextFunction function) {
        if (value instanceof RowExpr.Stored(int id)
                && column(id).type().physical() == ColumnType.Physical.BYTES) {
            return load(column(id), function);
        }
        var whole = compile(value);
        check(!whole.isReal(), value);
        var out = new RowVector(false);
        return new CompiledExpr(
                false, block -> WholeLoops.ofDigits(whole.of(block), function, out, block));
    }

    static void check(boolean isValid, Object part) {
        if (!isValid) {
            throw refused(part);
        }
    }

    private static TerraneException refused(Object part) {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED, "this does not fit the region's columns: %s", part);
    }

    private static CompiledExpr constant(boolean isReal, long bits) {
        var vector = new RowVector(isReal);
        return new CompiledExpr(isReal, block -> vector.constant(block.count(), bits));
    }

    /// @param texts numbers the values of a column of texts
    private CompiledExpr stored(Column column, Dictionary texts) {
        return load(
                column,
                switch (column.type().physical()) {
                    case LONG -> bytes -> whole(column.type(), bytes);
                    case DOUBLE -> bytes -> Double.doubleToRawLongBits(TagBytes.toDouble(bytes));
                    case BYTES -> numbering(texts);
                });
    }

    private static TextFunction numbering(Dictionary texts) {
        return (bytes, from, to) -> {
            if (texts.sizeBytes() > TEXT_BYTES_MAX) {
                throw PieceWorker.tooLarge("groups");
            }
            return texts.code(bytes, from, to - from);
        };
    }

    private static long whole(ColumnType type, byte[] tag) {
        long value = TagBytes.toLong(type, tag);
        if (value < 0 && type == ColumnType.UINT64) {
            throw new ArithmeticException("an unsigned integer has 64 bits");
        }
        return value;
    }

    /// @param ofBytes converts a tag, or a text
    private CompiledExpr load(Column column, ToLongFunction<byte[]> ofBytes) {
        boolean isReal = column.type().physical() == ColumnType.Physical.DOUBLE;
        if (column.semantic() != Column.Semantic.TAG) {
            return new CompiledExpr(isReal, new ColumnLoader(column, place(column.id()), ofBytes));
        }
        var memo = new TagMemo(column.id(), ofBytes);
        var vector = new RowVector(isReal);
        return new CompiledExpr(isReal, block -> memo.apply(block, vector));
    }

    /// @param ofValue is never negative
    private CompiledExpr load(RowExpr.Label label, ToLongFunction<byte[]> ofValue) {
        check(column(MetricTables.LABELS_COLUMN).name().equals(MetricTables.LABELS), label);
        var finder = LabelText.valueOf(label.name());
        var memo =
                new TagMemo(
                        MetricTables.LABELS_COLUMN,
                        json -> {
                            byte[] value = finder.apply(json);
                            return value == null ? -1 : ofValue.applyAsLong(value);
                        });
        var vector = new RowVector(false);
        return new CompiledExpr(
                false,
                block ->
                        memo.apply(block, vector).least() < 0
                                ? vector.nulls(block.count())
                                : vector);
    }

    private CompiledExpr shared(RowExpr call, Supplier<CompiledExpr> compile) {
        var known = calls.get(call);
        if (known == null) {
            var own = compile.get();
            known = new CompiledExpr(own.isReal(), new Shared(own));
            calls.put(call, known);
        }
        return known;
    }

    private CompiledExpr lookUp(RowExpr.Lookup lookup) {
        var keys = hashed(lookup.keys());
        check(lookup.hashes().size() == lookup.values().size(), lookup.keys());
        var table = new LookupTable(lookup);
        var out = new RowVector(lookup.isReal());
        return new CompiledExpr(
                lookup.isReal(),
                block -> WholeLoops.lookUp(table, keys.of(block), out, block.count()));
    }

    private CompiledExpr period(RowExpr.Period period) {
        var keys = hashed(period.keys());
        var times = compile(new RowExpr.Stored(period.timeId()));
        check(!times.isReal(), period);
        var out = new RowVector(false);
        return new CompiledExpr(
                false,
                block ->
                        WholeLoops.periods(
                                period.periods(),
                                keys.of(block),
                                times.of(block),
                                out,
                                block.count()));
    }

    private CompiledExpr calendar(RowExpr.Calendar calendar) {
        var times = compile(calendar.time());
        long unitsPerSecond = calendar.unitsPerSecond();
        check(!times.isReal() && unitsPerSecond > 0, calendar);
        var cursor =
                new CalendarCursor(calendar.field(), unitsPerSecond, calendar.zone().resolve());
        var out = new RowVector(false);
        return new CompiledExpr(
                false, block -> WholeLoops.read(cursor, times.of(block), out, block));
    }

    private interface Keys {
        RowVector[] of(RowBlock block) throws IOException;
    }

    private Keys hashed(List<RowExpr> keys) {
        var compiled = keys.stream().map(this::hashed).toList();
        check(compiled.stream().noneMatch(CompiledExpr::isReal), keys);
        var ofBlock = new RowVector[keys.size()];
        return block -> {
            for (int i = 0; i < ofBlock.length; i++) {
                ofBlock[i] = compiled.get(i).of(block);
            }
            return ofBlock;
        };
    }

    private CompiledExpr call(RowExpr.MathCall call) {
        var operands = call.operands().stream().map(this::compile).toList();
        check(
                operands.size() == call.function().operandCount()
                        && operands.stream().allMatch(CompiledExpr::isReal),
                call);
        var function = new MathLibrary(call.function());
        var out = new RowVector(true);
        return new CompiledExpr(
                true,
                block -> {
                    var first = operands.getFirst().of(block);
                    var second = operands.size() == 1 ? first : operands.getLast().of(block);
                    int count = block.count();
                    function.apply(
                            first.doubles(),
                            second.doubles(),
                            block.passed(),
                            out.begin(count).doubles(),
                            count);
                    return out.nullWhere(first, second);
                });
    }

    private CompiledExpr call(RowExpr.Call call) {
        var operation = call.operation();
        check(call.operands().size() == operation.operandCount(), call);
        var operands = operands(call);
        var left = operands.get(operation == Operation.IF ? 1 : 0);
        var right = operands.getLast();
        boolean isReal = left.isReal();
        check(isReal == right.isReal() && canTake(operation, operands.getFirst().isReal()), call);
        var out = new RowVector(givesReals(operation, isReal));
        return new CompiledExpr(
                out.isReal(),
                switch (operation) {
                    case ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER ->
                            isReal
                                    ? b ->
                                            RealLoops.combine(
                                                    operation, left.of(b), right.of(b), out, b)
                                    : b ->
                                            WholeLoops.combine(
                                                    operation, left.of(b), right.of(b), out, b);
                    case ABS, FLOOR, CEIL, ROUND, SQRT, TO_REAL, TO_WHOLE ->
                            isReal
                                    ? b -> RealLoops.convert(operation, left.of(b), out, b)
                                    : b -> WholeLoops.convert(operation, left.of(b), out, b);
                    case LESS -> b -> ConditionLoops.less(left.of(b), right.of(b), out, b.count());
                    case EQUAL ->
                            b -> ConditionLoops.equal(left.of(b), right.of(b), out, b.count());
                    case AND -> b -> ConditionLoops.and(left, right, out, b);
                    case OR -> b -> ConditionLoops.or(left, right, out, b);
                    case NOT -> b -> ConditionLoops.not(left.of(b), out, b.count());
                    case IS_NULL -> b -> ConditionLoops.isNull(left.of(b), out, b.count());
                    case IF ->
                            b ->
                                    ConditionLoops.choose(
                                            operands.getFirst().of(b), left, right, out, b);
                });
    }

    /// Two columns of texts that are compared get the same numbers for the same texts.
    private List<CompiledExpr> operands(RowExpr.Call call) {
        var texts =
                call.operands().stream()
                        .flatMap(each ->
                                each instanceof RowExpr.Stored(int id)
                                        ? Stream.of(column(id))
                                        : Stream.empty())
                        .filter(column -> column.type().isText())
                        .toList();
        if (call.operation() != Operation.EQUAL || texts.size() < 2) {
            return call.operands().stream().map(this::compile).toList();
        }
        var numbers = new Dictionary();
        return texts.stream().map(column -> stored(column, numbers)).toList();
    }

    private static boolean canTake(Operation operation, boolean isReal) {
        return switch (operation) {
            case FLOOR, CEIL, ROUND, SQRT, TO_WHOLE -> isReal;
            case TO_REAL, AND, OR, NOT, IF -> !isReal;
            case ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER, ABS, LESS, EQUAL, IS_NULL -> true;
        };
    }

    private static boolean givesReals(Operation operation, boolean takesReals) {
        return switch (operation) {
            case TO_REAL, FLOOR, CEIL, ROUND, SQRT -> true;
            case TO_WHOLE, LESS, EQUAL, AND, OR, NOT, IS_NULL -> false;
            case ADD, SUBTRACT, MULTIPLY, DIVIDE, REMAINDER, ABS, IF -> takesReals;
        };
    }
}
