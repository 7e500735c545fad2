package terrane.query.sql.analyze;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Writes `f(b := 2, a := 1)` as `f(1, 2)`, because rules and scans know arguments by their places.
final class NamedArguments {
    private NamedArguments() {}

    /// @return empty unless all forms of the function with these names agree
    static Optional<Expr> inOrder(Expr call, FunctionKinds functions) {
        var names = call.argumentNames().stream().map(TableReference::lower).toList();
        var orders =
                functions.parameters().getOrDefault(call.function(), List.of()).stream()
                        .filter(form -> form.size() >= names.size())
                        .map(form -> places(form, names))
                        .filter(places -> !places.contains(-1))
                        .distinct()
                        .toList();
        return orders.size() == 1
                ? Optional.of(
                        call.withArguments(orders.getFirst().stream().map(call::argument).toList()))
                : Optional.empty();
    }

    /// For each of the first parameters the place of its argument, or -1.
    private static List<Integer> places(List<String> parameters, List<String> names) {
        return IntStream.range(0, names.size())
                .mapToObj(i -> names.get(i).isEmpty() ? i : names.indexOf(parameters.get(i)))
                .toList();
    }
}
