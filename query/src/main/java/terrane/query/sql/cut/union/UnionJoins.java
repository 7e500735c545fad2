package terrane.query.sql.cut.union;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.subquery.FullNames;
import terrane.query.sql.cut.subquery.MergeChoice;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Gives each branch of a UNION ALL the joins of the SELECT above it, and the conditions with
/// subqueries. That SELECT then reads a union alone, and the partners filter the scans.
public final class UnionJoins {
    private static final String JOINED = "__joined";
    private static final String BRANCH = "__branch";

    /// Their results do not depend on the order of their rows, but for rounding and estimates.
    private static final Pattern UNORDERED =
            Pattern.compile(
                    "count(_star)?|sum|avg|min|max|median|(approx_)?quantile(_cont|_disc)?"
                            + "|variance|stddev|(var|stddev)_(pop|samp)");

    private final QueryNode select;
    private final int place;
    private final Map<String, TableScan> scans;
    private final CutScope scope;

    /// The columns of the joins that the SELECT reads, by their names in the new union.
    private final Map<String, Expr> items = new LinkedHashMap<>();

    /// @param select a copy, which is changed
    /// @param place of the union among the relations that the joins [keep][JoinTree#kept]
    private UnionJoins(QueryNode select, int place, Map<String, TableScan> scans, CutScope scope) {
        this.select = select;
        this.place = place;
        this.scans = scans;
        this.scope = scope;
    }

    /// @return how many mentions of tables it has added; at most `spareMentions`
    public static int apply(
            QueryNode select, Map<String, TableScan> scans, CutScope scope, int spareMentions) {
        var place = new MergeChoice(select, scans, scope).placeOfUnion();
        if (place.isEmpty()) {
            return 0;
        }
        var copy = select.copy();
        try {
            new UnionJoins(copy, place.get(), scans, scope).rewrite();
        } catch (OtherQueryException e) {
            return 0; // the branches send their rows
        }
        int added = mentionCount(copy) - mentionCount(select);
        if (added > spareMentions || !hasSameColumns(copy, select, scope)) {
            return 0;
        }
        // Its common table expressions must stay the same nodes.
        select.node().retain("cte_map");
        copy.node().remove("cte_map");
        select.node().setAll(copy.node());
        return added;
    }

    private static int mentionCount(QueryNode query) {
        return RelationNode.tablesWithin(query.node()).size();
    }

    private static boolean hasSameColumns(QueryNode one, QueryNode other, CutScope scope) {
        var columns = scope.columnsAlone(one);
        return !columns.isEmpty() && columns.equals(scope.columnsAlone(other));
    }

    private void rewrite() {
        var from = select.from();
        unless(
                from.kind() == RelationNode.Kind.JOIN
                        || Trees.conjuncts(select).stream()
                                .anyMatch(each -> each.has(Kind.SUBQUERY) && mayMove(each)),
                "nothing would move");
        unless(!scope.hasCollation(select), "a text has a collation");
        FullNames.apply(select, Set.of(), scans, scope);
        var leaf = JoinTree.kept(from).get(place);
        var union = leaf.query().copy();
        var columns = scope.columnsAlone(QueryNode.allOf(leaf));
        var all = FromColumns.of(from, scope::namesAlone);
        unless(all.isPresent() && Projection.branches(union).size() > 1, "it is no plain union");
        leaf.become(QueryNode.select(List.of(Expr.ofInteger(1)), RelationNode.none()));
        unless(isRepeatable(from.node()), "two copies of a partner could differ");
        var conditions = takeConditions();
        FullNames.expressions(select).stream()
                .flatMap(Trees::parts)
                .filter(Trees::isName)
                .toList()
                .forEach(name -> readJoined(name, all.orElseThrow()));
        for (var branch : union.branches()) {
            leaf.become(typed(branch.copy(), columns));
            branch.become(Trees.select(namedItems(), from, conditions));
        }
        select.node().set("from_table", RelationNode.subquery(union, JOINED).node());
    }

    /// Removes those from WHERE that the branches can test.
    private List<Expr> takeConditions() {
        var all = Trees.conjuncts(select);
        var moved = all.stream().filter(this::mayMove).toList();
        var others = all.stream().filter(each -> !mayMove(each)).toList();
        select.node().remove("where_clause");
        others.forEach(each -> Trees.addCondition(select, each));
        return moved;
    }

    private boolean mayMove(Expr condition) {
        return !Trees.hasAlias(condition, select) && isRepeatable(condition.node());
    }

    /// Whether two copies of a part of a tree have the same result over the same rows.
    private boolean isRepeatable(JsonNode part) {
        return !Trees.isVolatile(part, scope.functions())
                && !mayTie(part)
                && RelationNode.tablesWithin(part).stream()
                        .allMatch(table -> FlatRelation.scanOf(table, scans).isPresent());
    }

    private boolean mayTie(JsonNode part) {
        return Stream.of("limit", "offset", "distinct_on_targets").anyMatch(part::has)
                || (part.has("function_name") && dependsOnOrder(Expr.of(part)))
                || part.valueStream().anyMatch(this::mayTie);
    }

    private boolean dependsOnOrder(Expr call) {
        return call.is(Kind.WINDOW)
                || (Trees.isAggregate(call, scope.functions())
                        && !UNORDERED.matcher(call.function()).matches());
    }

    /// A bare name may be an alias, so it stays, and so does the name of the column it may mean.
    private void readJoined(Expr name, FromColumns all) {
        var entry = all.find(name.path());
        if (entry.isEmpty()) {
            return;
        }
        boolean isUnique = all.find(List.of(entry.get().name())).isPresent();
        String column =
                isUnique ? entry.get().name() : "__column_" + all.entries().indexOf(entry.get());
        items.put(column, entry.get().reference());
        if (name.path().size() > 1) {
            if (name.alias().isEmpty()
                    && select.items().stream().anyMatch(name::isAt)
                    && !isUnique) {
                name.nameAs(entry.get().name());
            }
            name.become(Expr.column(List.of(JOINED, column)));
        }
    }

    private List<Expr> namedItems() {
        var named = new ArrayList<Expr>();
        items.forEach((name, value) -> {
            named.add(Trees.copy(value));
            named.getLast().nameAs(name);
        });
        return named.isEmpty() ? List.of(Expr.ofInteger(1)) : named;
    }

    /// A branch with the names and types of its union.
    private QueryNode typed(QueryNode branch, List<ResultColumn> columns) {
        var rows = RelationNode.subquery(branch, BRANCH);
        var own = scope.columnsAlone(QueryNode.allOf(rows));
        if (own.equals(columns)) {
            return branch;
        }
        unless(own.size() == columns.size(), "DuckDB refuses it");
        var typed = new ArrayList<Expr>();
        for (int i = 0; i < own.size(); i++) {
            var value = Expr.column(List.of(BRANCH, own.get(i).name()));
            String type = columns.get(i).type();
            if (!own.get(i).type().equals(type)) {
                unless(CutScope.isPlain(type), "a branch has another structure");
                value = scope.cast(value, type);
            }
            value.nameAs(columns.get(i).name());
            typed.add(value);
        }
        return QueryNode.select(typed, rows);
    }
}
