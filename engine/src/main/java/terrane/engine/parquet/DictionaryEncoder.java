package terrane.engine.parquet;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Holds back the pages of a row group until it is known whether its values repeat often enough for
/// a dictionary. If they do not, the values are written as they are (PLAIN).
abstract class DictionaryEncoder extends ColumnEncoder {
    /// How often a value must occur on average. With fewer repetitions a dictionary saves nothing
    /// once the pages are compressed, and costs time.
    static final int REPETITIONS_MIN = 4;

    /// @param levels which rows have a value
    /// @param from the number of its first value that is not null, in the row group
    private record HeldPage(byte[] levels, int firstRow, int rows, int from, int end) {}

    private final List<HeldPage> held = new ArrayList<>();

    /// The held values by their numbers in the dictionary.
    int[] codes = new int[PageLayout.PAGE_ROWS_MAX];

    /// Whether to try codes of whole bytes too, in which Zstandard finds more repetitions.
    boolean triesWholeBytes;

    DictionaryEncoder(
            FileColumn column, PageOutput output, PageLayout layout, ColumnChunk[] chunks) {
        super(column, output, layout, chunks);
    }

    /// Appends to `body` what the dictionary holds.
    abstract void encodeDictionary(int distinct);

    /// Appends to `body` the held values from `from` to `end`, without a dictionary.
    abstract void encodePlain(int from, int end);

    /// Holds a page, or a part of one. Its levels are in `body`.
    void holdBody(int firstRow, int rows, int from, int end) {
        held.add(new HeldPage(Arrays.copyOf(body.bytes, body.size), firstRow, rows, from, end));
    }

    void writeWithDictionary(int distinct) throws IOException {
        body.clear();
        encodeDictionary(distinct);
        output.dictionaryPage(chunk, body, distinct);
        chunk.encoding = ColumnChunk.Encoding.RLE_DICTIONARY;
        int width = RunLengthEncoding.width(distinct);
        for (var page : held) {
            boolean isWider =
                    triesWholeBytes
                            && width < wholeBytes(width)
                            && size(page, wholeBytes(width)) < size(page, width);
            encodeCodes(page, isWider ? wholeBytes(width) : width);
            output.dataPage(chunk, body, page.firstRow, page.rows);
        }
        held.clear();
    }

    private static int wholeBytes(int width) {
        return Math.ceilDiv(width, Byte.SIZE) * Byte.SIZE;
    }

    private void encodeCodes(HeldPage page, int width) {
        body.clear();
        body.raw(page.levels, page.levels.length);
        body.u8(width);
        RunLengthEncoding.packed(codes, page.from, page.end - page.from, width, body);
    }

    private int size(HeldPage page, int width) {
        encodeCodes(page, width);
        return output.compressedSize(body);
    }

    /// Judges by the first page whether the held ones take fewer bytes with their dictionary.
    boolean isDictionarySmaller(int distinct) {
        var page = held.getFirst();
        body.clear();
        encodePlain(page.from, page.end);
        long without = output.compressedSize(body);
        long saved = without - size(page, wholeBytes(RunLengthEncoding.width(distinct)));
        body.clear();
        encodeDictionary(distinct);
        return saved * held.getLast().end / page.end > output.compressedSize(body);
    }

    void writePlain() throws IOException {
        writeWithout(ColumnChunk.Encoding.PLAIN);
    }

    /// @param encoding what [#encodePlain] writes
    void writeWithout(ColumnChunk.Encoding encoding) throws IOException {
        chunk.encoding = encoding;
        for (var page : held) {
            body.clear();
            body.raw(page.levels, page.levels.length);
            encodePlain(page.from, page.end);
            output.dataPage(chunk, body, page.firstRow, page.rows);
        }
        held.clear();
    }
}
