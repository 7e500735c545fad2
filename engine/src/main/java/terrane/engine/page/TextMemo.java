package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;

import java.util.function.ToLongFunction;

/// Computes a number once for each entry of the dictionaries that pages of texts share. Not
/// thread-safe.
public final class TextMemo {
    /// A larger dictionary mostly has each text for one row.
    private static final int TEXTS_MAX = 1 << 15;

    private final ToLongFunction<byte[]> function;

    /// By code, the array that it stood for last. No text changes within its array.
    private byte[][] texts = new byte[0][];

    private long[] results = new long[0];

    public TextMemo(ToLongFunction<byte[]> function) {
        this.function = function;
    }

    /// @param row not null
    public long of(ColumnValues.Bytes values, int row) {
        return of(values.dictionary(), values.codes()[row]);
    }

    /// The number of each code, until the next call.
    ///
    /// @return null if it is faster to ask for each of so many rows
    public long @Nullable [] byCode(byte[][] dictionary, int rows) {
        if (dictionary.length == 0 || dictionary.length > Math.min(TEXTS_MAX, rows / 2)) {
            return null;
        }
        for (int code = 0; code < dictionary.length; code++) {
            if (dictionary[code] == null) {
                return null; // it has room for more texts
            }
            var _ = of(dictionary, code);
        }
        return results;
    }

    @SuppressWarnings("ReferenceEquality") // to compare the bytes would cost what this spares
    private long of(byte[][] dictionary, int code) {
        return code < texts.length && texts[code] == dictionary[code]
                ? results[code]
                : compute(dictionary, code);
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
