package terrane.frontend.write.series;

import terrane.core.rows.RowBatch;
import terrane.core.table.TableSchema;

import java.util.List;

/// The series of one request that have one float sample each, as nearly all of a scrape have. Each
/// is a row, whose labels are not decoded yet.
public final class SingleSamples {
    private final Fingerprints fingerprints;
    private final long[] times;
    private final double[] values;

    public SingleSamples(SeriesNumberCache cache, String database, int rowsMax) {
        fingerprints = cache.newFingerprints(database, rowsMax);
        times = new long[rowsMax];
        values = new double[rowsMax];
    }

    /// @param key see [Fingerprints#add]
    public void add(byte[] key, int from, int length, long millis, double value) {
        int row = fingerprints.count();
        fingerprints.add(key, from, length);
        times[row] = millis;
        values[row] = value;
    }

    public Fingerprints fingerprints() {
        return fingerprints;
    }

    public RowBatch withoutTags(TableSchema physical, int[] rows) {
        return new RowBatch(
                physical.version(),
                rows.length,
                List.of(
                        SampleColumns.times(physical, times, rows),
                        SampleColumns.values(values, rows)));
    }
}
