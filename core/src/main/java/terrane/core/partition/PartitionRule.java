package terrane.core.partition;

import terrane.core.Invariant;
import terrane.core.partition.PartitionExpr.HashRange;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/// Assigns each row to a region: the one whose expression is true for the row. The series that a
/// region holds are its *share*. Its *place* is its index in the lists of the rule.
///
/// @param columns the partition columns, all of the primary key; empty for a table of one region,
///   and for partitions by hash
/// @param regions one expression for each region; may be empty for a table of one region. They
///   cover everything and overlap nowhere. Ranges of a hash ascend
/// @param version how often regions have been replaced
/// @param numbers of the regions. A number stands for one share for ever
/// @param loose the numbers of the regions that the balancer has cut from the region before them.
///   It may merge these again, and no others
public record PartitionRule(
        List<String> columns,
        List<PartitionExpr> regions,
        int version,
        List<Integer> numbers,
        List<Integer> loose) {
    /// One region that holds everything.
    public static final PartitionRule SINGLE = new PartitionRule(List.of(), List.of());

    public PartitionRule {
        columns = List.copyOf(columns);
        regions = List.copyOf(regions);
        numbers = List.copyOf(numbers);
        loose = List.copyOf(loose);
        Invariant.check(numbers.size() == Math.max(1, regions.size()), "numbers=%s", numbers);
    }

    /// A rule without a cut of the balancer.
    public PartitionRule(
            List<String> columns, List<PartitionExpr> regions, int version, List<Integer> numbers) {
        this(columns, regions, version, numbers, List.of());
    }

    /// The rule of a new table.
    public PartitionRule(List<String> columns, List<PartitionExpr> regions) {
        this(columns, regions, 0, IntStream.range(0, Math.max(1, regions.size())).boxed().toList());
    }

    /// Equal ranges of a hash.
    public static PartitionRule hashed(PartitionHash hash, int regionCount) {
        var ranges = new ArrayList<PartitionExpr>();
        for (long place = 0; place < regionCount; place++) {
            long first = ((place << Integer.SIZE) / regionCount) << Integer.SIZE;
            long next = (((place + 1) << Integer.SIZE) / regionCount) << Integer.SIZE;
            ranges.add(new HashRange(hash, first, next - 1));
        }
        return new PartitionRule(List.of(), ranges);
    }

    public int regionCount() {
        return numbers.size();
    }

    /// Empty for a rule of comparisons, and for none.
    public Optional<PartitionHash> hash() {
        return !regions.isEmpty() && regions.getFirst() instanceof HashRange range
                ? Optional.of(range.hash())
                : Optional.empty();
    }

    /// Whether each batch goes whole to the region of its key's point. A series may then have rows
    /// in all regions, and a region may have rows of batches that went to its ancestors.
    public boolean isByBatch() {
        return !regions.isEmpty() && Shares.isOfBatches(regions.getFirst());
    }

    /// The place of the range that has a point.
    public int placeOf(long point) {
        int place = 0;
        while (!((HashRange) regions.get(place)).contains(point)) {
            place++;
        }
        return place;
    }

    /// Whether only format level 7 can store this rule.
    public boolean needsRepartitionLevel() {
        return version > 0 || hash().isPresent();
    }

    /// Empty if the rule has no region of this number.
    public OptionalInt place(int number) {
        int place = version == 0 && number < regionCount() ? number : numbers.indexOf(number);
        return place < 0 ? OptionalInt.empty() : OptionalInt.of(place);
    }

    public PartitionExpr share(int place) {
        return regions.isEmpty() ? HashRange.ALL : regions.get(place);
    }

    /// The same shares for a new table.
    ///
    /// @param columnIds gives the id there of a column of this table
    public PartitionRule forNewTable(IntUnaryOperator columnIds) {
        return new PartitionRule(
                columns,
                regions.stream()
                        .map(share ->
                                share instanceof HashRange(var hash, long first, long last)
                                                && hash.leadId() != PartitionHash.NO_LEAD
                                        ? new HashRange(
                                                new PartitionHash(
                                                        columnIds.applyAsInt(hash.leadId()),
                                                        hash.isLeadHex()),
                                                first,
                                                last)
                                        : share)
                        .toList());
    }

    /// The next version, in which new regions stand where the first of the replaced ones stood.
    ///
    /// @param replaced numbers of regions
    /// @param firstNumber that of the first new region; no region has had it or a higher one
    /// @param areCutsLoose whether the balancer makes the cuts between the new regions
    public PartitionRule replace(
            List<Integer> replaced,
            List<String> newColumns,
            List<PartitionExpr> shares,
            int firstNumber,
            boolean areCutsLoose) {
        var nextLoose = new ArrayList<>(loose);
        nextLoose.removeAll(replaced);
        var nextShares = new ArrayList<PartitionExpr>();
        var nextNumbers = new ArrayList<Integer>();
        boolean isAdded = false;
        for (int place = 0; place < regionCount(); place++) {
            if (!replaced.contains(numbers.get(place))) {
                nextShares.add(share(place));
                nextNumbers.add(numbers.get(place));
            } else if (!isAdded) {
                isAdded = true;
                nextShares.addAll(shares);
                IntStream.range(0, shares.size()).forEach(i -> nextNumbers.add(firstNumber + i));
                boolean wasLoose = loose.contains(numbers.get(place));
                IntStream.range(0, shares.size())
                        .filter(i -> i == 0 ? wasLoose : areCutsLoose)
                        .forEach(i -> nextLoose.add(firstNumber + i));
            }
        }
        boolean hasNoRule = regions.isEmpty() && nextShares.equals(List.of(HashRange.ALL));
        return new PartitionRule(
                newColumns,
                hasNoRule ? List.of() : nextShares,
                version + 1,
                nextNumbers,
                nextLoose);
    }
}
