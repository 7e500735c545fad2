package terrane.engine.compaction;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.core.histogram.HistogramCodec;
import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.TimeRange;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.engine.manifest.FileThinning;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.tags.FileSeries;

import java.io.IOException;
import java.util.BitSet;
import java.util.function.BiPredicate;

/// Applies retention by selector and downsampling to one file of a physical table without deletes.
/// For downsampling it must have all rows of its times. It counts what it leaves out.
public final class SampleSieve implements RowSieve {
    private final BiPredicate<String, String> isExpired;
    private final long intervalSeconds;
    private final boolean thinsHistograms;
    private long expiredRows;
    private long thinnedRows;
    private boolean hasThinnedHistograms;

    /// @param isExpired takes the data id and the labels of a series, as they are stored
    /// @param intervalSeconds 0 keeps all samples of the other series
    public SampleSieve(
            BiPredicate<String, String> isExpired, long intervalSeconds, boolean thinsHistograms) {
        this.thinsHistograms = thinsHistograms;
        this.isExpired = isExpired;
        this.intervalSeconds = intervalSeconds;
    }

    @Override
    public BitSet choose(ParquetReader file, FileSeries series, TableSchema schema)
            throws IOException {
        var kept = new BitSet();
        for (int number = 0; number < series.count(); number++) {
            int from = series.rows().firstRow(number);
            int to = series.rows().endRow(number);
            var dataId = series.text(0, number);
            if (isExpired.test(dataId, series.text(series.tags().size() - 1, number))) {
                expiredRows += to - from;
            } else if (intervalSeconds == 0) {
                kept.set(from, to);
            } else {
                var histograms = new BitSet();
                // The data id ends with the name.
                var chosen = read(file, schema, from, to, histograms).end(dataId);
                chosen.stream().forEach(sample -> kept.set(from + sample));
                thinnedRows += to - from - chosen.cardinality();
                histograms.andNot(chosen);
                hasThinnedHistograms |= !histograms.isEmpty();
            }
        }
        return kept;
    }

    /// @param histograms gets the numbers of the samples that are histograms and may be left out
    private SeriesThinner read(
            ParquetReader file, TableSchema schema, int from, int to, BitSet histograms)
            throws IOException {
        var thinner = new SeriesThinner(intervalSeconds * 1_000);
        var type = schema.timeIndex().type();
        boolean readsHistograms =
                thinsHistograms && file.footer().hasColumn(MetricTables.HISTOGRAM_COLUMN);
        for (int row = from; row < to; ) {
            var times = file.page(MetricTables.TIME_COLUMN, row);
            var values = file.page(MetricTables.VALUE_COLUMN, row);
            for (int end = Math.min(to, Math.min(times.endRow(), values.endRow()));
                    row < end;
                    row++) {
                long millis = FileThinning.millis(times.longs()[row - times.firstRow()], type);
                var histogram = readsHistograms && values.isNull(row) ? histogram(file, row) : null;
                if (histogram != null) {
                    thinner.add(millis, histogram);
                    histograms.set(row - from);
                } else if (values.isNull(row)) {
                    thinner.addWithoutValue(millis);
                } else {
                    thinner.add(millis, values.doubles()[row - values.firstRow()]);
                }
            }
        }
        return thinner;
    }

    /// Null for a stale marker. Also for bytes that are no histogram: they stay for their owner to
    /// delete, and must not stop the compaction.
    private static @Nullable NativeHistogram histogram(ParquetReader file, int row)
            throws IOException {
        var page = file.page(MetricTables.HISTOGRAM_COLUMN, row);
        if (page.isNull(row)) {
            return null;
        }
        try {
            return HistogramCodec.decode(page.dictionary()[page.codes()[row - page.firstRow()]]);
        } catch (TerraneException e) {
            return null;
        }
    }

    /// The rows that retention has removed.
    public long expiredRows() {
        return expiredRows;
    }

    /// The rows that downsampling has removed.
    public long thinnedRows() {
        return thinnedRows;
    }

    /// What a file with these times had lost before, and what downsampling has removed now.
    public FileThinning addTo(FileThinning before, TimeRange times) {
        return before.and(thinnedRows == 0 ? 0 : intervalSeconds, times, hasThinnedHistograms);
    }
}
