package terrane.query.sql.cut.aggregate;

import terrane.core.table.Column;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Says which aggregates over a table should not share a piece. Some make their values further keys
/// of its groups, and the keys of several multiply. Percentiles need much room in each group.
///
/// @param from that of the SELECT, whose names the calls have
record AggregateNeeds(FlatRelation table, RelationNode from, CutScope scope) {
    private static final Set<String> PERCENTILES =
            Set.of("median", "quantile", "quantile_cont", "quantile_disc", "approx_quantile");

    private static final Set<String> KEYED =
            Set.of("mode", "approx_count_distinct", "bit_and", "bit_or");

    private sealed interface Need {}

    /// @param columnIds of fields and the time; none if only tags become keys
    private record Keys(Set<Integer> columnIds) implements Need {}

    private record Ranks() implements Need {}

    private record Center(Expr call) implements Need {}

    /// Whether a call may need a piece of its own. Asks nothing of DuckDB.
    static boolean mayNeedPiece(Expr call) {
        return isKeyed(call) || call.function().equals("mad");
    }

    /// Whether DuckDB would hold all its values.
    static boolean holdsValues(Expr call) {
        return !call.isDistinct()
                && (PERCENTILES.contains(call.function()) || call.function().equals("mad"));
    }

    private static boolean isKeyed(Expr call) {
        return call.isDistinct() || KEYED.contains(call.function());
    }

    /// The calls of each piece. Those without a need go with the percentiles, or else with the keys
    /// that are tags, where they cost least.
    ///
    /// @param keys of the SELECT's groups
    List<List<Expr>> byPiece(List<Expr> calls, List<Expr> keys) {
        var pieces = new LinkedHashMap<Need, List<Expr>>();
        var plain = new ArrayList<Expr>();
        for (var call : calls) {
            need(call, keys)
                    .map(need -> pieces.computeIfAbsent(need, _ -> new ArrayList<>()))
                    .orElse(plain)
                    .add(call);
        }
        if (!plain.isEmpty()) {
            Need host =
                    pieces.containsKey(new Ranks())
                            ? new Ranks()
                            : pieces.keySet().stream()
                                    .filter(Keys.class::isInstance)
                                    .filter(_ -> !pieces.containsKey(new Keys(Set.of())))
                                    .findFirst()
                                    .orElse(new Keys(Set.of()));
            pieces.computeIfAbsent(host, _ -> new ArrayList<>()).addAll(plain);
        }
        return List.copyOf(pieces.values());
    }

    private Optional<Need> need(Expr call, List<Expr> keys) {
        if (isDeviation(call)) {
            return Optional.of(new Center(call));
        }
        if (!isKeyed(call)) {
            return holdsValues(call) ? Optional.of(new Ranks()) : Optional.empty();
        }
        var columnIds =
                call.arguments().stream()
                        .filter(value -> !keys.contains(value))
                        .flatMap(value -> table.resolveColumns(value).stream())
                        .flatMap(value -> table.storedIn(value).stream())
                        .filter(column -> column.semantic() != Column.Semantic.TAG)
                        .map(Column::id)
                        .collect(Collectors.toUnmodifiableSet());
        return Optional.of(new Keys(columnIds));
    }

    /// Whether it is a `mad` that DuckDB computes in doubles.
    boolean isDeviation(Expr call) {
        return call.function().equals("mad")
                && call.arguments().size() == 1
                && !call.isDistinct()
                && !call.isOrdered()
                && !call.hasNamedArgument()
                && !call.node().has("export_state")
                && type(call).filter(type -> type.name().equals("DOUBLE")).isPresent();
    }

    /// Whether it is a percentile of numbers, or made of such.
    boolean isOfRanks(Expr call) {
        return isDeviation(call)
                || (holdsValues(call)
                        && PERCENTILES.contains(call.function())
                        && type(call)
                                .map(SqlType::innermost)
                                .filter(type -> type.isInteger() || type.isFractional())
                                .isPresent());
    }

    private Optional<SqlType> type(Expr call) {
        return scope.typeAlone(QueryNode.select(List.of(Trees.copy(call)), from));
    }
}
