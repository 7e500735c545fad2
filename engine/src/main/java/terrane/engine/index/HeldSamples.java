package terrane.engine.index;

import terrane.core.scan.TimeRange;

/// Estimates how many samples a series has in one window of a query, from the numbers of rows in
/// its sources. Not thread-safe.
public final class HeldSamples {
    /// Series that live for a part of a file's time look sparser than they are. So none is taken
    /// for sparser than one that is scraped at the usual interval.
    private static final double INTERVAL_MILLIS_MAX = 15_000;

    /// The series of one turn may have so many times the mean of rows.
    private static final int SKEW = 2;

    private final long windowMillis;
    private final double millisPerUnit;
    private double sourceMillis;
    private long rowsOfLongest;
    private long rows;

    /// @param unitsPerSecond of the sources' times
    public HeldSamples(long windowMillis, long unitsPerSecond) {
        this.windowMillis = windowMillis;
        this.millisPerUnit = 1e3 / unitsPerSecond;
    }

    /// Adds the wanted series of a source.
    ///
    /// @param ofAll their rows
    /// @param ofLongest those of the series with the most
    public void add(TimeRange times, long ofAll, long ofLongest) {
        if (ofAll > 0) {
            sourceMillis += millisPerUnit * ((double) times.to() - times.from() + 1);
            rowsOfLongest += ofLongest;
            rows += ofAll;
        }
    }

    /// For a series that fills the window.
    public long ofFullWindow() {
        double perMilli =
                Math.max(1 / INTERVAL_MILLIS_MAX, rowsOfLongest / Math.max(1, sourceMillis));
        return (long) Math.min(Integer.MAX_VALUE, windowMillis * perMilli);
    }

    /// @param seriesCount the different series of all sources
    public long ofEach(long seriesCount) {
        return Math.min(
                ofFullWindow(), Math.min(rowsOfLongest, SKEW * rows / Math.max(1, seriesCount)));
    }
}
