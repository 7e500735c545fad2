package terrane.query.sql.cut.join;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Keeps a scan from rows that can have no partner in another relation, which is computed first.
/// The condition that asks for the partner stays in the statement. All nodes are those of the tree,
/// so they follow its cuts.
///
/// @param mention of the table that is scanned
/// @param value of the partner, with which a column is compared
/// @param key of the partner, which equals the tag of [Meaning.Numbers]
/// @param conditions that the partner must meet too
/// @param visible for the partner
public record JoinFilter(
        RelationNode mention,
        Meaning meaning,
        RelationNode partner,
        Expr value,
        Optional<Expr> key,
        List<Expr> conditions,
        CommonTables visible) {

    /// Gives the bounds of numbers for each value of a tag, if the same partner has a filter on
    /// one.
    ///
    /// @param all of one scan and one partner
    static List<JoinFilter> combine(List<JoinFilter> all, TableSchema schema) {
        for (var ofTag : all) {
            if (ofTag.meaning instanceof Meaning.Values values
                    && isTextTag(schema.column(values.columnId()).orElseThrow())) {
                return all.stream()
                        .map(each -> each.forEach(values.columnId(), ofTag.value))
                        .toList();
            }
        }
        return all;
    }

    private static boolean isTextTag(Column column) {
        return column.semantic() == Column.Semantic.TAG && column.type() == ColumnType.STRING;
    }

    private JoinFilter forEach(int tagId, Expr tag) {
        if (!(meaning instanceof Meaning.Numbers(var field, var hasLower, var hasUpper, _))) {
            return this;
        }
        var keyed = new Meaning.Numbers(field, hasLower, hasUpper, OptionalInt.of(tagId));
        return new JoinFilter(
                mention, keyed, partner, value, Optional.of(tag), conditions, visible);
    }

    /// What the scan needs to know of the partner, in the form that [#meaning] asks for.
    public QueryNode query() {
        var from = RelationNode.of(partner.node().deepCopy());
        if (meaning instanceof Meaning.Times) {
            var items =
                    List.of(
                            Expr.call("count", Trees.copy(value)),
                            Expr.call("epoch_us", Expr.call("min", Trees.copy(value))),
                            Expr.call("epoch_us", Expr.call("max", Trees.copy(value))));
            return Trees.select(items, from, conditions);
        }
        if (meaning instanceof Meaning.Numbers) {
            var items =
                    Stream.of("min", "max")
                            .map(name ->
                                    Expr.call(name, Trees.copy(value))
                                            .cast("DOUBLE")
                                            .cast("VARCHAR"));
            var all = Stream.concat(items, key.map(Trees::copy).stream()).toList();
            var grouped = Trees.select(all, from, conditions);
            grouped.node().put("aggregate_handling", "FORCE_AGGREGATES"); // GROUP BY ALL
            return grouped;
        }
        return Trees.distinct(Trees.select(List.of(Trees.copy(value)), from, conditions));
    }
}
