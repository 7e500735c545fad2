package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Set;

/// Applies [MixedOperands] to the elements of lists, where a function compares them with a value or
/// with those of another list, or puts them together.
final class MixedLists {
    /// Without the `list_` or `array_` of their names, as are those below.
    private static final Set<String> SEARCHES =
            Set.of(
                    "contains",
                    "has",
                    "has_any",
                    "has_all",
                    "arrays_overlap",
                    "&&",
                    "@>",
                    "<@",
                    "position",
                    "positions",
                    "indexof",
                    "intersect",
                    "except");

    /// They return elements of their list, so only the value that they look for is converted.
    private static final Set<String> EDITS =
            Set.of("remove", "remove_n", "remove_all", "replace", "replace_n", "replace_all");

    private static final Set<String> JOINS =
            Set.of("append", "prepend", "push_back", "push_front", "concat", "cat", "union");

    private static final Set<String> LOOKUPS =
            Set.of("map_contains", "map_extract", "map_extract_value", "element_at");

    private MixedLists() {}

    static void convert(Expr call, Site site) {
        String function = call.function();
        String name = function.replaceFirst("^(list|array)_", "");
        var operands = call.is(Expr.Kind.FUNCTION) ? call.arguments() : call.operands();
        if (operands.size() < 2) {
            return;
        }
        var first = operands.getFirst();
        var second = operands.get(1);
        if (SEARCHES.contains(name) && site.type(first).isList()) {
            convert(List.of(first, second), List.of(first, second), true, site);
        } else if (EDITS.contains(name) && !name.equals(function)) {
            convert(List.of(first, second), List.of(second), true, site);
        } else if ((JOINS.contains(name) && !name.equals(function))
                || (function.equals("||") && site.type(first).isList())) {
            convert(operands, operands, false, site);
        } else if ((LOOKUPS.contains(function) || call.isForm("ARRAY_EXTRACT"))
                && site.type(first).isMap()) {
            convert(List.of(Expr.call("map_keys", first), second), List.of(second), true, site);
        }
    }

    private static void convert(List<Expr> met, List<Expr> changed, boolean isCompared, Site site) {
        var types = met.stream().map(each -> site.type(each).innermost()).distinct().toList();
        if (types.size() > 1) {
            var mixed = new MixedOperands(types, isCompared, site);
            changed.forEach(each -> site.replace(each, mixed.convertedWithin(each)));
        }
    }
}
