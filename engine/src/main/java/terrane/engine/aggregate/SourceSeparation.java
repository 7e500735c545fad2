package terrane.engine.aggregate;

import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.engine.aggregate.RegionAggregation.LocalFile;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.page.ScanCache;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesSelector;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;

/// Finds out whether two sources share rows, from the first and the last time of each series.
/// Remembers the answer, because it takes a millisecond or more and most queries need it.
///
/// Not thread-safe.
public final class SourceSeparation {
    private final TableSchema schema;
    private final ScanCache cache;
    private final SeriesSelector selector;

    private final ScanCache answers;

    /// By the name of a file, the two that were used last, whatever the cache has room for.
    private final LinkedHashMap<String, SeriesSpans> recent = new LinkedHashMap<>(4, 0.75f, true);

    /// @param compared the series that the later source had rows of: a memtable gets more
    private record Answer(boolean isSeparate, BitSet compared) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return 64L + compared.size() / Byte.SIZE;
        }
    }

    private interface Spans {
        SeriesSpans get() throws IOException;
    }

    public SourceSeparation(TableSchema schema, FileCaches files, SeriesSelector selector) {
        this.schema = schema;
        this.cache = files.pages();
        this.answers = files.answers();
        this.selector = selector;
    }

    /// Whether no row has versions in two of these files and memtables. It holds the tags of one
    /// file at a time, and reads none for an answer that is known.
    ///
    /// @param memtables none has two versions of a row itself; the older first
    public boolean holds(List<LocalFile> dataFiles, List<MemtableSnapshot> memtables)
            throws IOException {
        var byTime =
                dataFiles.stream()
                        .sorted(Comparator.comparingLong(file -> file.times().from()))
                        .toList();
        for (int i = 0; i < byTime.size(); i++) {
            var file = byTime.get(i);
            if (selector.selects(file.name(), file.path())) {
                return false; // to merge its few series takes less than to compare all
            }
            for (var other : byTime.subList(0, i).reversed()) {
                if (overlap(other.times(), file.times()) && !holds(other, file)) {
                    return false;
                }
            }
            for (var memtable : memtables) {
                if (overlap(file.times(), memtable.times()) && !holds(file, memtable)) {
                    return false;
                }
            }
        }
        for (int i = 1; i < memtables.size(); i++) {
            for (int other = 0; other < i; other++) {
                if (!holds(memtables.get(other), memtables.get(i))) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Gives back the memory of the spans, when a query has asked its last question.
    public void end() {
        recent.clear();
    }

    private static boolean overlap(TimeRange one, TimeRange other) {
        return one.from() <= other.to() && other.from() <= one.to();
    }

    private boolean holds(LocalFile one, LocalFile other) throws IOException {
        var key = new ScanCache.Key(one.name(), other.name(), 0);
        if (answers.find(key) instanceof Answer known) {
            return known.isSeparate;
        }
        boolean isSeparate = spans(one).isSeparateFrom(spans(other));
        answers.put(key, new Answer(isSeparate, new BitSet(0)));
        return isSeparate;
    }

    /// @param memtable whose rows came after the file, without two versions of a row
    private boolean holds(LocalFile file, MemtableSnapshot memtable) throws IOException {
        var key = new ScanCache.Key(memtable.identity(), file.name(), 0);
        return holds(key, () -> spans(file), memtable);
    }

    /// @param older gets no more rows
    /// @param newer as above
    private boolean holds(MemtableSnapshot older, MemtableSnapshot newer) throws IOException {
        var key = new ScanCache.Key(newer.identity(), older.identity(), 0);
        return holds(key, () -> spans(older), newer);
    }

    /// The rows of a memtable without two versions ascend, so that the first of a series decides. A
    /// series may have its number long before that row comes.
    private boolean holds(ScanCache.Key key, Spans earlier, MemtableSnapshot memtable)
            throws IOException {
        if (memtable.times().to() == Long.MAX_VALUE) {
            return false; // as a first time, that means no row
        }
        var known =
                answers.find(key) instanceof Answer found ? found : new Answer(true, new BitSet(0));
        var added = known.isSeparate ? seriesWithRows(memtable, known.compared) : new BitSet(0);
        if (added.isEmpty()) {
            return known.isSeparate;
        }
        var spans = earlier.get();
        boolean isSeparate =
                added.stream()
                        .allMatch(series ->
                                spans.isOutside(
                                        SeriesSpans.hash(memtable.series(), series),
                                        memtable.firstTime(series),
                                        Long.MAX_VALUE));
        added.or(known.compared);
        answers.put(key, new Answer(isSeparate, added));
        return isSeparate;
    }

    private static BitSet seriesWithRows(MemtableSnapshot memtable, BitSet except) {
        var found = new BitSet(0);
        int count = memtable.series().count();
        for (int at = except.nextClearBit(0); at < count; at = except.nextClearBit(at + 1)) {
            if (memtable.firstTime(at) < Long.MAX_VALUE) {
                found.set(at);
            }
        }
        return found;
    }

    private SeriesSpans spans(LocalFile file) throws IOException {
        var spans = recent.get(file.name());
        if (spans == null) {
            if (recent.size() == 2) {
                recent.pollFirstEntry();
            }
            spans = findOrRead(file);
            recent.put(file.name(), spans);
        }
        return spans;
    }

    private SeriesSpans findOrRead(LocalFile file) throws IOException {
        var key = new ScanCache.Key(file.name(), "spans", 0);
        if (cache.find(key) instanceof SeriesSpans known) {
            return known;
        }
        var index = selector.index(file.name(), file.path());
        int count = index.series().count();
        long[] hashes = SeriesSpans.hashes(index.series());
        var spans = new SeriesSpans(count);
        int timeId = schema.timeIndex().id();
        try (var rows = new DataFileRows(file.name(), file.path(), index, timeId, cache)) {
            for (int series = 0; series < count; series++) {
                int row = rows.firstRow(series);
                int end = rows.endRow(series) - 1;
                long first = rows.times(row).time(row);
                long last = rows.times(end).time(end);
                spans.add(hashes[series], first, last);
            }
        }
        cache.putUnlessHuge(key, spans);
        return spans;
    }

    private SeriesSpans spans(MemtableSnapshot memtable) {
        var key = new ScanCache.Key(memtable.identity(), "spans", memtable.batchCount());
        if (cache.find(key) instanceof SeriesSpans known) {
            return known;
        }
        int count = memtable.series().count();
        long[] first = new long[count];
        long[] last = new long[count];
        Arrays.fill(first, Long.MAX_VALUE);
        Arrays.fill(last, Long.MIN_VALUE);
        memtable.batches(TimeRange.ALL, _ -> true)
                .forEach(batch -> {
                    int[] series = batch.series();
                    long[] times = batch.times();
                    for (int row = 0; row < times.length; row++) {
                        first[series[row]] = Math.min(first[series[row]], times[row]);
                        last[series[row]] = Math.max(last[series[row]], times[row]);
                    }
                });
        var spans = new SeriesSpans(count);
        for (int series = 0; series < count; series++) {
            if (first[series] <= last[series]) {
                spans.add(SeriesSpans.hash(memtable.series(), series), first[series], last[series]);
            }
        }
        cache.putUnlessHuge(key, spans);
        return spans;
    }
}
