package terrane.engine.fetch;

import terrane.engine.page.ScanCache;

import java.util.BitSet;
import java.util.EnumMap;
import java.util.Map;

/// The blocks of a file that a scan will read, or may. Its sets are not to be changed.
///
/// @param rowCount how many rows the scan wants
record PagePlan(Map<Tier, BitSet> tiers, long rowCount) implements ScanCache.Entry {
    static final PagePlan EMPTY = new PagePlan(Map.of(), 0);

    /// Blocks of which a scan that reads some tends to read more. A block counts for the first tier
    /// that has it.
    enum Tier {
        /// What a scan reads of all its files before it begins with the first.
        HEAD,
        /// What it will read.
        SURE,
        /// Those of [#LATE] at the end of each series from which the result begins.
        ENDS,
        /// Columns that it reads only for the rows of its result.
        LATE,
        /// The index of series.
        INDEX,
        /// All tags, times and states, by which the versions of rows are compared.
        KEYS,
        /// Its columns in all rows of its series.
        COLUMNS,
        /// All blocks.
        FILE
    }

    BitSet of(Tier tier) {
        return tiers.getOrDefault(tier, new BitSet());
    }

    PagePlan plus(Tier tier, BitSet blocks) {
        return plus(new PagePlan(Map.of(tier, blocks), 0));
    }

    /// For both scans.
    PagePlan plus(PagePlan other) {
        var both = new EnumMap<Tier, BitSet>(Tier.class);
        both.putAll(tiers);
        other.tiers.forEach((tier, blocks) -> both.merge(tier, blocks, Blocks::union));
        return new PagePlan(both, rowCount + other.rowCount);
    }

    /// What the scan will read.
    BitSet needed() {
        return Blocks.union(of(Tier.HEAD), of(Tier.SURE));
    }

    @Override
    public long sizeBytes() {
        return tiers.values().stream().mapToLong(blocks -> 64 + blocks.size() / Byte.SIZE).sum();
    }
}
