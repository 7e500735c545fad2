package terrane.engine.compaction;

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
    private long expiredRows;
    private long thinnedRows;

    /// @param isExpired takes the data id and the labels of a series, as they are stored
    /// @param intervalSeconds 0 keeps all samples of the other series
    public SampleSieve(BiPredicate<String, String> isExpired, long intervalSeconds) {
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
                var chosen = read(file, schema, from, to).end(dataId); // it ends with the name
                chosen.stream().forEach(sample -> kept.set(from + sample));
                thinnedRows += to - from - chosen.cardinality();
            }
        }
        return kept;
    }

    private SeriesThinner read(ParquetReader file, TableSchema schema, int from, int to)
            throws IOException {
        var thinner = new SeriesThinner(intervalSeconds * 1_000);
        var type = schema.timeIndex().type();
        for (int row = from; row < to; ) {
            var times = file.page(MetricTables.TIME_COLUMN, row);
            var values = file.page(MetricTables.VALUE_COLUMN, row);
            for (int end = Math.min(to, Math.min(times.endRow(), values.endRow()));
                    row < end;
                    row++) {
                long millis = FileThinning.millis(times.longs()[row - times.firstRow()], type);
                if (values.isNull(row)) {
                    thinner.addWithoutValue(millis);
                } else {
                    thinner.add(millis, values.doubles()[row - values.firstRow()]);
                }
            }
        }
        return thinner;
    }

    /// The rows that retention has removed.
    public long expiredRows() {
        return expiredRows;
    }

    /// The rows that downsampling has removed.
    public long thinnedRows() {
        return thinnedRows;
    }

    /// The interval by which rows were removed; 0 if downsampling has removed none.
    public long thinnedSeconds() {
        return thinnedRows == 0 ? 0 : intervalSeconds;
    }
}
