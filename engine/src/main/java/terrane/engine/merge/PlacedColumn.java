package terrane.engine.merge;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;

import java.util.Arrays;

/// Puts the values of a field at their places among sorted rows. A value replaces an earlier one at
/// its place, and a null does not.
public final class PlacedColumn {
    private static final byte[] NOTHING = new byte[0];

    private final int id;
    private final ColumnType type;
    private final int rowCount;
    private final long[] longs;
    private final double[] doubles;
    private final byte[][] texts;
    private final PlacedNulls nulls;

    /// Each place must be given at least once, unless they are shared.
    ///
    /// @param areShared whether a place may be given several times
    public PlacedColumn(int id, ColumnType type, int rowCount, boolean areShared) {
        this.id = id;
        this.type = type;
        this.rowCount = rowCount;
        this.longs = new long[type.physical() == ColumnType.Physical.LONG ? rowCount : 0];
        this.doubles = new double[type.physical() == ColumnType.Physical.DOUBLE ? rowCount : 0];
        this.texts = new byte[type.physical() == ColumnType.Physical.BYTES ? rowCount : 0][];
        this.nulls = new PlacedNulls(rowCount, areShared);
        Arrays.fill(texts, NOTHING);
    }

    /// @param values null if all are
    /// @param places for each of their rows, or [RowPlaces#HIDDEN]; they are overwritten
    public void scatter(@Nullable ColumnValues values, int[] places) {
        nulls.takeOut(values, places);
        switch (values) {
            case null -> {}
            case ColumnValues.Longs from -> scatter(from.values(), places, longs);
            case ColumnValues.Doubles from -> scatter(from.values(), places, doubles);
            case ColumnValues.Bytes from -> scatterTexts(from, places);
        }
    }

    public static void scatter(long[] from, int[] places, long[] to) {
        for (int row = 0; row < places.length; row++) {
            if (places[row] != RowPlaces.HIDDEN) {
                to[places[row]] = from[row];
            }
        }
    }

    public static void scatter(double[] from, int[] places, double[] to) {
        for (int row = 0; row < places.length; row++) {
            if (places[row] != RowPlaces.HIDDEN) {
                to[places[row]] = from[row];
            }
        }
    }

    private void scatterTexts(ColumnValues.Bytes from, int[] places) {
        for (int row = 0; row < places.length; row++) {
            if (places[row] != RowPlaces.HIDDEN) {
                texts[places[row]] = from.dictionary()[from.codes()[row]];
            }
        }
    }

    /// For neighbouring rows with neighbouring places.
    public void copy(ColumnValues values, int row, int place, int count) {
        int from = 0;
        if (values.validity().isPresent()) {
            for (int i = 0; i < count; i++) {
                if (values.isNull(row + i)) {
                    copyPresent(values, row + from, place + from, i - from);
                    nulls.addNull(place + i);
                    from = i + 1;
                }
            }
        }
        copyPresent(values, row + from, place + from, count - from);
    }

    private void copyPresent(ColumnValues values, int row, int place, int count) {
        if (count == 0) {
            return;
        }
        nulls.addValues(place, count);
        if (values instanceof ColumnValues.Longs from) {
            System.arraycopy(from.values(), row, longs, place, count);
        } else if (values instanceof ColumnValues.Doubles from) {
            System.arraycopy(from.values(), row, doubles, place, count);
        } else if (values instanceof ColumnValues.Bytes from) {
            for (int i = 0; i < count; i++) {
                texts[place + i] = from.dictionary()[from.codes()[row + i]];
            }
        }
    }

    public boolean isAllNull() {
        return nulls.count() == rowCount;
    }

    public ColumnValues values() {
        return switch (type.physical()) {
            case LONG -> new ColumnValues.Longs(id, type, nulls.validity(), longs);
            case DOUBLE -> new ColumnValues.Doubles(id, type, nulls.validity(), doubles);
            case BYTES -> {
                int[] codes = new int[rowCount];
                Arrays.setAll(codes, row -> row);
                yield new ColumnValues.Bytes(id, type, nulls.validity(), texts, codes);
            }
        };
    }
}
