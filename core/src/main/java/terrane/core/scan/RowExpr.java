package terrane.core.scan;

import terrane.core.cardinality.SeriesHash;
import terrane.core.table.MetricTables;
import terrane.core.time.CalendarField;
import terrane.core.time.CalendarZone;

import java.util.List;
import java.util.stream.Stream;

/// An expression that a scan computes for each row. Its values are integers or doubles. A condition
/// is the integer 0 or 1; a time or a decimal is the integer that counts its smallest unit. All
/// operands of a call, but for a condition, are of one kind. Nulls and NaN behave as in DuckDB.
public sealed interface RowExpr {

    /// Their order is part of the form in which they are sent.
    enum Operation {
        ADD(2),
        SUBTRACT(2),
        MULTIPLY(2),
        /// Of integers it rounds towards zero.
        DIVIDE(2),
        /// Has the sign of the first operand.
        REMAINDER(2),
        ABS(1),
        FLOOR(1),
        CEIL(1),
        /// Rounds halves away from zero.
        ROUND(1),
        TO_REAL(1),
        /// Rounds halves to even.
        TO_WHOLE(1),
        LESS(2),
        EQUAL(2),
        AND(2),
        OR(2),
        NOT(1),
        IS_NULL(1),
        /// The second operand where the first is true, and else the third.
        IF(3),
        SQRT(1);

        private final int operandCount;

        Operation(int operandCount) {
            this.operandCount = operandCount;
        }

        public int operandCount() {
            return operandCount;
        }

        /// The call. A product that is compared with a constant becomes its factor, so that times
        /// of different units are compared without arithmetic.
        public RowExpr of(RowExpr... operands) {
            if (this == LESS
                    && operands[0] instanceof Call product
                    && product.factor() > 0
                    && operands[1] instanceof WholeValue(long bound)) {
                var less = new WholeValue(Math.ceilDiv(bound, product.factor()));
                return of(product.operands().getFirst(), less);
            }
            if (this == LESS
                    && operands[1] instanceof Call product
                    && product.factor() > 0
                    && operands[0] instanceof WholeValue(long bound)) {
                var less = new WholeValue(Math.floorDiv(bound, product.factor()));
                return of(less, product.operands().getFirst());
            }
            return new Call(this, List.of(operands));
        }
    }

    /// What a text must be, compared with one of some others. The order is part of the form.
    enum TextRelation {
        EQUAL,
        LESS,
        GREATER,
        /// `%` and `_` match any text and any character; a backslash escapes the next one.
        LIKE,
        /// See [Words#hasTerm].
        HAS_TERM,
        /// [#LIKE] of the text in lower case, with patterns in ASCII. From format level 14 on.
        LOWER_LIKE
    }

    record Call(Operation operation, List<RowExpr> operands) implements RowExpr {
        public Call {
            operands = List.copyOf(operands);
        }

        /// The constant by which this multiplies an integer, or 0.
        private long factor() {
            return operation == Operation.MULTIPLY
                            && operands.getLast() instanceof WholeValue(long factor)
                    ? factor
                    : 0;
        }
    }

    /// Of doubles. From format level 19 on.
    record MathCall(MathFunction function, List<RowExpr> operands) implements RowExpr {
        public MathCall {
            operands = List.copyOf(operands);
        }
    }

    /// A double from 0 to below 1, drawn for each row. From format level 19 on.
    ///
    /// @param timeId of the time index. It counts as read, because what reads no column is computed
    ///   once for a series
    record Draw(int timeId) implements RowExpr {}

    /// The value that another relation has for the keys of a row; null if it has none. From format
    /// level 19 on.
    ///
    /// @param keys integers, or texts that are [Stored] or a [Label]
    /// @param hashes of the keys of each entry, see [#hash]
    /// @param values of the entries: integers, or the bits of doubles
    record Lookup(List<RowExpr> keys, boolean isReal, List<Long> hashes, List<Long> values)
            implements RowExpr {
        public Lookup {
            keys = List.copyOf(keys);
            hashes = List.copyOf(hashes);
            values = List.copyOf(values);
        }

        /// Adds a key to the hash of those before it, which is 0 at first.
        ///
        /// @param key an integer, or the [#number] of a text
        public static long hash(long before, boolean isNull, long key) {
            return isNull ? ~SeriesHash.of(before, 0) : SeriesHash.of(before, key);
        }

        /// Not negative.
        public static long number(byte[] text) {
            return SeriesHash.of(text) >>> 1;
        }
    }

    /// The number of the period in which the time of a row lies; null if its keys have none. From
    /// format level 20 on.
    ///
    /// @param keys as those of a [Lookup]
    /// @param timeId of the time index
    record Period(List<RowExpr> keys, int timeId, Periods periods) implements RowExpr {
        public Period {
            keys = List.copyOf(keys);
        }

        /// The filter that leaves out the times before the first bound, and each second period.
        public RowExpr isOdd() {
            var parity = Operation.REMAINDER.of(this, new WholeValue(2));
            return Operation.EQUAL.of(parity, new WholeValue(1));
        }
    }

    /// What the clocks or calendars of a zone show at a time. A year before 1 or behind 99,999 ends
    /// the scan. From format level 20 on.
    record Calendar(CalendarField field, RowExpr time, long unitsPerSecond, CalendarZone zone)
            implements RowExpr {}

    /// An integer of a type that holds less than 64 bits. A value beyond them ends the scan.
    record Narrowed(RowExpr value, long least, long most) implements RowExpr {}

    record TextTest(int columnId, TextRelation relation, List<String> texts) implements RowExpr {
        public TextTest {
            texts = List.copyOf(texts);
        }
    }

    /// The number of characters. From format level 14 on.
    record TextLength(int columnId) implements RowExpr {}

    /// A column. Of texts it gives integers that are equal where the texts are.
    record Stored(int columnId) implements RowExpr {}

    /// As [Stored], of a label of a physical table. From format level 12 on.
    record Label(String name) implements RowExpr {}

    /// As [TextTest], of a [Label].
    record LabelTest(Label label, TextRelation relation, List<String> texts) implements RowExpr {
        public LabelTest {
            texts = List.copyOf(texts);
        }
    }

    /// A constant that the frontend computes before it sends the request.
    record Given(int index) implements RowExpr {}

    record NullValue(boolean isReal) implements RowExpr {}

    record RealValue(double value) implements RowExpr {}

    record WholeValue(long value) implements RowExpr {}

    /// This expression and all within it.
    default Stream<RowExpr> parts() {
        var inner =
                switch (this) {
                    case Call(var _, var operands) -> operands.stream().flatMap(RowExpr::parts);
                    case MathCall call -> call.operands().stream().flatMap(RowExpr::parts);
                    case Lookup lookup -> lookup.keys().stream().flatMap(RowExpr::parts);
                    case Period(var keys, int timeId, _) ->
                            Stream.concat(keys.stream(), Stream.of(new Stored(timeId)))
                                    .flatMap(RowExpr::parts);
                    case Calendar calendar -> calendar.time().parts();
                    case Draw(int timeId) -> new Stored(timeId).parts();
                    case Narrowed(var value, long _, long _) -> value.parts();
                    case LabelTest test -> test.label().parts();
                    case TextTest _,
                            TextLength _,
                            Stored _,
                            Label _,
                            Given _,
                            NullValue _,
                            RealValue _,
                            WholeValue _ ->
                            Stream.<RowExpr>empty();
                };
        return Stream.concat(Stream.of(this), inner);
    }

    default boolean readsCalendar() {
        return parts().anyMatch(Calendar.class::isInstance);
    }

    /// The columns that it reads.
    default Stream<Integer> columnIds() {
        return parts().mapMulti((part, ids) -> {
            if (part instanceof Stored(int id)) {
                ids.accept(id);
            } else if (part instanceof TextTest test) {
                ids.accept(test.columnId());
            } else if (part instanceof TextLength(int id)) {
                ids.accept(id);
            } else if (part instanceof Label) {
                ids.accept(MetricTables.LABELS_COLUMN);
            }
        });
    }

    /// @param values by [Given#index]
    default RowExpr with(List<RowExpr> values) {
        return switch (this) {
            case Call(var operation, var operands) ->
                    operation.of(
                            operands.stream()
                                    .map(each -> each.with(values))
                                    .toArray(RowExpr[]::new));
            case Narrowed(var value, long least, long most) ->
                    new Narrowed(value.with(values), least, most);
            case MathCall(var function, var operands) ->
                    new MathCall(
                            function, operands.stream().map(each -> each.with(values)).toList());
            case Calendar(var field, var time, long unitsPerSecond, var zone) ->
                    new Calendar(field, time.with(values), unitsPerSecond, zone);
            case Given(int index) -> values.get(index);
            case TextTest _,
                    Draw _,
                    Lookup _,
                    Period _,
                    TextLength _,
                    LabelTest _,
                    Stored _,
                    Label _,
                    NullValue _,
                    RealValue _,
                    WholeValue _ ->
                    this;
        };
    }
}
