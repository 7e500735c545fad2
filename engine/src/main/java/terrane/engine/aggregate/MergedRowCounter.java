package terrane.engine.aggregate;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.engine.aggregate.RegionAggregation.LocalFile;
import terrane.engine.page.ScanCache;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesScan;
import terrane.engine.series.SeriesSlice;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Counts rows that may have several versions, and remembers how many there are in the same files
/// and memtables.
final class MergedRowCounter {
    private final TableSchema schema;
    private final FileCaches files;

    MergedRowCounter(TableSchema schema, FileCaches files) {
        this.schema = schema;
        this.files = files;
    }

    /// @param times the first and last; any if there are no rows
    record Count(long rows, TimeRange times) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return 300; // with its key
        }
    }

    private record Source(TimeRange times, List<String> files, List<MemtablePart> memtables) {}

    private record MemtablePart(Object identity, Optional<WalOffset> first, long rowCount) {}

    private static ScanCache.Key key(SeriesSlice slice) {
        var names = slice.files().stream().map(file -> file.file().name()).toList();
        var parts =
                slice.memtables().stream()
                        .map(part ->
                                new MemtablePart(
                                        part.identity(), part.firstOffset(), part.rowCount()))
                        .toList();
        return new ScanCache.Key(new Source(slice.times(), names, parts), Count.class, 0);
    }

    /// Counts the rows that a file has of some times, each of which has one version in it. Reads
    /// only the times at which the series begin and end.
    Count count(LocalFile file, DataFileIndex index, TimeRange times) throws IOException {
        var key = new ScanCache.Key(file.name(), times, 0);
        if (files.answers().find(key) instanceof Count known) {
            return known;
        }
        long count = 0;
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        int timeId = schema.timeIndex().id();
        try (var rows = new DataFileRows(file.name(), file.path(), index, timeId, files.pages())) {
            for (int series = 0; series < index.series().count(); series++) {
                int end = rows.endRow(series);
                int from = rows.firstAtOrAfter(rows.firstRow(series), end, times.from());
                int to =
                        times.to() == Long.MAX_VALUE
                                ? end
                                : rows.firstAtOrAfter(from, end, times.to() + 1);
                if (from < to) {
                    count += to - from;
                    least = Math.min(least, rows.times(from).time(from));
                    most = Math.max(most, rows.times(to - 1).time(to - 1));
                }
            }
        }
        var counted = new Count(count, new TimeRange(least, most));
        files.answers().put(key, counted);
        return counted;
    }

    /// Empty if the rows were never counted.
    Optional<Count> known(SeriesSlice slice) {
        return Optional.ofNullable((Count) files.answers().find(key(slice)));
    }

    Count count(SeriesSlice slice, BooleanSupplier isCancelled) throws IOException {
        var rows =
                new ScanRequest(
                        List.of(schema.timeIndex().id()),
                        slice.times(),
                        List.of(),
                        ScanRequest.NO_LIMIT);
        long count = 0;
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        try (var scan = new SeriesScan(SeriesRequest.of(rows, schema), List.of(slice), files)) {
            for (var next = scan.next(); next.isPresent(); next = scan.next()) {
                if (isCancelled.getAsBoolean()) {
                    throw new InterruptedIOException("the query was cancelled");
                }
                var run = next.get();
                long[] times = ((ColumnValues.Longs) run.values(SeriesRequest.TIME)).values();
                count += run.to() - run.from();
                least = Math.min(least, times[run.from()]);
                most = Math.max(most, times[run.to() - 1]);
            }
        }
        var counted = new Count(count, new TimeRange(least, most));
        files.answers().put(key(slice), counted);
        return counted;
    }
}
