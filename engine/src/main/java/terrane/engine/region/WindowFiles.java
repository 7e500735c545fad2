package terrane.engine.region;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.LargeArrays;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.compaction.FlushCut;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SortedRows;
import terrane.engine.memtable.SortedSeries;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageCompressor;
import terrane.engine.parquet.ParquetWriter;
import terrane.engine.tags.GroupCuts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// The files of one flush, each with the rows of one time window. They are written together, column
/// by column, so that each column is decoded once for each slice of [SortedSeries].
final class WindowFiles {
    private final MemtableSnapshot snapshot;
    private final TableSchema schema;
    private final SortedSeries series;
    private final Path target;
    private final List<Part> parts = new ArrayList<>();

    /// The rows of one file.
    private static final class Part {
        private final Path path;
        private final GroupCuts groups = new GroupCuts();

        /// The series that have rows in it, by their ranks; where these rows begin in their
        /// [SortedRows] and where they end; and where they end in the file.
        private int[] series = new int[64];

        private int[] begins = new int[64];
        private int[] ends = new int[64];
        private int[] endsInFile = new int[64];
        private int seriesCount;

        /// For each slice, how many of the series belong to it or to an earlier one.
        private final List<Integer> sliceEnds = new ArrayList<>();

        private int rowCount;
        private long minTime = Long.MAX_VALUE;
        private long maxTime = Long.MIN_VALUE;
        private boolean hasState;
        private @Nullable ParquetWriter writer;

        Part(Path path) {
            this.path = path;
        }

        void add(int place, int begin, int end, long[] times) {
            if (seriesCount == series.length) {
                series = Arrays.copyOf(series, LargeArrays.doubled(seriesCount));
                begins = Arrays.copyOf(begins, LargeArrays.doubled(seriesCount));
                ends = Arrays.copyOf(ends, LargeArrays.doubled(seriesCount));
                endsInFile = Arrays.copyOf(endsInFile, LargeArrays.doubled(seriesCount));
            }
            rowCount += end - begin;
            series[seriesCount] = place;
            begins[seriesCount] = begin;
            ends[seriesCount] = end;
            endsInFile[seriesCount++] = rowCount;
            minTime = Math.min(minTime, times[begin]);
            maxTime = Math.max(maxTime, times[end - 1]);
        }

        int[] codes(SortedSeries.SortedTag tag) {
            int[] codes = new int[seriesCount];
            Arrays.setAll(codes, i -> tag.codes()[series[i]]);
            return codes;
        }

        ParquetWriter writer() {
            return Objects.requireNonNull(writer);
        }

        /// Takes rows that stand one behind the other, mostly all, in one call.
        interface Range {
            void accept(int from, int count) throws IOException;
        }

        void forEachRange(int slice, Range range) throws IOException {
            int begin = slice == 0 ? 0 : sliceEnds.get(slice - 1);
            int end = sliceEnds.get(slice);
            for (int i = begin; i < end; i++) {
                if (i + 1 == end || ends[i] != begins[i + 1]) {
                    range.accept(begins[begin], ends[i] - begins[begin]);
                    begin = i + 1;
                }
            }
        }
    }

    WindowFiles(MemtableSnapshot snapshot, TableSchema schema, SortedSeries series, Path target) {
        this.snapshot = snapshot;
        this.schema = schema;
        this.series = series;
        this.target = target;
    }

    /// Writes all files, or none if it fails.
    List<FlushedFile> write() throws IOException {
        var files = new ArrayList<FlushedFile>();
        cut();
        for (var column : schema.tags()) {
            var tag = series.tag(column);
            parts.forEach(part -> part.groups.addTag(tag.values(), () -> part.codes(tag)));
        }
        try (var compressor = new PageCompressor()) {
            for (var part : parts) {
                var layout = part.groups.layout(part.endsInFile, part.seriesCount);
                part.writer =
                        new ParquetWriter(part.path, schema, layout, part.hasState, compressor);
            }
            for (var column : schema.columns()) {
                if (column.semantic() == Column.Semantic.TAG) {
                    writeTag(column);
                } else {
                    writeValues(column);
                }
            }
            for (var part : parts) {
                writeVersions(part);
            }
            writeStates();
            for (var part : parts) {
                files.add(finish(part));
            }
            return files;
        } finally {
            for (var part : parts) {
                close(part, files.size() == parts.size());
            }
        }
    }

    /// Divides the rows among the files.
    private void cut() throws IOException {
        var cut = new FlushCut(schema.timeIndex().type());
        snapshot.batches(TimeRange.ALL, _ -> true).forEach(record -> cut.add(record.times()));
        long[] starts = cut.starts();
        for (int i = 0; i < starts.length; i++) {
            parts.add(new Part(i == 0 ? target : Path.of(target + "-" + i)));
        }
        for (int slice = 0; slice < series.sliceCount(); slice++) {
            cut(slice, starts);
        }
        parts.removeIf(part -> part.rowCount == 0); // deletes have taken all its rows
    }

    /// @param starts the first time of each file
    private void cut(int slice, long[] starts) throws IOException {
        var rows = series.rows(slice);
        long[] times = ((Longs) rows.column(schema.timeIndex())).values();
        int rank = series.firstRank(slice);
        int row = 0;
        for (int end : rows.seriesEnds()) {
            for (int i = 0; row < end; i++) {
                int begin = row;
                while (row < end && (i + 1 == starts.length || times[row] < starts[i + 1])) {
                    row++;
                }
                if (row > begin) {
                    parts.get(i).add(rank, begin, row, times);
                }
            }
            rank++;
        }
        long[] states = rows.states().orElse(new long[0]);
        for (var part : parts) {
            part.sliceEnds.add(part.seriesCount);
            part.forEachRange(
                    slice,
                    (from, count) ->
                            part.hasState |=
                                    states.length > 0
                                            && Arrays.stream(states, from, from + count)
                                                    .anyMatch(
                                                            state -> state != FileColumn.ORDINARY));
        }
    }

    private void writeTag(Column column) throws IOException {
        var tag = series.tag(column);
        for (var part : parts) {
            part.writer().writeTag(column.id(), tag.values(), part.codes(tag), part.endsInFile);
        }
    }

    private void writeValues(Column column) throws IOException {
        parts.forEach(part -> part.writer().begin(column.id()));
        for (int slice = 0; slice < series.sliceCount(); slice++) {
            var values = series.rows(slice).column(column);
            for (var part : parts) {
                part.forEachRange(
                        slice, (from, count) -> part.writer().append(values, from, count));
            }
        }
        parts.forEach(part -> part.writer().end());
    }

    private void writeStates() throws IOException {
        var needing = parts.stream().filter(part -> part.hasState).toList();
        needing.forEach(part -> part.writer().begin(FileColumn.STATE.fieldId()));
        for (int slice = 0; slice < series.sliceCount() && !needing.isEmpty(); slice++) {
            var rows = series.rows(slice);
            long[] states = rows.states().orElseGet(() -> ordinary(rows.rowCount()));
            for (var part : needing) {
                part.forEachRange(
                        slice, (from, count) -> part.writer().append(states, null, from, count));
            }
        }
        needing.forEach(part -> part.writer().end());
    }

    private static long[] ordinary(int rowCount) {
        long[] states = new long[rowCount];
        Arrays.fill(states, FileColumn.ORDINARY);
        return states;
    }

    private void writeVersions(Part part) throws IOException {
        var file = part.writer();
        var lastOffset = snapshot.lastOffset().orElseThrow();
        // Files whose times overlap hold disjoint ranges of the log, and this file is merged
        // already. So one version for all its rows says as much as one for each.
        int[] wholeFile = {part.rowCount};
        long[] version = {lastOffset.value()};
        file.writeRuns(FileColumn.OFFSET.fieldId(), version, new int[1], wholeFile);
        file.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], wholeFile);
    }

    private FlushedFile finish(Part part) throws IOException {
        return new FlushedFile(
                part.path,
                part.writer().finish(),
                part.rowCount,
                part.minTime,
                part.maxTime,
                snapshot.firstOffset().orElseThrow(),
                snapshot.lastOffset().orElseThrow(),
                schema.version(),
                part.hasState);
    }

    private static void close(Part part, boolean isComplete) throws IOException {
        if (part.writer != null) {
            part.writer.close(); // deletes the file unless it is finished
            if (!isComplete) {
                Files.deleteIfExists(part.path);
            }
        }
    }
}
