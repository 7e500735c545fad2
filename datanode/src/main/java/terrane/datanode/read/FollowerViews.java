package terrane.datanode.read;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.engine.region.RegionData;
import terrane.wire.message.RegionRequest.ReadPosition;
import terrane.wire.message.RegionRequest.ReadPositions;

import java.time.Duration;

/// Gives reads the views of followers, at positions of their leaders
/// (docs/protocols/follower-reads.md).
public final class FollowerViews {
    /// How long a read waits for a follower that lags. Then the leader answers.
    private static final Duration LAG_TIMEOUT = Duration.ofMillis(100);

    private final RegionMap regionMap;
    private final ManifestLoader manifests;
    private final Clock clock;

    /// See `FollowerManager.loadManifest`.
    public interface ManifestLoader {
        void load(RegionReplica follower, long version) throws InterruptedException;
    }

    public FollowerViews(RegionMap regionMap, ManifestLoader manifests, Clock clock) {
        this.regionMap = regionMap;
        this.manifests = manifests;
        this.clock = clock;
    }

    /// Blocks until the followers have reached the positions.
    ///
    /// @throws TerraneException.Unavailable if one cannot show its position in time
    public void await(ReadPositions positions) throws InterruptedException {
        long deadline = clock.nanosAfter(LAG_TIMEOUT);
        for (var position : positions.regions()) {
            var follower = follower(position.region());
            var state = follower.state();
            try (var _ = state.lock()) {
                while (follower.data().applied().isBelow(position.applied())
                        && follower.role() instanceof RegionRole.Following
                        && !clock.passed(deadline)) {
                    state.await(deadline);
                }
            }
            var reached = follower.data().position();
            if (!reached.applied().isBelow(position.applied())
                    && reached.manifestVersion() < position.manifestVersion()) {
                manifests.load(follower, position.manifestVersion());
            }
            follower.data().checkCanShow(ofData(position), positions.isExact());
        }
    }

    /// Does not wait.
    ///
    /// @throws TerraneException.Unavailable if no follower here can show the region's position
    public RegionRead.Source view(RegionId region, ReadPositions positions) {
        var position =
                positions.regions().stream()
                        .filter(each -> each.region().equals(region))
                        .findFirst()
                        .orElseThrow(() ->
                                TerraneException.rejected(
                                        ErrorCode.INVALID_ARGUMENT,
                                        "the read has no position for a region: region=%s",
                                        region));
        var follower = follower(region);
        return new RegionRead.Source(
                follower, follower.data().viewAt(ofData(position), positions.isExact()));
    }

    private RegionReplica follower(RegionId region) {
        return regionMap
                .find(region)
                .filter(replica -> replica.role() instanceof RegionRole.Following)
                .orElseThrow(() ->
                        TerraneException.unavailable(
                                ErrorCode.NOT_READY,
                                "the datanode does not follow the region: region=%s",
                                region));
    }

    private static RegionData.Position ofData(ReadPosition position) {
        return new RegionData.Position(
                position.applied(), position.manifestVersion(), position.schemaVersion());
    }
}
