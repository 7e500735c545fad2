package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.Column;
import terrane.duckdb.DuckSession;
import terrane.query.execute.QueryDescriber;
import terrane.query.plan.CutSelect;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.aggregate.AggregateBranches;
import terrane.query.sql.cut.join.JoinFilters;
import terrane.query.sql.cut.join.JoinedWindows;
import terrane.query.sql.cut.lookup.WindowTotals;
import terrane.query.sql.cut.pivot.Pivots;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.RowNumbers;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.sample.RandomRows;
import terrane.query.sql.cut.subquery.FullJoinKeys;
import terrane.query.sql.cut.subquery.GreatestPerGroup;
import terrane.query.sql.cut.subquery.GroupConditions;
import terrane.query.sql.cut.subquery.InnerConditions;
import terrane.query.sql.cut.subquery.InnerOrder;
import terrane.query.sql.cut.subquery.RepeatedNames;
import terrane.query.sql.cut.subquery.SemiJoins;
import terrane.query.sql.cut.subquery.SubqueryMerge;
import terrane.query.sql.cut.subquery.UnusedColumns;
import terrane.query.sql.cut.union.UnionColumns;
import terrane.query.sql.cut.union.UnionFirstRows;
import terrane.query.sql.cut.union.UnionGroups;
import terrane.query.sql.cut.union.UnionJoins;
import terrane.query.sql.narrow.OuterJoins;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.KnownTrees;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Cuts one planned SELECT at each mention of a table, from the outside in.
public final class SelectCutter {
    /// Of tables, after rewrites. A piece may need a second one that lists its tags.
    private static final int MENTIONS_MAX = CutParts.PIECES_MAX / 2;

    private final Binder binder;
    private final QueryDescriber describer;
    private final Instant now;
    private final ScanAbility ability;
    private final Map<String, TableScan> scans;
    private final CutParts parts = new CutParts();

    /// See [CommonTables#readOnce].
    private Set<String> readOnce = Set.of();

    /// How many further mentions of tables rewrites may add.
    private int spareMentions;

    /// @param scans all that the SELECT reads
    public SelectCutter(
            DuckSession session,
            Binder binder,
            KnownTrees trees,
            List<TableScan> scans,
            Instant now,
            ScanAbility ability) {
        this.ability = ability;
        this.now = now;
        this.binder = binder;
        this.scans =
                scans.stream()
                        .collect(
                                Collectors.toMap(
                                        TableScan::relation,
                                        scan -> scan,
                                        (scan, _) -> scan,
                                        HashMap::new));
        this.describer = new QueryDescriber(session, trees, this.scans.values());
    }

    /// By their relations.
    public Map<String, TableScan> scans() {
        return Collections.unmodifiableMap(scans);
    }

    /// @param tree has the relations of the scans in the places of tables; it is changed
    /// @param sendsLabels see [terrane.core.FormatLevel#LABEL_COLUMNS]
    /// @throws OtherQueryException if no piece would be smaller than its table
    /// @throws Binder.Interrupted if this thread is interrupted
    public CutSelect cut(JsonNode tree, boolean sendsLabels) throws InterruptedException {
        SqlNodes.removePositions(tree);
        unless(!QueryNode.hasParameters(tree), "it has parameters");
        unless(tree.findValue("cte_name") == null, "it is recursive");
        var root = QueryNode.root(tree);
        // A mistake, such as a name of two relations, could vanish with a part that is removed.
        // A misspelled one would be found only after the scans.
        unless(
                hasKnownNames(root) || !describer.columns(root.copy()).isEmpty(),
                "DuckDB refuses it");
        inline(root.node(), CommonTables.NONE, tree);
        var scope =
                new CutScope(
                        binder,
                        CommonTables.NONE,
                        describer::columns,
                        now,
                        ability,
                        new HashMap<>());
        Pivots.rewriteAll(root, scans, scope, MENTIONS_MAX);
        GreatestPerGroup.rewriteAll(root, scans, scope);
        UnionColumns.rewriteAll(root, scope);
        readOnce = CommonTables.readOnce(root);
        spareMentions = MENTIONS_MAX - RelationNode.tablesWithin(tree).size();
        cutQuery(root, scope);
        if (sendsLabels) {
            parts.sendLabels(root);
        }
        return parts.assemble(root, binder, describer::print);
    }

    /// Whether it has neither a subquery nor a join, and only known functions, columns and aliases.
    private boolean hasKnownNames(QueryNode root) {
        var table =
                Optional.of(root)
                        .filter(_ -> QueryNode.within(root.node()).size() == 1)
                        .flatMap(_ -> FlatRelation.of(root.from(), scans, binder));
        return table.isPresent()
                && root.node().findParents("function_name").stream()
                        .map(call -> Expr.of(call).function())
                        .allMatch(binder.functions().parameters()::containsKey)
                && root.node().findParents("column_names").stream()
                        .map(Expr::of)
                        .allMatch(name ->
                                table.get().storedAt(name).isPresent()
                                        || Trees.hasAlias(name, root));
    }

    /// Puts common table expressions where they are read, if the SELECT there can narrow their
    /// scan.
    private void inline(JsonNode part, CommonTables outer, JsonNode statement) {
        var visible = outer;
        if (part.has("cte_map")) {
            for (var entry : CommonTables.of(QueryNode.of(part))) {
                inline(CommonTables.query(entry).node(), visible, statement);
                visible = visible.with(entry);
            }
        } else if (isTable(part)) {
            var table = RelationNode.of(part);
            outer.find(table)
                    .filter(entry -> !entry.path("value").has("aliases"))
                    .map(entry -> CommonTables.query(entry).copy())
                    .filter(query -> canInline(query, table, statement))
                    .ifPresent(table::become);
            return;
        }
        for (var child : withoutCommonTables(part)) {
            inline(child, visible, statement);
        }
    }

    /// Two copies of one with row numbers could order equal rows differently.
    private boolean canInline(QueryNode query, RelationNode reader, JsonNode statement) {
        var flat = FlatRelation.of(RelationNode.subquery(query, "__query"), scans, binder);
        if (flat.isPresent()
                || RowNumbers.onlyWindow(query).isEmpty()
                || query.kind() != QueryNode.Kind.SELECT_NODE) {
            return flat.filter(FlatRelation::isClosed).isPresent();
        }
        String name = reader.path().getFirst();
        return RelationNode.tablesWithin(statement).stream()
                                .filter(each -> each.path().getLast().equalsIgnoreCase(name))
                                .count()
                        == 1
                && QueryNode.within(query.node()).size() == 1
                && !Trees.isVolatile(query.node(), binder.functions())
                && FlatRelation.of(query.from(), scans, binder)
                        .filter(table ->
                                query.items().stream()
                                        .noneMatch(each ->
                                                table.hasForeignName(table.resolve(each, query))))
                        .filter(table ->
                                query.conditions().stream()
                                        .noneMatch(each ->
                                                table.hasForeignName(table.resolve(each, query))))
                        .filter(_ -> !query.hasGroups() && query.modifiers().isEmpty())
                        .isPresent();
    }

    private static boolean isTable(JsonNode part) {
        return part.has("table_name") && part.path("type").asString("").equals("BASE_TABLE");
    }

    private static List<JsonNode> withoutCommonTables(JsonNode part) {
        return part.has("cte_map")
                ? part.propertyStream()
                        .filter(field -> !field.getKey().equals("cte_map"))
                        .map(Map.Entry::getValue)
                        .toList()
                : part.valueStream().toList();
    }

    /// Its common table expressions come last: one that nothing reads any more is dropped.
    private void cutQuery(QueryNode query, CutScope outer) {
        var entries = CommonTables.of(query);
        var scopes = new ArrayList<>(List.of(outer));
        entries.forEach(entry -> scopes.add(scopes.getLast().with(entry)));
        if (query.kind() == QueryNode.Kind.SELECT_NODE) {
            // The heading of a subquery has the names of its relations.
            Trees.keepHeadings(query, Expr.Kind.SUBQUERY, binder);
            new RandomRows(query, scans, scopes.getLast()).rewrite();
            openSubqueries(query, scopes.getLast());
            RowNumbers.noteBound(query);
            WindowRewrite.apply(query, scans, scopes.getLast());
            Trees.conjuncts(query).stream()
                    .flatMap(Trees::parts)
                    .filter(Trees::isInSubquery)
                    .forEach(each -> listOnce(each.subquery()));
            new SemiJoins(query, scans, binder, ability).rewrite();
            var filters = new JoinFilters(query, scans, scopes.getLast());
            parts.addFilters(filters.ofJoins());
            parts.addFilters(filters.ofDependents());
            cutSelect(query, scopes.getLast(), filters);
            parts.addFilters(filters.ofSubqueries());
        } else if (!query.node().path("setop_all").asBoolean(true)) {
            query.branches().forEach(this::listOnce);
        }
        var readers = new ArrayList<>(withoutCommonTables(query.node()));
        readers.forEach(child -> cutWithin(child, scopes.getLast()));
        for (int i = entries.size() - 1; i >= 0; i--) {
            var entry = entries.get(i);
            if (Stream.concat(readers.stream(), parts.constantQueries())
                    .anyMatch(reader -> CommonTables.isRead(entry, reader))) {
                cutQuery(CommonTables.query(entry), scopes.get(i));
                readers.add(entry);
            } else {
                query.node().withObject("cte_map").withArray("map").remove(i);
            }
        }
    }

    /// Brings what a SELECT does nearer to the tables in its subqueries.
    private void openSubqueries(QueryNode select, CutScope scope) {
        GroupConditions.apply(select, scope);
        FullJoinKeys.apply(select, scope);
        if (!Trees.conjuncts(select).isEmpty()
                || select.from().kind() == RelationNode.Kind.JOIN
                || Trees.rowLimit(select).isPresent()
                || Trees.results(select).stream().anyMatch(each -> each.has(Expr.Kind.WINDOW))
                || Trees.isGrouping(select, binder.functions())) {
            inlineChains(select, scope);
        }
        RepeatedNames.rename(select, scans, scope);
        WindowTotals.apply(select, scans, scope);
        JoinedWindows.apply(select, scans, scope, rows -> WindowRewrite.apply(rows, scans, scope));
        WindowRewrite.applyToGroups(select, scans, scope);
        var order = new InnerOrder(select, scope);
        order.removeUnused();
        SubqueryMerge.apply(select, scans, scope);
        OuterJoins.simplify(select, leaf -> Projection.names(leaf, scans, binder));
        new InnerConditions(select, scans, scope).move();
        spareMentions -= UnionJoins.apply(select, scans, scope, spareMentions);
        UnionGroups.apply(select, scans, scope);
        UnusedColumns.remove(select, scans, binder);
        order.passLimit();
        UnionFirstRows.apply(select, scans, scope);
        if (ability.dividesAggregates() && !parts.narrows(select.from())) {
            spareMentions -= AggregateBranches.divide(select, scans, scope, spareMentions);
        }
    }

    /// The windows and groups of several steps become one piece only as nested subqueries.
    private void inlineChains(QueryNode select, CutScope scope) {
        for (var leaf : select.from().withParts().toList()) {
            if (isTable(leaf.node())) {
                inlineSingle(leaf, scope);
            }
            if (leaf.kind() != RelationNode.Kind.SUBQUERY
                    || leaf.query().kind() != QueryNode.Kind.SELECT_NODE) {
                continue;
            }
            if (leaf.query().commonTables().isEmpty()) {
                inlineChains(leaf.query(), scope);
            } else {
                inlineOwn(leaf.query(), scope);
            }
        }
    }

    /// For a subquery or view with common table expressions, if it can do without all of them.
    private void inlineOwn(QueryNode subquery, CutScope outer) {
        var entries = CommonTables.of(subquery);
        var scope = outer;
        for (var entry : entries) {
            scope = scope.with(entry);
        }
        var copy = subquery.copy();
        copy.node().putObject("cte_map");
        inlineChains(copy, scope);
        if (entries.stream().noneMatch(entry -> CommonTables.isRead(entry, copy.node()))) {
            subquery.become(copy);
        }
    }

    /// Puts a common table expression in the place of its only reader. Within a correlated
    /// subquery, DuckDB would call a volatile function again for each row.
    private void inlineSingle(RelationNode reader, CutScope scope) {
        scope.commonTables()
                .find(reader)
                .filter(entry -> !entry.path("value").has("aliases"))
                .filter(entry -> readOnce.contains(CommonTables.name(entry)))
                .map(entry -> CommonTables.query(entry).copy())
                .filter(query -> !Trees.isVolatile(query.node(), binder.functions()))
                .filter(query -> scope.typeAlone(query).isPresent())
                .ifPresent(reader::become);
    }

    private void cutWithin(JsonNode part, CutScope scope) {
        if (part.has("cte_map")) {
            cutQuery(QueryNode.of(part), scope);
        } else if (isTable(part)) {
            var mention = RelationNode.of(part);
            FlatRelation.scanOf(mention, scans)
                    .ifPresent(scan -> apply(RowsCut.whole(scan, mention, scope), scope));
        } else {
            if (part.path("subquery_type").asString("").equals("EXISTS")) {
                limitExists(Expr.of(part).subquery(), scope);
            }
            part.forEach(child -> cutWithin(child, scope));
        }
    }

    /// `EXISTS` needs one row, unless it is asked for each row of a query around it.
    private void limitExists(QueryNode subquery, CutScope scope) {
        if (FlatRelation.isPlain(subquery, binder.functions())
                && FlatRelation.of(subquery.from(), scans, binder).isPresent()
                && scope.typeAlone(subquery).isPresent()) {
            Trees.limit(subquery, 1);
        }
    }

    /// `IN` and set operations without ALL need each value once, and the scan finds those of tags
    /// without reading their rows.
    private void listOnce(QueryNode subquery) {
        Optional.of(subquery)
                .filter(_ -> FlatRelation.isPlain(subquery, binder.functions()))
                .flatMap(_ -> FlatRelation.of(subquery.from(), scans, binder))
                .filter(table -> subquery.items().stream().allMatch(item -> isOfTags(item, table)))
                .ifPresent(_ -> Trees.distinct(subquery));
    }

    private static boolean isOfTags(Expr item, FlatRelation table) {
        var columns = table.resolveColumns(item).map(table::storedIn).orElse(List.of());
        return !columns.isEmpty()
                && columns.stream().allMatch(each -> each.semantic() == Column.Semantic.TAG);
    }

    /// At most one relation of a join gets groups: the others then count once for each of its rows.
    private void cutSelect(QueryNode select, CutScope scope, JoinFilters filters) {
        var sources = new ArrayList<>(SelectSource.of(select, scans, scope, filters));
        var reasons = new ArrayList<String>();
        if (Trees.isGrouping(select, binder.functions())) {
            for (var source : GroupingCut.bestFirst(sources, binder.functions())) {
                var cut = attempt(() -> new GroupingCut(source, scope).cut(), reasons);
                if (cut.isPresent()) {
                    apply(cut.get(), scope);
                    sources.removeIf(each -> each.leaf().isAt(source.leaf()));
                    reasons.addFirst("another relation of the join has the groups");
                    break;
                }
            }
        }
        var noGroups = reasons.stream().findFirst();
        for (var source : sources) {
            boolean isLookedUp = parts.looksUp(source.leaf());
            source.excludingColumn()
                    .filter(_ -> !isLookedUp)
                    .flatMap(column ->
                            attempt(
                                    () -> new GroupingCut(source, scope).cutPartners(column),
                                    reasons))
                    .or(() ->
                            attempt(
                                    () -> new RowsCut(source, scope).cut(noGroups, isLookedUp),
                                    reasons))
                    .ifPresent(cut -> apply(cut, scope));
        }
    }

    private static Optional<Cut> attempt(Supplier<Cut> cut, List<String> reasons) {
        try {
            return Optional.of(cut.get());
        } catch (OtherQueryException e) {
            reasons.add(e.reason());
            return Optional.empty();
        }
    }

    private void apply(Cut cut, CutScope scope) {
        var constants = new ArrayList<ScanConstants.Late>();
        for (var late : cut.late()) {
            if (late.readsPartner()) {
                constants.add(late);
                continue;
            }
            var query = late.query().copy();
            cutQuery(query, scope);
            constants.add(new ScanConstants.Late(query, late.meaning()));
        }
        parts.add(cut, constants, scope.commonTables());
    }
}
