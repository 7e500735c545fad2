package terrane.frontend.protocol.influx;

import java.util.BitSet;

/// Limits the memory for the columns of one request. Columns have a cell for each row, so a small
/// request with many sparse fields could need very many cells.

final class CellBudget {
    /// 16 Mi cells of 8 bytes are 128 MiB. The densest text there is, four bytes for a cell
    /// (`a=1,`), does not reach it below the largest body of 64 MiB.
    static final long CELLS_MAX = 16L << 20;

    /// A column grows by doubling, and is then copied.
    private static final int CELL_BYTES = 20;

    private static final int NAME_BITS = 13;

    private long cells;

    /// About how much memory [LineParser] takes for the nulls of some lines, from the number of
    /// these and of their different names.
    static long nullBytes(byte[] in, int length) {
        var names = new BitSet(1 << NAME_BITS);
        long lines = 1;
        long values = 0;
        int hash = 0;
        boolean isQuoted = false;
        for (int at = 0; at < length; at++) {
            switch (in[at]) {
                case '\n' -> {
                    lines++;
                    isQuoted = false;
                }
                case '\\' -> at++;
                case '"' -> isQuoted = !isQuoted && at > 0 && in[at - 1] == '=';
                case ',', ' ' -> hash = 0;
                case '=' -> {
                    if (!isQuoted) {
                        names.set((hash * 0x9E37_79B9) >>> -NAME_BITS);
                        values++;
                    }
                }
                default -> hash = 31 * hash + in[at];
            }
        }
        return CELL_BYTES * Math.clamp(lines * names.cardinality() - values, 0, CELLS_MAX);
    }

    /// @return whether the request may take that many more
    boolean take(long more) {
        cells += more;
        return cells <= CELLS_MAX;
    }
}
