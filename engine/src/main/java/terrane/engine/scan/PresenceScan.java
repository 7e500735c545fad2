package terrane.engine.scan;

import terrane.core.scan.PresenceSink;
import terrane.core.scan.SampleSink;
import terrane.core.scan.TimeRange;
import terrane.core.table.MetricTables;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesSet;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.MilliScale;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.WantedSeries;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.ToIntFunction;

/// Tells a [PresenceSink] when series without deletes have rows. Versions of a row do not matter
/// then, so it takes one source at a time, merges and sorts nothing, and reads no value.
final class PresenceScan {
    private static final int UNASKED = -2;

    private final TimeRange times;
    private final RegionEngine.RegionSources region;
    private final WantedSeries wanted;
    private final Optional<WantedSeries> leftOut;
    private final PresenceSink sink;
    private final FileCaches files;
    private final MilliScale scale;
    private long rowCount;

    /// The sink's numbers of the series that are left out.
    private final BitSet skipped = new BitSet();

    /// @param leftOut finds those of the series that may have deletes
    PresenceScan(
            TimeRange times,
            RegionEngine.RegionSources region,
            SeriesSelector selector,
            Optional<SeriesSelector> leftOut,
            PresenceSink sink,
            FileCaches files) {
        this.times = times;
        this.region = region;
        this.wanted = new WantedSeries(selector);
        this.leftOut = leftOut.map(WantedSeries::new);
        this.sink = sink;
        this.files = files;
        this.scale = MilliScale.of(region.schema().timeIndex().type());
    }

    /// @return the number of rows read
    long run() throws IOException {
        for (var file : region.files()) {
            if (file.file().times().overlaps(times)) {
                read(file);
            }
        }
        for (var memtable : region.memtables()) {
            if (memtable.times().overlaps(times)) {
                read(memtable);
            }
        }

        return rowCount;
    }

    private void read(SourceFile file) throws IOException {
        var name = file.file().name();
        if (leftOut.isPresent()) {
            skip(leftOut.get().selector().index(name, file.path()).series());
        }
        var index = wanted.selector().index(name, file.path());
        int[] numbers = open(index.series(), wanted);
        int timeId = region.schema().timeIndex().id();
        try (var rows = new DataFileRows(name, file.path(), index, timeId, files.pages())) {
            for (int series = 0; series < numbers.length; series++) {
                if (numbers[series] != SampleSink.UNWANTED) {
                    read(rows, file.file().times(), series, numbers[series]);
                }
            }
        }
    }

    private void read(DataFileRows rows, TimeRange own, int series, int number) throws IOException {
        int from = rows.firstRow(series);
        int to = rows.endRow(series);
        if (own.from() < times.from()) {
            from = rows.firstAtOrAfter(from, to, times.from());
        }
        if (from < to && own.to() > times.to()) {
            to = rows.firstAtOrAfter(from, to, times.to() + 1);
        }
        if (from >= to) {
            return;
        }
        long first = rows.times(from).time(from);
        long last = rows.times(to - 1).time(to - 1);
        long since = scale.units(sink.sinceMillis());
        add(number, first);
        add(number, last);
        if (first < since && last >= since) {
            int later = rows.firstAtOrAfter(from, to, since);
            add(number, rows.times(later).time(later));
        }
    }

    private void read(MemtableSnapshot memtable) {
        skip(memtable.series());
        int[] numbers = open(memtable.series(), wanted);
        for (var record : memtable.batches(times, SeriesSet.of(wanted.of(memtable.series())))) {
            int[] series = record.series();
            long[] written = record.times();
            for (int row = 0; row < series.length; row++) {
                if (numbers[series[row]] != SampleSink.UNWANTED && times.contains(written[row])) {
                    add(numbers[series[row]], written[row]);
                }
            }
        }
    }

    private void add(int number, long time) {
        sink.addRow(number, scale.millis(time));
        rowCount++;
    }

    private void skip(SeriesTable.View series) {
        leftOut.ifPresent(which ->
                Arrays.stream(open(series, which))
                        .filter(number -> number != SampleSink.UNWANTED)
                        .forEach(skipped::set));
    }

    /// The sink's number for each series of a source.
    private int[] open(SeriesTable.View series, WantedSeries which) {
        var chosen = which.of(series);
        int[] metrics = open(series, chosen, MetricTables.DATA_ID_COLUMN, sink::openMetric);
        int[] labels = open(series, chosen, MetricTables.LABELS_COLUMN, sink::openLabels);
        int[] numbers = new int[series.count()];
        for (int i = 0; i < numbers.length; i++) {
            boolean isWanted =
                    chosen.get(i)
                            && metrics[i] != SampleSink.UNWANTED
                            && labels[i] != SampleSink.UNWANTED;
            int number = isWanted ? sink.openSeries(metrics[i], labels[i]) : SampleSink.UNWANTED;
            numbers[i] = isWanted && skipped.get(number) ? SampleSink.UNWANTED : number;
        }
        return numbers;
    }

    /// The sink's number for one tag of each chosen series. It is asked once for each value.
    private static int[] open(
            SeriesTable.View series, BitSet chosen, int columnId, ToIntFunction<byte[]> ask) {
        var tag = series.tag(columnId).orElse(null);
        int[] byCode = new int[tag == null ? 1 : tag.valueCount() + 1];
        Arrays.fill(byCode, UNASKED);
        int[] numbers = new int[series.count()];
        for (int i = chosen.nextSetBit(0); i >= 0; i = chosen.nextSetBit(i + 1)) {
            int code = tag == null ? 0 : tag.codes()[i];
            if (byCode[code] == UNASKED) {
                byCode[code] =
                        ask.applyAsInt(
                                tag == null || code == 0 ? new byte[0] : tag.value(code - 1));
            }
            numbers[i] = byCode[code];
        }
        return numbers;
    }
}
