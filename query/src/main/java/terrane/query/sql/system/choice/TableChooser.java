package terrane.query.sql.system.choice;

import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.system.choice.ViewMention.KeyColumn;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Goes through a query whose system views are not expanded yet, and finds for each mention of one
/// the tables whose rows can have an effect.
public final class TableChooser {
    /// The functions that describe the table with the OID in their first argument.
    private static final Set<String> LOOKUPS =
            Set.of(
                    KeyConditions.IS_VISIBLE,
                    "obj_description",
                    "col_description",
                    "pg_get_constraintdef",
                    "pg_get_indexdef",
                    "pg_get_viewdef");

    private final Surroundings surroundings;

    /// By the nodes of relations and calls.
    private final IdentityHashMap<JsonNode, ViewMention> mentions = new IdentityHashMap<>();

    /// By the nodes of subqueries with one column.
    private final IdentityHashMap<JsonNode, KeyColumn> results = new IdentityHashMap<>();

    /// What the names in a query mean.
    public interface Surroundings {
        /// That of the session.
        String database();

        /// With its schema, in lower case; empty for a common table expression.
        String viewName(RelationNode table);

        /// The columns with OIDs of a view that never has a row; none for any other.
        List<String> emptyColumns(String view);

        /// What `'name'::regclass` is.
        long oid(String name);

        /// Of the tables that have regions.
        Set<String> storedNames();
    }

    /// A FROM clause or a part of it.
    ///
    /// @param sides those of a join
    private record Joined(RelationNode node, KeyScope scope, List<Joined> sides) {}

    public TableChooser(QueryNode query, Surroundings surroundings) {
        this.surroundings = surroundings;
        var _ = query(query, KeyScope.EMPTY);
    }

    /// @param node a relation, a call or a cast in the query
    public TableChoice choice(JsonNode node) {
        var mention = mentions.get(node);
        return mention == null ? TableChoice.all() : mention.choice();
    }

    private KeyConditions conditions(KeyScope scope) {
        return new KeyConditions(scope, surroundings.database(), surroundings::oid);
    }

    /// @return the key columns of its result
    private Map<String, KeyColumn> query(QueryNode query, KeyScope outer) {
        query.commonTables().forEach(each -> query(each.query(), KeyScope.EMPTY));
        if (query.kind() != QueryNode.Kind.SELECT_NODE) {
            query.branches().forEach(each -> query(each, outer));
            return Map.of();
        }
        if (query.node().has("sample")
                || !query.from().withParts().allMatch(TableChooser::isPlain)) {
            return Map.of();
        }
        var from = from(query.from(), outer);
        var scope = from.scope().within(outer);
        var where = Trees.conjuncts(query);
        Stream.concat(where.stream(), query.items().stream()).forEach(each -> visit(each, scope));
        var late = scope;
        for (var item : query.items()) {
            late = late.with(item.alias().orElse(""), Optional.empty());
        }
        for (var each : query.modifiers()) {
            visit(each, late);
        }
        narrowJoins(from, outer, narrow(where, scope, from.scope().mentions()));
        return exported(query, from.scope());
    }

    /// Whether each of its rows depends on one row of either side, and on all of the other side.
    private static boolean isPlain(RelationNode part) {
        return part.kind() == RelationNode.Kind.JOIN
                ? (!part.isAsOf() && JoinTree.plainType(part).matches("INNER|LEFT|RIGHT|FULL"))
                : !part.node().has("sample");
    }

    private Joined from(RelationNode part, KeyScope outer) {
        if (part.kind() != RelationNode.Kind.JOIN) {
            var columns = columns(part, outer);
            return new Joined(
                    part,
                    KeyScope.of(part.name(), part.columnNames().isEmpty() ? columns : Map.of()),
                    List.of());
        }
        var left = from(part.left(), outer);
        var right = from(part.right(), left.scope().within(outer));
        var scope = left.scope().joinedWith(right.scope());
        for (var name : part.usingColumns()) {
            scope =
                    scope.with(
                            name,
                            left.scope()
                                    .find(List.of(name))
                                    .filter(_ -> part.joinType().matches("INNER|LEFT")));
        }
        for (var condition : part.conditions()) {
            visit(condition, scope.within(outer));
        }
        return new Joined(part, scope, List.of(left, right));
    }

    private Map<String, KeyColumn> columns(RelationNode relation, KeyScope outer) {
        if (relation.kind() != RelationNode.Kind.BASE_TABLE) {
            return relation.kind() == RelationNode.Kind.SUBQUERY
                    ? query(relation.query(), outer)
                    : Map.of();
        }
        String view = surroundings.viewName(relation);
        var mention =
                new ViewMention(
                        view.equals("information_schema.partitions")
                                ? TableChoice.WithNames.of(surroundings.storedNames())
                                : TableChoice.all());
        mentions.put(relation.node(), mention);
        var columns = new HashMap<String, KeyColumn>();
        KeyRole.of(view)
                .forEach((name, role) -> columns.put(name, new KeyColumn(mention, role, true)));
        surroundings
                .emptyColumns(view)
                .forEach(name -> columns.put(name, KeyColumn.oidOf(TableChoice.none())));
        return columns;
    }

    /// Finds the subqueries and the lookups in an expression.
    private void visit(Expr expression, KeyScope scope) {
        if (expression.is(Kind.LAMBDA)) {
            return;
        }
        expression.operands().forEach(each -> visit(each, scope));
        var conditions = conditions(scope);
        if (expression.is(Kind.SUBQUERY)) {
            var inner = expression.subquery();
            query(inner, scope).values().stream()
                    .filter(_ ->
                            inner.items().size() == 1 && !inner.items().getFirst().is(Kind.STAR))
                    .forEach(column -> results.put(expression.node(), column.fixed()));
        } else if (KeyConditions.isCast(expression, Set.of("regclass"))) {
            addLookup(expression, conditions.column(expression.child()), TableChoice.all());
        } else if (KeyConditions.isOrdinary(expression) && !expression.arguments().isEmpty()) {
            String function = expression.function();
            if (LOOKUPS.contains(function)) {
                addLookup(
                        expression,
                        conditions.column(expression.argument(0)),
                        function.equals(KeyConditions.IS_VISIBLE)
                                ? conditions.visible()
                                : TableChoice.all());
            } else if (function.equals("to_regclass")) {
                addLookup(expression, conditions.column(expression), TableChoice.all());
            }
        }
    }

    private void addLookup(Expr call, Optional<KeyColumn> oid, TableChoice among) {
        var mention = new ViewMention(among);
        oid.ifPresent(new KeyColumn(mention, KeyRole.OID, true)::requireEqual);
        mentions.put(call.node(), mention);
    }

    /// @param targets those whose rows have no effect unless they meet the conditions
    /// @return the targets that must not be null for that
    private Set<ViewMention> narrow(
            List<Expr> conjuncts, KeyScope scope, Set<ViewMention> targets) {
        var conditions = conditions(scope);
        var required = new HashSet<ViewMention>();
        Function<Expr, Optional<KeyColumn>> column =
                value ->
                        value.isScalarSubquery()
                                ? Optional.ofNullable(results.get(value.node()))
                                : conditions.column(value);
        for (var condition : targets.isEmpty() ? List.<Expr>of() : conjuncts) {
            var found = new HashMap<>(conditions.read(condition));
            found.keySet().retainAll(targets);
            found.forEach(ViewMention::narrow);
            required.addAll(found.keySet());
            if (condition.isForm("COMPARE_EQUAL")) {
                equate(
                        column.apply(condition.operands().getFirst()),
                        column.apply(condition.operands().getLast()),
                        targets);
            } else if (Trees.isInSubquery(condition)) {
                equate(
                        column.apply(condition.child()),
                        Optional.ofNullable(results.get(condition.node())),
                        targets);
            }
        }
        return required;
    }

    private static void equate(
            Optional<KeyColumn> one, Optional<KeyColumn> other, Set<ViewMention> targets) {
        one.filter(key -> key.canNarrow() && targets.contains(key.mention()))
                .ifPresent(key -> other.ifPresent(key::requireEqual));
        other.filter(key -> key.canNarrow() && targets.contains(key.mention()))
                .ifPresent(key -> one.ifPresent(key::requireEqual));
    }

    /// @param required WHERE drops the rows in which these are null, and so makes joins inner ones
    private void narrowJoins(Joined join, KeyScope outer, Set<ViewMention> required) {
        if (join.sides().isEmpty()) {
            return;
        }
        var left = join.sides().getFirst().scope();
        var right = join.sides().getLast().scope();
        String type = join.node().joinType();
        var targets = new HashSet<ViewMention>();
        if (type.matches("INNER|RIGHT") || !Collections.disjoint(required, right.mentions())) {
            targets.addAll(left.mentions());
        }
        if (type.matches("INNER|LEFT") || !Collections.disjoint(required, left.mentions())) {
            targets.addAll(right.mentions());
        }
        var conjuncts = join.node().conditions().stream().flatMap(Trees::conjuncts).toList();
        var _ = narrow(conjuncts, join.scope().within(outer), targets);
        for (var name : join.node().usingColumns()) {
            equate(left.find(List.of(name)), right.find(List.of(name)), targets);
        }
        narrowJoins(join.sides().getFirst(), outer, required);
        narrowJoins(join.sides().getLast(), left.within(outer), required);
    }

    /// Of two columns with one name the first counts, so nothing is known behind a star.
    private static Map<String, KeyColumn> exported(QueryNode select, KeyScope from) {
        var columns = new HashMap<String, KeyColumn>();
        var taken = new HashSet<String>();
        for (var item : select.items()) {
            if (item.has(Kind.STAR)) {
                starred(item, select, from).entrySet().stream()
                        .filter(each -> !taken.contains(each.getKey()))
                        .forEach(each -> columns.put(each.getKey(), each.getValue()));
                break;
            }
            boolean isColumn = item.is(Kind.COLUMN_REF);
            String name =
                    TableReference.lower(
                            item.alias().orElse(isColumn ? item.path().getLast() : ""));
            if (taken.add(name) && isColumn) {
                from.find(item.path()).ifPresent(column -> columns.put(name, column));
            }
        }
        boolean keepsRowsApart =
                !select.hasGroups()
                        && !select.node().has("qualify")
                        && select.node().path("modifiers").size() == (select.isOrdered() ? 1 : 0)
                        && Trees.results(select).stream().noneMatch(each -> each.has(Kind.WINDOW));
        columns.replaceAll((_, column) -> keepsRowsApart ? column : column.fixed());
        return columns;
    }

    private static Map<String, KeyColumn> starred(Expr item, QueryNode select, KeyScope from) {
        if (!item.isPlainStar() || !item.starExclusions().isEmpty() || item.alias().isPresent()) {
            return Map.of();
        }
        boolean isOfJoin = select.from().kind() == RelationNode.Kind.JOIN;
        if (item.starRelation().isEmpty()) {
            return isOfJoin ? Map.of() : from.relation(select.from().name());
        }
        return from.relation(item.starRelation());
    }
}
