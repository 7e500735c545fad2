package terrane.engine.parquet;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.tags.SeriesCheck;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;

/// Reads a data file whole and checks every byte: what stands at its begin and end, the footer, the
/// header and content of each page, and that there is nothing between them. Checks that the rows
/// are in order as well.
///
/// All methods throw [TerraneException.Corrupt], which says what is wrong first.
public final class DataFileVerifier {
    private final RangeReader file;
    private final TableSchema schema;
    private final ParquetFooter footer;
    private final ParquetReader reader;

    /// What the file has.
    ///
    /// @param minTime of the time index; 0 if there are no rows, as the next three
    /// @param minOffset the smallest WAL offset in the versions of the rows
    public record Content(
            int rowCount,
            long minTime,
            long maxTime,
            long minOffset,
            long maxOffset,
            boolean hasState) {}

    private record Range(long min, long max) {}

    private DataFileVerifier(
            RangeReader file, TableSchema schema, ParquetFooter footer, ParquetReader reader) {
        this.file = file;
        this.schema = schema;
        this.footer = footer;
        this.reader = reader;
    }

    /// @param schema of the table, as of the flush or later
    public static Content verify(RangeReader file, TableSchema schema) throws IOException {
        byte[] magic = new byte[FooterEncoder.MAGIC.length];
        if (file.sizeBytes() < 2 * magic.length + FooterEncoder.SEAL_BYTES) {
            throw ParquetFooter.corrupt(file, "file: it is too short");
        }
        file.read(0, magic, magic.length);
        if (!Arrays.equals(magic, FooterEncoder.MAGIC)) {
            throw ParquetFooter.corrupt(file, "begin");
        }
        var footer = ParquetFooter.read(file);
        try (var reader = new ParquetReader(file, footer)) {
            return new DataFileVerifier(file, schema, footer, reader).verify();
        } catch (IndexOutOfBoundsException e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_FILE, "data file contradicts itself: file=" + file.name(), e);
        }
    }

    private Content verify() throws IOException {
        checkExtents();
        int timeId = schema.timeIndex().id();
        for (int required : new int[] {timeId, FileColumn.OFFSET.fieldId()}) {
            if (!footer.hasColumn(required)) {
                throw corrupt("has no column with field id " + required);
            }
        }
        var series =
                SeriesCheck.read(
                        reader, schema, row -> corrupt("is not sorted by its tags at row " + row));
        var times = new Range(0, 0);
        var offsets = new Range(0, 0);
        var states = new Range(FileColumn.ORDINARY, FileColumn.ORDINARY);
        // Each column is read once, because the file may be far away.
        for (var column : footer.columns()) {
            if (column.fieldId() == timeId) {
                times = readTimes(timeId, series);
            } else if (column.fieldId() == FileColumn.OFFSET.fieldId()) {
                offsets = read(column);
            } else if (column.fieldId() == FileColumn.STATE.fieldId()) {
                states = read(column);
            } else {
                read(column);
            }
        }
        if (states.min() < FileColumn.ORDINARY || states.max() > FileColumn.REWRITTEN) {
            throw corrupt("has a row with an unknown state");
        }
        return new Content(
                footer.rowCount(),
                times.min(),
                times.max(),
                offsets.min(),
                offsets.max(),
                footer.hasColumn(FileColumn.STATE.fieldId()));
    }

    private TerraneException.Corrupt corrupt(String what) {
        return TerraneException.corrupt(
                ErrorCode.CORRUPT_FILE, "data file %s: file=%s", what, file.name());
    }

    /// Pages and filters fill the file from its begin to the offset indexes. Only pages and what
    /// the footer's checksum covers are read otherwise.
    private void checkExtents() throws IOException {
        var extents = new ArrayList<ParquetFooter.Extent>();
        for (int column = 0; column < footer.columns().size(); column++) {
            for (int group = 0; group < footer.groupCount(); group++) {
                checkPages(footer.chunk(column, group));
                extents.add(footer.chunk(column, group).extent());
            }
        }
        for (var column : footer.columns()) {
            var words = footer.words(column.fieldId());
            if (words.isPresent()) {
                words.get().verify(file);
                extents.addAll(words.get().extents());
            }
        }
        extents.sort(Comparator.comparingLong(ParquetFooter.Extent::start));
        long end = FooterEncoder.MAGIC.length;
        for (var extent : extents) {
            if (extent.start() != end) {
                throw corrupt("has bytes that belong to no page, at position " + end);
            }
            end = extent.end();
        }
        if (end != footer.pagesEnd()) {
            throw corrupt("has bytes that belong to no page, at position " + end);
        }
    }

    private void checkPages(ColumnChunk chunk) {
        long end = chunk.pagePositions[0];
        for (int page = 0; page < chunk.pageCount; page++) {
            if (chunk.pagePositions[page] != end) {
                throw corrupt("has bytes that belong to no page, at position " + end);
            }
            end += chunk.pageSizes[page];
        }
    }

    /// Decodes a column whole.
    ///
    /// @return its smallest and largest value if it has integers that are never null
    private Range read(FileColumn column) throws IOException {
        boolean hasRange =
                !column.nullable() && column.type().physical() == ColumnType.Physical.LONG;
        long min = Long.MAX_VALUE;
        long max = Long.MIN_VALUE;
        for (int row = 0; row < footer.rowCount(); ) {
            var page = reader.page(column.fieldId(), row);
            for (int i = 0; hasRange && i < page.endRow() - row; i++) {
                min = Math.min(min, page.longs()[i]);
                max = Math.max(max, page.longs()[i]);
            }
            row = page.endRow();
        }
        return min > max ? new Range(0, 0) : new Range(min, max);
    }

    /// Decodes the time index whole, and checks that each series is sorted by it.
    private Range readTimes(int timeId, SeriesIndex series) throws IOException {
        // Only tables in append mode keep two rows with one key and time.
        long leastStep = schema.mergeMode() == MergeMode.APPEND ? 0 : 1;
        long min = Long.MAX_VALUE;
        long max = Long.MIN_VALUE;
        int number = 0;
        long before = 0;
        for (int row = 0; row < footer.rowCount(); row++) {
            var page = reader.page(timeId, row);
            long time = page.longs()[row - page.firstRow()];
            if (row == series.endRow(number)) {
                number++;
            } else if (row > 0 && time < before + leastStep) {
                throw corrupt("is not sorted by time at row " + row);
            }
            before = time;
            min = Math.min(min, time);
            max = Math.max(max, time);
        }
        return min > max ? new Range(0, 0) : new Range(min, max);
    }
}
