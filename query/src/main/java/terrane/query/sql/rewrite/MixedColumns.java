package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Field;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/// Applies [MixedOperands] to columns of queries: those that a set operation puts together, and the
/// one with which `IN (SELECT …)` compares a value.
final class MixedColumns {
    private MixedColumns() {}

    static void convertQuantified(Expr comparison, Site site) {
        var fields = site.fields(comparison.subquery());
        var child = comparison.child();
        var values = fields.size() > 1 ? child.arguments() : List.of(child);
        for (int i = 0; i < fields.size() && values.size() == fields.size(); i++) {
            var value = values.get(i);
            var types = List.of(site.type(value), site.type(fields.get(i)));
            if (!types.getFirst().equals(types.getLast())) {
                site.replace(value, new MixedOperands(types, true, site).converted(value));
                convert(comparison.subquery(), i, mixed(types, true), site);
            }
        }
    }

    static void convertBranches(QueryNode query, Site site) {
        var branches = query.branches();
        var first = site.fields(branches.getFirst());
        for (int i = 0; i < first.size(); i++) {
            var positions = positions(query, i, site);
            var types = new ArrayList<SqlType>();
            positions.forEach((branch, at) ->
                    types.add(site.type(site.fields(branches.get(branch)).get(at))));
            if (types.stream().distinct().count() < 2) {
                continue;
            }
            var conversion = mixed(types, false);
            if (types.contains(SqlType.TEXT) && !isTextTime(branches, positions, site)) {
                conversion = (value, place) -> new Times(place).readable(value);
            }
            for (var position : positions.entrySet()) {
                convert(branches.get(position.getKey()), position.getValue(), conversion, site);
            }
        }
    }

    private static BiFunction<Expr, Site, Expr> mixed(List<SqlType> types, boolean isCompared) {
        return (value, place) -> new MixedOperands(types, isCompared, place).converted(value);
    }

    /// Whether all text in a column is constants that name times. Other text makes all of the
    /// column text.
    private static boolean isTextTime(
            List<QueryNode> branches, Map<Integer, Integer> positions, Site site) {
        return positions.entrySet().stream()
                .allMatch(position -> {
                    var branch = branches.get(position.getKey());
                    var type = site.fields(branch).get(position.getValue()).type();
                    return !type.equals(SqlType.TEXT)
                            || (site.itemsOf(branch).isPresent()
                                    && TimeText.isDated(branch.items().get(position.getValue())));
                });
    }

    /// For each branch that has it, where a column of the first one stands.
    private static Map<Integer, Integer> positions(QueryNode query, int column, Site site) {
        var branches = query.branches();
        var positions = new HashMap<Integer, Integer>();
        for (int branch = 0; branch < branches.size(); branch++) {
            var fields = site.fields(branches.get(branch));
            int at = column;
            if (query.isUnionByName()) {
                String name = site.fields(branches.getFirst()).get(column).name();
                at =
                        fields.stream()
                                .map(each -> each.name().equalsIgnoreCase(name))
                                .toList()
                                .indexOf(true);
            }
            if (at >= 0 && at < fields.size()) {
                positions.put(branch, at);
            }
        }
        return positions;
    }

    private static Expr reference(Field field) {
        return Expr.column(List.of(field.name()));
    }

    private static void convert(
            QueryNode query, int column, BiFunction<Expr, Site, Expr> conversion, Site site) {
        var items = site.itemsOf(query);
        if (items.isPresent()) {
            var item = query.items().get(column);
            var converted = conversion.apply(item, items.get());
            if (!converted.isAt(item)) {
                items.get().replaceItem(query, column, converted);
            }
            return;
        }
        var fields = site.fields(query);
        var value = reference(fields.get(column));
        var converted = conversion.apply(value, site.over(fields));
        if (!converted.isAt(value)) {
            var rows = RelationNode.subquery(query.copy(), "__rows");
            site.replace(query, QueryNode.replacing(fields.get(column).name(), converted, rows));
        }
    }
}
