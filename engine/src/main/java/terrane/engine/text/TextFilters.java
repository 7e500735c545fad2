package terrane.engine.text;

import org.jspecify.annotations.Nullable;

import terrane.engine.page.PlainTexts;
import terrane.engine.page.ScanCache;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;

/// Finds and makes the [TextFilter]s of one field in a data file, for one thread. A filter takes
/// half as long to make as its page to unpack, so only the second search of a page makes it.
final class TextFilters {
    /// Pages that begin within so many rows count as one when their searches are remembered.
    private static final int MARK_ROWS = 16;

    private final String name;
    private final int columnId;
    private final long rowCount;
    private final ScanCache cache;

    // Of the page at hand.
    private final Map<TextFilter.Kind, TextFilter> found = new EnumMap<>(TextFilter.Kind.class);
    private final Set<TextFilter.Kind> missed = EnumSet.noneOf(TextFilter.Kind.class);

    private record FiltersOf(int columnId, TextFilter.Kind kind) {}

    private record SearchesOf(int columnId, TextFilter.Kind kind) {}

    /// The pages that were searched without a filter. Threads share it.
    private record Searched(AtomicLongArray pages) implements ScanCache.Entry {
        /// Marks a page, or takes its mark away.
        ///
        /// @return whether it had one
        boolean flip(int firstRow) {
            int place = firstRow / MARK_ROWS;
            long bit = 1L << place;
            return (pages.getAndUpdate(place / Long.SIZE, word -> word ^ bit) & bit) != 0;
        }

        @Override
        public long sizeBytes() {
            return (long) Long.BYTES * pages.length();
        }
    }

    /// @param name of the data file
    TextFilters(String name, int columnId, long rowCount, ScanCache cache) {
        this.name = name;
        this.columnId = columnId;
        this.rowCount = rowCount;
        this.cache = cache;
    }

    /// @param firstRow of the page at hand
    @Nullable TextFilter find(TextFilter.Kind kind, int firstRow) {
        if (!found.containsKey(kind) && !missed.contains(kind)) {
            if (cache.find(key(kind, firstRow)) instanceof TextFilter filter) {
                found.put(kind, filter);
            } else {
                missed.add(kind);
            }
        }
        return found.get(kind);
    }

    /// Ends the work on the page at hand.
    ///
    /// @param page null if it was not unpacked, or has a dictionary
    void leave(@Nullable PlainTexts page, int firstRow, int endRow) {
        for (var kind : missed) {
            var key = key(kind, firstRow);
            if (page != null
                    && searched(kind).flip(firstRow)
                    && cache.admitsSummary(
                            key, TextFilter.sizeBytes(kind, page, endRow - firstRow))) {
                cache.putSummary(key, new TextFilter(kind, page, firstRow, endRow));
            }
        }
        found.clear();
        missed.clear();
    }

    private Searched searched(TextFilter.Kind kind) {
        int words = Math.toIntExact(Math.ceilDiv(rowCount, MARK_ROWS * Long.SIZE));
        var key = new ScanCache.Key(name, new SearchesOf(columnId, kind), 0);
        if (cache.find(key) instanceof Searched known) {
            return known;
        }
        var searched = new Searched(new AtomicLongArray(words));
        if (cache.admitsSummary(key, searched.sizeBytes())) {
            cache.putSummary(key, searched);
        }
        return searched;
    }

    private ScanCache.Key key(TextFilter.Kind kind, int firstRow) {
        return new ScanCache.Key(name, new FiltersOf(columnId, kind), firstRow);
    }
}
