package terrane.cli.importing.table;

import terrane.cli.importing.run.DistinctHashes;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.time.Instant;
import java.util.List;

/// Counts how many of the rows of files a table keeps.
final class RowCensus implements AutoCloseable {
    /// Rows that expire within so many seconds count as expired, because the query that counts the
    /// table's rows begins a little later, and by another clock.
    private static final long MARGIN_SECONDS = 60;

    /// @param expired rows before the first second that counts
    /// @param replaced rows of which a later one has the same tags and time
    record Counts(long rows, long expired, long replaced) {
        long kept() {
            return rows - expired - replaced;
        }
    }

    private final TableSchema schema;
    private final List<Column> key;
    private final long firstSecond;

    /// All under `true`.
    private final DistinctHashes<Boolean> keys = new DistinctHashes<>();

    private long rows;
    private long expired;

    RowCensus(TableSchema schema, long firstSecond) {
        this.schema = schema;
        this.firstSecond = firstSecond;
        this.key =
                schema.columns().stream()
                        .filter(column -> column.semantic() != Column.Semantic.FIELD)
                        .toList();
    }

    /// The first second whose rows the table keeps; the lowest number if it has no ttl.
    static long firstSecond(TableSchema schema, Instant now) {
        if (schema.keepsNoRows()) {
            return Long.MAX_VALUE;
        }
        return schema.ttl()
                .map(ttl -> now.getEpochSecond() - ttl.toSeconds() + MARGIN_SECONDS)
                .orElse(Long.MIN_VALUE);
    }

    void add(RowBatch batch) {
        var time = schema.timeIndex();
        long[] times = ((ColumnValues.Longs) batch.column(time.id()).orElseThrow()).values();
        long units = time.type().unitsPerSecond();
        long[] hashes = isAppend() ? new long[0] : RowHashes.of(batch, key);
        rows += batch.rowCount();
        for (int row = 0; row < batch.rowCount(); row++) {
            if (Math.floorDiv(times[row], units) < firstSecond) {
                expired++;
            } else if (!isAppend()) {
                keys.add(true, hashes[row]);
            }
        }
    }

    private boolean isAppend() {
        return schema.mergeMode() == MergeMode.APPEND;
    }

    /// Call it once, at the end.
    Counts counts() {
        return new Counts(rows, expired, isAppend() ? 0 : rows - expired - keys.count(true));
    }

    @Override
    public void close() {
        keys.close();
    }
}
