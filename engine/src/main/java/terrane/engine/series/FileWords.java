package terrane.engine.series;

import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.parquet.WordFilters;
import terrane.engine.text.WordSearch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Asks the [WordFilters] of one data file. Not thread-safe.
final class FileWords {
    private final List<WordSearch> searches;
    private final ParquetFooter footer;
    private final OpenFile file;

    private int lastFilter = -1;
    private boolean mayLastMatch;

    /// Belongs to a source, which closes it.
    interface OpenFile {
        RangeReader get() throws IOException;
    }

    FileWords(List<WordSearch> searches, ParquetFooter footer, OpenFile file) {
        this.searches = searches;
        this.footer = footer;
        this.file = file;
    }

    /// Leaves out the rows whose filters lack the words that a condition needs.
    List<SourceRows> narrow(SourceRows rows) throws IOException {
        var found = new ArrayList<SourceRows>();
        for (int from = rows.from(); from < rows.to(); ) {
            int filter = from / WordFilters.ROWS;
            int to = (int) Math.min(rows.to(), (filter + 1L) * WordFilters.ROWS);
            if (mayMatch(filter)) {
                boolean isAdjacent = !found.isEmpty() && found.getLast().to() == from;
                found.add(
                        new SourceRows(
                                rows.source(),
                                rows.number(),
                                isAdjacent ? found.removeLast().from() : from,
                                to));
            }
            from = to;
        }
        return found;
    }

    private boolean mayMatch(int filter) throws IOException {
        if (filter != lastFilter) { // many short series have one filter
            lastFilter = filter;
            mayLastMatch = WordSearch.mayAllMatch(searches, file.get(), footer, filter);
        }
        return mayLastMatch;
    }
}
