package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.memtable.SeriesTable.TagView;
import terrane.engine.page.SparsePage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.WeakHashMap;

/// Collects rows of runs, column by column.
public final class RowCollector {
    /// See [#hasMuchText].
    private static final long PART_TEXT_BYTES = HeapLimit.of(8L << 20, 256);

    private final List<Column> columns;

    /// For each column its place in the request, or -1 for a tag.
    private final int[] places;

    private final RowConditions conditions;
    private final ValueCollector[] values;

    /// For each source the tags of its series, by column.
    private final WeakHashMap<SeriesTable.View, @Nullable Tag[]> tagsOfSource = new WeakHashMap<>();

    private int count;

    /// A tag of all series of a source.
    private static final class Tag {
        /// For each series 0 for null, otherwise 1 more than the place of its value.
        private final int[] codes;

        private final TagView view;
        private @Nullable ColumnValues values;

        /// For each of these codes 1 more than the one in the collector; 0 if it is not there yet.
        private final int[] collected;

        Tag(TagView tag) {
            codes = tag.codes();
            view = tag;
            collected = new int[tag.valueCount() + 1];
        }

        ColumnValues values() {
            if (values == null) {
                values = TagValues.distinct(view);
            }
            return values;
        }
    }

    /// @param columns of the result
    public RowCollector(SeriesRequest request, List<Column> columns) {
        this.columns = columns;
        this.places = request.places(columns);
        this.conditions = new RowConditions(request);
        this.values = columns.stream().map(ValueCollector::new).toArray(ValueCollector[]::new);
    }

    /// Adds the rows of a run that meet all conditions.
    public void add(SeriesRun run) throws IOException {
        add(run, run.from(), run.to());
    }

    /// Adds those of some times only.
    public void add(SeriesRun run, TimeRange range) throws IOException {
        var times = ((ColumnValues.Longs) run.values(SeriesRequest.TIME)).values();
        int from = run.from();
        int to = run.to();
        while (from < to && times[from] < range.from()) {
            from++;
        }
        while (from < to && times[to - 1] > range.to()) {
            to--;
        }
        add(run, from, to);
    }

    private void add(SeriesRun run, int from, int to) throws IOException {
        int rows = conditions.select(run, from, to);
        if (rows > 0) {
            add(run, conditions.selected(), rows);
        }
    }

    /// Adds the last row of each run, whether it meets the conditions or not.
    void addLast(List<SeriesRun> runs) throws IOException {
        ValueCollector.checkLastBytes(cellBytes(count + runs.size()));
        var tagsOfRun = new ArrayList<@Nullable Tag[]>();
        var narrowed = new ArrayList<SeriesRun>();
        for (var run : runs) {
            narrowed.add(SourcePages.narrow(run, new int[] {run.to() - 1}, 1).run());
            tagsOfRun.add(tagsOfSource.computeIfAbsent(run.series(), this::tags));
        }
        for (int i = 0; i < places.length; i++) {
            long ofOthers = values[i].hasTexts() ? textBytes() - values[i].textBytes() : 0;
            for (int number = 0; number < runs.size(); number++) {
                var run = narrowed.get(number);
                if (places[i] >= 0) {
                    values[i].add(run.values(places[i]), run.to() - 1);
                    ValueCollector.checkLastBytes(ofOthers + values[i].textBytes());
                } else {
                    addTag(values[i], tagsOfRun.get(number)[i], run.number(), 1);
                }
            }
        }
        count += runs.size();
    }

    /// Adds some rows of a run, whether they meet the conditions or not.
    ///
    /// @param rows places in the run's values; the first `rowCount` are in use
    public void add(SeriesRun run, int[] rows, int rowCount) throws IOException {
        add(run, places, rows, rowCount);
    }

    /// The same for a run of another request.
    ///
    /// @param places see [SeriesRequest#places]
    public void add(SeriesRun run, int[] places, int[] rows, int rowCount) throws IOException {
        var chosen = SourcePages.narrow(run, rows, rowCount);
        var tags = tagsOfSource.computeIfAbsent(run.series(), this::tags);
        for (int i = 0; i < places.length; i++) {
            var texts = places[i] < 0 ? null : SourcePages.texts(run, places[i]);
            if (texts != null) {
                values[i].add(texts, run.firstRow(), rows, rowCount);
            } else if (places[i] < 0) {
                addTag(values[i], tags[i], run.number(), rowCount);
            } else if (!addIfSparse(i, places[i], run, rows, rowCount)) {
                values[i].add(chosen.run().values(places[i]), chosen.rows(), rowCount);
            }
        }
        count += rowCount;
    }

    private boolean addIfSparse(int column, int place, SeriesRun run, int[] rows, int rowCount)
            throws IOException {
        var pages = run.pages();
        if (pages == null
                || rowCount == 0
                || place == SeriesRequest.TIME
                || columns.get(column).type().physical() == ColumnType.Physical.BYTES) {
            return false;
        }
        var page = pages.page(place, run.firstRow() + rows[0]);
        boolean isSparse = page == null || page instanceof SparsePage;
        if (isSparse) {
            values[column].add(page, run.firstRow(), rows, rowCount);
        }
        return isSparse;
    }

    private @Nullable Tag[] tags(SeriesTable.View series) {
        var tags = new @Nullable Tag[places.length];
        for (int i = 0; i < places.length; i++) {
            var tag = places[i] < 0 ? series.tag(columns.get(i).id()) : Optional.<TagView>empty();
            tags[i] = tag.map(Tag::new).orElse(null);
        }
        return tags;
    }

    private static void addTag(ValueCollector column, @Nullable Tag tag, int number, int rowCount) {
        int code = tag == null ? 0 : tag.codes[number];
        if (tag == null || code == 0) {
            column.addNulls(rowCount);
        } else if (column.hasCodes()) {
            if (tag.collected[code] == 0) {
                tag.collected[code] = 1 + column.code(tag.view.value(code - 1));
            }
            column.repeat(tag.collected[code] - 1, rowCount);
        } else {
            column.repeat(tag.values(), code - 1, rowCount);
        }
    }

    public int count() {
        return count;
    }

    /// Of the fields.
    public long textBytes() {
        long bytes = 0;
        for (var column : values) {
            bytes += column.textBytes();
        }
        return bytes;
    }

    public long sizeBytes() {
        return cellBytes(count) + textBytes();
    }

    /// What so many rows take beside the texts of their fields.
    long cellBytes(int rowCount) {
        return (long) Long.BYTES * rowCount * values.length;
    }

    /// Whether the rows should be passed on, however few they are.
    public boolean hasMuchText() {
        return textBytes() > PART_TEXT_BYTES;
    }

    /// The rows so far, column by column; they change with the next row.
    public List<ColumnValues> values() {
        return Arrays.stream(values).map(ValueCollector::values).toList();
    }

    ColumnValues lastColumn() {
        return values[values.length - 1].values();
    }

    /// Forgets all rows but some.
    ///
    /// @param order numbers of rows, in the order in which they stand afterwards
    public void keep(int[] order) {
        count = order.length;
        Arrays.setAll(values, i -> values[i].ordered(order));
    }

    public void clear() {
        count = 0;
        for (var column : values) {
            column.clear();
        }
        for (var tags : tagsOfSource.values()) {
            for (var tag : tags) {
                if (tag != null) {
                    Arrays.fill(tag.collected, 0);
                }
            }
        }
    }
}
