package terrane.engine.page;

import terrane.core.scan.SampleSink;
import terrane.core.table.ColumnType;

/// Gives the numbers of a page as the values of samples, with [SampleSink#ABSENT] for null.
public interface SamplePage {
    boolean has(int row);

    /// Puts the values of some of its rows at the start of an array.
    void read(int from, int to, double[] into);

    /// Puts the values of rows that may be far apart into their places, as long as it has them.
    ///
    /// @param rows the first `count` are in use; ascending
    /// @param from the place of a row of this page
    /// @return the place of the first row behind it
    int gather(int[] rows, int from, int count, double[] into);

    /// The value of an integer as it is stored.
    static double number(ColumnType type, long whole) {
        return type.kind() == ColumnType.Kind.DECIMAL
                ? whole / Math.pow(10, type.scale())
                : whole + (whole < 0 && type == ColumnType.UINT64 ? 0x1p64 : 0);
    }

    record Decoded(ValuePage page, ColumnType type) implements SamplePage {
        @Override
        public boolean has(int row) {
            return page.has(row);
        }

        @Override
        public void read(int from, int to, double[] into) {
            if (page instanceof RealPage reals && !page.hasNulls()) {
                reals.read(from, to, into);
                return;
            }
            for (int row = from; row < to; row++) {
                into[row - from] = value(row);
            }
        }

        @Override
        public int gather(int[] rows, int from, int count, double[] into) {
            int at = from;
            for (; at < count && rows[at] < page.endRow(); at++) {
                into[at] = value(rows[at]);
            }
            return at;
        }

        private double value(int row) {
            if (page.isNull(row)) {
                return SampleSink.ABSENT;
            }
            long bits = page.bits(row);
            return type.physical() == ColumnType.Physical.DOUBLE
                    ? Double.longBitsToDouble(bits)
                    : number(type, bits);
        }
    }
}
