package terrane.core.rows;

import terrane.core.RegionId;

/// Rows of one region that become one record in its log.
///
/// @param table for messages
/// @param number of the batch among those of one request for this region, from 0
/// @param bytes a [PackedBatch]
/// @param isUncut whether it may have rows of all regions of the table, of which `region` is one.
///   Its pieces become records then
public record RegionBatch(
        RegionId region,
        String table,
        int number,
        int rowCount,
        int schemaVersion,
        byte[] bytes,
        boolean isUncut) {
    public RegionBatch(
            RegionId region,
            String table,
            int number,
            int rowCount,
            int schemaVersion,
            byte[] bytes) {
        this(region, table, number, rowCount, schemaVersion, bytes, false);
    }

    public RegionBatch numbered(int newNumber) {
        return new RegionBatch(region, table, newNumber, rowCount, schemaVersion, bytes, isUncut);
    }

    /// The same rows, all for one region.
    public RegionBatch to(RegionId other) {
        return new RegionBatch(other, table, number, rowCount, schemaVersion, bytes);
    }

    /// Larger batches are split. This size is efficient, and a write of one client does not delay
    /// another's for long.
    public static final int BYTES_MAX = 1 << 20;

    /// The largest row: a log record may have 4 MiB, including its header.
    public static final int ROW_BYTES_MAX = (4 << 20) - (64 << 10);
}
