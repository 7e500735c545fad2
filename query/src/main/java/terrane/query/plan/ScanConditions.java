package terrane.query.plan;

import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.Predicate;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.query.value.TypeCoercion;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Turns comparisons of a table's columns with constants into a range of time and predicates that
/// regions apply. It takes only a comparison that means the same there as in DuckDB.
public final class ScanConditions {
    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");

    /// With more digits, DuckDB could round a decimal to another double than Java does.
    private static final Pattern DECIMAL = Pattern.compile("-?(?=.{1,15}$)\\d+(\\.\\d+)?");

    private static final Instant END_OF_TIME = Instant.MAX.minusSeconds(1);

    private final List<Predicate> predicates = new ArrayList<>();
    private TimeRange times = TimeRange.ALL;

    /// What a column is compared with.
    public sealed interface Constant {
        record Text(String value) implements Constant {}

        /// @param text as it is written, with its sign
        record Numeral(String text) implements Constant {}

        record Bool(boolean value) implements Constant {}

        /// If the two differ, the conditions keep every row that may meet the comparison.
        ///
        /// @param latest [Instant#MAX] if it is not known
        record Time(Instant earliest, Instant latest) implements Constant {
            public static Time exactly(Instant time) {
                return new Time(time, time);
            }
        }
    }

    /// Empty if no row can meet the conditions.
    public TimeRange times() {
        return times;
    }

    public List<Predicate> predicates() {
        return List.copyOf(predicates);
    }

    /// Adds a predicate that has no constant to convert.
    public void add(Predicate predicate) {
        predicates.add(predicate);
    }

    /// @return whether the comparison was added
    public boolean compare(Column column, Operator operator, Constant constant) {
        if (column.semantic() == Column.Semantic.TIMESTAMP) {
            return constant instanceof Constant.Time time && narrow(column.type(), operator, time);
        }
        if (operator == Operator.EQ) {
            return in(column, List.of(constant));
        }
        var value = literal(column.type(), constant);
        value.ifPresent(known -> add(new Predicate.Compare(column.id(), operator, known)));
        return value.isPresent();
    }

    /// @param column not the time index
    /// @return whether the comparison was added
    public boolean in(Column column, List<Constant> constants) {
        var values = new ArrayList<Literal>(constants.size());
        for (var constant : constants) {
            literal(column.type(), constant).ifPresent(values::add);
        }
        if (values.size() < constants.size()) {
            return false;
        }
        add(new Predicate.In(column.id(), List.copyOf(values)));
        return true;
    }

    private static Optional<Literal> literal(ColumnType type, Constant constant) {
        return switch (constant) {
            case Constant.Text(String text) when type.equals(ColumnType.STRING) ->
                    Optional.of(new Literal.Text(text));
            case Constant.Bool(boolean value) when type.equals(ColumnType.BOOLEAN) ->
                    Optional.of(new Literal.Whole(value ? 1 : 0));
            case Constant.Numeral(String text) -> number(type, text);
            case Constant.Text _, Constant.Bool _, Constant.Time _ -> Optional.empty();
        };
    }

    private static Optional<Literal> number(ColumnType type, String text) {
        return switch (type.kind()) {
            case INT8, INT16, INT32, INT64 -> integer(text);
            case UINT8, UINT16, UINT32, UINT64 ->
                    text.startsWith("-") ? Optional.empty() : integer(text);
            case FLOAT64 ->
                    DECIMAL.matcher(text).matches()
                            ? Optional.of(new Literal.Real(Double.parseDouble(text)))
                            : Optional.empty();
            default -> Optional.empty();
        };
    }

    private static Optional<Literal> integer(String text) {
        return INTEGER.matcher(text).matches()
                ? Optional.of(new Literal.Whole(Long.parseLong(text)))
                : Optional.empty();
    }

    /// A constant that is finer than the column is not rounded: no row equals it.
    private boolean narrow(ColumnType type, Operator operator, Constant.Time time) {
        return switch (operator) {
            case GT_EQ -> after(time.earliest().minusNanos(1), type);
            case GT -> after(time.earliest(), type);
            case LT_EQ -> upTo(time.latest(), type);
            case LT -> upTo(time.latest().minusNanos(1), type);
            case EQ -> {
                boolean hasEnd = upTo(time.latest(), type);
                yield after(time.earliest().minusNanos(1), type) && hasEnd;
            }
            case NOT_EQ -> false;
        };
    }

    private boolean after(Instant time, ColumnType type) {
        var last = TypeCoercion.inUnit(time, type).filter(value -> value < Long.MAX_VALUE);
        last.ifPresent(value -> narrow(value + 1, Long.MAX_VALUE));
        return last.isPresent();
    }

    private boolean upTo(Instant time, ColumnType type) {
        var last = TypeCoercion.inUnit(time, type).filter(_ -> time.isBefore(END_OF_TIME));
        last.ifPresent(value -> narrow(Long.MIN_VALUE, value));
        return last.isPresent();
    }

    private void narrow(long from, long to) {
        times = new TimeRange(Math.max(times.from(), from), Math.min(times.to(), to));
    }
}
