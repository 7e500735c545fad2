package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.Dictionary;
import terrane.engine.mask.Masks;

import java.util.Arrays;
import java.util.Optional;

/// Texts of which few are different, such as states or levels: each of these once, and a code of
/// one or two bytes for each row.
public final class TextPage implements ScanCache.Entry {
    private static final int TEXTS_MAX = 1 << 12;
    private static final int TEXT_BYTES_MAX = 128 << 10;

    /// Of an array, and of its place in the dictionary.
    public static final int OVERHEAD_BYTES = 24;

    private final int firstRow;

    /// Has the validity and the dictionary, but no codes.
    private final ColumnValues.Bytes texts;

    private final byte[] lowBytes;

    /// Empty if no code has one.
    private final byte[] highBytes;

    private TextPage(int firstRow, int endRow, ColumnValues.Bytes values) {
        this.firstRow = firstRow;

        this.texts =
                new ColumnValues.Bytes(
                        values.columnId(),
                        values.type(),
                        values.validity().map(long[]::clone),
                        values.dictionary(),
                        new int[0]);
        this.lowBytes = bytes(values.codes(), endRow - firstRow, 0);
        this.highBytes =
                bytes(
                        values.codes(),
                        values.dictionary().length > 1 << Byte.SIZE ? lowBytes.length : 0,
                        Byte.SIZE);
    }

    private TextPage(TextPage page, byte[][] dictionary) {
        var own = page.texts;
        this.firstRow = page.firstRow;
        this.texts =
                new ColumnValues.Bytes(
                        own.columnId(), own.type(), own.validity(), dictionary, own.codes());
        this.lowBytes = page.lowBytes;
        this.highBytes = page.highBytes;
    }

    private static byte[] bytes(int[] codes, int count, int shift) {
        byte[] bytes = new byte[count];
        for (int i = 0; i < count; i++) {
            bytes[i] = (byte) (codes[i] >> shift);
        }
        return bytes;
    }

    /// @param values of the rows from `firstRow` on. Only the dictionary is kept
    /// @return empty if that is large
    public static Optional<TextPage> of(int firstRow, int endRow, ColumnValues.Bytes values) {
        return values.dictionary().length <= TEXTS_MAX
                        && sizeBytes(values.dictionary()) <= TEXT_BYTES_MAX
                ? Optional.of(new TextPage(firstRow, endRow, values))
                : Optional.empty();
    }

    /// For a large dictionary, which is kept apart. It is read [#with] that.
    ///
    /// @return empty if two bytes are too few for a code
    public static Optional<TextPage> ofCodes(int firstRow, int endRow, ColumnValues.Bytes values) {
        return values.dictionary().length <= 1 << Short.SIZE
                ? Optional.of(new TextPage(firstRow, endRow, values).with(new byte[0][]))
                : Optional.empty();
    }

    /// Shares the codes.
    public TextPage with(byte[][] dictionary) {
        return new TextPage(this, dictionary);
    }

    /// As [#of], from row 0 on, for a dictionary that may have a text many times.
    public static Optional<TextPage> ofRepeated(ColumnValues.Bytes values) {
        var distinct = new Dictionary();
        int[] codes = new int[values.codes().length];
        for (int row = 0; row < codes.length; row++) {
            byte[] text = values.dictionary()[values.codes()[row]];
            codes[row] = distinct.code(text, 0, text.length);
            if (distinct.size() > TEXTS_MAX || distinct.sizeBytes() > 2 * TEXT_BYTES_MAX) {
                return Optional.empty();
            }
        }
        byte[][] dictionary = Arrays.copyOf(distinct.shared(), distinct.size());
        return of(
                0,
                codes.length,
                new ColumnValues.Bytes(
                        values.columnId(), values.type(), values.validity(), dictionary, codes));
    }

    public byte @Nullable [] text(int row) {
        int place = row - firstRow;
        int high = highBytes.length > 0 ? (highBytes[place] & 0xFF) << Byte.SIZE : 0;
        return texts.isNull(place) ? null : texts.dictionary()[high | (lowBytes[place] & 0xFF)];
    }

    /// Copies the codes of some rows.
    public ColumnValues.Bytes read(int from, int to) {
        int first = from - firstRow;
        int[] codes = new int[to - from];
        for (int i = 0; i < codes.length; i++) {
            codes[i] = lowBytes[first + i] & 0xFF;
        }
        if (highBytes.length > 0) {
            for (int i = 0; i < codes.length; i++) {
                codes[i] |= (highBytes[first + i] & 0xFF) << Byte.SIZE;
            }
        }
        return part(texts, first, codes);
    }

    /// Copies some rows of any texts.
    public static ColumnValues.Bytes part(ColumnValues.Bytes all, int from, int to) {
        return part(all, from, Arrays.copyOfRange(all.codes(), from, to));
    }

    private static ColumnValues.Bytes part(ColumnValues.Bytes all, int from, int[] codes) {
        var validity =
                all.validity()
                        .map(bits -> {
                            long[] part = new long[Masks.words(codes.length)];
                            Masks.copy(bits, from, part, codes.length);
                            return part;
                        });
        return new ColumnValues.Bytes(
                all.columnId(), all.type(), validity, all.dictionary(), codes);
    }

    public static long sizeBytes(byte[][] dictionary) {
        long bytes = 0;
        for (byte[] text : dictionary) {
            bytes += OVERHEAD_BYTES + text.length;
        }
        return bytes;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes(texts.dictionary())
                + lowBytes.length
                + highBytes.length
                + texts.validity().map(bits -> 8L * bits.length).orElse(0L);
    }
}
