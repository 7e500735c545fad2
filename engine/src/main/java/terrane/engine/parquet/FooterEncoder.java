package terrane.engine.parquet;

import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/// Writes what stands behind the pages of a data file: Parquet's offset indexes and its footer,
/// with the lengths and checksum of both in between, where other readers do not look.
final class FooterEncoder {
    static final byte[] MAGIC = {'P', 'A', 'R', '1'};

    /// Length of the indexes, length of the footer, CRC-32 of both, CRC-32 of these three numbers.
    static final int SEAL_BYTES = 16;

    /// The length of the footer and [#MAGIC].
    static final int TAIL_BYTES = 8;

    /// The entry of the metadata with the name and the type of each column.
    static final String TYPES = "terrane_types";

    /// With a field id, the key of the positions of its [WordFilters].
    static final String WORDS = "terrane_words_c";

    /// Says that the filters also have the parts of words. It stands before their positions.
    static final String WORD_PARTS = "terrane_word_parts";

    /// The key of a [ParquetFooter.IndexPlace].
    static final String SERIES_INDEX = "terrane_series_index";

    static final int ZSTD = 6;
    private static final int UNCOMPRESSED = 0;
    private static final int REQUIRED = 0;
    private static final int OPTIONAL = 1;

    private final TableSchema schema;
    private final List<FileColumn> columns;
    private final PageLayout layout;
    private final ColumnChunk[][] chunks;
    private final SortedMap<Integer, WordFilters> filters;
    private final Optional<ParquetFooter.IndexPlace> seriesIndex;
    private final PageBuffer out = new PageBuffer();
    private final ThriftWriter thrift = new ThriftWriter(out);

    /// @param chunks by column and row group
    FooterEncoder(
            TableSchema schema,
            List<FileColumn> columns,
            PageLayout layout,
            ColumnChunk[][] chunks,
            SortedMap<Integer, WordFilters> filters,
            Optional<ParquetFooter.IndexPlace> seriesIndex) {
        this.seriesIndex = seriesIndex;
        this.filters = filters;
        this.schema = schema;
        this.columns = columns;
        this.layout = layout;
        this.chunks = chunks;
    }

    /// @param position where the result will stand in the file
    PageBuffer encode(long position) {
        long[][] indexPositions = new long[columns.size()][layout.groupCount()];
        int[][] indexSizes = new int[columns.size()][layout.groupCount()];
        for (int column = 0; column < columns.size(); column++) {
            for (int group = 0; group < layout.groupCount(); group++) {
                int start = out.size;
                encodeIndex(chunks[column][group]);
                indexPositions[column][group] = position + start;
                indexSizes[column][group] = out.size - start;
            }
        }
        int sealAt = out.size;
        out.i64(0);
        out.i64(0);
        int footerAt = out.size;
        encodeFooter(indexPositions, indexSizes);
        seal(sealAt, footerAt);
        out.i32(out.size - footerAt);
        out.raw(MAGIC, MAGIC.length);
        return out;
    }

    private void seal(int sealAt, int footerAt) {
        int footerBytes = out.size - footerAt;
        PageBuffer.putInt(out.bytes, sealAt, sealAt);
        PageBuffer.putInt(out.bytes, sealAt + 4, footerBytes);
        PageBuffer.putInt(out.bytes, sealAt + 8, checksum(out.bytes, 0, sealAt, footerBytes));
        PageBuffer.putInt(out.bytes, sealAt + 12, checksum(out.bytes, sealAt, 12, 0));
    }

    /// The CRC-32 of some bytes and of some more behind the seal that follows them.
    static int checksum(byte[] bytes, int from, int length, int lengthBehindSeal) {
        var checksum = new CRC32();
        checksum.update(bytes, from, length);
        if (lengthBehindSeal > 0) {
            checksum.update(bytes, from + length + SEAL_BYTES, lengthBehindSeal);
        }
        return (int) checksum.getValue();
    }

    private void encodeIndex(ColumnChunk chunk) {
        thrift.begin();
        thrift.list(1, ThriftWriter.STRUCT, chunk.pageCount);
        for (int page = 0; page < chunk.pageCount; page++) {
            thrift.begin();
            thrift.i64(1, chunk.pagePositions[page]);
            thrift.i32(2, chunk.pageSizes[page]);
            thrift.i64(3, chunk.pageRows[page]);
            thrift.end();
        }
        thrift.end();
    }

    private void encodeFooter(long[][] indexPositions, int[][] indexSizes) {
        thrift.begin();
        thrift.i32(1, 2);
        thrift.list(2, ThriftWriter.STRUCT, columns.size() + 1);
        thrift.begin();
        thrift.string(4, "terrane");
        thrift.i32(5, columns.size());
        thrift.end();
        columns.forEach(this::encodeColumn);
        thrift.i64(3, layout.rowCount());
        thrift.list(4, ThriftWriter.STRUCT, layout.groupCount());
        for (int group = 0; group < layout.groupCount(); group++) {
            encodeGroup(group, indexPositions, indexSizes);
        }
        encodeMetadata();
        // parquet-java ignores the bounds of strings if it cannot parse this.
        thrift.string(6, "terrane version 1");
        // The order of each column's bounds is that of its type.
        thrift.list(7, ThriftWriter.STRUCT, columns.size());
        for (int i = 0; i < columns.size(); i++) {
            thrift.begin();
            thrift.emptyStruct(1);
            thrift.end();
        }
        thrift.end();
    }

    private void encodeColumn(FileColumn column) {
        thrift.begin();
        thrift.i32(1, column.physical().tag);
        thrift.i32(3, column.nullable() ? OPTIONAL : REQUIRED);
        thrift.string(4, column.name());
        int convertedType = convertedType(column.type());
        if (convertedType >= 0) {
            thrift.i32(6, convertedType);
        }
        if (column.type().kind() == ColumnType.Kind.DECIMAL) {
            thrift.i32(7, column.type().scale());
            thrift.i32(8, column.type().precision());
        }
        thrift.i32(9, column.fieldId());
        encodeLogicalType(column.type());
        thrift.end();
    }

    /// What older readers look for, or -1.
    private static int convertedType(ColumnType type) {
        return switch (type.kind()) {
            case STRING, JSON -> 0;
            case DECIMAL -> 5;
            case DATE -> 6;
            case UINT8 -> 11;
            case UINT16 -> 12;
            case UINT32 -> 13;
            case UINT64 -> 14;
            case INT8 -> 15;
            case INT16 -> 16;
            case INT32 -> 17;
            case INT64 -> 18;
            case BINARY,
                    BOOLEAN,
                    FLOAT32,
                    FLOAT64,
                    TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    -1;
        };
    }

    private void encodeLogicalType(ColumnType type) {
        switch (type.kind()) {
            case BINARY, BOOLEAN, FLOAT32, FLOAT64 -> {}
            // DuckDB would check each value of a column of JSON whenever it reads it.
            case STRING, JSON -> encodeAnnotation(1);
            case DECIMAL -> encodeDecimal(type);
            case DATE -> encodeAnnotation(6);
            case TIMESTAMP_MILLISECOND -> encodeTimestamp(1);
            case TIMESTAMP_SECOND, TIMESTAMP_MICROSECOND -> encodeTimestamp(2);
            case TIMESTAMP_NANOSECOND -> encodeTimestamp(3);
            case INT8 -> encodeInteger(8, true);
            case INT16 -> encodeInteger(16, true);
            case INT32 -> encodeInteger(32, true);
            case INT64 -> encodeInteger(64, true);
            case UINT8 -> encodeInteger(8, false);
            case UINT16 -> encodeInteger(16, false);
            case UINT32 -> encodeInteger(32, false);
            case UINT64 -> encodeInteger(64, false);
        }
    }

    private void encodeAnnotation(int id) {
        thrift.begin(10);
        thrift.emptyStruct(id);
        thrift.end();
    }

    /// Without a time zone, as in SQL.
    private void encodeTimestamp(int unit) {
        thrift.begin(10);
        thrift.begin(8);
        thrift.bool(1, false);
        thrift.begin(2);
        thrift.emptyStruct(unit);
        thrift.end();
        thrift.end();
        thrift.end();
    }

    private void encodeDecimal(ColumnType type) {
        thrift.begin(10);
        thrift.begin(5);
        thrift.i32(1, type.scale());
        thrift.i32(2, type.precision());
        thrift.end();
        thrift.end();
    }

    private void encodeInteger(int bits, boolean signed) {
        thrift.begin(10);
        thrift.begin(10);
        thrift.i8(1, bits);
        thrift.bool(2, signed);
        thrift.end();
        thrift.end();
    }

    private void encodeGroup(int group, long[][] indexPositions, int[][] indexSizes) {
        int rows = layout.groupEnd(group) - layout.groupStart(group);
        long rawBytes = 0;
        long compressedBytes = 0;
        thrift.begin();
        thrift.list(1, ThriftWriter.STRUCT, columns.size());
        for (int i = 0; i < columns.size(); i++) {
            var chunk = chunks[i][group];
            rawBytes += chunk.rawBytes;
            compressedBytes += chunk.compressedBytes;
            thrift.begin();
            thrift.i64(2, 0); // deprecated, but required
            encodeChunk(columns.get(i), chunk, rows);
            thrift.i64(4, indexPositions[i][group]);
            thrift.i32(5, indexSizes[i][group]);
            thrift.end();
        }
        thrift.i64(2, rawBytes);
        thrift.i64(3, rows);
        thrift.i64(5, chunks[0][group].position());
        thrift.i64(6, compressedBytes);
        thrift.end();
    }

    private void encodeChunk(FileColumn column, ColumnChunk chunk, int rows) {
        thrift.begin(3);
        thrift.i32(1, column.physical().tag);
        boolean hasDictionary = chunk.dictionaryPosition > 0;
        thrift.list(2, ThriftWriter.I32, hasDictionary ? 3 : 2);
        thrift.element(ColumnChunk.Encoding.RLE.tag); // of the levels
        thrift.element(chunk.encoding.tag);
        if (hasDictionary) {
            thrift.element(ColumnChunk.Encoding.PLAIN.tag); // of the dictionary
        }
        thrift.list(3, ThriftWriter.BINARY, 1);
        thrift.element(column.name());
        thrift.i32(4, chunk.isCompressed ? ZSTD : UNCOMPRESSED);
        thrift.i64(5, rows);
        thrift.i64(6, chunk.rawBytes);
        thrift.i64(7, chunk.compressedBytes);
        thrift.i64(9, chunk.pagePositions[0]);
        if (hasDictionary) {
            thrift.i64(11, chunk.dictionaryPosition);
        }
        thrift.begin(12);
        thrift.i64(3, chunk.nullCount);
        if (chunk.min != null && chunk.max != null) {
            thrift.binary(5, chunk.max);
            thrift.binary(6, chunk.min);
        }
        thrift.end();
        thrift.end();
    }

    private void encodeMetadata() {
        int entries = filters.isEmpty() ? 3 : 4 + filters.size();
        thrift.list(5, ThriftWriter.STRUCT, entries + (seriesIndex.isPresent() ? 1 : 0));
        seriesIndex.ifPresent(place -> encodeEntry(SERIES_INDEX, place.encode()));
        if (!filters.isEmpty()) {
            encodeEntry(WORD_PARTS, "1");
        }
        filters.forEach((fieldId, words) -> encodeEntry(WORDS + fieldId, words.encode()));
        encodeEntry("terrane_schema_version", Integer.toString(schema.version()));
        encodeEntry(
                "terrane_columns",
                schema.columns().stream()
                        .map(column -> "c" + column.id() + "=" + column.name())
                        .collect(Collectors.joining("\n")));
        encodeEntry(
                TYPES,
                columns.stream()
                        .map(column -> column.name() + "=" + column.type().label())
                        .collect(Collectors.joining("\n")));
    }

    private void encodeEntry(String key, String value) {
        thrift.begin();
        thrift.string(1, key);
        thrift.string(2, value);
        thrift.end();
    }
}
