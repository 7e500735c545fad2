package terrane.query.execute.rest;

import terrane.core.table.ColumnType;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// An expression over the columns of a row. Equal terms have equal values.
public sealed interface Term {
    /// HUGEINT is DECIMAL(38, 0). The digits of all decimals must fit into 64 bits.
    ColumnType type();

    /// How many operations and leaves it has.
    default int size() {
        return this instanceof Call call
                ? 1 + call.operands().stream().mapToInt(Term::size).sum()
                : 1;
    }

    default boolean readsColumn() {
        return this instanceof Column
                || (this instanceof Call call
                        && call.operands().stream().anyMatch(Term::readsColumn));
    }

    record Column(int place, ColumnType type) implements Term {}

    /// @param value a [String], a [Double], or a [Long] with the digits of any other type; empty
    ///   for a null
    record Constant(Optional<Object> value, ColumnType type) implements Term {
        public static Constant of(Object value, ColumnType type) {
            return new Constant(Optional.of(value), type);
        }

        CellColumn cell() {
            var cell = new CellColumn(type, 1);
            switch (value.orElse(null)) {
                case null -> {}
                case String text -> cell.set(0, text.getBytes(StandardCharsets.UTF_8));
                case Double real -> cell.set(0, Double.doubleToRawLongBits(real));
                case Object digits -> cell.set(0, (Long) digits);
            }
            return cell;
        }
    }

    record Call(Operation operation, List<Term> operands, ColumnType type) implements Term {
        public Call {
            operands = List.copyOf(operands);
        }
    }

    /// A null operand gives a null, unless it says otherwise. Those that combine or compare values
    /// take them with one scale, and as doubles if one is.
    enum Operation {
        /// Changes nothing. It keeps a cast that was written apart from one that was implied.
        CAST,
        /// To the type of the call, without a loss of digits unless that is FLOAT or DATE.
        CONVERT,
        ADD,
        SUBTRACT,
        /// The scales of decimals add up.
        MULTIPLY,
        /// Cuts the fraction off a quotient of integers.
        DIVIDE,
        REMAINDER,
        NEGATE,
        ABS,
        /// Of a double.
        FLOOR,
        CEIL,
        SQRT,
        /// To a multiple of the inverse of the second operand, a power of ten.
        ROUND,
        /// Of a time, a length and a phase: the beginning of its span.
        SPAN,
        /// Of microseconds and a number of months that divides a year.
        MONTHS,
        /// Microseconds as a double of seconds.
        EPOCH,
        /// The same digits with another type: a time as a number, or the reverse.
        RETYPE,
        /// Of an object in JSON and a name.
        LABEL,
        EQUAL,
        LESS,
        /// Never null; two nulls are the same.
        SAME,
        NOT,
        /// With three values of truth.
        AND,
        OR,
        IS_NULL,
        COALESCE,
        /// Of a condition, the value if that is true, and the value otherwise.
        IF
    }
}
