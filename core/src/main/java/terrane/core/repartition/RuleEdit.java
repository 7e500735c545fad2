package terrane.core.repartition;

import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionChecker;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.HashRange;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.PartitionRule;
import terrane.core.partition.Shares;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A change of a table's rule: which regions go, and which shares take their place. The factories
/// check what a user asks for.
///
/// @param before the table's rule, with the same shares in the form that the edit needs
/// @param parents numbers of regions
/// @param columns the partition columns afterwards
public record RuleEdit(
        PartitionRule before,
        List<Integer> parents,
        List<String> columns,
        List<PartitionExpr> shares) {
    /// A repartition opens all children on one datanode, and each holds its parents' keys.
    private static final int CHILDREN_MAX = 64;

    /// The files of all parents share the versions that a child has for inherited ones.
    public static final int PARENTS_MAX = 16;

    public RuleEdit {
        parents = List.copyOf(parents);
        columns = List.copyOf(columns);
        shares = List.copyOf(shares);
    }

    /// The table's rule as ranges of a hash; empty if it has no rule yet.
    ///
    /// @throws TerraneException.Rejected if its rule has comparisons that are no such ranges
    public static Optional<PartitionRule> asHashed(Table table) {
        var rule = table.partitions();
        if (rule.hash().isPresent()) {
            return Optional.of(rule);
        }
        if (table.isPhysical()) {
            var converted = MetricTables.hashed(rule);
            if (converted.isPresent()) {
                return converted;
            }
        }
        if (!rule.regions().isEmpty()) {
            throw rejected(
                    "table '%s' has a rule of comparisons, so say where to cut: ALTER TABLE … SPLIT"
                            + " PARTITION (…) INTO (…, …)",
                    table.name().table());
        }
        return Optional.empty();
    }

    /// Whether [#split] can cut the table's regions.
    public static boolean isHashed(Table table) {
        var rule = table.partitions();
        return rule.regions().isEmpty()
                || rule.hash().isPresent()
                || (table.isPhysical() && MetricTables.hashed(rule).isPresent());
    }

    /// Cuts a region in two.
    ///
    /// @param hash for a table that has no rule yet
    /// @param cut the first point of the second child
    public static RuleEdit split(Table table, RegionId region, PartitionHash hash, long cut) {
        var rule =
                asHashed(table)
                        .orElseGet(() ->
                                new PartitionRule(
                                        List.of(),
                                        List.of(HashRange.of(hash)),
                                        table.partitions().version(),
                                        table.partitions().numbers()));
        var range = (HashRange) rule.share(place(table, region));
        if (!range.contains(cut) || cut == range.first()) {
            throw rejected(
                    "region %s cannot be cut there: %s", region, range.describe(table.schema()));
        }
        return new RuleEdit(
                rule,
                List.of(region.number()),
                List.of(),
                List.of(
                        new HashRange(range.hash(), range.first(), cut - 1),
                        new HashRange(range.hash(), cut, range.last())));
    }

    /// Joins regions. Those of a hash must be neighbours.
    public static RuleEdit merge(Table table, List<RegionId> regions) {
        var rule = table.partitions();
        int[] places =
                regions.stream()
                        .mapToInt(region -> place(table, region))
                        .distinct()
                        .sorted()
                        .toArray();
        if (places.length < 2 || places.length < regions.size()) {
            throw rejected("a merge needs at least two different regions: %s", regions);
        }
        if (table.isPhysical()) {
            rule = MetricTables.hashed(rule).orElse(rule);
        }
        var numbers = Arrays.stream(places).mapToObj(rule.numbers()::get).toList();
        var shares = Arrays.stream(places).mapToObj(rule::share).toList();
        if (!(shares.getFirst() instanceof HashRange first
                && shares.getLast() instanceof HashRange last)) {
            return new RuleEdit(
                    rule,
                    numbers,
                    rule.columns(),
                    List.of(shares.stream().reduce(PartitionExpr.Or::new).orElseThrow()));
        }
        if (places[places.length - 1] - places[0] >= places.length) {
            throw rejected(
                    "only neighbours can be merged, and the order of the regions is %s",
                    table.regions());
        }
        return new RuleEdit(
                rule,
                numbers,
                List.of(),
                List.of(new HashRange(first.hash(), first.first(), last.last())));
    }

    /// Replaces all regions by equal ranges of a hash. Several regions keep the hash that they
    /// have.
    ///
    /// @param given for a physical table, that of all tags stands for [MetricTables#HASH]
    public static RuleEdit byHash(Table table, PartitionHash given, int regionCount) {
        var name = table.name().table();
        if (table.isPhysical()
                && !given.equals(PartitionHash.OF_ALL_TAGS)
                && !given.equals(new PartitionHash(MetricTables.HASH.leadId(), false))) {
            throw rejected(
                    "the metric leads the hash of '%s'; write PARTITION BY HASH PARTITIONS %d",
                    name, regionCount);
        }
        var hash = table.isPhysical() ? MetricTables.HASH : given;
        var rule = table.partitions();
        if (table.isPhysical()) {
            rule = MetricTables.hashed(rule).orElse(rule);
        }
        var shares = PartitionRule.hashed(hash, regionCount).regions();
        if (shares.equals(rule.regions())) {
            throw rejected("table '%s' has these partitions already", name);
        }
        boolean hasHash = rule.hash().equals(Optional.of(hash));
        if (rule.regionCount() > 1 && (!hasHash || hash.isOfBatches())) {
            throw rejected(
                    hasHash
                            ? "table '%s' has several partitions by batch; use ADMIN"
                                    + " split_region(region_id)"
                            : "table '%s' has several regions by another rule; merge them into one"
                                    + " first",
                    name);
        }
        // Pieces of one batch that an earlier rule has cut must not meet in one region.
        if (hash.isOfBatches() && !hasHash && !rule.regions().isEmpty()) {
            throw rejected("table '%s' is partitioned by its series, and stays so", name);
        }
        return new RuleEdit(rule, rule.numbers(), List.of(), shares);
    }

    /// Replaces a region by one with the same share.
    public static RuleEdit renew(Table table, RegionId region) {
        var rule = table.partitions();
        return new RuleEdit(
                rule,
                List.of(region.number()),
                rule.columns(),
                List.of(rule.share(place(table, region))));
    }

    /// Replaces the partitions that have some conditions.
    ///
    /// @param from empty for the one region of a table without a rule
    /// @param into empty to merge them
    public static RuleEdit ofConditions(
            Table table, List<PartitionExpr> from, List<PartitionExpr> into) {
        var rule = table.partitions();
        if (table.isPhysical() || (rule.hash().isPresent() && rule.regionCount() > 1)) {
            throw rejected(
                    "table '%s' is partitioned by hash; use ADMIN split_region(region_id) or ADMIN"
                            + " merge_regions(region_id, region_id)",
                    table.name().table());
        }
        if (from.isEmpty() && rule.regionCount() > 1) {
            throw rejected(
                    "table '%s' has partitions already; use ALTER TABLE … REPARTITION (…) INTO (…)",
                    table.name().table());
        }
        for (var column : Shares.columns(Stream.concat(from.stream(), into.stream()).toList())) {
            if (table.schema().column(column).isEmpty()) {
                throw rejected("partition column '%s' not found", column);
            }
        }
        var regions =
                from.isEmpty()
                        ? table.regions()
                        : IntStream.range(0, from.size())
                                .mapToObj(i -> find(table, from.get(i), i + 1))
                                .toList();
        if (into.isEmpty()) {
            return merge(table, regions);
        }
        if (Set.copyOf(regions).size() < regions.size()) {
            throw rejected("a partition is named twice");
        }
        var columns =
                Stream.concat(rule.columns().stream(), Shares.columns(into).stream())
                        .distinct()
                        .toList();
        return new RuleEdit(rule, regions.stream().map(RegionId::number).toList(), columns, into);
    }

    private static RegionId find(Table table, PartitionExpr condition, int position) {
        var rule = table.partitions();
        return IntStream.range(0, rule.regionCount())
                .filter(place -> Shares.areSame(rule.share(place), condition, table.schema()))
                .mapToObj(table::regionAt)
                .findFirst()
                .orElseThrow(() ->
                        rejected(
                                "condition %d is that of no partition of table '%s'; SHOW CREATE"
                                        + " TABLE lists them",
                                position, table.name().table()));
    }

    /// @throws TerraneException.Rejected if the table does not have the region
    public static int place(Table table, RegionId region) {
        var place = table.partitions().place(region.number());
        if (!region.table().equals(table.id()) || place.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.REGION_NOT_FOUND,
                    "table '%s' has no region %s; it has %s",
                    table.name().table(),
                    region,
                    table.regions());
        }
        return place.getAsInt();
    }

    /// @param firstNumber the first that no region of the table has had
    /// @param isAutomatic whether the balancer asks for the edit
    /// @throws TerraneException.Rejected if the new rule would not be sound
    public Ancestry toAncestry(
            ProcedureId repartition, Table table, int firstNumber, boolean isAutomatic) {
        if (parents.size() > PARENTS_MAX || shares.size() > CHILDREN_MAX) {
            throw rejected(
                    "one repartition replaces at most %d regions by at most %d; do it in steps",
                    PARENTS_MAX, CHILDREN_MAX);
        }
        var rule = before.replace(parents, columns, shares, firstNumber, isAutomatic);
        PartitionChecker.validate(rule, table.schema());
        var id = table.id();
        return new Ancestry(
                repartition,
                parents.stream()
                        .map(number ->
                                new Ancestry.Parent(
                                        id.region(number),
                                        before.share(before.place(number).orElseThrow())))
                        .toList(),
                IntStream.range(0, shares.size())
                        .mapToObj(i -> id.region(firstNumber + i))
                        .toList(),
                rule);
    }

    private static TerraneException.Rejected rejected(String format, Object... arguments) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, format, arguments);
    }
}
