package terrane.duckdb.function;

/// A summary of many values, which scans fill and DuckDB's functions merge. Not thread-safe.
public sealed interface Sketch permits DistinctSketch, QuantileSketch {
    /// @param key what this kind of sketch makes of a value
    void add(long key);

    /// About what it takes in memory.
    int sizeBytes();

    byte[] encode();
}
