package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.RowNumbers;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.relation.WindowedScan;
import terrane.query.sql.cut.subquery.LastRowPattern;
import terrane.query.sql.cut.tag.TagCondition;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Makes the windows of a SELECT columns of its table's scan. The SELECT then only filters and
/// projects, so those around it get groups, filters and first rows as they do over a table.
final class WindowRewrite {
    private final QueryNode select;
    private final FlatRelation relation;
    private final Map<String, TableScan> scans;
    private final CutScope scope;
    private final Optional<WindowedScan> below;

    /// They are made only if all windows can be computed.
    private final List<Runnable> changes = new ArrayList<>();

    private WindowRewrite(
            QueryNode select, FlatRelation relation, Map<String, TableScan> scans, CutScope scope) {
        this.select = select;
        this.relation = relation;
        this.scans = scans;
        this.scope = scope;
        this.below = scope.windowed(relation.scan());
    }

    /// Rewrites a SELECT and the subqueries in its FROM clause, the innermost first.
    ///
    /// @param scans gets the new ones
    static void apply(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        if (!scope.mayHaveWindows() || select.kind() != QueryNode.Kind.SELECT_NODE) {
            return;
        }
        RowNumbers.noteBound(select);
        subqueries(select).forEach(query -> apply(query, scans, scope));
        if (calls(select).isEmpty()
                || (RowNumbers.mayBeBound(select) && scope.ability() != ScanAbility.SORTED_GROUPS)
                || Trees.isAggregating(select, scope.functions())
                || select.node().has("sample")) {
            return;
        }
        try {
            FlatRelation.of(select.from(), scans, scope.binder())
                    .ifPresent(relation ->
                            new WindowRewrite(select, relation, scans, scope).rewrite());
        } catch (OtherQueryException e) {
            // The windows stay with DuckDB, and the piece below them says so.
        }
    }

    /// As [#apply], for the SELECTs of a [LastRowPattern] or a [BucketPattern], once their pieces
    /// have been too large.
    static void applyToGroups(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        if (!scope.ability().isSecondCut() || select.kind() != QueryNode.Kind.SELECT_NODE) {
            return;
        }
        RowNumbers.noteBound(select);
        subqueries(select).forEach(query -> applyToGroups(query, scans, scope));
        boolean sorts = scope.ability() == ScanAbility.SORTED_GROUPS;
        if (sorts && Trees.isGrouping(select, scope.functions())) {
            subqueries(select).forEach(query -> apply(query, scans, scope));
        }
        try {
            FlatRelation.of(select.from(), scans, scope.binder())
                    .filter(_ -> !select.node().has("sample"))
                    .map(relation -> new WindowRewrite(select, relation, scans, scope))
                    .filter(each ->
                            each.below.stream().allMatch(scan -> sorts && !scan.replacesGroups()))
                    .ifPresent(
                            scope.ability() == ScanAbility.LAST_ROWS
                                    ? WindowRewrite::rewriteLastRows
                                    : WindowRewrite::rewriteGroups);
        } catch (OtherQueryException e) {
            // It is cut as any other.
        }
    }

    private static Stream<QueryNode> subqueries(QueryNode select) {
        return select.from()
                .withParts()
                .filter(leaf -> leaf.kind() == RelationNode.Kind.SUBQUERY)
                .map(RelationNode::query)
                .filter(query -> query.commonTables().isEmpty());
    }

    /// The only window, if the statement keeps only its number 1.
    private Optional<Expr> firstNumber() {
        return RowNumbers.onlyWindow(select)
                .filter(window ->
                        RowNumbers.bound(window, select, relation).equals(Optional.of(1L)));
    }

    private BucketPattern.Found findGroups(WindowCalls calls) {
        var pattern = new BucketPattern(select, relation, scope, calls);
        return firstNumber().map(pattern::numbered).orElseGet(pattern::grouped);
    }

    /// The scan keeps one row of each bucket, if these are the groups.
    private void rewriteGroups() {
        var calls = new WindowCalls(relation, scope, List.of());
        var found = findGroups(calls);
        var keys = new PartitionKeys(found.keys(), relation, scope);
        var partitions = partitions(List.of(keys), found.kept());
        var further = furtherKeys(keys, partitions);
        if (below.isPresent() || !further.isEmpty() || partitions.with(calls.functions()).sorts()) {
            rewriteSortedGroups(partitions(List.of(keys), WindowBuckets.Kept.ALL), further);
            return;
        }
        if (partitions.buckets().isEmpty() && needsWholePartitions(calls, partitions)) {
            var time = relation.scan().table().schema().timeIndex();
            partitions = partitions.inOneBucket(time.type(), found.kept());
        }
        unless(partitions.buckets().isPresent(), "it has no buckets of time");
        changes.addAll(found.changes());
        finish(partitions.with(calls.functions()), true);
    }

    /// Other aggregates of groups by tags take little room, however many their rows are. Batches
    /// spread each partition over all regions.
    private boolean needsWholePartitions(WindowCalls calls, WindowPartitions partitions) {
        var table = relation.scan().table();
        return scope.ability().hasBucketGroups()
                && (!table.partitions().isByBatch() || table.regions().size() == 1)
                && !partitions.tagIds().isEmpty()
                && calls.functions().stream().anyMatch(each -> each.percentile().isPresent());
    }

    /// Each row gets the aggregates of its group, and a condition keeps the first.
    private void rewriteSortedGroups(WindowPartitions partitions, List<RowExpr> further) {
        unless(
                scope.ability() == ScanAbility.SORTED_GROUPS
                        && firstNumber().isEmpty()
                        && (!further.isEmpty() || partitions.buckets().isPresent()),
                "its groups are large");
        var calls = new WindowCalls(relation, scope, knownFunctions()).dividedBy(further);
        var found = findGroups(calls);
        var isFirst =
                Optional.of(found.kept())
                        .filter(kept -> kept != WindowBuckets.Kept.ALL)
                        .map(_ -> calls.isFirst(Optional.empty()));
        changes.addAll(found.changes());
        finish(partitions.with(calls.functions()), true);
        isFirst.ifPresent(condition -> Trees.addCondition(select, condition));
    }

    /// The scan numbers the rows of each partition from the last, and keeps the number 1.
    private void rewriteLastRows() {
        var pattern = new LastRowPattern(select, relation, scope);
        var found = firstNumber().map(pattern::numbered).orElseGet(pattern::grouped);
        unless(
                found.keys().stream().allMatch(WindowPartitions::isExactTag),
                "a partition is not by tags");
        changes.addAll(found.changes());
        var tagIds = found.keys().stream().map(Column::id).sorted().toList();
        finish(new Windows(tagIds, List.of(), found.functions(), false), true);
        Trees.addCondition(
                select, Trees.copy(scope.binder().parse(Windows.columnName(0) + " = 1")));
    }

    private static List<Expr> calls(QueryNode select) {
        return Trees.results(select).stream()
                .flatMap(Trees::parts)
                .filter(part -> part.is(Expr.Kind.WINDOW))
                .toList();
    }

    private void rewrite() {
        var written = calls(select);
        var resolved = written.stream().map(call -> relation.resolve(call, select)).toList();
        var keys = resolved.stream().map(this::keys).toList();
        var partitions = partitions(keys, WindowBuckets.Kept.ALL);
        var calls = new WindowCalls(relation, scope, knownFunctions());
        for (int i = 0; i < written.size(); i++) {
            var call = written.get(i);
            // In ORDER BY and QUALIFY, an alias could hide a column from a default.
            unless(
                    call.arguments().size() < 3 || !Trees.hasAlias(call.argument(2), select),
                    "a default names an alias");
            var replacement =
                    calls.dividedBy(furtherKeys(keys.get(i), partitions))
                            .cut(call, resolved.get(i));
            changes.add(() -> call.become(replacement));
        }
        finish(partitions.with(calls.functions()), false);
    }

    private void finish(Windows windows, boolean replacesGroups) {
        // One thread would sort all rows.
        unless(!windows.sorts() || !windows.tagIds().isEmpty(), "a partition is not by tags");
        var scan =
                new WindowedScan(
                        windows,
                        takeConditions(windows),
                        below.map(WindowedScan::base).orElse(relation.scan().relation()),
                        replacesGroups || below.filter(WindowedScan::replacesGroups).isPresent(),
                        below.map(WindowedScan::repeatedKeys).orElse(List.of()));
        // A mistake could vanish with a window.
        unless(scope.typeAlone(select).isPresent(), "DuckDB refuses it");
        keepColumns();
        changes.forEach(Runnable::run);
        // Now that the scan has the conditions of WHERE, those of QUALIFY can take their place.
        Trees.qualifiers(select).forEach(condition -> Trees.addCondition(select, condition));
        select.node().remove("qualify");
        replaceScan(scan, knownFunctions().size());
    }

    private List<Windows.Function> knownFunctions() {
        return below.map(scan -> scan.windows().functions()).orElse(List.of());
    }

    private PartitionKeys keys(Expr call) {
        var keys = call.node().path("partitions").valueStream().map(Expr::of).toList();
        return new PartitionKeys(keys, relation, scope);
    }

    /// Those that the scan has already, or else the finest that fit all keys.
    private WindowPartitions partitions(List<PartitionKeys> keys, WindowBuckets.Kept kept) {
        unless(
                below.stream().noneMatch(scan -> scan.windows().dropsRows()),
                "windows have different partitions");
        return below.map(scan -> WindowPartitions.of(scan.windows()))
                .orElseGet(() -> WindowPartitions.sharedBy(keys, kept, scope));
    }

    /// Conditions between two windows are among these: the rows that fail one then lie apart from
    /// those that pass, and may be dropped afterwards.
    private List<RowExpr> furtherKeys(PartitionKeys keys, WindowPartitions partitions) {
        var further = new ArrayList<RowExpr>();
        var builder = new RowExprBuilder(relation, scope);
        conditions()
                .map(FlatRelation.Condition::resolved)
                .filter(this::divides)
                .forEach(condition -> further.add(builder.build(condition, ScanType.BOOLEAN)));
        further.addAll(keys.within(partitions));
        unless(builder.lateConstants().isEmpty(), "DuckDB tests a condition below a window");
        unless(further.isEmpty() || scope.ability().maySort(), "a partition is not by tags");
        return further;
    }

    private boolean divides(Expr condition) {
        return scope.ability() == ScanAbility.SORTED_GROUPS
                && below.filter(scan -> !keepsPartitions(condition, scan.windows()))
                        .filter(scan -> !isOnLabels(condition, scan.windows()))
                        .isPresent()
                && Trees.isFixed(condition, scope.functions());
    }

    private boolean keepsPartitions(Expr condition, Windows windows) {
        return windows.keepsPartitions(relation.storedIn(condition).stream().map(Column::id));
    }

    private Stream<FlatRelation.Condition> conditions() {
        var own =
                Trees.conjuncts(select).stream()
                        .map(each ->
                                new FlatRelation.Condition(each, relation.resolve(each, select)));
        return Stream.concat(relation.conditions().stream(), own);
    }

    /// Takes the conditions out of the tree that must be tested before the windows.
    private List<Expr> takeConditions(Windows windows) {
        var taken = new ArrayList<>(below.map(WindowedScan::conditions).orElse(List.of()));
        for (var condition : conditions().toList()) {
            var resolved = condition.resolved();
            scope.checkPure(resolved);
            if (resolved.equals(scope.binder().parse("true"))) {
                continue;
            }
            boolean keepsPartitions = keepsPartitions(resolved, windows);
            if ((keepsPartitions || below.isEmpty())
                    && ScanFilter.canTake(resolved, relation, scope)) {
                taken.add(resolved);
                changes.add(() -> condition.written().become(scope.binder().parse("true")));
            } else {
                unless(
                        keepsPartitions || isOnLabels(resolved, windows) || divides(resolved),
                        "DuckDB tests a condition below a window");
            }
        }
        return taken;
    }

    /// Whether a condition reads only the labels of the partitions.
    private boolean isOnLabels(Expr resolved, Windows windows) {
        return !windows.labels().isEmpty()
                && TagCondition.of(resolved, relation, scope).isPresent()
                && LabelReads.within(resolved, relation).stream()
                        .flatMap(label -> LabelReads.name(label, relation).stream())
                        .allMatch(windows.labels()::contains);
    }

    /// Keeps the columns of the result and their names as they are. A star would get those of the
    /// functions too.
    private void keepColumns() {
        var results = Trees.results(select);
        unless(
                results.stream()
                        .filter(each -> select.items().stream().noneMatch(each::isAt))
                        .noneMatch(each ->
                                each.has(Expr.Kind.STAR) && !SelectNames.isAll(each.node())),
                "it sorts by a star");
        unless(
                select.node().findValues("class").stream()
                        .noneMatch(kind -> kind.asString("").equals("POSITIONAL_REFERENCE")),
                "it names a column by its position");
        // It would get the columns of the functions too.
        unless(
                select.node().findParents("column_names").stream()
                        .map(Expr::of)
                        .filter(name -> name.path().getLast().equalsIgnoreCase(relation.name()))
                        .allMatch(name ->
                                relation.columns()
                                        .containsKey(TableReference.lower(relation.name()))),
                "it uses a whole row");
        var columns = Projection.of(select, scans, scope.binder());
        unless(
                columns.isPresent()
                        || select.items().stream().noneMatch(item -> item.has(Expr.Kind.STAR)),
                "it selects columns by a star");
        for (var item : select.items()) {
            if (item.alias().isEmpty() && item.has(Expr.Kind.WINDOW)) {
                item.nameAs(scope.binder().heading(item));
            }
        }
        if (select.items().stream().anyMatch(Expr::isPlainStar)) {
            changes.add(() -> select.replaceItems(columns.orElseThrow().values()));
        }
    }

    /// @param known how many of the functions the scan had before
    private void replaceScan(WindowedScan windowed, int known) {
        var old = relation.scan();
        var windows = windowed.windows();
        var table = old.table();
        var added = IntStream.range(known, windows.functions().size()).boxed().toList();
        var spec =
                new ScanRequest(
                        Stream.concat(
                                        old.spec().columnIds().stream(),
                                        added.stream().map(Windows::columnId))
                                .toList(),
                        old.spec().times(),
                        old.spec().predicates(),
                        ScanRequest.NO_LIMIT);
        var wider =
                new Table(
                        table.id(),
                        table.name(),
                        windows.extend(table.schema()),
                        table.partitions(),
                        table.storage());
        var scan = new TableScan(wider, spec, "__windowed_" + scans.size());
        scans.put(scan.relation(), scan);
        scope.windowedScans().put(scan.relation(), windowed);
        relation.mention().readTemporary(scan.relation());
        added.forEach(index -> relation.passOn(Windows.columnName(index)));
    }
}
