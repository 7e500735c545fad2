package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.TimePage;
import terrane.engine.page.ValuePage;
import terrane.engine.text.FileTexts;
import terrane.engine.text.TextFilter;
import terrane.engine.text.TextFunction;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The page of each field of a source that was asked for last. Most rows lie in the page of those
/// before them.
public final class SourcePages {
    /// A smaller part of a series is worth a copy of its own.
    private static final int PART_MIN = 8;

    private final SortedSource source;
    private final List<Column> columns;
    private final @Nullable ValuePage[] pages;
    private final @Nullable FileTexts[] texts;

    /// @param columns as in a [SeriesRequest]
    public SourcePages(SortedSource source, List<Column> columns) {
        this.source = source;
        this.columns = columns;
        this.pages = new ValuePage[columns.size()];
        this.texts = new FileTexts[columns.size()];
    }

    /// Reads single rows of a run, counted from its [SeriesRun#firstRow].
    ///
    /// @return null unless the column has texts that lie in a file
    public static @Nullable FileTexts texts(SeriesRun run, int place) throws IOException {
        var pages = run.pages();
        return pages == null ? null : pages.texts(place);
    }

    /// Whether a test gives 0 for all texts in some rows of a run.
    ///
    /// @return the filter that shows it; null if the texts must be tested
    public static @Nullable TextFilter ruleOut(
            SeriesRun run, int place, TextFunction test, int from, int to) throws IOException {
        var probe = test.probe();
        var pages = probe == null ? null : run.pages();
        if (probe == null || pages == null) {
            return null;
        }
        var column = pages.columns.get(place);
        return pages.source.hasColumn(column.id())
                ? pages.source.ruleOut(column, probe, run.firstRow() + from, run.firstRow() + to)
                : null;
    }

    private @Nullable FileTexts texts(int place) throws IOException {
        var column = columns.get(place);
        if (texts[place] == null
                && column.type().physical() == ColumnType.Physical.BYTES
                && source.hasColumn(column.id())) {
            texts[place] = source.fileTexts(column);
        }
        return texts[place];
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

    /// Copies some rows of one page.
    ///
    /// @param spare an earlier copy of the column that is not needed any more: the processor's
    ///   cache still has its array
    public ColumnValues copy(int place, int from, int to, @Nullable ColumnValues spare)
            throws IOException {
        var column = columns.get(place);
        int count = to - from;
        if (place == SeriesRequest.TIME) {
            long[] values = longs(spare, count);
            source.times(from).read(from, to, values);
            return new ColumnValues.Longs(column.id(), column.type(), Optional.empty(), values);
        }
        boolean isText = column.type().physical() == ColumnType.Physical.BYTES;
        if (isText && source.hasColumn(column.id())) {
            return source.texts(column, from, to);
        }
        var page = isText ? null : page(place, from);
        if (page == null) {
            return ColumnValues.nulls(column.id(), column.type(), count);
        }
        if (column.type().physical() == ColumnType.Physical.LONG) {
            long[] values = longs(spare, count);
            page.read(from, to, values);
            return new ColumnValues.Longs(
                    column.id(), column.type(), page.validity(from, to), values);
        }
        double[] values =
                spare instanceof ColumnValues.Doubles old && old.values().length >= count
                        ? old.values()
                        : new double[count];
        page.read(from, to, values);
        return new ColumnValues.Doubles(
                column.id(), column.type(), page.validity(from, to), values);
    }

    private static long[] longs(@Nullable ColumnValues spare, int count) {
        return spare instanceof ColumnValues.Longs old && old.values().length >= count
                ? old.values()
                : new long[count];
    }

    /// Some rows of a run.
    ///
    /// @param rows places in its values, in any order
    record Chosen(SeriesRun run, int[] rows) {}

    /// The first `count` of some rows, in a run that has only those from the first to the last of
    /// them, if that spares most of the copying.
    static Chosen narrow(SeriesRun run, int[] rows, int count) {
        if (count == 0 || count > SharedPageSource.ROWS_AT_ONCE / PART_MIN) {
            return new Chosen(run, rows);
        }
        int first = rows[0];
        int last = first;
        for (int i = 1; i < count; i++) {
            first = Math.min(first, rows[i]);
            last = Math.max(last, rows[i]);
        }
        var part = part(run, first, last + 1);
        if (part.isEmpty()) {
            return new Chosen(run, rows);
        }
        int[] moved = new int[count];
        for (int i = 0; i < count; i++) {
            moved[i] = rows[i] - first;
        }
        return new Chosen(part.get(), moved);
    }

    private static Optional<SeriesRun> part(SeriesRun run, int from, int to) {
        long rowsMin = (long) (to - from) * PART_MIN;
        var pages = run.pages();
        if (pages == null) {
            return run instanceof MergedRun merged && rowsMin <= merged.to()
                    ? merged.part(from, to)
                    : Optional.empty();
        }
        int all = pages.source.endRow(run.number()) - pages.source.firstRow(run.number());
        return rowsMin > Math.min(all, SharedPageSource.ROWS_AT_ONCE)
                ? Optional.empty()
                : Optional.of(
                        new Stretch(
                                pages,
                                run.series(),
                                run.number(),
                                run.firstRow() + from,
                                to - from));
    }

    /// Some rows of one page of a flat source.
    public SeriesRun flatRun(int from, int to) {
        return run(0, from, to);
    }

    /// Some rows of one series in one page.
    public SeriesRun run(int number, int from, int to) {
        return new Stretch(this, source.series(), number, from, to - from);
    }

    public int columnCount() {
        return columns.size();
    }

    /// Copies a column each time that it is asked for.
    private record Stretch(
            SourcePages pages, SeriesTable.View series, int number, int firstRow, int to)
            implements SeriesRun {
        @Override
        public int from() {
            return 0;
        }

        @Override
        public ColumnValues values(int column) throws IOException {
            return pages.copy(column, firstRow, firstRow + to, null);
        }
    }

    /// Wide tables have many fields that most series lack.
    private boolean isNull(int column, int row) {
        var group = source.rowGroup(row);
        return group != null && !group.range(columns.get(column)).hasValues();
    }
}
