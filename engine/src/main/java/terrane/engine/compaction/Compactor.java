package terrane.engine.compaction;

import org.jspecify.annotations.Nullable;

import terrane.core.Invariant;
import terrane.core.WalOffset;
import terrane.core.memory.LargeArrays;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.ColumnPage;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.ParquetWriter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.tags.FileSeries;
import terrane.engine.tags.GroupCuts;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Merges data files into one, without comparing rows: 0.1 µs for each.
///
/// 1. [MergedSeries] goes through the series of all files, which the tag columns tell.
/// 2. [TimeMerge] finds from the times of each series in which order to take its rows.
/// 3. Then one column after the other is copied in that order. So each file is read from its
///    beginning to its end, and only one page of it is in memory.
public final class Compactor implements Closeable {
    private final TableSchema schema;
    private final List<Input> inputs = new ArrayList<>();
    private final MergeTags tags;
    private final MergeSteps steps = new MergeSteps();

    /// Of the rows that were written, once the time index was.
    private long minTime = Long.MAX_VALUE;

    private long maxTime = Long.MIN_VALUE;

    /// Whether the column that is being written is the time index.
    private boolean isTime;

    /// One file, and where its column is read that is being written.
    private static final class Input implements Closeable {
        private final RangeReader file;
        private final ParquetReader reader;
        private final ParquetReader ahead;
        private int fieldId;
        private boolean hasColumn;
        private int row;
        private @Nullable ColumnPage page;

        Input(Path path) throws IOException {
            file = RangeReader.open(path);
            try {
                var footer = ParquetFooter.read(file);
                reader = new ParquetReader(file, footer);
                ahead = new ParquetReader(file, footer);
            } catch (IOException | RuntimeException e) {
                file.close();
                throw e;
            }
        }

        void begin(int column) {
            fieldId = column;
            hasColumn = reader.footer().hasColumn(column);
            row = 0;
            page = null;
        }

        /// The page with the next row.
        ColumnPage page() throws IOException {
            var now = page;
            if (now == null || row >= now.endRow()) {
                now = reader.page(fieldId, row);
                page = now;
            }
            return now;
        }

        void end() {
            reader.forget(fieldId);
            page = null;
        }

        @Override
        public void close() throws IOException {
            reader.close();
            ahead.close();
            file.close();
        }
    }

    /// @param rowCount 0 if nothing is left; then there is no file
    ///
    /// @param times of its rows
    /// @param hasState whether it has the column `__state`
    public record Output(long sizeBytes, long rowCount, TimeRange times, boolean hasState) {}

    /// Merges files and syncs the result.
    ///
    /// @param files of one region, from the oldest to the newest. No other file of the region may
    ///   have rows of their times and of the log between them
    /// @param older the times of the region's older files. Deleted rows are dropped where no older
    ///   file can have them
    /// @param schema the region's, now: the result has all its columns
    /// @param lastOffset the greatest of the files
    /// @param target must not exist. Nothing is left of it when this fails
    /// @throws terrane.core.TerraneException.Corrupt if a file is damaged
    /// @throws terrane.core.TerraneException.Rejected with code TOO_LARGE if they have too many
    ///   series
    public static Output merge(
            List<Path> files,
            List<TimeRange> older,
            TableSchema schema,
            WalOffset lastOffset,
            Path target)
            throws IOException {
        Invariant.check(files.size() <= MergeSteps.FILES_MAX, "too many files=%d", files.size());
        try (var compactor = new Compactor(schema)) {
            for (var path : files) {
                compactor.inputs.add(new Input(path));
            }
            return compactor.write(older, lastOffset, target);
        }
    }

    /// Writes some rows of a file, with their states, and syncs the result.
    ///
    /// @param target must not exist. Nothing is left of it when this fails
    /// @return empty, without a file, if the sieve keeps all rows
    /// @throws terrane.core.TerraneException.Corrupt if the file is damaged
    public static Optional<Output> sift(
            Path file, RowSieve sieve, TableSchema schema, WalOffset lastOffset, Path target)
            throws IOException {
        try (var compactor = new Compactor(schema)) {
            compactor.inputs.add(new Input(file));
            return compactor.sift(sieve, lastOffset, target);
        }
    }

    private Optional<Output> sift(RowSieve sieve, WalOffset lastOffset, Path target)
            throws IOException {
        var input = inputs.getFirst();
        var all = readSeries();
        var kept = sieve.choose(input.reader, all.getFirst(), schema);
        if (kept.cardinality() == input.reader.footer().rowCount()) {
            return Optional.empty();
        }
        var series = new MergedSeries(all, tags.names());
        int[] ends = order(series, each -> addKept(kept, each.firstRow(0), each.endRow(0)));
        return Optional.of(write(series, ends, lastOffset, target));
    }

    private void addKept(BitSet kept, int from, int to) throws IOException {
        var reader = inputs.getFirst().reader;
        int stateId = FileColumn.STATE.fieldId();
        boolean hasState = reader.footer().hasColumn(stateId);
        for (int row = from; row < to; row++) {
            steps.add(0, kept.get(row) ? MergeSteps.Action.COPY : MergeSteps.Action.SKIP, 1);
            if (hasState && kept.get(row)) {
                var page = reader.page(stateId, row);
                int state = (int) page.longs()[row - page.firstRow()];
                if (state != FileColumn.ORDINARY) {
                    steps.mark(state);
                }
            }
        }
    }

    private Compactor(TableSchema schema) {
        this.schema = schema;
        this.tags = new MergeTags(schema, MergeTags.BYTES_MAX);
    }

    private List<FileSeries> readSeries() throws IOException {
        try {
            for (var input : inputs) {
                tags.read(input.file, input.reader);
            }
            return tags.merge();
        } catch (UncheckedIOException e) {
            throw new IOException("cannot read an index of series", e);
        }
    }

    private Output write(List<TimeRange> older, WalOffset lastOffset, Path target)
            throws IOException {
        var cursors = new ArrayList<TimeMerge.TimeCursor>();
        for (var input : inputs) {
            int timeId = schema.timeIndex().id();
            cursors.add(
                    new TimeMerge.TimeCursor(cursors.size(), input.reader, input.ahead, timeId));
        }
        var series = new MergedSeries(readSeries(), tags.names());
        int[] ends = order(series, new TimeMerge(cursors, schema.mergeMode(), older, steps)::add);
        return write(series, ends, lastOffset, target);
    }

    private Output write(MergedSeries series, int[] ends, WalOffset lastOffset, Path target)
            throws IOException {
        if (steps.rowCount() == 0) {
            return new Output(0, 0, new TimeRange(minTime, maxTime), false);
        }
        var groups = new GroupCuts();
        IntStream.range(0, schema.tags().size())
                .forEach(tag -> groups.addTag(series.values(tag), () -> series.codes(tag)));
        var layout = groups.layout(ends, series.chosenCount());
        try (var file = new ParquetWriter(target, schema, layout, steps.hasState())) {
            int tag = 0;
            for (var column : schema.columns()) {
                if (column.semantic() == Column.Semantic.TAG) {
                    file.writeTag(column.id(), series.values(tag), series.codes(tag), ends);
                    tag++;
                } else {
                    writeColumn(file, column);
                }
            }
            int[] wholeFile = {steps.rowCount()};
            long[] version = {lastOffset.value()};
            file.writeRuns(FileColumn.OFFSET.fieldId(), version, new int[1], wholeFile);
            file.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], wholeFile);
            if (steps.hasState()) {
                steps.writeStates(file);
            }
            var times = new TimeRange(minTime, maxTime);
            return new Output(file.finish(), steps.rowCount(), times, steps.hasState());
        }
    }

    /// Adds the steps for the series that was advanced to.
    private interface Planner {
        void add(MergedSeries series) throws IOException;
    }

    /// @return the row behind each series of the result
    private int[] order(MergedSeries series, Planner planner) throws IOException {
        int[] ends = new int[64];
        while (series.advance()) {
            int before = steps.rowCount();
            planner.add(series);
            if (series.chosenCount() == ends.length) {
                ends = Arrays.copyOf(ends, LargeArrays.doubled(ends.length));
            }
            if (steps.rowCount() > before) {
                ends[series.chosenCount()] = steps.rowCount();
                series.choose();
            }
        }
        return ends;
    }

    private void writeColumn(ParquetWriter file, Column column) throws IOException {
        isTime = column.semantic() == Column.Semantic.TIMESTAMP;
        inputs.forEach(input -> input.begin(column.id()));
        file.begin(column.id());
        var newest = new NewestValue();
        for (int step = 0; step < steps.count(); step++) {
            var input = inputs.get(steps.file(step));
            int rows = steps.rows(step);
            switch (steps.action(step)) {
                case COPY -> copy(file, column, input, rows);
                case SKIP -> input.row += rows;
                case COMBINE -> newest.add(input);
                case COMBINE_LAST -> {
                    newest.add(input);
                    newest.write(file);
                }
            }
        }
        file.end();
        inputs.forEach(Input::end);
    }

    private void copy(ParquetWriter file, Column column, Input input, int rows) throws IOException {
        if (!input.hasColumn) {
            // The file is older than the column, and so are all of its rows.
            if (column.initialValue().isPresent()) {
                file.append(column.initialValue().get().value(), rows);
            } else {
                file.appendNulls(rows);
            }
            return;
        }
        int end = input.row + rows;
        while (input.row < end) {
            var page = input.page();
            int count = Math.min(end, page.endRow()) - input.row;
            append(file, page, input.row, count);
            input.row += count;
        }
    }

    private void append(ParquetWriter file, ColumnPage page, int row, int count)
            throws IOException {
        file.append(page, row, count);
        if (isTime) {
            int from = row - page.firstRow();
            for (int i = from; i < from + count; i++) {
                minTime = Math.min(minTime, page.longs()[i]);
                maxTime = Math.max(maxTime, page.longs()[i]);
            }
        }
    }

    /// The newest value of a field that is not null, among the versions of one row. Each version is
    /// in another file, whose page stays as it is until the row is written.
    private final class NewestValue {
        private @Nullable ColumnPage page;
        private int row;

        void add(Input input) throws IOException {
            if (input.hasColumn) {
                var own = input.page();
                if (!own.isNull(input.row)) {
                    page = own;
                    row = input.row;
                }
            }
            input.row++;
        }

        void write(ParquetWriter file) throws IOException {
            if (page == null) {
                file.appendNulls(1);
            } else {
                append(file, page, row, 1);
            }
            page = null;
        }
    }

    @Override
    public void close() throws IOException {
        tags.close();
        for (var input : inputs) {
            input.close();
        }
    }
}
