package terrane.query.sql.cut.relation;

/// What pieces may ask of scans. Each has all that those before it have.
public enum ScanAbility {
    BASIC,

    /// Window functions, labels, percentiles, and the ties of ranks.
    WINDOWS,

    /// Texts in lower case, their lengths, and the first rows for each value of a field.
    TEXTS,
    /// What stands above the last rows of many partitions. Tried once a piece has had too many.
    LAST_ROWS;

    public boolean has(ScanAbility other) {
        return compareTo(other) >= 0;
    }
}
