package terrane.engine.compaction;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.table.TableSchema;
import terrane.core.tags.ValueList;
import terrane.core.tags.ValuePacker;
import terrane.engine.index.SeriesFilter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.RangeReader;
import terrane.engine.tags.FileSeries;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.Semaphore;

/// Reads the series of the files of one merge. It keeps each value of a tag once, packed, and
/// estimates what the series will take until the result is written.
final class MergeTags implements AutoCloseable {
    static final long BYTES_MAX = HeapLimit.of(Long.MAX_VALUE, 3);

    /// The datanodes of one process take turns with merges that need more.
    private static final long SMALL_BYTES = HeapLimit.of(Long.MAX_VALUE, 16);

    private static final Semaphore LARGE_MERGES = new Semaphore(1, true);

    /// A value also gets postings, and a copy in the result's index.
    private static final int VALUE_FACTOR = 3;

    /// Of a series of one file, beside the codes of its tags: its key and its rows.
    private static final int SERIES_BYTES = 24;

    private final TableSchema schema;
    private final long bytesMax;
    private final List<String> names = new ArrayList<>();

    /// With sorted values.
    private final List<FileSeries> files = new ArrayList<>();

    /// Of the files, and of the tags that are merged.
    private long heldBytes;

    private boolean isLarge;

    /// Stands at a value of a tag in one file.
    private static final class Cursor {
        final ValueList values;

        /// By 1 more than the code of a value, 1 more than its place among those of all files.
        final int[] ranks;

        int passed;
        byte[] value = new byte[0];

        Cursor(ValueList values) {
            this.values = values;
            this.ranks = new int[values.count() + 1];
        }

        /// @return false at the end
        boolean advance() {
            if (passed == values.count()) {
                return false;
            }
            value = values.get(passed++);
            return true;
        }
    }

    MergeTags(TableSchema schema, long bytesMax) {
        this.schema = schema;
        this.bytesMax = bytesMax;
    }

    /// @param file stays open until [#merge]
    /// @throws TerraneException.Rejected with code TOO_LARGE as soon as several files need too much
    void read(RangeReader file, ParquetReader reader) throws IOException {
        var indexed = FileSeries.ofIndex(file, reader.footer(), schema);
        var series =
                indexed.isPresent() ? indexed.get() : FileSeries.ofColumns(reader, schema).sorted();
        files.add(series);
        names.add(file.name());
        heldBytes += series.count() * (SERIES_BYTES + (long) Integer.BYTES * series.tags().size());
        heldBytes += series.tags().stream().mapToLong(tag -> tag.values().sizeBytes()).sum();
        checkMemory(heldBytes);
    }

    /// Ends the reading, and fails as that does.
    ///
    /// @return the series of each file. They share the sorted values of each tag
    List<FileSeries> merge() throws IOException {
        var values = new ArrayList<ValueList>();
        while (values.size() < schema.tags().size()) {
            values.add(mergeValues(values.size()));
        }
        var merged = files.stream().map(file -> file.with(values)).toList();
        files.clear();
        return merged;
    }

    /// For messages.
    List<String> names() {
        return names;
    }

    /// Also gives the series the codes of the result.
    private ValueList mergeValues(int tag) throws IOException {
        var cursors =
                files.stream().map(file -> new Cursor(file.tags().get(tag).values())).toList();
        var waiting = new PriorityQueue<Cursor>((a, b) -> Arrays.compareUnsigned(a.value, b.value));
        cursors.stream().filter(Cursor::advance).forEach(waiting::add);
        var merged = new ValuePacker(ValuePacker.KEPT_PLAIN_BYTES);
        byte[] last = null;
        while (!waiting.isEmpty()) {
            var least = waiting.remove();
            if (!Arrays.equals(last, least.value)) {
                last = least.value;
                merged.add(last);
                checkMemory(heldBytes + neededBytes(merged));
            }
            least.ranks[least.passed] = merged.count();
            if (least.advance()) {
                waiting.add(least);
            }
        }
        heldBytes += neededBytes(merged);
        for (int file = 0; file < files.size(); file++) {
            int[] codes = files.get(file).tags().get(tag).codes();
            int[] ranks = cursors.get(file).ranks;
            Arrays.setAll(codes, series -> ranks[codes[series]]);
        }
        return merged.values();
    }

    private long neededBytes(ValuePacker values) {
        return VALUE_FACTOR * values.sizeBytes()
                + (SeriesFilter.hasLabels(schema) ? values.indexBytes() : 0);
    }

    private void checkMemory(long bytes) throws InterruptedIOException {
        if (bytes > bytesMax && files.size() > 1) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "files have too many series to be merged; split the region, or give the"
                            + " datanode more heap: limit_bytes=%d",
                    bytesMax);
        }
        if (bytes > SMALL_BYTES && !isLarge) {
            try {
                LARGE_MERGES.acquire();
                isLarge = true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the merge was cancelled");
            }
        }
    }

    @Override
    public void close() {
        if (isLarge) {
            isLarge = false;
            LARGE_MERGES.release();
        }
    }
}
