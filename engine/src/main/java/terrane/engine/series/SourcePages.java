package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.table.Column;
import terrane.engine.page.TimePage;
import terrane.engine.page.ValuePage;

import java.io.IOException;
import java.util.List;

/// The page of each field of a source that was asked for last. Most rows lie in the page of those
/// before them, and all threads share the lock of the cache.
public final class SourcePages {
    private final SortedSource source;
    private final List<Column> columns;
    private final @Nullable ValuePage[] pages;

    /// @param columns as in a [SeriesRequest]
    public SourcePages(SortedSource source, List<Column> columns) {
        this.source = source;
        this.columns = columns;
        this.pages = new ValuePage[columns.size()];
    }

    /// The page has at least the rows of the row's [TimePage].
    ///
    /// @param column the place of a field with numbers
    /// @return null if none of these has a value
    public @Nullable ValuePage page(int column, int row) throws IOException {
        var page = pages[column];
        if (page == null || !page.has(row)) {
            int id = columns.get(column).id();
            page =
                    (page != null || source.hasColumn(id)) && !isNull(column, row)
                            ? source.values(id, row)
                            : null;
            pages[column] = page;
        }
        return page;
    }

    /// Wide tables have many fields that most series lack.
    private boolean isNull(int column, int row) {
        var group = source.rowGroup(row);
        return group != null && !group.range(columns.get(column)).hasValues();
    }
}
