package terrane.query.sql.analyze;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.TreeNotes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Makes a computed key of the groups mean that key in HAVING, mostly by writing it as an
/// aggregate.
final class HavingKeys {
    private final QueryNode select;
    private final Site site;
    private final Map<NameScope.Resolved, Integer> numbers = new HashMap<>();

    private HavingKeys(QueryNode select, Site site) {
        this.select = select;
        this.site = site;
    }

    /// In `SELECT v * 10 AS v … GROUP BY 1 HAVING v * 10 > 5`, DuckDB would take the alias for the
    /// column, and multiply twice. Call this before the rules.
    ///
    /// @param site sees no aliases of the SELECT
    static void uncover(QueryNode select, Site site) {
        if (!select.isRange()) {
            select.having().forEach(new HavingKeys(select, site)::uncover);
        }
    }

    private void uncover(Expr part) {
        if (part.is(Kind.COLUMN_REF) || !hasHiddenColumn(part)) {
            return;
        }
        var own = canonical(part);
        if (select.groups().stream().map(this::group).map(this::canonical).noneMatch(own::equals)) {
            if (!isClosed(part)) {
                part.operands().forEach(this::uncover);
            }
        } else if (select.node().path("group_sets").size() <= 1) {
            site.replace(part, Expr.call("min", Expr.of(part.node().deepCopy())));
        } else {
            // A key is null in the sets that lack it.
            select.items().stream()
                    .filter(item -> canonical(item).equals(own))
                    .flatMap(item -> item.alias().stream())
                    .map(alias -> Expr.column(List.of(alias)))
                    .filter(name -> !isGrouped(name))
                    .findFirst()
                    .ifPresent(name -> site.replace(part, name));
        }
    }

    private boolean hasHiddenColumn(Expr part) {
        return part.is(Kind.COLUMN_REF)
                ? aliased(part, select.items()).isPresent()
                        && site.isColumn(part)
                        && !isGrouped(part)
                : part.operands().stream().anyMatch(this::hasHiddenColumn);
    }

    private boolean isGrouped(Expr column) {
        return select.groups().stream()
                .map(this::group)
                .map(this::canonical)
                .anyMatch(canonical(column)::equals);
    }

    /// What a position or an alias in GROUP BY stands for.
    private Expr group(Expr written) {
        var items = select.items();
        return IntStream.range(0, items.size())
                .takeWhile(i -> !items.get(i).has(Kind.STAR))
                .filter(i -> written.digits().equals(Optional.of(Integer.toString(i + 1))))
                .mapToObj(items::get)
                .findFirst()
                .or(() -> aliased(written, items).filter(_ -> !site.isColumn(written)))
                .orElse(written);
    }

    /// Whether it may be an aggregate, or has names of its own.
    private boolean isClosed(Expr part) {
        return part.isLambda() || (part.is(Kind.FUNCTION) && !isOfOneRow(part));
    }

    /// With `GROUP BY ALL`, DuckDB also groups by each column that HAVING reads beside aggregates,
    /// even within a key: with `HAVING hour > …`, each time would be a group. Call this after the
    /// rules.
    ///
    /// @param site sees no aliases of the SELECT
    static void aggregate(QueryNode select, Site site) {
        if (select.isGroupedByAll()) {
            select.having().forEach(new HavingKeys(select, site)::aggregate);
        }
    }

    private void aggregate(Expr part) {
        if (isClosed(part)) {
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
