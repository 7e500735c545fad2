package terrane.core.cardinality;

/// How many series there are, or may be.
///
/// @param active those with a sample in the last hour
/// @param added those that became active in the current minute
public record SeriesCount(long active, long added) {
    public static final SeriesCount NONE = new SeriesCount(0, 0);
    public static final SeriesCount UNLIMITED =
            new SeriesCount(LimitValue.UNLIMITED, LimitValue.UNLIMITED);

    public SeriesCount minus(SeriesCount other) {
        return new SeriesCount(active - other.active, added - other.added);
    }
}
