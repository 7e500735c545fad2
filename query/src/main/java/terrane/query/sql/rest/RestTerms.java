package terrane.query.sql.rest;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.ColumnType;
import terrane.core.table.ColumnType.Kind;
import terrane.duckdb.LentRows;
import terrane.query.execute.rest.Term;
import terrane.query.execute.rest.Term.Operation;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.SqlType;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Makes terms, and converts them between those types for which that has one obvious meaning.
final class RestTerms {
    /// A term may repeat an operand, so its size could double with each level.
    private static final int SIZE_MAX = 500;

    static final Term TRUE = Term.Constant.of(1L, ColumnType.BOOLEAN);
    static final ColumnType HUGE = ColumnType.decimal(ColumnType.PRECISION_MAX, 0);

    private static final SqlType HUGEINT = new SqlType("HUGEINT");
    private static final Pattern DECIMAL = Pattern.compile("DECIMAL\\((\\d+), ?(\\d+)\\)");

    /// With more, a decimal could compare otherwise than as a double.
    private static final int SCALE_MAX = 15;

    private RestTerms() {}

    static ColumnType type(SqlType type) {
        var decimal = DECIMAL.matcher(type.name());
        if (decimal.matches()) {
            int scale = Integer.parseInt(decimal.group(2));
            var found = ColumnType.decimal(Integer.parseInt(decimal.group(1)), scale);
            unless(scale <= SCALE_MAX && !found.equals(HUGE), "a decimal has too many digits");
            return found;
        }
        return type.equals(HUGEINT)
                ? HUGE
                : ColumnType.plain().stream()
                        .filter(each -> LentRows.canHave(each) && each.kind() != Kind.JSON)
                        .filter(each -> each.duckType().equals(type.name()))
                        .findFirst()
                        .orElseThrow(
                                () -> new OtherQueryException("it has the type " + type.name()));
    }

    static SqlType sqlType(ColumnType type) {
        return type.equals(HUGE) ? HUGEINT : SqlType.of(type);
    }

    /// Whether it is an integer or a decimal.
    static boolean isExact(ColumnType type) {
        return type.isInteger() || type.kind() == Kind.DECIMAL;
    }

    static Term nullOf(ColumnType type) {
        return new Term.Constant(Optional.empty(), type);
    }

    static boolean isNull(Term term) {
        return term instanceof Term.Constant constant && constant.value().isEmpty();
    }

    static Term call(Operation operation, ColumnType type, Term... operands) {
        var call = new Term.Call(operation, List.of(operands), type);
        unless(call.size() <= SIZE_MAX, "an expression is too long");
        return call;
    }

    static Term test(Operation operation, Term... operands) {
        return call(operation, ColumnType.BOOLEAN, operands);
    }

    static Term condition(Term term) {
        unless(isNull(term) || term.type().equals(ColumnType.BOOLEAN), "a condition is no boolean");
        return convert(term, ColumnType.BOOLEAN);
    }

    static Term convert(Term term, ColumnType to) {
        var from = term.type();
        if (isNull(term)) {
            return nullOf(to);
        }
        if (from.equals(to)) {
            return term;
        }
        boolean isKnown =
                switch (to.kind()) {
                    case FLOAT64 -> isExact(from) || from.kind() == Kind.FLOAT32;
                    case FLOAT32 -> from.kind() == Kind.FLOAT64;
                    case DATE -> from.kind() == Kind.TIMESTAMP_MICROSECOND;
                    default ->
                            to.isTimestamp()
                                    ? from.isTimestamp()
                                    : isExact(to)
                                            && (isExact(from) || from.kind() == Kind.BOOLEAN)
                                            && from.scale() <= to.scale();
                };
        unless(isKnown, "it converts %s to %s".formatted(from, to));
        return call(Operation.CONVERT, to, term);
    }

    /// @param operation compares two values of one type
    static Term compare(Operation operation, Term left, Term right) {
        var common = commonType(left, right);
        return test(operation, convert(left, common), convert(right, common));
    }

    private static ColumnType commonType(Term left, Term right) {
        var a = left.type();
        var b = right.type();
        if (isNull(left) || isNull(right) || a.equals(b)) {
            return isNull(left) ? b : a;
        }
        if (isExact(a) && isExact(b)) {
            return ColumnType.decimal(ColumnType.PRECISION_MAX, Math.max(a.scale(), b.scale()));
        }
        unless(
                a.kind() == Kind.FLOAT64 || b.kind() == Kind.FLOAT64,
                "it compares %s with %s".formatted(a, b));
        return ColumnType.FLOAT64;
    }
}
