package terrane.engine.series;

import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.table.TableSchema;
import terrane.engine.index.FileIndex;
import terrane.engine.index.IndexBlocks;
import terrane.engine.index.SelectionMemory;
import terrane.engine.index.SeriesFilter;
import terrane.engine.page.ScanCache;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// What queries have learned of data files and memtables.
public final class FileCaches {
    /// A million series take about 60 MB.
    private static final long LAST_ROW_BYTES_MAX = HeapLimit.of(4L << 30, 12);

    /// Ten million rows of ten small integers take 100 MB.
    private static final long BYTES_MAX = HeapLimit.of(8L << 30, 8);

    /// Tens of thousands of answers.
    private static final long ANSWER_BYTES_MAX = HeapLimit.of(16L << 20, 256);

    /// More series of one file would take much of the cache of indexes.
    private static final int PREPARED_SERIES_MAX = 1 << 18;

    private static final FileCaches OF_THIS_PROCESS = new FileCaches();

    private final DataFileIndexCache indexes = new DataFileIndexCache();
    private final ScanCache pages = new ScanCache(BYTES_MAX);
    private final ScanCache answers = new ScanCache(ANSWER_BYTES_MAX);
    private final ScanCache lastRows;
    private final ScanCache ownRows = new ScanCache(HeapLimit.of(1L << 30, 64));
    private final SelectionMemory selections = new SelectionMemory();
    private final MemoryLimiter openFiles =
            new MemoryLimiter("open data files", HeapLimit.of(4L << 30, 3));

    /// What a query needs of a file before it knows which series it wants.
    ///
    /// @param index the root of the index of series, if the file has one
    public record FileHead(ParquetFooter footer, Optional<FileIndex> index)
            implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return footer.sizeBytes() + index.map(FileIndex::sizeBytes).orElse(0L);
        }
    }

    public FileCaches() {
        this(LAST_ROW_BYTES_MAX);
    }

    public FileCaches(long lastRowBytesMax) {
        this.lastRows = new ScanCache(lastRowBytesMax);
    }

    /// What all datanodes of this process use, so that together they take one part of its heap.
    public static FileCaches ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    public void clear() {
        indexes.clear();
        pages.clear();
        answers.clear();
        ownRows.clear();
        lastRows.clear();
    }

    /// @return how many bytes they had
    public long clearPages() {
        long bytes = pages.sizeBytes() + lastRows.sizeBytes();
        pages.clear();
        lastRows.clear();
        return bytes;
    }

    public DataFileIndexCache indexes() {
        return indexes;
    }

    public ScanCache pages() {
        return pages;
    }

    /// For a few bytes that took a scan to find. Among the pages, the next such scan would push
    /// them out.
    public ScanCache answers() {
        return answers;
    }

    /// Where the last rows of many series lie. One large scan would push that out of [#pages].
    public ScanCache lastRows() {
        return lastRows;
    }

    /// Which rows of inherited files a region has; apart for the same reason.
    public ScanCache ownRows() {
        return ownRows;
    }

    public SelectionMemory selections() {
        return selections;
    }

    /// Counts the pages that running scans keep for themselves, one of each file and column.
    public MemoryLimiter openFiles() {
        return openFiles;
    }

    /// Opens the file only if its head is not known.
    public FileHead head(String name, Path path) throws IOException {
        var key = new ScanCache.Key(name, "head", 0);
        if (pages.find(key) instanceof FileHead known) {
            return known;
        }
        try (var file = RangeReader.open(path)) {
            var footer = ParquetFooter.read(file);
            var index = Optional.<FileIndex>empty();
            if (footer.seriesIndex().isPresent()) {
                var place = footer.seriesIndex().get();
                byte[] root = new byte[place.rootLength()];
                file.read(place.position() + place.length() - root.length, root, root.length);
                index = FileIndex.read(IndexBlocks.unpack(root, file.name()));
            }
            var head = new FileHead(footer, index);
            pages.put(key, head);
            return head;
        }
    }

    /// Reads no series.
    public ParquetFooter footer(String name, Path path) throws IOException {
        var known = indexes.known(name);
        return known.isPresent() ? known.get().footer() : head(name, path).footer();
    }

    /// Reads what queries will probably need of a file's series.
    ///
    /// @return false if they will search its index, which loads no series beforehand
    public boolean prepare(String name, Path path, TableSchema schema) throws IOException {
        var stored = head(name, path).index();
        if (stored.isPresent()
                && (SeriesFilter.hasLabels(schema)
                        || stored.get().seriesCount() > PREPARED_SERIES_MAX)) {
            return false;
        }
        var _ = index(name, path, schema);
        return true;
    }

    /// Opens the file only if its index is not known.
    public DataFileIndex index(String name, Path path, TableSchema schema) throws IOException {
        var known = indexes.known(name);
        if (known.isPresent()) {
            return known.get();
        }
        try (var file = RangeReader.open(path)) {
            return indexes.get(name, file, schema);
        }
    }

    /// Decodes the times and the fields with numbers, until the cache has no free room.
    public void preload(String name, Path path, TableSchema schema) throws IOException {
        if (!prepare(name, path, schema)) {
            return;
        }
        var index = index(name, path, schema);
        try (var rows = new DataFileRows(name, path, index, schema.timeIndex().id(), pages)) {
            rows.preload(schema.timeIndex());
            for (var field : schema.fields()) {
                rows.preload(field);
            }
        }
    }
}
