package terrane.core.scan;

import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.HashRange;
import terrane.core.partition.PartitionHash;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.TableSchema;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Keeps a scan to the share of a region.
public final class ShareNarrowing {
    private ShareNarrowing() {}

    /// If the scan lists values of the lead tag, as for metrics, it loses those of other regions.
    /// An index then finds no series of these, and the others mostly need no test.
    public static ScanRequest apply(ScanRequest rows, Predicate condition, TableSchema schema) {
        if (!(condition instanceof Predicate.InShare(int _, HashRange range))
                || schema.column(range.hash().leadId())
                        .filter(lead -> lead.type() == ColumnType.STRING)
                        .isEmpty()) {
            return rows.and(condition);
        }
        var predicates = new ArrayList<Predicate>();
        boolean isImplied = false;
        for (var each : rows.predicates()) {
            var listed =
                    each.columnId() == range.hash().leadId() ? texts(each) : List.<Literal>of();
            var own = listed.stream().filter(value -> hasSome(range, value)).toList();
            isImplied |= !own.isEmpty() && own.stream().allMatch(value -> hasAll(range, value));
            predicates.add(
                    own.isEmpty() || own.size() == listed.size()
                            ? each
                            : new Predicate.In(each.columnId(), own));
        }
        var narrowed = new ScanRequest(rows.columnIds(), rows.times(), predicates, rows.limit());
        return isImplied ? narrowed : narrowed.and(condition);
    }

    /// Empty unless the predicate holds for just some texts.
    private static List<Literal> texts(Predicate predicate) {
        List<Literal> values =
                switch (predicate) {
                    case Predicate.In in -> in.values();
                    case Predicate.Compare(int _, var operator, var value) ->
                            operator == PartitionExpr.Operator.EQ ? List.of(value) : List.of();
                    case Predicate.IsNull _, Predicate.HasTerm _, Predicate.InShare _ -> List.of();
                };
        return values.stream().allMatch(Literal.Text.class::isInstance) ? values : List.of();
    }

    private static boolean hasSome(HashRange range, Literal lead) {
        long lowest = lowest(range, lead);
        return range.overlaps(lowest, lowest | PartitionHash.SERIES_BITS);
    }

    private static boolean hasAll(HashRange range, Literal lead) {
        long lowest = lowest(range, lead);
        return range.contains(lowest) && range.contains(lowest | PartitionHash.SERIES_BITS);
    }

    private static long lowest(HashRange range, Literal lead) {
        return range.hash().ofLead(((Literal.Text) lead).value().getBytes(StandardCharsets.UTF_8));
    }
}
