package terrane.engine.group;

import terrane.core.cardinality.KeyNumbers;
import terrane.core.scan.RowExpr;

/// The entries of a [RowExpr.Lookup], by the hashes of their keys.
public final class LookupTable {
    private final KeyNumbers entries = new KeyNumbers();
    private final long[] values;

    public LookupTable(RowExpr.Lookup lookup) {
        this.values = new long[lookup.values().size()];
        for (int i = 0; i < values.length; i++) {
            values[entries.number(lookup.hashes().get(i))] = lookup.values().get(i);
        }
    }

    /// @return -1 if there is no such entry
    public int find(long hash) {
        return entries.find(hash);
    }

    /// An integer, or the bits of a double.
    public long bits(int entry) {
        return values[entry];
    }
}
