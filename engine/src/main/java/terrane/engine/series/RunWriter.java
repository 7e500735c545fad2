package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowWriter;
import terrane.core.table.Column;
import terrane.engine.memtable.SeriesTable;

import java.io.IOException;
import java.util.List;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;

/// Writes the rows of runs that meet all conditions. Stops wherever enough is written, because a
/// run may have many long rows.
public final class RunWriter {
    /// Rows that are tested and written together.
    private static final int ROWS_MAX = 1_024;

    /// About as many bytes are written together.
    private static final int BYTES_MAX = 1 << 17;

    private final List<Column> columns;

    /// For each column its place in the request, or -1 for a tag.
    private final int[] places;

    private final RowConditions conditions;
    private final RowWriter out;
    private final BooleanSupplier isCancelled;
    private final @Nullable ColumnValues[] fields;

    /// By source and column: the values of a tag, and for each series the place of its own.
    private final WeakHashMap<SeriesTable.View, Tags> tagsOfSource = new WeakHashMap<>();

    private record Tags(@Nullable ColumnValues[] values, int[][] codes) {}

    private @Nullable SeriesRun run;

    /// The next row of the run.
    private int next;

    /// The series that the writer has begun.
    private SeriesTable.@Nullable View series;

    private int number;
    private int rowsAtOnce = 64;

    /// Whether the conditions have left so few rows lately that more can be tested at once.
    private boolean isSparse;

    private long rowsRead;

    /// @param columns of the result
    /// @param isCancelled asked now and then; no more rows are read when it is
    public RunWriter(
            SeriesRequest request,
            List<Column> columns,
            RowWriter out,
            BooleanSupplier isCancelled) {
        this.out = out;
        this.isCancelled = isCancelled;
        this.columns = columns;
        this.places = request.places(columns);
        this.conditions = new RowConditions(request);
        this.fields = new ColumnValues[places.length];
    }

    /// How many rows were read so far.
    public long rowsRead() {
        return rowsRead;
    }

    /// Writes rows of a reader until there are about so many bytes.
    ///
    /// @return the number of rows
    public long write(SliceReader in, int bytesMax) throws IOException {
        long written = 0;
        while (out.sizeBytes() < bytesMax && !isCancelled.getAsBoolean()) {
            var current = run;
            if (current == null || next == current.to()) {
                current = in.next().orElse(null);
                run = current;
                if (current == null) {
                    return written;
                }
                next = current.from();
            }
            int end = Math.min(current.to(), next + (isSparse ? ROWS_MAX : rowsAtOnce));
            int count = conditions.select(current, next, end);
            isSparse = count <= rowsAtOnce && !conditions.isEmpty();
            if (count > rowsAtOnce) {
                count = rowsAtOnce;
                end = conditions.selected()[count];
            }
            rowsRead += end - next;
            next = end;
            if (count > 0) {
                write(current, count);
                written += count;
            }
        }
        return written;
    }

    /// Whether the last call of [#write] has stopped before the end.
    public boolean hasMore() {
        return run != null;
    }

    @SuppressWarnings("ReferenceEquality") // two tables number their series alike
    private void write(SeriesRun current, int count) throws IOException {
        if (series != current.series() || number != current.number()) {
            series = current.series();
            number = current.number();
            beginSeries(current);
        }
        var chosen = SourcePages.narrow(current, conditions.selected(), count);
        for (int i = 0; i < places.length; i++) {
            fields[i] = places[i] < 0 ? null : chosen.run().values(places[i]);
        }
        int before = out.sizeBytes();
        out.add(fields, chosen.rows(), count);
        int rowBytes = (out.sizeBytes() - before) / count + 1;
        rowsAtOnce = Math.clamp(BYTES_MAX / rowBytes, 1, ROWS_MAX);
    }

    private void beginSeries(SeriesRun current) {

        var tags = tagsOfSource.computeIfAbsent(current.series(), this::tags);
        int[] rows = new int[places.length];
        var values = tags.values.clone();
        for (int i = 0; i < places.length; i++) {
            if (places[i] < 0) {
                int code = tags.codes[i].length == 0 ? 0 : tags.codes[i][current.number()];
                rows[i] = Math.max(0, code - 1);
                if (code == 0) {
                    values[i] = ColumnValues.nulls(columns.get(i).id(), columns.get(i).type(), 1);
                }
            }
        }
        out.beginSeries(values, rows);
    }

    private Tags tags(SeriesTable.View source) {
        var values = new @Nullable ColumnValues[places.length];
        int[][] codes = new int[places.length][0];
        for (int i = 0; i < places.length; i++) {
            var tag = source.tag(columns.get(i).id());
            if (places[i] < 0 && tag.isPresent()) {
                values[i] = TagValues.distinct(tag.get());
                codes[i] = tag.get().codes();
            }
        }
        return new Tags(values, codes);
    }
}
