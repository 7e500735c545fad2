package terrane.query.sql.cut.relation;

/// What pieces may ask of scans. Up to [#LOOKUPS], each has all that those before it have. The
/// others add to [#TEXTS].
public enum ScanAbility {
    BASIC,

    /// Window functions, labels, percentiles, and the ties of ranks.
    WINDOWS,

    /// Texts in lower case, their lengths, the first rows for each value of a field, windows by
    /// buckets of time, percentiles of windows, sketches, functions of `math.h`, and samples.
    TEXTS,

    /// Values of joined relations, and windows that sort. A statement is first cut with these.
    LOOKUPS,

    /// The same, with classes of values in the places of tags. Tried once groups were too many.
    CLASSES,

    /// As [#LOOKUPS], but the aggregates of a SELECT share one piece, and the branches of a union
    /// count no percentiles. Tried if their own pieces fail.
    UNDIVIDED,

    /// What stands above the last rows of many partitions. Tried once a piece has had too many.
    LAST_ROWS,

    /// The same for many groups by tags and buckets of time.
    BUCKETS,

    /// That with lookups. Tried once percentiles have had too many groups.
    BUCKET_LOOKUPS,

    /// As [#BUCKETS], for any other groups and first rows by tags, and for windows over filtered
    /// windows.
    SORTED_GROUPS,

    /// Aggregates over whole partitions as a join with groups. Tried if the scans cannot hold the
    /// partitions.
    TOTALS,

    /// No groups of a table that is joined by its time, or has windows. Tried once these were too
    /// many.
    UNGROUPED;

    /// Whether a scan may look up the values of a joined relation. Most second cuts would be lost
    /// if that fails.
    public boolean hasLookups() {
        return dividesAggregates() || this == UNDIVIDED || this == TOTALS || this == BUCKET_LOOKUPS;
    }

    public boolean dividesAggregates() {
        return this == LOOKUPS || this == CLASSES;
    }

    /// Whether any second cut may follow.
    public boolean isFirstCut() {
        return this == TEXTS || dividesAggregates() || this == UNDIVIDED;
    }

    public boolean isSecondCut() {
        return this == LAST_ROWS || hasBucketGroups() || this == SORTED_GROUPS;
    }

    public boolean hasBucketGroups() {
        return this == BUCKETS || this == BUCKET_LOOKUPS;
    }

    /// Whether windows may need whole partitions for other keys than tags, buckets and the time.
    public boolean maySort() {
        return dividesAggregates()
                || this == UNDIVIDED
                || this == SORTED_GROUPS
                || this == UNGROUPED;
    }

    public boolean has(ScanAbility other) {
        return compareTo(other) >= 0;
    }
}
