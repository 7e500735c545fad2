package terrane.engine.manifest;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.WalOffset;

/// A part of the log in which nothing changes a region's rows or schema, so that replay may skip
/// it. This is a fact about the log: it stays true whoever leads the region.
///
/// @param walTopicId the topic in which the offsets count
/// @param from the first offset of the range
/// @param to the first offset behind it
/// @param fenceEpoch the epoch in force at `to`
public record IdleRange(
        RegionId region, String walTopicId, WalOffset from, WalOffset to, Epoch fenceEpoch) {

    /// Whether replay from this manifest would begin within the range, and so may begin at its end.
    public boolean continues(Manifest manifest) {
        return region.equals(manifest.region())
                && walTopicId.equals(manifest.walTopicId())
                && !manifest.flushed().isBelow(from)
                && manifest.flushed().isBelow(to);
    }

    /// Whether neither this manifest version nor a later one needs the range.
    public boolean isPassedBy(Manifest manifest) {
        return !walTopicId.equals(manifest.walTopicId()) || !manifest.flushed().isBelow(to);
    }
}
