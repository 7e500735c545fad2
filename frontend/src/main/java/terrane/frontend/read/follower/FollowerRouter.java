package terrane.frontend.read.follower;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.table.Table;
import terrane.core.table.TableRoute;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.catalog.RegionLeader;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.session.ReadPreference;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.message.RegionRequest;
import terrane.wire.message.RegionRequest.LedRegion;
import terrane.wire.message.RegionRequest.ReadPosition;
import terrane.wire.message.RegionRequest.ReadPositions;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// Sends reads that were made for leaders to followers (docs/protocols/follower-reads.md).
/// Thread-safe.
public final class FollowerRouter {
    /// For the follower to say that it has the position. It waits 100 ms for the log, and may have
    /// to fetch a manifest.
    private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(1);

    private final RpcClient rpcClient;
    private final CatalogCache cache;
    private final FollowerDirectory directory;
    private final PositionCache positions;

    public FollowerRouter(
            RpcClient rpcClient, CatalogCache cache, MetasrvClient metasrv, Clock clock) {
        this.rpcClient = rpcClient;
        this.cache = cache;
        this.directory = new FollowerDirectory(metasrv, clock);
        this.positions = new PositionCache(rpcClient, cache, clock);
    }

    /// A client whose streams of rows follow the preference.
    public RpcClient client(ReadPreference preference) {
        return preference.mode() == ReadPreference.Mode.LEADER
                ? rpcClient
                : new RoutingClient(preference);
    }

    /// The datanode that is asked instead of the region's leader; empty if there is none now.
    ///
    /// @throws TerraneException.Rejected if the preference demands followers that cannot exist
    public Optional<TableRoute.Leader> follower(RegionId region, ReadPreference preference)
            throws InterruptedException {
        var table =
                preference.mode() == ReadPreference.Mode.LEADER
                        ? Optional.<Table>empty()
                        : cache.table(region.table());
        if (table.isEmpty()) {
            return Optional.empty();
        }
        boolean hasFollowers = !table.get().options().getOrDefault("followers", "0").equals("0");
        if (preference.mode() == ReadPreference.Mode.FOLLOWER) {
            cache.level().require(FormatLevel.REPARTITION, "reading from followers");
            if (!hasFollowers) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "the table has no followers; set its option followers to 1, or"
                                + " read_preference to follower_preferred: table=%s",
                        table.get().name().table());
            }
        }
        if (!hasFollowers || !cache.level().hasIfAvailable(FormatLevel.REPARTITION)) {
            return Optional.empty();
        }
        var leader = cache.leader(region).flatMap(RegionLeader::leader);
        return directory.find(region).filter(follower -> !leader.equals(Optional.of(follower)));
    }

    /// The regions that a request reads, each once; none if it is no read.
    private static List<LedRegion> regions(Request<?> request) {
        return switch (request) {
            case RegionRequest.DirectQuery query ->
                    List.of(new LedRegion(query.region(), query.epoch()));
            case RegionRequest.Scan scan -> List.of(new LedRegion(scan.region(), scan.epoch()));
            case RegionRequest.Query query ->
                    query.relations().stream()
                            .flatMap(relation -> relation.regions().stream())
                            .distinct()
                            .toList();
            case RegionRequest.Analyze(var read) -> regions(read);
            case RegionRequest.AnalyzeFetches(var read) -> regions(read);
            default -> List.of();
        };
    }

    @SuppressWarnings("unchecked") // a follower replies as the leader does
    private static <R extends Reply> Request<R> forFollower(Request<R> request, ReadPositions at) {
        Request<?> wrapped =
                request instanceof RegionRequest.SelectText text
                        ? new RegionRequest.FollowerTextRead(at, text)
                        : new RegionRequest.FollowerRead(at, (RegionRequest.ChunkRequest) request);
        return (Request<R>) wrapped;
    }

    private final class RoutingClient implements RpcClient {
        private final ReadPreference preference;

        RoutingClient(ReadPreference preference) {
            this.preference = preference;
        }

        @Override
        public <R extends Reply> R call(Address to, Request<R> request, Duration atMost)
                throws InterruptedException {
            return rpcClient.call(to, request, atMost);
        }

        @Override
        public <R extends Reply> ReplyStream<R> stream(
                Address leader, Request<R> request, Duration atMost) throws InterruptedException {
            RoutedStream.Opener<R> onLeader = () -> rpcClient.stream(leader, request, atMost);
            var regions = regions(request);
            var chosen = commonFollower(regions);
            if (chosen.isEmpty()) {
                return RoutedStream.ofLeader(leader, onLeader, "no follower is available");
            }
            var follower = chosen.get();
            var found = new ArrayList<ReadPosition>();
            for (var region : regions) {
                found.add(positions.get(leader, region, preference.maxStaleness(), atMost));
            }
            var at = new ReadPositions(found, preference.maxStaleness().isZero());
            try {
                // The read itself may take long, so its timeout cannot find a follower that hangs.
                rpcClient.call(
                        follower,
                        new RegionRequest.AwaitPositions(at),
                        Collections.min(List.of(atMost.dividedBy(2), FOLLOWER_TIMEOUT)));
                var replies = rpcClient.stream(follower, forFollower(request, at), atMost);
                return RoutedStream.ofFollower(follower, replies, leader, onLeader);
            } catch (TerraneException e) {
                if (e instanceof TerraneException.Uncertain || e.code() == ErrorCode.UNREACHABLE) {
                    directory.avoid(follower);
                }
                return RoutedStream.ofLeader(leader, onLeader, e.text());
            }
        }

        private Optional<Address> commonFollower(List<LedRegion> regions)
                throws InterruptedException {
            var all = new LinkedHashSet<Optional<Address>>();
            for (var led : regions) {
                all.add(follower(led.region(), preference).map(TableRoute.Leader::address));
            }
            return all.size() == 1 ? all.getFirst() : Optional.empty();
        }
    }
}
