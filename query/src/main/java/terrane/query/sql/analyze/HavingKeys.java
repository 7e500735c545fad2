package terrane.query.sql.analyze;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.TreeNotes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Keeps the groups of `GROUP BY ALL` whole. DuckDB also groups by each column that HAVING reads
/// beside aggregates, even within a key: with `HAVING hour > …`, each time would be a group. So
/// such a key becomes an aggregate there.
final class HavingKeys {
    private final QueryNode select;
    private final Site site;
    private final Map<NameScope.Resolved, Integer> numbers = new HashMap<>();

    private HavingKeys(QueryNode select, Site site) {
        this.select = select;
        this.site = site;
    }

    /// After the rules of the items and of HAVING.
    ///
    /// @param site sees no aliases of the SELECT
    static void aggregate(QueryNode select, Site site) {
        if (select.isGroupedByAll()) {
            select.having().forEach(new HavingKeys(select, site)::aggregate);
        }
    }

    private void aggregate(Expr part) {
        if (site.binder().functions().aggregates().contains(part.function()) || part.isLambda()) {
            return;
        }
        aliased(part, select.items())
                .or(() ->
                        select.items().stream()
                                .filter(item -> canonical(item).equals(canonical(part)))
                                .findFirst())
                .flatMap(item -> key(item, select.items().subList(0, select.items().indexOf(item))))
                .filter(key -> !key.is(Kind.COLUMN_REF) && key.has(Kind.COLUMN_REF))
                .ifPresentOrElse(
                        key -> site.replace(part, Expr.call("min", key)),
                        () -> part.operands().forEach(this::aggregate));
    }

    private static Optional<Expr> aliased(Expr name, List<Expr> items) {
        return items.reversed().stream()
                .filter(item ->
                        name.path().size() == 1
                                && item.alias()
                                        .filter(name.path().getFirst()::equalsIgnoreCase)
                                        .isPresent())
                .findFirst();
    }

    /// A copy without aliases; empty unless it is computed from one row.
    private Optional<Expr> key(Expr part, List<Expr> before) {
        if (part.is(Kind.COLUMN_REF) && !site.isColumn(part) && aliased(part, before).isPresent()) {
            return aliased(part, before)
                    .flatMap(item -> key(item, before.subList(0, before.indexOf(item))));
        }
        if (!isOfOneRow(part)) {
            return Optional.empty();
        }
        var copy = Expr.of(part.unnamed().deepCopy());
        for (var operand : copy.operands()) {
            var key = key(operand, before);
            if (key.isEmpty()) {
                return key;
            }
            operand.become(key.get());
        }
        return Optional.of(copy);
    }

    /// A macro of DuckDB may hide an aggregate of its arguments.
    private boolean isOfOneRow(Expr part) {
        var functions = site.binder().functions();
        return part.is(Kind.FUNCTION)
                ? functions.pure().contains(part.function())
                        || part.function().matches("now|get_current_timestamp|current_date|today")
                : Stream.of(Kind.WINDOW, Kind.SUBQUERY, Kind.STAR).noneMatch(part::is);
    }

    /// Equal for equal expressions, however they name their columns.
    private Expr canonical(Expr expression) {
        var copy = Expr.of(expression.unnamed().deepCopy());
        TreeNotes.removeAll(copy.node());
        numberColumns(copy);
        return copy;
    }

    private void numberColumns(Expr part) {
        part.operands().forEach(this::numberColumns);
        if (part.is(Kind.COLUMN_REF)) {
            site.scope()
                    .resolve(part.path())
                    .ifPresent(column -> {
                        int number = numbers.computeIfAbsent(column, _ -> numbers.size());
                        part.become(Expr.column(List.of("#" + number)));
                    });
        }
    }
}
