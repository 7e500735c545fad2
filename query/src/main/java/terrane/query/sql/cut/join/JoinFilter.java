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
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Keeps a scan from rows that can have no partner in another relation, which is computed first.
/// The condition that asks for the partner stays in the statement. All nodes are those of the tree,
/// so they follow its cuts.
///
/// @param mention of the table that is scanned
/// @param conditions that the partner must meet too
/// @param visible for the partner
/// @param isOfSmaller whether the partner seems to have fewer rows than the table
/// @param nearestOf see [NearestRows#groups]
public record JoinFilter(
        RelationNode mention,
        Part part,
        RelationNode partner,
        List<Expr> conditions,
        CommonTables visible,
        boolean isOfSmaller,
        Supplier<Optional<Meaning.Nearest.Groups>> nearestOf) {

    /// @param values of the partner. For numbers, the one that equals their tag may follow
    /// @param conditions for the partner, beside those of all its filters
    public record Part(Meaning meaning, List<Expr> values, List<Expr> conditions) {
        /// Gives the bounds of numbers for each value of a tag, if the same partner has a filter on
        /// one.
        ///
        /// @param all of one scan and one partner
        static List<Part> combine(List<Part> all, TableSchema schema) {
            for (var ofTag : all) {
                if (ofTag.meaning instanceof Meaning.Values tag
                        && isTextTag(schema.column(tag.columnId()).orElseThrow())) {
                    return all.stream()
                            .map(each -> each.forEach(tag.columnId(), ofTag.values.getFirst()))
                            .toList();
                }
            }
            return all;
        }

        private static boolean isTextTag(Column column) {
            return column.semantic() == Column.Semantic.TAG && column.type() == ColumnType.STRING;
        }

        private Part forEach(int tagId, Expr tag) {
            if (!(meaning instanceof Meaning.Numbers(var field, var hasLower, var hasUpper, _))) {
                return this;
            }
            var keyed = new Meaning.Numbers(field, hasLower, hasUpper, OptionalInt.of(tagId));
            return new Part(keyed, List.of(values.getFirst(), tag), conditions);
        }
    }

    public Meaning meaning() {
        return part.meaning();
    }

    /// Call this when the conditions that its scan computes are gone, and the table is still
    /// mentioned.
    public JoinFilter afterCut() {
        if (!(meaning()
                instanceof Meaning.Nearest(var keys, var value, var isEarlier, int count, _))) {
            return this;
        }
        var known = new Meaning.Nearest(keys, value, isEarlier, count, nearestOf.get());
        var whole = new Part(known, part.values(), part.conditions());
        return new JoinFilter(mention, whole, partner, conditions, visible, isOfSmaller, nearestOf);
    }

    /// What the scan needs to know of the partner, in the form that [#meaning] asks for.
    public QueryNode query() {
        var from = RelationNode.of(partner.node().deepCopy());
        var all = Stream.concat(conditions.stream(), part.conditions().stream()).toList();
        var values = part.values().stream().map(Trees::copy).toList();
        if (meaning() instanceof Meaning.Numbers) {
            var bounds =
                    Stream.of("min", "max")
                            .map(name ->
                                    Expr.call(name, Trees.copy(values.getFirst()))
                                            .cast("DOUBLE")
                                            .cast("VARCHAR"));
            var items = Stream.concat(bounds, values.stream().skip(1)).toList();
            var grouped = Trees.select(items, from, all);
            grouped.node().put("aggregate_handling", "FORCE_AGGREGATES"); // GROUP BY ALL
            return grouped;
        }
        var rows = Trees.select(values, from, all);
        return meaning().isOfTimes() ? rows : Trees.distinct(rows);
    }
}
