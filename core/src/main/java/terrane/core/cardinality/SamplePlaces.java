package terrane.core.cardinality;

/// Chooses one of every so many things. Senders repeat the order of their series, so equal steps
/// could meet the same metric of each host.
public final class SamplePlaces {
    private SamplePlaces() {}

    /// The place of a sample: anywhere in its step, and the same each time.
    public static long of(long sample, long step) {
        return sample * step + Math.floorMod(SeriesHash.mix(sample), step);
    }
}
