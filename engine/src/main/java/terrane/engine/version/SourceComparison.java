package terrane.engine.version;

import terrane.core.HeapLimit;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.ScanCache;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesMatcher;

import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Compares the sources of one slice two by two, unless a cache has the result.
final class SourceComparison {
    /// Larger results would crowd out the other answers, so they go among the pages.
    private static final long ANSWER_BYTES_MAX = 2 << 10;

    /// Those of flat sources take far longer to find again.
    private static final long FLAT_ANSWER_BYTES_MAX = HeapLimit.of(1 << 20, 4_096);

    private final TableSchema schema;
    private final BooleanSupplier isCancelled;
    private final FileCaches files;
    private final SeriesMatcher matcher;
    private final IdentityHashMap<SeriesTable.View, int[]> commonNumbers = new IdentityHashMap<>();

    private record Nulls(boolean hasAny) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return 200; // of its key
        }
    }

    SourceComparison(TableSchema schema, FileCaches files, BooleanSupplier isCancelled) {
        this.schema = schema;
        this.isCancelled = isCancelled;
        this.files = files;
        this.matcher = new SeriesMatcher(schema.tags());
    }

    /// @param newer the same source for its own deletes
    SharedRows shared(VersionSource older, VersionSource newer) throws IOException {
        var key = new ScanCache.Key(List.of(older.name(), newer.name()), SharedRows.class, 0);
        if (files.answers().find(key) instanceof SharedRows few) {
            return few;
        }
        if (files.pages().find(key) instanceof SharedRows many) {
            return many;
        }
        var shared = compare(older, newer);
        var cache =
                shared.sizeBytes() <= (older.isFlat() ? FLAT_ANSWER_BYTES_MAX : ANSWER_BYTES_MAX)
                        ? files.answers()
                        : files.pages();
        cache.putUnlessHuge(key, shared);
        return shared;
    }

    /// The rows of a source have the same numbers whether it is flat or not.
    private SharedRows compare(VersionSource older, VersionSource newer) throws IOException {
        try (var olderRows = older.rows().get();
                var newerRows = newer.rows().get()) {
            if (older.name().equals(newer.name())) {
                return SharedRows.deletes(olderRows);
            }
            return older.isFlat()
                    ? new KeyJoin(older, newer, KeyJoin.BYTES_MAX, this::keys).find(newerRows)
                    : SharedRows.find(
                            olderRows, newerRows, partners(older.series(), newer.series()));
        }
    }

    private KeyCursor keys(VersionSource source, TimeRange times) {
        return new KeyCursor(schema, source, times, files.pages(), isCancelled);
    }

    /// See [SharedRows#hasNull].
    boolean hasNull(VersionSource older, VersionSource newer, SharedRows shared, Column field)
            throws IOException {
        var key = new ScanCache.Key(List.of(older.name(), newer.name()), Nulls.class, field.id());
        if (files.answers().find(key) instanceof Nulls known) {
            return known.hasAny();
        }
        try (var rows = newer.rows().get()) {
            var nulls = new Nulls(shared.hasNull(rows, field));
            files.answers().put(key, nulls);
            return nulls.hasAny();
        }
    }

    private int[] partners(SeriesTable.View older, SeriesTable.View newer) {
        if (older.equals(newer)) {
            return IntStream.range(0, older.count()).toArray();
        }
        int[] ofOlder = commonNumbers(older);
        int[] ofNewer = commonNumbers(newer);
        int[] inNewer = new int[matcher.count()];
        Arrays.fill(inNewer, -1);
        for (int series = 0; series < ofNewer.length; series++) {
            inNewer[ofNewer[series]] = series;
        }
        return Arrays.stream(ofOlder).map(common -> inNewer[common]).toArray();
    }

    private int[] commonNumbers(SeriesTable.View series) {
        var all = new BitSet();
        all.set(0, series.count());
        return commonNumbers.computeIfAbsent(series, _ -> matcher.numbers(series, all));
    }
}
