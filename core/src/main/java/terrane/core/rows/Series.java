package terrane.core.rows;

import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;

import java.util.Arrays;
import java.util.List;

/// Which rows of a batch have the same tags.
///
/// @param ofRow each row's series, numbered from 0 in the order of first appearance
/// @param firstRow of each series
record Series(int count, int[] ofRow, int[] firstRow) {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /// Goes through the tag columns one by one and splits the groups that it has so far by their
    /// values.
    static Series of(List<ColumnValues> tags, int rows) {
        int[] ofRow = new int[rows];
        int count = Math.min(rows, 1);
        for (var tag : tags) {
            if (!isSameInGroups(ofRow, count, tag)) {
                count = split(ofRow, count, tag);
            }
        }
        int[] firstRow = new int[count];
        for (int row = 0, known = 0; row < rows; row++) {
            if (ofRow[row] == known) {
                firstRow[known++] = row;
            }
        }
        return new Series(count, ofRow, firstRow);
    }

    /// For rows whose series have numbers.
    static Series of(int[] numbers) {
        int[] table = new int[Integer.highestOneBit(Math.max(8, numbers.length)) << 2]; // row + 1
        int[] ofRow = new int[numbers.length];
        int[] firstRow = new int[numbers.length];
        int count = 0;
        for (int row = 0; row < numbers.length; row++) {
            int place =
                    (int)
                            ((numbers[row] * MULTIPLIER)
                                    >>> Long.numberOfLeadingZeros(table.length - 1L));
            while (table[place] != 0 && numbers[table[place] - 1] != numbers[row]) {
                place = (place + 1) & (table.length - 1);
            }
            if (table[place] == 0) {
                table[place] = row + 1;
                firstRow[count] = row;
                ofRow[row] = count++;
            } else {
                ofRow[row] = ofRow[table[place] - 1];
            }
        }
        return new Series(count, ofRow, firstRow);
    }

    /// The value that each series has in its first row.
    int[] select(int[] ofRows) {
        if (count == ofRows.length) {
            return ofRows;
        }
        int[] selected = new int[count];
        Arrays.setAll(selected, series -> ofRows[firstRow[series]]);
        return selected;
    }

    /// Most tags follow from those before them, as a region does from a host. That is much faster
    /// to check than to split.
    private static boolean isSameInGroups(int[] ofRow, int count, ColumnValues tag) {
        if (!(tag instanceof Bytes bytes) || tag.validity().isPresent()) {
            return false;
        }
        int[] codes = bytes.codes();
        int[] ofGroup = new int[count];
        for (int row = 0, known = 0; row < ofRow.length; row++) {
            if (ofRow[row] == known) {
                ofGroup[known++] = codes[row];
            } else if (ofGroup[ofRow[row]] != codes[row]) {
                return false;
            }
        }
        return true;
    }

    private static int split(int[] ofRow, int count, ColumnValues tag) {
        int places = Integer.highestOneBit(Math.max(8, ofRow.length)) << 2;
        int[] table = new int[places]; // row + 1 of the first row of each new group
        int[] groups = new int[ofRow.length];
        int next = 0;
        for (int row = 0; row < ofRow.length; row++) {
            long value = value(tag, row);
            long hash = (value * MULTIPLIER ^ ofRow[row]) * MULTIPLIER;
            int place = (int) (hash >>> 32) & (places - 1);
            while (table[place] != 0 && !same(ofRow, tag, table[place] - 1, row, value)) {
                place = (place + 1) & (places - 1);
            }
            if (table[place] == 0) {
                table[place] = row + 1;
                groups[row] = next++;
            } else {
                groups[row] = groups[table[place] - 1];
            }
        }
        System.arraycopy(groups, 0, ofRow, 0, ofRow.length);
        return Math.max(count, next);
    }

    private static boolean same(int[] ofRow, ColumnValues tag, int first, int row, long value) {
        return ofRow[first] == ofRow[row]
                && value(tag, first) == value
                && tag.isNull(first) == tag.isNull(row);
    }

    /// Equal for two rows that are not null if and only if their values are.
    private static long value(ColumnValues tag, int row) {
        if (tag.isNull(row)) {
            return 0;
        }
        return switch (tag) {
            case Longs longs -> longs.values()[row];
            case Doubles doubles -> Double.doubleToRawLongBits(doubles.values()[row]);
            case Bytes bytes -> bytes.codes()[row];
        };
    }
}
