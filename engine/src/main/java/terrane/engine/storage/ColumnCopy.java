package terrane.engine.storage;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetFooter.Extent;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Copies some columns of a data file from the store. The local file is as long as the original and
/// has holes where the other columns are, which take no room on the disk. DuckDB reads it like any
/// other, because it reads only the columns that a query needs.
///
/// @param extents what to copy, in order and without overlaps
record ColumnCopy(
        ObjectStore store,
        String object,
        long sizeBytes,
        List<Extent> extents,
        StoreTraffic traffic) {
    /// Some 20 ms of a fast connection, which is what a request takes anyway.
    private static final int READ_BYTES = 4 << 20;

    private static final int READS_AT_ONCE = 4;

    /// A gap of this size costs less than another request.
    private static final int GAP_BYTES_MAX = 256 << 10;

    /// Reads the footer.
    ///
    /// @param sizeBytes of the whole file, as the manifest says
    /// @throws TerraneException.Corrupt if the object does not exist or is damaged
    static ColumnCopy plan(
            ObjectStore store,
            String object,
            long sizeBytes,
            Set<Integer> fieldIds,
            StoreTraffic traffic)
            throws InterruptedException {
        var extents = new ArrayList<Extent>();
        try (var file = new ObjectRangeReader(store, object, sizeBytes, traffic::addRequest)) {
            var footer = ParquetFooter.read(file);
            fieldIds.forEach(fieldId -> extents.addAll(footer.extents(fieldId)));
            extents.add(footer.tail(file));
        } catch (InterruptedIOException e) {
            Thread.interrupted(); // the new exception reports the interrupt
            var interrupted = new InterruptedException("interrupted during a read of " + object);
            interrupted.initCause(e);
            throw interrupted;
        } catch (IOException e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_FILE, "data file has a wrong footer: object=" + object, e);
        }
        // Gaps take room in the cache, so those of small files are smaller.
        long gapBytesMax = Math.min(GAP_BYTES_MAX, sizeBytes / 1_000);
        return new ColumnCopy(store, object, sizeBytes, merged(extents, gapBytesMax), traffic);
    }

    /// The row groups of a column stand one behind the other, and so do many columns.
    private static List<Extent> merged(List<Extent> extents, long gapBytesMax) {
        extents.sort(Comparator.comparingLong(Extent::start));
        var merged = new ArrayList<Extent>();
        for (var extent : extents) {
            if (!merged.isEmpty() && extent.start() - merged.getLast().end() <= gapBytesMax) {
                var last = merged.removeLast();
                merged.add(new Extent(last.start(), Math.max(last.end(), extent.end())));
            } else {
                merged.add(extent);
            }
        }
        return merged;
    }

    /// What the copy takes on the disk.
    long neededBytes() {
        return extents.stream().mapToLong(extent -> extent.end() - extent.start()).sum();
    }

    /// @throws IOException if the local file cannot be written
    void write(Path target) throws IOException, InterruptedException {
        try (var file = new RandomAccessFile(target.toFile(), "rw")) {
            file.setLength(sizeBytes);

            var reads = new ArrayList<Transfers.Transfer>();
            for (var extent : extents) {
                for (long at = extent.start(); at < extent.end(); at += READ_BYTES) {
                    long position = at;
                    int length = (int) Math.min(READ_BYTES, extent.end() - at);
                    reads.add(() -> copy(position, length, file));
                }
            }
            Transfers.runAll(reads, READS_AT_ONCE);
        }
    }

    private void copy(long position, int length, RandomAccessFile file)
            throws InterruptedException {
        byte[] bytes = new StoredFile(object, sizeBytes).read(store, position, length, traffic);
        synchronized (file) {
            try {
                file.seek(position);
                file.write(bytes);
            } catch (IOException e) {
                throw new TerraneException.Unavailable(
                        ErrorCode.FOLDER_FAILED,
                        "file cache cannot copy columns: object=%s error=%s".formatted(object, e),
                        Duration.ofSeconds(1),
                        e);
            }
        }
    }
}
