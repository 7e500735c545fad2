package terrane.frontend.write;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.rows.RegionBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.rows.RowBatchSplitter;
import terrane.core.table.Table;
import terrane.frontend.catalog.RegionPruner;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Splits rows by region, into batches that fit into a log record. Rows that are to stay uncut are
/// divided as if their table had one region. So a client that repeats its request with its own key
/// gets the same batches with the same numbers, also after a split or a merge.
final class RowSplitter {
    private final Map<RegionId, List<RegionBatch>> batches = new LinkedHashMap<>();

    private final Function<Table, RegionPruner> partitions;

    private final Predicate<Table> isUncut;

    private RowSplitter(Function<Table, RegionPruner> partitions, Predicate<Table> isUncut) {
        this.isUncut = isUncut;
        this.partitions = partitions;
    }

    /// @return for each region its batches in the order in which they must be written
    /// @throws TerraneException.Rejected if a row is too large
    static Map<RegionId, List<RegionBatch>> split(
            List<TableRows> tables,
            Function<Table, RegionPruner> partitions,
            Predicate<Table> isUncut) {
        var rowSplitter = new RowSplitter(partitions, isUncut);
        tables.forEach(rowSplitter::add);
        return rowSplitter.batches;
    }

    private void add(TableRows rows) {
        if (isUncut.test(rows.table())) {
            rows.batches().stream()
                    .filter(batch -> batch.rowCount() > 0)
                    .forEach(batch -> add(rows, rows.table().regionAt(0), batch));
            return;
        }
        var rule = partitions.apply(rows.table());
        for (var batch : rows.batches()) {
            var cut = RowBatchSplitter.split(batch, rule.locate(batch), rule.regionCount());
            for (int number = 0; number < cut.size(); number++) {
                if (cut.get(number).rowCount() > 0) {
                    add(rows, rows.table().regionAt(number), cut.get(number));
                }
            }
        }
    }

    private void add(TableRows rows, RegionId region, RowBatch batch) {
        var schema = rows.table().schema();
        byte[] bytes =
                rows.isDelete()
                        ? RowBatchCodec.encodeDelete(batch, schema)
                        : RowBatchCodec.encode(batch, schema);
        if (bytes.length <= RegionBatch.BYTES_MAX) {
            put(rows, region, batch.rowCount(), batch.schemaVersion(), bytes);
            return;
        }
        if (batch.rowCount() == 1) {
            checkRow(rows, bytes);
            put(rows, region, 1, batch.schemaVersion(), bytes);
            return;
        }
        int pieces = Math.min(batch.rowCount(), bytes.length / RegionBatch.BYTES_MAX + 1);
        int each = (batch.rowCount() + pieces - 1) / pieces;
        for (int from = 0; from < batch.rowCount(); from += each) {
            int to = Math.min(from + each, batch.rowCount());
            add(rows, region, RowBatchSplitter.select(batch, IntStream.range(from, to).toArray()));
        }
    }

    private static void checkRow(TableRows rows, byte[] bytes) {
        if (bytes.length > RegionBatch.ROW_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a row of table '%s' takes %d bytes, at most %d are possible; nothing was"
                            + " written",
                    rows.table().name().table(),
                    bytes.length,
                    RegionBatch.ROW_BYTES_MAX);
        }
    }

    private void put(TableRows rows, RegionId region, int count, int version, byte[] bytes) {
        var before = batches.computeIfAbsent(region, _ -> new ArrayList<>());
        var table = rows.table().name().table();
        before.add(
                new RegionBatch(
                        region,
                        table,
                        before.size(),
                        count,
                        version,
                        bytes,
                        isUncut.test(rows.table())));
    }
}
