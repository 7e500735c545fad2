package terrane.engine.fetch;

import terrane.engine.fetch.PagePlan.Tier;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.storage.PartialCopy;

import java.util.BitSet;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Decides what to fetch when a scan lacks blocks of a file. At first these are the same rows of
/// the other columns in their [Tier]. When such round trips have cost about as much as the whole
/// tier would, it is that. Not thread-safe.
final class ReadAhead {
    /// A tier of this size comes with the first miss, and one of four times the size with each
    /// next.
    private static final long FIRST_BYTES = 4 << 20;

    /// For a long footer and the root of an index, before there is a plan.
    private static final int FOOTER_MISSES = 2;

    /// After so many files have needed a whole tier, the others get it with their second miss.
    private static final int EXAMPLE_FILES = 2;

    /// A scan reads in at least so many places of a tier at a time: some columns on some threads.
    private static final int STREAMS_MIN = 8;

    private static final long STREAM_BYTES_MAX = 16 << 20;

    private final PagePlan plan;
    private final Optional<ParquetFooter> footer;
    private final OfQuery query;
    private final Map<Tier, Integer> misses = new EnumMap<>(Tier.class);
    private final Set<Tier> fetched = EnumSet.noneOf(Tier.class);

    /// What the files of a query share. Thread-safe.
    static final class OfQuery {
        private final long bytesMax;
        private final Map<Tier, Integer> wholeCounts = new ConcurrentHashMap<>();

        /// @param bytesMax of one fetch: those of a few files must fit into the cache
        OfQuery(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        long bytesMax() {
            return bytesMax;
        }
    }

    ReadAhead(PagePlan plan, Optional<ParquetFooter> footer, OfQuery query) {
        this.plan = plan;
        this.footer = footer;
        this.query = query;
    }

    /// @param position where the read begins
    /// @param lacking its blocks that are not here; at least one
    /// @return these and more
    BitSet afterMiss(long position, BitSet lacking) {
        var tier =
                Stream.of(Tier.values())
                        .filter(each -> lacking.stream().allMatch(plan.of(each)::get))
                        .findFirst()
                        .orElse(Tier.FILE);
        var all = plan.of(tier);
        long sizeBytes = Blocks.sizeBytes(all);
        int earlier =
                misses.merge(tier, 1, Integer::sum) - 1 - (tier == Tier.FILE ? FOOTER_MISSES : 0);
        boolean isSure = tier == Tier.HEAD || tier == Tier.SURE;
        boolean isLikely = earlier > 0 && query.wholeCounts.getOrDefault(tier, 0) >= EXAMPLE_FILES;
        if (!isSure
                && !isLikely
                && FIRST_BYTES * Math.pow(4, earlier) < Math.min(sizeBytes, query.bytesMax)) {
            return Blocks.union(lacking, sameRows(position, all));
        }
        if (sizeBytes <= query.bytesMax && fetched.add(tier)) {
            if (earlier > 0) {
                query.wholeCounts.merge(tier, 1, Integer::sum);
            }
            return Blocks.union(lacking, all);
        }
        return following(Blocks.union(lacking, sameRows(position, all)), all);
    }

    /// Extends each stretch of some blocks within a tier that is too large for the cache, or has
    /// been evicted.
    private BitSet following(BitSet blocks, BitSet tier) {
        int[] ends = blocks.stream().filter(number -> !blocks.get(number + 1)).toArray();
        long bytes =
                Math.min(
                        STREAM_BYTES_MAX, query.bytesMax / Math.max(STREAMS_MIN, 2L * ends.length));
        var ahead = (BitSet) blocks.clone();
        for (int end : ends) {
            IntStream.iterate(
                            tier.nextSetBit(end + 1),
                            number -> number >= 0,
                            number -> tier.nextSetBit(number + 1))
                    .limit(bytes / PartialCopy.BLOCK_BYTES)
                    .forEach(ahead::set);
        }
        return ahead;
    }

    private BitSet sameRows(long position, BitSet tier) {
        var blocks = Blocks.of(footer.map(known -> known.beside(position)).orElse(List.of()));
        blocks.and(tier);
        return Blocks.sizeBytes(blocks) <= query.bytesMax ? blocks : new BitSet();
    }
}
