package terrane.query.sql.rewrite;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The functions of lists and structures that depend on the types or the number of their arguments.
final class ListRules {
    private ListRules() {}

    /// Counts the values of all dimensions. That of a map is DuckDB's.
    static Optional<Expr> cardinality(Expr call, Site site) {
        String type = site.type(call.argument(0)).name();
        if (!type.endsWith("[]")) {
            return Optional.empty();
        }
        var values = call.argument(0);
        for (; type.endsWith("[][]"); type = type.substring(0, type.length() - 2)) {
            values = Expr.call("flatten", values);
        }
        return Optional.of(Expr.call("len", values));
    }

    /// `named_struct('a', 1, 'b', 2)`.
    static Optional<Expr> namedStruct(Expr call, Site site) {
        var names = new ArrayList<String>();
        var values = new ArrayList<Expr>();
        for (int i = 0; i < call.arguments().size(); i += 2) {
            var name = site.binder().value(call.argument(i));
            if (name.isEmpty() || i + 1 == call.arguments().size()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_QUERY,
                        "named_struct takes pairs of a constant name and a value");
            }
            names.add(name.get());
            values.add(call.argument(i + 1));
        }
        return Optional.of(pack(names, values, site));
    }

    /// Its fields are `c0`, `c1`, and so on.
    static Optional<Expr> struct(Expr call, Site site) {
        var names = IntStream.range(0, call.arguments().size()).mapToObj(i -> "c" + i).toList();
        return Optional.of(pack(names, call.arguments(), site));
    }

    private static Expr pack(List<String> names, List<Expr> values, Site site) {
        var fields =
                IntStream.range(0, names.size())
                        .mapToObj(i -> Quoting.name(names.get(i)) + " := $" + (i + 1))
                        .toList();
        return Template.fill("struct_pack(" + String.join(", ", fields) + ")", values, site);
    }

    /// DuckDB has it only with OVER.
    static Optional<Expr> nthValue(Expr call, Site site) {
        return call.is(Expr.Kind.WINDOW)
                ? Optional.empty()
                : new Template("list($1)[$2]").apply(call, site);
    }
}
