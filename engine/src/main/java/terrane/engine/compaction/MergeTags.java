package terrane.engine.compaction;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.rows.Dictionary;
import terrane.core.rows.TagBytes;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.SeriesIndex;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/// Reads the series of the files of one merge. It keeps each value of a tag once, and estimates
/// what the series will take until the result is written.
final class MergeTags implements AutoCloseable {
    static final long BYTES_MAX = HeapLimit.of(Long.MAX_VALUE, 3);

    /// The datanodes of one process take turns with merges that need more.
    private static final long SMALL_BYTES = HeapLimit.of(Long.MAX_VALUE, 16);

    private static final Semaphore LARGE_MERGES = new Semaphore(1, true);

    /// A value is also ranked, and gets postings and a copy in the result's index.
    private static final int VALUE_FACTOR = 2;

    /// Of a series of one file, beside the codes of its tags: its key and its rows.
    private static final int SERIES_BYTES = 24;

    private final List<Column> tags;
    private final long bytesMax;
    private final List<Dictionary> values = new ArrayList<>();

    /// With the codes of [#values].
    private final List<SeriesIndex> files = new ArrayList<>();

    private long seriesCount;
    private boolean isLarge;

    MergeTags(List<Column> tags, long bytesMax) {
        this.tags = tags;
        this.bytesMax = bytesMax;
        tags.forEach(_ -> values.add(new Dictionary()));
    }

    /// @throws TerraneException.Rejected with code TOO_LARGE as soon as several files need too much
    void read(ParquetReader file) throws IOException {
        int[] ids = tags.stream().mapToInt(Column::id).toArray();
        var index =
                SeriesIndex.read(
                        file, ids, (tag, runs) -> codes(tag, runs.texts(), runs.numbers()));
        seriesCount += index.seriesCount();
        checkMemory();
        files.add(index);
    }

    private int[] codes(int tag, byte[][] texts, long[] numbers) throws InterruptedIOException {
        checkMemory();
        int[] codes = new int[Math.max(texts.length, numbers.length)];
        for (int i = 0; i < codes.length; i++) {
            byte[] value = texts.length > 0 ? texts[i] : bytes(tags.get(tag).type(), numbers[i]);
            codes[i] = values.get(tag).code(value, 0, value.length);
        }
        return codes;
    }

    private static byte[] bytes(ColumnType type, long number) {
        return type.physical() == ColumnType.Physical.DOUBLE
                ? TagBytes.of(Double.longBitsToDouble(number))
                : TagBytes.of(type, number);
    }

    private void checkMemory() throws InterruptedIOException {
        long bytes =
                VALUE_FACTOR * values.stream().mapToLong(Dictionary::sizeBytes).sum()
                        + seriesCount * (SERIES_BYTES + (long) Integer.BYTES * tags.size());
        if (bytes > bytesMax && !files.isEmpty()) {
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

    /// Ends the reading, and gives back what only that needed.
    ///
    /// @param names of the files, for messages
    MergedSeries merge(List<String> names) {
        var distinct = values.stream().map(Dictionary::entries).toList();
        values.clear();
        var series = new MergedSeries(files, distinct, names);
        files.clear();
        return series;
    }

    @Override
    public void close() {
        if (isLarge) {
            isLarge = false;
            LARGE_MERGES.release();
        }
    }
}
