package terrane.query.sql.rewrite;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;
import java.util.Optional;

/// The aggregates `first_value` and `last_value`: the value at the first or the last time, also if
/// it is null; or the first or last in the given order, among equal ones by time. Without a time
/// index, and over a subquery with ORDER BY, the rows count in the order in which they come.
record FirstLastByTime(boolean isFirst) implements Rule {
    @Override
    public Optional<Expr> apply(Expr call, Site site) {
        if (call.is(Kind.WINDOW)) {
            return Optional.empty();
        }
        var value = call.argument(0);
        var inOrder = call.withCall(isFirst ? "first" : "last", call.arguments());
        var columns = site.series();
        if (columns.isOrdered()) {
            return Optional.of(inOrder);
        }
        var time = columns.timeOf(value).map(Expr::column);
        if (time.isEmpty() || call.isOrdered()) {
            return Optional.of(time.map(inOrder::thenOrderedBy).orElse(inOrder));
        }
        String function = isFirst ? "arg_min_null" : "arg_max_null";
        return Optional.of(call.withCall(function, List.of(value, time.get())));
    }
}
