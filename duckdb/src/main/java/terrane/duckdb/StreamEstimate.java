package terrane.duckdb;

/// Tells DuckDB how long a stream of Arrow is. It takes each one for a single row, and so would
/// build the hash table of a join from the larger side.
public final class StreamEstimate {
    private StreamEstimate() {}

    /// A branch for `UNION ALL` that yields nothing, at once, but that the optimizer expects to
    /// have so many rows.
    ///
    /// @param nulls a list of SELECT with the types of the stream
    public static String branch(String nulls, long rowCount) {
        return "(SELECT %s FROM range(%d) LIMIT (SELECT 0))".formatted(nulls, rowCount);
    }
}
