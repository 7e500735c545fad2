package terrane.query.sql.limit;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.RowNumbers;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Rewrites the windows with which programs page through a table, so that they see only the page. A
/// range of `row_number() OVER (ORDER BY …)` becomes a LIMIT below it, and a total such as
/// `count(*) OVER ()` a subquery.
final class PageWindows {
    /// A page is sorted twice.
    private static final int ROWS_MAX = 1 << 17;

    private static final Set<String> TOTALS =
            Set.of("count", "count_star", "sum", "avg", "min", "max");

    private final QueryNode select;
    private final FlatRelation relation;
    private final Binder binder;

    /// @param isOwnLimit whether it takes the place of the SELECT's LIMIT
    private record Page(List<JsonNode> orders, long limit, long offset, boolean isOwnLimit) {}

    private PageWindows(QueryNode select, FlatRelation relation, Binder binder) {
        this.select = select;
        this.relation = relation;
        this.binder = binder;
    }

    static boolean mayRewrite(Expr window) {
        return isNumber(window) || mayBeTotal(window);
    }

    private static boolean isNumber(Expr window) {
        return window.function().matches("row_number|rank|dense_rank")
                && !window.node().has("partitions")
                && !window.node().has("arg_orders");
    }

    private static boolean mayBeTotal(Expr window) {
        return TOTALS.contains(window.function())
                && !window.node().has("partitions")
                && window.windowOrders().isEmpty();
    }

    /// @param selects all of a statement
    /// @param scans by their relations; gets those of the totals
    /// @return whether it had such windows
    static boolean rewrite(List<QueryNode> selects, Map<String, TableScan> scans, Binder binder) {
        boolean isChanged = false;
        for (var select : selects) {
            var outer =
                    selects.stream()
                            .filter(each ->
                                    each.from().kind() == RelationNode.Kind.SUBQUERY
                                            && each.from().query().isAt(select))
                            .findFirst();
            try {
                var relation = FlatRelation.of(select.from(), scans, binder);
                unless(
                        relation.filter(FlatRelation::isClosed).isPresent(),
                        "it reads no single table");
                new PageWindows(select, relation.orElseThrow(), binder).rewrite(outer, scans);
                isChanged = true;
            } catch (OtherQueryException e) {
                // Its windows see all rows.
            }
        }
        return isChanged;
    }

    private void rewrite(Optional<QueryNode> outer, Map<String, TableScan> scans) {
        var windows = windows();
        var numbers = windows.stream().filter(PageWindows::isNumber).toList();
        var totals = windows.stream().filter(this::isTotal).toList();
        unless(
                !windows.isEmpty()
                        && numbers.size() <= 1
                        && numbers.size() + totals.size() == windows.size(),
                "it has other windows");

        var page =
                numbers.isEmpty()
                        ? ofLimit(LimitedSelects.orders(select))
                        : ofNumber(numbers.getFirst(), outer);
        unless(page.limit() <= ROWS_MAX, "its page is large");
        var below = numbers.isEmpty() ? ownOrders().map(this::ofLimit) : Optional.of(page);

        Trees.keepHeadings(select, Expr.Kind.WINDOW, binder);
        totals.forEach(total -> total.become(subquery(total, scans)));
        below.ifPresent(own -> readOnly(own, numbers));
    }

    private void readOnly(Page page, List<Expr> numbers) {
        // Each page is a statement of its own, and they must agree on the order of equal keys.
        var orders = new ArrayList<>(page.orders());
        var keys = orders.stream().map(order -> Expr.of(order.path("expression"))).toList();
        Keyset.tieBreakers(select, relation, keys).forEach(key -> orders.add(key.order(binder)));
        for (var number : numbers) {
            if (number.function().equals("row_number")) {
                number.node().putArray("orders").addAll(orders);
                number.become(
                        Expr.operator(Trees.copy(number), "+", Expr.ofInteger(page.offset())));
            }
        }
        select.node()
                .set(
                        "from_table",
                        RelationNode.subquery(rows(page, orders), relation.name()).node());
        select.node().remove("where_clause");
        if (page.isOwnLimit()) {
            LimitedSelects.setLimit(select, page.limit(), 0);
        }
    }

    /// Those of a SELECT that makes one row of each row.
    private List<Expr> windows() {
        var functions = binder.functions();
        var parts =
                Trees.results(select).stream()
                        .filter(each -> !each.isPlainStar())
                        .flatMap(Trees::parts)
                        .toList();
        unless(
                !Trees.isGrouping(select, functions)
                        && !select.node().has("sample")
                        && Trees.conjuncts(select).stream().allMatch(this::isOfRow)
                        && parts.stream()
                                .allMatch(part ->
                                        part.is(Expr.Kind.WINDOW) || Trees.isPure(part, functions))
                        && parts.stream()
                                .filter(Trees::isName)
                                .allMatch(name -> relation.resolveColumns(name).isPresent()),
                "it does more than to filter and project");
        return parts.stream().filter(part -> part.is(Expr.Kind.WINDOW)).toList();
    }

    private boolean isOfRow(Expr written) {
        return LimitedSelects.isOfRow(written, relation, binder.functions());
    }

    /// It has no frame, filter or other clause.
    private boolean isTotal(Expr window) {
        var plain = binder.parse("count() OVER ()").withCall("count", List.of());
        return mayBeTotal(window)
                && LimitedSelects.bare(window.withCall("count", List.of()))
                        .equals(LimitedSelects.bare(plain))
                && window.arguments().stream().allMatch(this::isOfRow);
    }

    /// The SELECT's ORDER BY without its aliases and positions; empty if a key needs more than its
    /// row.
    private Optional<List<JsonNode>> ownOrders() {
        var keys = LimitedSelects.sortKeys(select, relation, binder.functions());
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        var orders = new ArrayList<JsonNode>();
        for (var order : LimitedSelects.orders(select)) {
            orders.add(
                    ((ObjectNode) order.deepCopy())
                            .set("expression", keys.get(orders.size()).node()));
        }
        return Optional.of(orders);
    }

    private Page ofLimit(List<JsonNode> orders) {
        var rows = Trees.rowLimit(select);
        unless(rows.isPresent() && Trees.qualifiers(select).isEmpty(), "it needs all rows");
        long limit = LimitedSelects.limit(select);
        // Pages without an order must still fit together.
        unless(!orders.isEmpty(), "it has no order");
        return new Page(orders, limit, rows.orElseThrow() - limit, true);
    }

    private Page ofNumber(Expr number, Optional<QueryNode> outer) {
        var orders = number.node().path("orders").valueStream().toList();
        unless(
                !orders.isEmpty()
                        && !RowNumbers.isHidden(number, relation)
                        && number.windowOrders().stream()
                                .allMatch(key ->
                                        LimitedSelects.isKey(key, relation, binder.functions())),
                "its numbers have no order");
        var tests = new ArrayList<>(RowNumbers.testsWithin(number, select));
        outer.ifPresent(around -> tests.addAll(RowNumbers.testsAround(number, around)));
        tests.replaceAll(each ->
                new Comparison(
                        each.subject(),
                        Normalization.number(each.value(), binder).orElse(each.value()),
                        each.isLower(),
                        each.isUpper()));
        var greatest = RowNumbers.greatest(tests);
        boolean isRank = !number.function().equals("row_number");
        if (greatest.isPresent() && !isRank) {
            long offset = RowNumbers.least(tests) - 1;
            return new Page(orders, Math.max(0, greatest.get() - offset), offset, false);
        }
        var own =
                !select.isOrdered() || isOrderedBy(number) ? orders : ownOrders().orElse(List.of());
        unless(Collections.indexOfSubList(meaning(own), meaning(orders)) == 0, "it has two orders");
        var page = ofLimit(own);
        // A rank depends on the rows before the page.
        return isRank ? new Page(own, page.offset() + page.limit(), 0, false) : page;
    }

    private boolean isOrderedBy(Expr number) {
        var first = LimitedSelects.orders(select).getFirst();
        return LimitedSelects.orders(select).size() == 1
                && !Trees.isDescending(first)
                && LimitedSelects.sortKey(select, Expr.of(first.path("expression")))
                        .filter(number::isAt)
                        .isPresent();
    }

    private static List<List<Object>> meaning(List<JsonNode> orders) {
        return orders.stream()
                .map(order ->
                        List.<Object>of(
                                LimitedSelects.bare(Expr.of(order.path("expression"))),
                                Trees.isDescending(order),
                                Trees.hasNullsFirst(order)))
                .toList();
    }

    /// It has a scan of its own, with fewer columns than the page.
    private Expr subquery(Expr total, Map<String, TableScan> scans) {
        var arguments = total.arguments().toArray(Expr[]::new);
        var call = Expr.call(arguments.length == 0 ? "count_star" : total.function(), arguments);
        var query = Trees.select(List.of(call), select.from(), Trees.conjuncts(select)).copy();
        var scan = NamedColumns.narrow(relation.scan(), query).as(scans.size());
        scans.put(scan.relation(), scan);
        RelationNode.tablesWithin(query.node()).getFirst().readTemporary(scan.relation());
        var subquery = binder.parse("(SELECT 1)");
        subquery.subquery().become(query);
        return subquery;
    }

    private QueryNode rows(Page page, List<JsonNode> orders) {
        var rows = QueryNode.allOf(select.from());
        if (relation.layers().isEmpty()) {
            // The scan has only the columns that the statement names.
            var scan = relation.scan();
            rows.replaceItems(
                    scan.table().schema().columns().stream()
                            .filter(column -> scan.spec().columnIds().contains(column.id()))
                            .map(column -> Expr.column(List.of(column.name())))
                            .toList());
        }
        Trees.conjuncts(select).forEach(each -> Trees.addCondition(rows, each));
        rows.node()
                .putArray("modifiers")
                .addObject()
                .put("type", "ORDER_MODIFIER")
                .putArray("orders")
                .addAll(orders);
        Trees.limit(rows, page.limit());
        LimitedSelects.setLimit(rows, page.limit(), page.offset());
        return rows.copy();
    }
}
