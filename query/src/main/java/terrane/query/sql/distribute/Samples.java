package terrane.query.sql.distribute;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.node.ObjectNode;

import java.util.stream.Stream;

/// Lets each datanode draw its part of a SAMPLE clause.
final class Samples {
    private Samples() {}

    /// A percentage stays, because it is drawn for each row or block. A number of rows becomes
    /// `ORDER BY random() LIMIT`.
    ///
    /// @param select reads one table; it is changed
    /// @param keepsRows whether it has neither groups nor windows
    /// @throws terrane.query.plan.OtherQueryException if one DuckDB must draw from all rows
    static void distribute(ObjectNode select, boolean keepsRows) {
        var owners =
                Stream.of(select, (ObjectNode) select.path("from_table"))
                        .filter(each -> each.has("sample"))
                        .toList();
        for (var owner : owners) {
            var sample = owner.path("sample");
            unless(sample.path("seed").asLong(0) < 0, "its SAMPLE clause has a seed");
            boolean isReservoir = sample.path("method").asString("").equals("Reservoir");
            if (sample.path("is_percentage").asBoolean(false)) {
                unless(!isReservoir, "its SAMPLE clause needs the number of all rows");
                continue;
            }
            unless(
                    isReservoir
                            && keepsRows
                            && owners.size() == 1
                            && !select.has("where_clause")
                            && select.path("modifiers").isEmpty(),
                    "it does more than select the rows of its SAMPLE clause");
            owner.remove("sample");
            SqlNodes.takeAtRandom(select, sample.path("sample_size").path("value").asLong(0));
        }
    }
}
