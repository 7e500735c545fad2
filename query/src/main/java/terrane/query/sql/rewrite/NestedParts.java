package terrane.query.sql.rewrite;

import terrane.core.Quoting;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.analyze.TypePart;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/// Converts the parts of lists, maps, structures and rows one by one, because DuckDB would convert
/// them by its own rules.
final class NestedParts {
    interface Conversion {
        /// @return the value itself if it needs none
        Expr apply(TypePart part, Expr value, Site site);
    }

    private NestedParts() {}

    static boolean isNested(SqlType type) {
        return !TypePart.of(type).isEmpty();
    }

    /// Whether both are lists, both are maps, or both have fields.
    static boolean areAlike(SqlType one, SqlType other) {
        return isNested(one)
                && isNested(other)
                && one.isList() == other.isList()
                && one.isMap() == other.isMap();
    }

    /// @return the value itself if the conversion changes none of its parts
    static Expr mapped(Expr value, Conversion conversion, Site site) {
        var type = site.type(value);
        var parts = TypePart.of(type);
        if (type.isList()) {
            return elements(value, parts.getFirst(), conversion, site);
        }
        if (!type.isMap()) {
            return fields(value, parts, conversion, site);
        }
        var before = List.of(Expr.call("map_keys", value), Expr.call("map_values", value));
        var keys = elements(before.getFirst(), parts.getFirst(), conversion, site);
        var values = elements(before.getLast(), parts.getLast(), conversion, site);
        return before.equals(List.of(keys, values)) ? value : Expr.call("map", keys, values);
    }

    private static Expr elements(Expr list, TypePart part, Conversion conversion, Site site) {
        if (list.function().equals("list_value")) {
            var before = list.arguments();
            var after = before.stream().map(each -> conversion.apply(part, each, site)).toList();
            return after.equals(before) ? list : list.withArguments(after);
        }
        var element = Expr.column(List.of("__element"));
        var place = site.over("__element", part.type());
        var _ = place.type(element); // noted in the tree, which has no scope for the lambda
        var converted = conversion.apply(part, element, place);
        return converted.isAt(element)
                ? list
                : Template.fill(
                        "list_transform($1, lambda __element: $2)", List.of(list, converted), site);
    }

    private static Expr fields(Expr value, List<TypePart> parts, Conversion conversion, Site site) {
        boolean isWritten =
                Set.of("row", "struct_pack").contains(value.function())
                        && value.arguments().size() == parts.size();
        boolean isRow = parts.getFirst().name().isEmpty();
        var call = new StringJoiner(", ", isRow ? "row(" : "struct_pack(", ")");
        var values = new ArrayList<>(List.of(value));
        boolean isChanged = false;
        for (var part : parts) {
            var key = isRow ? Expr.ofInteger(part.position() + 1L) : Expr.ofText(part.name());
            var field =
                    isWritten
                            ? value.argument(part.position())
                            : Expr.call("struct_extract", value, key);
            values.add(conversion.apply(part, field, site));
            isChanged |= !values.getLast().isAt(field);
            call.add((isRow ? "$" : Quoting.name(part.name()) + " := $") + values.size());
        }
        String sql = isWritten ? call.toString() : "CASE WHEN $1 IS NOT NULL THEN " + call + " END";
        return isChanged ? Template.fill(sql, values, site) : value;
    }
}
