package terrane.engine.series;

import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.RangeReader;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;

import java.io.IOException;
import java.nio.file.Path;

/// What queries have learned of data files and memtables.
public final class FileCaches {
    /// Ten million rows of ten small integers take 100 MB.
    private static final long BYTES_MAX = HeapLimit.of(1L << 30, 8);

    private static final FileCaches OF_THIS_PROCESS = new FileCaches();

    private final DataFileIndexCache indexes = new DataFileIndexCache();
    private final ScanCache pages = new ScanCache(BYTES_MAX);
    private final MemoryLimiter openFiles =
            new MemoryLimiter("open data files", HeapLimit.of(4L << 30, 3));

    /// What all datanodes of this process use, so that together they take one part of its heap.
    public static FileCaches ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    public DataFileIndexCache indexes() {
        return indexes;
    }

    public ScanCache pages() {
        return pages;
    }

    /// Counts the pages that running scans keep for themselves, one of each file and column.
    public MemoryLimiter openFiles() {
        return openFiles;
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
        var index = index(name, path, schema);
        try (var rows = new DataFileRows(name, path, index, schema.timeIndex().id(), pages)) {
            rows.preload(schema.timeIndex());
            for (var field : schema.fields()) {
                rows.preload(field);
            }
        }
    }
}
