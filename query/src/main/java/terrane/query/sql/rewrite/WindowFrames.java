package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.List;

/// Keeps a frame such as `RANGE INTERVAL '1 hour' PRECEDING` exact over nanoseconds, which DuckDB
/// would round to microseconds.
final class WindowFrames {
    private WindowFrames() {}

    static void convert(Expr window, Site site) {
        var offsets = window.rangeOffsets();
        if (offsets.isEmpty() || window.windowOrders().size() != 1) {
            return;
        }
        var time = window.windowOrders().getFirst();
        if (!site.type(time).hasNanos()) {
            return;
        }
        var times = new Times(site);
        if (offsets.stream().allMatch(offset -> hasFixedLength(offset, site))) {
            site.replace(time, times.units(time));
            offsets.forEach(each -> site.replace(each, Expr.call("epoch_ns", interval(each))));
        } else {
            site.replace(time, times.cut(time));
        }
    }

    /// Whether it is a constant without months.
    private static boolean hasFixedLength(Expr offset, Site site) {
        boolean isInterval =
                offset.text().isPresent() || site.type(offset).equals(SqlType.INTERVAL);
        var test = "date_part('year', $1) = 0 AND date_part('month', $1) = 0";
        return isInterval
                && site.binder()
                        .value(Template.fill(test, List.of(interval(offset)), site))
                        .filter("true"::equals)
                        .isPresent();
    }

    private static Expr interval(Expr offset) {
        return offset.cast("INTERVAL");
    }
}
