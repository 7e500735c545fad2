package terrane.core.partition;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr.And;
import terrane.core.partition.PartitionExpr.Comparison;
import terrane.core.partition.PartitionExpr.Or;
import terrane.core.table.Column;
import terrane.core.table.IntegerRange;
import terrane.core.table.Literal.Real;
import terrane.core.table.Literal.Whole;
import terrane.core.table.LiteralComparator;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.util.LinkedHashSet;
import java.util.stream.Collectors;

/// Checks that the columns and constants of a partition rule fit the table, and that every row
/// belongs to exactly one region.
public final class PartitionChecker {
    /// Enough to split finely, few enough to open in one go.
    public static final int REGIONS_MAX = 1_024;

    private static final int FAULTS_SHOWN_MAX = 3;

    private PartitionChecker() {}

    /// @throws TerraneException.Rejected if the rule is not sound; the message says which values
    ///   are left out or covered twice, as SQL conditions
    public static void validate(PartitionRule rule, TableSchema schema) {
        if (rule.columns().isEmpty() && rule.regions().isEmpty()) {
            return;
        }
        if (rule.regions().size() > REGIONS_MAX) {
            throw rejected("%d partitions, at most %d", rule.regions().size(), REGIONS_MAX);
        }
        if (rule.hash().isPresent()) {
            checkRanges(rule, rule.hash().get(), schema);
            return;
        }
        checkColumns(rule, schema);
        rule.regions().forEach(expr -> checkExpr(expr, rule, schema));
        if (!rule.regions().isEmpty()) {
            checkCover(rule, new PartitionGrid(rule, schema));
        }
    }

    private static void checkRanges(PartitionRule rule, PartitionHash hash, TableSchema schema) {
        if (hash.isOfBatches() && schema.mergeMode() != MergeMode.APPEND) {
            throw rejected(
                    "partitions by batch need append_mode = 'true', because two versions of a row"
                            + " may lie in two regions; or write PARTITION BY HASH");
        }
        if (!hash.isOfBatches() && schema.tags().isEmpty()) {
            throw rejected(
                    "partitions by hash need a primary key, because they divide the series; a table"
                            + " in append mode can have PARTITION BY BATCH");
        }
        if (hash.leadId() != PartitionHash.NO_LEAD
                && schema.tags().stream().noneMatch(tag -> tag.id() == hash.leadId())) {
            throw rejected("the column of partitions by hash is not in the primary key");
        }
        long next = 0;
        for (int place = 0; place < rule.regionCount(); place++) {
            if (!(rule.share(place) instanceof PartitionExpr.HashRange range)
                    || !range.hash().equals(hash)
                    || range.first() != next
                    || Long.compareUnsigned(range.first(), range.last()) > 0
                    || (range.last() == -1) != (place == rule.regionCount() - 1)) {
                throw rejected("ranges of a hash must cover everything and overlap nowhere");
            }
            next = range.last() + 1;
        }
    }

    private static void checkColumns(PartitionRule rule, TableSchema schema) {
        if (rule.columns().isEmpty()) {
            throw rejected("partitions need columns: PARTITION ON COLUMNS (host) (host < 'm', …)");
        }
        var seen = new LinkedHashSet<String>();
        for (String name : rule.columns()) {
            var column =
                    schema.column(name)
                            .orElseThrow(() -> rejected("partition column '%s' not found", name));
            if (column.semantic() != Column.Semantic.TAG) {
                throw rejected("partition column '%s' is not in the primary key", name);
            }
            switch (column.type().kind()) {
                case BINARY, DECIMAL, JSON ->
                        throw rejected(
                                "partition column '%s' is of type %s; choose a string, a number or"
                                        + " a time",
                                name, column.type().label());
                default -> {}
            }
            if (!seen.add(name)) {
                throw rejected("partition column '%s' is named twice", name);
            }
        }
    }

    private static void checkExpr(PartitionExpr expr, PartitionRule rule, TableSchema schema) {
        switch (expr) {
            case And and -> {
                checkExpr(and.lhs(), rule, schema);
                checkExpr(and.rhs(), rule, schema);
            }
            case Or or -> {
                checkExpr(or.lhs(), rule, schema);
                checkExpr(or.rhs(), rule, schema);
            }
            case Comparison c -> checkComparison(c, rule, schema);
            case PartitionExpr.HashRange _ ->
                    throw rejected("a rule cannot have both comparisons and ranges of a hash");
        }
    }

    private static void checkComparison(Comparison c, PartitionRule rule, TableSchema schema) {
        if (!rule.columns().contains(c.column())) {
            throw rejected(
                    "a partition compares '%s', which is not among the partition columns %s",
                    c.column(), rule.columns());
        }
        var type = schema.column(c.column()).orElseThrow().type();
        boolean fits =
                LiteralComparator.of(type).compares(c.value())
                        && (!(c.value() instanceof Whole whole)
                                || IntegerRange.of(type).contains(whole.value()))
                        && !(c.value() instanceof Real real && Double.isNaN(real.value()));
        if (!fits) {
            throw TerraneException.rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "a partition compares '%s' of type %s with %s",
                    c.column(),
                    type.label(),
                    c.value());
        }
    }

    private static void checkCover(PartitionRule rule, PartitionGrid grid) {
        if (grid.tooLarge()) {
            throw rejected(
                    "the partitions cut their columns into too many pieces: pieces=%d"
                            + " partitions=%d",
                    grid.cellCount(), rule.regions().size());
        }
        var faults = grid.faults(FAULTS_SHOWN_MAX + 1);
        if (!faults.isEmpty()) {
            throw rejected(
                    "partitions must cover everything and overlap nowhere: %s%s",
                    faults.stream()
                            .limit(FAULTS_SHOWN_MAX)
                            .map(PartitionChecker::words)
                            .collect(Collectors.joining("; ")),
                    faults.size() > FAULTS_SHOWN_MAX ? "; and more" : "");
        }
    }

    private static String words(PartitionGrid.Fault fault) {
        if (fault.regions().isEmpty()) {
            return "no partition holds " + fault.where();
        }
        String numbers =
                fault.regions().stream()
                        .map(region -> Integer.toString(region + 1))
                        .collect(Collectors.joining(" and "));
        return "partitions " + numbers + " both hold " + fault.where();
    }

    private static TerraneException.Rejected rejected(String format, Object... args) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, args);
    }
}
