package terrane.query.sql.cut.subquery;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Writes a SELECT so that further relations in its FROM clause change no meaning: without stars
/// and USING, and with the relation before each column. Only a name that is also an alias stays
/// bare.
public final class FullNames {
    private final QueryNode select;
    private final Map<String, TableScan> scans;
    private final CutScope scope;

    /// Of its relations, by the old ones in lower case.
    private final Map<String, String> newNames = new HashMap<>();

    private FullNames(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        this.select = select;
        this.scans = scans;
        this.scope = scope;
    }

    /// @param select a copy, which is changed
    /// @param taken names in lower case that its relations must give up
    /// @throws OtherQueryException if that is not possible
    public static void apply(
            QueryNode select, Set<String> taken, Map<String, TableScan> scans, CutScope scope) {
        new FullNames(select, scans, scope).rewrite(taken);
    }

    /// Those that are no joins.
    static List<RelationNode> leaves(RelationNode from) {
        return from.withParts().filter(part -> part.kind() != RelationNode.Kind.JOIN).toList();
    }

    /// Whether all columns that an expression reads are names in it, outside its subqueries.
    static boolean isOpen(Expr expression, CutScope scope) {
        return !expression.has(Kind.STAR)
                && !expression.has(Kind.POSITIONAL_REFERENCE)
                && Trees.parts(expression)
                        .allMatch(part -> !part.is(Kind.SUBQUERY) || scope.isPure(part));
    }

    /// Those of all clauses but FROM, without the `ALL` of ORDER BY.
    public static List<Expr> expressions(QueryNode select) {
        return Stream.of(Trees.results(select), select.groups(), Trees.conjuncts(select))
                .flatMap(List::stream)
                .filter(each -> !SelectNames.isAll(each.node()) || isItem(each, select))
                .toList();
    }

    private static boolean isItem(Expr expression, QueryNode select) {
        return select.items().stream().anyMatch(expression::isAt);
    }

    private void rewrite(Set<String> taken) {
        var leaves = leaves(select.from());
        chooseNames(leaves, taken);
        var columns = columns(select.from());
        var joins =
                select.from()
                        .withParts()
                        .filter(part -> part.hasKeys() || !part.conditions().isEmpty())
                        .toList();
        var conditions = joins.stream().map(this::condition).toList();
        select.replaceItems(select.items().stream().flatMap(item -> named(item, columns)).toList());
        var expressions = expressions(select);
        var values = expressions.stream().map(each -> qualified(each, columns)).toList();
        for (int i = 0; i < values.size(); i++) {
            expressions.get(i).become(values.get(i));
        }
        for (int i = 0; i < joins.size(); i++) {
            joins.get(i).joinOn(conditions.get(i));
        }
        leaves.forEach(leaf -> leaf.nameAs(newName(leaf.name())));
    }

    private void chooseNames(List<RelationNode> leaves, Set<String> taken) {
        var used = new HashSet<>(taken);
        leaves.forEach(leaf -> used.add(TableReference.lower(leaf.name())));
        for (var leaf : leaves) {
            if (leaf.name().isEmpty()) {
                leaf.nameAs(unused(used));
            }
            String old = TableReference.lower(leaf.name());
            String name = taken.contains(old) ? unused(used) : leaf.name();
            unless(newNames.put(old, name) == null, "two relations have one name");
        }
    }

    private static String unused(Set<String> used) {
        for (int i = 0; ; i++) {
            if (used.add("__merged_" + i)) {
                return "__merged_" + i;
            }
        }
    }

    private String newName(String relation) {
        return newNames.getOrDefault(TableReference.lower(relation), relation);
    }

    private FromColumns columns(RelationNode from) {
        return FromColumns.of(from, this::names)
                .orElseThrow(() -> new OtherQueryException("a relation does not stand alone"));
    }

    private Optional<List<String>> names(RelationNode leaf) {
        return FlatRelation.scanOf(leaf, scans).isPresent()
                ? Projection.names(leaf, scans, scope.binder())
                : scope.namesAlone(leaf);
    }

    private Expr condition(RelationNode join) {
        var left = columns(join.left());
        var right = columns(join.right());
        if (!join.hasKeys()) {
            var both =
                    new FromColumns(
                            Stream.concat(left.entries().stream(), right.entries().stream())
                                    .toList());
            return replaced(join.conditions().getFirst(), name -> reference(name.path(), both));
        }
        unless(join.joinType().matches("INNER|LEFT|SEMI|ANTI"), "a key is of both sides");
        var keys = join.usingColumns();
        var comparisons = new ArrayList<Expr>();
        for (int i = 0; i < keys.size(); i++) {
            var key = List.of(keys.get(i));
            boolean isBound = join.isAsOf() && i == keys.size() - 1;
            comparisons.add(
                    replaced(
                            scope.binder().parse(isBound ? "l >= r" : "l = r"),
                            side -> reference(key, side.path().contains("l") ? left : right)));
        }
        return Expr.of(SqlNodes.and(comparisons.stream().map(Expr::node).toList()));
    }

    /// The items that keep the headings of one.
    private Stream<Expr> named(Expr item, FromColumns columns) {
        if (item.isPlainStar() && !item.isColumnsStar() && !columns.of(item).isEmpty()) {
            return columns.of(item).stream().map(entry -> columns.source(entry).reference());
        }
        if (!item.is(Kind.COLUMN_REF) && !item.has(Kind.STAR)) {
            item.nameAs(Trees.heading(item, scope.binder()));
        }
        return Stream.of(item);
    }

    private Expr qualified(Expr expression, FromColumns columns) {
        return replaced(expression, name -> meaning(name, columns));
    }

    private Expr replaced(Expr expression, Function<Expr, Optional<Expr>> values) {
        return Trees.replaceNames(expression, values)
                .filter(_ -> isOpen(expression, scope))
                .orElseThrow(() -> new OtherQueryException("a name is of no known relation"));
    }

    /// The clause decides whether a bare name means a column or an item.
    private Optional<Expr> meaning(Expr name, FromColumns columns) {
        var column = reference(name.path(), columns);
        if (name.path().size() > 1) {
            return column;
        }
        String bare = name.path().getFirst();
        var items =
                select.items().stream()
                        .filter(item -> Trees.heading(item, scope.binder()).equalsIgnoreCase(bare))
                        .toList();
        if (!Trees.hasAlias(name, select)) {
            return column.filter(_ ->
                    items.stream()
                            .allMatch(item -> reference(item.path(), columns).equals(column)));
        }
        long count =
                columns.entries().stream()
                        .filter(entry -> entry.name().equalsIgnoreCase(bare))
                        .count();
        return Optional.of(name).filter(_ -> items.size() == 1 && count <= 1);
    }

    private Optional<Expr> reference(List<String> name, FromColumns columns) {
        return columns.find(name)
                .map(columns::source)
                .map(entry -> Expr.column(List.of(newName(entry.relation()), entry.name())));
    }
}
