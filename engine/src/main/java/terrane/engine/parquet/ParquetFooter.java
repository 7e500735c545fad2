package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.Validity;
import terrane.core.table.ColumnType;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// What a data file says of itself at its end, with the position of each page. Read once and kept;
/// any number of [ParquetReader]s share it.
public final class ParquetFooter {
    /// Enough for most files, so that one read suffices.
    private static final int TAIL_BYTES = 1 << 16;

    /// About what a footer takes for each column of a row group.
    private static final long CHUNK_BYTES = 464;

    /// Longer bounds, which are texts, are not kept in memory.
    private static final int BOUND_BYTES_MAX = 16;

    private FileColumn[] columns = new FileColumn[0];

    /// By id, the places of the columns that do not stand at their id less one.
    private final Map<Integer, Integer> indexes = new HashMap<>();

    private int[] groupEnds = new int[0];

    /// By column and row group.
    private ColumnChunk[][] chunks = new ColumnChunk[0][];

    /// Where the offset index of each chunk stands, while it is being read.
    private long[][] indexPositions = new long[0][];

    /// Where the last page ends and the offset indexes begin.
    private long pagesEnd;

    private final Map<Integer, WordFilters> filters = new HashMap<>();
    private boolean hasWordParts;
    private Optional<IndexPlace> seriesIndex = Optional.empty();

    private ParquetFooter() {}

    /// Bytes of a file, up to and without the last.
    public record Extent(long start, long end) {}

    /// Where the index of series lies.
    ///
    /// @param rootLength of its last block
    public record IndexPlace(long position, int length, int rootLength) {
        String encode() {
            return position + "," + length + "," + rootLength;
        }

        static IndexPlace decode(String text) {
            String[] parts = text.split(",", -1);
            return new IndexPlace(
                    Long.parseLong(parts[0]),
                    Integer.parseInt(parts[1]),
                    Integer.parseInt(parts[2]));
        }
    }

    /// Empty if the file has few series, or an older release wrote it.
    public Optional<IndexPlace> seriesIndex() {
        return seriesIndex;
    }

    /// About what this takes in memory.
    public long sizeBytes() {
        return CHUNK_BYTES * (groupEnds.length + 1) * columns.length;
    }

    /// Everything behind the pages: what [#read] needs.
    public Extent tail(RangeReader file) throws IOException {
        return new Extent(pagesEnd, file.sizeBytes());
    }

    /// Where the pages of a column are, and its filters; nowhere if the file is older than the
    /// column.
    public List<Extent> extents(int fieldId) {
        int column = index(fieldId);
        var words = words(fieldId).stream().flatMap(each -> each.extents().stream());
        return column < 0
                ? List.of()
                : Stream.concat(Arrays.stream(chunks[column]).map(ColumnChunk::extent), words)
                        .toList();
    }

    /// Where the pages with some rows of a column are, and their dictionaries.
    ///
    /// @param to the row behind the last
    public List<Extent> extents(int fieldId, int from, int to) {
        var extents = new ArrayList<Extent>();
        for (int row = from; row < to && hasColumn(fieldId); row = groupEnd(groupOf(row))) {
            int group = groupOf(row);
            var chunk = chunk(index(fieldId), group);
            int first = chunk.pageOf(row - groupStart(group));
            int last = chunk.pageOf(Math.min(to, groupEnd(group)) - 1 - groupStart(group));
            if (chunk.dictionaryPosition != 0) {
                extents.add(new Extent(chunk.dictionaryPosition, chunk.pagePositions[0]));
            }
            extents.add(
                    new Extent(
                            chunk.pagePositions[first],
                            chunk.pagePositions[last] + chunk.pageSizes[last]));
        }
        return extents;
    }

    /// Where all columns have the rows of the page that begins at a position; nowhere if none does.
    public List<Extent> beside(long position) {
        for (int column = 0; column < columns.length; column++) {
            for (int group = 0; group < groupCount(); group++) {
                var chunk = chunk(column, group);
                int page = Arrays.binarySearch(chunk.pagePositions, 0, chunk.pageCount, position);
                if (page >= 0) {
                    int from = groupStart(group) + chunk.pageRows[page];
                    int to = pageEnd(columns[column].fieldId(), from);
                    return Stream.of(columns)
                            .flatMap(each -> extents(each.fieldId(), from, to).stream())
                            .toList();
                }
            }
        }
        return List.of();
    }

    /// Empty if the column had no index when the file was written.
    public Optional<WordFilters> words(int fieldId) {
        return Optional.ofNullable(filters.get(fieldId));
    }

    /// The first row of the page that has a row. It tells the pages of a column apart.
    ///
    /// @param fieldId of a column that the file has
    public int pageStart(int fieldId, int row) {
        int group = groupOf(row);
        var chunk = chunk(index(fieldId), group);
        int start = groupStart(group);
        return start + chunk.pageRows[chunk.pageOf(row - start)];
    }

    /// Whether a column has codes in the row group that has a row.
    public boolean hasDictionary(int fieldId, int row) {
        return chunk(index(fieldId), groupOf(row)).encoding == ColumnChunk.Encoding.RLE_DICTIONARY;
    }

    /// Whether the row group that has a row has few values of a column, and these take few bytes.
    public boolean isSmallAndSparse(int fieldId, int row) {
        int group = groupOf(row);
        var chunk = chunk(index(fieldId), group);
        int rows = groupEnd(group) - groupStart(group);
        return Validity.isSparse((long) rows - chunk.nullCount, rows)
                && chunk.rawBytes <= 2L * rows;
    }

    /// The part of all rows that have a value of a column, from 0 to 1.
    public double density(int fieldId) {
        int column = index(fieldId);
        if (column < 0) {
            return 0;
        }
        double nulls = 0;
        for (var chunk : chunks[column]) {
            nulls += chunk.nullCount;
        }
        return 1 - nulls / rowCount();
    }

    /// Whether two columns of the file have their pages at the same rows. Those of long texts are
    /// divided further.
    public boolean haveSamePages(int fieldId, int otherId) {
        for (int group = 0; group < groupCount(); group++) {
            if (chunk(index(fieldId), group).pageCount != chunk(index(otherId), group).pageCount) {
                return false;
            }
        }
        return true;
    }

    /// The row behind the page that has a row.
    public int pageEnd(int fieldId, int row) {
        int group = groupOf(row);
        var chunk = chunk(index(fieldId), group);
        int start = groupStart(group);
        int next = chunk.pageOf(row - start) + 1;
        return next < chunk.pageCount ? start + chunk.pageRows[next] : groupEnd(group);
    }

    long pagesEnd() {
        return pagesEnd;
    }

    /// @throws TerraneException.Corrupt if bytes are damaged, or another program wrote the file
    public static ParquetFooter read(RangeReader file) throws IOException {
        var tail = Tail.of(file);
        long end = tail.sizeBytes() - FooterEncoder.TAIL_BYTES;
        byte[] last = tail.range(end, FooterEncoder.TAIL_BYTES);
        int magicAt = FooterEncoder.TAIL_BYTES - FooterEncoder.MAGIC.length;
        if (!Arrays.equals(
                last, magicAt, last.length, FooterEncoder.MAGIC, 0, last.length - magicAt)) {
            throw corrupt(file, "end");
        }
        int footerBytes = PageBuffer.getInt(last, 0);
        long sealPosition = end - footerBytes - FooterEncoder.SEAL_BYTES;
        byte[] seal = tail.range(sealPosition, FooterEncoder.SEAL_BYTES);
        // Lengths are checked before as much memory is allocated.
        if (PageBuffer.getInt(seal, 4) != footerBytes
                || PageBuffer.getInt(seal, 12) != FooterEncoder.checksum(seal, 0, 12, 0)) {
            throw corrupt(file, "footer");
        }
        int indexBytes = PageBuffer.getInt(seal, 0);
        long indexPosition = sealPosition - indexBytes;
        byte[] bytes = tail.range(indexPosition, end - indexPosition);
        int checksum = FooterEncoder.checksum(bytes, 0, indexBytes, footerBytes);
        if (PageBuffer.getInt(seal, 8) != checksum) {
            throw corrupt(file, "footer");
        }
        try {
            var footer = new ParquetFooter();
            footer.decode(new ThriftReader(bytes, indexBytes + FooterEncoder.SEAL_BYTES));
            footer.decodeIndexes(bytes, indexPosition);
            footer.pagesEnd = indexPosition;
            return footer;
        } catch (IndexOutOfBoundsException | NumberFormatException e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_FILE, "unreadable footer file=" + file.name(), e);
        }
    }

    /// @param bytes the last ones of the file, from `position` on
    private record Tail(RangeReader file, long sizeBytes, long position, byte[] bytes) {
        static Tail of(RangeReader file) throws IOException {
            long sizeBytes = file.sizeBytes();
            byte[] bytes = new byte[(int) Math.min(sizeBytes, TAIL_BYTES)];
            file.read(sizeBytes - bytes.length, bytes, bytes.length);
            return new Tail(file, sizeBytes, sizeBytes - bytes.length, bytes);
        }

        byte[] range(long from, long length) throws IOException {
            if (from < 0 || length < 0 || length > sizeBytes - from) {
                throw corrupt(file, "footer");
            }
            if (from >= position) {
                int at = (int) (from - position);
                return Arrays.copyOfRange(bytes, at, at + (int) length);
            }
            byte[] range = new byte[Math.toIntExact(length)];
            file.read(from, range, range.length);
            return range;
        }
    }

    static TerraneException.Corrupt corrupt(RangeReader file, String what) {
        return TerraneException.corrupt(
                ErrorCode.CORRUPT_FILE,
                "damaged %s, or written by another program file=%s",
                what,
                file.name());
    }

    private void decode(ThriftReader in) {
        for (int id = in.field(0); id != 0; id = in.field(id)) {
            switch (id) {
                case 2 -> decodeColumns(in);
                case 4 -> decodeGroups(in);
                case 5 -> decodeMetadata(in);
                default -> in.skip();
            }
        }
    }

    /// The types follow in the metadata.
    private void decodeColumns(ThriftReader in) {
        columns = new FileColumn[in.list() - 1];
        in.skipStruct();
        for (int i = 0; i < columns.length; i++) {
            String name = "";
            int fieldId = 0;
            boolean nullable = false;
            for (int id = in.field(0); id != 0; id = in.field(id)) {
                switch (id) {
                    case 3 -> nullable = in.i32() != 0;
                    case 4 -> name = new String(in.binary(), StandardCharsets.UTF_8);
                    case 9 -> fieldId = in.i32();
                    default -> in.skip();
                }
            }
            columns[i] = new FileColumn(fieldId, name, ColumnType.BINARY, nullable);
            if (fieldId != i + 1) {
                indexes.putIfAbsent(fieldId, i);
            }
        }
    }

    private void decodeMetadata(ThriftReader in) {
        int entries = in.list();
        for (int i = 0; i < entries; i++) {
            in.field(0);
            var key = new String(in.binary(), StandardCharsets.UTF_8);
            in.field(1);
            var value = new String(in.binary(), StandardCharsets.UTF_8);
            in.field(2);
            if (key.equals(FooterEncoder.TYPES)) {
                decodeTypes(value.split("\n", -1));
            } else if (key.equals(FooterEncoder.SERIES_INDEX)) {
                seriesIndex = Optional.of(IndexPlace.decode(value));
            } else if (key.equals(FooterEncoder.WORD_PARTS)) {
                hasWordParts = true;
            } else if (key.startsWith(FooterEncoder.WORDS)) {
                filters.put(
                        Integer.valueOf(key.substring(FooterEncoder.WORDS.length())),
                        WordFilters.decode(value, hasWordParts));
            }
        }
    }

    private void decodeTypes(String[] lines) {
        for (int i = 0; i < columns.length; i++) {
            var column = columns[i];
            var label = lines[i].substring(column.name().length() + 1);
            var type =
                    ColumnType.ofLabel(label)
                            .orElseThrow(
                                    () -> new IndexOutOfBoundsException("unknown type " + label));
            columns[i] = new FileColumn(column.fieldId(), column.name(), type, column.nullable());
        }
    }

    private void decodeGroups(ThriftReader in) {
        groupEnds = new int[in.list()];
        chunks = new ColumnChunk[columns.length][groupEnds.length];
        indexPositions = new long[columns.length][groupEnds.length];
        for (int group = 0; group < groupEnds.length; group++) {
            for (int id = in.field(0); id != 0; id = in.field(id)) {
                switch (id) {
                    case 1 -> decodeChunks(in, group);
                    case 3 -> groupEnds[group] = groupStart(group) + in.i32();
                    default -> in.skip();
                }
            }
        }
    }

    private void decodeChunks(ThriftReader in, int group) {
        int count = in.list();
        for (int column = 0; column < count; column++) {
            var chunk = new ColumnChunk();
            chunks[column][group] = chunk;
            for (int id = in.field(0); id != 0; id = in.field(id)) {
                switch (id) {
                    case 3 -> decodeChunk(in, chunk);
                    case 4 -> indexPositions[column][group] = in.i64();
                    default -> in.skip();
                }
            }
        }
    }

    private static void decodeChunk(ThriftReader in, ColumnChunk chunk) {
        for (int id = in.field(0); id != 0; id = in.field(id)) {
            switch (id) {
                case 2 -> {
                    int count = in.list();
                    in.i32(); // of the levels
                    chunk.encoding = ColumnChunk.Encoding.of(in.i32());
                    for (int i = 2; i < count; i++) {
                        in.i32();
                    }
                }
                case 4 -> chunk.isCompressed = in.i32() == FooterEncoder.ZSTD;
                case 6 -> chunk.rawBytes = in.i64();
                case 11 -> chunk.dictionaryPosition = in.i64();
                case 12 -> decodeStatistics(in, chunk);
                default -> in.skip();
            }
        }
    }

    private static void decodeStatistics(ThriftReader in, ColumnChunk chunk) {
        for (int id = in.field(0); id != 0; id = in.field(id)) {
            switch (id) {
                case 3 -> chunk.nullCount = (int) in.i64();
                case 5 -> chunk.max = in.binary();
                case 6 -> chunk.min = in.binary();
                default -> in.skip();
            }
        }
        if (chunk.min == null
                || chunk.max == null
                || Math.max(chunk.min.length, chunk.max.length) > BOUND_BYTES_MAX) {
            chunk.min = null;
            chunk.max = null;
        }
    }

    private void decodeIndexes(byte[] bytes, long position) {
        for (int column = 0; column < columns.length; column++) {
            for (int group = 0; group < groupEnds.length; group++) {
                int at = (int) (indexPositions[column][group] - position);
                decodeIndex(new ThriftReader(bytes, at), chunks[column][group]);
            }
        }
        indexPositions = new long[0][];
    }

    private static void decodeIndex(ThriftReader in, ColumnChunk chunk) {
        in.field(0);
        int pages = in.list();
        for (int page = 0; page < pages; page++) {
            in.field(0);
            long position = in.i64();
            in.field(1);
            int sizeBytes = in.i32();
            in.field(2);
            chunk.addPage(position, sizeBytes, in.i32());
            in.field(3);
        }
    }

    public int rowCount() {
        return groupStart(groupEnds.length);
    }

    public List<FileColumn> columns() {
        return List.of(columns);
    }

    int columnCount() {
        return columns.length;
    }

    public int groupCount() {
        return groupEnds.length;
    }

    /// The first row of a row group.
    public int groupStart(int group) {
        return group == 0 ? 0 : groupEnds[group - 1];
    }

    /// The row behind a row group.
    public int groupEnd(int group) {
        return groupEnds[group];
    }

    /// What a row group has of a column.
    ///
    /// @param least null if it is not known, as is `most`. A text, or a number for
    ///   [FileColumn#number]
    public record Statistics(int nullCount, byte @Nullable [] least, byte @Nullable [] most) {}

    /// @param column see [#index]
    public Statistics statistics(int column, int group) {
        var chunk = chunk(column, group);
        return new Statistics(chunk.nullCount, chunk.min, chunk.max);
    }

    public int groupOf(int row) {
        int found = Arrays.binarySearch(groupEnds, row);
        return found < 0 ? -found - 1 : found + 1;
    }

    /// The position of a column, or -1 if the file is older than the column.
    public int index(int fieldId) {
        boolean isInOrder =
                fieldId >= 1
                        && fieldId <= columns.length
                        && columns[fieldId - 1].fieldId() == fieldId;
        return isInOrder ? fieldId - 1 : indexes.getOrDefault(fieldId, -1);
    }

    public boolean hasColumn(int fieldId) {
        return index(fieldId) >= 0;
    }

    public FileColumn column(int index) {
        return columns[index];
    }

    ColumnChunk chunk(int column, int group) {
        return chunks[column][group];
    }
}
