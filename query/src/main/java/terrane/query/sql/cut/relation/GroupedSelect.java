package terrane.query.sql.cut.relation;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SelectNames;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Changes a SELECT that aggregates rows into one that reads groups of these. Each method throws
/// [OtherQueryException] if that is not possible, and may then leave it half changed.
public final class GroupedSelect {
    /// With its place, the name of a key among the columns of the groups.
    public static final String KEY = "__key_";

    private final QueryNode select;
    private final FromColumns columns;
    private final CutScope scope;
    private final List<Expr> keys = new ArrayList<>();

    private GroupedSelect(QueryNode select, FromColumns columns, CutScope scope) {
        this.select = select;
        this.columns = columns;
        this.scope = scope;
    }

    /// Gives the items their headings as aliases, and finds the keys.
    public static GroupedSelect of(QueryNode select, FromColumns columns, CutScope scope) {
        for (var item : select.items()) {
            unless(!item.has(Expr.Kind.STAR), "it selects columns by a star");
            item.nameAs(Trees.heading(item, scope.binder()));
        }
        var grouped = new GroupedSelect(select, columns, scope);
        grouped.checkAliases();
        grouped.addKeys();
        return grouped;
    }

    /// Over the rows, with their fullest names.
    public List<Expr> keys() {
        return Collections.unmodifiableList(keys);
    }

    /// The calls in the tree of a SELECT that aggregate its rows.
    public static List<Expr> aggregates(QueryNode select, CutScope scope) {
        return Trees.results(select).stream()
                .flatMap(Trees::parts)
                .filter(part -> Trees.isAggregate(part, scope.functions()))
                .toList();
    }

    /// Puts the columns of the groups in the places of the keys, and removes WHERE.
    ///
    /// @param combine gives what takes the place of an aggregate; it may add keys
    public void readGroups(UnaryOperator<Expr> combine) {
        var aggregates = aggregates(select, scope);
        var combined = aggregates.stream().map(combine).toList();
        Stream.concat(select.groups().stream(), Trees.results(select).stream())
                .filter(each -> !SelectNames.isAll(each.node()) && !isItemName(each))
                .forEach(this::nameKeys);
        for (int i = 0; i < aggregates.size(); i++) {
            aggregates.get(i).become(combined.get(i));
        }
        select.node().remove("where_clause");
    }

    /// Puts the changed SELECT in the place of that of which it was a copy. The common table
    /// expressions there stay the same nodes, because others hold them.
    public void replace(QueryNode original) {
        // A name that is left could be neither that of a key nor an alias.
        unless(scope.typeAlone(select).isPresent(), "DuckDB refuses it");
        select.node().properties().stream()
                .filter(field -> !field.getKey().equals("cte_map"))
                .forEach(field -> original.node().set(field.getKey(), field.getValue()));
        original.node().remove("where_clause");
    }

    /// An expression that reads nothing but a row of the FROM clause, with the fullest names.
    public Expr overRows(Expr written) {
        return columns.qualify(written)
                .filter(value ->
                        Trees.parts(value).allMatch(part -> Trees.isPure(part, scope.functions())))
                .orElseThrow(() -> new OtherQueryException("it reads more than a row"));
    }

    /// Behind the groups, a name that is both may mean the column or the alias.
    private void checkAliases() {
        var later =
                Trees.results(select).stream()
                        .filter(each ->
                                select.items().stream().noneMatch(each::isAt) && !isItemName(each));
        boolean isClear =
                later.flatMap(Trees::parts)
                        .filter(name -> Trees.isName(name) && columns.has(name.path().getLast()))
                        .flatMap(name -> Trees.itemCalled(select, name).stream())
                        .allMatch(item ->
                                item.is(Expr.Kind.COLUMN_REF)
                                        && item.alias()
                                                .orElseThrow()
                                                .equalsIgnoreCase(item.path().getLast()));
        unless(isClear, "a name means two things");
    }

    private void addKeys() {
        if (select.isGroupedByAll()) {
            select.items().stream()
                    .filter(item -> !Trees.hasAggregate(item, scope.functions()))
                    .forEach(this::addKey);
        }
        for (var group : select.groups()) {
            int known = keys.size();
            boolean isColumn =
                    group.is(Expr.Kind.COLUMN_REF) && columns.find(group.path()).isPresent();
            addKey(
                    Trees.itemAt(select, group)
                            .or(() -> Trees.itemCalled(select, group).filter(_ -> !isColumn))
                            .orElse(group));
            // Without rows, a constant makes no group, but a branch without keys has one.
            unless(keys.size() > known, "a key is constant or repeated");
        }
    }

    public void addKey(Expr written) {
        var key = overRows(written);
        if (Trees.parts(key).anyMatch(Trees::isName) && !keys.contains(key)) {
            keys.add(key);
        }
    }

    /// Whether it is a key of ORDER BY or DISTINCT ON that names an item.
    private boolean isItemName(Expr key) {
        return select.modifiers().stream().anyMatch(key::isAt)
                && Trees.itemCalled(select, key).isPresent();
    }

    /// Puts the columns of the groups in the places of their expressions.
    private void nameKeys(Expr part) {
        if (Trees.isAggregate(part, scope.functions())) {
            return;
        }
        unless(
                !part.is(Expr.Kind.SUBQUERY)
                        && !part.is(Expr.Kind.LAMBDA)
                        && !part.is(Expr.Kind.POSITIONAL_REFERENCE),
                "it has names of its own");
        unless(
                !part.is(Expr.Kind.FUNCTION) || Trees.isPure(part, scope.functions()),
                "a macro may hide an aggregate");
        int place = columns.qualify(part).map(keys::indexOf).orElse(-1);
        if (place >= 0) {
            part.become(Expr.column(List.of(KEY + place)));
        } else if (Trees.isName(part)) {
            // Only an alias may stay, and it must not have been hidden by a column.
            unless(
                    !columns.has(part.path().getLast())
                            && Trees.itemCalled(select, part).isPresent(),
                    "a name is no key");
        } else {
            part.operands().forEach(this::nameKeys);
        }
    }

    /// As [#overRows], for the operands of an aggregate.
    public Expr callOverRows(Expr call) {
        var copy = Trees.copy(call);
        copy.operands().forEach(operand -> operand.become(overRows(operand)));
        return copy;
    }
}
