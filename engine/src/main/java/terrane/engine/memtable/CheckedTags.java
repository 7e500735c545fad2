package terrane.engine.memtable;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.PackedBatch;
import terrane.core.table.TableSchema;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;

/// The tags of a batch that [RowBatchValidator] has checked. Clients send the same series again and
/// again, so whole tag sections repeat. Comparing one takes a hundredth of the time of checking it,
/// both when a client writes and when a datanode replays the log.
///
/// @param schema in which the tags are valid
/// @param bytes of the whole batch
/// @param columnIds of the tags
/// @param bytesOfSeries the length of all tag values of each series
record CheckedTags(
        TableSchema schema,
        int schemaVersion,
        byte[] bytes,
        int from,
        int to,
        List<Integer> columnIds,
        int[] bytesOfSeries) {
    private static final int REMEMBERED_MAX = 64;

    /// Larger batches are not remembered, because they stay in memory.
    private static final int BATCH_BYTES_MAX = 256 << 10;

    /// A request to many regions has many small batches, so these have further places.
    private static final int SMALL_MAX = 512;

    private static final int SMALL_BYTES_MAX = 16 << 10;

    /// Shared by all regions of a process.
    private static final AtomicReferenceArray<@Nullable CheckedTags> REMEMBERED =
            new AtomicReferenceArray<>(REMEMBERED_MAX + SMALL_MAX);

    /// @return null if these tags must be checked
    static @Nullable CheckedTags find(PackedBatch batch, TableSchema schema) {
        var known = REMEMBERED.get(place(batch));
        return known != null && known.isIn(batch, schema) ? known : null;
    }

    private static int place(PackedBatch batch) {
        int sample = SeriesTable.sample(batch.bytes(), batch.tagsFrom(), batch.tagsTo());
        return batch.bytes().length <= SMALL_BYTES_MAX
                ? REMEMBERED_MAX + (sample & (SMALL_MAX - 1))
                : sample & (REMEMBERED_MAX - 1);
    }

    private boolean isIn(PackedBatch batch, TableSchema inSchema) {
        return schema.equals(inSchema)
                && schemaVersion == batch.schemaVersion()
                && bytesOfSeries.length == batch.seriesCount()
                && Arrays.equals(bytes, from, to, batch.bytes(), batch.tagsFrom(), batch.tagsTo());
    }

    /// @param tags of the batch, which are valid in the schema
    static CheckedTags remember(
            PackedBatch batch, TableSchema schema, List<PackedBatch.PackedTag> tags) {
        int[] bytesOfSeries = new int[batch.seriesCount()];
        for (var tag : tags) {
            for (int series = 0; series < bytesOfSeries.length; series++) {
                int code = tag.codes()[series];
                bytesOfSeries[series] += code == 0 ? 0 : tag.lengths()[code - 1];
            }
        }
        var checked =
                new CheckedTags(
                        schema,
                        batch.schemaVersion(),
                        batch.bytes(),
                        batch.tagsFrom(),
                        batch.tagsTo(),
                        tags.stream().map(PackedBatch.PackedTag::columnId).toList(),
                        bytesOfSeries);
        if (batch.bytes().length <= BATCH_BYTES_MAX) {
            REMEMBERED.set(place(batch), checked);
        }
        return checked;
    }

    /// What the tag values take when each row has its own copy.
    long expandedBytes(PackedBatch batch) {
        long expanded = 0;
        if (batch.isCyclic()) {
            for (int row = 0, series = 0; row < batch.rowCount(); row++) {
                expanded += bytesOfSeries[series];
                series = series + 1 == bytesOfSeries.length ? 0 : series + 1;
            }
            return expanded;
        }
        long[] seriesOfRow = new long[batch.rowCount()];
        batch.readSeries(seriesOfRow, 0);
        for (long series : seriesOfRow) {
            expanded += bytesOfSeries[(int) series];
        }
        return expanded;
    }
}
