package terrane.core.repartition;

import terrane.core.cardinality.SamplePlaces;
import terrane.core.partition.PartitionExpr.HashRange;
import terrane.core.partition.PartitionHash;
import terrane.core.rows.SeriesPoints;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.tags.SeriesTag;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/// Chooses where a region is cut, so that each child gets about half of its rows.
public final class CutChooser {
    /// With fewer values of the lead, a table could not spread evenly between them.
    private static final int LEAD_VALUES_MIN = 64;

    /// A cut between two values of the lead is taken if the smaller side gets this part.
    public static final double EVEN_SHARE = 0.25;

    /// A table with fewer series would soon have a region that cannot be divided.
    private static final int SERIES_MIN = 8;

    /// Of each source; the median of so many is off by a few percent.
    private static final int SAMPLES_MAX = 4_096;

    private CutChooser() {}

    /// The series of a memtable or a file.
    ///
    /// @param rows how many each series has
    public record Source(List<? extends SeriesTag> tags, long[] rows) {}

    /// @param point the first of the second child
    /// @param smallerShare the part of the rows that the smaller child would have got; 0 if the
    ///   rows cannot be divided, and then the point is the middle of the range
    public record Cut(PartitionHash hash, long point, double smallerShare) {
        /// Keys are spread evenly over a range of batches.
        public static Cut ofBatches(HashRange range) {
            return new Cut(range.hash(), range.middle(), 0.5);
        }
    }

    /// Whether the first split of a table may give it partitions by batch.
    public static boolean allowsBatches(TableSchema schema) {
        return schema.mergeMode() == MergeMode.APPEND
                && !schema.options().containsKey(MetricTables.PHYSICAL)
                && schema.tags().stream()
                        .noneMatch(tag -> tag.attributes().containsKey(Column.PARTITION));
    }

    /// Whether a table has rows, and too few series or too unequal ones to spread by them.
    ///
    /// @param cut the best between its series
    public static boolean needsBatches(List<Source> sources, Cut cut) {
        long series =
                sources.stream()
                        .mapToLong(source ->
                                Arrays.stream(source.rows()).filter(rows -> rows > 0).count())
                        .max()
                        .orElse(0);
        return series > 0 && (series < SERIES_MIN || cut.smallerShare() < EVEN_SHARE);
    }

    /// The hash for the first split of a table.
    ///
    /// @param compared the columns that recent queries compare for equality, once for each time
    public static PartitionHash chooseHash(
            TableSchema schema, List<Source> sources, List<Integer> compared) {
        if (schema.options().containsKey(MetricTables.PHYSICAL)) {
            return MetricTables.HASH;
        }
        ToIntFunction<Column> values =
                tag ->
                        sources.stream()
                                .mapToInt(source -> countValues(source, tag.id()))
                                .max()
                                .orElse(0);
        Comparator<Column> better =
                Comparator.comparing((Column tag) -> tag.attributes().containsKey(Column.PARTITION))
                        .thenComparingInt(tag ->
                                values.applyAsInt(tag) < LEAD_VALUES_MIN
                                        ? 0
                                        : Collections.frequency(compared, tag.id()))
                        .thenComparingInt(values);
        return schema.tags().stream()
                .filter(tag -> tag.type().physical() != ColumnType.Physical.DOUBLE)
                .max(better)
                .map(tag -> new PartitionHash(tag.id(), false))
                .orElse(PartitionHash.OF_ALL_TAGS);
    }

    private static int countValues(Source source, int columnId) {
        var codes = new BitSet();
        source.tags().stream()
                .filter(tag -> tag.columnId() == columnId)
                .forEach(tag ->
                        IntStream.range(0, source.rows().length)
                                .forEach(series -> codes.set(tag.codes()[series])));
        return codes.cardinality();
    }

    /// @param range has at least two points
    /// @param sources may have series outside of the range
    public static Cut choose(HashRange range, List<Source> sources) {
        var rows = sample(range, sources);
        var between = median(range.hash(), rows, ~PartitionHash.SERIES_BITS);
        var best =
                between.filter(cut -> cut.smallerShare() >= EVEN_SHARE)
                        .or(() -> median(range.hash(), rows, -1));
        return best.orElse(new Cut(range.hash(), range.middle(), 0));
    }

    /// The rows at each point. It takes one of every so many rows, so that a series with many is
    /// not missed.
    private static SortedMap<Long, Long> sample(HashRange range, List<Source> sources) {
        var rows = new TreeMap<Long, Long>(Long::compareUnsigned);
        for (var source : sources) {
            var points = new SeriesPoints(range.hash(), source.tags());
            long step = Math.max(1, Arrays.stream(source.rows()).sum() / SAMPLES_MAX);
            long passed = 0;
            long taken = 0;
            for (int series = 0; series < source.rows().length; series++) {
                passed += source.rows()[series];
                long before = taken;
                while (SamplePlaces.of(taken, step) < passed) {
                    taken++;
                }
                if (taken > before && points.isIn(range, series)) {
                    rows.merge(points.of(series), (taken - before) * step, Long::sum);
                }
            }
        }
        return rows;
    }

    /// @param mask the bits that the point of the cut may have
    private static Optional<Cut> median(PartitionHash hash, SortedMap<Long, Long> rows, long mask) {
        double all = rows.values().stream().mapToLong(Long::longValue).sum();
        Cut best = null;
        long below = 0;
        long before = 0;
        for (var entry : rows.entrySet()) {
            long point = entry.getKey() & mask;
            double smaller = Math.min((double) below, all - below) / all;
            if (below > 0 && point != before && (best == null || smaller > best.smallerShare())) {
                best = new Cut(hash, point - (((point - before) >>> 1) & mask), smaller);
            }
            below += entry.getValue();
            before = point;
        }
        return Optional.ofNullable(best);
    }
}
