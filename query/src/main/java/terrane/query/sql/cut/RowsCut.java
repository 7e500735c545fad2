package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.PieceRequest.SortKey;
import terrane.core.scan.PieceRequest.Ties;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FirstAggregates;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.RowNumbers;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Cuts below a SELECT that needs rows as they are: the scan filters them, and leaves out those
/// that a LIMIT would.
final class RowsCut {
    /// Each thread of each region keeps so many rows.
    private static final int LIMIT_MAX = 1 << 17;

    /// The scan looks for a row's equals among so many one after the other.
    private static final int RANKS_MAX = 1_000;

    /// The first rows of shorter spans would be most rows. Zones differ by multiples of it.
    private static final int SPAN_SECONDS_MIN = 900;

    private final SelectSource source;
    private final QueryNode select;
    private final CutScope scope;
    private final RowExprBuilder builder;
    private Optional<TopGuess> guess = Optional.empty();

    RowsCut(SelectSource source, CutScope scope) {
        this.source = source;
        this.select = source.select();
        this.scope = scope;
        this.builder = new RowExprBuilder(source.relation(), scope, Optional.of(source.lookups()));
    }

    /// @param noGroups why the scan makes none, if the SELECT does
    /// @param isLookedUp by another scan. First rows would hide that a key has two values
    Cut cut(Optional<String> noGroups, boolean isLookedUp) {
        var relation = source.relation();
        var filter = new ScanFilter(relation, source.conditions(), scope, builder);
        filter.takeDraw(source);
        filter.takeTagValues();
        filter.narrowTags();
        var allRows =
                noGroups.or(() ->
                        Optional.of("another scan looks its values up").filter(_ -> isLookedUp));
        var reasons = new ArrayList<>(allRows.or(filter::reason).stream().toList());
        boolean mayHaveTop = !isLookedUp && (noGroups.isEmpty() || isDistinctOn());
        var ofAggregates = FirstAggregates.of(select, scope).filter(_ -> !isLookedUp);
        var top =
                mayHaveTop
                        ? builder.attempt(() -> top(filter), reasons::add)
                        : ofAggregates.flatMap(
                                each -> builder.attempt(() -> top(each, filter), _ -> {}));
        return new Cut(
                relation.scan(),
                relation.mention(),
                filter.request(columnIds(relation.scan()), top.orElseGet(Shape.Filtered::new)),
                List.of(),
                builder.lateConstants(),
                filter.changes(),
                top.isPresent() ? "the frontend takes the first of these rows" : reasons.getFirst(),
                guess);
    }

    /// For a mention that stands in no [SelectSource].
    static Cut whole(TableScan scan, RelationNode mention, CutScope scope) {
        var spec = scan.spec();
        var rows = new ScanRequest(columnIds(scan), spec.times(), spec.predicates(), spec.limit());
        var request = new PieceRequest(rows, List.of(), new Shape.Filtered());
        List<ScanConstants.Late> late = List.of();
        if (scope.windowed(scan).isPresent()) {
            var table = FlatRelation.table(mention, scan);
            var builder = new RowExprBuilder(table, scope);
            request =
                    new ScanFilter(table, List.of(), scope, builder)
                            .request(columnIds(scan), request.shape());
            late = builder.lateConstants();
        }
        return new Cut(
                scan,
                mention,
                request,
                List.of(),
                late,
                List.of(),
                "a join or a sample needs its rows",
                Optional.empty());
    }

    private static List<Integer> columnIds(TableScan scan) {
        return atLeastOne(scan.spec().columnIds(), scan);
    }

    /// DuckDB takes no rows without columns.
    static List<Integer> atLeastOne(List<Integer> columnIds, TableScan scan) {
        return columnIds.isEmpty() ? List.of(scan.table().schema().timeIndex().id()) : columnIds;
    }

    /// Each value of the keys of a join keeps a row, so an outer one fills no more rows with nulls.
    private Shape top(ScanFilter filter) {
        var conditions = filter.others();
        var window = RowNumbers.onlyWindow(select);
        var dividing = window.isPresent() || isDistinctOn() ? dividing(filter) : conditions;
        Trees.results(select).stream()
                .filter(each -> !each.isPlainStar())
                .flatMap(Trees::parts)
                .filter(part -> !part.is(Kind.SUBQUERY) && window.filter(part::isAt).isEmpty())
                .forEach(scope::checkPart);
        // With such an aggregate it could not be sorted by a column.
        unless(
                select.isOrdered()
                        || select.items().stream()
                                .flatMap(Trees::parts)
                                .filter(part -> part.is(Kind.SUBQUERY) && !scope.isPure(part))
                                .noneMatch(part ->
                                        source.mayAggregateRows(part.node(), scope.functions())),
                "a subquery may aggregate its rows");
        if (window.isPresent()) {
            return numbered(window.get(), dividing);
        }
        unless(!select.node().has("qualify"), "QUALIFY needs all rows");
        var orders =
                Trees.modifier(select, "ORDER_MODIFIER").stream()
                        .flatMap(each -> each.path("orders").valueStream());
        Function<JsonNode, Expr> valueOf = order -> named(Expr.of(order.path("expression")));
        if (isDistinctOn()) {
            var targets =
                    Trees.modifier(select, "DISTINCT_MODIFIER")
                            .orElseThrow()
                            .path("distinct_on_targets");
            var groups = targets.valueStream().map(each -> named(Expr.of(each))).toList();
            return ofGroups(finer(groups, dividing), keys(orders, valueOf, groups), 1, Ties.ANY);
        }
        var all = orders.toList();
        var ofTags = all.stream().map(valueOf).filter(this::isFunctionOfTags).toList();
        var keys = keys(all.stream(), valueOf, ofTags);
        var count = Trees.rowLimit(select);
        unless(count.isPresent(), "it needs all of its rows");
        if (!isEachKept(conditions)
                && !source.isFilled()
                && keys.size() == all.size()
                && count.orElseThrow() <= TopGuess.NEEDED_MAX) {
            boolean isNarrowed =
                    isEachKept(List.of())
                            && conditions.stream()
                                    .allMatch(each -> builder.implied(each).isPresent());
            guess = guess(keys, count.orElseThrow().intValue(), isNarrowed);
        }
        var groups = Stream.concat(deciding(filter).stream(), ofTags.stream()).toList();
        return ofGroups(groups, keys, count.orElseThrow(), Ties.ANY);
    }

    private Shape top(FirstAggregates aggregates, ScanFilter filter) {
        var dividing = dividing(filter);
        var groups = aggregates.groups().stream().map(source::resolve).toList();
        var keys =
                aggregates.orders().stream()
                        .map(order ->
                                key(
                                        source.resolve(order.key()),
                                        order.isDescending(),
                                        order.hasNullsFirst()))
                        .toList();
        return ofGroups(finer(groups, dividing), keys, aggregates.count(), Ties.ANY);
    }

    /// What must divide partitions further. The rows that agree in the tags of a join have the same
    /// partners, so they stay together in any partition by these.
    private List<Expr> dividing(ScanFilter filter) {
        var conditions = filter.others();
        var joinKeys = source.isJoined() ? source.joinKeys(scope, filter) : List.<Expr>of();
        unless(joinKeys.stream().allMatch(this::readsOnlyTags), "a join needs its rows");
        unless(
                conditions.stream()
                        .allMatch(each ->
                                (source.isJoined() && readsOnlyTags(each)) || mayPartition(each)),
                "DuckDB tests a condition");
        return Stream.concat(conditions.stream(), joinKeys.stream()).toList();
    }

    private boolean readsOnlyTags(Expr resolved) {
        return source.relation().storedIn(resolved).stream()
                .allMatch(column -> column.semantic() == Column.Semantic.TAG);
    }

    /// Whether a condition has one result for long spans of each series.
    private boolean mayPartition(Expr condition) {
        var relation = source.relation();
        if (relation.hasForeignName(condition)
                || relation.storedIn(condition).stream()
                        .anyMatch(column -> column.semantic() == Column.Semantic.FIELD)) {
            return false;
        }
        var keys = new GroupKeys(relation, scope, builder);
        keys.require(condition);
        return hasLongSpans(keys);
    }

    private boolean hasLongSpans(GroupKeys keys) {
        var relation = source.relation();
        long unitsPerSecond = relation.scan().table().schema().timeIndex().type().unitsPerSecond();
        return keys.spans().stream()
                .allMatch(spans -> spans.length() / unitsPerSecond >= SPAN_SECONDS_MIN);
    }

    /// The rows of such a partition meet the conditions together or not at all, so the first ones
    /// of each include the first that meet them.
    private static List<Expr> finer(List<Expr> partitions, List<Expr> conditions) {
        return Stream.concat(partitions.stream(), conditions.stream()).toList();
    }

    /// Whether a key reads only tags, but the scan cannot compute it. Then the first rows for each
    /// of their values include the first of all.
    private boolean isFunctionOfTags(Expr key) {
        var relation = source.relation();
        var columns = relation.storedIn(key);
        return !columns.isEmpty()
                && columns.stream().allMatch(column -> column.semantic() == Column.Semantic.TAG)
                && relation.stored(key).isEmpty()
                && !relation.hasForeignName(key)
                && builder.attempt(() -> builder.build(key), _ -> {}).isEmpty();
    }

    /// @return empty if a key has a constant that would be computed twice
    private Optional<TopGuess> guess(List<SortKey> keys, int needed, boolean isNarrowed) {
        var orders = new ArrayList<JsonNode>();
        for (var modifier : Trees.modifier(select, "ORDER_MODIFIER").stream().toList()) {
            for (var order : modifier.path("orders")) {
                var key = named(Expr.of(order.path("expression")));
                var value = source.relation().written(key);
                if (!Trees.isStable(value, scope.functions())
                        || source.relation().hasForeignName(key)) {
                    return Optional.empty();
                }
                orders.add(((ObjectNode) order.deepCopy()).set("expression", value.node()));
            }
        }
        return Optional.of(new TopGuess(select, keys, orders, needed, isNarrowed));
    }

    /// Whether each row that the scan lets pass is in the result.
    private boolean isEachKept(List<Expr> conditions) {
        return conditions.isEmpty()
                && !source.isFilled()
                && JoinTree.above(source.leaf(), select.from()).stream()
                        .allMatch(join -> join.joinType().matches("LEFT|RIGHT"));
    }

    /// The resolved expressions that decide how often a row is in the result. Rows that agree in
    /// them share that fate, so the first of each such group are enough.
    private List<Expr> deciding(ScanFilter filter) {
        var conditions = filter.others();
        var all =
                isEachKept(conditions)
                        ? List.<Expr>of()
                        : Stream.concat(
                                        conditions.stream(),
                                        source.joinKeys(scope, filter).stream())
                                .toList();
        unless(
                all.stream().allMatch(this::readsOnlyTags),
                "DuckDB tests a condition on its fields or times");
        return all;
    }

    private boolean isDistinctOn() {
        return Trees.modifier(select, "DISTINCT_MODIFIER")
                        .filter(each -> each.has("distinct_on_targets"))
                        .isPresent()
                && !Trees.isAggregating(select, scope.functions());
    }

    private Shape numbered(Expr window, List<Expr> conditions) {
        var bound = RowNumbers.bound(window, select, source.relation());
        var ties =
                switch (window.function()) {
                    case "rank" -> Ties.RANK;
                    case "dense_rank" -> Ties.DENSE_RANK;
                    default -> Ties.ANY;
                };
        unless(
                bound.filter(count ->
                                ties == Ties.ANY || (scope.mayHaveWindows() && count <= RANKS_MAX))
                        .isPresent(),
                window.function() + " needs all rows");
        var partitions =
                window.node()
                        .path("partitions")
                        .valueStream()
                        .map(each -> source.resolve(Expr.of(each)))
                        .toList();
        var keys =
                keys(
                        window.node().path("orders").valueStream(),
                        order -> source.resolve(Expr.of(order.path("expression"))),
                        partitions);
        return ofGroups(finer(partitions, conditions), keys, bound.orElseThrow(), ties);
    }

    /// Leaves out those that have one value in a group, which the scan may not be able to compute.
    private List<SortKey> keys(
            Stream<JsonNode> orders, Function<JsonNode, Expr> valueOf, List<Expr> groups) {
        var fixed = groups.stream().map(Expr::unnamed).toList();
        return orders.filter(order -> !fixed.contains(valueOf.apply(order).unnamed()))
                .filter(order -> !isConstant(valueOf.apply(order)))
                .map(order -> key(order, valueOf.apply(order)))
                .toList();
    }

    /// As the column by which a union tells its branches apart.
    private boolean isConstant(Expr key) {
        return !key.has(Kind.COLUMN_REF) && Trees.isStable(key, scope.functions());
    }

    /// @param groups resolved. The scan's groups may be finer
    private Shape ofGroups(List<Expr> groups, List<SortKey> keys, long count, Ties ties) {
        unless(count <= LIMIT_MAX, "it keeps more than %d rows".formatted(LIMIT_MAX));
        var groupKeys = new GroupKeys(source.relation(), scope, builder);
        groups.forEach(groupKeys::require);
        unless(
                groupKeys.keyColumnIds().isPresent(),
                "it keeps the first rows for each value of a field or of a number");
        unless(!source.isJoined() || hasLongSpans(groupKeys), "a join needs most of its rows");
        var ids = groupKeys.keyColumnIds().orElseThrow();
        // These have one value in a group, and the first key should decide about most rows.
        var top =
                new Shape.Top(
                        keys.stream()
                                .filter(key ->
                                        !(key.value() instanceof RowExpr.Stored(int id)
                                                && ids.contains(id)))
                                .toList(),
                        (int) count,
                        ties);
        var spans = groupKeys.spans();
        var labels = groupKeys.labels();
        var ofCalendar = groupKeys.ofCalendar();
        return ids.isEmpty() && spans.isEmpty() && labels.isEmpty() && ofCalendar.isEmpty()
                ? top
                : new Shape.TopOfGroups(ids, spans, top, labels, ofCalendar);
    }

    /// Resolves a part of ORDER BY or DISTINCT ON, where an alias hides a column.
    private Expr named(Expr written) {
        var item = Trees.itemAt(select, written).or(() -> Trees.itemCalled(select, written));
        unless(
                item.isPresent() || Trees.parts(written).noneMatch(this::hasTwoMeanings),
                "it sorts by a name that means two things");
        unless(
                item.isPresent()
                        || !source.isJoined()
                        || isOfOthers(written)
                        || Trees.parts(written).noneMatch(this::mayBeJoined),
                "it sorts by a name that may be of another relation");
        return source.resolve(item.orElse(written));
    }

    /// Whether it is a name that can only mean a column of another relation.
    private boolean isOfOthers(Expr name) {
        return name.is(Kind.COLUMN_REF)
                && source.relation().column(name).isEmpty()
                && select.items().stream().noneMatch(item -> item.has(Kind.STAR));
    }

    /// Whether a name may mean a selected column of another relation.
    private boolean mayBeJoined(Expr name) {
        return name.is(Kind.COLUMN_REF)
                && name.path().size() == 1
                && select.items().stream()
                        .anyMatch(item -> mayBeJoined(item, name.path().getFirst()));
    }

    private boolean mayBeJoined(Expr item, String name) {
        var relation = source.relation();
        if (item.has(Kind.STAR)) {
            return !item.isPlainStar()
                    || !item.starExclusions().isEmpty()
                    || !(item.starRelation().isEmpty()
                            || item.starRelation().equalsIgnoreCase(relation.name()));
        }
        return item.is(Kind.COLUMN_REF)
                && item.path().getLast().equalsIgnoreCase(name)
                && relation.column(item).isEmpty();
    }

    private SortKey key(JsonNode order, Expr value) {
        return key(value, Trees.isDescending(order), Trees.hasNullsFirst(order));
    }

    private SortKey key(Expr value, boolean isDescending, boolean hasNullsFirst) {
        unless(!source.relation().storedIn(value).isEmpty(), "it sorts by no column");
        var text = source.relation().stored(value).filter(column -> column.type().isText());
        return new SortKey(
                text.<RowExpr>map(column -> new RowExpr.Stored(column.id()))
                        .orElseGet(() -> builder.withoutTimes(() -> builder.comparable(value))),
                isDescending,
                hasNullsFirst);
    }

    private boolean hasTwoMeanings(Expr name) {
        return Trees.itemCalled(select, name).isPresent()
                && source.relation().column(name).isPresent();
    }
}
