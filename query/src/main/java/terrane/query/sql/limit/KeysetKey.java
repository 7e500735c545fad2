package terrane.query.sql.limit;

import org.jspecify.annotations.Nullable;

import terrane.duckdb.function.PartialFunctions;
import terrane.query.plan.KeysetSearch.KeyRange;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// A sort key of a [Keyset].
///
/// @param written over the relation of its SELECT
/// @param isOfTags whether it has one value in each series
record KeysetKey(
        Expr written, SqlType type, boolean isOfTags, boolean isDescending, boolean hasNullsFirst) {
    /// Its name in [#buckets], which read the relation `__keys`.
    static final String NAME = "__key";

    private static final int BUCKETS = 4_096;

    /// Each divides the range of numbers by [#BUCKETS], which is little if they spread over many
    /// powers of ten.
    private static final int ROUNDS_MAX = 8;

    /// Beyond it, the width of a range could overflow.
    private static final double NUMBER_MAX = 1e300;

    /// Needs no groups, so the statistics of files answer most of it.
    private static final String VALUES_AND_NULLS =
            """
            SELECT unnest([a, NULL]) AS low, unnest([z, NULL]) AS high, unnest([c, r - c]) AS n
            FROM (SELECT min(__key) AS a, max(__key) AS z, count(__key) AS c, count(*) AS r
                  FROM __keys)
            """;

    private static final String GROUPS =
            "SELECT min(__key) AS low, max(__key) AS high, count(*) AS n FROM __keys GROUP BY ";

    private static final List<String> OF_TEXTS =
            List.of("left(__key, 3)", "left(__key, 12)", "left(__key, 48)");

    /// A query of a few ranges of values that do not overlap: `low`, `high`, and their `n` rows.
    ///
    /// @param range of the values; null in the first round
    String buckets(int round, @Nullable KeyRange range) {
        if (isOfTags || round >= ROUNDS_MAX) {
            return GROUPS + NAME;
        }
        // Wider numbers might change their order as doubles.
        if (type.name().matches("FLOAT|DOUBLE|U?(TINYINT|SMALLINT|INTEGER|BIGINT)")) {
            return range == null ? VALUES_AND_NULLS : GROUPS + partOf(range);
        }
        var coarse = coarseKeys();
        return GROUPS + (round < coarse.size() ? coarse.get(round) : NAME);
    }

    private List<String> coarseKeys() {
        if (type.isTimestamp() && !type.hasZone()) {
            String time = type.hasNanos() ? "__cut_nanos(__key)" : NAME;
            return Stream.of("hour", "second")
                    .map(unit -> "date_trunc('%s', %s)".formatted(unit, time))
                    .toList();
        }
        if (type.isDecimal()) {
            return List.of("floor(__key)");
        }
        return type.equals(SqlType.TEXT) ? OF_TEXTS : List.of();
    }

    private String partOf(KeyRange range) {
        double least = PartialFunctions.parse(Objects.requireNonNull(range.least()));
        double most = PartialFunctions.parse(Objects.requireNonNull(range.most()));
        if (least > NUMBER_MAX || most < -NUMBER_MAX) {
            return NAME;
        }
        if (least < -NUMBER_MAX || most > NUMBER_MAX || Double.isNaN(most)) {
            return "__key::DOUBLE < -%1$s, __key::DOUBLE > %1$s".formatted(NUMBER_MAX);
        }
        double scale = BUCKETS / (most - least);
        return scale < (type.isInteger() ? 1 : NUMBER_MAX)
                ? "floor((__key::DOUBLE - '%s'::DOUBLE) * '%s'::DOUBLE)".formatted(least, scale)
                : NAME;
    }

    String direction() {
        return (isDescending ? "DESC" : "ASC") + (hasNullsFirst ? " NULLS FIRST" : " NULLS LAST");
    }

    /// As a part of ORDER BY.
    JsonNode order(Binder binder) {
        var sorted = binder.parse("(SELECT 1 ORDER BY 1 %s)".formatted(direction())).subquery();
        var order = (ObjectNode) LimitedSelects.orders(sorted).getFirst();
        return order.set("expression", Trees.copy(written).node());
    }

    KeysetKey reversed() {
        return new KeysetKey(written, type, isOfTags, !isDescending, !hasNullsFirst);
    }

    @Nullable String first(KeyRange range) {
        return isDescending ? range.most() : range.least();
    }

    Expr isIn(KeyRange range, Binder binder) {
        if (range.least() == null) {
            return condition("k IS NULL", null, binder);
        }
        return range.isOneValue()
                ? condition("k = v", range.least(), binder)
                : Expr.of(
                        SqlNodes.and(
                                List.of(
                                        condition("k >= v", range.least(), binder).node(),
                                        condition("k <= v", range.most(), binder).node())));
    }

    /// The condition that a row comes behind those with a value.
    ///
    /// @param orAt whether these meet it too
    Expr isBehind(@Nullable String value, boolean orAt, Binder binder) {
        String sql;
        if (value != null) {
            sql =
                    "k "
                            + (isDescending ? "<" : ">")
                            + (orAt ? "= v" : " v")
                            + (hasNullsFirst ? "" : " OR k IS NULL");
        } else if (hasNullsFirst) {
            sql = orAt ? "true" : "k IS NOT NULL";
        } else {
            sql = orAt ? "k IS NULL" : "false";
        }
        return condition(sql, value, binder);
    }

    /// @param sql over the key `k` and the value `v`
    private Expr condition(String sql, @Nullable String value, Binder binder) {
        var constant =
                Optional.ofNullable(value)
                        .map(text -> TextValues.read(TextValues.constant(text), type, binder));
        return Trees.replaceNames(
                        binder.parse(sql),
                        name ->
                                name.path().getFirst().equals("k")
                                        ? Optional.of(written)
                                        : constant)
                .orElseThrow();
    }
}
