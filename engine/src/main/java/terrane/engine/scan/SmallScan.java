package terrane.engine.scan;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.Predicate;
import terrane.core.scan.SeriesChoice;
import terrane.engine.index.FileIndexWriter;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.region.RegionEngine;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.WantedSeries;

import java.util.List;
import java.util.concurrent.Callable;

/// Runs queries that read few rows on the caller's thread: to wake a thread of a pool and to wait
/// for it takes longer. Others must not run there, because it is a virtual thread, and a few
/// platform threads carry all of these.
final class SmallScan {
    /// Reading them takes about a millisecond if their pages must be unpacked.
    static final long ROWS_MAX = 1 << 16;

    private SmallScan() {}

    /// @param conditions on tags
    static boolean isSmall(
            List<Predicate> conditions, RegionEngine.RegionSources region, FileCaches files) {
        var wanted =
                new WantedSeries(
                        new SeriesSelector(region.schema(), conditions, SeriesChoice.ALL, files));
        long rows = 0;
        for (var source : region.files()) {
            var file = source.file();
            var index = files.indexes().known(file.name());
            if (index.isEmpty() || hasMany(index.get().series(), region)) {
                return false; // to read it, or to find its postings, takes some milliseconds
            }
            rows += wanted.rowsOf(index.get().series(), file.rowCount());
        }
        for (var memtable : region.memtables()) {
            if (hasMany(memtable.series(), region)) {
                return false;
            }
            rows += wanted.rowsOf(memtable.series(), memtable.rowCount());
        }
        return rows <= ROWS_MAX;
    }

    private static boolean hasMany(SeriesTable.View series, RegionEngine.RegionSources region) {
        return FileIndexWriter.isWorthwhile(region.schema(), series.count());
    }

    /// Does the work now.
    ///
    /// @throws InterruptedException if the query was cancelled meanwhile
    static <T extends @Nullable Object> T run(Callable<T> work) throws InterruptedException {
        try {
            T result = work.call();
            if (!Thread.interrupted()) {
                return result;
            }
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            if (!Thread.interrupted()) {
                throw AggregateScanner.failure(e);
            }
        }
        throw new InterruptedException("the query was cancelled");
    }
}
