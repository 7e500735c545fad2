package terrane.engine.version;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.merge.RowRanges;
import terrane.engine.page.ScanCache;
import terrane.engine.page.ValuePage;
import terrane.engine.parquet.FileColumn;
import terrane.engine.series.SortedSource;

import java.io.IOException;
import java.util.stream.IntStream;

/// The rows of which two sources both have a version.
///
/// @param older in the older source
/// @param newer in the newer one, without those that are deleted or were written after a delete
record SharedRows(RowRanges older, RowRanges newer) implements ScanCache.Entry {
    /// @param partners for each series of the older source its number in the newer one, or -1
    static SharedRows find(SortedSource older, SortedSource newer, int[] partners)
            throws IOException {
        var search = new Search(older, newer);
        for (int series = 0; series < partners.length; series++) {
            if (partners[series] >= 0) {
                search.compare(series, partners[series]);
            }
        }
        return search.found.build();
    }

    static final class Builder {
        private final RowRanges.Builder inOlder = new RowRanges.Builder();
        private final RowRanges.Builder inNewer = new RowRanges.Builder();
        private final SortedSource newerSource;

        Builder(SortedSource newerSource) {
            this.newerSource = newerSource;
        }

        void add(int olderRow, int newerRow) throws IOException {
            inOlder.add(olderRow, olderRow + 1);
            if (newerSource.state(newerRow) == FileColumn.ORDINARY) {
                inNewer.add(newerRow, newerRow + 1);
            }
        }

        SharedRows build() {
            return new SharedRows(inOlder.build(), inNewer.build());
        }
    }

    private static final class Search {
        private final Builder found;
        private final TimeCursor older;
        private final TimeCursor newer;

        Search(SortedSource older, SortedSource newer) {
            this.found = new Builder(newer);
            this.older = new TimeCursor(older);
            this.newer = new TimeCursor(newer);
        }

        void compare(int olderSeries, int newerSeries) throws IOException {
            if (!newer.begin(newerSeries) || !older.begin(olderSeries)) {
                return;
            }
            long time = Long.MIN_VALUE;
            while (newer.seek(time) && older.seek(newer.time())) {
                time = older.time();
                if (time == newer.time()) {
                    found.add(older.take(), newer.take());
                }
            }
        }
    }

    /// The deletes of a source, which hide themselves too.
    static SharedRows deletes(SortedSource source) throws IOException {
        var deletes = new RowRanges.Builder();
        int end = source.endRow(source.series().count() - 1);
        for (int row = 0; row < end; row++) {
            if (source.state(row) == FileColumn.DELETED) {
                deletes.add(row, row + 1);
            }
        }
        return new SharedRows(deletes.build(), RowRanges.NONE);
    }

    /// Whether one of the [#newer] rows lacks a field.
    boolean hasNull(SortedSource newerSource, Column field) throws IOException {
        if (!newerSource.hasColumn(field.id())) {
            return !newer.isEmpty();
        }
        boolean isText = field.type().physical() == ColumnType.Physical.BYTES;
        ValuePage page = null;
        for (int i = 0; i < newer.count(); i++) {
            for (int row = newer.from(i), end; row < newer.to(i); row = end) {
                if (!isText && (page == null || !page.has(row))) {
                    page = newerSource.values(field.id(), row);
                }
                end =
                        Math.min(
                                newer.to(i),
                                page == null
                                        ? newerSource.textsEnd(field.id(), row)
                                        : page.endRow());
                if (page == null
                        ? IntStream.range(0, end - row)
                                .anyMatch(newerSource.texts(field, row, end)::isNull)
                        : page.hasNulls() && page.firstNull(row, end) < end) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public long sizeBytes() {
        return 200 + older.sizeBytes() + newer.sizeBytes(); // with its key
    }
}
