package terrane.core.scan;

import terrane.core.time.Spans;

/// Divides each partition of some [Windows] by time, so that no frame leaves its bucket. From
/// format level 17 on.
///
/// @param spans each is one bucket. Those of a calendar from format level 20 on
public record WindowBuckets(Spans spans, Kept kept) {
    /// Why a region refuses a piece that [may be cut again][PieceRequest#mayBeCutAgain].
    public static final String MANY =
            "a region has so many buckets that its scan should compute what stands above them";

    /// With even spans a scan refuses times that lie further from 1970. Beyond, a double of seconds
    /// no longer has each microsecond, so that a statement which divides it has other buckets than
    /// the spans.
    public static final long SECONDS_MAX = 1L << 32;

    /// Which rows of a bucket reach the rest of the piece. If that is one, the frame of each
    /// function is the whole bucket. The order is part of the form.
    public enum Kept {
        ALL,
        FIRST,
        LAST
    }

    /// One bucket for all times that a scan takes.
    public static Spans allTimes(long unitsPerSecond) {
        long limit = SECONDS_MAX * unitsPerSecond;
        return new PieceRequest.TimeSpans(2 * limit + 1, limit + 1, Long.MIN_VALUE);
    }

    public boolean keepsOneRow() {
        return kept != Kept.ALL;
    }

    /// The whole buckets in which some times lie.
    public TimeRange around(TimeRange times) {
        return times.isEmpty()
                ? times
                : new TimeRange(spans.of(times.from()), spans.last(times.to()));
    }
}
