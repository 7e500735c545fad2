package terrane.engine.text;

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
