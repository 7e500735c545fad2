package terrane.core.recovery;

import terrane.core.Epoch;

/// The time from one recovery of the catalog to the next. The catalog's version tells its era.
///
/// @param number 0 until the first recovery
public record Era(long number) {
    /// One change or epoch each millisecond for 500 years; or 16 restores from backups, each of
    /// which skips 2^40.
    private static final int BITS = 44;

    public static Era of(long catalogVersion) {
        return new Era(catalogVersion >>> BITS);
    }

    /// Whether a catalog of this version was recovered, and has not changed since.
    public static boolean isAtStart(long catalogVersion) {
        return catalogVersion > 0 && of(catalogVersion).firstVersion() == catalogVersion;
    }

    public Era plus(long eras) {
        return new Era(number + eras);
    }

    public boolean isAfter(Era other) {
        return number > other.number;
    }

    public long firstVersion() {
        return number << BITS;
    }

    /// Above every epoch of earlier eras.
    public Epoch firstEpoch() {
        return new Epoch(number << BITS);
    }
}
