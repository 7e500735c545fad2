package terrane.engine.text;

import org.jspecify.annotations.Nullable;

import terrane.engine.page.PlainTexts;

import java.util.Arrays;
import java.util.function.ToLongFunction;

/// Computes a number from a text in UTF-8 that may be a part of a larger array.
public interface TextFunction extends ToLongFunction<byte[]> {
    /// @param to the place behind the text
    long apply(byte[] bytes, int from, int to);

    @Override
    default long applyAsLong(byte[] text) {
        return apply(text, 0, text.length);
    }

    /// For neighbouring rows of a page.
    ///
    /// @param rows has 1 for each that is wanted and not null, which its result replaces; else 0
    default void applyAll(PlainTexts page, int firstRow, long[] rows, int count) {
        for (int i = 0; i < count; i++) {
            if (rows[i] != 0) {
                int start = page.start(firstRow + i);
                rows[i] = apply(page.bytes(), start, page.end(start));
            }
        }
    }

    /// Of a test that gives 0 for each text of a page whose filter fails it; else null.
    default TextFilter.@Nullable Probe probe() {
        return null;
    }

    /// Gives a function that needs whole arrays a copy of each part.
    static TextFunction of(ToLongFunction<byte[]> function) {
        if (function instanceof TextFunction inPlace) {
            return inPlace;
        }
        return (bytes, from, to) ->
                function.applyAsLong(
                        to - from == bytes.length ? bytes : Arrays.copyOfRange(bytes, from, to));
    }
}
