package terrane.engine.text;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.BatchColumns;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.page.ScanCache;
import terrane.engine.parquet.WordFilters;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// Finds the records of a memtable that may have some words. The first search makes a filter for
/// each record, and leaves it in the cache.
///
/// @param searches all of which a row must meet
public record MemtableWords(List<WordSearch> searches, TableSchema schema, ScanCache cache) {
    /// A smaller record is read as fast as its filter is found.
    private static final int ROWS_MIN = 32;

    private record Filter(byte[] blocks) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return blocks.length;
        }
    }

    /// @return empty if more than half of the rows are left. Then sorted blocks are faster
    public Optional<List<BatchColumns>> find(
            MemtableSnapshot memtable, TimeRange times, BitSet series) {
        var found = new ArrayList<BatchColumns>();
        long keptRows = 0;
        long rows = 0;
        for (var record : memtable.batches(times, series::get).toList()) {
            rows += record.rowCount();
            if (record.rowCount() < ROWS_MIN || mayMatch(memtable, record)) {
                found.add(record);
                keptRows += record.rowCount();
            }
        }
        return 2 * keptRows > rows ? Optional.empty() : Optional.of(found);
    }

    private boolean mayMatch(MemtableSnapshot memtable, BatchColumns record) {
        return searches.stream()
                .allMatch(search -> search.mayMatch(filter(memtable, record, search.columnId())));
    }

    private byte[] filter(MemtableSnapshot memtable, BatchColumns record, int columnId) {
        var key = new ScanCache.Key(memtable.identity(), record.offset(), columnId);
        if (cache.find(key) instanceof Filter known) {
            return known.blocks();
        }
        var values = record.column(StoredColumn.of(schema.column(columnId).orElseThrow()));
        byte[] blocks =
                WordFilters.inMemory(
                        values.map(texts -> ((ColumnValues.Bytes) texts).dictionary())
                                .orElse(new byte[0][]));
        cache.put(key, new Filter(blocks));
        return blocks;
    }
}
