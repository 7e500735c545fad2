package terrane.query.execute.pass;

import static terrane.query.sql.pass.PercentileCall.VALUE;

import terrane.core.scan.Percentile;
import terrane.duckdb.DuckSession;
import terrane.query.execute.QueryDescriber;
import terrane.query.sql.pass.PassPlan;
import terrane.query.sql.pass.PercentileCall;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Computes the percentiles of one group that is too large for memory. DuckDB sorts its values on
/// the disk, and applies the same aggregate to the one or two at each wanted rank. So types and
/// last digits are those of the aggregate over all.
final class SortedPercentiles {
    private static final String SORTED = "__terrane_sorted";
    private static final String FOUND = "__terrane_percentile_";

    /// The types of results for which `mad` is the median of `abs(value - median)`.
    private static final String MAD_TYPES = "DOUBLE|FLOAT|DECIMAL.*";

    private final DuckSession session;
    private final List<Call> calls = new ArrayList<>();
    private final String groups;

    /// The query whose rows [#SORTED] has, and how many they are.
    private String sorted = "";

    private long count;

    /// @param place among the columns of the groups
    /// @param values a query of them
    /// @param fractions a query of one row
    private record Call(
            int place, PercentileCall call, String values, String fractions, String fractionType) {}

    /// @param table has the columns of the plan's groups
    SortedPercentiles(DuckSession session, PassPlan plan, String table, QueryDescriber describer) {
        this.session = session;
        var query = plan.groups().copy();
        var columns = describer.columns(QueryNode.allOf(RelationNode.temporary(table)));
        var found = new ArrayList<String>();
        for (int place = 0; place < columns.size(); place++) {
            var item = query.items().get(place);
            var call = describe(place, item, columns.get(place).type(), describer);
            if (call.isPresent()) {
                calls.add(call.get());
                item.become(Expr.ofInteger(0));
                found.add("(FROM %s) AS %s".formatted(FOUND + place, columns.get(place).name()));
            }
        }
        calls.sort(Comparator.comparing(Call::values)); // equal ones share a sort
        // Without HAVING, keys and other aggregates it would give each row.
        this.groups =
                "SELECT * REPLACE (%s) FROM (%s HAVING count(*) > 0)"
                        .formatted(String.join(", ", found), describer.print(query));
    }

    private static Optional<Call> describe(
            int place, Expr item, String type, QueryDescriber describer) {
        var call = PercentileCall.of(item).orElse(null);
        if (call == null || (call.kind() == PercentileCall.Kind.MAD && !type.matches(MAD_TYPES))) {
            return Optional.empty();
        }
        String all = describer.print(call.values());
        String values =
                switch (call.kind()) {
                    case MAD ->
                            "SELECT %1$s::%3$s AS %1$s FROM (%2$s) WHERE %1$s IS NOT NULL"
                                    .formatted(VALUE, all, type);
                    case WEIGHTED ->
                            ("SELECT %1$s[1] AS %1$s, %1$s[2] AS weight FROM (%2$s)"
                                            + " WHERE %1$s[1] IS NOT NULL AND %1$s[2] > 0")
                                    .formatted(VALUE, all);
                    case MEDIAN, CONTINUOUS, DISCRETE ->
                            "FROM (%s) WHERE %s IS NOT NULL".formatted(all, VALUE);
                };
        var fractions = QueryNode.select(List.of(call.fraction()), RelationNode.none());
        return describer.columns(fractions).stream()
                .findFirst()
                .map(column ->
                        new Call(place, call, values, describer.print(fractions), column.type()));
    }

    boolean isEmpty() {
        return calls.isEmpty();
    }

    /// Finds them for the rows in [PassPlan#PASS], which are one group.
    ///
    /// @return a query that does what [PassPlan#groups] does for these rows
    String find() throws SQLException {
        sorted = "";
        for (var each : calls) {
            sort(each.values());
            String result =
                    switch (each.call().kind()) {
                        case MEDIAN -> median();
                        case MAD -> medianDeviation();
                        case CONTINUOUS, DISCRETE -> quantiles(each);
                        case WEIGHTED -> weighted(each.fractions());
                    };
            session.execute(
                    "CREATE OR REPLACE TEMP TABLE %s AS SELECT %s AS %s"
                            .formatted(FOUND + each.place(), result, VALUE));
        }
        session.execute("DROP TABLE " + SORTED);
        return groups;
    }

    private void sort(String values) throws SQLException {
        if (values.equals(sorted)) {
            return;
        }
        session.execute(
                "CREATE OR REPLACE TEMP TABLE %s AS %s ORDER BY ALL".formatted(SORTED, values));
        sorted = values;
        count = session.count(SORTED);
    }

    /// @param first a rank, from 0; `last` too
    private static String atRanks(String aggregate, long first, long last) {
        return "(SELECT %s FROM %s WHERE rowid BETWEEN %d AND %d)"
                .formatted(aggregate, SORTED, first, last);
    }

    private String median() {
        return atRanks("median(%s)".formatted(VALUE), (count - 1) / 2, count / 2);
    }

    private String medianDeviation() throws SQLException {
        sort("SELECT abs(%s - %s) AS %1$s FROM %3$s".formatted(VALUE, median(), SORTED));
        return median();
    }

    /// Of the pair whose weight covers the rank and its neighbours. All that come before them count
    /// as one, as do all behind.
    private String weighted(String fraction) {
        return """
        (WITH hit AS (
          SELECT coalesce(min(place), %4$d) AS place FROM (
            SELECT rowid AS place, sum(weight) OVER (ROWS UNBOUNDED PRECEDING) AS covered
            FROM %2$s)
          WHERE covered > (%3$s) * (SELECT sum(weight) FROM %2$s))
        SELECT %5$s(list(pair), any_value(fraction)) FROM (%3$s) AS given(fraction), (
          SELECT [if(side < 0, min(%1$s), max(%1$s)), sum(weight)] AS pair
          FROM (SELECT *, clamp(rowid - (FROM hit), -2, 2) AS side FROM %2$s)
          GROUP BY side))
        """
                .formatted(VALUE, SORTED, fraction, count - 1, PercentileCall.WEIGHTED);
    }

    private String quantiles(Call call) throws SQLException {
        if (count == 0) {
            return "NULL";
        }
        boolean isList = call.fractionType().endsWith("]");
        var fractions = fractions(call, isList);
        boolean isDescending =
                call.call().isDescending() || fractions.stream().anyMatch(each -> each.value() < 0);
        String all =
                fractions.stream()
                        .map(each -> quantile(call, each, isDescending))
                        .collect(Collectors.joining(", "));
        return isList ? "[" + all + "]" : all;
    }

    private record Fraction(double value, String text) {}

    private List<Fraction> fractions(Call call, boolean isList) throws SQLException {
        String sql =
                "SELECT f::DOUBLE, f::VARCHAR FROM (SELECT %s AS f FROM (%s) AS given(g))"
                        .formatted(isList ? "unnest(g)" : "g", call.fractions());
        var fractions = new ArrayList<Fraction>();
        try (var statement = session.statement();
                var rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                fractions.add(new Fraction(rows.getDouble(1), rows.getString(2)));
            }
        }
        return fractions;
    }

    private String quantile(Call call, Fraction fraction, boolean isDescending) {
        boolean isDiscrete = call.call().kind() == PercentileCall.Kind.DISCRETE;
        double rank =
                new Percentile(
                                isDiscrete
                                        ? Percentile.Method.DISCRETE
                                        : Percentile.Method.CONTINUOUS,
                                Math.abs(fraction.value()),
                                call.fractionType().startsWith("DECIMAL")
                                        ? fraction.text().replace("-", "")
                                        : "")
                        .rank(count);
        long below = (long) Math.floor(rank);
        long above = (long) Math.ceil(rank);
        String aggregate =
                "quantile_%s(%s, '%s%s'::DOUBLE)"
                        .formatted(
                                isDiscrete ? "disc" : "cont",
                                VALUE,
                                isDescending ? "-" : "",
                                rank - (double) below);
        return isDescending
                ? atRanks(aggregate, count - 1 - above, count - 1 - below)
                : atRanks(aggregate, below, above);
    }
}
