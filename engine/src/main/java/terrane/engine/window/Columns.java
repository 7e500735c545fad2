package terrane.engine.window;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;

/// Makes [ColumnValues] from others.
final class Columns {
    private Columns() {}

    static Optional<long[]> validity(int count, IntPredicate isPresent) {
        long[] words = new long[(count + 63) >> 6];
        int present = 0;
        for (int row = 0; row < count; row++) {
            int bit = isPresent.test(row) ? 1 : 0;
            words[row >> 6] |= (long) bit << row;
            present += bit;
        }
        return present == count ? Optional.empty() : Optional.of(words);
    }

    static int[] range(int from, int to) {
        int[] places = new int[to - from];
        for (int i = 0; i < places.length; i++) {
            places[i] = from + i;
        }
        return places;
    }

    /// @param sources for each row of the result a place in the values; -1 for null
    static ColumnValues gather(ColumnValues values, int[] sources) {
        int least = 0;
        for (int source : sources) {
            least = Math.min(least, source);
        }
        Optional<long[]> validity =
                least == 0 && values.validity().isEmpty()
                        ? Optional.empty()
                        : validity(
                                sources.length,
                                row -> sources[row] >= 0 && !values.isNull(sources[row]));
        return switch (values) {
            case ColumnValues.Longs from -> {
                long[] into = new long[sources.length];
                for (int row = 0; row < into.length; row++) {
                    into[row] = from.values()[Math.max(0, sources[row])];
                }
                yield new ColumnValues.Longs(values.columnId(), values.type(), validity, into);
            }
            case ColumnValues.Doubles from -> {
                double[] into = new double[sources.length];
                for (int row = 0; row < into.length; row++) {
                    into[row] = from.values()[Math.max(0, sources[row])];
                }
                yield new ColumnValues.Doubles(values.columnId(), values.type(), validity, into);
            }
            case ColumnValues.Bytes from -> {
                int[] into = new int[sources.length];
                Arrays.setAll(into, row -> sources[row] < 0 ? 0 : from.codes()[sources[row]]);
                yield new ColumnValues.Bytes(
                        values.columnId(), values.type(), validity, from.dictionary(), into);
            }
        };
    }

    /// A copy that keeps no text of another row alive.
    static ColumnValues firstRow(ColumnValues values) {
        if (values instanceof ColumnValues.Bytes texts) {
            byte[][] only = {texts.dictionary()[texts.codes()[0]]};
            return new ColumnValues.Bytes(
                    texts.columnId(),
                    texts.type(),
                    validity(1, row -> !texts.isNull(row)),
                    only,
                    new int[1]);
        }
        return gather(values, new int[1]);
    }

    /// The one row of a column, and then so many of another of the same kind.
    static ColumnValues prepend(ColumnValues first, ColumnValues rest, int count) {
        var validity =
                validity(count + 1, row -> !(row == 0 ? first.isNull(0) : rest.isNull(row - 1)));
        return switch (rest) {
            case ColumnValues.Longs longs -> {
                long[] all = Arrays.copyOf(((ColumnValues.Longs) first).values(), count + 1);
                System.arraycopy(longs.values(), 0, all, 1, count);
                yield new ColumnValues.Longs(rest.columnId(), rest.type(), validity, all);
            }
            case ColumnValues.Doubles doubles -> {
                double[] all = Arrays.copyOf(((ColumnValues.Doubles) first).values(), count + 1);
                System.arraycopy(doubles.values(), 0, all, 1, count);
                yield new ColumnValues.Doubles(rest.columnId(), rest.type(), validity, all);
            }
            case ColumnValues.Bytes texts -> {
                var own = (ColumnValues.Bytes) first;
                byte[][] all = new byte[count + 1][];
                Arrays.setAll(
                        all,
                        row ->
                                row == 0
                                        ? own.dictionary()[own.codes()[0]]
                                        : texts.dictionary()[texts.codes()[row - 1]]);
                yield new ColumnValues.Bytes(
                        rest.columnId(), rest.type(), validity, all, range(0, count + 1));
            }
        };
    }

    /// The same values as those of another column, whose type has the same form.
    static ColumnValues as(Column column, ColumnValues values) {
        FrameAggregates.check(values.type().physical() == column.type().physical(), column);
        return switch (values) {
            case ColumnValues.Longs(_, _, var validity, var longs) ->
                    new ColumnValues.Longs(column.id(), column.type(), validity, longs);
            case ColumnValues.Doubles(_, _, var validity, var doubles) ->
                    new ColumnValues.Doubles(column.id(), column.type(), validity, doubles);
            case ColumnValues.Bytes(_, _, var validity, var texts, var codes) ->
                    new ColumnValues.Bytes(column.id(), column.type(), validity, texts, codes);
        };
    }
}
