package terrane.query.sql.cut.math;

import terrane.core.scan.MathFunction;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Turns calls of DuckDB's functions of doubles into those of [MathFunction].
public final class MathCalls {
    private MathCalls() {}

    /// @param asDouble builds an argument
    /// @return empty for another function
    public static Optional<RowExpr> of(Expr call, Function<Expr, RowExpr> asDouble) {
        return form(call.function(), call.arguments().size())
                .map(form -> form.apply(call.arguments().stream().map(asDouble).toList()));
    }

    private static Optional<Function<List<RowExpr>, RowExpr>> form(String name, int count) {
        return switch (name + ":" + count) {
            case "ln:1" -> Optional.of(direct(MathFunction.LOG));
            case "log:1" -> Optional.of(direct(MathFunction.LOG10));
            case "log:2" ->
                    Optional.of(both ->
                            Operation.DIVIDE.of(log10(both.getLast()), log10(both.getFirst())));
            case "power:2", "^:2", "**:2" -> Optional.of(direct(MathFunction.POW));
            case "radians:1" -> Optional.of(times(Math.PI / 180));
            case "degrees:1" -> Optional.of(times(180 / Math.PI));
            default ->
                    Stream.of(MathFunction.values())
                            .filter(each ->
                                    each.symbol().equals(name) && each.operandCount() == count)
                            .findFirst()
                            .map(MathCalls::direct);
        };
    }

    private static Function<List<RowExpr>, RowExpr> direct(MathFunction function) {
        return operands -> new RowExpr.MathCall(function, operands);
    }

    private static Function<List<RowExpr>, RowExpr> times(double factor) {
        return operands ->
                Operation.MULTIPLY.of(operands.getFirst(), new RowExpr.RealValue(factor));
    }

    private static RowExpr log10(RowExpr value) {
        return new RowExpr.MathCall(MathFunction.LOG10, List.of(value));
    }
}
