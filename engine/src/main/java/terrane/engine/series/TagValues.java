package terrane.engine.series;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.TagBytes;
import terrane.core.tags.SeriesTag;
import terrane.core.tags.ValueList;
import terrane.engine.index.UsedCodes;
import terrane.engine.mask.Masks;
import terrane.engine.memtable.SeriesTable;

import java.util.Arrays;
import java.util.Optional;

/// Converts between the values of a tag as [TagBytes] and those of its type.
public final class TagValues {
    private TagValues() {}

    /// One row for each value.
    static ColumnValues distinct(SeriesTable.TagView tag) {
        return of(tag, tag.values());
    }

    /// One row for each of some values.
    static ColumnValues of(SeriesTag tag, ValueList some) {
        int count = some.count();
        byte[][] bytes = some.toArray();
        return switch (tag.type().physical()) {
            case LONG -> {
                long[] values = new long[count];
                Arrays.setAll(values, i -> TagBytes.toLong(tag.type(), bytes[i]));
                yield new Longs(tag.columnId(), tag.type(), Optional.empty(), values);
            }
            case DOUBLE -> {
                double[] values = new double[count];
                Arrays.setAll(values, i -> TagBytes.toDouble(bytes[i]));
                yield new Doubles(tag.columnId(), tag.type(), Optional.empty(), values);
            }
            case BYTES -> {
                int[] codes = new int[count];
                Arrays.setAll(codes, i -> i);
                yield new Bytes(tag.columnId(), tag.type(), Optional.empty(), bytes, codes);
            }
        };
    }

    /// One row for each of some series.
    ///
    /// @return empty if all are null
    public static Optional<ColumnValues> ofSeries(SeriesTable.TagView tag, int[] numbers) {
        int[] codes = new int[numbers.length];
        Arrays.setAll(codes, i -> tag.codes()[numbers[i]]);
        byte[][] used = tag.values().pick(UsedCodes.renumber(codes)).toArray();
        if (used.length == 0) {
            return Optional.empty();
        }
        long[] bits = new long[Masks.words(codes.length)];
        for (int row = 0; row < codes.length; row++) {
            bits[row >> 6] |= codes[row] == 0 ? 0 : 1L << row;
            codes[row] = Math.max(0, codes[row] - 1);
        }
        var validity =
                Optional.of(bits).filter(_ -> Masks.count(bits, 0, codes.length) < codes.length);
        int id = tag.columnId();
        var type = tag.type();
        var values = Arrays.stream(codes).mapToObj(code -> used[code]);
        return Optional.of(
                switch (type.physical()) {
                    case LONG ->
                            new Longs(
                                    id,
                                    type,
                                    validity,
                                    values.mapToLong(each -> TagBytes.toLong(type, each))
                                            .toArray());
                    case DOUBLE ->
                            new Doubles(
                                    id,
                                    type,
                                    validity,
                                    values.mapToDouble(TagBytes::toDouble).toArray());
                    case BYTES -> new Bytes(id, type, validity, used, codes);
                });
    }

    /// One series for each of the first rows.
    public static PackedBatch.Tag ofRows(ColumnValues values, int rowCount) {
        byte[][] bytes = new byte[rowCount][];
        int[] codes = new int[rowCount];
        int count = 0;
        for (int row = 0; row < rowCount; row++) {
            if (!values.isNull(row)) {
                bytes[count++] = bytes(values, row);
                codes[row] = count;
            }
        }
        return new PackedBatch.Tag(
                values.columnId(), values.type(), Arrays.copyOf(bytes, count), codes);
    }

    /// @param row not null
    public static byte[] bytes(ColumnValues values, int row) {
        return switch (values) {
            case Bytes texts -> texts.dictionary()[texts.codes()[row]];
            case Longs longs -> TagBytes.of(longs.type(), longs.values()[row]);
            case Doubles doubles -> TagBytes.of(doubles.values()[row]);
        };
    }
}
