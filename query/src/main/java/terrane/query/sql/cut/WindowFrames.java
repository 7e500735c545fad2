package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest.SortKey;
import terrane.core.scan.Windows.Frame;
import terrane.core.table.Column;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;

/// Reads the order and the frame of a resolved call of a window function, as the scan needs them.
record WindowFrames(Expr call, FlatRelation relation, Binder binder) {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /// Whether it is ordered by nothing but the time, and needs no numbers of equal times.
    boolean followsTime() {
        var orders = call.windowOrders();
        return orders.size() <= 1
                && orders.stream().allMatch(key -> isTime(key, relation))
                && !(form("start") + form("end")).contains("GROUPS");
    }

    /// Empty if it [#followsTime].
    List<SortKey> sortKeys(RowExprBuilder builder) {
        return call.node()
                .path("orders")
                .valueStream()
                .filter(_ -> !followsTime())
                .map(order -> sortKey(order, builder))
                .toList();
    }

    private SortKey sortKey(JsonNode order, RowExprBuilder builder) {
        return new SortKey(
                PartitionKeys.value(Expr.of(order.path("expression")), relation, builder),
                Trees.isDescending(order),
                Trees.hasNullsFirst(order));
    }

    private String form(String side) {
        return call.node().path(side).asString("");
    }

    /// The rules order a frame by RANGE over nanoseconds by their number.
    static boolean isTime(Expr key, FlatRelation relation) {
        var time = isCounted(key) ? key.argument(0) : key;
        return relation.stored(time)
                .filter(column -> column.semantic() == Column.Semantic.TIMESTAMP)
                .isPresent();
    }

    private static boolean isCounted(Expr key) {
        return key.is(Expr.Kind.FUNCTION) && key.function().equals("epoch_ns");
    }

    boolean isOrdered() {
        return !call.windowOrders().isEmpty();
    }

    /// Whether it follows the time backwards.
    boolean isDescending() {
        return followsTime() && Trees.isDescending(call.node().path("orders").path(0));
    }

    /// @param frame in the order of the call
    Frame ascending(Frame frame) {
        return isDescending() ? frame.mirrored() : frame;
    }

    /// The frame that the call names, in its own order.
    Frame written() {
        String start = form("start");
        String end = form("end");
        boolean isByRows = start.endsWith("_ROWS") || end.endsWith("_ROWS");
        if (!isOrdered()) {
            unless(!isByRows && followsTime(), "a frame counts rows without an order");
            return new Frame(false, Long.MIN_VALUE, Long.MAX_VALUE);
        }
        return new Frame(!isByRows, bound("start", start), bound("end", end));
    }

    private long bound(String side, String form) {
        if (form.startsWith("UNBOUNDED")) {
            return form.endsWith("PRECEDING") ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        if (form.startsWith("CURRENT_ROW")) {
            return 0;
        }
        var offset = Expr.of(call.node().path(side + "_expr"));
        long sign = form.contains("PRECEDING") ? -1 : 1;
        if (!form.endsWith("_RANGE")) {
            return sign * count(offset);
        }
        unless(followsTime(), "a frame is a range of something else than the time");
        long nanos = sign * nanos(offset);
        long unit =
                NANOS_PER_SECOND
                        / relation.scan().table().schema().timeIndex().type().unitsPerSecond();
        return side.equals("start") ? Math.ceilDiv(nanos, unit) : Math.floorDiv(nanos, unit);
    }

    /// A number of rows.
    static long count(Expr constant) {
        return number(constant.digits().filter(digits -> digits.length() < 10));
    }

    private long nanos(Expr offset) {
        unless(Trees.parts(offset).noneMatch(Trees::isClock), "a frame depends on the clock");
        if (isCounted(call.windowOrders().getFirst())) {
            return number(binder.value(offset));
        }
        var interval = offset.cast("INTERVAL");
        for (String part : new String[] {"year", "month"}) {
            var count = binder.value(Expr.call("date_part", Expr.ofText(part), interval));
            unless(count.equals(Optional.of("0")), "a frame has months");
        }
        return number(binder.value(Expr.call("epoch_ns", interval)));
    }

    private static long number(Optional<String> text) {
        return text.filter(digits -> digits.matches("\\d{1,18}"))
                .map(Long::parseLong)
                .orElseThrow(
                        () -> new OtherQueryException("a distance in a window is no constant"));
    }
}
