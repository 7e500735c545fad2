package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.parquet.SeriesIndex;
import terrane.engine.tags.FileSeries;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Remembers the footers and series of the data files that were read last: reading them takes some
/// milliseconds for each file, most queries take less. Safe for many threads.
///
/// Most files of a region have the same series. These files share one copy of them, and so a query
/// tests, groups and matches them once.
public final class DataFileIndexCache {
    private static final long BYTES_MAX = HeapLimit.of(256L << 20, 16);

    /// About what the postings of a series take once queries have asked for them.
    private static final long POSTINGS_BYTES = 12;

    /// From so many series on, those of one file can take more memory than this cache has.
    public static final int MANY_SERIES = 1 << 16;

    /// @param series as a memtable has them
    public record DataFileIndex(ParquetFooter footer, SeriesIndex index, SeriesTable.View series) {
        /// Makes the file a flat source.
        public static DataFileIndex flat(ParquetFooter footer) {
            var all = SeriesIndex.of(new int[] {0}, new int[] {footer.rowCount()});
            return new DataFileIndex(footer, all, SeriesTable.View.FLAT);
        }

        /// Without the series.
        private long sizeBytes() {
            return 4L * index.seriesCount() + footer.sizeBytes();
        }
    }

    /// The series of some files. Equal to another one with the same tags in the same order.
    private static final class SharedSeries {
        /// Of further ones the hash takes ever fewer.
        private static final int HASHED_VALUES = 4_096;

        private final SeriesTable.View series;
        private final int hash;
        private final long sizeBytes;
        private int files;

        SharedSeries(SeriesTable.View series) {
            this.series = series;
            int mixed = series.count();
            for (var tag : series.tags()) {
                mixed = 31 * mixed + Arrays.hashCode(tag.codes());
                for (int code = 0; code < tag.valueCount(); code += 1 + code / HASHED_VALUES) {
                    mixed = 31 * mixed + Arrays.hashCode(tag.value(code));
                }
            }
            this.hash = mixed;
            this.sizeBytes = POSTINGS_BYTES * series.count() + series.tagBytes();
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            var tags = series.tags();
            return other instanceof SharedSeries that
                    && series.count() == that.series.count()
                    && tags.size() == that.series.tags().size()
                    && IntStream.range(0, tags.size())
                            .allMatch(i -> isSame(tags.get(i), that.series.tags().get(i)));
        }

        private static boolean isSame(SeriesTable.TagView one, SeriesTable.TagView other) {
            return one.columnId() == other.columnId()
                    && one.type().equals(other.type())
                    && Arrays.equals(one.codes(), other.codes())
                    && one.valueCount() == other.valueCount()
                    && IntStream.range(0, one.valueCount())
                            .allMatch(code -> Arrays.equals(one.value(code), other.value(code)));
        }
    }

    private record Entry(DataFileIndex index, SharedSeries series) {}

    private final ReentrantLock lock = new ReentrantLock();

    /// By the names of the files, which are random, in the order of their last use.
    private final LinkedHashMap<String, Entry> indexes = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<SharedSeries, SharedSeries> distinctSeries = new HashMap<>();
    private long sizeBytes;

    /// Large ones that have left the cache, so that queries share those that one of them still has.
    private final Map<String, WeakReference<DataFileIndex>> evicted = new HashMap<>();

    /// By the hash of a name, so that two threads do not read the same series.
    private final List<ReentrantLock> reading =
            Stream.generate(ReentrantLock::new).limit(64).toList();

    /// What is known of a file without reading it.
    public Optional<DataFileIndex> known(String name) {
        lock.lock();
        try {
            return Optional.ofNullable(indexes.get(name))
                    .map(Entry::index)
                    .or(() -> Optional.ofNullable(evicted.get(name)).map(WeakReference::get));
        } finally {
            lock.unlock();
        }
    }

    public DataFileIndex get(String name, RangeReader file, TableSchema schema) throws IOException {
        var own = reading.get(Math.floorMod(name.hashCode(), reading.size()));
        own.lock();
        try {
            return findOrRead(name, file, schema);
        } finally {
            own.unlock();
        }
    }

    private DataFileIndex findOrRead(String name, RangeReader file, TableSchema schema)
            throws IOException {
        var known = known(name);
        if (known.isPresent()) {
            return known.get();
        }
        var read = read(file, schema);
        var series = new SharedSeries(read.series());
        lock.lock();
        try {
            return known(name).orElseGet(() -> add(name, read, series));
        } finally {
            lock.unlock();
        }
    }

    void clear() {
        lock.lock();
        try {
            indexes.clear();
            evicted.clear();
            distinctSeries.clear();
            sizeBytes = 0;
        } finally {
            lock.unlock();
        }
    }

    /// The caller holds the lock.
    private DataFileIndex add(String name, DataFileIndex read, SharedSeries own) {
        var shared = distinctSeries.computeIfAbsent(own, _ -> own);
        var index = new DataFileIndex(read.footer(), read.index(), shared.series);
        indexes.put(name, new Entry(index, shared));
        sizeBytes += index.sizeBytes() + (shared.files++ == 0 ? shared.sizeBytes : 0);
        while (sizeBytes > BYTES_MAX && indexes.size() > 1) {
            var first = indexes.pollFirstEntry();
            var oldest = first.getValue();
            if (oldest.index.series().count() >= MANY_SERIES) {
                evicted.values().removeIf(each -> each.refersTo(null));
                evicted.put(first.getKey(), new WeakReference<>(oldest.index));
            }
            sizeBytes -= oldest.index.sizeBytes();
            if (--oldest.series.files == 0) {
                distinctSeries.remove(oldest.series);
                sizeBytes -= oldest.series.sizeBytes;
            }
        }
        return index;
    }

    private static DataFileIndex read(RangeReader file, TableSchema schema) throws IOException {
        var footer = ParquetFooter.read(file);
        var all = FileSeries.load(file, footer, schema);
        return new DataFileIndex(footer, all.rows(), new SeriesTable.View(all.count(), all.tags()));
    }
}
