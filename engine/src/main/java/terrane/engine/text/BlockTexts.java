package terrane.engine.text;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.engine.page.PlainTexts;
import terrane.engine.page.ScanCache;

/// The [TextFilter]s of one field of long texts in a block of a memtable, for one thread.
public final class BlockTexts implements AutoCloseable {
    private final TextFilters filters;
    private final Reader reader;

    /// The rows of the page at hand.
    private int firstRow;

    private int endRow;

    /// Copies some rows of the field.
    public interface Reader {
        ColumnValues.Bytes read(int from, int to);
    }

    /// @param block its key in the cache
    public BlockTexts(ScanCache.Key block, int columnId, ScanCache cache, Reader reader) {
        this.filters = new TextFilters(block, columnId, cache);
        this.reader = reader;
    }

    /// As [FileTexts#ruleOut], for a whole page.
    public @Nullable TextFilter ruleOut(TextFilter.Probe probe, int pageStart, int pageEnd) {
        if (pageStart != firstRow || pageEnd != endRow) {
            leavePage();
            firstRow = pageStart;
            endRow = pageEnd;
        }
        return filters.ruleOut(probe, firstRow);
    }

    private void leavePage() {
        filters.leave(
                () -> PlainTexts.of(firstRow, reader.read(firstRow, endRow)), firstRow, endRow);
    }

    @Override
    public void close() {
        leavePage();
    }
}
