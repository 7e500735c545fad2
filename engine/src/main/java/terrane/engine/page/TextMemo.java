package terrane.engine.page;

import terrane.core.rows.ColumnValues;

import java.util.function.ToLongFunction;

/// Computes a number once for each entry of the dictionaries that pages of texts share. Not
/// thread-safe.
public final class TextMemo {
    /// A larger dictionary mostly has each text for one row.
    private static final int TEXTS_MAX = 1 << 12;

    private final ToLongFunction<byte[]> function;

    /// By code, the array that it stood for last. No text changes within its array.
    private byte[][] texts = new byte[0][];

    private long[] results = new long[0];

    public TextMemo(ToLongFunction<byte[]> function) {
        this.function = function;
    }

    /// @param row not null
    @SuppressWarnings("ReferenceEquality") // to compare the bytes would cost what this spares
    public long of(ColumnValues.Bytes values, int row) {
        int code = values.codes()[row];
        return code < texts.length && texts[code] == values.dictionary()[code]
                ? results[code]
                : compute(values.dictionary(), code);
    }

    private long compute(byte[][] dictionary, int code) {
        long result = function.applyAsLong(dictionary[code]);
        if (dictionary.length <= TEXTS_MAX) {
            if (texts.length < dictionary.length) {
                texts = new byte[dictionary.length][];
                results = new long[dictionary.length];
            }
            texts[code] = dictionary[code];
            results[code] = result;
        }
        return result;
    }
}
