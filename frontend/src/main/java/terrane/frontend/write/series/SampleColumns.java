package terrane.frontend.write.series;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.SampleSink;
import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/// Makes the columns of a physical table from some of a request's samples.
public final class SampleColumns {
    /// As many milliseconds fit into a table of nanoseconds.
    private static final long MILLIS_MAX = Long.MAX_VALUE / 1_000_000;

    private SampleColumns() {}

    public static boolean isInBounds(long millis) {
        return millis <= MILLIS_MAX && millis >= -MILLIS_MAX;
    }

    public static ColumnValues times(TableSchema physical, long[] millis, int[] rows) {
        var type = physical.timeIndex().type();
        long factor = type.unitsPerSecond() / 1_000;
        long[] times = new long[rows.length];
        for (int i = 0; i < rows.length; i++) {
            times[i] =
                    factor == 0 ? Math.floorDiv(millis[rows[i]], 1_000) : millis[rows[i]] * factor;
        }
        return new ColumnValues.Longs(MetricTables.TIME_COLUMN, type, Optional.empty(), times);
    }

    /// A stale marker becomes null.
    public static ColumnValues values(double[] values, int[] rows) {
        double[] numbers = new double[rows.length];
        var present = new BitSet(rows.length);
        present.set(0, rows.length);
        for (int i = 0; i < rows.length; i++) {
            if (SampleSink.isAbsent(values[rows[i]])) {
                present.clear(i);
            } else {
                numbers[i] = values[rows[i]];
            }
        }
        return new ColumnValues.Doubles(
                MetricTables.VALUE_COLUMN,
                ColumnType.FLOAT64,
                validity(present, rows.length),
                numbers);
    }

    public static Optional<long[]> validity(BitSet present, int rowCount) {
        return present.cardinality() == rowCount
                ? Optional.empty()
                : Optional.of(Arrays.copyOf(present.toLongArray(), (rowCount + 63) >> 6));
    }
}
