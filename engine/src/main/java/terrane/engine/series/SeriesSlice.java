package terrane.engine.series;

import terrane.core.scan.TimeRange;
import terrane.engine.manifest.Manifest;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.text.WordSearch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A range of time, and all files and memtables of a region that may have rows of it.
///
/// @param memtables the older first
/// @param hasBlocks whether to read memtables by [MemtableRows], which costs time when the first
///   query does so and saves it for the next
public record SeriesSlice(
        TimeRange times,
        List<LocalFile> files,
        List<MemtableSnapshot> memtables,
        boolean hasBlocks) {
    public SeriesSlice {
        files = List.copyOf(files);
        memtables = List.copyOf(memtables);
    }

    /// A data file and the path of its local copy.
    public record LocalFile(Path path, Manifest.DataFile file) {}

    /// From the oldest to the newest.
    public List<LocalFile> filesByAge() {
        var sorted = new ArrayList<>(files);
        sorted.sort(Comparator.comparing(file -> file.file().lastOffset()));
        return sorted;
    }

    /// Of its sources, also of other times.
    public long rowCount() {
        return files.stream().mapToLong(each -> each.file().rowCount()).sum()
                + memtables.stream().mapToLong(MemtableSnapshot::rowCount).sum();
    }

    /// How many rows its files have in the range, if they lie evenly over each file's times.
    double guessFileRows() {
        double rows = 0;
        for (var each : files) {
            rows += each.file().rowCount() * each.file().times().shareIn(times);
        }
        return rows;
    }

    /// Divides the range so that each part has about so many rows in memtables. Together the parts
    /// have the whole range, the oldest first.
    public List<SeriesSlice> divide(int rowsInMemory) {
        var slices = new ArrayList<SeriesSlice>();
        long from = times.from();
        for (long cut : cuts(rowsInMemory)) {
            if (cut > from) {
                slices.add(part(new TimeRange(from, cut - 1)));
                from = cut;
            }
        }
        slices.add(part(new TimeRange(from, times.to())));
        return slices;
    }

    /// The times at which the later parts of [#divide] begin, ascending; some may stand twice.
    List<Long> cuts(int rowsInMemory) {
        return memtables.stream()
                .flatMap(memtable -> memtable.cuts(times, rowsInMemory).stream())
                .sorted()
                .toList();
    }

    public SeriesSlice withoutBlocks() {
        return new SeriesSlice(times, files, memtables, false);
    }

    /// The part of these times.
    public SeriesSlice part(TimeRange range) {
        return new SeriesSlice(
                range,
                files.stream().filter(file -> file.file().times().overlaps(range)).toList(),
                memtables.stream().filter(memtable -> memtable.times().overlaps(range)).toList(),
                hasBlocks);
    }

    /// Whether filters of words probably spare a scan many of these rows. If the words are nearly
    /// everywhere, a scan that cannot ask filters is faster.
    public boolean isSearchedByWords(SeriesRequest request, FileCaches caches) throws IOException {
        var searches = WordSearch.ofAll(request.rowConditions(), request.schema());
        if (searches.isEmpty()) {
            return false;
        }
        var largest =
                files().stream().max(Comparator.comparingLong(each -> each.file().rowCount()));
        if (largest.isEmpty()
                || memtables().stream()
                        .anyMatch(each -> each.rowCount() > largest.get().file().rowCount())) {
            return true;
        }
        var path = largest.get().path();
        return WordSearch.skipMuch(
                searches, path, caches.footer(largest.get().file().name(), path));
    }
}
