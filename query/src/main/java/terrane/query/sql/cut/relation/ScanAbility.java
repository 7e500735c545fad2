package terrane.query.sql.cut.relation;

/// What pieces may ask of scans. Each has all that those before it have, but the last two exclude
/// each other.
public enum ScanAbility {
    BASIC,

    /// Window functions, labels, percentiles, and the ties of ranks.
    WINDOWS,

    /// Texts in lower case, their lengths, the first rows for each value of a field, windows by
    /// buckets of time, percentiles of windows, and sketches.
    TEXTS,
    /// What stands above the last rows of many partitions. Tried once a piece has had too many.
    LAST_ROWS,

    /// The same for many groups by tags and buckets of time.
    BUCKETS;

    public boolean isSecondCut() {
        return this == LAST_ROWS || this == BUCKETS;
    }

    public boolean has(ScanAbility other) {
        return compareTo(other) >= 0;
    }
}
