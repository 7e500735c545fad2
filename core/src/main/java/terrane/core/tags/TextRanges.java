package terrane.core.tags;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A set of texts, as ranges in the order of their UTF-8. The ranges are sorted, and none is empty
/// or touches another. Immutable; nobody may change the bounds that it gives.
public final class TextRanges {
    public static final TextRanges ALL = new TextRanges(new byte[0]);
    public static final TextRanges NONE = new TextRanges();

    /// For each range its least text, and the least one behind it. The last range may have no end.
    private final byte[][] bounds;

    private TextRanges(byte[]... bounds) {
        this.bounds = bounds;
    }

    public static TextRanges equalTo(String text) {
        byte[] bytes = utf8(text);
        return new TextRanges(bytes, next(bytes));
    }

    public static TextRanges lessThan(String text) {
        return new TextRanges(utf8(text)).complement();
    }

    public static TextRanges greaterThan(String text) {
        return new TextRanges(next(utf8(text)));
    }

    public static TextRanges beginningWith(String prefix) {
        return beginningWith(utf8(prefix));
    }

    public static TextRanges beginningWith(byte[] prefix) {
        return ALL.behind(prefix);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] next(byte[] text) {
        return Arrays.copyOf(text, text.length + 1);
    }

    public static TextRanges union(Stream<TextRanges> sets) {
        record Range(TextRanges set, int number) {
            byte[] from() {
                return set.from(number);
            }
        }
        var sorted =
                sets.flatMap(set ->
                                IntStream.range(0, set.count()).mapToObj(i -> new Range(set, i)))
                        .sorted(Comparator.comparing(Range::from, Arrays::compareUnsigned))
                        .toList();
        var bounds = new ArrayList<byte[]>();
        for (var range : sorted) {
            if (bounds.isEmpty() || Arrays.compareUnsigned(bounds.getLast(), range.from()) < 0) {
                bounds.addAll(List.of(range.from(), range.from()));
            }
            byte[] end = range.set().end(range.number());
            if (end == null) {
                bounds.removeLast();
                break;
            }
            if (Arrays.compareUnsigned(bounds.getLast(), end) < 0) {
                bounds.set(bounds.size() - 1, end);
            }
        }
        return new TextRanges(bounds.toArray(byte[][]::new));
    }

    public TextRanges or(TextRanges other) {
        return isAll() || other.isAll() ? ALL : union(Stream.of(this, other));
    }

    public TextRanges and(TextRanges other) {
        if (isAll() || other.isAll()) {
            return isAll() ? other : this;
        }
        return complement().or(other.complement()).complement();
    }

    public TextRanges complement() {
        boolean hasLeast = bounds.length > 0 && bounds[0].length == 0;
        var all = Arrays.stream(bounds);
        return new TextRanges(
                (hasLeast ? all.skip(1) : Stream.concat(Stream.of(new byte[0]), all))
                        .toArray(byte[][]::new));
    }

    /// These texts, each with some bytes before it.
    public TextRanges behind(byte[] prefix) {
        if (prefix.length == 0) {
            return this;
        }
        var moved = new ArrayList<byte[]>(bounds.length + 1);
        for (byte[] bound : bounds) {
            byte[] text = Arrays.copyOf(prefix, prefix.length + bound.length);
            System.arraycopy(bound, 0, text, prefix.length, bound.length);
            moved.add(text);
        }
        int length = prefix.length;
        while (length > 0 && prefix[length - 1] == -1) {
            length--;
        }
        if (bounds.length % 2 == 1 && length > 0) {
            byte[] end = Arrays.copyOf(prefix, length);
            end[length - 1]++;
            moved.add(end);
        }
        return new TextRanges(moved.toArray(byte[][]::new));
    }

    public boolean isAll() {
        return bounds.length == 1 && bounds[0].length == 0;
    }

    public boolean contains(byte[] text) {
        return contains(text, 0, text.length);
    }

    /// For the text between two places.
    public boolean contains(byte[] bytes, int from, int to) {
        int low = 0;
        int high = bounds.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(bounds[middle], 0, bounds[middle].length, bytes, from, to)
                    <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low % 2 == 1;
    }

    /// Of ranges.
    public int count() {
        return (bounds.length + 1) / 2;
    }

    /// The least text of a range.
    public byte[] from(int range) {
        return bounds[2 * range];
    }

    /// The least text behind a range; null if it has no end.
    public byte @Nullable [] end(int range) {
        return 2 * range + 1 < bounds.length ? bounds[2 * range + 1] : null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TextRanges ranges && Arrays.deepEquals(bounds, ranges.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.deepHashCode(bounds);
    }

    @Override
    public String toString() {
        return Arrays.stream(bounds)
                .map(bound -> new String(bound, StandardCharsets.UTF_8))
                .toList()
                .toString();
    }
}
