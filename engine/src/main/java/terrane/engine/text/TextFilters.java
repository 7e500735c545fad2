package terrane.engine.text;

import org.jspecify.annotations.Nullable;

import terrane.engine.page.PlainTexts;
import terrane.engine.page.ScanCache;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Finds and makes the [TextFilter]s of one field of a source, for one thread. A filter takes half
/// as long to make as its page to search, so only the second search of a page makes it.
final class TextFilters {
    private final Object source;
    private final int columnId;
    private final ScanCache cache;

    // Of the page at hand.
    private final Map<TextFilter.Kind, TextFilter> found = new EnumMap<>(TextFilter.Kind.class);
    private final Set<TextFilter.Kind> missed = EnumSet.noneOf(TextFilter.Kind.class);

    private record FiltersOf(int columnId, TextFilter.Kind kind) {}

    /// @param source as in a [ScanCache.Key]
    TextFilters(Object source, int columnId, ScanCache cache) {
        this.source = source;
        this.columnId = columnId;
        this.cache = cache;
    }

    /// See [FileTexts#ruleOut].
    ///
    /// @param firstRow of the page at hand
    @Nullable TextFilter ruleOut(TextFilter.Probe probe, int firstRow) {
        var kind = probe.kind();
        if (!found.containsKey(kind) && !missed.contains(kind)) {
            if (cache.find(key(kind, firstRow)) instanceof TextFilter filter) {
                found.put(kind, filter);
            } else {
                missed.add(kind);
            }
        }
        var filter = found.get(kind);
        return filter == null || filter.mayPass(probe) ? null : filter;
    }

    /// Ends the work on the page at hand.
    ///
    /// @param page null if its texts are not at hand, or have a dictionary
    void leave(@Nullable Supplier<PlainTexts> page, int firstRow, int endRow) {
        for (var kind : missed) {
            var key = key(kind, firstRow);
            if (page != null && cache.admitsFilter(key)) {
                cache.putFilter(key, new TextFilter(kind, page.get(), firstRow, endRow));
            }
        }
        found.clear();
        missed.clear();
    }

    private ScanCache.Key key(TextFilter.Kind kind, int firstRow) {
        return new ScanCache.Key(source, new FiltersOf(columnId, kind), firstRow);
    }
}
