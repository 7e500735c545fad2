package terrane.core.partition;

import terrane.core.partition.PartitionExpr.HashRange;
import terrane.core.table.TableSchema;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Compares sets of series that expressions stand for.
public final class Shares {
    private Shares() {}

    /// Whether each series of `share` is in one of `others`. Those of another hash or kind count
    /// only if together they have all series.
    public static boolean cover(
            List<PartitionExpr> others, PartitionExpr share, TableSchema schema) {
        var comparisons = new ArrayList<PartitionExpr>();
        for (var other : others) {
            if (!(other instanceof HashRange range)) {
                comparisons.add(other);
            } else if (range.first() == 0 && rangesCover(others, HashRange.of(range.hash()))) {
                return true;
            }
        }
        if (share instanceof HashRange range && rangesCover(others, range)) {
            return true;
        }
        if (comparisons.isEmpty()) {
            return false;
        }
        comparisons.addFirst(share instanceof HashRange ? HashRange.ALL : share);
        var grid = new PartitionGrid(new PartitionRule(columns(comparisons), comparisons), schema);
        return !grid.tooLarge() && grid.isFirstCovered();
    }

    private static boolean rangesCover(List<PartitionExpr> others, HashRange share) {
        var ranges =
                others.stream()
                        .filter(HashRange.class::isInstance)
                        .map(HashRange.class::cast)
                        .filter(range -> range.hash().equals(share.hash()))
                        .sorted((one, other) -> Long.compareUnsigned(one.first(), other.first()))
                        .toList();
        long next = share.first();
        for (var range : ranges) {
            if (range.contains(next)) {
                if (range.contains(share.last())) {
                    return true;
                }
                next = range.last() + 1;
            }
        }
        return false;
    }

    /// Whether a share says which batches a region takes, and nothing about the rows that it has.
    public static boolean isOfBatches(PartitionExpr share) {
        return share instanceof HashRange range && range.hash().isOfBatches();
    }

    /// False only if no series is in both.
    public static boolean mayOverlap(PartitionExpr one, PartitionExpr other) {
        return !(one instanceof HashRange first
                        && other instanceof HashRange second
                        && first.hash().equals(second.hash()))
                || first.overlaps(second.first(), second.last());
    }

    /// Whether two expressions hold for the same series, however they are written.
    public static boolean areSame(PartitionExpr one, PartitionExpr other, TableSchema schema) {
        return one.equals(other)
                || (cover(List.of(one), other, schema) && cover(List.of(other), one, schema));
    }

    /// The columns that the expressions compare, each once.
    public static List<String> columns(List<PartitionExpr> shares) {
        return shares.stream().flatMap(Shares::columns).distinct().toList();
    }

    private static Stream<String> columns(PartitionExpr share) {
        return switch (share) {
            case PartitionExpr.And(var lhs, var rhs) -> Stream.concat(columns(lhs), columns(rhs));
            case PartitionExpr.Or(var lhs, var rhs) -> Stream.concat(columns(lhs), columns(rhs));
            case PartitionExpr.Comparison comparison -> Stream.of(comparison.column());
            case HashRange _ -> Stream.empty();
        };
    }
}
