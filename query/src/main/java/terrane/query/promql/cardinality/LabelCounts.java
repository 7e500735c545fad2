package terrane.query.promql.cardinality;

import static terrane.query.promql.cardinality.SeriesCounter.CURRENT;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;

/// What one region says of a label in a metric. Regions may have the same values, so their counts
/// are joined by the hashes of these.
///
/// @param sample of [ValueSample#export]; empty if the region has sent none
record LabelCounts(long series, long values, long newValues, boolean isEstimate, double[] sample) {
    /// The low bits of each number in a sample, which hold its periods.
    static final int PERIOD_BITS = 2;

    static final int SAMPLE_BITS = 52;

    private static final int PERIODS = (1 << PERIOD_BITS) - 1;
    private static final int SAMPLE_AT = 4;

    /// Older releases send, and read, only the first three numbers.
    static LabelCounts decode(double[] all) {
        return new LabelCounts(
                (long) all[0],
                (long) all[1],
                (long) all[2],
                all.length > 3 && all[3] != 0,
                Arrays.copyOfRange(all, Math.min(SAMPLE_AT, all.length), all.length));
    }

    double[] encode() {
        return DoubleStream.concat(
                        DoubleStream.of(
                                (double) series,
                                (double) values,
                                (double) newValues,
                                isEstimate ? 1 : 0),
                        Arrays.stream(sample))
                .toArray();
    }

    /// Without the samples of all, the region with the most values stands for the others.
    static LabelCounts join(List<LabelCounts> regions) {
        if (regions.size() == 1) {
            return regions.getFirst();
        }
        long series = regions.stream().mapToLong(LabelCounts::series).sum();
        long most = regions.stream().mapToLong(LabelCounts::values).max().orElseThrow();
        if (regions.stream().anyMatch(each -> each.sample.length == 0)) {
            long added = regions.stream().mapToLong(LabelCounts::newValues).max().orElseThrow();
            return new LabelCounts(series, most, added, true, new double[0]);
        }
        double bound = regions.stream().mapToDouble(each -> each.sample[0]).min().orElseThrow();
        long[] byPeriods = countByPeriods(regions, bound);
        double scale = Math.scalb(1.0, SAMPLE_BITS) / bound;
        long values =
                Math.clamp(
                        Math.round(scale * (double) (byPeriods[CURRENT] + byPeriods[PERIODS])),
                        most,
                        series);
        long added = Math.round(scale * (double) byPeriods[CURRENT]);
        return new LabelCounts(series, values, Math.min(added, values), scale > 1, new double[0]);
    }

    private static long[] countByPeriods(List<LabelCounts> regions, double bound) {
        long[] all =
                regions.stream()
                        .flatMapToDouble(each -> Arrays.stream(each.sample).skip(1))
                        .filter(number -> number < bound)
                        .mapToLong(number -> (long) number)
                        .sorted()
                        .toArray();
        long[] counts = new long[PERIODS + 1];
        int periods = 0;
        for (int i = 0; i < all.length; i++) {
            periods |= (int) (all[i] & PERIODS);
            if (i + 1 == all.length || (all[i] ^ all[i + 1]) > PERIODS) {
                counts[periods]++;
                periods = 0;
            }
        }
        return counts;
    }
}
