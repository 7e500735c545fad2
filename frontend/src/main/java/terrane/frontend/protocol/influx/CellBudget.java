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

    private static final int NAME_BITS = 15;
    private static final int MEASUREMENT_BITS = 8;

    private long cells;

    /// About how much memory [LineParser] takes for the nulls of some lines, from how many lines
    /// and different names each measurement has. Hashes stand for both.
    static long nullBytes(byte[] in, int length) {
        var seen = new BitSet();
        int[] lines = new int[1 << MEASUREMENT_BITS];
        int[] names = new int[lines.length];
        long nulls = 0;
        int measurement = -1;
        int hash = 0;
        boolean isQuoted = false;
        for (int at = 0; at < length; at++) {
            byte next = in[at];
            if (next == '\\') {
                at++;
            } else if (next == '\n') {
                measurement = -1;
                hash = 0;
                isQuoted = false;
            } else if (next == '"') {
                isQuoted = !isQuoted && at > 0 && in[at - 1] == '=';
            } else if (next == ',' || next == ' ') {
                if (measurement < 0) {
                    measurement = hash >>> (Integer.SIZE - MEASUREMENT_BITS);
                    lines[measurement]++;
                }
                hash = measurement << Byte.SIZE;
            } else if (next == '=' && !isQuoted && measurement >= 0) {
                names[measurement] += seen.get(hash >>> (Integer.SIZE - NAME_BITS)) ? 0 : 1;
                seen.set(hash >>> (Integer.SIZE - NAME_BITS));
                nulls--;
            } else {
                hash = (hash + next) * 0x9E37_79B9;
            }
        }
        for (int i = 0; i < lines.length; i++) {
            nulls += (long) lines[i] * names[i];
        }
        return CELL_BYTES * Math.clamp(nulls, 0, CELLS_MAX);
    }

    /// @return whether the request may take that many more
    boolean take(long more) {
        cells += more;
        return cells <= CELLS_MAX;
    }
}
