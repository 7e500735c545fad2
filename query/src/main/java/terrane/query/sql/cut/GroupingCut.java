package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.Column;
import terrane.query.plan.CutSelect;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.SizeGuess;
import terrane.query.sql.cut.relation.SketchCall;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.ShiftedTime;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SelectNames;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Cuts below a GROUP BY, aggregates or DISTINCT. The scan returns one real row of each of its
/// groups, with partial aggregates. So the SELECT stays as it is written, but for its aggregates.
final class GroupingCut {
    private final SelectSource source;
    private final QueryNode select;
    private final CutScope scope;
    private final RowExprBuilder builder;
    private final GroupKeys keys;
    private final AggregateCut aggregates;
    private final List<Runnable> changes = new ArrayList<>();

    GroupingCut(SelectSource source, CutScope scope) {
        this.source = source;
        this.select = source.select();
        this.scope = scope;
        this.builder = new RowExprBuilder(source.relation(), scope, Optional.of(source.lookups()));
        this.keys = new GroupKeys(source.relation(), scope, builder);
        this.aggregates = new AggregateCut(source, scope, builder, keys);
    }

    /// The sources of a SELECT, those first whose rows groups would spare most: the ones that are
    /// aggregated, and then the large ones.
    static List<SelectSource> bestFirst(List<SelectSource> sources, FunctionKinds functions) {
        if (sources.size() < 2) {
            return List.copyOf(sources);
        }
        var largeFirst = SizeGuess.smallFirst(sources.getFirst().select()).reversed();
        return sources.stream()
                .sorted(
                        Comparator.<SelectSource, Boolean>comparing(
                                        each -> !isAggregated(each, functions))
                                .thenComparing(SelectSource::relation, largeFirst))
                .toList();
    }

    private static boolean isAggregated(SelectSource source, FunctionKinds functions) {
        return Trees.results(source.select()).stream()
                .flatMap(Trees::parts)
                .filter(part -> Trees.isAggregate(part, functions))
                .flatMap(call -> source.relation().resolveColumns(call).stream())
                .flatMap(call -> source.relation().storedIn(call).stream())
                .anyMatch(column -> column.semantic() == Column.Semantic.FIELD);
    }

    /// @throws OtherQueryException if the scan cannot make such groups
    Cut cut() {
        checkItems();
        var relation = source.relation();
        var filter = new ScanFilter(relation, source.conditions(), scope, builder);
        filter.takeDraw(source);
        // The query that lists such values has DISTINCT, and must keep its condition.
        if (scope.ability() == ScanAbility.CLASSES
                && Trees.isAggregating(select, scope.functions())) {
            filter.takeTagSubqueries();
        }
        var joinKeys = source.joinKeys(scope, filter);
        unless(
                scope.ability() != ScanAbility.UNGROUPED || !isJoinedByTime(filter),
                "a join by its time makes too many groups");
        unless(
                scope.ability() != ScanAbility.UNGROUPED
                        || scope.windowed(relation.scan()).isEmpty(),
                "its windows make too many groups");
        filter.othersBeside(select.from()).forEach(keys::requireCondition);
        if (Trees.isAggregating(select, scope.functions())) {
            cutGroups();
        } else {
            cutDistinct();
        }
        if (!joinInScan(filter)) {
            filter.others().forEach(keys::requireCondition);
            joinKeys.forEach(keys::requireCondition);
        }
        // With a group for each value of the tags, listing these values first would gain little.
        if (!keys.areTags()) {
            filter.narrowTags();
        }
        changes.addAll(filter.changes());
        for (int i = 0; i < aggregates.types().size(); i++) {
            String name = CutSelect.partName(i);
            changes.add(() -> relation.passOn(name));
        }
        return new Cut(
                relation.scan(),
                relation.mention(),
                request(filter),
                aggregates.types(),
                builder.lateConstants(),
                changes,
                filter.reason()
                        .map(reason -> "DuckDB tests a condition for each group: " + reason)
                        .orElse("the frontend combines its groups"),
                Optional.empty());
    }

    /// For a source that only excludes the rows of others. One row of each group of its joins does
    /// that, whatever the SELECT does with the rows that are left.
    ///
    /// @param tested see [SelectSource#excludingColumn]
    Cut cutPartners(Column tested) {
        var relation = source.relation();
        var filter = new ScanFilter(relation, source.conditions(), scope, builder);
        unless(scope.ability() != ScanAbility.UNGROUPED, "its groups are too many");
        filter.others().forEach(keys::requireCondition);
        source.pairingKeys(scope, filter).forEach(keys::requireCondition);
        var columnIds =
                Stream.concat(keys.columnIds().stream(), Stream.of(tested.id()))
                        .distinct()
                        .sorted()
                        .toList();
        return new Cut(
                relation.scan(),
                relation.mention(),
                filter.request(columnIds, keys.shape(List.of())),
                List.of(),
                builder.lateConstants(),
                filter.changes(),
                "the frontend finds the rows that have no partner among these",
                Optional.empty());
    }

    private void checkItems() {
        unless(
                select.items().stream().noneMatch(item -> item.has(Kind.STAR)),
                "it selects columns by a star");
        unless(
                !select.isGroupedByAll()
                        || select.items().stream()
                                .flatMap(Trees::parts)
                                .anyMatch(part ->
                                        Trees.isName(part)
                                                || Trees.isAggregate(part, scope.functions())),
                "GROUP BY ALL of constants keeps all rows");
    }

    /// Classes cost a query, so they wait until a region has found the groups too many.
    private PieceRequest request(ScanFilter filter) {
        var shape = keys.shape(aggregates.partials());
        var columnIds = RowsCut.atLeastOne(keys.columnIds(), source.relation().scan());
        var request = filter.request(columnIds, shape);
        if ((keys.areTags() && !request.hasRanks() && !request.hasSketches())
                || isJoinedByTime(filter)) {
            return request;
        }
        var classes = new TagClasses(source, scope, builder, filter, keys.results());
        if (scope.ability() == ScanAbility.CLASSES) {
            classes.add(shape.keys());
        }
        return scope.ability() == ScanAbility.LOOKUPS && classes.mayHelp(shape.keys())
                ? request.refusable()
                : request;
    }

    private boolean isJoinedByTime(ScanFilter filter) {
        return Stream.concat(source.joinKeys(scope, filter).stream(), filter.others().stream())
                .anyMatch(this::joinsByTime);
    }

    /// @param resolved a condition, or a column of USING
    private boolean joinsByTime(Expr resolved) {
        var relation = source.relation();
        var time = Optional.of(relation.scan().table().schema().timeIndex());
        return relation.stored(resolved).equals(time)
                || Trees.conjuncts(resolved)
                        .filter(relation::hasForeignName)
                        .flatMap(each -> Comparison.within(each).stream())
                        .flatMap(each -> ShiftedTime.of(each.subject().node()).stream())
                        .anyMatch(each -> relation.stored(Expr.of(each.column())).equals(time));
    }

    /// Lets the scan find each row's one partner, if nothing but its lookups reads that. The groups
    /// then need not be by the times or fields of the join, which DuckDB makes an outer one.
    private boolean joinInScan(ScanFilter filter) {
        var found =
                source.lookups()
                        .partnerOfRows()
                        .filter(_ ->
                                !keys.readsOthers()
                                        && builder.lateConstants().stream()
                                                .anyMatch(ScanConstants.Late::isLookup))
                        .flatMap(partner ->
                                builder.attempt(() -> builder.rowNumber(partner), _ -> {}));
        var join = select.from();
        if (found.isPresent() && join.joinType().equals("INNER")) {
            filter.add(Operation.NOT.of(Operation.IS_NULL.of(found.get())));
            changes.add(() ->
                    join.node()
                            .put("join_type", source.leaf().isAt(join.left()) ? "LEFT" : "RIGHT"));
        }
        return found.isPresent();
    }

    private void cutGroups() {
        for (var group : select.groups()) {
            var named =
                    Trees.itemAt(select, group)
                            .or(() ->
                                    source.isAlias(group)
                                            ? Trees.itemCalled(select, group)
                                            : Optional.empty());
            keys.require(source.resolve(named.orElse(group)));
        }
        for (var item : select.items()) {
            if (select.isGroupedByAll()) {
                requireBesideAggregates(item);
            }
            if (item.alias().isEmpty() && Trees.hasAggregate(item, scope.functions())) {
                String heading = scope.binder().heading(item);
                changes.add(() -> item.nameAs(heading));
            }
        }
        if (select.isGroupedByAll()) {
            // DuckDB groups by these columns too.
            select.having().stream()
                    .flatMap(this::columnsBesideAggregates)
                    .filter(name -> !Trees.hasAlias(name, select))
                    .forEach(name -> keys.require(source.resolve(name)));
        }
        Trees.results(select).stream()
                .filter(each -> !SelectNames.isAll(each.node()))
                .forEach(this::cutAggregates);
    }

    private void requireBesideAggregates(Expr part) {
        if (!Trees.hasAggregate(part, scope.functions())) {
            keys.require(source.resolve(part));
        } else if (!Trees.isAggregate(part, scope.functions())) {
            // DuckDB groups by the columns here.
            part.operands().stream()
                    .flatMap(this::columnsBesideAggregates)
                    .forEach(column -> keys.require(source.resolve(column)));
        }
    }

    private Stream<Expr> columnsBesideAggregates(Expr part) {
        if (part.is(Kind.COLUMN_REF)) {
            return Stream.of(part);
        }
        return Trees.isAggregate(part, scope.functions())
                ? Stream.empty()
                : part.operands().stream().flatMap(this::columnsBesideAggregates);
    }

    /// A macro or a subquery could hide an aggregate of these rows, so they must be pure too.
    private void cutAggregates(Expr part) {
        var sketch = SketchCall.of(part, scope.binder()).flatMap(aggregates::cut);
        if (sketch.isPresent()) {
            changes.add(() -> part.become(sketch.get()));
            return;
        }
        var call = Trees.isAggregate(part, scope.functions()) ? Optional.of(part) : asFirst(part);
        if (call.isPresent()) {
            aggregates
                    .cut(call.get())
                    .ifPresent(combined -> changes.add(() -> part.become(combined)));
            return;
        }
        if (!part.is(Kind.WINDOW) && !isLookup(part)) {
            scope.checkPart(part);
        }
        part.operands().forEach(this::cutAggregates);
    }

    /// `(array_agg(x ORDER BY t))[1]` is PostgreSQL's way to write `first(x ORDER BY t)`.
    private static Optional<Expr> asFirst(Expr part) {
        var operands = part.operands();
        return Optional.of(part)
                .filter(_ ->
                        part.isForm("ARRAY_EXTRACT")
                                && operands.getLast().digits().equals(Optional.of("1")))
                .map(_ -> operands.getFirst())
                .filter(all ->
                        all.is(Kind.FUNCTION)
                                && all.function().matches("array_agg|list")
                                && all.isOrdered()
                                && !all.isDistinct())
                .map(all -> all.withCall("first", all.arguments()));
    }

    /// Whether it is a subquery that can read only keys of the groups.
    private boolean isLookup(Expr part) {
        return part.is(Kind.SUBQUERY)
                && !source.mayAggregateRows(part.subquery().node(), scope.functions());
    }

    private void cutDistinct() {
        unless(
                !select.node().has("qualify")
                        && Trees.modifier(select, "DISTINCT_MODIFIER")
                                .filter(each -> !each.has("distinct_on_targets"))
                                .isPresent(),
                "DISTINCT ON and QUALIFY need all rows");
        Trees.results(select).stream()
                .filter(each ->
                        !SelectNames.isAll(each.node())
                                && (select.items().stream().anyMatch(each::isAt)
                                        || Trees.itemCalled(select, each).isEmpty()))
                .forEach(each -> keys.require(source.resolve(each)));
    }
}
