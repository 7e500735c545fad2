package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.Dictionary;
import terrane.core.rows.Validity;
import terrane.engine.mask.Masks;
import terrane.engine.mask.RankedBits;
import terrane.engine.mask.SparseColumn;

import java.util.Optional;

/// Texts of which a null takes only its bit. Immutable.
public final class SparseTexts implements ScanCache.Entry {
    private static final byte[] NOTHING = new byte[0];

    private final int firstRow;
    private final RankedBits rows;

    /// With a code for each row that is not null. The dictionary has only their texts, each once.
    private final ColumnValues.Bytes texts;

    private final long sizeBytes;

    /// @param column of texts. Its values are copied
    public SparseTexts(int firstRow, SparseColumn column) {
        this.firstRow = firstRow;
        this.rows = column.rows();
        var given = (ColumnValues.Bytes) column.values();
        var distinct = new Dictionary();
        int[] codes = new int[rows.count()];
        for (int i = 0; i < codes.length; i++) {
            byte[] text = given.dictionary()[given.codes()[i]];
            codes[i] = distinct.code(text, 0, text.length);
        }
        byte[][] dictionary = codes.length == 0 ? new byte[][] {NOTHING} : distinct.entries();
        this.texts =
                new ColumnValues.Bytes(
                        given.columnId(), given.type(), Optional.empty(), dictionary, codes);
        this.sizeBytes =
                TextPage.sizeBytes(dictionary)
                        + 4L * codes.length
                        + 8L * rows.bits().length
                        + rows.rankBytes();
    }

    public byte @Nullable [] text(int row) {
        int at = row - firstRow;
        return (rows.bits()[at >> 6] & (1L << at)) == 0
                ? null
                : texts.dictionary()[texts.codes()[rows.rank(at)]];
    }

    /// Copies the codes of some rows.
    public ColumnValues.Bytes read(int from, int to) {
        int[] codes = new int[to - from];
        long[] validity = new long[Masks.words(codes.length)];
        Masks.copy(rows.bits(), from - firstRow, validity, codes.length);
        int place = rows.rank(from - firstRow);
        for (int row : Validity.rows(validity, codes.length)) {
            codes[row] = texts.codes()[place++];
        }
        return new ColumnValues.Bytes(
                texts.columnId(), texts.type(), Optional.of(validity), texts.dictionary(), codes);
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }
}
