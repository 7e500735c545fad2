package terrane.query.sql.cut.lookup;

import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// A relation that a table is joined with by tags alone. Two values of these tags have the same
/// effect if their partners agree in all names.
///
/// @param equalities the written conditions that do nothing but pair the rows
/// @param joins those whose USING does the same
/// @param names of all that the SELECT may read of the relation elsewhere
public record TagPartner(
        LookupPartner partner, List<Expr> equalities, List<RelationNode> joins, List<Expr> names) {

    /// @param place of the relation among the others
    static Optional<TagPartner> of(
            QueryNode select, JoinLookups lookups, int place, LookupPartner partner) {
        var all = joinsOf(select);
        if (all.stream().anyMatch(join -> join.isAsOf() || JoinTree.plainType(join).isEmpty())) {
            return Optional.empty();
        }
        var pairing = lookups.joinsWith(place);
        var equalities =
                Stream.concat(
                                pairing.stream()
                                        .flatMap(join -> join.conditions().stream())
                                        .flatMap(Trees::conjuncts),
                                Trees.conjuncts(select).stream().filter(_ -> lookups.isKept(place)))
                        .filter(condition -> lookups.isKey(place, condition))
                        .toList();
        var other = partner.relation();
        var joins =
                pairing.stream()
                        .filter(join -> other.isAt(join.left()) || other.isAt(join.right()))
                        .filter(join ->
                                join.usingColumns().stream()
                                        .allMatch(name -> lookups.isKeyOfUsing(place, name)))
                        .toList();
        var names = new ArrayList<Expr>();
        for (var name : names(select, equalities, joins)) {
            var type = lookups.type(place, name);
            if (type.filter(each -> !hasOwnTexts(each)).isPresent()) {
                return Optional.empty();
            }
            type.ifPresent(_ -> names.add(name));
        }
        return Optional.of(new TagPartner(partner, equalities, joins, names));
    }

    /// Whether different values of a type have different texts.
    public static boolean hasOwnTexts(SqlType type) {
        return type.isDecimal()
                || (type.name().matches("[A-Z][A-Z_ 0-9]*") && !type.name().equals("VARIANT"));
    }

    private static List<RelationNode> joinsOf(QueryNode select) {
        return select.from()
                .withParts()
                .filter(part -> part.kind() == RelationNode.Kind.JOIN)
                .toList();
    }

    /// Also those in subqueries, which may mean the partner.
    private static Set<Expr> names(
            QueryNode select, List<Expr> equalities, List<RelationNode> ofKeys) {
        var names = new LinkedHashSet<Expr>();
        select.node()
                .propertyStream()
                .filter(part -> !part.getKey().matches("from_table|cte_map"))
                .forEach(part -> addNames(part.getValue(), equalities, names));
        for (var join : joinsOf(select)) {
            join.conditions().forEach(each -> addNames(each.node(), equalities, names));
            if (ofKeys.stream().noneMatch(join::isAt)) {
                join.usingColumns().forEach(name -> names.add(Expr.column(List.of(name))));
            }
        }
        return names;
    }

    private static void addNames(JsonNode part, List<Expr> skipped, Set<Expr> names) {
        if (part.has("column_names")) {
            names.add(Expr.column(Expr.of(part).path()));
        } else if (!part.isObject() || skipped.stream().noneMatch(Expr.of(part)::isAt)) {
            part.forEach(child -> addNames(child, skipped, names));
        }
    }
}
