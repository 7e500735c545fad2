package terrane.engine.parquet;

import java.util.Arrays;
import java.util.BitSet;

/// Where the pages and row groups of a data file end: at the same rows in all columns, and with a
/// series wherever that is possible, so that a query for one series decodes few rows of others.
public final class PageLayout {
    /// Measured with DuckDB: scans take 30 % longer with pages of 8,192 rows, and up to 25 % less
    /// with one page per row group, but then a query for one series decodes the whole group.
    public static final int PAGE_ROWS_MAX = 16_384;

    /// What DuckDB reads or skips at a time; its own default.
    public static final int GROUP_ROWS_MAX = 122_880;

    /// Each row group has the values of its tags again. With few rows of each series they are most
    /// of a file of metrics.
    private static final int LARGE_GROUP_ROWS_MAX = 1 << 19;

    private static final int FEW_ROWS = 8;

    private int[] pageEnds = new int[16];
    private int pageCount;
    private int[] groupEnds = new int[4];
    private int groupCount;
    private int seriesCount;
    private int groupRowsMax = GROUP_ROWS_MAX;

    /// The pages with which a row group must begin.
    private BitSet firstPages = new BitSet();

    private PageLayout() {}

    /// @param seriesEnds the row behind each series, ascending; only the first `seriesCount` count
    public static PageLayout of(int[] seriesEnds, int seriesCount) {
        return of(seriesEnds, seriesCount, new BitSet());
    }

    /// @param firstSeries each of them begins a row group
    public static PageLayout of(int[] seriesEnds, int seriesCount, BitSet firstSeries) {
        var layout = new PageLayout();
        layout.seriesCount = seriesCount;
        int start = 0; // of the page
        int whole = 0; // where the last series ends that is in the page with its last row
        for (int i = 0; i < seriesCount; i++) {
            int end = seriesEnds[i];
            if ((end - start > PAGE_ROWS_MAX || firstSeries.get(i)) && whole > start) {
                start = layout.endPage(whole);
                layout.firstPages.set(layout.pageCount, firstSeries.get(i));
            }
            int first = start;
            long rows = (long) end - first;
            long parts = (rows + PAGE_ROWS_MAX - 1) / PAGE_ROWS_MAX;
            for (int part = 1; part < parts; part++) {
                start = layout.endPage(first + (int) (rows * part / parts));
            }
            whole = end;
        }
        if (whole > start) {
            layout.endPage(whole);
        }
        layout.endGroup();
        return layout;
    }

    /// The same pages, in larger row groups if the series have few rows.
    PageLayout forMetrics() {
        if (rowCount() > (long) FEW_ROWS * seriesCount) {
            return this;
        }
        var layout = new PageLayout();
        layout.seriesCount = seriesCount;
        layout.firstPages = firstPages;
        layout.groupRowsMax = LARGE_GROUP_ROWS_MAX;
        for (int page = 0; page < pageCount; page++) {
            layout.endPage(pageEnds[page]);
        }
        layout.endGroup();
        return layout;
    }

    private int endPage(int row) {
        if (row - (groupCount == 0 ? 0 : groupEnds[groupCount - 1]) > groupRowsMax
                || firstPages.get(pageCount)) {
            endGroup();
        }
        if (pageCount == pageEnds.length) {
            pageEnds = Arrays.copyOf(pageEnds, 2 * pageCount);
        }
        pageEnds[pageCount++] = row;
        return row;
    }

    /// Ends the row group with the last page.
    private void endGroup() {
        if (pageCount == 0) {
            return;
        }
        if (groupCount == groupEnds.length) {
            groupEnds = Arrays.copyOf(groupEnds, 2 * groupCount);
        }
        groupEnds[groupCount++] = pageEnds[pageCount - 1];
    }

    public int rowCount() {
        return pageCount == 0 ? 0 : pageEnds[pageCount - 1];
    }

    int seriesCount() {
        return seriesCount;
    }

    int pageCount() {
        return pageCount;
    }

    /// The row behind the page.
    int pageEnd(int page) {
        return pageEnds[page];
    }

    int groupCount() {
        return groupCount;
    }

    /// The row behind the row group.
    int groupEnd(int group) {
        return groupEnds[group];
    }

    int groupStart(int group) {
        return group == 0 ? 0 : groupEnds[group - 1];
    }
}
