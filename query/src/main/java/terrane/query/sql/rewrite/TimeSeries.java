package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.Optional;

/// `generate_series` and `range` of times, whose steps of days and months go by the session's
/// calendar.
final class TimeSeries {
    private TimeSeries() {}

    /// Converts the bounds of a call.
    ///
    /// @return the list of its times, if DuckDB's own would have others
    static Optional<Expr> inZone(Expr call, Site site) {
        if (call.arguments().size() != 3) {
            return Optional.empty();
        }
        var times = new Times(site);
        var bounds = call.arguments().subList(0, 2);
        for (var bound : bounds) {
            boolean isNative = times.isUtc() && site.type(bound).equals(SqlType.DATE);
            site.replace(bound, isNative ? bound : times.cut(times.instant(bound)));
        }
        if (times.isUtc() || !bounds.stream().map(site::type).allMatch(SqlType::isTimestamp)) {
            return Optional.empty();
        }
        var step = Intervals.of(call.argument(2));
        var parts = Intervals.parts(step, site);
        if (!parts.hasMonths() && !parts.hasDays()) {
            return Optional.empty();
        }
        var local =
                Expr.call(
                        call.function(),
                        times.local(bounds.getFirst()),
                        times.local(bounds.getLast()),
                        step);
        return Optional.of(Expr.call("__all_from_local", local, times.zone()));
    }
}
